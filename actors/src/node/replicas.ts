// The replicas that one thread hosts, kept in step with the metadata: which to open, which lead, whom the others
// follow, which to remove. Every change of the image passes through here once.
import { assert } from '@actorlog/assert'
import {
  type BrokerImage,
  canLead,
  delta,
  directoryOfReplica,
  EMPTY_IMAGE,
  LOST_DIRECTORY,
  localChanges,
  type MetadataImage,
  NO_LEADER,
  type PartitionImage,
  type ReplicaChange,
  topicByName,
} from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { ActorRef, BodyOf, Context } from '@actorlog/runtime'
import { type Log, REWRITE_BYTES, StorageError } from '@actorlog/storage'
import { logConfig } from '../partition/log-config.ts'
import { spawnPartition } from '../partition/spawn-partition.ts'
import { SyncQueue } from '../partition/sync-queue.ts'
import { type ThreadLogs, threadLogs } from '../partition/thread-logs.ts'
import type { PlacedDirectory, RouteChange } from '../protocols/data-thread-protocol.ts'
import type { LogDir } from '../protocols/host-protocol.ts'
import type { PartitionProtocol } from '../protocols/partition-protocol.ts'
import type { ReplicaReports } from '../protocols/report-protocols.ts'
import type { LiveView } from '../view/live-view.ts'
import { targetKey } from '../view/partition-key.ts'
import { isPlacedOn } from '../view/placement.ts'
import type { HostedLog } from './checkpoint-file.ts'
import { DataFolderError, type PartitionName } from './data-folder.ts'
import type { DataFolders, PlacedLog } from './data-folders.ts'
import { HostedCoordinators } from './hosted-coordinators.ts'
import { LogMoves } from './log-moves.ts'
import { type FollowingReplica, ReplicaFetchers } from './replica-fetchers.ts'

/** So many small logs are written again in one go. */
const REWRITTEN_LOGS_MAX = 128

const {
  KAFKA_STORAGE_ERROR,
  NOT_LEADER_OR_FOLLOWER,
  REPLICA_NOT_AVAILABLE,
  UNKNOWN_TOPIC_OR_PARTITION,
} = errorCodes

/**
 * Replicas opened or removed before other messages get their turn; opening one takes a fraction of a millisecond.
 * Enough for the fifty partitions of __consumer_offsets, as a group's first member is already on its way to one.
 */
const PORTION = 64

/** One hosted replica. */
interface Hosted extends HostedLog, FollowingReplica {
  readonly key: string
}

/** What the replicas need of the node that keeps them. */
export interface ReplicasOptions {
  readonly view: LiveView
  readonly folders: DataFolders
  readonly context: Context<ReplicaReports>
  /** A disk has failed: to be passed to `lose`. */
  readonly storageFailed: (error: Error) => void
  /** The replica lies in a different directory than the metadata says. */
  readonly placed: (place: PlacedDirectory) => void
  /** A partition or coordinator has started or stopped. */
  readonly route: (change: RouteChange) => void
  readonly tell: (event: Readonly<Record<string, unknown>>) => void
  /** Called once for each directory that is given up. */
  readonly lost: (path: string, reason: string) => void
}

/** All replicas of one thread, by topic id and partition. */
export class Replicas implements ThreadLogs {
  readonly coordinators: HostedCoordinators
  readonly syncs: SyncQueue
  /** The fetchers of those that follow. */
  readonly fetchers: ReplicaFetchers
  readonly #options: ReplicasOptions
  readonly #hosted = new Map<string, Hosted>()
  /** Logs that their partitions have not taken yet, by `logId`. */
  readonly #untaken = new Map<number, Log>()
  #nextLogId = 0
  readonly #moves: LogMoves
  /** Their directory failed while they were being opened, which the controller may not know. */
  readonly #offline: ReplicaChange[] = []
  /** The first image is applied: replicas assigned from now on are new. */
  #isRunning = false
  /** No checkpoint names a new log yet: recovery would mistake a gap left by a power loss for one of compaction. */
  #hasUnnamed = false

  constructor(options: ReplicasOptions) {
    this.#options = options
    this.syncs = new SyncQueue(options.context.doors.files, options.context.doors.clock)
    this.fetchers = new ReplicaFetchers(options.view, options.context)
    this.coordinators = new HostedCoordinators(options)
    threadLogs.set(options.context.thread, this)
    this.#moves = new LogMoves({ ...options, logs: () => [...this.#hosted.values()] })
    options.folders.cordoned = () => options.view.settings.list('cordoned.log.dirs')
  }

