// Records on their way to one partition, with their deliveries. An open batch collects records; a sealed one is the
// bytes to send, retried with the same sequence numbers until a broker has them.

import { assert } from '@actorlog/assert'
import type { Millis } from '@actorlog/ports'
import { type BatchBuilder, RecordBatch, type RecordHeader } from '@actorlog/records'
import { ActorlogError } from '../errors.ts'
import type { Compression } from './producer.ts'

/** Brokers close the connection on larger requests, which fails all others in flight on it. */
const frameBytesMax = 100 * 1024 * 1024

/** Receives the outcome of one record. Exactly one method is called, once. */
export interface Delivery {
  delivered(topic: string, partition: number, offset: number, timestamp: number): void
  failed(error: ActorlogError): void
}

/** One encoded record. */
export interface OutgoingRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
  readonly timestamp: number
  /** When the caller sent it; `deliveryTimeout` counts from here. */
  readonly sentAt: Millis
  /** An upper bound on its size in a batch; also what it occupies in the buffer. */
  readonly sizeBytes: number
  readonly delivery: Delivery
}

/** An idempotent producer's id and epoch, or -1 and -1. */
export interface ProducerIdentity {
  readonly producerId: number
  readonly producerEpoch: number
}

/** One batch, from its first record to its outcome. */
export class OutgoingBatch {
  readonly topic: string
  readonly partition: number
  readonly createdAt: Millis
  /** Bytes taken from the producer's buffer. */
  bufferedBytes = 0
  /** -1 until an idempotent producer first sends it. */
  sequence = -1
  producerEpoch = -1
  attempts = 0
  retryAt: Millis = 0
  /** The cause of the last failed attempt, reported if there is no time for another. */
  lastError: ActorlogError | undefined
  /** The outcome has been reported; a late answer no longer matters to the callers. */
  isSettled = false
  #builder: BatchBuilder | undefined
  #bytes: Uint8Array | undefined
  #recordCount = 0
  readonly #deliveries: Delivery[] = []
  readonly #timestamps: number[] = []

  constructor(at: { topic: string; partition: number; createdAt: Millis }, builder: BatchBuilder) {
    this.topic = at.topic
    this.partition = at.partition
    this.createdAt = at.createdAt
    this.#builder = builder
  }

  get isOpen(): boolean {
    return this.#builder !== undefined
  }

  get recordCount(): number {
    return this.#recordCount
  }

  /** Until the batch is sealed, its uncompressed size. */
  get sizeBytes(): number {
    return this.#bytes?.length ?? this.#builder?.sizeBytes ?? 0
  }

  /** The sequence number after its last record. */
  get nextSequence(): number {
    return RecordBatch.advanceSequence(this.sequence, this.#recordCount)
  }

  /** Adds the record if the batch is open and stays within `batchBytes`; the first record always fits. */
  tryAppend(record: OutgoingRecord, batchBytes: number): boolean {
    const builder = this.#builder
    if (builder === undefined) return false
    const isFirst = this.#recordCount === 0
    if (!isFirst && builder.sizeBytes + record.sizeBytes > batchBytes) return false
    builder.append(record.timestamp, record.key, record.value, record.headers)
    this.#recordCount += 1
    this.bufferedBytes += record.sizeBytes
    this.#deliveries.push(record.delivery)
    this.#timestamps.push(record.timestamp)
    return true
  }

  /** Closes the batch and encodes it; returns the builder for reuse. */
  seal(codec: Compression): BatchBuilder {
    const builder = this.#builder
    assert(builder !== undefined, 'a batch is sealed once')
    this.#bytes = builder.build({ codec })
    this.#builder = undefined
    builder.reset()
    return builder
  }

  /** Writes the producer's identity and the base sequence number into the batch header. */
  number(identity: ProducerIdentity, sequence: number, transactional = false): void {
    const bytes = this.bytes
    this.sequence = sequence
    this.producerEpoch = identity.producerEpoch
    const header = RecordBatch.readHeader(bytes, 0)
    RecordBatch.writeHeader(bytes, 0, bytes.length, {
      ...header,
      ...identity,
      baseSequence: sequence,
      attributes: header.attributes | (transactional ? RecordBatch.TRANSACTIONAL_BIT : 0),
    })
  }

  get bytes(): Uint8Array {
    assert(this.#bytes !== undefined, 'a batch is sent after it was sealed')
    return this.#bytes
  }

  /** Whether brokers close the connection because of this batch. A crash looks the same, but not twice in a row. */
  isHungUpAt({ code }: ActorlogError): boolean {
    const isAgain = code === 'NETWORK_EXCEPTION' && this.lastError?.code === code
    return isAgain && this.sizeBytes >= frameBytesMax
  }

  /** Reports each record's offset. `appendTimestamp` -1: the records keep their own timestamps. */
  delivered(baseOffset: number, appendTimestamp: number): void {
    if (this.isSettled) return
    this.isSettled = true
    for (const [index, delivery] of this.#deliveries.entries()) {
      const offset = baseOffset < 0 ? -1 : baseOffset + index
      const timestamp = appendTimestamp < 0 ? (this.#timestamps[index] as number) : appendTimestamp
      delivery.delivered(this.topic, this.partition, offset, timestamp)
    }
  }

  /** Reports the failure. `errorOf` may return a different error for each record. */
  failed(errorOf: (index: number) => ActorlogError): void {
    if (this.isSettled) return
    this.isSettled = true
    for (const [index, delivery] of this.#deliveries.entries()) delivery.failed(errorOf(index))
  }

  /** The error for an expired batch: the cause of the last attempt, if there was one. */
  overdue(deliveryTimeoutMs: number): ActorlogError {
    const { topic, partition, lastError: cause } = this
    const why = cause === undefined ? 'no response' : cause.message
    return new ActorlogError(
      cause?.code ?? 'DELIVERY_TIMED_OUT',
      `${topic}-${partition}: not acknowledged within ${deliveryTimeoutMs / 1000} s: ${why}`,
      {
        topic,
        partition,
        retriable: true,
        cause,
        ...(cause?.errno === undefined ? {} : { errno: cause.errno }),
      },
    )
  }

  /** Splits the batch into two, each with half of the records and their deliveries; this one is then empty. */
  split(
    makeBuilder: () => BatchBuilder,
    records: readonly SplitRecord[],
  ): [OutgoingBatch, OutgoingBatch] {
    assert(
      records.length === this.#recordCount && records.length > 1,
      'a batch splits by its records',
    )
    const half = Math.ceil(records.length / 2)
    let leftBytes = this.bufferedBytes
    const parts = [makeBuilder(), makeBuilder()].map((builder) => new OutgoingBatch(this, builder))
    for (const [index, record] of records.entries()) {
      const part = parts[index < half ? 0 : 1] as OutgoingBatch
      // The last record takes the remainder, or the buffer would never be empty again.
      const sizeBytes = Math.floor(leftBytes / (records.length - index))
      leftBytes -= sizeBytes
      const delivery = this.#deliveries[index] as Delivery
      const { createdAt: sentAt } = this
      part.tryAppend({ ...record, sentAt, sizeBytes, delivery }, Number.POSITIVE_INFINITY)
    }
    this.isSettled = true
    return parts as [OutgoingBatch, OutgoingBatch]
  }
}

/** A record decoded from a sealed batch. */
export interface SplitRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
  readonly timestamp: number
}
