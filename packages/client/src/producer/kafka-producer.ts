// Implements the Producer interface: encodes values, chooses the partition, and holds records back while their topic
// is unknown or the buffer is full.

import type { Millis } from '@actorlog/io-interfaces'
import { isInstance } from '@actorlog/io-node/errors'
import { errorCodes } from '@actorlog/protocol'
import { Deadline } from '../deadline.ts'
import { type CallOptions, durationMs } from '../duration.ts'
import { ActorlogError } from '../errors.ts'
import { withOutcome } from '../outcome.ts'
import { RECENT_MS } from '../retention.ts'
import type { OperationStart } from '../telemetry/operation.ts'
import type { TraceHeaders } from '../telemetry/trace-headers.ts'
import type { AnyTopic } from '../topic.ts'
import { callOptionNames, refuseUnknownOptions } from '../unknown-options.ts'
import type { Cluster } from '../wire/cluster.ts'
import type { TopicView } from '../wire/cluster-view.ts'
import { wireBytes } from '../wire-number.ts'
import { CodecLookups, type DeferredRecord, deferredOf, encodeAfter } from './codec-lookups.ts'
import { createIfMissing, isDeclared } from './declared-topics.ts'
import { BatchDelivery, SendDelivery, Tally } from './deliveries.ts'
import { expectArray, expectRecords, expectTopic, invalidAt, msOf } from './given-record.ts'
import type { Delivery, OutgoingRecord } from './outgoing-batch.ts'
import type {
  BatchMetadata,
  Compression,
  Producer,
  ProducerOptions,
  ProducerRecord,
  RecordMetadata,
} from './producer.ts'
import { producerOptionNames } from './producer.ts'
import { copyOfRecord, RecordEncoder, type SendCall } from './record-encoder.ts'
import { RecordWriter } from './record-writer.ts'
import { RetentionCheck } from './retention-check.ts'
import { Sender, type SenderOptions, type TransactionalWrites } from './sender.ts'
import { TopicLane } from './topic-lane.ts'

const defaults = {
  deliveryTimeoutMs: 120_000,
  batchBytes: 128 * 1024,
  grownBytes: 512 * 1024,
  requestBytes: 1024 * 1024,
  bufferBytes: 32 * 1024 * 1024,
  inFlight: 5,
}
const compressions: readonly Compression[] = ['none', 'gzip', 'snappy', 'lz4', 'zstd']
/** The most sends that may wait for memory or for their topic; more are rejected with BUFFER_EXHAUSTED. */
const waitingMax = 1_000_000
/** A topic that does not appear within this time does not exist. */
const findTopicMs = 5000

type AnyRecord = ProducerRecord<unknown, unknown>

interface SendAllCall {
  readonly options: CallOptions
  readonly tally: Tally
  readonly checkOpen: (() => void) | undefined
  readonly trace: TraceHeaders | undefined
}

