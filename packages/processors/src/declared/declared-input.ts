// Follows the processors that an input names in `filledBy`, for one partition of that input. It gathers the evidence,
// and `DeclaredTime` decides what follows from it. No timeout moves event time here.
import type { FetchedRecord } from '@actorlog/client'
import { sleep } from '@actorlog/stateful-engine/cluster'
import type { NamedWay } from '@actorlog/stateful-engine/messages'
import type { Input, Task } from '@actorlog/stateful-engine/program'
import { POLL_MS, readGroup } from '../groups/upstream-group.ts'
import { isSameDeclaration } from '../records/declaration.ts'
import type { Origin } from '../records/origin.ts'
import type { ProcessorSettings } from '../settings.ts'
import { DeclaredTime, type StoredDeclared, type TaskTimes } from './declared-time.ts'
import { EarlierStages } from './earlier-stages.ts'
import { Evidence } from './evidence.ts'
import { type CaughtUp, type Frontiers, pendingOf, pendingThrough, type Stage } from './stages.ts'
import { WaitReports } from './wait-reports.ts'

/** Where the records of the writers arrive. */
export interface DeclaredPlace {
  readonly task: Task
  readonly input: Input
  readonly writers: NamedWay
}

/** What the other sources of the task know. */
export interface SourceTimes {
  /** The highest event time of any source. */
  readonly reached: number
  /** The task's watermark. */
  readonly slowest: number
  /** With `keyBy`: the highest time that a partition of the same input has reported. */
  readonly proven: number
  /** With `keyBy`: whether the task's partition was added later, and so gets no reports. */
  readonly isUninformed: boolean
}

type Commits = readonly { readonly stage: Stage; readonly frontiers: Frontiers }[]

const NEVER = Number.NEGATIVE_INFINITY
const LATER = Number.POSITIVE_INFINITY

/** Asks the brokers beside the steps, and changes the time between two of them. */
export class DeclaredInput {
  readonly times: DeclaredTime
  readonly stages: EarlierStages
  /** `times.time` stays here until an earlier stage sends what it has pending. Infinite if nothing is known. */
  limit: number = LATER
  readonly #settings: ProcessorSettings
  readonly #task: Task
  readonly #input: Input
  readonly #reports: WaitReports
  readonly #promises: Evidence<Commits>
  readonly #catchUps: Evidence<{ readonly time: number; readonly chain: readonly CaughtUp[] }>
  #known: TaskTimes = { reached: NEVER, believable: NEVER }
  /** As in `SourceTimes`, from the commits of the processor's other tasks. They are read only where that is needed. */
  readonly #elsewhere = { reached: NEVER, proven: NEVER }
  /** `times.time` when `step` last looked. */
  #steppedTime: number
  #hasMoreToCome = true
  #pauseMs = POLL_MS

