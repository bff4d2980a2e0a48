// Dumps the batches of a segment or a snapshot in order, through one buffer: memory use is bounded by the largest
// batch, whatever the file size.

import { basename } from 'node:path'
import { crc32c } from '@actorlog/bytes'
import type { File, Files } from '@actorlog/io-interfaces'
import { codecOf, RecordBatch, RecordCursor } from '@actorlog/records'
import { BatchScanner, SCAN_BUFFER_BYTES } from '@actorlog/storage'
import { controlText } from './control-text.ts'
import type { BatchEntry, Entry, RecordEntry } from './entry.ts'
import type { Findings } from './findings.ts'
import type { RecordDecoder } from './record-decoders.ts'

/** Options for reading a log. */
export interface LogDumpOptions {
  /** Whether to show individual records. */
  readonly isDeep: boolean
  /** Decodes keys and values; undefined if they are not shown. */
  readonly decoder: RecordDecoder | undefined
  /** How much of the file to read, in bytes. */
  readonly maxBytes: number
}

/** A larger batch is loaded only after its checksum has been verified. */
const UNPROVEN_BYTES_MAX = 64 * 1024 * 1024

/** Everything in a log file, starting with its first batch. */
export function* dumpLogFile(
  files: Files,
  path: string,
  options: LogDumpOptions,
  findings: Findings,
): Generator<Entry> {
  const file = files.open(path, 'read')
  try {
    const size = file.size()
    const end = Math.min(size, options.maxBytes)
    const buffer = new Uint8Array(SCAN_BUFFER_BYTES)
    const scanner = new BatchScanner(file, { start: 0, end, buffer })
    const records = new BatchRecords(path, options, findings)
    while (scanner.next()) {
      const batch = batchEntry(scanner, file)
      if (!batch.isValid) {
        findings.damage(path, `the batch at ${batch.position} has a wrong checksum`)
      }
      yield batch
      if (!options.isDeep) continue
      if (!batch.isValid && batch.size > UNPROVEN_BYTES_MAX) continue
      scanner.loadWhole()
      yield* records.of(scanner, batch)
    }
    const { fault, position } = scanner
    if (fault !== undefined && fault !== 'torn') {
      findings.damage(path, `no valid batch at ${position} (${fault})`)
    }
    if (position < size && end === size) {
      const name = basename(path)
      if (fault === 'torn') findings.damage(path, `truncated batch at ${position}`)
      yield { type: 'trailing', bytes: size - position, name }
    }
  } finally {
    file.close()
  }
}

/** The records of successive batches, and the gaps between their offsets. */
class BatchRecords {
  readonly #path: string
  readonly #options: LogDumpOptions
  readonly #findings: Findings
  readonly #cursor = new RecordCursor()
  #lastOffset = -1

  constructor(path: string, options: LogDumpOptions, findings: Findings) {
    this.#path = path
    this.#options = options
    this.#findings = findings
  }

  *of(scanner: BatchScanner, batch: BatchEntry): Generator<RecordEntry> {
    const cursor = this.#cursor
    const isOpen = cursor.open(scanner.bytes, scanner.at)
    while (isOpen && cursor.next()) {
      const { offset } = cursor
      if (offset !== this.#lastOffset + 1) {
        this.#findings.differs('gap', this.#path, [this.#lastOffset, offset], true)
      }
      this.#lastOffset = offset
      yield this.#record(batch)
    }
    if (cursor.fault === undefined) return
    this.#findings.damage(this.#path, `in the batch at ${batch.position}: ${cursor.fault}`)
  }

  #record({ timestampType, baseSequence, isControl }: BatchEntry): RecordEntry {
    const cursor = this.#cursor
    const { offset, timestamp, offsetDelta } = cursor
    const key = cursor.key()
    const value = cursor.value()
    return {
      type: 'record',
      offset,
      timestampType,
      timestamp,
      key,
      value,
      sequence: baseSequence < 0 ? -1 : RecordBatch.advanceSequence(baseSequence, offsetDelta),
      headers: cursor.headers()?.map((header) => header.key) ?? [],
      ...(isControl ? { control: this.#control(key, value) } : {}),
      ...(isControl ? {} : { decoded: this.#options.decoder?.({ offset, key, value }) }),
    }
  }

  #control(key: Uint8Array | null, value: Uint8Array | null): string {
    try {
      return controlText(key, value)
    } catch (error) {
      const text = `control record ${this.#cursor.offset}: ${(error as Error).message}`
      this.#findings.damage(this.#path, text)
      return ' controlType: UNREADABLE'
    }
  }
}

function batchEntry(scanner: BatchScanner, file: File): BatchEntry {
  const { bytes, at, position, sizeBytes: size } = scanner
  const header = RecordBatch.readHeader(bytes, at)
  const isAppendTime = RecordBatch.isLogAppendTime(bytes, at)
  const crc = RecordBatch.storedCrc(bytes, at)
  return {
    type: 'batch',
    baseOffset: header.baseOffset,
    lastOffset: RecordBatch.lastOffset(bytes, at),
    count: header.recordCount,
    baseSequence: header.baseSequence,
    lastSequence: RecordBatch.lastSequence(bytes, at),
    producerId: header.producerId,
    producerEpoch: header.producerEpoch,
    partitionLeaderEpoch: header.partitionLeaderEpoch,
    isTransactional: RecordBatch.isTransactional(bytes, at),
    isControl: RecordBatch.isControl(bytes, at),
    deleteHorizonMs: RecordBatch.hasDeleteHorizon(bytes, at) ? header.baseTimestamp : undefined,
    position,
    timestampType: isAppendTime ? 'LogAppendTime' : 'CreateTime',
    maxTimestamp: header.maxTimestamp,
    size,
    magic: RecordBatch.magic(bytes, at),
    compression: codecOf(RecordBatch.codecId(bytes, at))?.name ?? 'unknown',
    crc,
    isValid: crcOf(scanner, file) === crc,
  }
}

/** Computes a batch's checksum without loading a large batch, because its length field may be corrupt. */
function crcOf(scanner: BatchScanner, file: File): number {
  if (scanner.sizeBytes <= scanner.bytes.length) {
    scanner.loadWhole()
    return RecordBatch.computeCrc(scanner.bytes, scanner.at)
  }
  const chunk = new Uint8Array(SCAN_BUFFER_BYTES)
  const end = scanner.position + scanner.sizeBytes
  let crc = 0
  for (let at = scanner.position + RecordBatch.CRC_START; at < end; at += chunk.length) {
    const length = Math.min(chunk.length, end - at)
    crc = crc32c(chunk.subarray(0, file.read(chunk.subarray(0, length), at)), crc)
  }
  return crc
}
