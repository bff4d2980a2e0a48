// A replica with a real log in memory, for the tests of leaders and followers.
import { type BrokerLayers, NO_LAYERS, topicConfig } from '@actorlog/config'
import { type Files, faultyFiles, MemoryFiles, syncNow } from '@actorlog/io-interfaces'
import type { PartitionImage } from '@actorlog/metadata'
import { BatchBuilder } from '@actorlog/records'
import { ActorKit } from '@actorlog/runtime/testing'
import { Log } from '@actorlog/storage'
import { FETCH, IMAGE, ME, ORDERS, OTHER, viewOf } from '../api/fixtures/small-cluster.ts'
import type {
  AppendAnswer,
  LeaderNews,
  PartitionFetch,
  PartitionProtocol,
} from '../protocols/partition-protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'
import { PartitionActor, type PartitionProps } from './partition.ts'
import type { PartitionReport } from './partition-report.ts'
import { SyncQueue } from './sync-queue.ts'

/** This broker leads, with a follower. */
export const LED: PartitionImage = IMAGE.topics.get(ORDERS)?.partitions[0] as PartitionImage
/** This broker leads, without followers. */
export const ALONE: PartitionImage = { ...LED, replicas: [ME], isr: [ME] }
/** Another broker leads. */
export const FOLLOWED: PartitionImage = { ...LED, leader: OTHER }

/** A replica under test. */
export interface Replica {
  readonly kit: ActorKit<PartitionProtocol>
  readonly log: Log
  readonly files: Files
  /** Reported disk failures. */
  readonly failed: readonly unknown[]
  /** Recovery points after truncations. */
  readonly fallen: readonly number[]
  /** Reported first dirty offsets. */
  readonly compacted: readonly unknown[]
  append(acks: number, records?: Uint8Array): readonly AppendAnswer[]
  configure(changed: Readonly<Record<string, string>>, layers?: BrokerLayers): void
  breakDisk(): void
  /** The replica's report for inspection. */
  report(): PartitionReport
  /** The changes reported to waiting fetches during `work`. */
  wokenBy(work: () => void): readonly string[]
  syncs(): number
  /** Calls that wrote to a segment. */
  writes(): number
}

/** By this clock every sync takes 5 ms, so none happens in place. */
function slowClock(): { now(): number } {
  let ms = 0
  return { now: () => 5 * ms++ }
}

/** Creates a replica whose disk can be made to fail; `disk` may already hold a log. */
export function replica(
  partition: PartitionImage,
  overrides: Readonly<Record<string, string>> = {},
  view: Partial<BrokerView> = {},
  disk: Files = new MemoryFiles(),
  background: typeof syncNow = syncNow,
  cleanShutdown = true,
  clock: { now(): number } = slowClock(),
): Replica {
  let isBroken = false
  let syncs = 0
  let writes = 0
  const files = faultyFiles(disk, ({ operation, path }) => {
    if (operation === 'write' && path.endsWith('.log')) writes++
    if (operation === 'sync') syncs++
    return isBroken ? { code: 'EIO' } : undefined
  })
  let config = topicConfig(new Map(Object.entries(overrides)), NO_LAYERS)
  const { log } = Log.open(files, {
    folder: '/orders-0',
    topicId: ORDERS,
    config: { ...config, rollJitterMs: 0, producerIdExpirationMs: 1000 },
    recoveryPoint: 0,
    cleanShutdown,
    timestamp: 0,
  })
  const failed: unknown[] = []
  const fallen: number[] = []
  const compacted: unknown[] = []
  const reportTo = 1004 as PartitionProps['reportTo']
  const actor = new PartitionActor(
    { topicId: ORDERS, topicName: 'orders', index: 0, partition, logId: 0, reportTo },
    {
      view: viewOf({ topicConfig: () => config, ...view }),
      logs: {
        syncs: new SyncQueue({ syncInBackground: (...call) => background(files, ...call) }, clock),
        take: () => log,
        recoveryPointFell: () => void fallen.push(log.recoveryPoint),
      },
    },
  )
  const kit = new ActorKit<PartitionProtocol>(actor as never)
  kit.onTold(reportTo, (report) => {
    if (report.type === 'replicaFailed') failed.push(report['failure'])
    else compacted.push(log.compaction.firstDirtyOffset)
  })
  syncs = 0
  const append = (acks: number, records = batch()) =>
    kit.ask({
      type: 'append',
      records,
      acks,
      timeoutMs: 1000,
      zstdAllowed: true,
      origin: 'client',
    }).replies
  const wokenBy = (work: () => void): readonly string[] => {
    kit.takeEffects()
    work()
    return kit.toldTo(FETCH).map((told) => (told as unknown as { change: string }).change)
  }
  const breakDisk = (): void => {
    isBroken = true
  }
  const configure = (changed: Readonly<Record<string, string>>, layers = NO_LAYERS): void => {
    config = topicConfig(new Map(Object.entries({ ...overrides, ...changed })), layers)
    kit.tell({ type: 'metadataChanged', partition, topicConfigChanged: true })
  }
  const said = { failed, fallen, compacted }
  const handles = { kit, log, files, ...said, report: () => actor.inspect() }
  return {
    ...handles,
    append,
    configure,
    breakDisk,
    wokenBy,
    syncs: () => syncs,
    writes: () => writes,
  }
}

/** A batch of one record. */
export function batch(): Uint8Array {
  const builder = new BatchBuilder()
  builder.append(0, null, new Uint8Array(100))
  return builder.build()
}

/** A fetch from this offset to the end. */
export function read(replicaId: number, fetchOffset: number, minBytes = 1): PartitionFetch {
  return {
    replicaId,
    brokerEpoch: -1,
    currentLeaderEpoch: -1,
    fetchOffset,
    lastFetchedEpoch: -1,
    logStartOffset: 0,
    maxBytes: 10_000,
    minOneBatch: true,
    minBytes,
    readCommitted: false,
  }
}

/** The leader's response with these batches. */
export function news(records: readonly Uint8Array[], highWatermark = 0): LeaderNews {
  const leader = replica(ALONE)
  for (const view of records) {
    leader.log.append(view, { leaderEpoch: FOLLOWED.leaderEpoch, timestamp: 0 })
  }
  return {
    errorCode: 0,
    leaderEpoch: FOLLOWED.leaderEpoch,
    asked: { fetchOffset: 0, lastFetchedEpoch: -1 },
    highWatermark,
    logStartOffset: 0,
    divergingEpoch: { epoch: -1, endOffset: -1 },
    records,
  }
}
