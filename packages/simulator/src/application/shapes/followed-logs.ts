// Follows the logs on the disks of their leaders, up to their high watermarks. The model writes no transactions.
import type { FinalLog, FinalLogs } from '@actorlog/chaos/application'
import { forEachBatch, RecordBatch, readRecords } from '@actorlog/records'
import { eachSegment } from '../../witness/written-log.ts'
import type { SimWorld } from '../../world/sim-world.ts'

/** Adds what is new in a topic; false if a partition has no leader now. */
export function readOn(world: SimWorld, logs: FinalLogs, topic: string): boolean {
  return world.witness.leaders(topic).every((leader, partition) => {
    if (leader === undefined) return false
    const bounds = { topic, partition, startOffset: 0, endOffset: 0, isCompacted: false }
    const log: FinalLog = logs.of(bounds) ?? logs.open(bounds)
    const { highWatermark, broker } = leader.view
    if (highWatermark <= log.endOffset) return true
    eachSegment(world.disks.look(broker), leader.folder, (bytes) =>
      forEachBatch(bytes, 0, bytes.length, (at) => {
        const offset = RecordBatch.baseOffset(bytes, at)
        if (offset < log.endOffset || offset >= highWatermark) return
        for (const record of readRecords(bytes, at).records) logs.add(log, record)
      }),
    )
    log.endOffset = highWatermark
    return true
  })
}
