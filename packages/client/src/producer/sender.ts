// Sends batches from the partition queues to their leaders: several partitions per request, a few requests in flight
// to each broker. Completes, retries, redirects or fails each batch as the answer requires.

import { errorCodes } from '@actorlog/protocol'
import type { ProduceRequestInput, ProduceResponse } from '@actorlog/protocol/client'
import { produceApi } from '@actorlog/protocol/client'
import { BATCH_BYTES_MAX, BatchBuilder, readRecords } from '@actorlog/records'
import { ActorlogError, bugOf } from '../errors.ts'
import { outcomeUnknown } from '../outcome.ts'
import { backoffMs } from '../retry.ts'
import type { Cluster } from '../wire/cluster.ts'
import { LeaderWatch } from '../wire/leader-watch.ts'
import { doubtsLeader, movesLeader, refused } from '../wire/refused.ts'
import { Identity } from './identity.ts'
import type { Delivery, OutgoingBatch, OutgoingRecord, ProducerIdentity } from './outgoing-batch.ts'
import { PartitionQueue, type QueueOptions } from './partition-queue.ts'
import { provesNotWritten } from './produce-errors.ts'
import {
  produceRequest,
  type TopicIds,
  topicIdsOf,
  type Verdict,
  verdictsOf,
} from './produce-exchange.ts'
import type { Compression } from './producer.ts'
import { RequestSize } from './request-size.ts'

/** The most idle builders kept for reuse, and the most memory in them. */
const sparesMax = 64
const spareBytesMax = 16 * 1024 * 1024

/** A broker's errors for an unexpected sequence number or epoch. */
const sequenceTrouble = new Set<number>([
  errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER,
  errorCodes.UNKNOWN_PRODUCER_ID,
  errorCodes.INVALID_PRODUCER_EPOCH,
])

/** A broker's errors for a batch that exceeds the size limit; half of it may fit. */
const tooLarge = new Set<number>([errorCodes.MESSAGE_TOO_LARGE, errorCodes.RECORD_LIST_TOO_LARGE])

/** What the sends of a transactional producer depend on. */
export interface TransactionalWrites {
  readonly transactionalId: string
  /** Only the coordinator changes it. */
  identity(): ProducerIdentity
  /** Whether the coordinator is done with the transaction before, and what the answers to batches show of that. */
  readonly completion: {
    isExpectedBy(now: number): boolean
    refused(now: number): void
    completed(): void
  }
  produceVersionMax(): number
  /** Throws unless a transaction is open. */
  checkOpen(): void
  /** Whether batches may be sent to the partition; if not, `wake` is called when they may. */
  admits(topic: string, partition: number): boolean
}

/** The sender's settings and callbacks. */
export interface SenderOptions {
  readonly transactional?: TransactionalWrites | undefined
  readonly acks: -1 | 0 | 1
  readonly idempotent: boolean
  readonly compression: Compression
  readonly lingerMs: number
  readonly batchBytes: number
  readonly grownBytes: number
  readonly requestBytes: number
  readonly deliveryTimeoutMs: number
  readonly inFlight: number
  /** Whether a broker may create a topic that is missing. */
  readonly createsTopic: (topic: string) => boolean
  /** Called when a batch is settled and its memory free. */
  readonly released: (bufferedBytes: number) => void
  /** Called when sending has failed permanently. */
  readonly broken: (error: ActorlogError) => void
  /** Called when a batch has been sent, so that records without a key may go elsewhere. */
  readonly left: (topic: string, partition: number) => void
}

interface OpenRequest {
  readonly leader: number
  readonly batches: OutgoingBatch[]
  sizeBytes: number
}

