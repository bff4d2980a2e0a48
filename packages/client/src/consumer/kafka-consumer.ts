// Implements the Consumer interface: connects the loop, the fetcher, the group and the commits.

import type { DateOrInstant, Millis } from '@actorlog/io-interfaces'
import { isInstance } from '@actorlog/io-node/errors'
import { expectGiven } from '../admin/arguments.ts'
import { Deadline } from '../deadline.ts'
import type { CallOptions } from '../duration.ts'
import { ActorlogError } from '../errors.ts'
import { onAbort } from '../on-abort.ts'
import { withOutcome } from '../outcome.ts'
import { addGaugeSource } from '../telemetry/telemetry.ts'
import { batchStart, recordStart, TracedLoop } from '../telemetry/traced-loop.ts'
import { callOptionNames, refuseUnknownOptions } from '../unknown-options.ts'
import type { Cluster } from '../wire/cluster.ts'
import { latestTimestamp, leaderOffsets } from '../wire/leader-offsets.ts'
import { Assigned } from './assigned.ts'
import { Callbacks } from './callbacks.ts'
import type {
  AnyConsumerOptions,
  ConsumedBatch,
  ConsumedRecord,
  Consumer,
  PartitionPosition,
  TopicPartition,
} from './consumer.ts'
import { DeadLetters } from './dead-letters.ts'
import { Delivery } from './delivery.ts'
import type { FetchedChunk } from './fetched-chunk.ts'
import { Fetcher } from './fetcher.ts'
import { GivenOffsets } from './given-offsets.ts'
import { GroupSource } from './group-source.ts'
import { lagGauges } from './lag-gauges.ts'
import { reportLostPosition } from './lost-positions.ts'
import type { PartitionFlow } from './partition-flow.ts'
import { PositionWaits } from './position-waits.ts'
import { Run } from './run.ts'
import { type RecordHandler, type RunOptions, runSettingsOf } from './run-options.ts'
import { placeOf, type Settings, settingsOf } from './settings.ts'
import { sharedFetchesOf } from './shared-fetch.ts'
import { alone, type OffsetsToCommit, type Source } from './source.ts'
import { Subscription } from './subscription.ts'

type AnyRecord = ConsumedRecord<unknown, unknown>
type AnyBatch = ConsumedBatch<unknown, unknown>

/** One iteration over the consumer, from its first `next` until it ends. */
interface Loop {
  isOver: boolean
  /** Whether a `next` is pending. */
  isAsking: boolean
}

const resolved = Promise.resolve()

let consumers = 0

/** A consumer over a cluster. */
export class KafkaConsumer implements Consumer<unknown, unknown> {
  readonly #cluster: Cluster
  readonly #settings: Settings
  readonly #assigned: Assigned
  readonly #callbacks: Callbacks
  readonly #delivery: Delivery
  readonly #fetcher: Fetcher
  readonly #givenOffsets: GivenOffsets
  readonly #source: Source
  readonly #waits: PositionWaits
  readonly #lane: string
  readonly #group: string | undefined
  readonly #subscription: Subscription
  #run: Run | undefined
  /** Wakes the loop if it is waiting for a record. */
  #wake: (() => void) | undefined
  /** Closed during a rebalance: nothing is delivered. */
  #isGateOpen = true
  #isPaused = false
  #isIterating = false
  /** Since when no loop has been reading, after an earlier one ended. */
  #idleSince: Millis | undefined
  #isStarted = false
  /** With regular expressions, only once it is known what they match. */
  #isSourceStarted = false
  #error: unknown
  #idle: (() => void) | undefined
  #closing: Promise<void> | undefined
  #isClosed = false
  #removeGauges: (() => void) | undefined
  readonly #unlisten: () => void
  readonly #closed: () => void

