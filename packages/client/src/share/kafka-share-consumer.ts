// Implements the ShareConsumer interface: hands acquired records to the loop, and tracks which are not acknowledged.

import type { Millis } from '@actorlog/io-interfaces'
import { errorCodes } from '@actorlog/protocol'
import type { TopicPartition } from '../consumer/consumer.ts'
import { Deadline } from '../deadline.ts'
import type { CallOptions } from '../duration.ts'
import { ActorlogError } from '../errors.ts'
import { onAbort } from '../on-abort.ts'
import { withOutcome } from '../outcome.ts'
import { batchStart, recordStart, TracedLoop } from '../telemetry/traced-loop.ts'
import { type AnyTopic, rawTopic } from '../topic.ts'
import { callOptionNames, refuseUnknownOptions } from '../unknown-options.ts'
import type { Cluster } from '../wire/cluster.ts'
import { refused } from '../wire/refused.ts'
import { wireMs } from '../wire-number.ts'
import type {
  AcknowledgeType,
  PartitionAcknowledgements,
  SharePartition,
} from './acknowledgement-queue.ts'
import { type AnyAcquired, acquiredBatch, prepareBatch } from './acquired-batch.ts'
import {
  type ShareConsumer,
  type ShareConsumerOptions,
  shareConsumerOptionNames,
} from './share-consumer.ts'
import { type Fetched, ShareFetcher } from './share-fetcher.ts'
import { ShareMembership } from './share-membership.ts'
import type { ShareSession } from './share-session.ts'

const defaultMaxRecords = 500
const defaultMaxWaitMs = 500
const largestCount = 0x7fff_ffff
const findTopicMs = 1000

/** The lock on the records of one partition of one response. */
interface Lock {
  readonly session: ShareSession
  readonly partition: SharePartition
  readonly durationMs: number
  readonly until: Millis
}

interface Buffered {
  readonly lock: Lock
  readonly records: readonly AnyAcquired[]
  next: number
}

let consumers = 0

/** A share consumer over a cluster. */
export class KafkaShareConsumer implements ShareConsumer<unknown, unknown> {
  readonly #cluster: Cluster
  readonly #options: ShareConsumerOptions
  readonly #topics: ReadonlyMap<string, AnyTopic>
  readonly #lane: string
  readonly #membership: ShareMembership
  readonly #fetcher: ShareFetcher
  readonly #buffered: Buffered[] = []
  /** Records that were delivered and are not acknowledged. */
  readonly #locks = new WeakMap<AnyAcquired, Lock>()
  /** What the loop is processing. */
  #current: readonly AnyAcquired[] = []
  /** Set while the loop is waiting. */
  #wake: (() => void) | undefined
  #isIterating = false
  #isStarted = false
  /** Responses whose codecs look something up; no more records are locked meanwhile. */
  #preparing = 0
  /** Ends every loop. */
  #error: unknown
  /** Ends one loop, after the readable records. */
  #readError: unknown
  /** The first failed acknowledgement since the last commit. */
  #acknowledgeError: ActorlogError | undefined
  #closing: Promise<void> | undefined
  readonly #unlisten: () => void
  readonly #closed: () => void

