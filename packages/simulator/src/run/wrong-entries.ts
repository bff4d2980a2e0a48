// Compares the indexes of a segment with its batches. A wrong entry makes lookups slow, or makes them skip records
// without an error.

import { forEachBatch, RecordBatch } from '@actorlog/records'
import type { WrongEntry } from '@actorlog/simulator-checkers/checkers'

/** `.index`: int32 last offset of a batch from the segment's base, int32 its position. */
const POSITION_BYTES = 8
/** `.timeindex`: int64 largest timestamp so far, int32 last offset of the batch that has it. */
const TIME_BYTES = 12

/** The files of one segment; an index may be missing, or end before the log does. */
export interface StoredSegment {
  readonly baseOffset: number
  readonly log: Uint8Array
  readonly index: Uint8Array | undefined
  readonly timeIndex: Uint8Array | undefined
}

/** Entries whose batch does not exist, or has another position or timestamp. */
export function wrongEntriesOf(segment: StoredSegment): readonly WrongEntry[] {
  const { baseOffset, log } = segment
  const positions = new Map<number, number>()
  forEachBatch(log, 0, log.length, (at) => positions.set(RecordBatch.lastOffset(log, at), at))
  const wrong: WrongEntry[] = []
  const compare = (relative: number, name: string, told: number, is: number | undefined): void => {
    if (told !== is) wrong.push({ offset: baseOffset + relative, name, told, is })
  }
  for (const { view, at } of entriesOf(segment.index, POSITION_BYTES)) {
    const relative = view.getInt32(at)
    compare(relative, 'position', view.getInt32(at + 4), positions.get(baseOffset + relative))
  }
  for (const { view, at } of entriesOf(segment.timeIndex, TIME_BYTES)) {
    const relative = view.getInt32(at + 8)
    const position = positions.get(baseOffset + relative)
    const is = position === undefined ? undefined : RecordBatch.maxTimestamp(log, position)
    compare(relative, 'time', Number(view.getBigInt64(at)), is)
  }
  return wrong
}

/** The start of each complete entry; a crash may leave a partial one. */
function* entriesOf(
  bytes: Uint8Array | undefined,
  entryBytes: number,
): Generator<{ readonly view: DataView; readonly at: number }> {
  if (bytes === undefined) return
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  for (let at = 0; at + entryBytes <= bytes.length; at += entryBytes) yield { view, at }
}
