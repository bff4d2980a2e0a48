// Dumps the indexes of a segment and compares each entry with the log. Read-only: the index of a log that was not
// closed keeps the zeros at its end.

import type { File, Files } from '@actorlog/io-interfaces'
import { RecordBatch, RecordCursor } from '@actorlog/records'
import { BatchScanner } from '@actorlog/storage'
import type { Entry } from './entry.ts'
import type { Findings } from './findings.ts'

/** The number of entries read at a time. */
const ENTRIES_AT_ONCE = 4096
const HEADERS_BUFFER_BYTES = 8 * 1024

/** `.index`: int32 last offset of a batch from the segment's base, int32 position of the batch. */
export function* dumpOffsetIndex(files: Files, path: string, findings: Findings): Generator<Entry> {
  const baseOffset = baseOffsetOf(path)
  const log = openLog(files, path, findings)
  const batch = new Uint8Array(RecordBatch.HEADER_BYTES)
  try {
    let previous = -1
    for (const { view, at, index, count } of entriesOf(files, path, 8)) {
      const relative = view.getInt32(at)
      const position = view.getInt32(at + 4)
      if (relative === 0 && index > 0) return // Preallocated: the rest is zeros.
      const offset = baseOffset + relative
      if (relative <= previous) findings.damage(path, `offset ${offset} is out of order`)
      previous = relative
      if (log !== undefined) {
        const isThere = position >= 0 && log.read(batch, position) === batch.length
        const lastOffset = isThere ? RecordBatch.lastOffset(batch, 0) : -1
        const isUnused = count > 1 && isZeros(relative, position)
        if (lastOffset !== offset && !isUnused) {
          findings.differs('position', path, [offset, lastOffset], false)
        }
      }
      yield { type: 'position', offset, position }
    }
    if (previous === -1) yield { type: 'empty', path }
  } finally {
    log?.close()
  }
}

/** `.timeindex`: int64 largest timestamp so far, int32 last offset of the first batch that has it. */
export function* dumpTimeIndex(files: Files, path: string, findings: Findings): Generator<Entry> {
  const baseOffset = baseOffsetOf(path)
  const log = openLog(files, path, findings)
  const times = log === undefined ? undefined : new BatchTimes(log)
  try {
    let previous = -1
    for (const { view, at, index, count } of entriesOf(files, path, 12)) {
      const relative = view.getInt32(at + 8)
      if (relative === 0 && index > 0) return
      const timestamp = Number(view.getBigInt64(at))
      const offset = baseOffset + relative
      const isUnused = count > 1 && isZeros(relative, timestamp)
      if (!isUnused) compareTimes({ path, offset, timestamp, previous }, times, findings)
      yield { type: 'time', timestamp, offset }
      previous = timestamp
    }
  } finally {
    log?.close()
  }
}

interface TimeEntry {
  readonly path: string
  readonly offset: number
  readonly timestamp: number
  readonly previous: number
}

function compareTimes(entry: TimeEntry, times: BatchTimes | undefined, findings: Findings): void {
  const { path, offset, timestamp, previous } = entry
  const batch = times?.at(offset)
  if (batch === undefined) return
  if (batch.lastOffset !== offset) {
    return findings.differs('missing', path, [offset, batch.lastOffset], false)
  }
  if (batch.maxTimestamp !== timestamp) {
    // Compaction may have emptied the batch that the entry refers to.
    const isHarmless = batch.maxTimestamp === -1
    findings.differs('timestamp', path, [timestamp, batch.maxTimestamp], isHarmless)
  }
  if (previous >= timestamp) findings.differs('order', path, [timestamp, previous], false)
}

/** The largest timestamp of a batch's records. Must be called with ascending offsets, as it scans the log once. */
class BatchTimes {
  readonly #scanner: BatchScanner
  readonly #cursor = new RecordCursor()
  #isAtBatch: boolean

  constructor(log: File) {
    const buffer = new Uint8Array(HEADERS_BUFFER_BYTES)
    this.#scanner = new BatchScanner(log, { start: 0, end: log.size(), buffer })
    this.#isAtBatch = this.#scanner.next()
  }

  /** The first batch that ends at or after `offset`; -1 if there is none. */
  at(offset: number): { readonly lastOffset: number; readonly maxTimestamp: number } {
    const scanner = this.#scanner
    while (this.#isAtBatch && RecordBatch.lastOffset(scanner.bytes, scanner.at) < offset) {
      this.#isAtBatch = scanner.next()
    }
    if (!this.#isAtBatch) return { lastOffset: -1, maxTimestamp: -1 }
    const lastOffset = RecordBatch.lastOffset(scanner.bytes, scanner.at)
    if (lastOffset !== offset) return { lastOffset, maxTimestamp: -1 }
    scanner.loadWhole()
    let maxTimestamp = -1
    const isOpen = this.#cursor.open(scanner.bytes, scanner.at)
    while (isOpen && this.#cursor.next()) {
      maxTimestamp = Math.max(maxTimestamp, this.#cursor.timestamp)
    }
    return { lastOffset, maxTimestamp }
  }
}

/** `.txnindex`: int16 version, then producer id, first and last offset, last stable offset. */
export function* dumpTransactionIndex(
  files: Files,
  path: string,
  findings: Findings,
): Generator<Entry> {
  const baseOffset = baseOffsetOf(path)
  let previous = baseOffset - 1
  for (const { view, at } of entriesOf(files, path, 34)) {
    const int64 = (from: number): number => Number(view.getBigInt64(at + from))
    const lastOffset = int64(18)
    if (lastOffset <= previous) findings.damage(path, `last offset ${lastOffset} is out of order`)
    previous = lastOffset
    yield {
      type: 'aborted',
      version: view.getInt16(at),
      producerId: int64(2),
      firstOffset: int64(10),
      lastOffset,
      lastStableOffset: int64(26),
    }
  }
}

interface IndexEntry {
  readonly view: DataView
  readonly at: number
  readonly index: number
  readonly count: number
}

/** The complete entries of a file; a truncated last one is ignored, as brokers do. */
function* entriesOf(files: Files, path: string, entryBytes: number): Generator<IndexEntry> {
  const file = files.open(path, 'read')
  try {
    const count = Math.floor(file.size() / entryBytes)
    const block = new Uint8Array(Math.min(count, ENTRIES_AT_ONCE) * entryBytes)
    const view = new DataView(block.buffer)
    for (let index = 0; index < count; index++) {
      const inBlock = index % ENTRIES_AT_ONCE
      if (inBlock === 0) file.read(block, index * entryBytes)
      yield { view, at: inBlock * entryBytes, index, count }
    }
  } finally {
    file.close()
  }
}

/** Whether the first entry is unused space of a preallocated index. */
function isZeros(one: number, other: number): boolean {
  return one === 0 && other === 0
}

function openLog(files: Files, path: string, findings: Findings): File | undefined {
  const log = path.replace(/\.(index|timeindex)$/, '.log')
  if (files.exists(log)) return files.open(log, 'read')
  findings.damage(path, 'its log file is missing')
  return undefined
}

/** The base offset in a segment file's name. */
export function baseOffsetOf(path: string): number {
  return Number(/(\d+)\.[^/]*$/.exec(path)?.[1] ?? 0)
}
