// The producers of one partition: detects duplicates and sequence gaps (KIP-98), and tracks transactions. A leader
// calls `check` before it writes a batch, and `append` after; a follower only appends.

import { sometimes } from '@actorlog/assert'
import { RecordBatch, readEndTransactionMarker } from '@actorlog/records'
import type { AppendOptions, AppendRefusal, ProducerView } from './log-types.ts'
import { type CompletedTransaction, OpenTransactions } from './open-transactions.ts'
import { type BatchMark, ProducerEntry } from './producer-entry.ts'

/** State up to, not including, `endOffset`. */
export class ProducerState {
  readonly transactions: OpenTransactions = new OpenTransactions()
  readonly #producers = new Map<number, ProducerEntry>()
  /** Everything below it has been seen. */
  endOffset = 0

  /** Why a batch may not be written, or the mark of the original if it is a duplicate. */
  check(bytes: Uint8Array, options: AppendOptions): AppendRefusal | BatchMark | undefined {
    const fromClient = (options.origin ?? 'client') === 'client'
    if (RecordBatch.isControl(bytes, 0)) {
      return fromClient ? 'INVALID_RECORD' : this.#checkMarker(bytes, options)
    }
    const entry = this.#producers.get(RecordBatch.producerId(bytes, 0))
    // Its state may have been lost to retention or expiry: an unknown producer may start at any sequence.
    if (entry === undefined) return undefined
    const duplicate = fromClient ? entry.findDuplicate(bytes, 0) : undefined
    if (duplicate !== undefined) {
      sometimes('producer.duplicate')
      return duplicate
    }
    const epoch = RecordBatch.producerEpoch(bytes, 0)
    if (epoch < entry.epoch) return 'INVALID_PRODUCER_EPOCH'
    if (fromClient && !entry.isInSequence(epoch, RecordBatch.baseSequence(bytes, 0))) {
      sometimes('producer.outOfOrder')
      return 'OUT_OF_ORDER_SEQUENCE_NUMBER'
    }
    if (entry.transactionStartOffset !== -1 && !RecordBatch.isTransactional(bytes, 0)) {
      return 'INVALID_TXN_STATE'
    }
    return undefined
  }

  /** Updates the state with an appended batch; returns the transaction that it ended, if it is a marker. */
  append(bytes: Uint8Array, at: number): CompletedTransaction | undefined {
    const producerId = RecordBatch.producerId(bytes, at)
    if (producerId < 0) return undefined
    if (RecordBatch.isControl(bytes, at)) return this.#appendMarker(bytes, at)
    const epoch = RecordBatch.producerEpoch(bytes, at)
    const entry = this.#entry(producerId, epoch)
    entry.setEpoch(epoch)
    entry.add(bytes, at)
    if (RecordBatch.isTransactional(bytes, at) && entry.transactionStartOffset === -1) {
      const baseOffset = RecordBatch.baseOffset(bytes, at)
      entry.transactionStartOffset = baseOffset
      this.transactions.begin(baseOffset, producerId)
    }
    return undefined
  }

  /** Forgets producers idle for longer than `expirationMs`; never one with an open transaction. */
  expire(timestamp: number, expirationMs: number): void {
    for (const [producerId, entry] of this.#producers) {
      if (isExpired(entry, timestamp, expirationMs)) this.#producers.delete(producerId)
    }
  }

  entry(producerId: number): ProducerEntry | undefined {
    return this.#producers.get(producerId)
  }

  entries(): Iterable<ProducerEntry> {
    return this.#producers.values()
  }

  get count(): number {
    return this.#producers.size
  }

  views(): ProducerView[] {
    return Array.from(this.#producers.values(), (entry) => ({
      producerId: entry.producerId,
      producerEpoch: entry.epoch,
      lastSequence: entry.lastSequence,
      firstOffset: entry.firstOffset,
      lastOffset: entry.lastOffset,
      lastTimestamp: entry.lastTimestamp,
      coordinatorEpoch: entry.coordinatorEpoch,
      transactionStartOffset: entry.transactionStartOffset,
    }))
  }

  /** Replaces the state by a snapshot's, which covers the log up to `endOffset`. Expired entries are left out. */
  restore(
    endOffset: number,
    entries: readonly ProducerEntry[],
    expiry: { readonly timestamp: number; readonly expirationMs: number },
  ): void {
    this.clear(endOffset)
    const live = entries.filter((entry) => !isExpired(entry, expiry.timestamp, expiry.expirationMs))
    if (live.length > 0) sometimes('producer.snapshotLoaded')
    for (const entry of live) this.#producers.set(entry.producerId, entry)
    const inTransaction = live.filter((entry) => entry.transactionStartOffset !== -1)
    inTransaction.sort((one, other) => one.transactionStartOffset - other.transactionStartOffset)
    for (const { transactionStartOffset, producerId } of inTransaction) {
      this.transactions.begin(transactionStartOffset, producerId)
    }
  }

  /** Forgets everything, and continues from `endOffset`. */
  clear(endOffset: number): void {
    this.#producers.clear()
    this.transactions.clear()
    this.endOffset = endOffset
  }

  #checkMarker(bytes: Uint8Array, options: AppendOptions): AppendRefusal | undefined {
    const marker = readEndTransactionMarker(bytes, 0)
    if (marker === undefined) return 'INVALID_RECORD'
    const entry = this.#producers.get(marker.producerId)
    if (entry === undefined) return undefined
    if (marker.producerEpoch < entry.epoch) return 'INVALID_PRODUCER_EPOCH'
    // The same epoch without a transaction is the retry of a marker already written (KAFKA-19999).
    const isRetry = entry.transactionStartOffset === -1
    if (options.markersRaiseEpoch && marker.producerEpoch === entry.epoch && !isRetry) {
      return 'INVALID_PRODUCER_EPOCH'
    }
    if (marker.coordinatorEpoch < entry.coordinatorEpoch) return 'TRANSACTION_COORDINATOR_FENCED'
    return undefined
  }

  #appendMarker(bytes: Uint8Array, at: number): CompletedTransaction | undefined {
    // Compaction empties a control batch only once the transaction's data are removed too.
    if (RecordBatch.recordCount(bytes, at) === 0) return undefined
    const marker = readEndTransactionMarker(bytes, at)
    if (marker === undefined) return undefined
    const entry = this.#entry(marker.producerId, marker.producerEpoch)
    const firstOffset = entry.transactionStartOffset
    entry.setEpoch(marker.producerEpoch)
    entry.coordinatorEpoch = marker.coordinatorEpoch
    entry.lastTimestamp = marker.timestamp
    entry.transactionStartOffset = -1
    if (firstOffset === -1) return undefined
    const lastOffset = RecordBatch.baseOffset(bytes, at)
    const aborted = marker.type === 'abort'
    return { producerId: marker.producerId, firstOffset, lastOffset, aborted }
  }

  #entry(producerId: number, epoch: number): ProducerEntry {
    let entry = this.#producers.get(producerId)
    if (entry === undefined) {
      entry = new ProducerEntry(producerId, epoch)
      this.#producers.set(producerId, entry)
    }
    return entry
  }
}

function isExpired(entry: ProducerEntry, timestamp: number, expirationMs: number): boolean {
  return entry.transactionStartOffset === -1 && timestamp - entry.lastTimestamp >= expirationMs
}
