// The `feed` workloads of a run: makes their records at their rates and in bursts, and queues each for its partition.
import { partitionOfKey } from '@actorlog/bytes'
import type { FeedParams } from '@actorlog/chaos/plan'
import {
  type Feed,
  type FeedRecord,
  feedCount,
  feedRecord,
  feedRecords,
  hasDistinctRecords,
} from '../../facts/feed.ts'
import { KINDS_MAX, kindsOf, type RecordKind } from '../../facts/record-kinds.ts'
import { partitionName, type TopicPartition } from '../../tap/events.ts'
import type { OffsetRange, PartitionReads } from '../../tap/reads.ts'
import type { RunnerContext } from '../runner/context.ts'
import { HarnessClient } from '../runner/harness-client.ts'
import { batchesSize, keyCycleOf } from './burst-patterns.ts'
import { FeedWriter } from './feed-writer.ts'
import { Unsent } from './unsent.ts'

/** Faster feeds write several records at a time, instead of keeping the brokers' thread busy. */
const TICK_MS = 20
/** While brokers do not answer, feeds fall behind instead of queueing more. */
const QUEUED_MAX = 10_000
/** A burst is the records of some seconds, so that it suits the speed which the scenario expects. */
const BURSTS = {
  single: { seconds: 0, min: 1, max: 1 },
  baseline: { seconds: 7, min: 5, max: 20 },
  window: { seconds: 5, min: 3, max: 20 },
  batches: { seconds: 5, min: 3, max: 20 },
  keys: { seconds: 5, min: 3, max: 20 },
  backlog: { seconds: 20, min: 5, max: 2_000 },
}
/** The share of a feed with `count` that the run without faults may use. */
const BASELINE_SHARE = 0.25
/** In seconds of input: longer than the usual interval of automatic commits, and than a backlog. */
const LAG_SECONDS = { usual: 6, paced: 22, working: 2, busy: 1 }
/** Whoever has finished a record within this time, which may include a start, is not waiting for a full batch. */
const WORKING_MS = 15_000
/** Whoever has finished one within this time is still at the next ones. */
const BUSY_MS = 2_500

/** A record of a feed, perhaps encoded. */
export interface MadeRecord extends Pick<FeedRecord, 'headers' | 'kind'> {
  readonly key: string | Uint8Array
  readonly value: string | Uint8Array | null
}

/** A feed, and what its step `n` writes; by default its templates. */
export interface FeedSource {
  readonly feed: Feed
  readonly make?: ((n: number) => readonly MadeRecord[]) | undefined
}

/** A partition that has been fed, and that the application reads. */
export interface FedPartition {
  readonly reads: PartitionReads
  /** Behind the last record that was fed, and behind the last that the application is known to have finished. */
  readonly endOffset: number
  readonly done: number
  /** Output has been traced to one of its records. */
  readonly hasOutput: boolean
  /** Where the application commits nothing and most records have output: behind the last that has had it. */
  readonly outputEnd?: number | undefined
}

interface FeedState extends FeedSource {
  readonly kinds: readonly RecordKind[]
  made: number
  /** The steps that its rate has made due. */
  byRate: number
  /** The steps that bursts have added to those of its rate. */
  extra: number
  /** The records of its last step. */
  last?: readonly MadeRecord[]
}

/** All feeds of one run. */
export class Feeds {
  readonly unsent: Unsent
  /** The share of their rates that the application can work off. Bursts are that much smaller. */
  share = 1
  /** How many instances share the partitions of a burst. */
  instances = 1
  readonly #context: RunnerContext
  readonly #writers = new Map<string, FeedWriter>()
  /** By topic, the partition that is kept empty. */
  readonly #heldBack = new Map<string, number>()
  #client: HarnessClient | undefined
  #states: readonly FeedState[] = []
  #startMs: number | undefined
  /** The first record that did not fit its schema. */
  #unmade: string | undefined
  #holdsBack = false
  #isEnded = false
  #pauses = 0
  /** The one topic that is fed for now. */
  #only: string | undefined
  /** The feed that the next single input is a record of; absent: each. */
  #next: FeedState | undefined
  /** When a slow application is going to have finished all records so far. No commit shows that of a worker. */
  #busyUntilMs = 0

