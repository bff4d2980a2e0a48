// The time of faults for an application of unknown speed: it is stretched until every fault has had its effect.

import type { Plan, PlannedFault } from '@actorlog/chaos/plan'
import { seconds } from '@actorlog/io-interfaces/wording'
import { servesOnly } from '../../facts/accepted.ts'
import { strandsSends, whyMissed } from '../../facts/fault-purpose.ts'
import { longestWithinMs } from '../../facts/progress.ts'
import type { Origin } from '../../tap/events.ts'
import type { ApplicationRunner } from '../runner/runner.ts'
import { TRIES } from './aim.ts'
import { isApplicationFault, nameOf } from './application-faults.ts'
import { awaitSilence } from './awaited-silence.ts'
import { FaultTriggers, type Occurrence } from './fault-triggers.ts'
import type { Fired } from './performers/performer.ts'
import { REJOIN_MS } from './recovery.ts'
import { CALM_MS } from './search.ts'

/** How long a fault that has its turn waits for an application that is starting, besides the time of its last start. */
const START_MS = 20_000
/** A fault that stops all traffic has met that of so long before it. */
const IN_FLIGHT_MS = 500
/** How far the time of a scenario is stretched for delayed faults: for each while the application works, and in all. */
const OVERDUE_MS = { each: 20_000, all: 120_000 }
/** An application that keeps making progress gets up to this many times its time. */
export const EXTENSION = 3

/** What became of one entry of the scenario's `faults`. */
export interface Tally {
  fired: number
  /** Crashes and pauses whose time had come, and whose moment did not. */
  missed?: number
  /** Why no occurrence of a fault of the cluster has met its purpose. */
  ineffective?: string
  error?: string
}

/** A fault of the cluster that has begun. */
export interface InjectedFault {
  /** Whether it has acted yet. A fault that acts as it begins needs none. */
  hasFired?(): boolean
  /** Resolves to how often it has acted. */
  heal(): Promise<number>
}

/** What a schedule needs from its world. */
export interface FaultWorld {
  /** Begins a fault of the cluster. `acted` is called once, when it is in effect, with its target in a few words. */
  inject(
    fault: PlannedFault,
    acted: (text: string) => void,
    broker?: number,
  ): Promise<InjectedFault>
  /** Whether the world performs a fault that would otherwise act on the application. */
  keeps?(fault: PlannedFault): boolean
  /** A fault has acted on the application. */
  fired?(fault: PlannedFault, where: string): void
  /** A fault or another task in the background has failed. */
  failed(error: unknown): void
  /** Reports what faults can wait for besides the application's requests. */
  onOccurrence?(listener: (occurrence: Occurrence, broker?: number) => void): void
}

/** Whose request, or which broker, has made a fault due. */
type Cause = Origin & { readonly broker?: number | undefined; readonly runner?: ApplicationRunner }

/** The position in the scenario's `faults` that a planned fault, such as `F2.3`, comes from. */
export function entryOf(id: string): number {
  return Number.parseInt(id.slice(1), 10) - 1
}

/** How long an application may make no progress after a fault. The verdict on a stuck one takes this long anyway. */
export function patienceOf({ healing }: Plan): number {
  return Math.max(REJOIN_MS, healing.withinMs)
}

/** How long the silence that decides a loss is awaited: for a backlog first, and then for the input's own time. */
export function silenceLimitOf(plan: Plan): number {
  return EXTENSION * patienceOf(plan) + longestWithinMs({ plan })
}

/** The faults of one run. */
export class FaultSchedule {
  /** The entries that this system or this application does not allow. */
  readonly impossible: Set<number> = new Set()
  readonly #runner: ApplicationRunner
  readonly #plan: Plan
  readonly #world: FaultWorld
  readonly #triggers: FaultTriggers
  readonly #tallies = new Map<number, Tally>()
  /** No fault begins any more. */
  readonly #closed = new AbortController()
  /** Those that have begun end. */
  readonly #healed = new AbortController()
  readonly #tasks: Promise<void>[] = []
  /** The entries that have met their purpose once. */
  readonly #effective = new Set<Tally>()
  #overdue = 0
  /** Until when each fault may wait for the application without any event. */
  readonly #repeats = new Set<{ readonly untilMs: number }>()
  #hasStayedSilent = false
  /** When every fault that has begun will have lasted as long as planned. */
  #lastEndMs = 0

