// Takes the batches of a consumer so that its group commits only the records that have been taken and flushed.

import { type ConsumedBatch, type Consumer, type ConsumerOptions, onAbort } from '@actorlog/client'
import type { Warn } from '@actorlog/user-io'
import type { RawConsumedRecord } from './record-line.ts'

/** Taken between two flushes. Even a slow reader must get through so much before its group evicts the member. */
const BATCH_BYTES = 16 * 1024
/** How long an interrupted read waits for its last flush, before it commits the earlier ones and leaves the group. */
const LAST_FLUSH_MS = 2_000

type RawBatch = ConsumedBatch<Uint8Array | null, Uint8Array | null>

/** With 'last' and 'enough' the read ends. After 'enough', a group does not commit that record. */
export type Taken = 'more' | 'last' | 'enough'

/** Gets each record of a read. */
export type Take = (record: RawConsumedRecord) => Taken | Promise<Taken>

/** Who takes the records. */
interface Reader {
  /** Interrupts the read. */
  readonly signal: AbortSignal
  /** Resolves when the records that were taken so far are safe. */
  readonly flush?: () => Promise<void>
  readonly warn: Warn
}

/** The batches of one read. */
export class FlushedBatches {
  /** The consumer needs these. */
  readonly options: Pick<ConsumerOptions, 'batchBytes' | 'signal'>
  readonly #stop: AbortController
  readonly #reader: Reader
  readonly #close = new AbortController()
  /** While a batch is open, closing would leave what has been taken of it uncommitted. */
  #isOpen = false

  /** `stop` ends the read. The caller also aborts it after the reader's `signal`. */
  constructor(stop: AbortController, reader: Reader) {
    this.#stop = stop
    this.#reader = reader
    if (stop.signal.aborted) this.#close.abort()
    onAbort(stop.signal, () => this.#isOpen || this.#close.abort())
    this.options = { batchBytes: BATCH_BYTES, signal: this.#close.signal }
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
    let timer: NodeJS.Timeout | undefined
    const unlisten = onAbort(this.#reader.signal, () => {
      timer = setTimeout(() => this.#giveUp(), LAST_FLUSH_MS)
    })
    try {
      for (const record of records) {
        if (signal.aborted) break
        const taking = take(record)
        const taken = taking instanceof Promise ? await taking : taking
        if (taken !== 'enough') last = record
        if (taken !== 'more') this.#stop.abort()
      }
    } finally {
      await Promise.resolve(this.#reader.flush?.()).finally(() => {
        unlisten()
        clearTimeout(timer)
      })
      if (last !== undefined) consumer.doneThrough(last)
      this.#isOpen = false
    }
    return signal.aborted ? 'enough' : 'more'
  }

  #giveUp(): void {
    this.#reader.warn('the output is still being read, so its last records are not committed')
    this.#close.abort()
  }
}
