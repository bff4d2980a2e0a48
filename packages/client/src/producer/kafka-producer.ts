// Implements the Producer interface: encodes values, chooses the partition, and holds records back while their topic
// is unknown or the buffer is full.

import type { Millis } from '@actorlog/ports'
import { errorCodes } from '@actorlog/protocol'
import { BatchBuilder } from '@actorlog/records'
import { Deadline } from '../deadline.ts'
import { type CallOptions, durationMs } from '../duration.ts'
import { ActorlogError } from '../errors.ts'
import { type AnyTopic, rawTopic } from '../topic.ts'
import { callOptionNames, warnOfUnknownOptions } from '../unknown-options.ts'
import type { Cluster } from '../wire/cluster.ts'
import { wireBytes } from '../wire-number.ts'
import { SendDelivery, Tally } from './deliveries.ts'
import {
  encoded,
  expectRecord,
  expectRecords,
  expectTopic,
  headersBytes,
  headersOf,
  partitionOf,
  timestampOf,
} from './given-record.ts'
import type { Delivery, OutgoingRecord } from './outgoing-batch.ts'
import type {
  Compression,
  Producer,
  ProducerOptions,
  ProducerRecord,
  RecordMetadata,
} from './producer.ts'
import { producerOptionNames } from './producer.ts'
import { Sender, type SenderOptions, type TransactionalWrites } from './sender.ts'
import { TopicLane } from './topic-lane.ts'

