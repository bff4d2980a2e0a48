// Records for a transaction that has not begun, written straight into the batches in which they will be sent. Objects
// that waited for a commit would outlive a garbage collection, which costs more than all else that is done with them.

import { assert } from '@actorlog/assert'
import type { Millis } from '@actorlog/io-interfaces'
import {
  type BatchBuilder,
  type HeadersPart,
  type RecordPart,
  readRecords,
  sizeOfPart,
} from '@actorlog/records'
import type { AnyTopic } from '../topic.ts'
import type { TopicView } from '../wire/cluster-view.ts'
import { type Delivery, type OutgoingRecord, outgoingFrom } from './outgoing-batch.ts'
import type { Partitioner } from './partitioner.ts'
import type { RawRecord } from './producer.ts'
import { NO_CALL, RecordEncoder, RepeatedHeaders } from './record-encoder.ts'

/** What a writer needs of its producer. */
export interface WriterHost {
  laneOf(topic: string): {
    readonly raw: AnyTopic
    readonly view: TopicView | undefined
    readonly partitioner: Partitioner
  }
  acquireBuilder(expectedBytes?: number): BatchBuilder
  readonly batchBytes: number
}

/** A record that needs no checking. */
export interface RecordParts {
  readonly key: RecordPart
  readonly value: RecordPart
  readonly headers: HeadersPart
}

/** The records of a topic that a broker would refuse first. */
export interface RecordExtremes {
  /** Of one record's key, value and headers. */
  readonly largestBytes: number
  readonly hasKeyless: boolean
  /** Of the records that have one of their own. */
  readonly timestampMin: number
  readonly timestampMax: number
}

/** More than a batch can hold, so that one number names a batch and a record in it. */
const BATCH_RECORDS = 2 ** 17
/** At most so much of a record is not its key, value and headers. */
const RECORD_BYTES = 36
/** In place of a partition, while the topic's partitions are unknown. */
const UNPLACED = -1
/** A commit may write a single record to each of hundreds of partitions. */
const FIRST_BYTES = 1024
const NO_RECORD = { key: null, value: null, headers: [], timestamp: -1 }

class WrittenBatch implements RecordExtremes {
  readonly firstPlace: number
  readonly partition: number
  readonly builder: BatchBuilder
  /** Only if it is unplaced: for each record the partition that it was given, if any. */
  readonly given: (number | undefined)[] = []
  withdrawn: Set<number> | undefined = undefined
  largestBytes = 0
  hasKeyless = false
  timestampMin: number = Number.POSITIVE_INFINITY
  timestampMax: number = Number.NEGATIVE_INFINITY

  constructor(number: number, partition: number, builder: BatchBuilder) {
    this.firstPlace = number * BATCH_RECORDS
    this.partition = partition
    this.builder = builder
  }

  note(sizeBytes: number, isKeyless: boolean, timestamp: number | undefined): void {
    if (sizeBytes > this.largestBytes) this.largestBytes = sizeBytes
    if (isKeyless) this.hasKeyless = true
    if (timestamp === undefined) return
    if (timestamp < this.timestampMin) this.timestampMin = timestamp
    if (timestamp > this.timestampMax) this.timestampMax = timestamp
  }
}

/** The records of one topic. Its partitions are looked up once. */
export class TopicWriter {
  readonly name: string
  /** A caller that knows the topic's limit may change it. A batch that is too large is split when it is refused. */
  batchBytes: number
  readonly batches: WrittenBatch[] = []
  readonly #writer: RecordWriter
  readonly #lane: ReturnType<WriterHost['laneOf']>
  readonly #view: TopicView | undefined
  readonly #encoder: RecordEncoder
  /** By partition. */
  readonly #open = new Map<number, WrittenBatch>()
  #last: WrittenBatch | undefined

  constructor(name: string, writer: RecordWriter, host: WriterHost) {
    this.name = name
    this.batchBytes = host.batchBytes
    this.#writer = writer
    this.#lane = host.laneOf(name)
    this.#view = this.#lane.view
    this.#encoder = new RecordEncoder(this.#lane.raw, NO_CALL, new RepeatedHeaders())
  }

  /** As `write`, for a record as `send` takes it. Throws for a malformed one. */
  add(record: RawRecord): number {
    const it = this.#encoder.encode(record, 0)
    const { timestamp, key, value, headers, partition, keySize, valueSize } = it
    return this.write(
      timestamp < 0 ? undefined : timestamp,
      key,
      value,
      headers,
      partition,
      keySize,
      valueSize,
    )
  }