  constructor(settings: ProcessorSettings, place: DeclaredPlace, stored: StoredDeclared) {
    const { task, input, writers } = place
    this.#settings = settings
    this.#task = task
    this.#input = input
    this.times = new DeclaredTime(writers, settings.declaration.hasOwnTime, stored)
    this.#steppedTime = this.times.time
    this.#reports = new WaitReports(settings, task.client, settings.windowing !== undefined)
    this.stages = new EarlierStages(settings, task, writers, this.#reports)
    this.#promises = new Evidence(task, input, this.#reports)
    this.#catchUps = new Evidence(task, input, this.#reports)
  }

  /** Whether records may follow although the chain's first topics get none. */
  get isWaiting(): boolean {
    return this.#hasMoreToCome || this.#known.reached > this.times.time
  }

  /** The highest time that this partition has had, without a jump that is not confirmed. */
  reachedWith(streamTime: number): number {
    return Math.max(streamTime, this.times.confirmed(this.#known.believable))
  }

  /** Takes the next record. Doing so again changes nothing. */
  see(raw: FetchedRecord, origin: Origin | undefined, time: number, streamTime: number): void {
    this.times.see(origin, raw.timestampMs, time)
    this.times.followPromises(streamTime, this.#known)
    this.#pauseMs = POLL_MS
  }

  /** Returns whether anything that is stored or passed on has changed. */
  step(streamTime: number, sources: SourceTimes): boolean {
    const { times, isWaiting, limit } = this
    const { idleMs, clockSkewMs, leadMsMax } = this.#settings
    const before = times.time
    const reached = Math.max(sources.reached, this.#elsewhere.reached)
    const now = this.#task.client.doors.clock.timestamp()
    this.#known = { reached, believable: now + Math.min(clockSkewMs, leadMsMax) }
    const commits = this.#promises.take()
    if (commits !== undefined) this.#promised(commits)
    times.followPromises(streamTime, this.#known)
    if (commits !== undefined) this.#pauseMs = times.time > before ? POLL_MS : 1.5 * this.#pauseMs
    const caughtUp = this.#catchUps.take()
    if (caughtUp !== undefined) this.#caughtUp(caughtUp.time, caughtUp.chain, sources.proven)
    if (times.time > this.#steppedTime) this.#reports.moved()
    if (times.time > this.limit) this.limit = LATER
    this.#steppedTime = times.time

    const isBehind = reached > times.time
    if (isBehind && times.time <= sources.slowest)
      this.#reports.backlog(this.#input.topic.name, this.#catchUps.backlogMs)
    const pauseMs = isBehind ? Math.min(this.#pauseMs, idleMs) : idleMs
    this.#promises.ask(pauseMs, () => this.#readWriters(sources.isUninformed))
    if (isBehind) this.#catchUps.ask(0, () => this.#catchUp(reached))
    return times.time > before || this.isWaiting !== isWaiting || this.limit !== limit
  }

  #promised(commits: Commits): void {
    for (const { stage, frontiers } of commits) this.times.promised(stage, frontiers)
    this.#hasMoreToCome = commits.some(
      ({ stage, frontiers }) =>
        frontiers.some((it) => it?.isWaiting) || pendingOf(stage, frontiers)?.kind === 'window',
    )
  }

  #caughtUp(time: number, chain: readonly CaughtUp[], proven: number): void {
    const { times } = this
    const before = times.time
    const pending = pendingThrough(chain)
    const cause = times.caughtUp(time, pending, Math.max(proven, this.#elsewhere.proven))
    this.limit = cause === undefined ? LATER : times.time
    const { frontiers = [] } = chain.find(({ stage }) => stage === cause?.stage) ?? {}
    this.#reports.heldBy(cause, frontiers, time)
    const unknown = times.uncomparable.find((name) => pending.get(name) !== undefined)
    this.#reports.cannotCompare(cause !== undefined && times.time === before ? unknown : undefined)
  }

  async #readWriters(isUninformed: boolean): Promise<Commits | undefined> {
    if (isUninformed || this.limit < LATER) await this.#readOwnGroup(isUninformed)
    const commits = await this.stages.readWriters()
    for (const { stage, frontiers } of commits ?? []) this.times.expect(stage, frontiers)
    return commits
  }

  async #readOwnGroup(isUninformed: boolean): Promise<void> {
    const { name, declaration } = this.#settings
    const { frontiers } = await readGroup(this.#task.client, name, undefined)
    const elsewhere = this.#elsewhere
    for (const [partition, frontier] of frontiers.entries()) {
      if (!frontier?.chain || !isSameDeclaration(frontier.chain.declaration, declaration)) continue
      // A partition that this input lacks has not waited for its writers.
      if (partition < this.#input.topic.partitions)
        elsewhere.proven = Math.max(elsewhere.proven, frontier.time)
      if (isUninformed) elsewhere.reached = Math.max(elsewhere.reached, frontier.chain.reached)
    }
  }

  /** Producers may write the partitions of the chain's first topics `idleTimeout` apart, as for a single processor. */
  async #catchUp(time: number): Promise<{ time: number; chain: CaughtUp[] } | undefined> {
    const { client, signal } = this.#task
    await sleep(client.doors, this.#settings.idleMs)
    signal.throwIfAborted()
    return this.times.time >= time ? undefined : { time, chain: await this.stages.catchUp() }
  }
}
