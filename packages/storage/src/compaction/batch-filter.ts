// Decides which records of a batch survive, and rebuilds the batch with the same offsets, sequences, epochs and codec.
// A batch that loses nothing is passed on byte for byte.

import { BatchBuilder, type Codec, codecOf, RecordBatch, RecordCursor } from '@actorlog/records'
import type { LogPlace } from '../format.ts'
import { StorageError } from '../storage-error.ts'
import type { AbortedEntry } from '../transaction-index.ts'
import { nextWithin, recordBytesMax, unreadable } from '../unreadable.ts'
import type { CleanedTransactions } from './cleaned-transactions.ts'
import type { OffsetMap } from './offset-map.ts'

/** 71,000 years on. `delete.retention.ms` may be Long.MAX_VALUE, from which no record's distance would be exact. */
const HORIZON_MAX = 2 ** 51

/** The latest state of a producer in a log. */
export interface LastRecord {
  /** Last offset of its newest data batch; -1 when it has none in its current epoch. */
  readonly lastDataOffset: number
  readonly producerEpoch: number
}

/** Inputs of a round's decisions. */
export interface FilterRules {
  readonly place: LogPlace
  readonly map: OffsetMap
  readonly transactions: CleanedTransactions
  /** By producer id, as of the start of the round: a producer active since then keeps one empty batch too many. */
  readonly producers: ReadonlyMap<number, LastRecord>
  /** `delete.retention.ms`. */
  readonly deleteRetentionMs: number
  /** Wall clock at the beginning of the round. */
  readonly timestamp: number
  /** Upper bound of the round. The batch that ends there stays, if only as a header, so that no offset gap opens. */
  readonly firstUncleanableOffset: number
}

/** Counts of the round so far. */
export interface FilterCounts {
  recordsRead: number
  recordsKept: number
  /** Records without a key: compacted topics refuse them, but the topic may not always have been compacted. */
  recordsInvalid: number
}

/** One round's filter; call it with every batch in order. */
export class BatchFilter {
  readonly counts: FilterCounts = { recordsRead: 0, recordsKept: 0, recordsInvalid: 0 }
  readonly #rules: FilterRules
  readonly #cursor = new RecordCursor()
  readonly #builder = new BatchBuilder(undefined, 0)
  /** For each record of the batch: 1 when it stays. */
  #keeps = new Uint8Array(1024)
  /** Bytes that the last call worked on, after decompression. */
  workedBytes = 0
  #kept = 0
  #hasTombstone = false

  constructor(rules: FilterRules) {
    this.#rules = rules
  }

  /**
   * What remains of the batch at `at`: a view that is valid until the next call, or undefined. `abortKept` is called
   * for aborted transactions that the new segment's index must list.
   */
  filter(
    bytes: Uint8Array,
    at: number,
    abortKept: (entry: AbortedEntry) => void,
  ): Uint8Array | undefined {
    const { transactions, timestamp, deleteRetentionMs } = this.#rules
    const isControl = RecordBatch.isControl(bytes, at)
    const isDone = isControl
      ? transactions.isSpent(bytes, at, abortKept)
      : transactions.isAborted(bytes, at)
    const horizon = RecordBatch.hasDeleteHorizon(bytes, at)
      ? RecordBatch.baseTimestamp(bytes, at)
      : undefined
    const isDue = horizon !== undefined && horizon <= timestamp
    const goes = isControl ? isDone && isDue : isDone
    const staysEmpty = this.#isLast(bytes, at, isControl)
    this.workedBytes = RecordBatch.sizeBytes(bytes, at)
    if (goes) this.#skip(bytes, at)
    else this.#choose(bytes, at, isControl, isDue)
    if (this.#kept === 0) return staysEmpty ? this.#empty(bytes, at) : undefined
    const needsHorizon = horizon === undefined && (this.#hasTombstone || (isControl && isDone))
    if (this.#kept === RecordBatch.recordCount(bytes, at) && !needsHorizon) {
      return bytes.subarray(at, at + RecordBatch.sizeBytes(bytes, at))
    }
    return this.#rebuild(bytes, at, needsHorizon ? timestamp + deleteRetentionMs : horizon)
  }

  /** Whether the batch must stay even when empty: it has its producer's last sequence, or the round's last offset. */
  #isLast(bytes: Uint8Array, at: number, isControl: boolean): boolean {
    const { producers, firstUncleanableOffset } = this.#rules
    const lastOffset = RecordBatch.lastOffset(bytes, at)
    if (lastOffset + 1 === firstUncleanableOffset) return true
    const last = producers.get(RecordBatch.producerId(bytes, at))
    if (last === undefined) return false
    if (last.lastDataOffset >= 0) return last.lastDataOffset === lastOffset
    return isControl && last.producerEpoch === RecordBatch.producerEpoch(bytes, at)
  }

  #skip(bytes: Uint8Array, at: number): void {
    this.counts.recordsRead += RecordBatch.recordCount(bytes, at)
    this.#kept = 0
  }

