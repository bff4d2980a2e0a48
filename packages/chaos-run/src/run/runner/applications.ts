// The applications of a run together: which of them a fault acts on, and that only one is disturbed at a time.

import { faultKind, isServiceFault } from '@actorlog/chaos/faults'
import type { Plan, PlannedFault } from '@actorlog/chaos/plan'
import { servesOnly } from '../../facts/accepted.ts'
import { judgedTopics } from '../../facts/backlog.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import { weakSends } from '../../facts/fault-purpose.ts'
import type { ApplicationHistory } from '../../tap/application-history.ts'
import type { Origin, RunEvent } from '../../tap/events.ts'
import type { FinalLogs } from '../../tap/final-logs.ts'
import { actionOf, nameOf, performerOf } from '../faults/application-faults.ts'
import type { Fired } from '../faults/performers/performer.ts'
import { search } from '../faults/search.ts'
import type { FeedSource } from '../inputs/feeds.ts'
import { InputTimes } from '../inputs/input-times.ts'
import type { ProcessExit } from './application-world.ts'
import type { ApplicationRunner } from './runner.ts'
import type { Waits } from './waits.ts'

/** How long one application is awaited for the sake of the others: it may have no input, and never get to work. */
const OTHERS_MS = 20_000
/** A consumer names its group sooner after it has connected. */
const CONNECTED_MS = 10_000
/** As many as a feed has in a burst. */
const REQUESTS_BURST = 20
/** Leaves a sixth of the input. */
const THROTTLE_MS = { running: 150, paused: 750 }

/** Those of one run. Most runs have one, which never waits for its turn. */
export class Applications {
  /** Each runner adds itself. */
  readonly runners: ApplicationRunner[] = []
  readonly times: InputTimes = new InputTimes()
  /** They have gone on working for the whole of a wait for silence, so no further such wait is made. */
  isNeverSilent = false
  readonly #told: ((event: RunEvent) => void) | undefined
  /** Who is being disturbed, and who waits for that, in order. */
  readonly #turns = new Set<{ readonly runner: ApplicationRunner }>()
  /** By the name of a kind, how many faults have had their application chosen. */
  readonly #chosen = new Map<string, number>()
  /** The inputs a second that the applications get at most: for now, and in the whole run. */
  #rate = Number.POSITIVE_INFINITY
  #rateMax = Number.POSITIVE_INFINITY

  constructor(told: ((event: RunEvent) => void) | undefined) {
    this.#told = told
  }

  /** How they ended by themselves: one has failed for good, or all have ended. */
  get exit(): ProcessExit | undefined {
    const exits = this.runners.map(({ instances }) => instances.exit)
    return exits.find((each) => each?.isFailure) ?? (exits.every(Boolean) ? exits[0] : undefined)
  }

  get isAtWork(): boolean {
    return this.#running.every(({ instances }) => instances.isAtWork)
  }

  /** The feeds have written all records that are due. */
  get isFed(): boolean {
    return this.runners.every(({ feeds }) => feeds.queued === 0)
  }

  /** No request waits for its response, and the input of each application is known to be finished. */
  get hasFinishedInput(): boolean {
    return this.runners.every(
      ({ feeds, requests }) =>
        requests.inFlight === 0 &&
        !feeds.isWriting &&
        feeds.partitions.every(({ done, endOffset }) => done >= endOffset),
    )
  }

  /** Whether each feed has reached its `count`, and the applications have finished all that input. */
  get isOutOfInput(): boolean {
    const fed = this.runners.filter(({ feeds }) => feeds.topics.length > 0)
    const isUsedUp = fed.length > 0 && fed.every(({ feeds }) => feeds.isUsedUp)
    return (
      isUsedUp && !this.runners.some(({ requests }) => requests.isUsed) && this.hasFinishedInput
    )
  }

  /** The kinds of records in the feeds. One input is a record of each feed, so the n-th kinds of all are one. */
  get kindNames(): readonly string[] {
    const all = this.runners.flatMap(({ feeds }) => feeds.kinds).filter((kinds) => kinds[1])
    const length = Math.max(0, ...all.map((kinds) => kinds.length))
    return Array.from({ length }, (_, at) => all.flatMap((it) => it[at]?.name ?? []).join(' and '))
  }

  /** The most values that a feed has of its n-th kind. */
  valueCountOf(kind = 0): number {
    const all = this.runners.flatMap(({ feeds }) => feeds.kinds)
    return Math.max(1, ...all.map((kinds) => kinds[kind]?.positions.length ?? 0))
  }

  get eventCount(): number {
    return this.#histories.reduce((sum, { events }) => sum + events.length, 0)
  }

  /** Whose sends a fault of a leader is aimed at: the first with sends that it can lose, or else the last to send. */
  get sender(): ApplicationHistory {
    const lastMs = ({ sends }: ApplicationHistory): number => sends.all.at(-1)?.atMs ?? 0
    return (
      this.#histories.find((each) => weakSends(each).length > 0) ??
      this.#histories.reduce((last, each) => (lastMs(each) > lastMs(last) ? each : last))
    )
  }