  constructor(context: RunnerContext) {
    this.#context = context
    this.unsent = new Unsent(context.history)
  }

  get topics(): readonly string[] {
    return [...new Set(this.#states.map(({ feed }) => feed.topic))]
  }

  /** The records of all feeds in a second, as they are written. */
  get rate(): number {
    return this.#states.reduce((sum, { feed }) => sum + feed.rate, 0)
  }

  /** Of each feed, or one list for all if they take turns. */
  get kinds(): readonly (readonly RecordKind[])[] {
    const turns = this.#turns
    return turns[0] ? [turns] : this.#states.map(({ kinds }) => kinds)
  }

  /** Each topic may have a handler of its own, so its records are kinds of their own, unless that makes too many. */
  get #turns(): readonly (RecordKind & { readonly state: FeedState })[] {
    const all = this.#states.flatMap((state) => {
      const { feed, kinds } = state
      return kinds[1]
        ? kinds.map((kind) => ({ ...kind, name: `${feed.topic}, ${kind.name}`, state }))
        : { name: feed.topic, positions: [...feed.values.keys()], state }
    })
    const isEndless = this.#states.every(({ feed }) => feed.count === undefined)
    return this.topics[1] && isEndless && all.length <= KINDS_MAX ? all : []
  }

  /** The records of other topics wait until this is called without a topic. */
  feedOnly(topic: string | undefined): void {
    this.#only = topic
    if (!this.#isEnded) this.#makeDue()
  }

  /** The records that are due, and not acknowledged yet. */
  get queued(): number {
    return [...this.#writers.values()].reduce((sum, { records }) => sum + records.length, 0)
  }

  /** Why the input is not what the scenario says. */
  get problems(): readonly string[] {
    const refused = [...this.#writers.values()].flatMap(({ place, refusal }) =>
      refusal === undefined ? [] : `${place.topic} refused records of its feed with ${refusal}`,
    )
    const unwritten = `the feed could not write ${this.queued} of its records`
    return [
      ...new Set(refused),
      ...(this.#unmade === undefined ? [] : [this.#unmade]),
      ...(this.queued > 0 ? [unwritten] : []),
    ]
  }

  /** Records wait for a partition that has never had any. */
  get isHoldingBack(): boolean {
    return [...this.#writers.values()].some(({ place }) => this.#isHeldBack(place))
  }

  /** Records are on their way to a broker. */
  get isWriting(): boolean {
    return [...this.#writers.values()].some((it) => it.records[0] && !this.#isHeldBack(it.place))
  }

  get isEnded(): boolean {
    return this.#isEnded
  }

  /** Each feed has made its `count` of records. */
  get isUsedUp(): boolean {
    return this.#states.every(({ feed, made }) => made >= (feed.count ?? Infinity))
  }

  /** The user has asked for duplicates with `every`. */
  get hasDuplicates(): boolean {
    return this.#states.some(({ feed }) => feed.every?.duplicate !== undefined)
  }

  /** A feed with `count` would only end sooner. */
  get canBurst(): boolean {
    return this.#states.some(({ feed }) => feed.count === undefined)
  }

  /** Whether a feed without `count` has values that it has not written yet, among its first `most`. */
  hasUnusedValues(most: number): boolean {
    return this.#states.some(
      ({ feed, made }) => feed.count === undefined && made < Math.min(most, feed.values.length),
    )
  }

  /** More records wait for the application than its usual way of working explains. */
  get isBehind(): boolean {
    return this.#lagsBy(LAG_SECONDS.usual)
  }

  get partitions(): readonly FedPartition[] {
    return this.progressOf([...this.#writers.values()])
  }

  /** How far the application has come with partitions that have these ends. */
  protected progressOf(
    ends: readonly { readonly place: TopicPartition; readonly endOffset: number }[],
  ): readonly FedPartition[] {
    const { history } = this.#context
    // Another topic may be a table, which is read without commits.
    const committed = new Set(
      history.reads.flatMap((it) => (it.commits.length > 0 ? it.topic : [])),
    )
    return ends.flatMap(({ place, endOffset }) => {
      const reads = history.readsOf(place)
      if (reads === undefined) return []
      // Real programs commit every 30 s or more, so their output counts too.
      const outputEnd = this.unsent.outputEndOf(place)
      const done = Math.max(outputEnd, ...reads.committedOffsets().values())
      const hasOutput = outputEnd > 0 && !this.unsent.isOutputHidden
      return {
        reads,
        endOffset,
        done: committed.has(place.topic) ? done : reads.next,
        hasOutput,
        outputEnd:
          hasOutput && !committed.has(place.topic) && this.unsent.isDense(place)
            ? outputEnd
            : undefined,
      }
    })
  }

  #lagsBy(seconds: number, allowsBurst = true): boolean {
    const lag = this.progressOf([...this.#writers.values()]).reduce(
      (sum, { endOffset, done }) => sum + endOffset - done,
      0,
    )
    const allowed = this.#states.map(
      ({ feed }) =>
        this.share * feed.rate * seconds + (allowsBurst ? this.#sizeOf(feed, 'window') : 1),
    )
    return lag > allowed.reduce((sum, each) => sum + each, 0)
  }

  /** Whether the records so far are more than so many seconds of work, at the speed that the application has shown. */
  #owesMore(seconds: number): boolean {
    return this.#busyUntilMs > this.#context.world.nowMs + 1_000 * seconds
  }

  /** 0 while the topic is unknown. Asks the cluster again while it is less than `expected`. */
  partitionCountOf(topic: string, expected = 1): number {
    const { caller } = this.#opened.parts
    const count = caller.partitionCountOf(topic)
    if (count < expected) caller.refresh()
    return count
  }

  /**
   * With `holdsBack`, one partition of each topic that has several stays empty until `release`. Called again, each
   * feed goes on from its step.
   */
  prepare(sources: readonly FeedSource[], holdsBack: boolean): void {
    const earlier = [...this.#states]
    const stateOf = ({ feed }: FeedSource): FeedState | undefined => {
      const at = earlier.findIndex((each) => each.feed.topic === feed.topic)
      return at < 0 ? undefined : earlier.splice(at, 1)[0]
    }
    this.#states = sources.map((source) => ({
      made: 0,
      byRate: 0,
      extra: 0,
      ...stateOf(source),
      ...source,
      kinds: kindsOf(source.feed.values),
    }))
    this.#holdsBack = holdsBack
  }

  /**
   * Feeds at the rates until `end`. With `isPaced` they are only a guess, and wait for an application far behind. After
   * `plannedMs` the time is stretched because the application is slow, and they wait whenever it is behind.
   */
  async run(isPaced = false, plannedMs: number = Number.POSITIVE_INFINITY): Promise<void> {
    const { world, waits } = this.#context
    const stretchedMs = world.nowMs + plannedMs
    this.#startMs = world.nowMs
    const tickMs = Math.max(TICK_MS, 1000 / Math.max(...this.#states.map(({ feed }) => feed.rate)))
    let progress = { done: 0, atMs: Number.NEGATIVE_INFINITY }
    while (!this.#isEnded && this.#states.length > 0) {
      this.#makeDue()
      const atMs = world.nowMs
      if (!(await waits.sleep(tickMs))) return
      const partitions = isPaced ? this.partitions : []
      const done = partitions.reduce((sum, each) => sum + each.done, 0)
      if (done > progress.done) progress = { done, atMs }
      // Each step waits for a slow application to work off its lag, so that is kept short.
      const isWorking = atMs - progress.atMs < WORKING_MS && partitions.some((it) => it.hasOutput)
      const seconds = isWorking ? LAG_SECONDS.working : LAG_SECONDS.paced
      const isBusy = atMs - progress.atMs < BUSY_MS && this.#lagsBy(LAG_SECONDS.busy, false)
      const isWaiting =
        (atMs >= stretchedMs && this.isBehind) ||
        (isPaced && (isBusy || this.#lagsBy(seconds) || this.#owesMore(LAG_SECONDS.usual)))
      const share = isWaiting || this.#pauses > 0 ? 0 : isPaced ? this.share : 1
      this.#startMs += (1 - share) * (world.nowMs - atMs)
    }
  }

  /** No record becomes due by its rate until the result is called, once. */
  pause(): () => void {
    this.#pauses += 1
    return () => this.#pauses--
  }

  /** Writes some records of each feed at once; returns how many. */
  burst(purpose: keyof typeof BURSTS): number {
    if (this.#isEnded) return 0
    let count = this.#burst(purpose)
    // A record for the partition that is kept empty gives the application no work.
    while (
      purpose === 'single' &&
      this.#holdsBack &&
      !this.isWriting &&
      count > 0 &&
      count < BURSTS.window.max
    )
      count += this.#burst(purpose) || BURSTS.window.max
    this.#next = undefined
    return count
  }

  /**
   * Writes records until the next one of each feed is of its n-th kind. None is left out, since a refund may need the
   * payment before it.
   */
  feedUpTo(kind: number): void {
    const turn = this.#turns[kind]
    this.#next = turn?.state
    for (const state of this.#isEnded ? [] : this.#states) {
      const { feed, kinds, made } = state
      if (turn && turn.state !== state) continue
      const positions = turn?.positions ?? (kinds[1] && kinds[kind]?.positions)
      if (positions === undefined) continue
      // A record for the partition that is kept empty gives the application no work.
      const isDue = (step: number): boolean => {
        if (!positions.includes((step - 1) % feed.values.length)) return false
        const key = Buffer.from(feedRecord(feed, step, 0).key)
        const partition = partitionOfKey(key, Math.max(1, this.partitionCountOf(feed.topic)))
        return !this.#isHeldBack({ topic: feed.topic, partition })
      }
      let skipped = 0
      while (skipped < QUEUED_MAX && !isDue(made + skipped + 1)) skipped += 1
      state.extra += skipped % QUEUED_MAX
      // The other feeds keep up, and have their record first, since the application may join them.
      for (const other of turn ? this.#states : [])
        if (other !== state) other.extra += 1 + (skipped % QUEUED_MAX)
    }
    this.#makeDue()
  }

  #burst(purpose: keyof typeof BURSTS): number {
    const sizes = this.#states.map((state, at) => {
      if (purpose === 'single' && (this.#next ?? state) !== state) return 0
      const { count } = state.feed
      const most = {
        baseline: Math.floor((count ?? 0) * BASELINE_SHARE),
        single: 1,
        window: 0,
        batches: 0,
        keys: 0,
        backlog: 0,
      }[purpose]
      // Equal counts would not show which of the topics a total counts.
      const least = this.#sizeOf(state.feed, purpose) + (purpose === 'baseline' ? at : 0)
      const { topic } = state.feed
      // Records that another topic's trial would keep waiting need no pattern.
      const hasPatterns = purpose === 'batches' || purpose === 'keys'
      if (hasPatterns && (this.#only ?? topic) !== topic) return 0
      const cycle = purpose === 'keys' ? (keyCycleOf(state.feed) ?? 0) : 0
      const usual = hasPatterns
        ? batchesSize(
            state.feed,
            state.made,
            this.partitionCountOf(topic),
            Math.max(least, cycle),
            this.instances,
          )
        : least
      const size = Math.min(usual, count === undefined ? Infinity : most)
      state.extra += size
      return size
    })
    this.#makeDue()
    return sizes.reduce((sum, each) => sum + each, 0)
  }

  /** After how many records a topic's feed has repeated a key; undefined if a burst repeats none. */
  keyCycleOf(topic: string): number | undefined {
    const state = this.#states.find(({ feed }) => feed.topic === topic)
    return state && keyCycleOf(state.feed)
  }

  /** Writes the remaining records of the last key, so that the first record of the next burst has others of its key. */
  finishKeys(): void {
    if (this.#isEnded) return
    for (const state of this.#states) {
      const { perKey = 1 } = state.feed
      state.extra += (perKey - (state.made % perKey)) % perKey
    }
    this.#makeDue()
  }

  /** Whether two of these records, which were fed lately, have the same key. */
  repeatsKey({ from, to, ...place }: TopicPartition & OffsetRange): boolean {
    const recent = [...(this.#writers.get(partitionName(place))?.recentKeys ?? [])]
    const keys = recent.filter(([offset]) => from <= offset && offset < to).map(([, key]) => key)
    return new Set(keys).size < keys.length
  }

  /** The last record of each feed with its topic, where the logs could show a duplicate of that record. */
  get lastRecords(): (readonly [record: MadeRecord, topic: string])[] {
    const feeds = this.#states.map(({ feed }) => feed)
    return this.#states.flatMap(({ feed: { topic }, last: [record] = [] }) =>
      record && hasDistinctRecords(feeds, topic) ? [[record, topic] as const] : [],
    )
  }

  /** Writes a record again, also after `end`. */
  repeat(record: MadeRecord, topic: string): void {
    this.#queue(topic, this.partitionCountOf(topic), { ...record, kind: 'duplicate' })
    this.#flush()
  }

  release(): void {
    this.#holdsBack = false
    for (const writer of this.#writers.values()) void writer.flush()
  }

  /** The records for the partition that is kept empty are never written. */
  discardHeldBack(): void {
    for (const { place, records } of this.#writers.values())
      if (this.#isHeldBack(place)) records.length = 0
  }

  /** No further records become due. */
  end(): void {
    this.#isEnded = true
    this.release()
  }

  close(): void {
    this.#isEnded = true
    this.#client?.close()
  }

  /** On demand: simulated clients are numbered in order, and scenarios name them by number. */
  get #opened(): HarnessClient {
    this.#client ??= new HarnessClient(this.#context)
    return this.#client
  }

  #isHeldBack({ topic, partition }: TopicPartition): boolean {
    return this.#holdsBack && this.#heldBack.get(topic) === partition
  }

  #makeDue(): void {
    const startMs = this.#startMs
    for (const state of this.#states) {
      const { feed, make, extra } = state
      const { topic, count = Infinity } = feed
      const partitions = this.partitionCountOf(topic)
      if (startMs !== undefined && this.#pauses === 0)
        state.byRate = feedCount(feed, this.#context.world.nowMs - startMs)
      const isWaiting = partitions === 0 || (this.#only ?? topic) !== topic
      const room = isWaiting ? 0 : QUEUED_MAX - this.queued
      const due = Math.min(count, state.byRate + extra, state.made + room)
      while (state.made < due) {
        const n = ++state.made
        if (this.share < 1)
          this.#busyUntilMs =
            Math.max(this.#busyUntilMs, this.#context.world.nowMs) +
            1_000 / (this.share * this.rate)
        const timestamp = this.#opened.parts.doors.clock.timestamp()
        try {
          state.last = make?.(n) ?? feedRecords(feed, n, timestamp)
          for (const made of state.last) this.#queue(topic, partitions, made)
        } catch (error) {
          const why = error instanceof Error ? error.message : String(error)
          this.#unmade ??= `record ${n} of the feed of ${topic} could not be made: ${why}`
        }
      }
    }
    this.#flush()
  }

  #flush(): void {
    for (const writer of this.#writers.values())
      if (!this.#isHeldBack(writer.place)) void writer.flush()
  }

  #queue(topic: string, partitions: number, { key, value, headers, kind }: MadeRecord): void {
    const bytes = Buffer.from(key)
    const place = { topic, partition: partitionOfKey(bytes, partitions) }
    // Not that of the first record, which may be that of all.
    if (partitions > 1 && !this.#heldBack.has(topic))
      this.#heldBack.set(topic, (place.partition + 1) % partitions)
    const name = partitionName(place)
    const writer = this.#writers.get(name) ?? new FeedWriter(this.#context, this.#opened, place)
    this.#writers.set(name, writer)
    const record = {
      key: bytes,
      value: value === null ? null : Buffer.from(value),
      headers: headers.map((each) => ({ key: each.key, value: Buffer.from(each.value) })),
      isAborted: kind === 'aborted',
    }
    writer.records.push(record)
    if (kind === undefined) this.unsent.add(place, record)
  }

  #sizeOf({ rate }: FeedParams, purpose: keyof typeof BURSTS): number {
    const { seconds, min, max } = BURSTS[purpose]
    // It has work enough for a fault to meet.
    if (this.#owesMore(LAG_SECONDS.paced)) return 1
    return Math.min(max, Math.max(min, Math.round(this.share * rate * seconds)))
  }
}
