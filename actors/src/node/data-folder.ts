// The data directory of one broker: locked at start, checkpointed while it runs, marked clean at a controlled shutdown.
import type { Uuid } from '@actorlog/bytes'
import { FileError, type Files, makeDurableFolder } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import {
  asideFolderName,
  FolderChanges,
  type Log,
  Log as LogClass,
  type LogConfig,
  type LogFolder,
  leaveCleanShutdown,
  listDataFolder,
  logFolderName,
  OFFSET_CHECKPOINTS,
  type OpenReport,
  readMetaProperties,
  readTopicId,
  StorageError,
  takeCleanShutdown,
  writeMetaProperties,
} from '@actorlog/storage'
import type { LockedDirectory } from '../protocols/data-thread-protocol.ts'
import type { LogDir } from '../protocols/host-protocol.ts'
import { type BrokerThread, isPlacedOn, ONLY_THREAD } from '../view/placement.ts'
import { CheckpointFile, type HostedLog } from './checkpoint-file.ts'
import { wholeCheckpoint } from './checkpoint-store.ts'
import { SharedCheckpoint, type Sharing } from './shared-checkpoint.ts'

/** Why a directory cannot be used, in words for the operator. */
export class DataFolderError extends Error {
  override readonly name = 'DataFolderError'
  readonly code: 'INCONSISTENT_CLUSTER_ID' | 'INCONSISTENT_NODE_ID' | 'LOCKED' | 'FOLDER_SHARED'

  constructor(code: DataFolderError['code'], message: string) {
    super(message)
    this.code = code
  }
}

/** The recovery of one log, if it needed any. */
export interface Recovered {
  readonly topic: string
  readonly partition: number
  readonly endOffset: number
  readonly report: OpenReport
}

/** The partition that a folder is named after. */
export interface PartitionName {
  readonly topic: string
  readonly partition: number
}

/** The replica whose log is opened. */
export interface OpenedReplica extends PartitionName {
  readonly topicId: Uuid
  /** The name of the topic with that id, if it still exists. */
  readonly nameOfTopic?: (topicId: Uuid) => string | undefined
}

/** On a case-insensitive disk, a replica may find the folder of a topic whose name differs only in case. */
type FolderOwner = 'replica' | 'nobody' | { readonly topic: string }

/** The time of the opening, and what to expect of the log. */
export interface OpenMoment {
  readonly timestamp: number
  readonly random: (length: number) => Uint8Array
  /** Compaction may have left gaps in it. */
  readonly isCompacted: boolean
}

/** Monotonic time, and how long the folders of deleted replicas are kept. */
export interface Removal {
  readonly now: number
  readonly delayMs: number
}

/** The directory, and the broker that owns it. */
export interface DataFolderOptions {
  readonly files: Files
  readonly path: string
  readonly brokerId: number
  readonly clusterId: string
  /** A fresh uuid, used when the directory is new. */
  readonly directoryId: Uuid
  /** Left out: the broker has one thread. */
  readonly sharing?: Sharing | undefined
  /** The broker's first thread has locked the directory already. */
  readonly locked?: LockedDirectory | undefined
}

/** Not failures: the replica created another file in the folder, or somebody else removed it. Retried later. */
const NOT_YET: ReadonlySet<string> = new Set(['ENOENT', 'ENOTEMPTY'])

/** A broker's data directory, locked as long as the broker lives. */
export class DataFolder {
  readonly path: string
  readonly directoryId: Uuid
  /** Epoch of the broker that last shut down cleanly here; -1 after an unclean shutdown, or when unknown. */
  readonly previousBrokerEpoch: number
  readonly isClean: boolean
  readonly recovered: Recovered[] = []
  /** Logs that were opened here and not deleted since. */
  logCount = 0
  readonly #files: Files
  readonly #lock: { release(): void } | undefined
  readonly #thread: BrokerThread
  /** Whether the names of the logs' folders are durable. */
  readonly #names: FolderChanges
  readonly #recoveryPoints: CheckpointFile
  readonly #logStarts: CheckpointFile
  readonly #highWatermarks: CheckpointFile
  readonly #cleanPoints: CheckpointFile
  /** A checkpoint has stale offsets: of an earlier log of the same name, or beyond what recovery has truncated. */
  #namesOthers = false
  /** Folders set aside for deletion, and when each was first seen; an earlier run may have left some. */
  readonly #deleted = new Map<string, number>()
  #mayHaveDeleted = true
  /** Unfinished copies that the previous run left; listed on first use. */
  #futures: readonly LogFolder[] | undefined
  /** A deleted replica is being removed. */
  #isRemoving = false

