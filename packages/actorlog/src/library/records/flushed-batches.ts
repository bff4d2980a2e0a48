// Takes the batches of a consumer so that its group commits only the records that have been taken and flushed.

import { type ConsumedBatch, type Consumer, type ConsumerOptions, onAbort } from '@actorlog/client'
import type { RawConsumedRecord } from './record-line.ts'

/** So many records are taken between two flushes. A rebalance waits for them, however slow their reader is. */
const BATCH_RECORDS = 256

type RawBatch = ConsumedBatch<Uint8Array | null, Uint8Array | null>

/** With 'last' and 'enough' the read ends. After 'enough', a group does not commit that record. */
export type Taken = 'more' | 'last' | 'enough'

/** Gets each record of a read. */
export type Take = (record: RawConsumedRecord) => Taken | Promise<Taken>

/** The batches of one read. */
export class FlushedBatches {
  /** The consumer needs these. */
  readonly options: Pick<ConsumerOptions, 'batchRecords' | 'signal'>
  readonly #stop: AbortController
  readonly #flush: (() => Promise<void>) | undefined
  /** While a batch is open, closing would leave what has been taken of it uncommitted. */
  #isOpen = false

  /** `stop` ends the read. `flush` resolves when the records that were taken so far are safe. */
  constructor(stop: AbortController, flush: (() => Promise<void>) | undefined) {
    this.#stop = stop
    this.#flush = flush
    const close = new AbortController()
    if (stop.signal.aborted) close.abort()
    onAbort(stop.signal, () => this.#isOpen || close.abort())
    this.options = { batchRecords: BATCH_RECORDS, signal: close.signal }
  }

  /** After 'enough' the caller leaves its loop and closes the consumer. */
  async take(
    consumer: Pick<Consumer<unknown, unknown>, 'doneThrough'>,
    { records }: RawBatch,
    take: Take,
  ): Promise<'enough' | 'more'> {
    const { signal } = this.#stop
    let last: RawConsumedRecord | undefined
    this.#isOpen = true
    try {
      for (const record of records) {
        if (signal.aborted) break
        const taking = take(record)
        const taken = taking instanceof Promise ? await taking : taking
        if (taken !== 'enough') last = record
        if (taken !== 'more') this.#stop.abort()
      }
    } finally {
      await this.#flush?.()
      if (last !== undefined) consumer.doneThrough(last)
      this.#isOpen = false
    }
    return signal.aborted ? 'enough' : 'more'
  }
}
