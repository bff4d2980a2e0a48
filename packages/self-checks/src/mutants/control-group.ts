// Runs plans that a mutant has failed on the original code: promises that this breaks too say nothing about the mutant.
import { createHash } from 'node:crypto'
import type { Plan } from '@actorlog/chaos/plan'
import { SimulationPool } from '@actorlog/simulator/pool'

/** Shared by all hunts, since many mutants fail the same plans. */
export class ControlGroup implements AsyncDisposable {
  readonly #pool: SimulationPool
  readonly #known = new Map<string, ReadonlySet<string>>()

  constructor(realMsMax: number) {
    this.#pool = new SimulationPool({ workers: 1, realMsMax })
  }

  /** Ids of the checkers whose promises are broken under this plan. */
  async brokenBy(plan: Plan): Promise<ReadonlySet<string>> {
    const key = createHash('sha1').update(JSON.stringify(plan)).digest('base64')
    const known = this.#known.get(key)
    if (known !== undefined) return known
    const { verdict } = await this.#pool.run(plan)
    const broken = new Set(verdict.findings.map(({ checker }) => checker))
    this.#known.set(key, broken)
    return broken
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#pool.close()
  }
}
