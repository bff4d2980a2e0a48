// Follows one total through a run. It is compared with its inputs after each fault, while no input comes, so that
// a loss at one fault and a double at another cannot cancel out.

import type { TotalPlan } from '../../plan/application.ts'
import type { Plan } from '../../plan/plan.ts'
import { whyNoGrowth } from '../checks/unjudgeable.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import {
  type Addend,
  addendsOf,
  amountOf,
  type Balance,
  balanceOf,
  deadLettersOf,
  fieldsOf,
  hasRelayedWork,
  type Measure,
  measuresOf,
  measureText,
  numberText,
  shownAmong,
  sumOf,
  type TotalMismatch,
  withSetAside,
} from '../facts/totals.ts'
import type { RunWorld } from './application-world.ts'
import { NO_TABLE } from './baseline.ts'
import type { ApplicationRunner } from './runner.ts'

/** Between two reads: the first, which confirms a match, and later ones. */
const GAP_MS = { first: 150, later: 400 }
/** How long a total must stand still before it counts. */
const STEADY_MS = {
  /** A batch may be waiting for more input. */
  burst: 4_000,
  /** Longer than the usual interval of automatic commits. */
  committed: 6_000,
  doubled: 1_000,
  /** Nothing more is going to come of the first inputs. */
  unfit: 8_000,
}
/** A total that keeps changing without input gets this many times `heal.within`. */
const EXTENSION = 3

/** The evidence of each application, with the logs as they are now. */
export type Look = () => Promise<readonly ApplicationEvidence[]>

/** A value of the total, and the inputs that it has or that can no longer change it. */
interface Known {
  readonly value: number
  readonly inputs: ReadonlySet<string>
}

/** What a total adds up, and when it was last right. Dead letters before `knownMs` are accounted for. */
interface Fit {
  readonly measure: Measure
  known: Known
  knownMs: number
  rightMs: number
}

interface Reading {
  readonly value: number
  readonly addends: readonly Addend[]
  readonly wholes: readonly ApplicationEvidence[]
  /** For how long the value and the inputs have been the same; 0 at their first read. */
  readonly steadyMs: number
}

/** The fault after which a total is compared. */
export interface Occasion {
  readonly step: string | undefined
  readonly application: string | undefined
  /** The applications have been stopped, so the total cannot change any more. */
  readonly isFinal?: boolean
}

/** One total of a run. */
export class Total {
  readonly mismatches: TotalMismatch[] = []
  /** The inputs that it may have or not, each with the time at which that was first so. */
  readonly unknown: Map<string, number> = new Map()
  readonly #total: TotalPlan
  readonly #name: string
  readonly #world: RunWorld
  readonly #runner: ApplicationRunner
  /** Before the start, and before the first feed: an application may fill or empty its tables when it starts. */
  #starts: Known[] = []
  #fit: Fit | undefined

  constructor(world: RunWorld, runner: ApplicationRunner, total: TotalPlan, at: number) {
    this.#world = world
    this.#runner = runner
    this.#total = total
    this.#name = at === 0 ? 'the total' : `total ${at + 1}`
  }

  /** `the total is the count of orders`; undefined until the run without faults has shown that. */
  get text(): string | undefined {
    return this.#fit && `${this.#name} is ${measureText(this.#fit.measure)}`
  }

  /** Whether the run without faults has shown that the records of this topic change the total. */
  follows(topic: string): boolean {
    return this.#fit?.measure.factors.get(topic) !== 0
  }

  /** Reads a value from which the inputs after the present ones may count. */
  async markStart(): Promise<void> {
    const { accepted, unknown } = this.#runner.context.history.http
    const inputs = new Set([...accepted, ...unknown].map(({ id }) => id))
    const value = await this.#read()
    if (typeof value === 'number') this.#starts = [{ value, inputs }, ...this.#starts]
  }

