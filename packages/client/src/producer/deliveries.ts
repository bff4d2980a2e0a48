// Reports outcomes to the caller of `send`, `sendBatch` or `sendAll`.

import type { TopicPartition } from '../consumer/consumer.ts'
import type { ActorlogError, Outcome } from '../errors.ts'
import type { Delivery } from './outgoing-batch.ts'
import type { BatchMetadata, RecordMetadata } from './producer.ts'
import { SendBatchError } from './send-batch-error.ts'

/** Settles the promise of one `send`. */
export class SendDelivery implements Delivery {
  readonly #resolve: (metadata: RecordMetadata) => void
  readonly #reject: (error: ActorlogError) => void

  constructor(resolve: (metadata: RecordMetadata) => void, reject: (error: ActorlogError) => void) {
    this.#resolve = resolve
    this.#reject = reject
  }

  delivered(
    _index: number,
    _count: number,
    to: TopicPartition,
    offset: number,
    timestamp: number,
  ): void {
    this.#resolve(metadataOf(to, offset, timestamp))
  }

  failed(_index: number, error: ActorlogError): void {
    this.#reject(error)
  }
}

/** The numbers kept for each record of a `sendBatch`: partition, offset and timestamp. */
const fields = 3

/** Where the records of a `sendBatch` were written. An object and a Date for each would double the cost of sending. */
class WrittenBatch implements BatchMetadata {
  readonly length: number
  readonly #topic: string
  readonly #numbers: Float64Array

  constructor(topic: string, numbers: Float64Array) {
    this.length = numbers.length / fields
    this.#topic = topic
    this.#numbers = numbers
  }

  at(index: number): RecordMetadata | undefined {
    const start = (Math.trunc(index) || 0) * fields
    const partition = this.#numbers.at(start)
    const offset = this.#numbers.at(start + 1)
    const timestamp = this.#numbers.at(start + 2)
    if (partition === undefined || offset === undefined || timestamp === undefined) return undefined
    return metadataOf({ topic: this.#topic, partition }, offset, timestamp)
  }

  *[Symbol.iterator](): Iterator<RecordMetadata> {
    for (let index = 0; index < this.length; index++) yield this.at(index) as RecordMetadata
  }
}

/** Settles the promise of one `sendBatch` when each of its records has an outcome. */
export class BatchDelivery implements Delivery {
  readonly #resolve: (metadata: BatchMetadata) => void
  readonly #reject: (error: SendBatchError) => void
  readonly #topic: string
  readonly #numbers: Float64Array
  #errors: Map<number, ActorlogError> | undefined
  #left: number

  constructor(
    topic: string,
    count: number,
    resolve: (metadata: BatchMetadata) => void,
    reject: (error: SendBatchError) => void,
  ) {
    this.#resolve = resolve
    this.#reject = reject
    this.#topic = topic
    this.#numbers = new Float64Array(count * fields)
    this.#left = count
    this.#done(0)
  }

  delivered(
    index: number,
    count: number,
    to: TopicPartition,
    offset: number,
    timestamp: number,
  ): void {
    const numbers = this.#numbers
    for (let nth = 0, at = index * fields; nth < count; nth++) {
      numbers[at++] = to.partition
      numbers[at++] = offsetAfter(offset, nth)
      numbers[at++] = timestamp
    }
    this.#done(count)
  }

  failed(index: number, error: ActorlogError): void {
    this.#errors ??= new Map()
    this.#errors.set(index, error)
    this.#done(1)
  }

  #done(count: number): void {
    this.#left -= count
    if (this.#left > 0) return
    const errors = this.#errors
    const written = new WrittenBatch(this.#topic, this.#numbers)
    if (errors === undefined) this.#resolve(written)
    else this.#reject(new SendBatchError(Array.from(written, (it, at) => errors.get(at) ?? it)))
  }
}

/** One delivery shared by all records of a `sendAll`: it only counts. */
export class Tally implements Delivery {
  begun = 0
  written = 0
  last: RecordMetadata | undefined
  error: ActorlogError | undefined
  #done = 0
  #notWritten = 0
  #wake: (() => void) | undefined

  delivered(
    index: number,
    count: number,
    to: TopicPartition,
    offset: number,
    timestamp: number,
  ): void {
    this.#done += count
    this.written += count
    if (index + count === this.begun) {
      this.last = metadataOf(to, offsetAfter(offset, count - 1), timestamp)
    }
    this.#wake?.()
  }

  failed(_index: number, error: ActorlogError): void {
    this.#done += 1
    if (error.outcome === 'not-written') this.#notWritten += 1
    this.error ??= error
    this.#wake?.()
  }

  /** The outcome of the call if it fails now. */
  get outcome(): Outcome {
    return this.#notWritten === this.begun ? 'not-written' : 'unknown'
  }

  /** Resolves at the next outcome, or immediately if none is outstanding. */
  oneDone(): Promise<void> {
    if (this.#done === this.begun) return Promise.resolve()
    return new Promise((resolve) => {
      this.#wake = () => {
        this.#wake = undefined
        resolve()
      }
    })
  }

  async allDone(): Promise<void> {
    while (this.#done < this.begun) await this.oneDone()
    if (this.error !== undefined) throw this.error
  }
}

function offsetAfter(offset: number, records: number): number {
  return offset < 0 ? offset : offset + records
}

function metadataOf(to: TopicPartition, offset: number, timestamp: number): RecordMetadata {
  return {
    topic: to.topic,
    partition: to.partition,
    offset: BigInt(offset),
    timestamp: new Date(timestamp),
  }
}
