// The batches that one fetch returned for one partition, read one record at a time. Control batches, aborted
// transactions and records before the position are skipped; `nextOffset` advances past them, so that no reader stalls
// at a gap.

import { errorCodes } from '@actorlog/protocol'
import { RecordBatch, RecordCursor, type RecordHeader, stepBatch } from '@actorlog/records'
import { ActorlogError } from '../errors.ts'
import { noHeaders, type RecordHeaders, unreadHeaders } from '../record-headers.ts'
import { BatchHeaders, type EncodedRecord } from './encoded-record.ts'

/** An aborted transaction: its producer and its first offset in this partition. */
export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

/** The inputs of a chunk. */
export interface ChunkFields {
  readonly topic: string
  readonly partition: number
  readonly bytes: Uint8Array
  /** The first offset to deliver. */
  readonly from: number
  /** The end of the partition for this reader: the high watermark or the last stable offset. */
  readonly end: number
  /** Null: read uncommitted, nothing is filtered. */
  readonly aborted: readonly AbortedTransaction[] | null
}

/** The type of an abort marker in a control record's key (a commit marker has 1). */
const abortMarker = 0
const dateMsMax = 8.64e15

/** Whether the control batch at `at` aborts a transaction. */
function isAbortMarker(bytes: Uint8Array, at: number): boolean {
  const marker = new RecordCursor()
  if (!marker.open(bytes, at) || !marker.next()) return false
  // int16 version, int16 type
  const key = marker.key()
  return key !== null && key.length >= 4 && key[2] === 0 && key[3] === abortMarker
}

/** A record reader over fetched batches. */
export class FetchedChunk implements EncodedRecord {
  readonly topic: string
  readonly partition: number
  readonly end: number
  /** The offset after this record, or after the whole chunk once `next` has returned false. */
  nextOffset: number
  /** The epoch of the leader that appended the batch of this record. */
  leaderEpoch = -1
  /** Whether the broker set the timestamp of this record. */
  isLogAppendTime = false
  readonly #bytes: Uint8Array
  #from: number
  readonly #aborted: readonly AbortedTransaction[]
  readonly #filters: boolean
  readonly #abortedNow = new Set<number>()
  readonly #cursor = new RecordCursor()
  #abortedSeen = 0
  #at = 0
  #batchEnd = 0
  #isInBatch = false
  #checksCrc = true
  /** The memory of the cursor's bytes, unless they are a subclass, whose views are of that subclass too. */
  #memory: ArrayBufferLike | undefined
  #memoryStart = 0

  constructor(fields: ChunkFields) {
    this.topic = fields.topic
    this.partition = fields.partition
    this.end = fields.end
    this.nextOffset = fields.from
    this.#bytes = fields.bytes
    this.#from = fields.from
    this.#filters = fields.aborted !== null
    // Brokers list transactions by their end offsets.
    this.#aborted = (fields.aborted ?? []).toSorted((a, b) => a.firstOffset - b.firstOffset)
  }

  get bytes(): Uint8Array {
    return this.#bytes
  }

  get sizeBytes(): number {
    return this.#bytes.length
  }

  get offset(): number {
    return this.#cursor.offset
  }

  get timestamp(): number {
    return this.#cursor.timestamp
  }