  /** For a total that was found by the first inputs: reads a value that has all of them, from which later ones count. */
  async markFound(look: Look, plan: Plan): Promise<void> {
    await this.#watch(look, plan, ({ value, addends, steadyMs }) => {
      if (steadyMs < STEADY_MS.doubled) return undefined
      this.#starts = [{ value, inputs: new Set(addends.map(({ name }) => name)) }]
      return this.#starts
    })
  }

  /** After the first inputs: finds what the total adds up. Resolves to the reasons if nothing fits. */
  async fit(look: Look, plan: Plan): Promise<readonly string[] | undefined> {
    let hasBurst = false
    const end = await this.#watch(look, plan, (reading): readonly string[] | undefined => {
      const { value, addends, steadyMs, wholes } = reading
      const [start] = this.#starts
      const types = steadyMs < STEADY_MS.committed ? ['complete'] : ['complete', 'committed']
      for (const known of steadyMs > 0 ? this.#starts : []) {
        const own = this.#since(known, reading, 0)
        const fits = (each: Measure): boolean =>
          types.includes(balanceOf(each, own, value - known.value, value).type)
        const measure = value !== known.value && measuresOf(own, this.#total.of).find(fits)
        if (!measure) continue
        this.#fit = { measure, known, rightMs: this.#world.nowMs, knownMs: 0 }
        return []
      }
      const change = value - (start?.value ?? value)
      if (change === 0 && !hasBurst && steadyMs >= STEADY_MS.burst)
        hasBurst = this.#runner.feeds.burst('backlog') >= 0
      if (steadyMs < STEADY_MS.unfit || !wholes[0]) return undefined
      if (change === 0) return whyNoGrowth(wholes[0], this.#name)
      const own = addends.filter(({ name }) => !start?.inputs.has(name))
      const factors = new Map(own.map(({ source }) => [source, 1]))
      const sums = fieldsOf(own).map(
        (of) => `${of} ${numberText(sumOf(own.map((each) => amountOf({ of, factors }, each))))}`,
      )
      return [
        `without any fault, ${this.#name} changed by ${numberText(change)}, which fits neither the count of the inputs nor the sum of a field (${sums.join(', ')})`,
        '  if the application rejects or subtracts some inputs, feed it only ones that it adds; if not, it loses updates',
      ]
    })
    return this.#fit ? undefined : [end].flat()
  }

  /** Waits until the total is right, or until it is certain that it is not. */
  async compare(look: Look, plan: Plan, occasion: Occasion): Promise<void> {
    const fit = this.#fit
    if (fit === undefined) return
    const { measure, known, knownMs, rightMs } = fit
    const { step, application, isFinal } = occasion
    const end = await this.#watch(look, plan, (reading) => {
      const own = this.#since(known, reading, knownMs)
      const balance = balanceOf(measure, own, reading.value - known.value, known.value)
      const neededMs = isFinal ? 0 : this.#steadyMsFor(balance, own, plan)
      return reading.steadyMs >= neededMs ? { ...reading, own, balance } : undefined
    })
    const about = { total: this.#name, application }
    if (typeof end === 'string')
      return void this.mismatches.push({ ...about, type: 'unknown', reason: end })
    const { value, own, balance, wholes } = end
    fit.known = this.#knownAfter(fit, own, end, plan.healing.withinMs)
    fit.rightMs = fit.knownMs = this.#world.nowMs
    if (!('difference' in balance)) return
    const { difference } = balance
    if (balance.type === 'pending' || (balance.type === 'lost' && hasRelayedWork(wholes))) {
      const reason = `${this.#name} was off by ${numberText(difference)}${step ? ` after the step ${step}` : ''}, while inputs were not committed and might yet have come`
      return void this.mismatches.push({ ...about, type: 'unknown', reason })
    }
    const sizes = own.map((it) => Math.abs(amountOf(measure, it))).filter(Boolean)
    if (sizes[0] && sizes.every((size) => Math.abs(difference) < size / 2)) {
      const reason = `${this.#name} was off by ${numberText(difference)}, which is less than any input; if it is a floating-point number, feed whole amounts or sum an exact column`
      return void this.mismatches.push({ ...about, type: 'unknown', reason })
    }
    const alike = own.filter(
      (it) => numberText(Math.abs(amountOf(measure, it))) === numberText(Math.abs(difference)),
    )
    const [input] = alike.length === 1 ? alike : []
    const isDoubled = input ? amountOf(measure, input) * difference > 0 : balance.type === 'doubled'
    const isSkipped = ({ located, state }: Addend): boolean =>
      located !== undefined &&
      state === 'due' &&
      !wholes.some(({ history }) => history.readsOf(located)?.wasFetched(located.record.offset))
    this.mismatches.push({
      unfetched: own.filter(isSkipped).length,
      ...{ ...about, type: isDoubled ? 'doubled' : 'lost', measure: measureText(measure), step },
      ...{ sinceMs: rightMs, atMs: fit.rightMs, value, difference, input: input?.located },
    })
  }

  /** The inputs that a known value does not account for. */
  #since(known: Known, { addends, wholes }: Reading, knownMs: number): Addend[] {
    const own = addends
      .filter(({ name }) => !known.inputs.has(name))
      .map((each): Addend => (this.unknown.has(each.name) ? { ...each, state: 'unknown' } : each))
    return withSetAside(own, deadLettersOf(wholes, knownMs))
  }

  /** An input of unknown fate may still be on its way, as through an outbox, so it stays open for `withinMs`. */
  #knownAfter(
    { measure, known }: Fit,
    own: readonly Addend[],
    { value, balance }: { readonly value: number; readonly balance: Balance },
    withinMs: number,
  ): Known {
    const { nowMs } = this.#world
    const unknown = own.filter(({ state }) => state === 'unknown')
    for (const { name } of unknown) this.unknown.set(name, this.unknown.get(name) ?? nowMs)
    const added = own.filter(
      ({ state }) => state === 'due' || (state === 'uncommitted' && balance.type !== 'committed'),
    )
    const sure = known.value + sumOf(added.map((each) => amountOf(measure, each)))
    const shown = 'difference' in balance ? [] : shownAmong(measure, unknown, value - sure)
    const old = unknown.filter(({ name }) => nowMs - (this.unknown.get(name) ?? 0) > withinMs)
    const isTold = shown !== undefined || old.length === unknown.length
    const closed = isTold ? [...added, ...(shown ?? []), ...old] : added
    return {
      value: isTold ? value : sure,
      inputs: new Set([...known.inputs, ...closed.map(({ name }) => name)]),
    }
  }

  #steadyMsFor({ type }: Balance, own: readonly Addend[], plan: Plan): number {
    if (type === 'complete') return 1
    if (type === 'committed') return STEADY_MS.committed
    const measure = this.#fit?.measure
    const signs = new Set(
      own.map((each) => measure && Math.sign(amountOf(measure, each))).filter(Boolean),
    )
    if (type === 'doubled' && signs.size === 1) return STEADY_MS.doubled
    // A retry, or a job that updates the total, may have a long timer.
    return plan.healing.withinMs
  }

  /** Reads the total, without further input, until `decide` has a result; a text is the reason why there is none. */
  async #watch<Result extends object>(
    look: Look,
    plan: Plan,
    decide: (reading: Reading) => Result | undefined,
  ): Promise<Result | string> {
    const [world, { applications, context }] = [this.#world, this.#runner]
    const resume = applications.pauseInput()
    const endMs = world.nowMs + EXTENSION * Math.max(plan.healing.withinMs, STEADY_MS.unfit)
    const isSent = (): boolean =>
      applications.runners.every(
        ({ feeds, requests }) => !feeds.isWriting && requests.inFlight === 0,
      )
    let [last, gapMs] = [{ state: '', sinceMs: 0 }, GAP_MS.first]
    try {
      do {
        await context.waits.until(isSent, endMs - world.nowMs)
        const wholes = await look()
        const value = await this.#read()
        if (typeof value === 'string') return value
        const addends = addendsOf(wholes)
        const state = `${value} ${addends.length}`
        if (state !== last.state) last = { state, sinceMs: world.nowMs }
        const result = decide({ value, addends, wholes, steadyMs: world.nowMs - last.sinceMs })
        if (result !== undefined) return result
        gapMs = world.nowMs - last.sinceMs > GAP_MS.later ? GAP_MS.later : GAP_MS.first
      } while (world.nowMs < endMs && (await context.waits.sleep(gapMs)))
      return `${this.#name} kept changing while there was no input`
    } catch (error) {
      world.signal.throwIfAborted()
      return `${this.#name} was not compared: ${error instanceof Error ? error.message : error}`
    } finally {
      resume()
    }
  }

  /** A table that does not exist yet counts as 0. */
  async #read(): Promise<number | string> {
    const value = (await this.#world.readTotal?.(this.#total)) ?? 'no command can be run here'
    const isEarly = this.#fit === undefined && this.#starts.length < 2
    return typeof value === 'string' && isEarly && NO_TABLE.test(value) ? 0 : value
  }
}
