// Follows the logs on the disks of their leaders, as far as a reader of committed records gets.
import type { FinalLog, FinalLogs } from '@actorlog/chaos-run'
import {
  forEachBatch,
  type LogRecord,
  RecordBatch,
  readEndTransactionMarker,
  readRecords,
} from '@actorlog/records'
import type { SimWorld } from '@actorlog/simulator/parts'
import { eachSegment } from '@actorlog/simulator/parts'

/** A batch of records. */
interface Batch {
  readonly offset: number
  readonly records: readonly LogRecord[]
  /** The producer of its transaction, until that has ended. */
  openBy: number | undefined
  isAborted: boolean
}

/** Adds what is new in a topic; false if a partition has no leader now. */
export function readOn(world: SimWorld, logs: FinalLogs, topic: string): boolean {
  return world.witness.leaders(topic).every((leader, partition) => {
    if (leader === undefined) return false
    const bounds = { topic, partition, startOffset: 0, endOffset: 0, isCompacted: false }
    const log: FinalLog = logs.of(bounds) ?? logs.open(bounds)
    const { highWatermark, broker } = leader.view
    if (highWatermark <= log.endOffset) return true
    const batches: Batch[] = []
    eachSegment(world.disks.look(broker), leader.folder, (bytes) =>
      forEachBatch(bytes, 0, bytes.length, (at) => {
        const offset = RecordBatch.baseOffset(bytes, at)
        if (offset >= log.endOffset && offset < highWatermark) enter(batches, bytes, at)
      }),
    )
    log.endOffset = batches.find(({ openBy }) => openBy !== undefined)?.offset ?? highWatermark
    for (const { offset, records, isAborted } of batches)
      if (offset < log.endOffset && !isAborted) for (const record of records) logs.add(log, record)
    return true
  })
}

/** Adds a batch, or ends those of a marker's transaction. */
function enter(batches: Batch[], bytes: Uint8Array, at: number): void {
  const producer = RecordBatch.producerId(bytes, at)
  if (RecordBatch.isControl(bytes, at)) {
    const isAborted = readEndTransactionMarker(bytes, at)?.type !== 'commit'
    for (const batch of batches)
      if (batch.openBy === producer) Object.assign(batch, { openBy: undefined, isAborted })
    return
  }
  batches.push({
    offset: RecordBatch.baseOffset(bytes, at),
    records: readRecords(bytes, at).records,
    openBy: RecordBatch.isTransactional(bytes, at) ? producer : undefined,
    isAborted: false,
  })
}