const defaults = {
  deliveryTimeoutMs: 120_000,
  batchBytes: 128 * 1024,
  requestBytes: 1024 * 1024,
  bufferBytes: 32 * 1024 * 1024,
  inFlight: 5,
}
const compressions: readonly Compression[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd']
/** The most sends that may wait for memory or for their topic; more are rejected with BUFFER_EXHAUSTED. */
const waitingMax = 1_000_000
/** A topic that does not appear within this time does not exist. */
const findTopicMs = 5000

/** A producer over a cluster. */
export class KafkaProducer implements Producer {
  readonly #cluster: Cluster
  readonly #sender: Sender
  readonly #bufferBytes: number
  readonly #stickyBytes: number
  readonly #deliveryTimeoutMs: number
  readonly #lanes = new Map<string, TopicLane>()
  readonly #rawTopics = new Map<string, AnyTopic>()
  #usedBytes = 0
  /** The number of sends waiting for memory or for their topic. */
  #waiting = 0
  /** Topics that wait for memory, served round-robin so that a busy one does not starve the others. */
  readonly #line = new Set<TopicLane>()
  #closed: ActorlogError | undefined
  #closing: Promise<void> | undefined
  readonly #ended: () => void
  readonly #transactional: TransactionalWrites | undefined

  /** `closed` is called once all resources are released. */
  constructor(
    cluster: Cluster,
    options: ProducerOptions,
    closed: () => void,
    transactional?: TransactionalWrites,
  ) {
    warnOfUnknownOptions('producer', options, producerOptionNames)
    const senderOptions = senderOptionsOf(options)
    this.#ended = closed
    this.#transactional = transactional
    this.#cluster = cluster
    this.#bufferBytes = options.bufferBytes ?? defaults.bufferBytes
    if (!(this.#bufferBytes >= 0)) {
      throw new ActorlogError(
        'INVALID_ARGUMENT',
        `bufferBytes must be a number, not ${this.#bufferBytes}`,
      )
    }
    this.#stickyBytes = senderOptions.batchBytes
    this.#deliveryTimeoutMs = senderOptions.deliveryTimeoutMs
    this.#sender = new Sender(cluster, {
      ...senderOptions,
      transactional,
      released: (bytes) => this.#released(bytes),
      broken: (error) => this.abandon(error),
      left: (topic, partition) => this.#lanes.get(topic)?.partitioner.batchLeft(partition),
    })
  }

  send(
    topic: AnyTopic | string,
    record: ProducerRecord<unknown, unknown>,
    options?: CallOptions,
  ): Promise<RecordMetadata> {
    warnOfUnknownOptions('send', options, callOptionNames)
    if (options?.signal === undefined && options?.timeout === undefined) {
      return this.#send(topic, record)
    }
    return this.#within(options, () => this.#send(topic, record))
  }

  #send(
    topic: AnyTopic | string,
    record: ProducerRecord<unknown, unknown>,
  ): Promise<RecordMetadata> {
    return new Promise((resolve, reject) => {
      this.#append(topic, record, new SendDelivery(resolve, reject))
    })
  }

  async #within<T>(options: CallOptions, begin: () => Promise<T>): Promise<T> {
    return await new Deadline(this.#cluster.doors, options, this.#deliveryTimeoutMs).race(begin)
  }

  async sendAll(
    topic: AnyTopic | string,
    records:
      | Iterable<ProducerRecord<unknown, unknown>>
      | AsyncIterable<ProducerRecord<unknown, unknown>>,
    options: CallOptions = {},
  ): Promise<{ count: number; last: RecordMetadata | undefined }> {
    warnOfUnknownOptions('sendAll', options, callOptionNames)
    expectTopic(topic)
    expectRecords(records)
    const tally = new Tally()
    const isLimited = options.signal !== undefined || options.timeout !== undefined
    const deadline = new Deadline(this.#cluster.doors, options, Number.MAX_SAFE_INTEGER)
    const all = async (): Promise<void> => {
      for await (const record of records) {
        // The caller has already seen the timeout and may send the rest again.
        if (isLimited) deadline.check()
        if (tally.error !== undefined) break
        tally.begun += 1
        this.#append(topic, record, tally)
        if (this.#waiting > 0) await tally.oneDone()
      }
      await tally.allDone()
    }
    await (isLimited ? deadline.race(all) : all())
    return { count: tally.begun, last: tally.last }
  }

  async flush(options: CallOptions = {}): Promise<void> {
    warnOfUnknownOptions('flush', options, callOptionNames)
    this.#check()
    await this.#within(options, () => this.#flush())
  }

  transaction(): Promise<never> {
    return Promise.reject(notTransactional())
  }

  initTransactions(): Promise<never> {
    return Promise.reject(notTransactional())
  }

  /** Fails all records that are not acknowledged yet; the producer stays usable. */
  discard(error: ActorlogError): void {
    for (const lane of this.#lanes.values()) {
      for (const { record } of lane.takeAll()) this.#forgetWaiting(record.delivery, error)
    }
    this.#line.clear()
    this.#sender.discard(error)
  }

  /** Sends the batches that a transaction did not admit before. */
  wake(): void {
    this.#sender.wake()
  }

  /** Resolves when no request is in flight. */
  idle(): Promise<void> {
    return this.#sender.idle()
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #close(): Promise<void> {
    if (this.#closed !== undefined) return
    this.#closed = new ActorlogError('CLOSED', 'the producer is closed')
    await this.#flush()
    this.abandon(this.#closed)
  }

  /** Fails all unsent records immediately, and every later send. */
  abandon(error: ActorlogError): void {
    this.#closed = error
    for (const lane of this.#lanes.values()) {
      for (const { record } of lane.takeAll()) this.#forgetWaiting(record.delivery, error)
    }
    this.#sender.close(error)
    this.#ended()
  }

  async #flush(): Promise<void> {
    this.#sender.isFlushing = true
    await Promise.all([...this.#lanes.values()].map((lane) => lane.flushed()))
    await this.#sender.flush()
  }

  #check(): void {
    if (this.#closed !== undefined) throw this.#closed
  }

  #append(
    topic: AnyTopic | string,
    record: ProducerRecord<unknown, unknown>,
    delivery: Delivery,
  ): void {
    this.#check()
    this.#transactional?.checkOpen()
    expectTopic(topic)
    expectRecord(record)
    const typed = typeof topic === 'string' ? this.#rawTopic(topic) : topic
    const key = encoded(typed, 'key', record.key)
    const value = encoded(typed, 'value', record.value)
    const headers = headersOf(typed, record.headers)
    const partition = partitionOf(record.partition)
    const timestamp = timestampOf(record.timestamp) ?? this.#cluster.doors.clock.timestamp()
    const sizeBytes = BatchBuilder.recordSizeBound(
      key?.length ?? 0,
      value?.length ?? 0,
      headers.length === 0 ? 0 : headersBytes(headers),
    )
    const sentAt = this.#cluster.doors.clock.now()
    const outgoing = { key, value, headers, timestamp, sentAt, sizeBytes, delivery }
    const lane = this.#lane(typed.name)
    const mustWait = lane.mustWait || this.#line.size > 0 || !this.#hasRoom(sizeBytes)
    if (mustWait) this.#wait(lane, outgoing, partition)
    else this.#place(lane, outgoing, partition)
  }

  /** Appends immediately: the topic is known and the buffer has space. */
  #place(lane: TopicLane, record: OutgoingRecord, partition: number | undefined): void {
    const view = lane.view()
    const at = partition ?? lane.partitioner.partitionFor(record.key, record.sizeBytes, view)
    if (at >= view.count) this.#findPartition(lane, at)
    this.#usedBytes += record.sizeBytes
    this.#sender.append(lane.name, at, record)
  }

  #wait(lane: TopicLane, record: OutgoingRecord, partition: number | undefined): void {
    if (this.#waiting >= waitingMax) {
      throw new ActorlogError('BUFFER_EXHAUSTED', `${waitingMax} sends are already waiting`, {
        retriable: true,
        topic: lane.name,
      })
    }
    this.#waiting += 1
    lane.wait(record, partition)
    if (lane.isKnown) this.#queue(lane)
    else this.#find(lane)
  }

  #find(lane: TopicLane, since: Millis = this.#cluster.doors.clock.now()): void {
    if (lane.isLookingUp) return
    lane.isLookingUp = true
    const deadline = new Deadline(this.#cluster.doors, {}, findTopicMs)
    this.#cluster.findTopic(lane.name, deadline, { create: true }).then(
      () => {
        lane.isLookingUp = false
        this.#queue(lane)
      },
      (error: ActorlogError) => {
        lane.isLookingUp = false
        const waitedMs = this.#cluster.doors.clock.now() - since
        const isMissing = error.errno === errorCodes.UNKNOWN_TOPIC_OR_PARTITION
        // No broker said that the topic does not exist: none could be reached.
        if (error.retriable && !isMissing && waitedMs < this.#deliveryTimeoutMs) {
          this.#find(lane, since)
          return
        }
        for (const { record } of lane.takeAll()) this.#forgetWaiting(record.delivery, error)
      },
    )
  }

  /**
   * Another client may just have added the partition. Until it is found, its records wait in the sender, as if it had
   * no leader.
   */
  #findPartition(lane: TopicLane, partition: number): void {
    if (lane.partitionLookups.has(partition)) return
    lane.partitionLookups.add(partition)
    const deadline = new Deadline(this.#cluster.doors, {}, findTopicMs)
    this.#cluster
      .findTopic(lane.name, deadline, { partition })
      // Before any caller learns the outcome, as it may send the next record immediately.
      .finally(() => lane.partitionLookups.delete(partition))
      .catch(({ errno }: ActorlogError) => {
        if (errno !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION) return
        const count = this.#cluster.view.topic(lane.name)?.count ?? 0
        this.#sender.refuse(lane.name, partition, noSuchPartition(lane.name, partition, count))
      })
  }

  #forgetWaiting(delivery: Delivery, error: ActorlogError): void {
    this.#waiting -= 1
    delivery.failed(error)
  }

  #queue(lane: TopicLane): void {
    this.#line.add(lane)
    this.#serve()
  }

  /** Admits waiting records while memory lasts, one per topic in turn. */
  #serve(): void {
    for (const lane of this.#line) {
      const next = lane.isKnown ? lane.peek() : undefined
      if (next !== undefined && !this.#hasRoom(next.record.sizeBytes)) {
        this.#sender.isFlushing = true
        return
      }
      this.#line.delete(lane)
      if (next !== undefined) {
        lane.takeFirst()
        this.#waiting -= 1
        this.#place(lane, next.record, next.partition)
        this.#line.add(lane)
      } else if (lane.peek() !== undefined) this.#find(lane)
    }
  }

  #released(bytes: number): void {
    this.#usedBytes -= bytes
    if (this.#line.size === 0) return
    this.#sender.isFlushing = false
    this.#serve()
  }

  /** A record larger than the whole buffer is admitted when the buffer is empty. */
  #hasRoom(sizeBytes: number): boolean {
    return this.#usedBytes === 0 || this.#usedBytes + sizeBytes <= this.#bufferBytes
  }

  #lane(name: string): TopicLane {
    const known = this.#lanes.get(name)
    if (known !== undefined) return known
    const lane = new TopicLane(name, this.#cluster, this.#stickyBytes)
    this.#lanes.set(name, lane)
    return lane
  }

  #rawTopic(name: string): AnyTopic {
    const known = this.#rawTopics.get(name)
    if (known !== undefined) return known
    const raw = rawTopic(name)
    this.#rawTopics.set(name, raw)
    return raw
  }
}

