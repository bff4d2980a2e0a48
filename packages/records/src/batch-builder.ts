// Records → one batch. One growing buffer, varints written inline, no object per record. A builder is reused: `build`
// returns the batch, and `reset` starts the next one in the same buffer.
import { assert } from '@actorlog/assert'
import { utf8Length, varintSize, varlongSize, writeUtf8 } from '@actorlog/bytes'
import type { Codec, CodecName } from './compression/codec.ts'
import { codecNamed } from './compression/index.ts'
import { RecordCursor } from './record.ts'
import * as RecordBatch from './record-batch.ts'

/** Header fields of a batch. The defaults are those of a client's plain batch. */
export interface BatchFields {
  readonly baseOffset?: number
  readonly partitionLeaderEpoch?: number
  readonly producerId?: number
  readonly producerEpoch?: number
  readonly baseSequence?: number
  readonly transactional?: boolean
  readonly control?: boolean
  readonly codec?: CodecName
  /** The codec's own scale; its default when left out. */
  readonly level?: number
  /** Sets the timestamp of all records, and marks the batch LogAppendTime. */
  readonly logAppendTime?: number
  /** Overrides the maximum of the records' timestamps, for a batch that lost records to compaction. */
  readonly maxTimestamp?: number
  /** Larger than the last record's delta when compaction removed records at the end. */
  readonly lastOffsetDelta?: number
  /** The base timestamp is the delete horizon, after which compaction may remove tombstones. */
  readonly deleteHorizon?: boolean
}

/** A key or value. Text is written as UTF-8, with no buffer in between. */
export type RecordPart = Uint8Array | string | null

/** A header to write, whose value may be text. */
export interface HeaderPart {
  readonly key: string
  readonly value: RecordPart
}

/** A record's headers; bytes are the result of `encodeHeaders`, for those that many records share. */
export type HeadersPart = readonly HeaderPart[] | Uint8Array

/** The size in bytes; -1 for null. */
export function sizeOfPart(part: RecordPart): number {
  if (part === null) return -1
  return typeof part === 'string' ? utf8Length(part) : part.length
}

export function encodeHeaders(headers: readonly HeaderPart[]): Uint8Array {
  const bytes = new Uint8Array(headersSize(headers))
  writeHeaders(bytes, 0, headers)
  return bytes
}

/** Maximum size of a record without key, value and headers. */
const RECORD_OVERHEAD_BYTES = 5 + 1 + 10 + 5 + 5 + 5 + 5
const INITIAL_BYTES = 16_384
const NO_HEADERS: HeadersPart = []

/** Collects records into one batch. */
export class BatchBuilder {
  #bytes: Uint8Array
  #at: number = RecordBatch.HEADER_BYTES
  #count = 0
  #lastOffsetDelta = -1
  #baseTimestamp = -1
  #maxTimestamp = -1
  #fixedBase: boolean

  /** `baseTimestamp`: the base for timestamp deltas; by default the first record's timestamp. */
  constructor(initialBytes: number = INITIAL_BYTES, baseTimestamp?: number) {
    this.#bytes = new Uint8Array(Math.max(initialBytes, RecordBatch.HEADER_BYTES))
    this.#fixedBase = baseTimestamp !== undefined
    if (baseTimestamp !== undefined) this.#baseTimestamp = baseTimestamp
  }

  get recordCount(): number {
    return this.#count
  }

  /** Bytes of the batch so far, before compression. */
  get sizeBytes(): number {
    return this.#at
  }

  /** The size of its buffer. */
  get capacityBytes(): number {
    return this.#bytes.length
  }

  /** The largest timestamp so far; -1 without records. */
  get maxTimestamp(): number {
    return this.#maxTimestamp
  }

  /** Upper bound of the bytes that a record of these sizes adds. */
  static recordSizeBound(keyBytes: number, valueBytes: number, headersBytes = 0): number {
    return RECORD_OVERHEAD_BYTES + keyBytes + valueBytes + headersBytes
  }