/** Sends what is appended to it until it is closed. */
export class Sender {
  readonly requestSize: RequestSize
  readonly #cluster: Cluster
  readonly #options: SenderOptions
  readonly #queueOptions: QueueOptions
  readonly #identity: Identity
  readonly #queues = new Map<string, Map<number, PartitionQueue>>()
  /** Queues with something to send, the most recently served last. */
  readonly #active = new Set<PartitionQueue>()
  /** Queues that may have unsettled batches, so that a flush passes over the idle ones. */
  readonly #used = new Set<PartitionQueue>()
  readonly #requests: LeaderWatch
  readonly #spares: BatchBuilder[] = []
  #spareBytes = 0
  readonly #flushes = new Set<{ left: Set<OutgoingBatch>; resolve: () => void }>()
  readonly #whenIdle: (() => void)[] = []
  /** The queues of the previous record's topic, which is usually that of the next. */
  #last: { readonly topic: string; readonly queues: Map<number, PartitionQueue> } | undefined
  /** In a transaction: why a batch was refused, which leaves a gap before those behind it. */
  #refusal: ActorlogError | undefined
  #isFlushing = false
  #cancelPump: (() => void) | undefined
  #pumpAt = Number.POSITIVE_INFINITY
  #cancelExpiry: (() => void) | undefined
  #expiryAt = Number.POSITIVE_INFINITY
  /** Set while it listens to the view. A client may have thousands of idle producers, which no refresh should wake. */
  #unsubscribe: (() => void) | undefined

  constructor(cluster: Cluster, options: SenderOptions) {
    this.#cluster = cluster
    this.#options = options
    const texts = [cluster.clientId, options.transactional?.transactionalId ?? '']
    this.requestSize = new RequestSize(options.requestBytes, options.compression, texts)
    this.#requests = new LeaderWatch(cluster)
    this.#identity = new Identity(cluster, () => this.#pump())
    this.#queueOptions = {
      idempotent: options.idempotent,
      transactional: options.transactional !== undefined,
      isLastTransactionComplete: () =>
        options.transactional?.completion.isExpectedBy(cluster.doors.clock.now()) === true,
      isAcknowledged: options.acks !== 0,
      batchBytes: options.batchBytes,
      grownBytes: options.grownBytes,
      inFlight: options.inFlight,
      lingerMs: options.lingerMs,
      codec: options.compression,
      acquireBuilder: (expectedBytes) => this.acquireBuilder(expectedBytes),
      releaseBuilder: (builder) => {
        const bytes = this.#spareBytes + builder.capacityBytes
        if (this.#spares.length >= sparesMax || bytes > spareBytesMax) return
        this.#spares.push(builder)
        this.#spareBytes = bytes
      },
    }
  }

  /** An empty one, which is used again once its batch is sent. */
  acquireBuilder(expectedBytes?: number): BatchBuilder {
    const spare = this.#spares.pop()
    this.#spareBytes -= spare?.capacityBytes ?? 0
    return spare ?? new BatchBuilder(expectedBytes)
  }

