// Runs simulations together with the commands of their `expect`, which reset and check a store outside the simulation.

import type { Plan } from '@actorlog/chaos/plan'
import { COMMANDS_SKIPPED } from '@actorlog/chaos-run'
import { commandsOf, resetStores, runExpectCommands } from '@actorlog/chaos-run-live/expect-command'
import {
  type PooledRun,
  type PooledRunOptions,
  type PoolOptions,
  SimulationPool,
} from '@actorlog/simulator/pool'
import { findingOf } from '@actorlog/simulator/search'

/** Whether a second run would begin like the first: no store is left as the first has left it. */
export function isRepeatable(plan: Pick<Plan, 'expect'>): boolean {
  return commandsOf(plan).every(({ reset }) => reset !== undefined)
}

/** A pool in which plans with commands take turns, since they share their stores. */
export class CheckingPool extends SimulationPool {
  readonly #env: Readonly<NodeJS.ProcessEnv>
  readonly #closed = new AbortController()
  #turn: Promise<unknown> = Promise.resolve()

  constructor(options: PoolOptions, env: Readonly<NodeJS.ProcessEnv>) {
    super(options)
    this.#env = env
  }

  override run(plan: Plan, options: PooledRunOptions = {}): Promise<PooledRun> {
    if (commandsOf(plan).length === 0) return super.run(plan, options)
    const checked = this.#turn.then(() => this.#checked(plan, options))
    this.#turn = Promise.allSettled([checked])
    return checked
  }

  override async close(): Promise<void> {
    this.#closed.abort()
    await Promise.all([super.close(), this.#turn])
  }

  async #checked(plan: Plan, options: PooledRunOptions): Promise<PooledRun> {
    const given = options.signal === undefined ? [] : [options.signal]
    const context = { env: this.#env, signal: AbortSignal.any([this.#closed.signal, ...given]) }
    context.signal.throwIfAborted()
    await resetStores(context, plan)
    const { verdict, timeline } = await super.run(plan, options)
    const { application, counts } = verdict
    if (application === undefined) return { verdict, timeline }
    const { findings, inconclusive } = application.hasFinished
      ? await runExpectCommands(
          context,
          plan,
          application.fed,
          (by) => application.stories?.[by] ?? [],
        )
      : { findings: [], inconclusive: [COMMANDS_SKIPPED] }
    context.signal.throwIfAborted()
    const checked = {
      ...verdict,
      findings: [...verdict.findings, ...findings.map((each) => findingOf(each, counts.virtualMs))],
      application: { ...application, inconclusive: [...application.inconclusive, ...inconclusive] },
    }
    return { verdict: checked, timeline }
  }
}