  get logs(): readonly HostedLog[] {
    return [...this.#hosted.values()]
  }

  get refs(): readonly ActorRef<PartitionProtocol>[] {
    return [...this.#hosted.values()].map(({ ref }) => ref)
  }

  /**
   * Applies the changes from `before` to the view's image, which must stay the same until this is done; `before` is
   * undefined after a start. Yields between portions, so that other messages get their turn.
   */
  *follow(before?: MetadataImage): Generator<void, void, void> {
    if (before === undefined) this.#setStraysAside()
    yield* this.#take(before ?? EMPTY_IMAGE)
    if (this.#hasUnnamed) this.checkpointRecovery()
    this.#hasUnnamed = false
    if (this.#isRunning) return
    this.#options.folders.allOpened()
    this.#moves.resume()
    this.#isRunning = true
  }

  #setStraysAside(): void {
    const { view, folders, context } = this.#options
    const isOurs = ({ topic, partition }: { topic: string; partition: number }): boolean => {
      const replicas = topicByName(view.image, topic)?.partitions[partition]?.replicas
      return replicas?.includes(view.brokerId) === true
    }
    const random = (length: number): Uint8Array => context.random.bytes(length)
    for (const name of folders.setStraysAside(
      isOurs,
      random,
      (id) => view.image.topics.get(id)?.name,
    )) {
      context.count('replicas.stray')
      context.trace(`${name} is of a topic that is gone, or moved: set aside`)
    }
  }

  *#take(before: MetadataImage): Generator<void, void, void> {
    const { view } = this.#options
    const changes = delta(before, view.image)
    const gone = [...changes.topics.values()].filter(({ after }) => after === undefined)
    const names = gone.map(({ before: topic }) => topic?.name as string)
    // Immediately: offsets committed from now on belong to the next topic of that name.
    if (names.length > 0) this.coordinators.topicsDeleted(names)
    const local = localChanges(changes, view.brokerId)
    const isOwn = ({ topic, partitionId }: ReplicaChange): boolean =>
      isPlacedOn(view.thread, topic.name, partitionId)
    yield* this.#each(local.delete.filter(isOwn), (change) => this.#remove(change))
    // Before the in-sync sets: min.insync.replicas decides what a leader may call committed.
    if (changes.configs.size > 0) this.#configsChanged()
    const kept = [...local.lead, ...local.follow].filter(isOwn)
    const { progress } = this.#options.context.doors
    const isNew = ({ topic, partitionId }: ReplicaChange): boolean =>
      !this.#hosted.has(targetKey(topic.id, partitionId))
    progress?.('logsToOpen', kept.filter(isNew).length)
    yield* this.#each(kept, (change) => {
      const wasNew = isNew(change)
      this.#keep(change)
      if (wasNew) progress?.('logsOpened', 1)
    })
    for (const [brokerId, { after }] of changes.brokers) this.#brokerChanged(brokerId, after)
  }