/** A producer over a cluster. */
export class KafkaProducer implements Producer {
  readonly #cluster: Cluster
  readonly #sender: Sender
  readonly #bufferBytes: number
  readonly #stickyBytes: number
  /** Left out, a record that exceeds the default is sent in a request of its own. */
  readonly #requestBytes: number | undefined
  readonly #onMissing = (topic: string): void => this.#forgetMissingTopic(topic)
  readonly #deliveryTimeoutMs: number
  readonly #createsTopics: boolean
  readonly #checksRetention: boolean
  readonly #lookups: CodecLookups
  readonly #lanes = new Map<string, TopicLane>()
  /** The lane of the previous call, which is usually that of the next. */
  #lastLane: TopicLane | undefined
  #usedBytes = 0
  /** The number of sends waiting for memory or for their topic. */
  #waiting = 0
  #waitingBytes = 0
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
    refuseUnknownOptions('producer', options, producerOptionNames)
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
    this.#requestBytes = options.requestBytes
    this.#createsTopics = options.allowAutoTopicCreation !== false
    this.#checksRetention = options.allowExpiredTimestamps !== true
    this.#stickyBytes = senderOptions.batchBytes
    this.#deliveryTimeoutMs = senderOptions.deliveryTimeoutMs
    this.#lookups = new CodecLookups(cluster, this.#deliveryTimeoutMs)
    this.#sender = new Sender(cluster, {
      ...senderOptions,
      transactional,
      createsTopic: (topic) => this.#brokerCreates(this.#lanes.get(topic)),
      released: (bytes) => this.#released(bytes),
      broken: (error) => this.abandon(error),
      left: (topic, partition) => this.#lanes.get(topic)?.partitioner.batchLeft(partition),
    })
  }

  send(
    topic: AnyTopic | string,
    record: AnyRecord,
    options?: CallOptions,
  ): Promise<RecordMetadata> {
    const operation = this.#cluster.telemetry?.begin({
      ...sendStart(topic),
      key: record?.key,
      isTombstone: record?.value === null,
    })
    const sent =
      options === undefined
        ? this.#send(topic, record, operation?.trace)
        : this.#sendWithin(options, topic, record, operation?.trace)
    return operation?.until(sent, (metadata) => metadata) ?? sent
  }

  #sendWithin(
    options: CallOptions,
    topic: AnyTopic | string,
    record: AnyRecord,
    trace?: TraceHeaders,
  ): Promise<RecordMetadata> {
    return this.#withOptions('send', options, () => this.#send(topic, record, trace))
  }

  /** Without a limit in `options`, the records keep their whole delivery timeout. */
  async #withOptions<T>(call: string, options: CallOptions, begin: () => Promise<T>): Promise<T> {
    refuseUnknownOptions(call, options, callOptionNames)
    const isLimited = options?.signal !== undefined || options?.timeout !== undefined
    return await (isLimited ? this.#within(options, begin) : begin())
  }

  #send(
    topic: AnyTopic | string,
    record: AnyRecord,
    trace?: TraceHeaders,
  ): Promise<RecordMetadata> {
    return new Promise((resolve, reject) => {
      this.#append(topic, record, this.#callOf(new SendDelivery(resolve, reject), trace), 0)
    })
  }

  async #within<T>(options: CallOptions, begin: () => Promise<T>): Promise<T> {
    let hasBegun = false
    try {
      return await new Deadline(this.#cluster.doors, options, this.#deliveryTimeoutMs).race(() => {
        hasBegun = true
        return begin()
      })
    } catch (error) {
      if (isInstance(error, ActorlogError) && error.outcome !== undefined) throw error
      // The timeout ends only the wait.
      throw withOutcome(error, hasBegun ? 'unknown' : 'not-written')
    }
  }

  sendBatch(
    topic: AnyTopic | string,
    records: readonly AnyRecord[],
    options?: CallOptions,
  ): Promise<BatchMetadata> {
    const count = Array.isArray(records) ? records.length : 0
    const operation = this.#cluster.telemetry?.begin({ ...sendStart(topic), count })
    const trace = operation?.trace
    const sent =
      options === undefined
        ? this.#sendBatch(topic, records, trace)
        : this.#withOptions('sendBatch', options, () => this.#sendBatch(topic, records, trace))
    return operation?.until(sent) ?? sent
  }

  #sendBatch(
    topic: AnyTopic | string,
    records: readonly AnyRecord[],
    trace?: TraceHeaders,
  ): Promise<BatchMetadata> {
    return new Promise((resolve, reject) => {
      const lane = this.#openLane(topic)
      expectArray(records, waitingMax)
      this.#expectSpaceToWait(lane, records.length)
      const delivery = new BatchDelivery(lane.name, records.length, resolve, reject)
      const typed = typeof topic === 'string' ? lane.raw : topic
      const call = this.#callOf(delivery, trace)
      const isOld = records.some((given) => this.#mayHaveExpired(lane, given, call))
      const lookup = this.#lookUp(lane, typed, isOld)
      if (lookup === undefined) return this.#writeAll(lane, typed, call, records)
      const deferred = Array.from(records, (given, index) => {
        try {
          return deferredOf(typed, call, given, index, isOld ? lane.retention : undefined)
        } catch (error) {
          throw invalidAt(index, error)
        }
      })
      this.#defer(lane, lookup, deferred)
    })
  }

  /** Encodes the records straight into their partitions' open batches. If one is malformed, all are taken back. */
  #writeAll(lane: TopicLane, topic: AnyTopic, call: SendCall, records: readonly AnyRecord[]): void {
    const { view } = lane
    const encoder = new RecordEncoder(topic, call, lane.repeatedHeaders)
    /** From the first that cannot join a batch at once. A lookup could not be taken back: it may create the topic. */
    const rest: OutgoingRecord[] = []
    let index = 0
    try {
      for (const count = records.length; index < count; index++) {
        const record = encoder.encode(records[index], index)
        const isKnown = view !== undefined && (record.partition ?? 0) < view.count
        if (isKnown && rest.length === 0 && this.#mayPlace(lane, record))
          this.#place(lane, view, record)
        else rest.push(copyOfRecord(record, false))
      }
    } catch (error) {
      if (index > rest.length) this.#sender.withdraw(lane.name, call.delivery)
      throw invalidAt(index, error)
    }
    for (const record of rest) this.#admit(lane, record)
  }

  #callOf(delivery: Delivery, trace: TraceHeaders | undefined): SendCall {
    const { clock } = this.#cluster.doors
    return { delivery, sentAt: clock.now(), timestamp: clock.timestamp(), trace }
  }

  /** For records that a later call of `sendWritten` sends. */
  newWriter(): RecordWriter {
    return new RecordWriter({
      laneOf: (topic) => this.#lane(topic),
      acquireBuilder: (expectedBytes) => this.#sender.acquireBuilder(expectedBytes),
      batchBytes: this.#stickyBytes,
    })
  }

  /** Sends the writer's records for one topic, and resolves with the place of the last. */
  async sendWritten(
    writer: RecordWriter,
    topic: string,
    checkOpen: () => void,
  ): Promise<RecordMetadata | undefined> {
    const tally = new Tally()
    const lane = this.#openLane(topic)
    for (const each of writer.take(topic, tally, this.#cluster.doors.clock.now())) {
      tally.begun += each.builder?.recordCount ?? 1
      this.#admit(lane, each)
      if (this.#waiting < waitingMax / 100) continue
      await tally.oneDone()
      if (tally.error !== undefined) break
      checkOpen()
    }
    await tally.allDone()
    return tally.last
  }

  /** `checkOpen` throws once the transaction of the call has ended. */
  async sendAll(
    topic: AnyTopic | string,
    records: Iterable<AnyRecord> | AsyncIterable<AnyRecord>,
    options: CallOptions = {},
    checkOpen?: () => void,
  ): Promise<{ count: number; last: RecordMetadata | undefined }> {
    refuseUnknownOptions('sendAll', options, callOptionNames)
    const tally = new Tally()
    const operation = this.#cluster.telemetry?.begin(sendStart(topic))
    try {
      await this.#sendAll(topic, records, { options, tally, checkOpen, trace: operation?.trace })
    } catch (error) {
      operation?.fail(error, { count: tally.begun, written: tally.written })
      throw withOutcome(error, tally.outcome)
    }
    operation?.end({ count: tally.begun })
    return { count: tally.begun, last: tally.last }
  }

  async #sendAll(
    topic: AnyTopic | string,
    records: Iterable<AnyRecord> | AsyncIterable<AnyRecord>,
    { options, tally, checkOpen, trace }: SendAllCall,
  ): Promise<void> {
    expectTopic(topic)
    expectRecords(records)
    const isLimited = options.signal !== undefined || options.timeout !== undefined
    const deadline = new Deadline(this.#cluster.doors, options, Number.MAX_SAFE_INTEGER)
    /** The records of an array share it until one waits. Another iterable may take any time for its next. */
    let call: SendCall | undefined
    let takenBytes = 0
    /** An iterator may fill the same bytes again for its next record, which is asked for while this one waits. */
    const isCopied = !Array.isArray(records)
    /** False if an earlier record has failed. */
    const send = (record: AnyRecord): boolean => {
      checkOpen?.()
      // The caller has already seen the timeout and may send the rest again.
      if (isLimited) deadline.check()
      if (tally.error !== undefined) return false
      call ??= this.#callOf(tally, trace)
      takenBytes += this.#append(topic, record, call, tally.begun, isCopied)
      if (this.#waiting > 0 || !Array.isArray(records)) call = undefined
      tally.begun += 1
      return true
    }
    const all = async (): Promise<void> => {
      if (Symbol.asyncIterator in records) {
        for await (const record of records) {
          if (!send(record)) break
          if (this.#waiting > 0) await tally.oneDone()
        }
      } else {
        // `for await` would cost three promises for each record.
        for (const record of records) {
          if (isThenable(record)) call = undefined
          if (!send(isThenable(record) ? await record : record)) break
          // As much as the buffer holds is taken at once, even while the records of other calls fill it, so that no
          // later call gets between these.
          const mustWait = takenBytes > this.#bufferBytes || this.#waiting >= waitingMax / 2
          if (mustWait && this.#waiting > 0) await tally.oneDone()
        }
      }
      await tally.allDone()
    }
    await (isLimited ? deadline.race(all) : all())
  }

  async flush(options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions('flush', options, callOptionNames)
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
    for (const lane of this.#lanes.values()) this.#failWaiting(lane, error)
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
    for (const lane of this.#lanes.values()) this.#failWaiting(lane, error)
    for (const name of this.#lanes.keys()) this.#cluster.offMissing(name, this.#onMissing)
    this.#sender.close(error)
    this.#ended()
  }

  async #flush(): Promise<void> {
    this.#sender.isFlushing = true
    const lanes = this.#waiting > 0 ? [...this.#lanes.values()] : []
    await Promise.all(lanes.map((lane) => lane.flushed()))
    await this.#sender.flush()
  }

  #check(): void {
    if (this.#closed !== undefined) throw withOutcome(this.#closed, 'not-written')
  }

  /** The topic's lane; throws unless records may be sent. */
  #openLane(topic: AnyTopic | string): TopicLane {
    this.#check()
    this.#transactional?.checkOpen()
    expectTopic(topic)
    const name = typeof topic === 'string' ? topic : topic.name
    if (this.#lastLane === undefined || this.#lastLane.name !== name)
      this.#lastLane = this.#lane(name)
    if (typeof topic !== 'string' && isDeclared(topic)) this.#lastLane.declared = topic
    return this.#lastLane
  }

  /** Returns the size of the record, as far as it is known. */
  #append(
    topic: AnyTopic | string,
    given: AnyRecord,
    call: SendCall,
    index: number,
    isCopied = false,
  ): number {
    const lane = this.#openLane(topic)
    const typed = typeof topic === 'string' ? lane.raw : topic
    const isOld = this.#mayHaveExpired(lane, given, call)
    const lookup = this.#lookUp(lane, typed, isOld)
    if (lookup) {
      const deferred = deferredOf(typed, call, given, index, isOld ? lane.retention : undefined)
      this.#defer(lane, lookup, [deferred])
      return deferred.sizeBytes
    }
    const record = new RecordEncoder(typed, call, lane.repeatedHeaders).encode(given, index)
    const { sizeBytes } = record
    this.#admit(lane, record, isCopied)
    return sizeBytes
  }

  /** Whether the record must wait until its topic's retention is known. */
  #mayHaveExpired(lane: TopicLane, given: AnyRecord | undefined, call: SendCall): boolean {
    if (given?.timestamp === undefined || !this.#checksRetention) return false
    const ageMs = call.timestamp - (msOf(given.timestamp) ?? call.timestamp)
    return ageMs > RECENT_MS && lane.retention?.isKept(ageMs, call.sentAt) !== true
  }

  /** Undefined if the records can be encoded at once. */
  #lookUp(lane: TopicLane, topic: AnyTopic, needsRetention: boolean): Promise<unknown> | undefined {
    const ofCodecs = this.#lookups.of(topic)
    if (!needsRetention) return ofCodecs
    lane.retention ??= new RetentionCheck(this.#cluster, lane.name, this.#deliveryTimeoutMs)
    const both = Promise.all([ofCodecs, lane.retention.lookUp(() => this.#findOrCreate(lane))])
    // The call may be refused before it waits; one that waits reports the failure.
    both.catch(() => {})
    return both
  }

  #defer(lane: TopicLane, lookup: Promise<unknown>, records: readonly DeferredRecord[]): void {
    for (const record of records) this.#wait(lane, record)
    void encodeAfter(lookup, lane.name, records).then(() => {
      for (const { deferred } of records) {
        const { result } = deferred
        if (result && 'sizeBytes' in result && result.sizeBytes > lane.recordBytesMax)
          deferred.result = tooLarge(lane.name, this.#requestBytes)
      }
      if (lane.hasWaiting) this.#queue(lane)
    })
  }

  #admit(lane: TopicLane, record: OutgoingRecord, isCopied = false): void {
    const { view } = lane
    if (view !== undefined && this.#mayPlace(lane, record)) this.#place(lane, view, record)
    else if (record.sizeBytes <= lane.recordBytesMax) this.#wait(lane, record, isCopied)
    else failAll(record, tooLarge(lane.name, this.#requestBytes))
  }

  #mayPlace(lane: TopicLane, { sizeBytes }: OutgoingRecord): boolean {
    const isBehindOthers = lane.hasWaiting || this.#line.size > 0
    return sizeBytes <= lane.recordBytesMax && !isBehindOthers && this.#hasRoom(sizeBytes)
  }

  /** Appends immediately: the topic is known and the buffer has space. */
  #place(lane: TopicLane, view: TopicView, record: OutgoingRecord): void {
    const at = record.partition ?? lane.partitioner.partitionFor(record.key, record.sizeBytes, view)
    if (at >= view.count) this.#findPartition(lane, at)
    this.#usedBytes += record.sizeBytes
    this.#sender.append(lane.name, at, record)
  }

  #expectSpaceToWait(lane: TopicLane, count: number): void {
    if (this.#waiting + count <= waitingMax) return
    throw new ActorlogError('BUFFER_EXHAUSTED', `${this.#waiting} sends are already waiting`, {
      retriable: true,
      outcome: 'not-written',
      topic: lane.name,
    })
  }

  #wait(lane: TopicLane, record: OutgoingRecord, isCopied = false): void {
    this.#expectSpaceToWait(lane, 1)
    this.#waiting += 1
    this.#waitingBytes += record.sizeBytes
    // Beyond the buffer's size, copies would have no bound.
    const fits = this.#usedBytes + this.#waitingBytes <= this.#bufferBytes
    lane.wait((record.deferred ?? record.builder) ? record : copyOfRecord(record, fits || isCopied))
    if (lane.view !== undefined) this.#queue(lane)
    else this.#find(lane)
  }

  #find(lane: TopicLane, since: Millis = this.#cluster.doors.clock.now()): void {
    if (lane.isLookingUp) return
    lane.isLookingUp = true
    this.#findOrCreate(lane).then(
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
        this.#failWaiting(lane, error)
      },
    )
  }

  async #findOrCreate(lane: TopicLane): Promise<void> {
    const withinMs = Math.min(findTopicMs, this.#deliveryTimeoutMs)
    if (this.#createsTopics && lane.declared !== undefined)
      await createIfMissing(this.#cluster, lane.declared, withinMs)
    const deadline = new Deadline(this.#cluster.doors, {}, withinMs)
    await this.#cluster.findTopic(lane.name, deadline, { create: this.#brokerCreates(lane) })
  }

  /** Whether a broker may create the topic with its defaults. */
  #brokerCreates(lane: TopicLane | undefined): boolean {
    return this.#createsTopics && lane?.declared === undefined
  }

  /**
   * Another client may just have added the partition. Until it is found, its records wait in the sender, as if it had
   * no leader.
   */
  #findPartition(lane: TopicLane, partition: number): void {
    if (lane.partitionLookups.has(partition)) return
    lane.partitionLookups.add(partition)
    // Before its records expire, as that error would not name the cause.
    const withinMs = Math.min(findTopicMs, this.#deliveryTimeoutMs / 2)
    const deadline = new Deadline(this.#cluster.doors, {}, withinMs)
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

  #failWaiting(lane: TopicLane, error: ActorlogError): void {
    if (!lane.hasWaiting) return
    const notWritten = withOutcome(error, 'not-written')
    for (const record of lane.takeAll()) {
      this.#waiting -= 1
      this.#waitingBytes -= record.sizeBytes
      failAll(record, notWritten)
    }
  }

  #queue(lane: TopicLane): void {
    this.#line.add(lane)
    this.#serve()
  }

  /** Admits waiting records while memory lasts, one per topic in turn. */
  #serve(): void {
    for (const lane of this.#line) {
      const { view } = lane
      for (let next = lane.peek(); view !== undefined && next !== undefined; next = lane.peek()) {
        const record = next.deferred === undefined ? next : next.deferred.result
        if (record === undefined) break
        const isRefused = record instanceof ActorlogError
        if (!isRefused && !this.#hasRoom(record.sizeBytes)) {
          this.#sender.isFlushing = true
          return
        }
        lane.takeFirst()
        this.#waiting -= 1
        this.#waitingBytes -= next.sizeBytes
        if (isRefused) next.delivery.failed(next.index, record)
        else this.#place(lane, view, record)
        if (this.#line.size > 1) break
      }
      this.#line.delete(lane)
      const deferred = lane.peek()?.deferred
      // The end of its lookup queues the lane again.
      if (!lane.hasWaiting || (deferred !== undefined && deferred.result === undefined)) continue
      if (view === undefined) this.#find(lane)
      else this.#line.add(lane)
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
    const recordBytesMax =
      this.#requestBytes === undefined
        ? Number.POSITIVE_INFINITY
        : this.#sender.requestSize.recordBytesMax(name)
    const lane = new TopicLane(name, this.#cluster, this.#stickyBytes, recordBytesMax)
    this.#lanes.set(name, lane)
    this.#cluster.onMissing(name, this.#onMissing)
    return lane
  }

  /** The view lacks topics that were deleted, and those that have not been used for long. */
  #forgetMissingTopic(name: string): void {
    const lane = this.#lanes.get(name)
    if (lane === undefined || lane.hasWaiting || lane.isLookingUp) return
    if (this.#sender.forget(name)) {
      this.#lanes.delete(name)
      this.#cluster.offMissing(name, this.#onMissing)
      this.#lastLane = undefined
    } else if (lane.declared !== undefined && this.#sender.hasRecordsFor(name)) this.#find(lane)
  }
}

function failAll({ delivery, index, builder }: OutgoingRecord, error: ActorlogError): void {
  for (let nth = 0; nth < (builder?.recordCount ?? 1); nth++) delivery.failed(index + nth, error)
}

function sendStart(topic: AnyTopic | string): OperationStart {
  return { type: 'send', name: 'send', topic: typeof topic === 'string' ? topic : topic?.name }
}

function isThenable(given: unknown): given is PromiseLike<AnyRecord> {
  return typeof given === 'object' && given !== null && 'then' in given
}

function senderOptionsOf(
  options: ProducerOptions,
): Omit<SenderOptions, 'createsTopic' | 'released' | 'broken' | 'left' | 'transactional'> {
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
  const batchBytes = wireBytes('batchBytes', options.batchBytes ?? defaults.batchBytes)
  const requestBytes = wireBytes('requestBytes', options.requestBytes ?? defaults.requestBytes)
  // A batch that is too large for its topic is split, and only sequence numbers keep the halves before later batches.
  const mayGrow = idempotent && options.batchBytes === undefined
  return {
    acks: acks === 'all' ? -1 : acks,
    idempotent,
    inFlight,
    compression,
    // A batch that never fills up still needs part of the delivery timeout for its requests.
    lingerMs: Math.min(durationMs(options.linger ?? 0), deliveryTimeoutMs / 2),
    deliveryTimeoutMs,
    batchBytes,
    grownBytes: mayGrow ? Math.min(defaults.grownBytes, requestBytes / 2) : 0,
    requestBytes,
  }
}

function notTransactional(): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', 'the producer has no transactionalId', {
    outcome: 'not-written',
    hint: "create it with producer({ transactionalId: 'name' })",
  })
}

function tooLarge(topic: string, requestBytes: number | undefined): ActorlogError {
  const message = `${topic}: the record does not fit into requestBytes (${requestBytes})`
  return new ActorlogError('MESSAGE_TOO_LARGE', message, {
    errno: errorCodes.MESSAGE_TOO_LARGE,
    outcome: 'not-written',
    hint: 'send smaller records, or raise requestBytes',
    topic,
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
