// Records on their way to one partition, with their deliveries. An open batch collects records; a sealed one is the
// bytes to send, retried with the same sequence numbers until a broker has them.

import { assert } from '@actorlog/assert'
import type { Millis } from '@actorlog/io-interfaces'
import {
  BatchBuilder,
  type HeadersPart,
  headersSize,
  RecordBatch,
  type RecordHeader,
  type RecordPart,
  sizeOfPart,
} from '@actorlog/records'
import type { TopicPartition } from '../consumer/consumer.ts'
import { ActorlogError } from '../errors.ts'
import { withOutcome } from '../outcome.ts'
import { mayBeWrittenError } from './produce-errors.ts'
import type { Compression } from './producer.ts'

/** Brokers close the connection on larger requests, which fails all others in flight on it. */
const frameBytesMax = 100 * 1024 * 1024

/** Receives the outcomes of one call's records, each once. */
export interface Delivery {
  /** `count` records from `index` on were written from `offset` on, which is -1 if it is unknown. */
  delivered(
    index: number,
    count: number,
    to: TopicPartition,
    offset: number,
    timestamp: number,
  ): void
  failed(index: number, error: ActorlogError): void
}

/** One encoded record. */
export interface OutgoingRecord {
  readonly key: RecordPart
  readonly value: RecordPart
  /** Their `sizeOfPart`. */
  readonly keySize: number
  readonly valueSize: number
  readonly headers: HeadersPart
  readonly timestamp: number
  /** Undefined: the producer chooses. */
  readonly partition: number | undefined
  /** When the caller sent it; `deliveryTimeout` counts from here. */
  readonly sentAt: Millis
  /** An upper bound on its size in a batch; also what it occupies in the buffer. */
  readonly sizeBytes: number
  readonly delivery: Delivery
  /** Its place among the records of its call. */
  readonly index: number
  /** Set if a codec was not ready: this one only keeps the place of `result`, which comes after the lookup. */
  readonly deferred?: { result: OutgoingRecord | ActorlogError | undefined }
  /** Set if it stands for all records of this builder, which become a batch of their own. */
  readonly builder?: BatchBuilder
}

/** An upper bound on a record's size in a batch. */
export function sizeBound(keySize: number, valueSize: number, headers: HeadersPart): number {
  const size = headers.length === 0 ? 0 : headersSize(headers)
  return BatchBuilder.recordSizeBound(Math.max(0, keySize), Math.max(0, valueSize), size)
}

/** A record that was read from a batch, to be sent again. */
export function outgoingFrom(
  { key, value, headers, timestamp }: SplitRecord,
  rest: Pick<OutgoingRecord, 'partition' | 'sentAt' | 'sizeBytes' | 'delivery' | 'index'>,
): OutgoingRecord {
  const [keySize, valueSize] = [sizeOfPart(key), sizeOfPart(value)]
  return { key, keySize, value, valueSize, headers, timestamp, ...rest }
}

/** An idempotent producer's id and epoch, or -1 and -1. */
export interface ProducerIdentity {
  readonly producerId: number
  readonly producerEpoch: number
}