  append(topic: string, partition: number, record: OutgoingRecord): void {
    const queue = this.#queue(topic, partition)
    // The first record of a batch has set its timers.
    if (!queue.append(record)) return
    this.#activate(queue)
    this.#used.add(queue)
    const readyAt = queue.isReadyForNewEpoch ? 0 : queue.readyAt(this.#isFlushing)
    // Usually the next pump is due early enough, and the clock need not be read.
    if (readyAt !== undefined && Math.max(readyAt, record.sentAt) < this.#pumpAt) {
      this.#pumpSoon(readyAt - this.#cluster.doors.clock.now())
    }
    this.#expireAt(record.sentAt + this.#options.deliveryTimeoutMs)
  }

  /** Takes back what a call has appended in this turn, in which nothing is sent. */
  withdraw(topic: string, delivery: Delivery): void {
    let freedBytes = 0
    for (const queue of this.#queues.get(topic)?.values() ?? []) {
      freedBytes += queue.withdraw(delivery)
      if (!queue.hasQueued) this.#active.delete(queue)
    }
    this.#options.released(freedBytes)
  }

  /** Whether batches are sent without lingering, as while a caller waits for memory or a flush. */
  set isFlushing(isFlushing: boolean) {
    this.#isFlushing = isFlushing || this.#flushes.size > 0
    if (this.#isFlushing) this.#pumpSoon(0)
  }

  /** Resolves when every batch present now is settled. */
  flush(): Promise<void> {
    const left = new Set(this.#unsettled())
    if (left.size === 0) return Promise.resolve()
    return new Promise((resolve) => {
      this.#flushes.add({ left, resolve })
      this.isFlushing = true
    })
  }

  /** Fails the batches of a partition that does not exist. */
  refuse(topic: string, partition: number, error: ActorlogError): void {
    const queue = this.#queue(topic, partition)
    for (const batch of queue.expired(Number.POSITIVE_INFINITY)) {
      this.#settle(batch, () => batch.failed(() => error))
    }
    // Freed memory may have admitted waiting records to this queue in the meantime.
    if (!queue.hasQueued) this.#active.delete(queue)
  }

  /** Fails all remaining batches. Those in flight are not sent again, whatever the response. */
  discard(error: ActorlogError): void {
    this.#refusal = undefined
    for (const queues of this.#queues.values()) {
      for (const { topic, partition } of queues.values()) this.refuse(topic, partition, error)
    }
  }

  hasRecordsFor(topic: string): boolean {
    return [...(this.#queues.get(topic)?.values() ?? [])].some((queue) => !queue.isEmpty)
  }

  /** Drops the queues of a topic, unless they are still needed; returns whether none is left. */
  forget(topic: string): boolean {
    const queues = [...(this.#queues.get(topic)?.values() ?? [])]
    if (this.hasRecordsFor(topic)) return false
    // New queues count from 0. If the topic is not really gone, in the same epoch those batches pass for duplicates.
    const { transactional } = this.#options
    const identity = transactional?.identity() ?? this.#identity.current
    if (queues.some((queue) => queue.isNumberedBy(identity))) {
      if (transactional !== undefined) return false
      if (this.#identity.isKnown) this.#identity.bump()
    }
    for (const queue of queues) this.#active.delete(queue)
    for (const queue of queues) this.#used.delete(queue)
    this.#queues.delete(topic)
    this.#last = undefined
    return true
  }

  wake(): void {
    this.#pumpSoon(0)
  }

  /** Resolves when no request is in flight. */
  idle(): Promise<void> {
    if (this.#requests.isIdle) return Promise.resolve()
    return new Promise((resolve) => this.#whenIdle.push(resolve))
  }

  /** Fails all remaining batches and stops sending. */
  close(error: ActorlogError): void {
    this.#stopListening()
    this.#cancelPump?.()
    this.#cancelExpiry?.()
    this.#identity.close()
    this.#requests.close()
    for (const batch of this.#unsettled()) this.#settle(batch, () => batch.failed(() => error))
    this.#queues.clear()
    this.#last = undefined
    this.#active.clear()
    this.#used.clear()
  }

  #queue(topic: string, partition: number): PartitionQueue {
    if (this.#last?.topic !== topic) {
      this.#last = { topic, queues: this.#queues.get(topic) ?? new Map() }
      this.#queues.set(topic, this.#last.queues)
    }
    const { queues } = this.#last
    let queue = queues.get(partition)
    if (queue === undefined) {
      const bytesMax = this.requestSize.batchBytesMax(topic)
      queue = new PartitionQueue(topic, partition, {
        ...this.#queueOptions,
        batchBytes: Math.min(bytesMax, this.#options.batchBytes),
        grownBytes: Math.min(bytesMax, this.#options.grownBytes),
      })
      queues.set(partition, queue)
    }
    return queue
  }

  #activate(queue: PartitionQueue): void {
    this.#active.add(queue)
    this.#unsubscribe ??= this.#cluster.onChange(() => this.#pumpSoon(0))
  }

  #stopListening(): void {
    this.#unsubscribe?.()
    this.#unsubscribe = undefined
  }

  #unsettled(): OutgoingBatch[] {
    for (const queue of this.#used) if (queue.isEmpty) this.#used.delete(queue)
    return [...this.#used].flatMap((queue) => queue.unsettled())
  }

  #pumpSoon(afterMs: number): void {
    const at = this.#cluster.doors.clock.now() + Math.max(0, afterMs)
    if (at >= this.#pumpAt) return
    this.#cancelPump?.()
    this.#pumpAt = at
    this.#cancelPump = this.#cluster.doors.timer(Math.max(0, afterMs), () => {
      this.#pumpAt = Number.POSITIVE_INFINITY
      this.#cancelPump = undefined
      this.#pump()
    })
  }

  /** Sends every batch that is due. Later ones set a timer; blocked ones are resumed by an answer. */
  #pump(): void {
    if (this.#active.size === 0 || this.#cluster.isClosed) return this.#stopListening()
    const { idempotent, transactional } = this.#options
    if (idempotent && transactional === undefined && !this.#identity.isKnown) {
      this.#identity.ask((error) => this.#refuseAll(error))
      return
    }
    while (this.#pass()) {
      // Each pass makes at most one request per leader.
    }
  }

  #pass(): boolean {
    const now = this.#cluster.doors.clock.now()
    const requests = new Map<number, OpenRequest>()
    let next = Number.POSITIVE_INFINITY
    for (const queue of [...this.#active]) {
      if (queue.isReadyForNewEpoch && !this.#beginEpoch(queue)) break
      this.#followLeader(queue)
      const readyAt = queue.readyAt(this.#isFlushing)
      if (readyAt === undefined) continue
      if (readyAt > now) {
        next = Math.min(next, readyAt)
        continue
      }
      this.#take(queue, now, requests)
    }
    if (next !== Number.POSITIVE_INFINITY) this.#pumpSoon(next - now)
    for (const request of requests.values()) this.#send(request)
    return requests.size > 0
  }

  /** A back-off is meant for the broker that failed: it ends as soon as the partition has another leader. */
  #followLeader({ topic, partition, head }: PartitionQueue): void {
    if (head?.doubtsLeader !== true) return
    const leader = this.#cluster.view.leader(topic, partition)
    if (leader >= 0 && leader !== head.leader) head.retryAt = 0
    else this.#cluster.seekLeaders()
  }

  #take(queue: PartitionQueue, now: number, requests: Map<number, OpenRequest>): void {
    this.#cluster.use(queue.topic, { create: this.#options.createsTopic(queue.topic) })
    const leader = this.#cluster.view.leader(queue.topic, queue.partition)
    if (leader < 0) {
      this.#cluster.seekLeaders()
      return
    }
    const { transactional } = this.#options
    if (transactional?.admits(queue.topic, queue.partition) === false) return
    const open = requests.get(leader)
    if (open === undefined && this.#requests.inFlight(leader) >= this.#options.inFlight) return
    // Batches stay queued during a throttle: they fill up, and one that expires there was certainly not written.
    const throttleMs = open === undefined ? (this.#cluster.link(leader)?.throttleLeftMs ?? 0) : 0
    if (throttleMs > 0) return this.#pumpSoon(throttleMs)
    const { requestSize } = this
    const nextBytes = requestSize.of(queue.topic, queue.head?.sizeBytes ?? 0)
    if (open !== undefined && open.sizeBytes + nextBytes > this.#options.requestBytes) return
    const batch = queue.take(
      now,
      transactional?.identity() ?? this.#identity.current,
      this.#isFlushing,
    )
    if (batch === undefined) return
    batch.leader = leader
    this.#options.left(queue.topic, queue.partition)
    this.#active.delete(queue)
    if (queue.hasQueued) this.#activate(queue)
    const request = open ?? { leader, batches: [], sizeBytes: requestSize.emptyBytes }
    request.batches.push(batch)
    request.sizeBytes += requestSize.of(queue.topic, batch.sizeBytes)
    requests.set(leader, request)
  }

  /** False if the epochs are used up: nothing is sent until a new id is assigned. */
  #beginEpoch(queue: PartitionQueue): boolean {
    this.#identity.bump()
    if (!this.#identity.isKnown) {
      this.#pumpSoon(0)
      return false
    }
    for (const batch of queue.beginEpoch(this.#identity.current)) {
      const { topic, partition, lastError } = batch
      const error = outcomeUnknown(
        'the broker cannot tell whether it has the record',
        lastError ?? refused(errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER, { topic, partition }),
      )
      this.#settle(batch, () => batch.failed(() => error))
    }
    return true
  }

  #send(request: OpenRequest): void {
    const { leader, batches } = request
    const link = this.#cluster.link(leader)
    if (link === undefined) {
      this.#failed(
        batches,
        new ActorlogError('BROKER_UNREACHABLE', `broker ${leader} is no longer in the cluster`, {
          retriable: true,
        }),
      )
      return
    }
    this.#requests.sent(leader)
    const { view, requestTimeoutMs } = this.#cluster
    const { acks, transactional } = this.#options
    const ids = topicIdsOf(batches, view)
    const transactionalId = transactional?.transactionalId ?? null
    let isSent = false
    const requestFor = (version: number): ProduceRequestInput => {
      isSent = true
      const fields = { acks, version, timeoutMs: requestTimeoutMs, transactionalId }
      return produceRequest(batches, ids, fields)
    }
    const maxVersion = Math.min(
      ids === undefined ? 12 : Number.POSITIVE_INFINITY,
      transactional?.produceVersionMax() ?? Number.POSITIVE_INFINITY,
    )
    const options = { unanswered: acks === 0, maxVersion }
    link
      .call(produceApi, requestFor, options)
      .finally(() => {
        this.#requests.settled(leader)
        if (this.#whenIdle.length > 0 && this.#requests.isIdle)
          for (const resolve of this.#whenIdle.splice(0)) resolve()
      })
      .then(
        (answer: ProduceResponse | undefined) => this.#answered(batches, ids, answer),
        (error: ActorlogError) => {
          if (isSent) for (const batch of batches) batch.mayBeWritten = true
          this.#failed(batches, error)
        },
      )
      .then(() => this.#pump())
      .catch((bug: unknown) => this.#options.broken(bugOf('producer', bug)))
  }

  /** The whole request failed. */
  #failed(batches: readonly OutgoingBatch[], error: ActorlogError): void {
    this.#cluster.refreshSoon()
    for (const batch of batches) {
      if (error.retriable && !batch.isHungUpAt(error)) this.#retry(batch, error, false)
      else this.#refuse(batch, () => error)
    }
  }

  #answered(
    batches: readonly OutgoingBatch[],
    ids: TopicIds | undefined,
    answer: ProduceResponse | undefined,
  ): void {
    if (answer === undefined) {
      for (const batch of batches) this.#written(batch, -1, -1)
      return
    }
    this.#cluster.view.applyEndpoints(answer.nodeEndpoints)
    for (const [batch, verdict] of verdictsOf(batches, answer, ids)) {
      this.#completeBatch(batch, verdict)
    }
  }

  #completeBatch(batch: OutgoingBatch, verdict: Verdict): void {
    const { errorCode } = verdict
    const { topic, partition } = batch
    if (errorCode === 0) {
      this.#written(batch, verdict.baseOffset, verdict.logAppendTimeMs)
      return
    }
    if (errorCode === errorCodes.DUPLICATE_SEQUENCE_NUMBER) {
      this.#written(batch, -1, -1)
      return
    }
    // No setting lets the brokers take such a batch.
    const isBeyondLimit = tooLarge.has(errorCode) && batch.sizeBytes > BATCH_BYTES_MAX
    const asked = { topic, partition, ...(isBeyondLimit && { hint: 'send smaller records' }) }
    const error = refused(errorCode, asked, verdict.errorMessage)
    if (!provesNotWritten(errorCode)) batch.mayBeWritten = true
    if (errorCode === errorCodes.CONCURRENT_TRANSACTIONS)
      this.#options.transactional?.completion.refused(this.#cluster.doors.clock.now())
    const canSplit = batch.recordCount > 1 && !batch.isSettled
    if (tooLarge.has(errorCode) && canSplit) this.#split(batch)
    else if (sequenceTrouble.has(errorCode) && this.#options.transactional !== undefined) {
      // A transaction cannot change its epoch: only a gap that an earlier batch will fill is harmless.
      const isGap = errorCode === errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER
      if (isGap && this.#queue(topic, partition).followsUnresolved(batch))
        this.#retry(batch, error, batch.attempts === 1)
      else {
        const why = isGap && this.#refusal !== undefined ? behind(this.#refusal, batch) : error
        this.#refuse(batch, () => why)
      }
    } else if (sequenceTrouble.has(errorCode) && this.#options.idempotent) {
      // Only a broker that reports a gap has looked for the batch among those that it remembers.
      const isGap = errorCode === errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER
      if (!isGap && batch.mayBeWritten) batch.isUnrecognizable = true
      this.#queue(topic, partition).outOfSequence(batch)
      this.#retry(batch, error, batch.attempts === 1)
    } else if (error.retriable) {
      const isNews =
        movesLeader(errorCode) && this.#cluster.leaderMoved(topic, partition, verdict.currentLeader)
      this.#retry(batch, error, isNews)
    } else {
      if (this.#options.transactional !== undefined && !batch.isSettled) this.#refusal ??= error
      this.#refuse(batch, (index) => verdict.errorOfRecord(index, error))
    }
  }

  #written(batch: OutgoingBatch, baseOffset: number, appendTimestamp: number): void {
    this.#queue(batch.topic, batch.partition).written(batch, this.#cluster.doors.clock.now())
    this.#options.transactional?.completion.completed()
    this.#settle(batch, () => batch.delivered(baseOffset, appendTimestamp))
  }

  #refuse(batch: OutgoingBatch, errorOf: (index: number) => ActorlogError): void {
    this.#queue(batch.topic, batch.partition).refused(batch)
    this.#settle(batch, () => batch.failed(errorOf))
  }

  #retry(batch: OutgoingBatch, error: ActorlogError, atOnce: boolean): void {
    const { clock, random } = this.#cluster.doors
    batch.lastError = error
    batch.doubtsLeader = doubtsLeader(error)
    const queue = this.#queue(batch.topic, batch.partition)
    const pauseMs = atOnce ? 0 : backoffMs(batch.attempts, random)
    queue.retry(batch, clock.now() + pauseMs)
    if (queue.hasQueued) this.#activate(queue)
    if (batch.isSettled) return
    const { topic, partition, attempts: attempt } = batch
    this.#cluster.events.retry({ operation: 'produce', attempt, error, topic, partition })
  }

  /** The broker found the batch too large: sends its records as two batches. */
  #split(batch: OutgoingBatch): void {
    const queue = this.#queue(batch.topic, batch.partition)
    const { records } = readRecords(batch.bytes, 0)
    const halves = batch.split(this.#queueOptions.acquireBuilder, records)
    queue.replace(batch, halves)
    this.#activate(queue)
    for (const flush of this.#flushes) {
      if (flush.left.delete(batch)) for (const half of halves) flush.left.add(half)
    }
  }

  #refuseAll(error: ActorlogError): void {
    for (const queue of [...this.#active]) {
      for (const batch of queue.expired(Number.POSITIVE_INFINITY)) {
        this.#settle(batch, () => batch.failed(() => error))
      }
      if (!queue.hasQueued) this.#active.delete(queue)
    }
  }

  /** Reports the outcome, frees the memory, and resolves flushes that waited only for this batch. */
  #settle(batch: OutgoingBatch, tell: () => void): void {
    if (batch.isSettled) return
    tell()
    for (const flush of this.#flushes) {
      if (!flush.left.delete(batch) || flush.left.size > 0) continue
      this.#flushes.delete(flush)
      flush.resolve()
    }
    if (this.#flushes.size === 0) this.#isFlushing = false
    this.#options.released(batch.bufferedBytes)
  }

  /** Schedules the check for expired batches at `at`, or earlier. */
  #expireAt(at: number): void {
    if (at >= this.#expiryAt) return
    const { doors } = this.#cluster
    const { deliveryTimeoutMs } = this.#options
    this.#cancelExpiry?.()
    this.#expiryAt = at
    this.#cancelExpiry = doors.timer(Math.max(1, at - doors.clock.now()), () => {
      this.#expiryAt = Number.POSITIVE_INFINITY
      const before = doors.clock.now() - deliveryTimeoutMs
      for (const queues of this.#queues.values()) {
        for (const queue of queues.values()) {
          for (const batch of queue.expired(before)) {
            this.#settle(batch, () => batch.failed(() => batch.overdue(deliveryTimeoutMs)))
          }
          if (!queue.hasQueued) this.#active.delete(queue)
        }
      }
      const created = this.#unsettled().map((batch) => batch.createdAt)
      const oldest = created.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY)
      this.#expireAt(oldest + deliveryTimeoutMs)
    })
  }
}

function behind(cause: ActorlogError, { topic, partition }: OutgoingBatch): ActorlogError {
  const message = `an earlier record has failed the transaction: ${cause.message}`
  return new ActorlogError('TRANSACTION_ABORTED', message, { topic, partition, cause })
}