  /** Copies the record, and checks nothing. Returns its place, for `withdraw`. The sizes are `sizeOfPart`. */
  write(
    timestamp: number | undefined,
    key: RecordPart,
    value: RecordPart,
    headers: HeadersPart,
    partition: number | undefined,
    keySize: number = sizeOfPart(key),
    valueSize: number = sizeOfPart(value),
  ): number {
    const ownBytes = Math.max(0, keySize) + Math.max(0, valueSize)
    const sizeBytes = ownBytes + bytesOfHeaders(headers)
    const view = this.#view
    const at =
      view === undefined
        ? UNPLACED
        : (partition ?? this.#lane.partitioner.partitionFor(key, sizeBytes, view))
    const batch = this.#batchFor(at, sizeBytes)
    const place = batch.firstPlace + batch.builder.recordCount
    batch.builder.append(timestamp ?? this.#writer.now, key, value, headers, keySize, valueSize)
    batch.note(sizeBytes, key === null, timestamp)
    if (at === UNPLACED) batch.given.push(partition)
    this.#writer.count += 1
    this.#writer.sizeBytes += ownBytes
    return place
  }

  #batchFor(partition: number, sizeBytes: number): WrittenBatch {
    let batch = this.#last?.partition === partition ? this.#last : this.#open.get(partition)
    if (batch === undefined || !fits(batch.builder, sizeBytes, this.batchBytes)) {
      batch = this.#writer.newBatch(partition, batch ? this.batchBytes : FIRST_BYTES)
      this.#open.set(partition, batch)
      this.batches.push(batch)
    }
    this.#last = batch
    return batch
  }
}

/** The records of one transaction. `sendWritten` sends them, once. */
export class RecordWriter {
  /** The timestamp of records without one. Who writes such a record sets it first. */
  now = 0
  /** Of the records that are not withdrawn. */
  count = 0
  /** Of the keys and values, also of withdrawn records, which stay in memory. */
  sizeBytes = 0
  readonly #host: WriterHost
  readonly #topics = new Map<string, TopicWriter>()
  readonly #batches: WrittenBatch[] = []
  #last: TopicWriter | undefined

  constructor(host: WriterHost) {
    this.#host = host
  }

  /** Those that have records to send. */
  get topics(): string[] {
    const isLeft = (it: WrittenBatch): boolean => it.builder.recordCount > (it.withdrawn?.size ?? 0)
    return [...this.#topics.values()].filter((it) => it.batches.some(isLeft)).map((it) => it.name)
  }

  topic(name: string): TopicWriter {
    if (this.#last?.name === name) return this.#last
    this.#last = this.#topics.get(name) ?? new TopicWriter(name, this, this.#host)
    this.#topics.set(name, this.#last)
    return this.#last
  }

  /** Takes a record back. Doing so again changes nothing. */
  withdraw(place: number): void {
    const batch = this.#batches[Math.floor(place / BATCH_RECORDS)]
    assert(batch !== undefined, 'a place is one of this writer')
    batch.withdrawn ??= new Set()
    if (!batch.withdrawn.has(place % BATCH_RECORDS)) this.count -= 1
    batch.withdrawn.add(place % BATCH_RECORDS)
  }

  /** After `take`: one for each batch. */
  extremesOf(topic: string): readonly RecordExtremes[] {
    return this.#topics.get(topic)?.batches ?? []
  }

  newBatch(partition: number, expectedBytes: number): WrittenBatch {
    const builder = this.#host.acquireBuilder(expectedBytes)
    const batch = new WrittenBatch(this.#batches.length, partition, builder)
    this.#batches.push(batch)
    return batch
  }

  /** What the producer is to send, numbered from 0: whole batches, and single records where a batch cannot stay. */
  *take(topic: string, delivery: Delivery, sentAt: Millis): Generator<OutgoingRecord> {
    const batches = this.#topics.get(topic)?.batches ?? []
    let index = 0
    for (const [at, batch] of batches.entries()) {
      const { builder, partition, withdrawn, given } = batch
      const { sizeBytes, recordCount } = builder
      // Its first record could not be copied.
      if (recordCount === 0) continue
      if (partition !== UNPLACED && withdrawn === undefined) {
        const whole = outgoingFrom(NO_RECORD, { partition, sentAt, sizeBytes, delivery, index })
        yield { ...whole, builder }
        index += recordCount
        continue
      }
      const left = new WrittenBatch(at, partition, builder)
      batches[at] = left
      const { records, fault } = readRecords(builder.view(), 0)
      assert(fault === undefined, 'a written batch can be read', { fault })
      for (const [nth, record] of records.entries()) {
        if (withdrawn?.has(nth) === true) continue
        const { key, value, headers, timestamp } = record
        const bytes = (key?.length ?? 0) + (value?.length ?? 0) + bytesOfHeaders(headers)
        const isOwn = timestamp >= batch.timestampMin && timestamp <= batch.timestampMax
        left.note(bytes, key === null, isOwn ? timestamp : undefined)
        yield outgoingFrom(record, {
          partition: partition === UNPLACED ? given[nth] : partition,
          sentAt,
          sizeBytes: bytes + RECORD_BYTES,
          delivery,
          index: index++,
        })
      }
    }
  }
}

function fits(builder: BatchBuilder, sizeBytes: number, batchBytes: number): boolean {
  const isWithin = builder.sizeBytes + sizeBytes + RECORD_BYTES <= batchBytes
  return isWithin && builder.recordCount < BATCH_RECORDS
}

/** Near enough for a batch's size, which is checked where it is stored. */
function bytesOfHeaders(headers: HeadersPart): number {
  if (headers instanceof Uint8Array) return headers.length
  let size = 0
  for (const { key, value } of headers) size += key.length + Math.max(0, sizeOfPart(value))
  return size
}