function senderOptionsOf(
  options: ProducerOptions,
): Omit<SenderOptions, 'released' | 'broken' | 'left' | 'transactional'> {
  const acks = options.acks ?? 'all'
  const idempotent = options.idempotent ?? acks === 'all'
  const inFlight = options.inFlight ?? defaults.inFlight
  if (!['all', 1, 0].includes(acks)) {
    throw new ActorlogError('INVALID_ARGUMENT', `acks must be 'all', 1 or 0, not ${acks}`)
  }
  if (idempotent && acks !== 'all') {
    throw new ActorlogError(
      'INVALID_ARGUMENT',
      `an idempotent producer needs acks 'all', not ${acks}`,
    )
  }
  if (!(inFlight >= 1) || (idempotent && inFlight > defaults.inFlight)) {
    throw new ActorlogError(
      'INVALID_ARGUMENT',
      'inFlight must be at least 1, and at most 5 for an idempotent producer',
    )
  }
  const compression = options.compression ?? 'none'
  if (!compressions.includes(compression)) {
    throw new ActorlogError(
      'INVALID_ARGUMENT',
      `compression must be one of ${compressions.join(', ')}`,
    )
  }
  const deliveryTimeoutMs = durationMs(options.deliveryTimeout ?? defaults.deliveryTimeoutMs)
  return {
    acks: acks === 'all' ? -1 : acks,
    idempotent,
    inFlight,
    compression,
    // A batch that never fills up still needs part of the delivery timeout for its requests.
    lingerMs: Math.min(durationMs(options.linger ?? 0), deliveryTimeoutMs / 2),
    deliveryTimeoutMs,
    batchBytes: wireBytes('batchBytes', options.batchBytes ?? defaults.batchBytes),
    requestBytes: wireBytes('requestBytes', options.requestBytes ?? defaults.requestBytes),
  }
}

function notTransactional(): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', 'the producer has no transactionalId', {
    hint: "create it with producer({ transactionalId: 'name' })",
  })
}

function noSuchPartition(topic: string, partition: number, count: number): ActorlogError {
  const message = `${topic}-${partition}: the topic has partitions 0 to ${count - 1}`
  return new ActorlogError('UNKNOWN_TOPIC_OR_PARTITION', message, {
    errno: errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
    topic,
    partition,
  })
}