  /** `closed` is called once all resources are released. */
  constructor(cluster: Cluster, options: ShareConsumerOptions, closed: () => void) {
    checkOptions(options)
    this.#cluster = cluster
    this.#options = options
    this.#closed = closed
    const typed = [options.topics].flat().map((it) => (typeof it === 'string' ? rawTopic(it) : it))
    this.#topics = new Map(typed.map((topic) => [topic.name, topic]))
    consumers += 1
    this.#lane = `share-consumer-${consumers}`
    const maxWaitMs = wireMs(options.maxWait ?? defaultMaxWaitMs)
    const common = {
      topics: [...this.#topics.keys()],
      lane: this.#lane,
      failed: (error: unknown) => this.#fail(error),
    }
    this.#membership = new ShareMembership(cluster, {
      ...common,
      group: options.group,
      assigned: (assignment) => this.#fetcher.assign(assignment),
    })
    this.#fetcher = new ShareFetcher(cluster, {
      ...common,
      session: {
        group: options.group,
        memberId: this.#membership.memberId,
        maxRecords: options.maxRecords ?? defaultMaxRecords,
        isStrict: options.maxRecords !== undefined,
        maxWaitMs,
        acknowledged: (acknowledgements, error) => this.#acknowledged(acknowledgements, error),
      },
      isWanted: () => this.#wake !== undefined && this.#preparing === 0,
      fetched: (fetched) => this.#fetched(fetched),
    })
    if (options.signal?.aborted === true)
      this.#closing = Promise.resolve().then(() => this.#close())
    this.#unlisten = onAbort(options.signal, () => {
      this.close().catch(() => {
        // Failed acknowledgements have been reported, and a later `close` returns the same promise.
      })
    })
  }

  [Symbol.asyncIterator](): AsyncIterator<AnyAcquired> {
    const items = this.#iterator(1, (records) => records[0] as AnyAcquired)
    return new TracedLoop(items, this.#cluster, (record) => ({
      ...recordStart(record, this.#options.group),
      attempt: record.deliveryCount,
      isDelivery: true,
    }))
  }

  batches(): AsyncIterable<readonly AnyAcquired[]> {
    return {
      [Symbol.asyncIterator]: () => {
        const batches = this.#iterator(Number.POSITIVE_INFINITY, (records) => records)
        return new TracedLoop(batches, this.#cluster, (it) => batchStart(it, this.#options.group))
      },
    }
  }

  accept(record: AnyAcquired): void {
    this.#acknowledge(record, this.#lockOf(record), 'accept')
  }

  release(record: AnyAcquired): void {
    this.#acknowledge(record, this.#lockOf(record), 'release')
  }

  reject(record: AnyAcquired): void {
    this.#acknowledge(record, this.#lockOf(record), 'reject')
  }

  async renew(record: AnyAcquired, options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions('shareConsumer.renew', options, callOptionNames)
    const lock = this.#lockOf(record)
    const lost = this.#lossOf(lock)
    if (lost !== undefined) throw lost
    const { doors } = this.#cluster
    await new Deadline(doors, options, '30s').race(() =>
      lock.session.renew(lock.partition, Number(record.offset)),
    )
    if (this.#locks.has(record))
      this.#locks.set(record, { ...lock, until: doors.clock.now() + lock.durationMs })
  }

  async commit(options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions('shareConsumer.commit', options, callOptionNames)
    this.#checkOpen()
    const deadline = new Deadline(this.#cluster.doors, options, '30s')
    await deadline
      .race(() => Promise.all(this.#fetcher.sessions.map((session) => session.commit())))
      .catch((error: unknown) => {
        throw withOutcome(error, 'unknown')
      })
    this.#throwAcknowledgeError()
  }

  assignment(): readonly TopicPartition[] {
    return this.#fetcher.partitions.map(({ topic, partition }) => ({ topic, partition }))
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #iterator<T>(count: number, itemOf: (records: readonly AnyAcquired[]) => T): AsyncIterator<T> {
    if (this.#isIterating) throw invalid('only one loop at a time can read a consumer')
    this.#isIterating = true
    let isOver = false
    let isAsking = false
    const end = (): IteratorResult<T> => {
      if (!isOver) {
        isOver = true
        this.#isIterating = false
        this.#settleCurrent('release')
        this.#serve()
      }
      return { done: true, value: undefined }
    }
    return {
      next: async () => {
        if (isAsking) throw invalid('next() was called again before it resolved')
        if (isOver) return end()
        isAsking = true
        try {
          this.#settleCurrent('accept')
          while (!isOver && this.#closing === undefined) {
            if (this.#take(count)) return { done: false, value: itemOf(this.#current) }
            await this.#waitForRecords()
          }
          return end()
        } catch (error) {
          end()
          throw error
        } finally {
          isAsking = false
        }
      },
      return: async () => end(),
    }
  }

  /** Makes up to `count` buffered records the current ones; false if there are none. */
  #take(count: number): boolean {
    if (this.#error !== undefined) throw this.#error
    for (let head = this.#buffered[0]; head !== undefined; head = this.#buffered[0]) {
      // Records whose lock is lost may be with another member by now.
      if (head.next >= head.records.length || !this.#holds(head.lock)) {
        this.#buffered.shift()
        continue
      }
      this.#current = head.records.slice(head.next, head.next + count)
      head.next += this.#current.length
      for (const record of this.#current) this.#locks.set(record, head.lock)
      return true
    }
    const error = this.#readError
    this.#readError = undefined
    if (error !== undefined) throw error
    return false
  }

  #waitForRecords(): Promise<void> {
    const woken = new Promise<void>((resolve) => {
      this.#wake = resolve
    })
    if (!this.#isStarted) this.#start()
    this.#fetcher.plan()
    return woken
  }

  /** Starts lazily, when the first record is asked for. */
  #start(): void {
    this.#isStarted = true
    this.#membership.start()
    for (const topic of this.#topics.keys()) {
      const deadline = new Deadline(this.#cluster.doors, {}, findTopicMs)
      // The topic may be created later, but a rejected name is final.
      this.#cluster.findTopic(topic, deadline).catch((error: ActorlogError) => {
        if (error.errno !== undefined && !error.retriable) this.#fail(error)
      })
    }
  }

  #fetched(fetched: Fetched): void {
    const topic = this.#topics.get(fetched.partition.topic) ?? rawTopic(fetched.partition.topic)
    const until = this.#cluster.doors.clock.now() + fetched.lockDurationMs
    if (!topic.key.prepareDecode && !topic.value.prepareDecode)
      return this.#buffer(topic, fetched, until)
    this.#preparing += 1
    prepareBatch(topic, fetched.data, this.#cluster.closeSignal)
      .then(() => {
        this.#preparing -= 1
        if (this.#closing === undefined) this.#buffer(topic, fetched, until)
      })
      .catch((error: unknown) => this.#fail(error))
  }

  #buffer(
    topic: AnyTopic,
    { session, partition, data, lockDurationMs }: Fetched,
    until: Millis,
  ): void {
    const { records, gaps, unreadable, error } = acquiredBatch(topic, data)
    for (const it of gaps) session.acknowledge(partition, 'gap', it.firstOffset, it.lastOffset)
    for (const it of unreadable)
      session.acknowledge(partition, 'release', it.firstOffset, it.lastOffset)
    this.#readError ??= error
    this.#buffered.push({
      lock: { session, partition, durationMs: lockDurationMs, until },
      records,
      next: 0,
    })
    this.#serve()
  }

  #settleCurrent(type: 'accept' | 'release'): void {
    const records = this.#current
    this.#current = []
    if (this.#options.acknowledgement === 'explicit' || this.#closing !== undefined) return
    for (const record of records) {
      const lock = this.#locks.get(record)
      if (lock !== undefined) this.#acknowledge(record, lock, type)
    }
  }

  #acknowledge(record: AnyAcquired, lock: Lock, type: AcknowledgeType): void {
    this.#locks.delete(record)
    const { session, partition } = lock
    const offset = Number(record.offset)
    // The broker would refuse it, and with it all other acknowledgements of the partition in the same request.
    const lost = this.#lossOf(lock)
    if (lost === undefined) session.acknowledge(partition, type, offset, offset)
    else
      this.#acknowledged(
        { partition, ranges: [{ type, firstOffset: offset, lastOffset: offset }] },
        lost,
      )
  }

  #acknowledged(
    { partition: { topic, partition }, ranges }: PartitionAcknowledgements,
    error: ActorlogError | undefined,
  ): void {
    const { group, onAcknowledged } = this.#options
    // A failed renewal rejects its call.
    const isUnreported =
      onAcknowledged === undefined && ranges.some(({ type }) => type !== 'gap' && type !== 'renew')
    if (error !== undefined && isUnreported) {
      this.#cluster.events.commitFailed({ group, during: 'acknowledgement', error })
    }
    for (const { type, firstOffset, lastOffset } of ranges) {
      if (type === 'gap') continue
      if (type !== 'renew') this.#acknowledgeError ??= error
      try {
        this.#options.onAcknowledged?.({
          topic,
          partition,
          type,
          firstOffset: BigInt(firstOffset),
          lastOffset: BigInt(lastOffset),
          error,
        })
      } catch (thrown) {
        this.#fail(thrown)
      }
    }
  }

  #lockOf(record: AnyAcquired): Lock {
    this.#checkOpen()
    const lock = this.#locks.get(record)
    if (lock !== undefined) return lock
    throw new ActorlogError(
      'INVALID_ARGUMENT',
      'the record is already acknowledged, or is not from this consumer',
      {
        hint: "pass the object that the loop gave; to acknowledge it after the loop has moved on, set acknowledgement: 'explicit'",
      },
    )
  }

  #holds({ session, until }: Lock): boolean {
    return session.error === undefined && this.#cluster.doors.clock.now() < until
  }

  #lossOf(lock: Lock): ActorlogError | undefined {
    if (this.#holds(lock)) return undefined
    const { topic, partition } = lock.partition
    const hint = 'lower maxRecords, call renew, or raise share.record.lock.duration.ms'
    return (
      lock.session.error ??
      refused(
        errorCodes.INVALID_RECORD_STATE,
        { topic, partition, hint },
        'the lock on the record has expired',
      )
    )
  }

  #throwAcknowledgeError(): void {
    const error = this.#acknowledgeError
    this.#acknowledgeError = undefined
    // Other acknowledgements may have been stored.
    if (error !== undefined) throw withOutcome(error, 'unknown')
  }

  #checkOpen(): void {
    if (this.#closing !== undefined)
      throw new ActorlogError('CLOSED', 'the share consumer is closed', { outcome: 'not-written' })
  }

  #fail(error: unknown): void {
    this.#error ??= error
    this.#serve()
  }

  /** Wakes the loop if it is waiting. */
  #serve(): void {
    const wake = this.#wake
    this.#wake = undefined
    wake?.()
  }

  async #close(): Promise<void> {
    this.#unlisten()
    this.#serve()
    this.#acknowledgeError = undefined
    try {
      await this.#fetcher.close()
      await this.#membership.leave()
    } finally {
      this.#buffered.length = 0
      this.#cluster.closeLane(this.#lane)
      this.#closed()
    }
    this.#throwAcknowledgeError()
  }
}

function checkOptions(options: ShareConsumerOptions): void {
  refuseUnknownOptions('shareConsumer', options, shareConsumerOptionNames)
  // In plain JavaScript no type check catches these.
  if (typeof options?.group !== 'string' || options.group.trim() === '')
    throw invalid('a share consumer needs a group')
  const { acknowledgement = 'implicit', maxRecords = defaultMaxRecords } = options
  const topics = [options.topics].flat()
  if (
    topics.length === 0 ||
    !topics.every((it) => typeof it === 'string' || typeof it?.name === 'string')
  ) {
    throw invalid('a share consumer needs at least one topic')
  }
  if (acknowledgement !== 'implicit' && acknowledgement !== 'explicit') {
    throw invalid(`acknowledgement must be 'implicit' or 'explicit', not '${acknowledgement}'`)
  }
  if (!Number.isInteger(maxRecords) || maxRecords < 1 || maxRecords > largestCount) {
    throw invalid(`maxRecords must be an integer of at least 1, not ${maxRecords}`)
  }
}

function invalid(message: string): ActorlogError {
  return new ActorlogError('INVALID_ARGUMENT', message)
}
