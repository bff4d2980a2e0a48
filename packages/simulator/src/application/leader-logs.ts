// The logs that an application is judged against, read from the disks of their leaders.
import { type FinalLog, FinalLogs } from '@actorlog/chaos-run'
import {
  forEachBatch,
  type LogRecord,
  RecordBatch,
  readEndTransactionMarker,
  readRecords,
} from '@actorlog/records'
import { eachSegment } from '../witness/written-log.ts'
import type { SimWorld } from '../world/sim-world.ts'

/** Every partition of these topics, without aborted and open transactions. One without a leader is unknown. */
export function leaderLogs(
  world: SimWorld,
  topics: ReadonlySet<string>,
  bys: readonly string[],
): FinalLogs {
  const logs = new FinalLogs(bys)
  for (const topic of topics)
    for (const [partition, leader] of world.witness.leaders(topic).entries()) {
      const log = logs.open({
        topic,
        partition,
        startOffset: leader?.view.logStartOffset ?? 0,
        endOffset: leader?.view.endOffset ?? 0,
        isCompacted: leader?.isCompacted ?? false,
      })
      if (leader === undefined) {
        log.unknownFrom = 0
        continue
      }
      const segments: Uint8Array[] = []
      const files = world.disks.look(leader.view.broker)
      eachSegment(files, leader.folder, (bytes) => segments.push(Uint8Array.from(bytes)))
      for (const record of committedRecords(segments, log)) logs.add(log, record)
    }
  return logs
}

function committedRecords(segments: readonly Uint8Array[], log: FinalLog): readonly LogRecord[] {
  const batches: (readonly LogRecord[])[] = []
  const open = new Map<number, (readonly LogRecord[])[]>()
  for (const bytes of segments)
    forEachBatch(bytes, 0, bytes.length, (at) => {
      const producerId = RecordBatch.producerId(bytes, at)
      if (RecordBatch.isControl(bytes, at)) {
        if (readEndTransactionMarker(bytes, at)?.type === 'commit')
          for (const records of open.get(producerId) ?? []) batches.push(records)
        open.delete(producerId)
        return
      }
      const { records, fault } = readRecords(bytes, at)
      if (fault !== undefined)
        log.unknownFrom = Math.min(log.unknownFrom, RecordBatch.baseOffset(bytes, at))
      if (!RecordBatch.isTransactional(bytes, at)) batches.push(records)
      else if (open.has(producerId)) open.get(producerId)?.push(records)
      else open.set(producerId, [records])
    })
  return batches
    .flat()
    .filter(({ offset }) => offset >= log.startOffset && offset < log.unknownFrom)
    .sort((a, b) => a.offset - b.offset)
}