  /** Before each yield, in which new logs may grow, checkpoints drop the offsets of earlier logs of the same names. */
  *#each(
    changes: readonly ReplicaChange[],
    act: (change: ReplicaChange) => void,
  ): Generator<void, void, void> {
    const { folders, storageFailed } = this.#options
    for (let from = 0; from < changes.length; from += PORTION) {
      if (from > 0) yield
      for (const change of changes.slice(from, from + PORTION)) act(change)
      folders.forgetOthers(() => this.logs, storageFailed)
    }
  }

  take(logId: number): Log {
    const log = this.#untaken.get(logId)
    assert(log !== undefined, 'a log has one partition', { logId })
    this.#untaken.delete(logId)
    return log
  }

  recoveryPointFell(): void {
    const { folders, storageFailed } = this.#options
    folders.writeRecoveryPoints(this.logs, storageFailed)
  }

  /** The error to pass to `lose`. None for a replica that was deleted while it was busy: it only misses its folder. */
  failureOf(report: BodyOf<ReplicaReports['replicaFailed']>): StorageError | undefined {
    const { topicId, index, replica, failure } = report
    const isHosted = this.#hosted.get(targetKey(topicId, index))?.ref === replica
    return isHosted ? new StorageError(failure.code, failure.path) : undefined
  }

  checkpointCleanPoints(): void {
    const { folders, storageFailed } = this.#options
    folders.checkpointCleanPoints(this.logs, storageFailed)
  }

  checkpointHighWatermarks(): void {
    const { folders, storageFailed } = this.#options
    folders.checkpointHighWatermarks(this.logs, storageFailed)
  }

  checkpointRecovery(): void {
    const { folders, storageFailed } = this.#options
    folders.checkpointRecovery(this.logs, storageFailed)
  }

  removeDeleted(now: number): void {
    const { folders, storageFailed, view } = this.#options
    // Deleting a topic should free its space: Kafka's delay of a minute applies only when it is configured.
    const delayMs = view.settings.given('log.segment.delete.delay.ms') ?? 0
    folders.removeDeleted({ now, delayMs }, storageFailed)
  }

  /** A disk has failed. False when the broker cannot run without it; otherwise it stops serving the replicas there. */
  lose(error: Error): boolean {
    const { folders, storageFailed, view } = this.#options
    const lost = folders.fail(error)
    const own = view.image.brokers.get(view.brokerId)
    // Without registered directories (before KIP-858), the controller only moves leaders when the whole broker stops.
    if (lost === undefined || own?.directories.length === 0) return false
    const { path, isNews } = lost
    if (isNews) {
      this.#moves.lost(path)
      this.#options.lost(path, error.message)
      for (const hosted of [...this.#hosted.values()]) {
        if (hosted.log.folder.startsWith(`${path}/`)) this.#drop(hosted, KAFKA_STORAGE_ERROR)
      }
    }
    for (const change of this.#offline.splice(0)) {
      const partition = view.image.topics.get(change.topic.id)?.partitions[change.partitionId]
      if (partition?.replicas.includes(view.brokerId)) this.#keep({ ...change, partition })
    }
    folders.forgetOthers(() => this.logs, storageFailed)
    return true
  }

  /**
   * Flushes one segment, of any log, that was sealed by `timestamp`: one by one, so that nothing waits for the disk.
   * False if there was none.
   */
  flushSealed(timestamp: number): boolean {
    try {
      for (const { log } of this.#hosted.values()) if (log.flushSealed(timestamp)) return true
    } catch (error) {
      if (!(error instanceof StorageError)) throw error
      this.#options.storageFailed(error)
    }
    return false
  }

  /** Writes a few megabytes again of what recovery has found beyond the recovery points. False if nothing was left. */
  rewriteUnproven(): boolean {
    let leftBytes = REWRITE_BYTES
    try {
      for (const { log } of this.#hosted.values()) {
        const sizeBytes = log.rewriteUnproven()
        if (sizeBytes > 0) leftBytes -= Math.max(sizeBytes, REWRITE_BYTES / REWRITTEN_LOGS_MAX)
        if (leftBytes <= 0) break
      }
    } catch (error) {
      if (!(error instanceof StorageError)) throw error
      this.#options.storageFailed(error)
    }
    return leftBytes < REWRITE_BYTES
  }

  /** The broker stops: ends all fetching and all moves. */
  stopFetching(): void {
    this.#moves.rest()
    this.fetchers.stop()
  }

  logDirs(): readonly LogDir[] {
    return this.#moves.describe(this.#options.folders.describe(this.logs))
  }

  /** Starts to move a replica to another directory of this broker; returns the error. */
  moveReplica(at: PartitionName, path: string): number {
    const { view, folders } = this.#options
    const topic = topicByName(view.image, at.topic)
    const replicas = topic?.partitions[at.partition]?.replicas
    const isLost = folders.hasFailed && replicas?.includes(view.brokerId) === true
    const missing = isLost ? KAFKA_STORAGE_ERROR : REPLICA_NOT_AVAILABLE
    const hosted = topic && this.#hosted.get(targetKey(topic.id, at.partition))
    const why = replicas === undefined ? UNKNOWN_TOPIC_OR_PARTITION : missing
    return this.#moves.alter(at, hosted ?? why, path)
  }

  #keep(change: ReplicaChange): void {
    const { view, context } = this.#options
    const { topic, partitionId, partition } = change
    const key = targetKey(topic.id, partitionId)
    let hosted = this.#hosted.get(key)
    if (hosted === undefined) {
      hosted = this.#open(key, change)
      if (hosted === undefined) return
    } else {
      const message = { type: 'metadataChanged' as const, partition, topicConfigChanged: false }
      context.tell(hosted.ref, message)
    }
    const leader =
      partition.leader === view.brokerId || partition.leader === NO_LEADER
        ? undefined
        : partition.leader
    const isNewEpoch = change.before?.leaderEpoch !== partition.leaderEpoch
    this.fetchers.follow(hosted, leader, isNewEpoch)
    this.coordinators.follow(change, hosted.ref)
  }

  #open(key: string, change: ReplicaChange): Hosted | undefined {
    const { topic, partitionId, partition, before } = change
    const { view, folders, context, storageFailed, placed } = this.#options
    const config = view.topicConfig(topic.name)
    const assigned = directoryOfReplica(partition, view.brokerId)
    const isNew = this.#isRunning && before?.replicas.includes(view.brokerId) !== true
    const hasRecords = !isNew && couldLead(partition, view.brokerId)
    let opened: PlacedLog | undefined
    try {
      opened = folders.open(
        {
          topic: topic.name,
          partition: partitionId,
          topicId: topic.id,
          assigned,
          hasRecords,
          nameOfTopic: (id) => view.image.topics.get(id)?.name,
        },
        logConfig(config, view),
        {
          timestamp: context.timestamp,
          random: (length) => context.random.bytes(length),
          isCompacted: config.isCompacted,
        },
      )
    } catch (error) {
      if (!(error instanceof DataFolderError)) {
        this.#offline.push(change)
        storageFailed(error as StorageError)
        return undefined
      }
      const { timestamp } = context
      const about = { component: 'actorlog.storage', event: 'folder_shared', fields: {} }
      const line = { timestamp, level: 'error', message: error.message, ...about }
      this.#options.tell({ event: 'log', broker: view.brokerId, line })
    }
    const { log, directoryId } = opened ?? { directoryId: LOST_DIRECTORY }
    const isKnown = directoryId === assigned || (log === undefined && !folders.works(assigned))
    if (!isKnown) placed({ topicId: topic.id, index: partitionId, directoryId })
    if (log === undefined) return undefined
    if (log.endOffset === 0) this.#hasUnnamed = true
    const logId = this.#nextLogId++
    this.#untaken.set(logId, log)
    const at = { topicId: topic.id, topicName: topic.name, index: partitionId }
    const props = { ...at, partition, logId, reportTo: context.self }
    const ref = spawnPartition(context, props)
    const hosted: Hosted = {
      key,
      topicId: topic.id,
      topic: topic.name,
      partition: partitionId,
      log,
      ref,
    }
    this.#hosted.set(key, hosted)
    this.#options.route({ of: 'partition', key, ref })
    return hosted
  }

  #remove({ topic, partitionId }: ReplicaChange): void {
    const { folders, context, storageFailed, view } = this.#options
    const hosted = this.#hosted.get(targetKey(topic.id, partitionId))
    if (hosted === undefined) return
    const isElsewhere = view.image.topics.has(topic.id)
    this.#drop(hosted, isElsewhere ? NOT_LEADER_OR_FOLLOWER : UNKNOWN_TOPIC_OR_PARTITION)
    // The open files stay readable under their new name until the replica has stopped.
    folders.setDeleted(hosted.log, hosted, context.random.bytes(16), storageFailed)
  }

  /** Stops serving the replica; pending requests fail with the error. */
  #drop(hosted: Hosted, errorCode: number): void {
    const { route, context } = this.#options
    const { key, topic, partition } = hosted
    this.#moves.end(hosted)
    this.fetchers.follow(hosted, undefined)
    this.#hosted.delete(key)
    route({ of: 'partition', key })
    this.coordinators.stop(topic, partition)
    context.tell(hosted.ref, { type: 'remove', errorCode })
  }

  #configsChanged(): void {
    const { view, context } = this.#options
    for (const { ref, topicId, partition: index } of this.#hosted.values()) {
      const partition = view.image.topics.get(topicId)?.partitions[index]
      if (partition === undefined) continue
      context.tell(ref, { type: 'metadataChanged', partition, topicConfigChanged: true })
    }
  }

  /** Only leaders track other brokers, and only those of their followers. */
  #brokerChanged(replicaId: number, broker: BrokerImage | undefined): void {
    const { view, context } = this.#options
    const brokerEpoch = broker?.epoch ?? -1
    for (const { ref, topicId, partition: index } of this.#hosted.values()) {
      const partition = view.image.topics.get(topicId)?.partitions[index]
      if (partition?.leader !== view.brokerId || !partition.replicas.includes(replicaId)) continue
      const isEligible = canLead(view.image, partition, replicaId)
      const message = { type: 'brokerChanged' as const, replicaId, brokerEpoch, isEligible }
      context.tell(ref, message)
    }
  }
}

/** Whether the replica may have records that the others lack. */
function couldLead(partition: PartitionImage, id: number): boolean {
  const { isr, eligibleLeaderReplicas, lastKnownEligible } = partition
  return [isr, eligibleLeaderReplicas, lastKnownEligible].some((members) => members.includes(id))
}