/** What makes a batch of an idempotent producer unique. */
export interface Numbering extends ProducerIdentity {
  readonly baseSequence: number
  readonly transactional: boolean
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
  /** It has outgrown `batchBytes`, and lingers no longer. */
  isFull = false
  attempts = 0
  retryAt: Millis = 0
  /** The broker of the last attempt. */
  leader = -1
  /** The last attempt suggests that this broker no longer leads the partition. */
  doubtsLeader = false
  /** The cause of the last failed attempt, reported if there is no time for another. */
  lastError: ActorlogError | undefined
  isInFlight = false
  /** An attempt has ended without showing whether the leader appended the batch. */
  mayBeWritten = false
  /** A broker has refused its sequence number, and no earlier batch can mend that. */
  isOutOfSequence = false
  /** How many batches with higher sequence numbers have been acknowledged. */
  laterWritten = 0
  /** If an attempt has written it, a broker would no longer take the next for a duplicate. */
  isUnrecognizable = false
  /** The outcome has been reported; a late answer no longer matters to the callers. */
  isSettled = false
  #builder: BatchBuilder | undefined
  #bytes: Uint8Array | undefined
  /** The builder whose memory `#bytes` is, if they were not copied. */
  #lender: BatchBuilder | undefined
  #recordCount = 0
  #isTransactional = false
  // One entry in each for a run of records that follow each other in their call and have the same timestamp.
  readonly #deliveries: Delivery[] = []
  readonly #indexes: number[] = []
  readonly #counts: number[] = []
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
    const { timestamp, key, value, headers, keySize, valueSize } = record
    builder.append(timestamp, key, value, headers, keySize, valueSize)
    this.adopt(record, 1)
    return true
  }

  /** The builder's last `added` records are those that `record` stands for. */
  adopt({ delivery, index, timestamp, sizeBytes }: OutgoingRecord, added: number): void {
    this.#recordCount += added
    this.bufferedBytes += sizeBytes
    const last = this.#deliveries.length - 1
    if (last >= 0 && this.#deliveries[last] === delivery && this.#timestamps[last] === timestamp) {
      const count = this.#counts[last] as number
      if (this.#indexes[last] === index - count) {
        this.#counts[last] = count + added
        return
      }
    }
    this.#deliveries.push(delivery)
    this.#indexes.push(index)
    this.#counts.push(added)
    this.#timestamps.push(timestamp)
  }

  /** Whether one of the call's records is in it. */
  has(delivery: Delivery): boolean {
    return this.#deliveries.includes(delivery)
  }

  /** Rewinds the open batch to the call's first record. Later records of others stay: a codec may itself send. */
  withdraw(delivery: Delivery): void {
    const builder = this.#builder
    assert(builder !== undefined, 'records are withdrawn before their batch is sent')
    const firstRun = this.#deliveries.indexOf(delivery)
    const origins = this.#origins(firstRun)
    for (const runs of [this.#deliveries, this.#indexes, this.#counts, this.#timestamps])
      runs.length = firstRun
    this.#recordCount -= origins.length
    const cursor = builder.truncate(this.#recordCount)
    const { createdAt: sentAt, partition } = this
    for (const origin of origins) {
      cursor.next()
      const [key, value, headers] = [cursor.key(), cursor.value(), cursor.headers() ?? []]
      const sizeBytes = sizeBound(cursor.keySizeBytes, cursor.valueSizeBytes, headers)
      this.bufferedBytes -= sizeBytes
      if (origin.delivery === delivery) continue
      const record = { key, value, headers, timestamp: cursor.timestamp }
      const outgoing = outgoingFrom(record, { ...origin, partition, sentAt, sizeBytes })
      this.tryAppend(outgoing, Number.POSITIVE_INFINITY)
    }
  }

  /** For each record from a run on, its call and its place in that. */
  #origins(firstRun = 0): Pick<OutgoingRecord, 'delivery' | 'index'>[] {
    const origins: Pick<OutgoingRecord, 'delivery' | 'index'>[] = []
    for (const [run, delivery] of this.#deliveries.entries()) {
      if (run < firstRun) continue
      const first = this.#indexes[run] as number
      const end = first + (this.#counts[run] as number)
      for (let index = first; index < end; index++) origins.push({ delivery, index })
    }
    return origins
  }

  /**
   * Closes the batch and encodes it; returns the builder for reuse. If it `mayBorrow` and fills most of the builder, it
   * keeps the builder instead of copying the bytes.
   */
  seal(
    codec: Compression,
    numbering: Numbering | undefined,
    mayBorrow: boolean,
  ): BatchBuilder | undefined {
    const builder = this.#builder
    assert(builder !== undefined, 'a batch is sealed once')
    const fields = { codec, ...numbering }
    const borrows = mayBorrow && codec === 'none' && 2 * builder.sizeBytes > builder.capacityBytes
    this.#bytes = borrows ? builder.view(fields) : builder.build(fields)
    this.sequence = numbering?.baseSequence ?? -1
    this.#isTransactional = numbering?.transactional === true
    this.#builder = undefined
    if (!borrows) return builder
    this.#lender = builder
    return undefined
  }

  /**
   * A broker has acknowledged the batch: returns the builder that it kept. Not after a retry, as the socket of an
   * earlier attempt may still hold the bytes.
   */
  takeBuilder(): BatchBuilder | undefined {
    const builder = this.attempts === 1 ? this.#lender : undefined
    this.#lender = undefined
    this.#bytes = undefined
    return builder
  }

  /** Writes another identity and base sequence number into the header of the sealed batch. */
  renumber(identity: ProducerIdentity, sequence: number): void {
    const bytes = this.bytes
    this.sequence = sequence
    this.isOutOfSequence = false
    this.laterWritten = 0
    this.isUnrecognizable = false
    const header = RecordBatch.readHeader(bytes, 0)
    RecordBatch.writeHeader(bytes, 0, bytes.length, {
      ...header,
      ...identity,
      baseSequence: sequence,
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
    let offset = Math.max(-1, baseOffset)
    for (let run = 0; run < this.#deliveries.length; run++) {
      const count = this.#counts[run] as number
      const timestamp = appendTimestamp < 0 ? (this.#timestamps[run] as number) : appendTimestamp
      this.#deliveries[run]?.delivered(this.#indexes[run] as number, count, this, offset, timestamp)
      if (offset >= 0) offset += count
    }
  }

  /** Reports the failure. `errorOf` may return a different error for each record. */
  failed(errorOf: (index: number) => ActorlogError): void {
    if (this.isSettled) return
    this.isSettled = true
    const reported = new Map<ActorlogError, ActorlogError>()
    for (const [at, { delivery, index }] of this.#origins().entries()) {
      const error = errorOf(at)
      const marked = reported.get(error) ?? this.#withOutcome(error)
      reported.set(error, marked)
      delivery.failed(index, marked)
    }
  }

  #withOutcome(error: ActorlogError): ActorlogError {
    // The failure aborts the transaction, whatever was written.
    if (this.#isTransactional) return withOutcome(error, 'aborted')
    if (this.mayBeWritten || this.isInFlight) return mayBeWrittenError(error)
    return withOutcome(error, 'not-written')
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
    for (const [index, origin] of this.#origins().entries()) {
      const record = records[index] as SplitRecord
      const part = parts[index < half ? 0 : 1] as OutgoingBatch
      // The last record takes the remainder, or the buffer would never be empty again.
      const sizeBytes = Math.floor(leftBytes / (records.length - index))
      leftBytes -= sizeBytes
      const { createdAt: sentAt, partition } = this
      const outgoing = outgoingFrom(record, { ...origin, partition, sentAt, sizeBytes })
      part.tryAppend(outgoing, Number.POSITIVE_INFINITY)
    }
    for (const part of parts) {
      part.mayBeWritten = this.mayBeWritten
      part.isUnrecognizable = this.mayBeWritten
      part.laterWritten = this.laterWritten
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
