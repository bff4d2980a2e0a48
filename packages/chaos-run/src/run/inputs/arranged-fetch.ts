// Makes the patterns that a trial needs in the input. The records are stored while the responses to the application's
// fetches are held back, and all responses leave together when the fault is ready.

import { type Batch, hasPattern, type Pattern, type PatternOutcome } from '../../facts/patterns.ts'
import { partitionName } from '../../tap/events.ts'
import type { Delivery } from '../../tap/fetch-gate.ts'
import { committedOf } from '../faults/recovery.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import { fitsBurst } from './burst-patterns.ts'
import type { FedPartition } from './feeds.ts'

/** For earlier records to be fetched, and again for their work, whose end a timer's commit would show too late. */
const DRAIN_MS = 500
/** For records to be stored and fetched: far less than the usual timeouts of a fetch. */
const ROUND_MS = 2_000
/** The response of a further broker would have come within this time. */
const FURTHER_MS = 150

/** The fetches of one application, in one attempt at a time. */
export class ArrangedFetch {
  readonly #runner: ApplicationRunner
  #wanted: readonly Pattern[] = []
  /** The only topic that the attempt is aimed at. */
  #topic: string | undefined
  /** What has left together, for each release of the attempt. */
  #released: (readonly Batch[])[] = []
  /** The patterns that the topics held in this attempt, while the application was fetching. */
  readonly #offered = new Set<Pattern>()
  /** The patterns that the application has got in any attempt. */
  readonly #seen = new Set<string>()
  /** The patterns that the application missed in all attempts of a trial. Later trials skip these patterns. */
  readonly #unfetched = new Set<string>()
  /** The patterns that left together in this attempt, but that the application may have polled one by one. */
  readonly #doubted = new Set<Pattern>()
  /** Defined while responses are held. */
  #resumeInput: (() => void) | undefined

  constructor(runner: ApplicationRunner) {
    this.#runner = runner
  }

  /** Whether the current attempt at a fault needs a pattern that is not ruled out. */
  get isWanted(): boolean {
    return this.#possible.length > 0
  }

  /** What waits for `release`. */
  get batches(): readonly Batch[] {
    return this.#runner.context.history.tap.fetches.held.map((each) => this.#batchOf(each))
  }