  /** Locks the directory; throws DataFolderError, FileError or StorageError. */
  constructor(options: DataFolderOptions) {
    const { files, path, sharing, locked } = options
    this.#files = files
    this.path = path
    this.#thread = sharing?.thread ?? ONLY_THREAD
    const found = locked === undefined ? lockFolder(options) : joinFolder(options, locked)
    this.#lock = found.lock
    this.directoryId = found.directoryId
    this.isClean = found.isClean
    this.previousBrokerEpoch = found.previousBrokerEpoch
    this.#names = new FolderChanges({ isSynced: found.isClean })
    const { firstDirty, highWatermark, logStart, recoveryPoint } = OFFSET_CHECKPOINTS
    const checkpoint = (name: string, offsetOf: (log: Log) => number): CheckpointFile => {
      const file = `${path}/${name}`
      const store = sharing
        ? new SharedCheckpoint(files, file, sharing)
        : wholeCheckpoint(files, file)
      return new CheckpointFile(store, offsetOf, { isDurable: found.isClean })
    }
    this.#recoveryPoints = checkpoint(recoveryPoint, (log) => log.recoveryPoint)
    this.#logStarts = checkpoint(logStart, (log) => log.logStartOffset)
    this.#highWatermarks = checkpoint(highWatermark, (log) => log.highWatermark)
    this.#cleanPoints = checkpoint(firstDirty, (log) => log.compaction.firstDirtyOffset ?? 0)
  }

  /** Whether there is a folder for that partition, even one of an earlier topic of the same name. */
  holds(at: PartitionName): boolean {
    return this.#files.exists(this.logFolder(at))
  }

