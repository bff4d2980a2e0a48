// Finds the offsets of the records in one partition of a Fetch response, from the headers of its batches.
import { RecordBatch } from '@actorlog/records'
import type { PartitionAnswer } from '../../peers/fetch-answer.ts'

/** `from` equals `to` if the response has only the markers of transactions. */
export interface SentOffsets {
  readonly fetchOffset: number
  readonly from: number
  readonly to: number
  /** The offset after the last batch, which may be a marker. */
  readonly nextOffset: number
}

/** Undefined if the response has no whole batch. */
export function sentOffsets({
  records,
  fetchOffset,
  regionEnd = -1,
}: PartitionAnswer): SentOffsets | undefined {
  if (fetchOffset === undefined || !Array.isArray(records)) return undefined
  let from = -1
  let to = -1
  let nextOffset = -1
  for (const part of records) {
    // A region stays in its file, so a marker at either end counts as a record.
    if (!(part instanceof Uint8Array))
      return { fetchOffset, from: fetchOffset, to: regionEnd, nextOffset: regionEnd }
    for (let at = 0; ; ) {
      const size = RecordBatch.wholeSizeBytes(part, at, part.length)
      if (size < RecordBatch.HEADER_BYTES || !RecordBatch.fitsNumbers(part, at)) break
      nextOffset = RecordBatch.nextOffset(part, at)
      if (!RecordBatch.isControl(part, at) && RecordBatch.recordCount(part, at) > 0) {
        // A client drops the records of the first batch that lie before its offset.
        if (from < 0) from = Math.max(fetchOffset, RecordBatch.baseOffset(part, at))
        to = nextOffset
      }
      at += size
    }
  }
  return nextOffset < 0 ? undefined : { fetchOffset, from, to, nextOffset }
}
