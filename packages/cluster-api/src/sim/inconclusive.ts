// Why a search without findings proves nothing about a scenario: there was no traffic, or a fault that it names never
// fired.
import { faultKind } from '@actorlog/chaos'
import type { Verdict } from '@actorlog/simulator'

/** Collects the runs of one scenario. */
export class Inconclusive {
  /** By the fault's entry in the scenario and its kind: `F2.3` is the third occurrence of `F2`. */
  readonly #hasFired = new Map<string, boolean>()
  #reasons: readonly string[] = []
  #hasJudged = false
  /** The file that would decide the last inconclusive run. */
  scenario: string | undefined

  add({ fired, application, counts }: Verdict): void {
    for (const { fault, kind, count } of fired) {
      const name = `${faultKind(kind)?.name ?? kind} (${fault.split('.')[0]})`
      this.#hasFired.set(name, count > 0 || this.#hasFired.get(name) === true)
    }
    this.scenario = application?.scenario ?? this.scenario
    const reasons = application?.inconclusive ?? []
    if (counts.operations === 0 && application === undefined)
      this.#reasons = ['no traffic: the scenario has no workload']
    else if (reasons.length > 0) this.#reasons = reasons
    else this.#hasJudged = true
  }

  get reasons(): readonly string[] {
    const never = [...this.#hasFired].filter(([, hasFired]) => !hasFired)
    return [
      ...(this.#hasJudged ? [] : this.#reasons),
      ...never.map(([name]) => `${name} fired in no run`),
    ]
  }
}
