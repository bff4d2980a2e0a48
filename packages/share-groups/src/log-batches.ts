// The record batches of one read of the log, as far as acquisition needs them: offsets, position, and whether members
// may see them.
import { controlTypeOf, forEachBatch, RecordBatch, RecordCursor } from '@actorlog/records'

/** One record batch, and where it lies. */
export interface LogBatch {
  readonly baseOffset: number
  readonly lastOffset: number
  /** Part of an aborted transaction, or emptied by compaction. */
  readonly isSkipped: boolean
  readonly bytes: Uint8Array
  readonly at: number
  readonly sizeBytes: number
}

/** An aborted transaction that overlaps a read. */
export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

/** The whole batches in `views`. `aborted` is null for a group that reads uncommitted records. */
export function logBatches(
  views: readonly Uint8Array[],
  aborted: readonly AbortedTransaction[] | null,
): LogBatch[] {
  const batches: LogBatch[] = []
  const upcoming = (aborted ?? []).toSorted((a, b) => b.firstOffset - a.firstOffset)
  const aborting = new Set<number>()
  for (const bytes of views) {
    const end = forEachBatch(bytes, 0, bytes.length, (at) => {
      const lastOffset = RecordBatch.lastOffset(bytes, at)
      for (
        let next = upcoming.at(-1);
        next && next.firstOffset <= lastOffset;
        next = upcoming.at(-1)
      ) {
        aborting.add(next.producerId)
        upcoming.pop()
      }
      let isSkipped = RecordBatch.recordCount(bytes, at) === 0
      if (aborting.size > 0 && RecordBatch.isTransactional(bytes, at)) {
        const producerId = RecordBatch.producerId(bytes, at)
        if (isAbortMarker(bytes, at)) aborting.delete(producerId)
        else isSkipped ||= aborting.has(producerId)
      }
      const baseOffset = RecordBatch.baseOffset(bytes, at)
      const sizeBytes = RecordBatch.sizeBytes(bytes, at)
      batches.push({ baseOffset, lastOffset, isSkipped, bytes, at, sizeBytes })
    })
    // Batches after a damaged one would make its offsets look like a gap.
    if (end !== bytes.length) break
  }
  return batches
}

/** The bytes of these batches, with neighbors joined into one view. Nothing is copied. */
export function viewsOf(batches: readonly LogBatch[]): Uint8Array[] {
  const views: Uint8Array[] = []
  let from: number | undefined
  for (const [index, { bytes, at, sizeBytes }] of batches.entries()) {
    from ??= at
    const next = batches[index + 1]
    if (next?.bytes === bytes && next.at === at + sizeBytes) continue
    views.push(bytes.subarray(from, at + sizeBytes))
    from = undefined
  }
  return views
}

function isAbortMarker(bytes: Uint8Array, at: number): boolean {
  if (!RecordBatch.isControl(bytes, at)) return false
  const cursor = new RecordCursor()
  return cursor.open(bytes, at) && cursor.next() && controlTypeOf(cursor.key()) === 'abort'
}
