// Reads one total through a run, for the ledger. It is read after each fault, while no input comes, so that a loss at
// one fault and a double at another cannot cancel out.

import type { Plan, TablePlan, TotalPlan } from '@actorlog/chaos/plan'
import type { Known, Occasion, Reading, TotalAccount } from '../../checks/ledger/total-fates.ts'
import { constantAccount, openAccount, withReading } from '../../checks/ledger/total-fates.ts'
import { unreadText } from '../../checks/total-wrong.ts'
import { whyUnfitTotal } from '../../checks/unjudgeable.ts'
import type { ApplicationEvidence } from '../../facts/evidence.ts'
import type { FoundSum } from '../../facts/run-plan.ts'
import type { Unread } from '../../facts/totals.ts'
import { addendsOf, totalName } from '../../facts/totals.ts'
import { NO_TABLE } from '../phases/baseline.ts'
import type { RunWorld } from '../runner/application-world.ts'
import type { ApplicationRunner } from '../runner/runner.ts'

/** Between two reads: the first, which confirms a match, and later ones. */
const GAP_MS = { first: 150, later: 400 }
/** Without any change for so long: a batch may be waiting for more input; and nothing more is going to come. */
const QUIET_MS = { burst: 4_000, end: 8_000 }
/** A total that keeps changing without input gets this many times `heal.within`. */
const EXTENSION = 3

/** The evidence of each application, with the logs as they are now. */
export type Look = () => Promise<readonly ApplicationEvidence[]>

/** One total of a run. */
export class Total {
  /** Undefined until the run without faults has shown what it adds up. */
  account: TotalAccount | undefined
  readonly #total: TotalPlan
  readonly name: string
  readonly #world: RunWorld
  readonly #runner: ApplicationRunner
  /** Before the start, and before the first feed: an application may fill or empty its tables when it starts. */
  #starts: Known[]
  readonly #found: FoundSum | undefined
  readonly #quietMs: typeof QUIET_MS

  /** `found.quietMs` is how long its application may stand still amid its work. */
  constructor(
    world: RunWorld,
    runner: ApplicationRunner,
    total: TotalPlan,
    at: number,
    found?: FoundSum & { readonly quietMs: number },
  ) {
    this.#found = found
    this.#quietMs = found ? { burst: found.quietMs, end: 2 * found.quietMs } : QUIET_MS
    this.#starts = found ? [found.start] : []
    this.#world = world
    this.#runner = runner
    this.#total = total
    this.name = totalName(at)
  }

  /** Where it was found, if the user has not named it. */
  get table(): TablePlan | undefined {
    return this.#total.table
  }

  /** An input has been lost or added twice. */
  get isWrong(): boolean {
    return this.account?.rows.some(({ fate }) => fate === 'lost' || fate === 'doubled') === true
  }

  /** Reads a value from which the inputs after the present ones may count. */
  async markStart(): Promise<void> {
    const { accepted, unknown } = this.#runner.context.history.http
    const inputs = new Set([...accepted, ...unknown].map(({ id }) => id))
    const value = await this.#read()
    if (typeof value === 'number') this.#starts = [{ value, inputs }, ...this.#starts]
  }

  /** After the first inputs: finds what the total adds up. Resolves to the reasons if nothing fits. */
  async fit(look: Look, plan: Plan): Promise<readonly string[] | undefined> {
    const title = this.#found?.title ?? this.name
    let hasBurst = false
    const end = await this.#watch(look, plan, (reading): readonly string[] | undefined => {
      const { value, addends, steadyMs, wholes } = reading
      const account = this.#found?.isConstant
        ? constantAccount(this.name, this.#found.start, reading)
        : openAccount(this.name, this.#total.of, this.#starts, reading)
      this.account = account && { ...account, title }
      if (this.account !== undefined) return []
      const [start] = this.#starts
      const change = value - (start?.value ?? value)
      if (change === 0 && !hasBurst && steadyMs >= this.#quietMs.burst)
        hasBurst = this.#runner.feeds.burst('backlog') >= 0
      if (steadyMs < this.#quietMs.end || !wholes[0]) return undefined
      const own = addends.filter(({ name }) => !start?.inputs.has(name))
      return whyUnfitTotal(wholes[0], title, change, own)
    })
    if (this.account !== undefined) return undefined
    return 'cause' in end ? [unreadText(title, end)] : end
  }

  /** Waits until the total is right, or until it is certain that it is not, and enters that in its account. */
  async compare(look: Look, plan: Plan, occasion: Occasion): Promise<void> {
    const { account } = this
    // The run goes on for the other tables, and each further loss would be awaited for long.
    if (
      account === undefined ||
      (this.table && this.isWrong && !plan.accept?.includes('total-wrong'))
    )
      return
    const end = await this.#watch(look, plan, (reading) =>
      withReading(account, reading, occasion, plan.healing.withinMs),
    )
    const { step, application } = occasion
    this.account =
      'cause' in end
        ? { ...account, rows: [...account.rows, { ...end, fate: 'undecided', step, application }] }
        : end
  }

  /** Reads the total, without further input, until `decide` has a result. */
  async #watch<Result extends object>(
    look: Look,
    plan: Plan,
    decide: (reading: Reading) => Result | undefined,
  ): Promise<Result | Unread> {
    const [world, { applications, context }] = [this.#world, this.#runner]
    const resume = applications.pauseInput()
    const endMs = world.nowMs + EXTENSION * Math.max(plan.healing.withinMs, QUIET_MS.end)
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
        if (typeof value === 'string') return { cause: 'command', problem: value }
        const addends = addendsOf(wholes)
        const state = `${value} ${addends.length}`
        if (state !== last.state) last = { state, sinceMs: world.nowMs }
        const atMs = world.nowMs
        const steadyMs = atMs - Math.max(last.sinceMs, context.history.lockedUntilMs)
        const result = decide({ atMs, value, addends, wholes, steadyMs })
        if (result !== undefined) return result
        gapMs = world.nowMs - last.sinceMs > GAP_MS.later ? GAP_MS.later : GAP_MS.first
      } while (world.nowMs < endMs && (await context.waits.sleep(gapMs)))
      return { cause: 'restless' }
    } catch (error) {
      world.signal.throwIfAborted()
      return { cause: 'logs', problem: error instanceof Error ? error.message : String(error) }
    } finally {
      resume()
    }
  }

  /** A table that does not exist yet counts as 0. */
  async #read(): Promise<number | string> {
    const value = (await this.#world.readTotal?.(this.#total)) ?? 'no command can be run here'
    const isEarly = this.account === undefined && this.#starts.length < 2
    return typeof value === 'string' && isEarly && NO_TABLE.test(value) ? 0 : value
  }
}