  /** Adds a record at the next offset. A caller that has measured the key and value passes their `sizeOfPart`. */
  append(
    timestamp: number,
    key: RecordPart,
    value: RecordPart,
    headers: HeadersPart = NO_HEADERS,
    keySize: number = sizeOfPart(key),
    valueSize: number = sizeOfPart(value),
  ): void {
    this.appendAt(this.#lastOffsetDelta + 1, timestamp, key, value, headers, keySize, valueSize)
  }

  /** Adds a record at `offsetDelta`, beyond the last one: compaction leaves gaps. */
  appendAt(
    offsetDelta: number,
    timestamp: number,
    key: RecordPart,
    value: RecordPart,
    headers: HeadersPart = NO_HEADERS,
    keySize: number = sizeOfPart(key),
    valueSize: number = sizeOfPart(value),
  ): void {
    assert(offsetDelta > this.#lastOffsetDelta, 'offsets grow inside a batch')
    if (this.#count === 0 && !this.#fixedBase) this.#baseTimestamp = timestamp
    const timestampDelta = timestamp - this.#baseTimestamp
    const size =
      1 +
      varlongSize(timestampDelta) +
      varintSize(offsetDelta) +
      varintSize(keySize) +
      varintSize(valueSize) +
      (key === null ? 0 : keySize) +
      (value === null ? 0 : valueSize) +
      (headers.length === 0 ? 1 : headersSize(headers))
    this.#reserve(size + 5)
    const bytes = this.#bytes
    let at = writeVarint(bytes, this.#at, size)
    bytes[at++] = 0
    at = writeVarlong(bytes, at, timestampDelta)
    at = writeVarint(bytes, at, offsetDelta)
    at = writePart(bytes, at, key, keySize)
    at = writePart(bytes, at, value, valueSize)
    if (headers.length === 0) bytes[at++] = 0
    else at = writeHeaders(bytes, at, headers)
    // Only now: copying an array whose memory was transferred throws.
    this.#at = at
    if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp
    this.#lastOffsetDelta = offsetDelta
    this.#count += 1
  }

  /** Copies the record under `cursor`, offset delta included: both batches must have the same base offset. */
  copyRecord(cursor: RecordCursor): void {
    const { offsetDelta, timestamp, offsetStart, end } = cursor
    assert(offsetDelta > this.#lastOffsetDelta, 'offsets grow inside a batch')
    if (this.#count === 0 && !this.#fixedBase) this.#baseTimestamp = timestamp
    if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp
    this.#lastOffsetDelta = offsetDelta
    this.#count += 1
    const timestampDelta = timestamp - this.#baseTimestamp
    const size = 1 + varlongSize(timestampDelta) + end - offsetStart
    this.#reserve(size + 5)
    const bytes = this.#bytes
    let at = writeVarint(bytes, this.#at, size)
    bytes[at++] = 0
    at = writeVarlong(bytes, at, timestampDelta)
    bytes.set(cursor.bytes.subarray(offsetStart, end), at)
    this.#at = at + end - offsetStart
  }

  /** Returns a copy of the batch. The builder keeps the records until `reset`. */
  build(fields: BatchFields = {}): Uint8Array {
    const batch = this.view(fields)
    return batch.buffer === this.#bytes.buffer ? batch.slice() : batch
  }

  /** As `build`, without a copy: the bytes are valid until the next `append` or `reset`. */
  view(fields: BatchFields = {}): Uint8Array {
    assert(this.#count > 0 || fields.lastOffsetDelta !== undefined, 'a batch holds records')
    const codec = codecNamed(this.#count === 0 ? 'none' : (fields.codec ?? 'none'))
    const batch = codec.id === 0 ? this.#bytes.subarray(0, this.#at) : this.#packed(codec, fields)
    RecordBatch.writeHeader(batch, 0, batch.length, {
      baseOffset: fields.baseOffset ?? 0,
      partitionLeaderEpoch: fields.partitionLeaderEpoch ?? -1,
      attributes: attributesOf(codec.id, fields),
      lastOffsetDelta: fields.lastOffsetDelta ?? this.#lastOffsetDelta,
      baseTimestamp: this.#baseTimestamp,
      maxTimestamp: fields.logAppendTime ?? fields.maxTimestamp ?? this.#maxTimestamp,
      producerId: fields.producerId ?? -1,
      producerEpoch: fields.producerEpoch ?? -1,
      baseSequence: fields.baseSequence ?? -1,
      recordCount: this.#count,
    })
    return batch
  }

  /** Drops the records but keeps the buffer; `baseTimestamp` as in the constructor. */
  reset(baseTimestamp?: number): void {
    this.#at = RecordBatch.HEADER_BYTES
    this.#count = 0
    this.#lastOffsetDelta = -1
    this.#maxTimestamp = -1
    if (baseTimestamp !== undefined) {
      this.#fixedBase = true
      this.#baseTimestamp = baseTimestamp
    } else if (!this.#fixedBase) this.#baseTimestamp = -1
  }

  /** Keeps the first `count` records. The result reads the others, from a copy. */
  truncate(count: number): RecordCursor {
    const cursor = new RecordCursor()
    const isOpen = cursor.open(this.build(), 0)
    assert(isOpen, 'a built batch can be read')
    this.#at = RecordBatch.HEADER_BYTES
    this.#lastOffsetDelta = -1
    this.#maxTimestamp = -1
    for (this.#count = 0; this.#count < count && cursor.next(); this.#count++) {
      this.#at = cursor.end
      this.#lastOffsetDelta = cursor.offsetDelta
      this.#maxTimestamp = Math.max(this.#maxTimestamp, cursor.timestamp)
    }
    return cursor
  }

  /** Copies the record under `cursor` to the next offset. */
  appendCopy(cursor: RecordCursor): void {
    const { bytes, offsetStart, end, timestamp } = cursor
    let keyAt = offsetStart
    while ((bytes[keyAt++] as number) >= 0x80);
    const offsetDelta = ++this.#lastOffsetDelta
    if (this.#count === 0 && !this.#fixedBase) this.#baseTimestamp = timestamp
    if (timestamp > this.#maxTimestamp) this.#maxTimestamp = timestamp
    this.#count += 1
    const timestampDelta = timestamp - this.#baseTimestamp
    const size = 1 + varlongSize(timestampDelta) + varintSize(offsetDelta) + end - keyAt
    this.#reserve(size + 5)
    let at = writeVarint(this.#bytes, this.#at, size)
    this.#bytes[at++] = 0
    at = writeVarint(this.#bytes, writeVarlong(this.#bytes, at, timestampDelta), offsetDelta)
    this.#bytes.set(bytes.subarray(keyAt, end), at)
    this.#at = at + end - keyAt
  }

  #packed(codec: Codec, fields: BatchFields): Uint8Array {
    const records = this.#bytes.subarray(RecordBatch.HEADER_BYTES, this.#at)
    const packed = codec.compress(records, fields.level)
    const batch = new Uint8Array(RecordBatch.HEADER_BYTES + packed.length)
    batch.set(packed, RecordBatch.HEADER_BYTES)
    return batch
  }

  #reserve(more: number): void {
    const needed = this.#at + more
    if (needed <= this.#bytes.length) return
    const larger = new Uint8Array(Math.max(needed, this.#bytes.length * 2))
    larger.set(this.#bytes.subarray(0, this.#at))
    this.#bytes = larger
  }
}

function attributesOf(codecId: number, fields: BatchFields): number {
  return (
    codecId |
    (fields.logAppendTime === undefined ? 0 : RecordBatch.LOG_APPEND_TIME_BIT) |
    (fields.transactional === true ? RecordBatch.TRANSACTIONAL_BIT : 0) |
    (fields.control === true ? RecordBatch.CONTROL_BIT : 0) |
    (fields.deleteHorizon === true ? RecordBatch.DELETE_HORIZON_BIT : 0)
  )
}

/** The bytes that they take in a record, with their count. */
export function headersSize(headers: HeadersPart): number {
  if (headers instanceof Uint8Array) return headers.length
  let size = varintSize(headers.length)
  for (const { key, value } of headers) {
    const keySize = utf8Length(key)
    const valueSize = sizeOfPart(value)
    size += varintSize(keySize) + keySize + varintSize(valueSize) + Math.max(0, valueSize)
  }
  return size
}

function writeHeaders(bytes: Uint8Array, start: number, headers: HeadersPart): number {
  if (headers instanceof Uint8Array) {
    bytes.set(headers, start)
    return start + headers.length
  }
  let at = writeVarint(bytes, start, headers.length)
  for (const { key, value } of headers) {
    at = writePart(bytes, at, key, utf8Length(key))
    at = writePart(bytes, at, value, sizeOfPart(value))
  }
  return at
}

function writePart(bytes: Uint8Array, start: number, part: RecordPart, size: number): number {
  const at = writeVarint(bytes, start, size)
  if (part === null) return at
  if (typeof part === 'string') return writeUtf8(bytes, at, part)
  bytes.set(part, at)
  return at + size
}

function writeVarint(bytes: Uint8Array, start: number, value: number): number {
  let rest = ((value << 1) ^ (value >> 31)) >>> 0
  let at = start
  while (rest >= 0x80) {
    bytes[at++] = rest | 0x80
    rest >>>= 7
  }
  bytes[at++] = rest
  return at
}

/** Zig-zag of a safe integer. Doubling the magnitude would not be exact, so the sign bit is written separately. */
function writeVarlong(bytes: Uint8Array, start: number, value: number): number {
  if (value >= -0x4000_0000 && value < 0x4000_0000) return writeVarint(bytes, start, value)
  let magnitude = value < 0 ? -(value + 1) : value
  let byte = ((magnitude % 64) << 1) | (value < 0 ? 1 : 0)
  let at = start
  for (
    magnitude = Math.floor(magnitude / 64);
    magnitude > 0;
    magnitude = Math.floor(magnitude / 128)
  ) {
    bytes[at++] = byte | 0x80
    byte = magnitude % 128
  }
  bytes[at++] = byte
  return at
}
