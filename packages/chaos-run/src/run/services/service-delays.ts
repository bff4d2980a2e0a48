// The responses that one fault of a service delays. They pass when the fault is healed.

import type { Rule, World } from '@actorlog/chaos/world'
import { FaultTimers } from '@actorlog/fault-effects'
import type { ServiceEvent, ServiceFate } from './services.ts'

/** The timers serve one fault, so any number names it. */
const FAULT = 1

/** One for each try of a fault. */
export class ServiceDelays {
  readonly #timers: FaultTimers
  #isHealed = false

  constructor(world: Pick<World, 'later'>) {
    this.#timers = new FaultTimers({
      later: (ms, due) => world.later(ms, due),
      isHealed: () => this.#isHealed,
    })
  }

  /** The rule, with delays that `release` ends. */
  of(rule: Rule<ServiceEvent, ServiceFate>): Rule<ServiceEvent, ServiceFate> {
    return (event) => {
      const fate = rule(event)
      if (fate?.type !== 'delay') return fate
      return { ...fate, later: (ms, due) => this.#timers.later(ms, due, FAULT) }
    }
  }

  release(): void {
    this.#isHealed = true
    this.#timers.release()
  }
}
