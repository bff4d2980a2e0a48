// Says when each fault of a plan is due: at its time, or at the n-th occurrence of what it waits for.
import type { PlannedFault, When } from '@actorlog/chaos/plan'
import type { World } from '@actorlog/chaos/world'

/** What a fault can wait for. */
export type Occurrence =
  { readonly place: string } | { readonly operation: string; readonly outcome: string }

/** The triggers of one run. */
export class FaultTriggers {
  readonly #faults: readonly PlannedFault[]
  /** Those that wait, by what they wait for: most faults have a time instead. */
  readonly #waiting = new Map<string, { count: number; readonly faults: PlannedFault[] }>()

  constructor(faults: readonly PlannedFault[]) {
    this.#faults = faults
    for (const fault of faults) {
      if ('atMs' in fault.when) continue
      const key = keyOf(fault.when, fault.params['application'])
      const waiting = this.#waiting.get(key) ?? { count: 0, faults: [] }
      waiting.faults.push(fault)
      this.#waiting.set(key, waiting)
    }
  }

  /** Whether a fault still waits for an occurrence. */
  get isWaiting(): boolean {
    return this.#waiting.size > 0
  }

  /** Starts the timers. */
  begin(world: Pick<World, 'later'>, due: (fault: PlannedFault) => void): void {
    for (const fault of this.#faults)
      if ('atMs' in fault.when) world.later(fault.when.atMs, () => due(fault))
  }

  /** Counts an occurrence, and returns the faults that are due at it: those that name `application`, or else none. */
  count(occurrence: Occurrence, application?: string): readonly PlannedFault[] {
    const waiting = this.#waiting.get(keyOf(occurrence, application))
    if (waiting === undefined) return []
    const count = ++waiting.count
    if (waiting.faults.every(({ when }) => nthOf(when) <= count))
      this.#waiting.delete(keyOf(occurrence, application))
    return waiting.faults.filter(({ when }) => nthOf(when) === count)
  }
}

function keyOf(it: Occurrence, application: unknown = ''): string {
  return 'place' in it
    ? `place ${it.place}`
    : `operation ${it.operation} ${it.outcome} ${application}`
}

function nthOf(when: When): number {
  return 'nth' in when ? when.nth : 0
}