  /** `closed` is called once all resources are released. */
  constructor(cluster: Cluster, options: AnyConsumerOptions, closed: () => void) {
    this.#cluster = cluster
    this.#closed = closed
    this.#settings = settingsOf(options)
    consumers += 1
    this.#lane = `consumer-${consumers}`
    const subscription = new Subscription(cluster, [options.topics].flat())
    this.#group = options.group
    this.#subscription = subscription
    this.#assigned = new Assigned()
    this.#givenOffsets = new GivenOffsets(cluster, (name) => subscription.typed(name))
    const isAssignmentFixed = options.group === undefined && !subscription.hasPatterns
    this.#waits = new PositionWaits(cluster, this.#assigned, isAssignmentFixed)
    this.#callbacks = new Callbacks(options, cluster.doors, this.#settings.maxPollIntervalMs)
    this.#delivery = new Delivery(
      (name) => subscription.typed(name),
      (flow, chunk) => this.#fetcher.released(flow, chunk),
      {
        signal: cluster.closeSignal,
        done: () => this.#serve(),
        failed: (error) => this.#fail(error),
      },
    )
    this.#fetcher = new Fetcher(cluster, {
      fetch: this.#settings.fetch,
      lane: `${this.#lane}-fetch`,
      sharedFetches: (name) => sharedFetchesOf(cluster, subscription.typed(name)),
      prefetchBytes: this.#settings.prefetchBytes,
      outOfRange: this.#settings.outOfRange,
      beyondEnd: this.#settings.beyondEnd,
      lost: ({ topic, partition }, lost, to) =>
        reportLostPosition(cluster.events, options, { topic, partition, ...lost }, to),
      arrived: (flow, chunk) => this.#arrived(flow, chunk),
      failed: (error) => this.#fail(error),
    })
    const hooks = {
      subscription,
      settings: this.#settings,
      lane: this.#lane,
      options,
      assigned: this.#assigned,
      callbacks: this.#callbacks,
      givenOffsets: this.#givenOffsets,
      flows: (flows: readonly PartitionFlow[]) => this.#read(flows),
      added: (flows: readonly PartitionFlow[]) => {
        this.#assigned.flows = flows
        this.#fetcher.flows = flows
        this.#waits.check()
      },
      removed: (gone: readonly PartitionFlow[], kept: readonly PartitionFlow[]) => {
        for (const flow of gone) flow.abandon()
        this.#deliver(kept)
      },
      quiet: () => this.#quiet(),
      failed: (error: unknown) => this.#fail(error),
      lastPollAt: () => this.#run?.busySince ?? this.#delivery.processingSince ?? this.#idleSince,
    }
    this.#source =
      options.group === undefined
        ? alone(cluster, hooks)
        : new GroupSource(cluster, hooks, options.group)
    if (options.signal?.aborted === true) {
      this.#closing = Promise.resolve().then(() => this.#close())
    }
    this.#unlisten = onAbort(options.signal, () => {
      this.close().catch(() => {
        // A later `close` returns the same promise.
      })
    })
  }

  [Symbol.asyncIterator](): AsyncIterator<AnyRecord> {
    const records = this.#iterator((now) => this.#delivery.nextRecord(now))
    return new TracedLoop(records, this.#cluster, (it) => recordStart(it, this.#group))
  }

  batches(): AsyncIterable<AnyBatch> {
    return {
      [Symbol.asyncIterator]: () => {
        const { batchBytes } = this.#settings
        const batches = this.#iterator((now) => this.#delivery.nextBatch(now, batchBytes))
        return new TracedLoop(batches, this.#cluster, (it) => batchStart(it.records, this.#group))
      },
    }
  }

  async run(handler: RecordHandler<unknown, unknown>, options: RunOptions = {}): Promise<void> {
    const settings = runSettingsOf(handler, options)
    const { deadLetter, signal } = options
    const consumer = { read: this.#subscription, group: this.#group }
    if (this.#error !== undefined) throw this.#error
    if (this.#closing !== undefined || signal?.aborted === true) return
    const deadLetters =
      deadLetter === undefined ? undefined : new DeadLetters(this.#cluster, deadLetter, consumer)
    this.#beginReading()
    let isOpen = deadLetters === undefined
    const run = new Run(
      {
        handler,
        settings,
        deadLetters,
        doors: this.#cluster.doors,
        cluster: this.#cluster,
        group: this.#group,
      },
      {
        mayDeliver: () => isOpen && this.#isGateOpen && !this.#isPaused,
        take: (accepts) => this.#delivery.take(accepts),
        freed: (flow) => this.#delivery.offer(flow),
        rewound: () => {
          this.#delivery.offer()
          this.#fetcher.plan()
        },
        responsive: () => this.#source.asked(),
        commit: () => this.#commitForRun(),
        maxPollIntervalMs: this.#settings.maxPollIntervalMs,
      },
    )
    this.#run = run
    const unlisten = onAbort(signal, () => run.stop())
    deadLetters?.open().then(
      () => {
        isOpen = true
        run.advance()
      },
      (error: unknown) => run.fail(error),
    )
    this.#idleSince = undefined
    this.#source.asked()
    this.#start()
    run.advance()
    try {
      await run.finished
    } finally {
      unlisten()
      deadLetters?.close()
      this.#run = undefined
      this.#idleSince = this.#cluster.doors.clock.now()
      this.#isIterating = false
      await this.#commitForRun()
    }
  }

  doneThrough({ offset, leaderEpoch }: Pick<AnyRecord, 'offset' | 'leaderEpoch'>): void {
    this.#delivery.settleBefore(Number(offset) + 1, leaderEpoch)
  }

  async commit(options: CallOptions = {}): Promise<void> {
    refuseUnknownOptions('commit', options, callOptionNames)
    try {
      // `onRevoked` may still commit while the consumer is closing.
      this.#check(this.#isClosed)
      await this.#source.commit(new Deadline(this.#cluster.doors, options, '30s'))
    } catch (error) {
      const hasOutcome = isInstance(error, ActorlogError) && error.outcome !== undefined
      throw hasOutcome ? error : withOutcome(error, 'not-written')
    }
  }

  /** The positions, for a transaction that began at `beganAt` to commit. */
  transactionOffsets(beganAt: Millis): OffsetsToCommit {
    this.#check(this.#isClosed)
    if ((this.#run?.concurrency ?? 1) > 1) {
      const message = 'a transaction cannot commit the offsets of a run with a concurrency above 1'
      throw new ActorlogError('INVALID_ARGUMENT', message)
    }
    return this.#source.transactionOffsets(beganAt)
  }

  seek(partition: TopicPartition, offset: bigint | 'earliest' | 'latest' | DateOrInstant): void {
    expectGiven('seek', { partition })
    const flow = this.#assigned.find(partition)
    const { topic, partition: index } = partition
    if (flow === undefined) {
      const message = `${topic}-${index} is not assigned to this consumer`
      throw new ActorlogError('INVALID_ARGUMENT', message, { topic, partition: index })
    }
    const place = placeOf(offset)
    if (typeof place === 'number') this.#givenOffsets.begin(flow, place)
    else flow.restart(place)
    this.#delivery.offer(flow)
    this.#fetcher.planSoon()
  }

  pause(): void {
    this.#isPaused = true
    this.#fetcher.paused = true
  }

  resume(): void {
    this.#isPaused = false
    this.#fetcher.paused = false
    this.#serve()
  }

  assignment(): readonly TopicPartition[] {
    return this.#assigned.flows.map(({ topic, partition }) => ({ topic, partition }))
  }

  position(partition: TopicPartition): bigint | undefined {
    if (!partition) expectGiven('position', { partition })
    const position = this.#assigned.find(partition)?.position
    return position === undefined ? undefined : BigInt(position)
  }

  async reach(
    positions: readonly PartitionPosition[] | 'latest',
    options: CallOptions = {},
  ): Promise<PartitionPosition[]> {
    refuseUnknownOptions('reach', options, callOptionNames)
    return await this.#waits.reach(positions, options)
  }

  async lag(options: CallOptions = {}): Promise<bigint> {
    refuseUnknownOptions('lag', options, callOptionNames)
    this.#check()
    const deadline = new Deadline(this.#cluster.doors, options, '30s')
    const flows = this.#assigned.flows.filter((flow) => flow.position !== undefined)
    const { isolation } = this.#settings.fetch
    const query = { timestamp: latestTimestamp, isolation, deadline }
    let lag = 0
    for (const end of await leaderOffsets(this.#cluster, flows, query)) {
      const position = this.#assigned.find(end)?.position
      if (position !== undefined) lag += Math.max(0, end.offset - position)
    }
    return BigInt(lag)
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    if (!this.#callbacks.isAsking) return this.#closing
    // Closing completes after the callback returns.
    this.#closing.catch(() => {})
    return Promise.resolve()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** The client has given up waiting for `close`. */
  abandon(): void {
    this.#callbacks.abandon()
  }

  #beginReading(): void {
    if (this.#isIterating) {
      throw new ActorlogError('INVALID_ARGUMENT', 'only one loop at a time can read a consumer')
    }
    this.#isIterating = true
  }

  async #commitForRun(): Promise<void> {
    // Closing commits too, and its errors belong to the caller of `close`.
    if (this.#closing !== undefined) return await this.#closing.catch(() => {})
    if (this.#error === undefined) await this.#source.autoCommit()
  }

  #iterator<T>(take: (now: number) => T | undefined): AsyncIterator<T> {
    this.#beginReading()
    const loop: Loop = { isOver: false, isAsking: false }
    const end = (): void => {
      if (loop.isOver) return
      loop.isOver = true
      this.#isIterating = false
      this.#idleSince = this.#cluster.doors.clock.now()
      this.#idle?.()
      this.#serve()
    }
    const failed = (error: unknown): never => {
      loop.isAsking = false
      end()
      throw error
    }
    const resultOf = (value: T | undefined): IteratorResult<T> => {
      loop.isAsking = false
      // In this order V8 knows it for an iterator's result, and does not look for a `then` in it.
      if (value !== undefined) return { value, done: false }
      end()
      return { done: true, value: undefined }
    }
    let buffered: T | undefined
    const bufferedResult = (): IteratorResult<T> => resultOf(buffered)
    return {
      // Not async: a record that is buffered, as nearly all are, costs one promise.
      next: () => {
        if (loop.isAsking) {
          // Asking for the next record marks the current one as done, but it has not been delivered yet.
          const message = 'next() was called again before it resolved'
          return Promise.reject(new ActorlogError('INVALID_ARGUMENT', message))
        }
        if (loop.isOver) return Promise.resolve({ done: true, value: undefined })
        loop.isAsking = true
        try {
          this.#asked()
          buffered = this.#buffered(take)
        } catch (error) {
          return Promise.reject(error).catch(failed)
        }
        if (buffered !== undefined) return resolved.then(bufferedResult)
        return this.#arrival(loop, take).then(resultOf, failed)
      },
      return: async () => {
        if (!loop.isOver) {
          this.#delivery.takeBack()
          this.#fetcher.plan()
          end()
        }
        return { done: true, value: undefined }
      },
    }
  }

  /** The loop asks for the next item. */
  #asked(): void {
    this.#delivery.settle()
    this.#idleSince = undefined
    this.#source.asked()
    this.#start()
  }

  /** The next item, if one may be delivered now. */
  #buffered<T>(take: (now: number) => T | undefined): T | undefined {
    if (this.#error !== undefined) throw this.#error
    const mayDeliver = this.#closing === undefined && this.#isGateOpen && !this.#isPaused
    return mayDeliver ? take(this.#cluster.doors.clock.now()) : undefined
  }

  /** Waits for the next item; undefined once the loop has ended or the consumer is closed. */
  async #arrival<T>(loop: Loop, take: (now: number) => T | undefined): Promise<T | undefined> {
    while (this.#closing === undefined) {
      this.#idle?.()
      await new Promise<void>((resolve) => {
        this.#wake = resolve
      })
      if (loop.isOver && this.#error === undefined) break
      const taken = this.#buffered(take)
      if (taken !== undefined) return taken
    }
    return undefined
  }

  /** Starts lazily, when the first record is asked for. */
  #start(): void {
    if (this.#isStarted || this.#closing !== undefined) return
    this.#isStarted = true
    if (this.#cluster.isTraced) {
      const { isolation } = this.#settings.fetch
      this.#removeGauges = addGaugeSource(() =>
        lagGauges(this.#cluster, this.#assigned.flows, this.#group, isolation),
      )
    }
    if (!this.#subscription.hasPatterns) {
      const { partitionCheckMs } = this.#settings
      if (partitionCheckMs !== undefined) this.#subscription.watchPartitions(partitionCheckMs)
      return this.#startSource()
    }
    this.#subscription.watch(this.#settings.discoveryIntervalMs, {
      listed: () => {
        if (this.#isSourceStarted) this.#source.resubscribe()
        else this.#startSource()
      },
      failed: (error) => this.#fail(error),
    })
  }

  #startSource(): void {
    this.#isSourceStarted = true
    this.#source.start()
  }

  #check(isClosed: boolean = this.#closing !== undefined): void {
    if (this.#error !== undefined) throw this.#error
    if (isClosed) throw new ActorlogError('CLOSED', 'the consumer is closed')
  }

  #arrived(flow: PartitionFlow, chunk: FetchedChunk): void {
    this.#delivery.arrived(flow, chunk)
    this.#serve()
  }

  /** Wakes the loop if it is waiting. */
  #serve(): void {
    this.#wake?.()
    this.#run?.advance()
  }

  #fail(error: unknown): void {
    this.#error ??= error
    this.#run?.fail(error)
    this.#waits.fail(error)
    this.#subscription.stop()
    this.#givenOffsets.close()
    void this.#fetcher.close()
    this.#idle?.()
    this.#serve()
  }

  /** Replaces the partitions; records fetched for others are dropped. */
  #read(flows: readonly PartitionFlow[]): void {
    this.#delivery.clear()
    this.#deliver(flows)
  }

  #deliver(flows: readonly PartitionFlow[]): void {
    this.#run?.keep(flows)
    this.#delivery.offer()
    this.#assigned.flows = flows
    this.#isGateOpen = true
    this.#fetcher.flows = flows
    this.#waits.check()
    this.#serve()
  }

  /** Stops delivery until `flows` is called, and resolves once the loop holds nothing. */
  #quiet(): Promise<void> {
    this.#isGateOpen = false
    if (this.#run !== undefined) return this.#run.drain()
    if (this.#delivery.processingSince === undefined || this.#error !== undefined)
      return Promise.resolve()
    return new Promise((resolve) => {
      this.#idle = () => {
        if (this.#delivery.processingSince !== undefined && this.#error === undefined) return
        this.#idle = undefined
        resolve()
      }
    })
  }

  async #close(): Promise<void> {
    this.#unlisten()
    this.#removeGauges?.()
    this.#subscription.stop()
    this.#isGateOpen = false
    this.#run?.close()
    this.#waits.fail(new ActorlogError('CLOSED', 'the consumer is closed'))
    this.#delivery.takeBack()
    this.#idle?.()
    this.#serve()
    this.#givenOffsets.close()
    const sessionsClosed = this.#fetcher.close()
    try {
      if (this.#isSourceStarted) await this.#source.stop()
    } finally {
      this.#isClosed = true
      this.#callbacks.abandon()
      this.#delivery.clear()
      this.#assigned.flows = []
      this.#cluster.closeLane(this.#lane)
      this.#cluster.closeLane(`${this.#lane}-fetch`)
      this.#serve()
      await sessionsClosed
      this.#closed()
    }
  }
}