  constructor(runner: ApplicationRunner, plan: Plan, world: FaultWorld) {
    this.#runner = runner
    this.#plan = plan
    this.#world = world
    this.#triggers = new FaultTriggers(plan.faults)
    for (const fault of plan.faults) this.#leavesOut(fault)
  }

  /** Whether the world cannot perform the fault, whose tally then has the cause. */
  #leavesOut(fault: PlannedFault): boolean {
    const why = this.#runner.faults.whyImpossible(fault)
    if (why === undefined) return false
    this.tallyOf(entryOf(fault.id)).error = why
    this.impossible.add(entryOf(fault.id))
    return true
  }

  /** Begins each fault when it is due. */
  begin(): void {
    const { world } = this.#runner.context
    const due = (fault: PlannedFault, cause?: Cause): void => {
      if (!this.#closed.signal.aborted) this.#tasks.push(this.#perform(fault, cause))
    }
    this.#triggers.begin(world, due)
    this.#tasks.push(this.#whileOverdue(this.#search(this.#plan.faults, this.#plan.troubleMs)))
    for (const runner of this.#runner.applications.runners)
      runner.context.history.onAim((operation, origin) => {
        for (const name of new Set([undefined, runner.name]))
          for (const fault of this.#triggers.count({ operation, outcome: 'ok' }, name))
            due(fault, { ...origin, runner })
      })
    this.#world.onOccurrence?.((occurrence, broker) => {
      for (const fault of this.#triggers.count(occurrence)) due(fault, { broker })
    })
  }

  /** Instead of `begin`: performs the faults that have this time, once the applications are at work. */
  async performAt(
    atMs: number,
    gapMs: number,
    signal: AbortSignal,
    aimed: (fault: PlannedFault) => PlannedFault | PlannedFault[] = (fault) => fault,
  ): Promise<void> {
    const { context, applications } = this.#runner
    const startMs = Math.max(...applications.runners.map(({ instances }) => instances.startMs))
    await context.waits.until(() => applications.isAtWork, START_MS + startMs, signal)
    if (signal.aborted) return
    const own = this.#faultsAt(atMs).flatMap(aimed)
    const searched = own.filter((fault) => fault.after === undefined)
    const acting = [...own.map((fault) => this.#perform(fault)), this.#search(searched, gapMs)]
    this.#tasks.push(...acting)
    await Promise.all(acting)
    for (const { recovery } of applications.runners) recovery.disturbed()
  }

  /**
   * Waits until the applications have got over the faults of this time. Resolves to the time of the last fault if one
   * of them has not resumed.
   */
  async recoverFrom(atMs: number, signal: AbortSignal): Promise<number | undefined> {
    const { context, applications } = this.#runner
    const { runners } = applications
    const patienceMs = patienceOf(this.#plan)
    const stuck = await Promise.all(runners.map((it) => it.recovery.stuckSince(signal, patienceMs)))
    const sinceMs = stuck.find((each) => each !== undefined)
    if (sinceMs !== undefined || signal.aborted) return sinceMs
    const own = this.#faultsAt(atMs)
    // Without `expect`, only records that have met no fault tell a loss from a filter.
    if (own.some(({ after }) => after !== undefined) && !this.#plan.expect && !this.#plan.totals)
      await context.waits.sleep(CALM_MS, signal)
    // A further fault would put off the answer to whether a record is lost, and blur its cause.
    await awaitSilence(this.#runner, silenceLimitOf(this.#plan), signal)
    return undefined
  }

  /** Whether each fault of this time has acted whenever it was due. */
  hasActedAt(atMs: number): boolean {
    return this.#faultsAt(atMs)
      .map(({ id }) => this.tallyOf(entryOf(id)))
      .every(({ fired, missed }) => fired > 0 && !missed)
  }

  /** How long the faults of this time are planned to last. */
  longestMsAt(atMs: number): number {
    return Math.max(0, ...this.#faultsAt(atMs).map(({ forMs = 0 }) => forMs))
  }

  #faultsAt(atMs: number): readonly PlannedFault[] {
    return this.#plan.faults.filter(({ when }) => 'atMs' in when && when.atMs === atMs)
  }

  /** Waits for the faults that a slow application or machine has delayed. A start may take `startMs`. */
  async awaitOverdue(startMs: number, isDecided: () => boolean): Promise<void> {
    const { context, applications } = this.#runner
    const { world, waits } = context
    const stateOf = (): string =>
      `${applications.isAtWork} ${applications.eventCount} ${this.#repeatUntilMs}`
    const isOverdue = (): boolean =>
      this.#overdue > 0 || this.#triggers.isWaiting || world.nowMs < this.#lastEndMs
    const isOver = (): boolean => isDecided() || !isOverdue()
    const endMs = world.nowMs + OVERDUE_MS.all
    while (!isOver() && world.nowMs < endMs) {
      const state = stateOf()
      const silenceMs = applications.isAtWork ? OVERDUE_MS.each : startMs
      const ms = Math.min(
        endMs - world.nowMs,
        Math.max(silenceMs, this.#repeatUntilMs - world.nowMs),
      )
      if (!(await waits.until(() => isOver() || stateOf() !== state, ms))) return
    }
  }

  tallyOf(entry: number): Tally {
    const tally = this.#tallies.get(entry) ?? { fired: 0 }
    this.#tallies.set(entry, tally)
    return tally
  }

  /** Begins no more faults, gives the active ones at most `ms` to run their course, and heals them. */
  async end(ms: number): Promise<void> {
    this.#closed.abort()
    for (const { faults } of this.#runner.applications.runners) faults.close()
    const cancel = this.#runner.context.world.later(Math.max(0, ms), () => this.#healed.abort())
    await Promise.all(this.#tasks)
    cancel()
  }

  async #search(faults: readonly PlannedFault[], ms: number): Promise<void> {
    if (!this.#runner.policy.searches) return
    await this.#runner.applications.search(
      faults.filter((fault) => this.#runner.faults.whyImpossible(fault) === undefined),
      ms,
      (fault) => this.#firedOf(fault),
    )
  }

  #firedOf(fault: PlannedFault): Fired {
    return (where) => {
      this.tallyOf(entryOf(fault.id)).fired++
      this.#world.fired?.(fault, where)
    }
  }

  async #perform(fault: PlannedFault, cause?: Cause): Promise<void> {
    const tally = this.tallyOf(entryOf(fault.id))
    const fired = this.#firedOf(fault)
    if (this.#leavesOut(fault)) return
    try {
      if (!isApplicationFault(fault) || this.#world.keeps?.(fault))
        await this.#disturbCluster(fault, tally, cause?.broker)
      else if (
        !(await this.#whileOverdue(this.#runner.applications.perform(fault, fired, cause))) &&
        !this.#leavesOut(fault)
      )
        tally.missed = (tally.missed ?? 0) + 1
    } catch (error) {
      tally.error = error instanceof Error ? error.message : String(error)
      // In a simulation nothing fails by accident.
      if (!this.#runner.policy.followsApplication) this.#world.failed(error)
    }
  }

  async #whileOverdue<Result>(beginning: Promise<Result>): Promise<Result> {
    this.#overdue += 1
    try {
      return await beginning
    } finally {
      this.#overdue -= 1
    }
  }

  /** One that met no traffic, as during a start, or missed its purpose is repeated at the next request. */
  async #disturbCluster(fault: PlannedFault, tally: Tally, broker?: number): Promise<void> {
    const { context, policy, applications } = this.#runner
    const { world } = context
    const { when, forMs = Number.POSITIVE_INFINITY } = fault
    const attempt = async (renewUntilMs = 0): Promise<boolean> => {
      const { fired } = tally
      const atMs = await this.#injectAndHeal(fault, tally, renewUntilMs, broker)
      const why = whyMissed(applications.sender, fault, atMs, world.nowMs)
      if (why === undefined) this.#effective.add(tally)
      if (why === undefined || this.#effective.has(tally)) delete tally.ineffective
      else tally.ineffective = why
      const isMet = applications.hadTraffic(
        atMs - IN_FLIGHT_MS,
        Math.min(world.nowMs, atMs + forMs),
      )
      return isMet && tally.fired > fired && tally.ineffective === undefined
    }
    const isRepeatable =
      fault.waitMs === undefined &&
      policy.searches &&
      policy.followsApplication &&
      'atMs' in when &&
      when.atMs + forMs <= this.#plan.troubleMs
    if (!isRepeatable) return void (await attempt())
    const repeated = async (): Promise<void> => {
      if (await attempt()) return
      for (let tries = 1; tries < TRIES && (await this.#nextTraffic()); tries++) {
        const isRenewable = tries === 1 && tally.fired === 0
        if (await attempt(isRenewable ? world.nowMs + OVERDUE_MS.each : 0)) return
      }
    }
    await this.#whileOverdue(repeated())
  }

  async #expecting<Result>(ms: number, work: Promise<Result>): Promise<Result> {
    const wait = { untilMs: this.#runner.context.world.nowMs + ms }
    this.#repeats.add(wait)
    return await work.finally(() => this.#repeats.delete(wait))
  }

  get #repeatUntilMs(): number {
    return Math.max(0, ...[...this.#repeats].map(({ untilMs }) => untilMs))
  }

  /** Resolves to whether the application has sent, fetched or committed again in time. */
  async #nextTraffic(): Promise<boolean> {
    const { context, feeds, applications } = this.#runner
    const { waits } = context
    const history = servesOnly(context.history) ? applications.sender : context.history
    // The feeds may be waiting for a commit.
    if (feeds.isBehind) feeds.burst('window')
    // An application that stayed silent for a whole session is stuck, and need not hold up each further fault.
    const mayRejoin = history.groups.size > 0 && !this.#hasStayedSilent
    const ms = mayRejoin ? REJOIN_MS : START_MS
    const traffic = waits.event<unknown>((done) => history.onAim(done), ms, this.#closed.signal)
    const aim = await this.#expecting(mayRejoin ? ms : 0, traffic)
    this.#hasStayedSilent = aim === undefined
    return aim !== undefined
  }

  /**
   * Resolves to when the fault began, or was last renewed. A fault that has not fired is renewed without a gap until
   * `renewUntilMs`. Injecting it anew would not do: the burst of input that comes with it keeps a slow application from
   * fetching, so a short refusal would fall between two fetches every time.
   */
  async #injectAndHeal(
    fault: PlannedFault,
    tally: Tally,
    renewUntilMs: number,
    broker?: number,
  ): Promise<number> {
    const { context, applications, policy, windows } = this.#runner
    const { world, waits } = context
    const { when, forMs } = fault
    const kind = nameOf(fault)
    const lasting = forMs === undefined ? '' : `, for ${seconds(forMs)}`
    let noted = ''
    const acted = (text: string): void => {
      noted = `${kind}: ${text}${lasting}`
      applications.note({ type: 'fault', kind, text: noted, ...(forMs !== undefined && { forMs }) })
    }
    const { sender } = applications
    const inject = (): Promise<InjectedFault> => this.#world.inject(fault, acted, broker)
    const needsSends = policy.searches && 'atMs' in when && strandsSends(sender, fault)
    const arranging = applications.runners.filter(({ arranged }) => arranged.isWanted)
    for (const { arranged } of arranging) await arranged.arrange(this.#closed.signal)
    const injected = await this.#whileOverdue(
      needsSends ? windows.beforeSends(sender.tap.sends, inject) : inject(),
    )
    let atMs = world.nowMs
    const plannedMs = 'atMs' in when ? this.#plan.troubleMs - when.atMs : 0
    const endMs = world.nowMs + Math.min(forMs ?? plannedMs, plannedMs)
    this.#lastEndMs = Math.max(this.#lastEndMs, endMs)
    for (const each of arranging[0] ? arranging : [this.#runner]) each.windows.widen()
    const isRenewed = (): boolean =>
      injected.hasFired?.() === false && world.nowMs < renewUntilMs && !this.#closed.signal.aborted
    if (forMs === undefined) await waits.sleep(Number.POSITIVE_INFINITY, this.#closed.signal)
    else if (fault.waitMs !== undefined) {
      const hasFired = (): boolean => injected.hasFired?.() !== false
      const leftMs = (await waits.until(hasFired, fault.waitMs, this.#closed.signal)) ? forMs : 0
      applications.faultRenewed(noted, leftMs)
      await waits.sleep(leftMs, this.#healed.signal)
    } else
      while ((await waits.sleep(forMs, this.#healed.signal)) && isRenewed()) {
        atMs = world.nowMs
        applications.faultRenewed(noted, forMs)
      }
    if (waits.isOver) return atMs
    const fired = await injected.heal()
    tally.fired += fired
    return atMs
  }
}
