// Finds the offsets of the records in one partition of a Fetch response, from the headers of its batches.
import { RecordBatch } from '@actorlog/records'
import type { PartitionAnswer } from '../../peers/fetch-answer.ts'

const MARKERS_MAX = 32

/** `from` equals `to` if the response has only the markers of transactions. */
export interface SentOffsets {
  readonly fetchOffset: number
  readonly from: number
  readonly to: number
  /** The offset after the last batch, which may be a marker. */
  readonly nextOffset: number
  /** The offsets of the first markers. */
  readonly markers?: number[] | undefined
  /** Not known of a region. */
  readonly hasTransactions?: boolean
}

/** Undefined if the response has no whole batch. */
export function sentOffsets({
  records,
  fetchOffset,
  regionEnd = -1,
}: Pick<PartitionAnswer, 'records' | 'fetchOffset' | 'regionEnd'>): SentOffsets | undefined {
  if (fetchOffset === undefined || !Array.isArray(records)) return undefined
  let from = -1
  let to = -1
  let nextOffset = -1
  let hasTransactions = false
  let markers: number[] | undefined
  for (const part of records) {
    // A region stays in its file, so a marker at either end counts as a record.
    if (!(part instanceof Uint8Array))
      return { fetchOffset, from: fetchOffset, to: regionEnd, nextOffset: regionEnd }
    for (let at = 0; ;) {
      const size = RecordBatch.wholeSizeBytes(part, at, part.length)
      if (size < RecordBatch.HEADER_BYTES || !RecordBatch.fitsNumbers(part, at)) break
      nextOffset = RecordBatch.nextOffset(part, at)
      if (RecordBatch.isControl(part, at)) {
        markers ??= []
        if (markers.length < MARKERS_MAX) markers.push(nextOffset - 1)
      } else if (RecordBatch.recordCount(part, at) > 0) {
        // A client drops the records of the first batch that lie before its offset.
        if (from < 0) from = Math.max(fetchOffset, RecordBatch.baseOffset(part, at))
        to = nextOffset
        hasTransactions ||= RecordBatch.isTransactional(part, at)
      }
      at += size
    }
  }
  return nextOffset < 0
    ? undefined
    : { fetchOffset, from, to, nextOffset, markers, hasTransactions }
}

/** The ranges of a ShareFetch response, without the markers of transactions at their ends. */
export function acquiredOffsets(
  acquired: readonly { firstOffset: number; lastOffset: number; deliveryCount: number }[],
  records: PartitionAnswer['records'],
): { from: number; to: number; count: number }[] {
  const markers = new Set<number>()
  for (const part of Array.isArray(records) ? records : [records]) {
    if (!(part instanceof Uint8Array)) continue
    for (let at = 0; ;) {
      const size = RecordBatch.wholeSizeBytes(part, at, part.length)
      if (size < RecordBatch.HEADER_BYTES || !RecordBatch.fitsNumbers(part, at)) break
      if (RecordBatch.isControl(part, at)) markers.add(RecordBatch.baseOffset(part, at))
      at += size
    }
  }
  return acquired.flatMap(({ firstOffset, lastOffset, deliveryCount: count }) => {
    const { from, to } = withoutMarkers({ from: firstOffset, to: lastOffset + 1 }, markers)
    return from < to ? [{ from, to, count }] : []
  })
}

/** Cuts the markers of transactions off both ends. If the range has nothing else, `from` is not below `to`. */
export function withoutMarkers(
  range: Pick<SentOffsets, 'from' | 'to'>,
  markers: ReadonlySet<number>,
): Pick<SentOffsets, 'from' | 'to'> {
  let { from, to } = range
  while (markers.has(from)) from += 1
  while (markers.has(to - 1)) to -= 1
  return { from, to }
}