  /** Whose folder it is that `holds` has found. */
  ownerOf(at: OpenedReplica): FolderOwner {
    const topicId = readTopicId(this.#files, this.logFolder(at))
    if (topicId === at.topicId) return 'replica'
    const topic = topicId === undefined ? undefined : at.nameOfTopic?.(topicId)
    return topic?.toLowerCase() === at.topic.toLowerCase() ? { topic } : 'nobody'
  }

  /**
   * Opens the replica's log, or makes a new one; a folder of an earlier topic of that name is set aside. `isThere` is
   * what `holds` says. Throws DataFolderError FOLDER_SHARED, and changes nothing, if the folder is another topic's.
   */
  open(
    at: OpenedReplica,
    config: LogConfig,
    moment: OpenMoment,
    isThere: boolean = this.holds(at),
  ): Log {
    const { topic, partition, topicId } = at
    const name = logFolderName(topic, partition)
    const folder = this.logFolder(at)
    const owner = isThere ? this.ownerOf(at) : 'nobody'
    if (typeof owner === 'object') {
      throw new DataFolderError(
        'FOLDER_SHARED',
        `${name} stays offline: ${this.path} is case-insensitive, and its folder holds the topic ${owner.topic}. Move the directory to a case-sensitive disk, or delete one of the topics and restart`,
      )
    }
    const isSame = owner === 'replica'
    if (isThere && !isSame) this.setStray(at, moment.random(16))
    // Checkpoints go by name: the offsets of an earlier topic do not apply to this one.
    const earlier = (file: CheckpointFile) => {
      const offset = file.takeEarlier(name)
      return isSame ? offset : undefined
    }
    if (!isSame && this.#checkpoints.some((file) => file.names(name))) this.#namesOthers = true
    const recoveryPoint = earlier(this.#recoveryPoints)
    const firstDirtyOffset = earlier(this.#cleanPoints)
    const { log, report } = LogClass.open(this.#files, {
      folder,
      isThere: isSame,
      // `readTopicId` has already compared it; there may be thousands of logs.
      ...(isSame ? {} : { topicId }),
      config,
      // A topic that is no longer compacted still has its old gaps.
      isContiguous:
        recoveryPoint !== undefined && !moment.isCompacted && firstDirtyOffset === undefined,
      recoveryPoint: recoveryPoint ?? 0,
      logStartOffset: earlier(this.#logStarts) ?? 0,
      ...(firstDirtyOffset === undefined ? {} : { firstDirtyOffset }),
      cleanShutdown: this.isClean,
      parentNames: this.#names,
      timestamp: moment.timestamp,
    })
    log.highWatermark = earlier(this.#highWatermarks) ?? 0
    // A power loss may bring truncated records back, and a stale recovery point would vouch for them.
    if (log.recoveryPoint < (recoveryPoint ?? 0)) this.#namesOthers = true
    const { endOffset } = log
    if (report.segmentsScanned > 0) this.recovered.push({ topic, partition, endOffset, report })
    return log
  }

  /** The replica's folder, whether it exists or not. */
  logFolder({ topic, partition }: PartitionName): string {
    return `${this.path}/${logFolderName(topic, partition)}`
  }

  /** A fresh folder name for a copy of the replica from another directory. */
  futureFolder(at: PartitionName, random: Uint8Array): string {
    return `${this.path}/${asideFolderName(at, 'future', random)}`
  }

  /** Whether `removeDeleted` may have something to do. */
  get mayHaveDeleted(): boolean {
    return this.#mayHaveDeleted
  }

  /** A folder name for a replica that has moved away: `removeDeleted` finds it. */
  deletedFolder(at: PartitionName, random: Uint8Array): string {
    this.#mayHaveDeleted = true
    return `${this.path}/${asideFolderName(at, 'delete', random)}`
  }

  /** Turns a copy that the previous run left here into the replica; false when there is none. */
  adoptFuture(at: PartitionName): boolean {
    this.#futures ??= this.#listFutures()
    const future = this.#futures.find(
      ({ topic, partition }) => topic === at.topic && partition === at.partition,
    )
    if (future === undefined) return false
    this.#files.rename(`${this.path}/${future.name}`, this.logFolder(at))
    // After a clean shutdown, a log takes the name of its folder for durable.
    this.#files.syncFolder(this.path)
    return true
  }

  /** Copies that were in flight when the broker stopped start over: sets them aside for deletion and returns them. */
  dropFutures(random: (length: number) => Uint8Array): readonly PartitionName[] {
    const futures = this.#listFutures()
    for (const at of futures) this.dropFuture(`${this.path}/${at.name}`, at, random(16))
    return futures
  }

  #listFutures(): readonly LogFolder[] {
    return this.#listOwn().filter(({ kind }) => kind === 'future')
  }

  /** The folders of the replicas that belong to this thread. */
  #listOwn(): readonly LogFolder[] {
    const { logs } = listDataFolder(this.#files, this.path)
    return logs.filter((folder) => isPlacedOn(this.#thread, folder.topic, folder.partition))
  }

  /** Discards a copy: `removeDeleted` finds it. */
  dropFuture(folder: string, at: PartitionName, random: Uint8Array): void {
    this.#files.rename(folder, this.deletedFolder(at, random))
  }

  /** Sets aside a folder that is not the replica's; kept for a human to inspect. */
  setStray(at: PartitionName, random: Uint8Array): void {
    this.#setAside(logFolderName(at.topic, at.partition), at, 'stray', random)
  }

  /** The replica is no longer hosted: renames its folder, for `removeDeleted` to find. Returns the new path. */
  setDeleted(at: PartitionName, random: Uint8Array): string {
    this.#mayHaveDeleted = true
    return this.#setAside(logFolderName(at.topic, at.partition), at, 'delete', random)
  }

  /**
   * Sets aside the replicas that are no longer this broker's: their topics were deleted or reassigned while it was
   * down. Like Kafka, keeps them in case somebody misses data. Returns the folder names.
   */
  setStraysAside(
    isOurs: (at: PartitionName) => boolean,
    random: (length: number) => Uint8Array,
    nameOfTopic?: OpenedReplica['nameOfTopic'],
  ): readonly string[] {
    // Some disks list a folder in another case than it was created in.
    const isOursInOtherCase = ({ topic: listed, partition }: PartitionName): boolean => {
      const topicId = this.#readableTopicId({ topic: listed, partition })
      const topic = topicId === undefined ? undefined : nameOfTopic?.(topicId)
      if (topic?.toLowerCase() !== listed.toLowerCase()) return false
      return isOurs({ topic, partition }) && this.#readableTopicId({ topic, partition }) === topicId
    }
    const logs = this.#listOwn().filter(({ kind }) => kind === 'log')
    const strays = logs.filter((folder) => !isOurs(folder) && !isOursInOtherCase(folder))
    for (const folder of strays) this.#setAside(folder.name, folder, 'stray', random(16))
    return strays.map(({ name }) => name)
  }

  /**
   * Starts to remove the folders that were set aside at least `delayMs` ago, unless a removal is in progress. For
   * folders left by an earlier run the delay starts over, as in Kafka.
   */
  removeDeleted({ now, delayMs }: Removal, failed: (error: FileError) => void): void {
    if (this.#isRemoving || !this.#mayHaveDeleted) return
    const logs = this.#listOwn()
    const deleted = logs.flatMap(({ kind, name }) => (kind === 'delete' ? [name] : []))
    this.#mayHaveDeleted = deleted.length > 0
    for (const name of deleted) if (!this.#deleted.has(name)) this.#deleted.set(name, now)
    const due = deleted.filter((name) => now - (this.#deleted.get(name) ?? now) >= delayMs)
    if (due.length === 0) return
    for (const name of due) this.#deleted.delete(name)
    const paths = due.map((name) => `${this.path}/${name}`)
    this.#isRemoving = true
    this.#files.removeFoldersInBackground(paths, (error) => {
      this.#isRemoving = false
      if (error !== undefined && !NOT_YET.has(error.code)) failed(error)
    })
  }

  /** Every few seconds, in the background. */
  checkpointHighWatermarks(logs: Iterable<HostedLog>, failed: (error: FileError) => void): void {
    this.#highWatermarks.writeSoon(logs, failed)
  }

  /** Every minute, in the background. */
  checkpointRecovery(logs: readonly HostedLog[], failed: (error: FileError) => void): void {
    // First: otherwise recovery mistakes compaction gaps beyond its recovery point for losses of a power failure.
    if (cleaned(logs).length > 0) this.checkpointCleanPoints(logs, failed)
    this.#recoveryPoints.writeSoon(logs, failed)
    this.#logStarts.writeSoon(raised(logs), failed)
  }

  /** After each round of compaction, in the background. */
  checkpointCleanPoints(logs: readonly HostedLog[], failed: (error: FileError) => void): void {
    this.#cleanPoints.writeSoon(cleaned(logs), failed)
  }

  /** Synchronously: durable when it returns. */
  writeHighWatermarks(logs: Iterable<HostedLog>): void {
    this.#highWatermarks.write(logs)
  }

  /** Durable when it returns: recovery will trust everything below these points. */
  writeRecoveryPoints(logs: readonly HostedLog[]): void {
    this.#recoveryPoints.write(logs)
    this.#logStarts.write(raised(logs))
    // Without compacted logs there is no such file.
    if (cleaned(logs).length > 0 || this.#namesOthers) this.#cleanPoints.write(cleaned(logs))
  }

  /** Before a new log grows: the next start must not apply an earlier log's offsets to it. */
  forgetOthers(logs: () => readonly HostedLog[]): void {
    if (!this.#namesOthers) return
    const its = logs()
    this.writeRecoveryPoints(its)
    this.writeHighWatermarks(its)
    this.#namesOthers = false
  }

  /** A log that has moved here will be opened again: keeps its offsets until then. */
  expect(log: HostedLog): void {
    const files = [this.#recoveryPoints, this.#logStarts, this.#highWatermarks]
    if (cleaned([log]).length > 0) files.push(this.#cleanPoints)
    for (const file of files) file.expect(log)
  }

  /** All replicas in this directory are open. */
  allOpened(): void {
    for (const file of this.#checkpoints) file.forgetEarlier()
  }

  get #checkpoints(): readonly CheckpointFile[] {
    return [this.#recoveryPoints, this.#logStarts, this.#highWatermarks, this.#cleanPoints]
  }

  /** Last step of a controlled shutdown, when all logs are closed. */
  leaveClean(brokerEpoch: number): void {
    leaveCleanShutdown(this.#files, this.path, { brokerEpoch })
  }

  /** The directory with its logs. */
  describe(logs: readonly HostedLog[]): LogDir {
    const kept = logs.map(({ topic, partition, log }) => {
      const lag = Math.max(0, log.highWatermark - log.endOffset)
      return { topic, partition, sizeBytes: log.sizeBytes, lag, isFuture: false }
    })
    return { path: this.path, ...this.#space(), logs: kept }
  }

  #space(): Pick<LogDir, 'errorCode' | 'totalBytes' | 'freeBytes'> {
    try {
      const space = this.#files.space(this.path) ?? { totalBytes: -1, freeBytes: -1 }
      return { errorCode: errorCodes.NONE, ...space }
    } catch (error) {
      if (!(error instanceof FileError)) throw error
      return { errorCode: errorCodes.KAFKA_STORAGE_ERROR, totalBytes: -1, freeBytes: -1 }
    }
  }

  release(): void {
    this.#lock?.release()
  }

  #readableTopicId(at: PartitionName): Uuid | undefined {
    try {
      return readTopicId(this.#files, this.logFolder(at))
    } catch (error) {
      if (error instanceof StorageError) return undefined
      throw error
    }
  }

  #setAside(name: string, at: PartitionName, kind: 'delete' | 'stray', random: Uint8Array): string {
    const aside = `${this.path}/${asideFolderName(at, kind, random)}`
    // Not synced: if a power loss undoes the rename, the topic id still does not match, and the folder is set aside
    // again.
    this.#files.rename(`${this.path}/${name}`, aside)
    return aside
  }
}

interface FoundFolder extends LockedDirectory {
  readonly previousBrokerEpoch: number
  readonly lock?: { release(): void }
}

/** Takes the lock, checks the identity, and removes the marker of a clean shutdown. */
function lockFolder(options: DataFolderOptions): FoundFolder {
  const { files, path, brokerId, clusterId, directoryId } = options
  makeDurableFolder(files, path)
  const lock = files.lock(path)
  const known = readMetaProperties(files, path)
  if (known !== undefined && known.clusterId !== clusterId) {
    throw new DataFolderError(
      'INCONSISTENT_CLUSTER_ID',
      `${path} belongs to cluster ${known.clusterId}, not to ${clusterId}`,
    )
  }
  if (known !== undefined && known.nodeId !== brokerId) {
    throw new DataFolderError(
      'INCONSISTENT_NODE_ID',
      `${path} belongs to broker ${known.nodeId}, not to ${brokerId}`,
    )
  }
  const ownId = known?.directoryId ?? directoryId
  if (known?.directoryId === undefined) {
    const identity = { clusterId, nodeId: brokerId, directoryId: ownId }
    writeMetaProperties(files, path, identity)
  }
  const clean = takeCleanShutdown(files, path)
  return {
    lock,
    directoryId: ownId,
    isClean: clean !== undefined,
    previousBrokerEpoch: clean?.brokerEpoch ?? -1,
  }
}

function joinFolder({ files, path }: DataFolderOptions, locked: LockedDirectory): FoundFolder {
  // In memory, each thread has files of its own.
  if (!files.exists(path)) files.makeFolder(path)
  return { ...locked, previousBrokerEpoch: -1 }
}

/** Logs that have been through a round of compaction. */
function cleaned(logs: readonly HostedLog[]): HostedLog[] {
  return logs.filter(({ log }) => log.compaction.firstDirtyOffset !== undefined)
}

/** Kafka omits starts that coincide with a segment's; a closed log cannot tell which do, and Kafka reads both. */
function raised(logs: readonly HostedLog[]): HostedLog[] {
  return logs.filter(({ log }) => log.logStartOffset > 0)
}