  /** The partitions whose records are arranged. An application that is fed nothing may write its own input. */
  get inputs(): readonly FedPartition[] {
    const { partitions, ownPartitions } = this.#runner.feeds
    const all = partitions[0] ? partitions : ownPartitions
    return all.filter(({ reads }) => (this.#topic ?? reads.topic) === reads.topic)
  }

  /** Whether one group has committed in several of the fed topics, so that one poll may have records of them all. */
  get hasSharedGroup(): boolean {
    const topics = new Map<string, Set<string>>()
    for (const { reads } of this.#runner.feeds.partitions)
      for (const group of reads.committedOffsets().keys())
        topics.getOrInsert(group, new Set()).add(reads.topic)
    return topics.values().some(({ size }) => size > 1)
  }

  /** Whether the current attempt needs this pattern, and that is not ruled out. */
  needs(pattern: Pattern): boolean {
    return this.#possible.includes(pattern)
  }

  /** The responses of this attempt do not show that the application had several partitions in one poll. */
  doubtSharedPoll(): void {
    this.#doubted.add('partitions').add('topics')
  }

  /** An attempt begins. */
  want(patterns: readonly Pattern[], topic: string | undefined): void {
    this.#topic = topic
    this.#released = []
    this.#offered.clear()
    this.#doubted.clear()
    const { feeds } = this.#runner
    const repeatsKeys = this.#topics.some((each) => feeds.keyCycleOf(each) !== undefined)
    const applies: Record<Pattern, boolean> = {
      batch: true,
      partitions: true,
      topics: topic === undefined && this.hasSharedGroup,
      key: repeatsKeys,
    }
    this.#wanted = this.inputs[0] ? patterns.filter((it) => applies[it]) : []
  }

  /** The attempt is over. Its faults have hit these instances; undefined stands for all. */
  end(hit: readonly (number | undefined)[], isLast: boolean): Map<Pattern, PatternOutcome> {
    this.#send()
    const isHit = ({ instance }: Batch): boolean =>
      hit.some((each) => (each ?? instance) === (instance ?? each))
    const outcomeOf = (pattern: Pattern): PatternOutcome => {
      if (this.#released.some((batches) => hasPattern(pattern, batches.filter(isHit)))) {
        if (!this.#doubted.has(pattern)) return { state: 'met' }
        const reason = `the application may have polled its two partitions of ${this.#topics.join(' and ')} one by one`
        return isLast ? { state: 'ruled-out', reason } : { state: 'missed' }
      }
      if (isLast && this.#offered.has(pattern) && !this.#seen.has(this.#nameOf(pattern)))
        this.#unfetched.add(this.#nameOf(pattern))
      const reason = this.#whyRuledOut(pattern)
      const hasOnePartition = this.inputs.length <= this.#runner.instances.slots
      return reason === undefined
        ? { state: 'missed' }
        : { state: 'ruled-out', reason, hasOnePartition }
    }
    const outcomes = new Map(this.#wanted.map((pattern) => [pattern, outcomeOf(pattern)]))
    this.#wanted = []
    return outcomes
  }

  /** Resolves when the application is idle, and its next records wait for `release`. */
  async arrange(signal: AbortSignal): Promise<void> {
    if (!this.isWanted || this.#resumeInput) return
    const { applications, context, feeds } = this.#runner
    const { waits, history } = context
    const drainMs = applications.times.workMs(DRAIN_MS)
    const isFetched = ({ reads, endOffset }: FedPartition): boolean => reads.next >= endOffset
    this.#resumeInput = applications.pauseInput()
    if (this.needs('key')) feeds.finishKeys()
    await waits.until(() => applications.isFed && this.inputs.every(isFetched), drainMs, signal)
    await this.#gather(signal, true)
    // A broker answers a waiting fetch at the first new record, so only the next fetch has the whole burst.
    if (!this.#hasAll(this.batches)) {
      if (!this.#hasAll(this.#waiting)) await this.#store(signal)
      history.tap.fetches.release()
      await this.#gather(signal, false)
    }
    await waits.until(
      () => this.#isIdle(drainMs),
      applications.times.workMs(ROUND_MS) + drainMs,
      signal,
    )
  }

  /** A record that is repeated after a crash has its output already, so only a commit shows the end of its work. */
  #isIdle(quietMs: number): boolean {
    const all = this.inputs.map(({ reads }) => reads)
    const lasts = all.flatMap(({ fetches, commits }) => [fetches.at(-1), commits.at(-1)])
    const lastMs = Math.max(...lasts.map((each) => each?.atMs ?? 0))
    const isQuiet = this.#runner.context.world.nowMs - lastMs >= quietMs
    return isQuiet || all.every((reads) => committedOf(reads) >= reads.next)
  }

  /** Stores further records behind those that are held, for the application's next fetch. */
  async addBehind(signal: AbortSignal): Promise<void> {
    if (this.#resumeInput) await this.#store(signal)
  }

  /** Lets the records go in the next turn, by which their fault waits for them. False if none are held. */
  release(): boolean {
    if (this.#resumeInput === undefined) return false
    this.#runner.context.world.later(0, () => this.#send())
    return true
  }

  #send(): void {
    if (this.#resumeInput === undefined) return
    const { batches } = this
    this.#released.push(batches)
    const stored = batches[0] ? [...batches, ...this.#waiting] : []
    for (const pattern of this.#wanted) {
      if (hasPattern(pattern, batches)) this.#seen.add(this.#nameOf(pattern))
      // Nobody can store a pattern in a topic that an application fills.
      if (!this.#isFed || hasPattern(pattern, stored)) this.#offered.add(pattern)
    }
    this.#resumeInput()
    this.#resumeInput = undefined
    this.#runner.context.history.tap.fetches.release()
  }

  /** Holds the responses until they have all records that wait, or no further one is to be expected. */
  async #gather(signal: AbortSignal, isFirst: boolean): Promise<void> {
    const { applications, context } = this.#runner
    const { waits, world, history } = context
    if (this.#resumeInput === undefined) return
    history.tap.fetches.hold(this.#topics)
    if (isFirst) await this.#store(signal)
    const { fetches } = history.tap
    // An application that is blocked, as by a lease after its restart, fetches only when it goes on.
    if (this.#isFed && this.#waiting[0])
      await waits.until(() => fetches.held.length > 0, applications.times.patienceMs, signal)
    let last = { count: 0, atMs: world.nowMs }
    const isComplete = (): boolean => {
      const { held } = fetches
      if (held.length !== last.count) last = { count: held.length, atMs: world.nowMs }
      const isQuiet = world.nowMs - last.atMs >= FURTHER_MS
      if (!held[0] || !(isQuiet || this.#waiting.length === 0)) return false
      return this.#hasAll(this.batches) || (isFirst && this.#hasAll(this.#waiting))
    }
    const isSpent = (): boolean =>
      isFirst && this.#isFed && fetches.held.length > 0 && world.nowMs - last.atMs >= FURTHER_MS
    await waits.until(() => isComplete() || isSpent(), applications.times.workMs(ROUND_MS), signal)
  }

  async #store(signal: AbortSignal): Promise<void> {
    const { applications, context, feeds, instances } = this.#runner
    feeds.instances = Math.max(1, instances.slots)
    applications.giveInput(this.needs('key') ? 'keys' : 'batches')
    await context.waits.until(() => applications.isFed, ROUND_MS, signal)
  }

  /** The records that are stored, and are in no response yet. */
  get #waiting(): Batch[] {
    const { held } = this.#runner.context.history.tap.fetches
    return this.inputs.flatMap(({ reads, endOffset: to }) => {
      const { topic, partition } = reads
      const own = held.filter((each) => partitionName(each) === partitionName(reads))
      const from = Math.max(reads.next, ...own.map((each) => each.to))
      const instance = (own.at(-1) ?? reads.fetches.at(-1))?.instance
      const isShared = this.#runner.instances.slots > 1
      return to > from
        ? this.#batchOf({ topic, partition, from, to, ...(isShared && { instance }) })
        : []
    })
  }

  #batchOf(delivery: Delivery): Batch {
    return { ...delivery, repeatsKey: this.#runner.feeds.repeatsKey(delivery) }
  }

  #hasAll(batches: readonly Batch[]): boolean {
    return this.#possible.every((pattern) => hasPattern(pattern, batches))
  }

  get #possible(): readonly Pattern[] {
    return this.#wanted.filter((pattern) => this.#whyRuledOut(pattern) === undefined)
  }

  get #topics(): string[] {
    return [...new Set(this.inputs.map(({ reads }) => reads.topic))]
  }

  /** Otherwise the records come from an application, at its own pace. */
  get #isFed(): boolean {
    return this.#topics.every((topic) => this.#runner.feeds.topics.includes(topic))
  }

  #nameOf(pattern: Pattern): string {
    return `${pattern} ${this.#topic}`
  }

  /** A clause, if the application or its topics do not allow the pattern. */
  #whyRuledOut(pattern: Pattern): string | undefined {
    const { feeds, instances, requests, context } = this.#runner
    const [topics, count] = [this.#topics.join(' and '), this.inputs.length]
    if (pattern === 'partitions' && count === 1) {
      const { length } = context.history.reads.filter(({ topic }) => topic === topics)
      return length === 1
        ? `the application reads one partition of ${topics}`
        : `all records of ${topics} go to one partition`
    }
    if (pattern === 'partitions' && count <= instances.slots)
      return `each instance reads one partition of ${topics}`
    if (this.#isFed && !feeds.canBurst && !requests.isUsed) return 'the feed has a count'
    const cycle = Math.max(...this.#topics.map((each) => feeds.keyCycleOf(each) ?? 0))
    if (pattern === 'key' && !fitsBurst(cycle, this.#runner.applications.times.spanMs))
      return `the keys of ${topics} are too many for the time that one record takes`
    return this.#unfetched.has(this.#nameOf(pattern))
      ? `the application never fetched such records of ${topics} at once`
      : undefined
  }
}