  /** The exact timestamp if a Date cannot hold it, as with nanoseconds. */
  get rawTimestamp(): bigint | undefined {
    return Math.abs(this.#cursor.timestamp) > dateMsMax ? this.#cursor.exactTimestamp() : undefined
  }

  /** With its key, value and headers, and without compression. */
  get recordSizeBytes(): number {
    return this.#cursor.end - this.#cursor.start
  }

  get keyBytes(): Uint8Array {
    return this.#cursor.bytes
  }

  get keyStart(): number {
    return this.#cursor.keyStart
  }

  get keySizeBytes(): number {
    return this.#cursor.keySizeBytes
  }

  get valueBytes(): Uint8Array {
    return this.#cursor.bytes
  }

  get valueStart(): number {
    return this.#cursor.valueStart
  }

  get valueSizeBytes(): number {
    return this.#cursor.valueSizeBytes
  }

  get key(): Uint8Array | null {
    return this.#view(this.#cursor.keyStart, this.#cursor.keySizeBytes)
  }

  get value(): Uint8Array | null {
    return this.#view(this.#cursor.valueStart, this.#cursor.valueSizeBytes)
  }

  get headers(): readonly RecordHeader[] {
    return this.#cursor.headers() ?? this.#corrupt('a header is truncated')
  }

  /** The headers for the application. They are checked now, and read only if it asks for them. */
  get recordHeaders(): RecordHeaders {
    const cursor = this.#cursor
    if (cursor.headerCount === 0) return noHeaders
    if (!cursor.hasWholeHeaders()) this.#corrupt('a header is truncated')
    return unreadHeaders(new BatchHeaders(cursor.bytes, cursor.headersStart, cursor.headerCount))
  }

  /** Whether the application has transferred the memory of this record's batch to another thread. */
  get isDetached(): boolean {
    return this.#cursor.bytes.length === 0
  }

  /** Whether the batch of this record covers later offsets. */
  get hasMoreInBatch(): boolean {
    return this.nextOffset < this.#batchEnd
  }

  /** The offset after the last whole batch, from which to fetch next. */
  endOffset(): number {
    let next = this.#from
    const bytes = this.#bytes
    for (let at = 0; ;) {
      const size = stepBatch(bytes, at, bytes.length, RecordBatch.hasSafeIds)
      if (typeof size !== 'number') return next
      next = Math.max(next, RecordBatch.nextOffset(bytes, at))
      at += size
    }
  }

  /** The epoch of the leader that appended the last batch; -1 without batches. */
  lastLeaderEpoch(): number {
    let epoch = -1
    const bytes = this.#bytes
    for (let at = 0; ;) {
      const size = stepBatch(bytes, at, bytes.length, RecordBatch.hasSafeIds)
      if (typeof size !== 'number') return epoch
      epoch = RecordBatch.partitionLeaderEpoch(bytes, at)
      at += size
    }
  }

  /**
   * Reads from an offset again, with the records of aborted transactions. The application may have changed a value in
   * place since, so the checksums are not compared.
   */
  again(from: number): FetchedChunk {
    const { topic, partition, bytes, end } = this
    const chunk = new FetchedChunk({ topic, partition, bytes, from, end, aborted: null })
    chunk.#checksCrc = false
    return chunk
  }

  /** Delivers nothing before this offset, and opens no batch that ends before it. */
  skipTo(offset: number): void {
    this.#from = offset
  }

  /** Moves to the next record to deliver. Throws CORRUPT_MESSAGE. */
  next(): boolean {
    for (;;) {
      if (!this.#isInBatch && !this.#openBatch()) return false
      if (this.nextInBatch()) return true
      if (this.#cursor.fault !== undefined) this.#corrupt(this.#cursor.fault)
      this.#isInBatch = false
      this.nextOffset = this.#batchEnd
    }
  }

  /** After `next`: the same, but false at the end of that record's batch and at a fault, which `next` then reports. */
  nextInBatch(): boolean {
    const cursor = this.#cursor
    while (cursor.next()) {
      if (cursor.offset < this.#from) continue
      this.nextOffset = cursor.offset + 1
      return true
    }
    return false
  }

  /**
   * Instead of `next`: passes the offsets that hold records to deliver, in ascending ranges that exclude `to`. Only a
   * batch from which compaction has removed records is decompressed.
   */
  forEachRange(each: (from: number, to: number) => void): void {
    const [bytes, cursor] = [this.#bytes, this.#cursor]
    for (let at = this.#nextVisibleBatch(); at >= 0; at = this.#nextVisibleBatch()) {
      const [base, next] = [RecordBatch.baseOffset(bytes, at), RecordBatch.nextOffset(bytes, at)]
      if (RecordBatch.recordCount(bytes, at) === next - base) each(Math.max(base, this.#from), next)
      else {
        this.#open(at)
        while (cursor.next())
          if (cursor.offset >= this.#from) each(cursor.offset, cursor.offset + 1)
        if (cursor.fault !== undefined) this.#corrupt(cursor.fault)
      }
      this.nextOffset = next
    }
  }

  /** The constructor is faster than `subarray`. */
  #view(start: number, size: number): Uint8Array | null {
    if (size < 0) return null
    if (this.#memory === undefined) return this.#cursor.bytes.subarray(start, start + size)
    return new Uint8Array(this.#memory, this.#memoryStart + start, size)
  }

  /** Opens the next batch with visible records; false after the last whole batch. */
  #openBatch(): boolean {
    const at = this.#nextVisibleBatch()
    if (at >= 0) this.#open(at)
    return at >= 0
  }

  /** The position of the next batch with visible records; -1 after the last whole batch. */
  #nextVisibleBatch(): number {
    const bytes = this.#bytes
    for (;;) {
      const at = this.#at
      const size = stepBatch(bytes, at, bytes.length, RecordBatch.hasSafeIds)
      if (size === 'end') return -1
      if (typeof size !== 'number') return this.#corrupt(`invalid batch: ${size.reason}`)
      this.#at += size
      const next = RecordBatch.nextOffset(bytes, at)
      if (next > this.#from && !this.#isHidden(at)) return at
      this.nextOffset = Math.max(this.nextOffset, next)
    }
  }

  #open(at: number): void {
    const bytes = this.#bytes
    if (this.#checksCrc && !RecordBatch.crcMatches(bytes, at)) this.#corrupt('checksum mismatch')
    if (!this.#cursor.open(bytes, at)) this.#undecodable()
    const records = this.#cursor.bytes
    this.#memory = records.constructor === Uint8Array ? records.buffer : undefined
    this.#memoryStart = records.byteOffset
    this.leaderEpoch = RecordBatch.partitionLeaderEpoch(bytes, at)
    this.isLogAppendTime = RecordBatch.isLogAppendTime(bytes, at)
    this.#batchEnd = RecordBatch.nextOffset(bytes, at)
    this.#isInBatch = true
  }

  /** Whether the batch is invisible to this reader: a control batch, or part of an aborted transaction. */
  #isHidden(at: number): boolean {
    const bytes = this.#bytes
    if (this.#filters) this.#openTransactions(RecordBatch.lastOffset(bytes, at))
    const producerId = RecordBatch.producerId(bytes, at)
    if (RecordBatch.isControl(bytes, at)) {
      if (this.#filters && isAbortMarker(bytes, at)) this.#abortedNow.delete(producerId)
      return true
    }
    return RecordBatch.isTransactional(bytes, at) && this.#abortedNow.has(producerId)
  }

  /** Activates the aborted transactions that begin at or before this offset. */
  #openTransactions(upTo: number): void {
    for (;;) {
      const next = this.#aborted[this.#abortedSeen]
      if (next === undefined || next.firstOffset > upTo) return
      this.#abortedNow.add(next.producerId)
      this.#abortedSeen += 1
    }
  }

  /** A batch that cannot be decompressed here need not be corrupt. */
  #undecodable(): never {
    const { codecFault, fault = 'a batch is unreadable' } = this.#cursor
    if (codecFault === 'unavailable') return this.#corrupt(fault, 'UNSUPPORTED_COMPRESSION_TYPE')
    return this.#corrupt(
      fault,
      codecFault === 'too-large' ? 'MESSAGE_TOO_LARGE' : 'CORRUPT_MESSAGE',
    )
  }

  #corrupt(why: string, code: keyof typeof errorCodes = 'CORRUPT_MESSAGE'): never {
    const { topic, partition } = this
    throw new ActorlogError(code, `${topic}-${partition} near offset ${this.nextOffset}: ${why}`, {
      errno: errorCodes[code],
      topic,
      partition,
    })
  }
}
