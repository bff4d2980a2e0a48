// Iterates over adjacent batches: in a fetched range, a produce request, a segment.
import * as RecordBatch from './record-batch.ts'

/** What was found at a position of a byte range. */
export type BatchStep =
  /** The size of a whole batch. */
  | number
  /** A partial batch, or nothing: a normal end. */
  | 'end'
  /** An invalid or unsupported batch. */
  | BatchFault

/** Why the batch is refused: its length field, its magic, or a number beyond 2^53. */
export interface BatchFault {
  readonly at: number
  readonly reason: 'length' | 'magic' | 'number-too-large'
}

/**
 * Checks the batch at `at`, as far as every later access relies on it. This does not include the checksum
 * (`RecordBatch.crcMatches`). A consumer passes `RecordBatch.hasSafeIds` for `fits`: it can read any timestamp.
 */
export function stepBatch(
  bytes: Uint8Array,
  at: number,
  end: number,
  fits: (bytes: Uint8Array, at: number) => boolean = RecordBatch.fitsNumbers,
): BatchStep {
  const size = RecordBatch.wholeSizeBytes(bytes, at, end)
  if (size === 0) return 'end'
  if (size < 0) return { at, reason: 'length' }
  if (RecordBatch.magic(bytes, at) !== RecordBatch.MAGIC) return { at, reason: 'magic' }
  if (size < RecordBatch.HEADER_BYTES) return { at, reason: 'length' }
  if (!fits(bytes, at)) return { at, reason: 'number-too-large' }
  return size
}

/**
 * Calls `visit` with the position and size of every whole batch in [start, end); returns the position after the last
 * one, or the fault that ended the scan.
 */
export function forEachBatch(
  bytes: Uint8Array,
  start: number,
  end: number,
  visit: (at: number, sizeBytes: number) => void,
): number | BatchFault {
  let at = start
  for (;;) {
    const step = stepBatch(bytes, at, end)
    if (step === 'end') return at
    if (typeof step !== 'number') return step
    visit(at, step)
    at += step
  }
}

/** The size of the whole batches with valid checksums at the beginning of `bytes`, up to `end`. */
export function intactBytes(bytes: Uint8Array, end: number): number {
  for (let at = 0; ;) {
    const step = stepBatch(bytes, at, end)
    if (typeof step !== 'number' || !RecordBatch.crcMatches(bytes, at)) return at
    at += step
  }
}