  /** Whether each has sent or received records in this time. */
  hadTraffic(fromMs: number, toMs: number): boolean {
    return this.#running.every(({ context }) => {
      const { fetched, sent } = context.history.activity.between(fromMs, toMs)
      return fetched + sent > 0 || servesOnly(context.history)
    })
  }

  /** No input becomes due by its rate until the result is called, once. */
  pauseInput(): () => void {
    const resumes = this.runners.flatMap(({ feeds, requests }) => [feeds.pause(), requests.pause()])
    return () => {
      for (const resume of resumes) resume()
    }
  }

  /**
   * Until the run is over, slows the input down while an application is behind the one before it, whose feed or
   * requests do not see that. The input does not stop, since each fault must meet the first application at work.
   */
  async throttleInput(waits: Waits): Promise<void> {
    while (await waits.sleep(THROTTLE_MS.running)) {
      if (!this.runners.some(({ feeds }) => feeds.isBehindOthers)) continue
      const resume = this.pauseInput()
      await waits.sleep(THROTTLE_MS.paused)
      resume()
    }
  }

  /** From now on, the applications get no more than so many inputs a second. */
  limitInput(rate: number): void {
    this.#rateMax = rate
    this.#setRate(rate)
  }

  /** Slows the input down to the rate that the applications have shown. Without a rate, it speeds up again by half. */
  paceInput(rate: number | undefined): void {
    this.#setRate(Math.min(this.#rateMax, rate ?? 1.5 * this.#rate))
  }

  #setRate(rate: number): void {
    const sources = this.runners.flatMap(({ feeds, requests }) => [feeds, requests])
    const share = Math.min(1, rate / sources.reduce((sum, each) => sum + each.rate, 0))
    this.#rate = rate
    for (const each of sources) each.share = share
  }

  /** Each workload makes one input at once, or a burst of them. */
  giveInput(size: 'single' | 'window' | 'batches' | 'keys'): void {
    const { feeds, requests } = this.runners[0] ?? {}
    feeds?.burst(size)
    requests?.burst(size === 'single' ? 1 : Math.ceil(requests.share * REQUESTS_BURST))
  }

  /** Records an event of the whole run, and shows it once. */
  note(event: RunEvent): void {
    for (const history of this.#histories) history.note(event)
    this.#told?.(event)
  }

  faultRenewed(text: string, ms: number): void {
    for (const history of this.#histories) history.faultRenewed(text, ms)
  }

  /** Rejects if a process cannot be started. */
  async start(): Promise<void> {
    for (const { instances } of this.runners) await instances.start()
  }

  /** Waits at most `ms` until all are ready for the records of these topics. False if one is not going to be. */
  async awaitTraffic(fed: readonly string[], ms: number): Promise<boolean> {
    const ready = async (runner: ApplicationRunner): Promise<boolean> => {
      if (this.runners.length === 1) return await runner.awaitTraffic(fed, ms)
      // Only its requests show which topics are its own.
      const { history, waits, world } = runner.context
      const isRead = (): boolean => fed.every((topic) => this.readerOf(topic))
      if (runner.requests.isUsed) {
        // It may only write an outbox, whose records another application sends.
        const isAnySending = (): boolean => this.#histories.some((it) => it.sends.counts.sent > 0)
        await waits.until(() => isAnySending() || !!history.reads[0] || !!this.exit, ms)
        if (servesOnly(history) && history.groups.size + history.reads.length === 0) return true
      }
      // The relay of an outbox has nothing to send before the feed begins, and may not even connect.
      const [first] = this.runners
      // The battery names no topics yet: it is going to feed those that the first application reads.
      const awaitsFeed = (): boolean =>
        fed.length > 0
          ? isRead()
          : first !== runner && !first?.requests.isUsed && !!this.#histories[0]?.reads[0]
      const mayRelay = (): boolean =>
        awaitsFeed() && history.groups.size === 0 && runner.services.hasCalls
      const isIdleRelay = (): boolean =>
        mayRelay() && world.nowMs - (history.connectedAtMs ?? world.nowMs) > CONNECTED_MS
      if (await runner.awaitTraffic([], ms, isIdleRelay)) {
        await waits.until(() => isRead() || this.exit !== undefined, Math.min(ms, OTHERS_MS))
        await runner.awaitTraffic([...new Set(history.reads.map(({ topic }) => topic))], 0)
      }
      return history.counts.requests > 0 || mayRelay()
    }
    return (await Promise.all(this.runners.map(ready))).every(Boolean) && this.exit === undefined
  }

  /** Gives each feed to the first application that reads its topic. */
  prepareFeeds(sources: readonly FeedSource[], faults: readonly PlannedFault[]): void {
    for (const runner of this.runners)
      runner.prepareFeeds(
        sources.filter(({ feed }) => (this.readerOf(feed.topic) ?? this.runners[0]) === runner),
        faults.filter((fault) => mayHit(fault, runner)),
      )
  }

  /** The topics whose logs the checks need. */
  topicsOf(plan: Plan): ReadonlySet<string> {
    return new Set(this.#histories.flatMap((history) => [...judgedTopics(plan, history)]))
  }

  /** For each, in their order: the plan of the whole run with its own history. */
  wholesOf(
    plan: Plan,
    logs: FinalLogs,
    endOf: (runner: ApplicationRunner) => number,
  ): ApplicationEvidence[] {
    for (const { feeds } of this.runners) feeds.recordInput()
    return this.runners.map((runner) => {
      const [{ history }, { policy }] = [runner.context, runner]
      const others = this.#histories.filter((each) => each !== history)
      return { plan, history, others, logs, endMs: endOf(runner), policy }
    })
  }

  /** Performs a fault on the application that it names, whose request has made it due, or whose turn it is. */
  async perform(
    fault: PlannedFault,
    fired: Fired,
    cause?: Origin & { readonly runner?: ApplicationRunner },
  ): Promise<boolean> {
    const performer = performerOf(fault)
    if (performer === undefined) throw new Error(`${nameOf(fault)} does not act on an application`)
    const acts = this.#targetsOf(fault, cause?.runner).map((runner) => {
      const act = (): Promise<boolean> => performer.perform(runner, fault, fired, cause)
      return performer.endsWork ? this.inTurn(runner, act, runner.faults.closed) : act()
    })
    return (await Promise.all(acts)).some(Boolean)
  }

  /** Each searches with the faults that may hit it, and the tries take turns. */
  async search(
    faults: readonly PlannedFault[],
    ms: number,
    firedOf: (fault: PlannedFault) => Fired,
  ): Promise<void> {
    const ownOf = (runner: ApplicationRunner): readonly PlannedFault[] =>
      faults.filter(
        (fault) => actionOf(fault) === undefined || this.#candidatesOf(fault).includes(runner),
      )
    await Promise.all(this.runners.map((runner) => search(runner, ownOf(runner), ms, firedOf)))
  }

  /** Calls `disturb` when the others are done and at work again; resolves to undefined if the signal aborts first. */
  async inTurn<Result>(
    runner: ApplicationRunner,
    disturb: () => Promise<Result>,
    signal: AbortSignal,
  ): Promise<Result | undefined> {
    const { waits } = runner.context
    const earlier = [...this.#turns].filter((each) => each.runner !== runner)
    const isFirst = (): boolean => !earlier.some((each) => this.#turns.has(each))
    const areAtWork = (): boolean =>
      this.#running.every((each) => each === runner || each.instances.isAtWork)
    const turn = { runner }
    this.#turns.add(turn)
    try {
      // A fault that a request has made due acts within that request, if it can.
      if (!isFirst() || !areAtWork()) {
        await waits.until(isFirst, undefined, signal)
        await waits.until(areAtWork, OTHERS_MS, signal)
        if (signal.aborted || waits.isOver) return undefined
      }
      return await disturb()
    } finally {
      this.#turns.delete(turn)
    }
  }

  get #histories(): readonly ApplicationHistory[] {
    return this.runners.map(({ context }) => context.history)
  }

  /** One that has finished its work is left out while others go on. */
  get #running(): readonly ApplicationRunner[] {
    return preferring(this.runners, ({ instances }) => instances.exit === undefined)
  }

  /** The first that reads a topic. */
  readerOf(topic: string): ApplicationRunner | undefined {
    return this.runners.find(({ context }) =>
      context.history.reads.some((it) => it.topic === topic),
    )
  }

  #targetsOf(fault: PlannedFault, cause?: ApplicationRunner): readonly ApplicationRunner[] {
    const candidates = this.#candidatesOf(fault)
    const name = nameOf(fault)
    if (performerOf(fault)?.hitsAll?.(fault)) return candidates
    if (cause !== undefined) return [cause]
    if (candidates.length === 1) return candidates
    const turn = this.#chosen.get(name) ?? 0
    this.#chosen.set(name, turn + 1)
    return candidates.filter((_, at) => at === turn % candidates.length)
  }

  #candidatesOf(fault: PlannedFault): readonly ApplicationRunner[] {
    if (fault.params['application'] !== undefined)
      return this.runners.filter((it) => mayHit(fault, it))
    return preferring(this.#running, (runner) => performerOf(fault)?.suits?.(runner, fault) ?? true)
  }
}

function mayHit({ params }: PlannedFault, { name }: ApplicationRunner): boolean {
  return (params['application'] ?? name) === name
}

/** Whether a fault acts on the calls to a service. */
export function isOfService({ kind }: Pick<PlannedFault, 'kind'>): boolean {
  const found = faultKind(kind)
  return found !== undefined && isServiceFault(found)
}

/** Those that pass the test; all, if none does. */
function preferring<Item>(items: readonly Item[], test: (item: Item) => boolean): readonly Item[] {
  return items.some(test) ? items.filter(test) : items
}
