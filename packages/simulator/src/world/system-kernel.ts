// A kernel on top of a simulated system: its time, events, randomness and hash.
import type { Removal } from '@actorlog/chaos/world'
import type { Random } from '@actorlog/io-interfaces'
import type { Arrivals, SimulatedSystem } from '@actorlog/runtime'
import type { Kernel } from './kernel.ts'

const US_PER_MS = 1000

/** The kernel for a run's parts. It is created before the system, which is set later. */
export class SystemKernel implements Kernel {
  #system: SimulatedSystem | undefined
  readonly #streams = new Map<string, Random>()

  /** Must be called first. */
  set system(system: SimulatedSystem) {
    this.#system = system
  }

  get system(): SimulatedSystem {
    if (this.#system === undefined) throw new Error('the system is not there yet')
    return this.#system
  }

  get arrivals(): Arrivals {
    return this.system.arrivals
  }

  get nowUs(): number {
    return Math.round(this.system.nowMs * US_PER_MS)
  }

  plan(afterUs: number, run: () => void): Removal {
    return this.system.plan(afterUs, run)
  }

  random(key: string): Random {
    const known = this.#streams.get(key)
    if (known !== undefined) return known
    const stream = this.system.random(key)
    this.#streams.set(key, stream)
    return stream
  }

  note(what: number, value: number): void {
    this.system.note(what, value)
  }
}