  /** Marks the records that stay. `isDue`: the batch's delete horizon has passed, so its tombstones may go. */
  #choose(bytes: Uint8Array, at: number, isControl: boolean, isDue: boolean): void {
    const { counts } = this
    const cursor = this.#cursor
    const count = RecordBatch.recordCount(bytes, at)
    if (count > this.#keeps.length) this.#keeps = new Uint8Array(count * 2)
    this.#kept = 0
    this.#hasTombstone = false
    cursor.open(bytes, at)
    if (RecordBatch.codecId(bytes, at) !== 0) this.workedBytes = cursor.bytes.length
    let lastDelta = -1
    const bytesMax = recordBytesMax(bytes, at, this.#rules.place)
    for (let index = 0; nextWithin(cursor, bytesMax, this.#rules.place.folder); index++) {
      // Earlier releases appended compressed batches without reading their records.
      if (cursor.offsetDelta <= lastDelta)
        throw new StorageError('CORRUPT', this.#rules.place.folder)
      lastDelta = cursor.offsetDelta
      const stays = isControl || this.#stays(cursor, isDue)
      this.#keeps[index] = stays ? 1 : 0
      if (!stays) continue
      this.#kept++
      if (cursor.valueSizeBytes < 0) this.#hasTombstone = true
    }
    if (cursor.fault !== undefined) throw unreadable(cursor, this.#rules.place.folder)
    counts.recordsRead += count
    counts.recordsKept += this.#kept
  }

  #stays(cursor: RecordCursor, isDue: boolean): boolean {
    const { map } = this.#rules
    const { offset, keyStart, keySizeBytes } = cursor
    if (offset > map.latestOffset) return true
    if (keySizeBytes < 0) {
      this.counts.recordsInvalid++
      return false
    }
    if (cursor.valueSizeBytes < 0 && isDue) return false
    return offset >= map.get(cursor.bytes, keyStart, keyStart + keySizeBytes)
  }

  /** A batch of the records that stay. Its base timestamp is the delete horizon, or else that of the first record. */
  #rebuild(bytes: Uint8Array, at: number, horizon: number | undefined): Uint8Array {
    const [cursor, builder] = [this.#cursor, this.#builder]
    cursor.rewind()
    let isFirst = true
    for (let index = 0; cursor.next(); index++) {
      if (this.#keeps[index] === 0) continue
      if (isFirst)
        builder.reset(horizon === undefined ? cursor.timestamp : Math.min(horizon, HORIZON_MAX))
      isFirst = false
      builder.copyRecord(cursor)
    }
    return this.#view(bytes, at, {
      codec: (codecOf(RecordBatch.codecId(bytes, at)) as Codec).name,
      deleteHorizon: horizon !== undefined,
    })
  }

  /** Only the header, which preserves the last offset and sequence. */
  #empty(bytes: Uint8Array, at: number): Uint8Array {
    this.#builder.reset(-1)
    return this.#view(bytes, at, { maxTimestamp: RecordBatch.maxTimestamp(bytes, at) })
  }

  #view(bytes: Uint8Array, at: number, more: object): Uint8Array {
    return this.#builder.view({
      baseOffset: RecordBatch.baseOffset(bytes, at),
      lastOffsetDelta: RecordBatch.lastOffsetDelta(bytes, at),
      partitionLeaderEpoch: RecordBatch.partitionLeaderEpoch(bytes, at),
      producerId: RecordBatch.producerId(bytes, at),
      producerEpoch: RecordBatch.producerEpoch(bytes, at),
      baseSequence: RecordBatch.baseSequence(bytes, at),
      transactional: RecordBatch.isTransactional(bytes, at),
      control: RecordBatch.isControl(bytes, at),
      ...(RecordBatch.isLogAppendTime(bytes, at)
        ? { logAppendTime: RecordBatch.maxTimestamp(bytes, at) }
        : {}),
      ...more,
    })
  }
}
