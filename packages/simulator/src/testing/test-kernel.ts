// A kernel of a few lines, for the tests of parts: planned work in order of time, chance by key.
import type { Removal } from '@actorlog/chaos/world'
import type { Random } from '@actorlog/io-interfaces'
import { Arrivals, RandomKey } from '@actorlog/runtime'
import type { Kernel } from '../world/kernel.ts'

interface Planned {
  readonly atUs: number
  readonly run: () => void
}

/** Time passes when it is told to. */
export class TestKernel implements Kernel {
  nowUs = 0
  readonly notes: (readonly [what: number, value: number])[] = []
  readonly arrivals: Arrivals = new Arrivals({
    nowUs: () => this.nowUs,
    plan: (afterUs, run) => this.plan(afterUs, run),
  })
  readonly #key: RandomKey
  readonly #streams = new Map<string, Random>()
  #planned: Planned[] = []

  constructor(seed = 1) {
    this.#key = RandomKey.ofSeed(seed)
  }

  plan(afterUs: number, run: () => void): Removal {
    const planned = { atUs: this.nowUs + afterUs, run }
    const behind = this.#planned.findIndex(({ atUs }) => atUs > planned.atUs)
    this.#planned.splice(behind === -1 ? this.#planned.length : behind, 0, planned)
    return () => {
      this.#planned = this.#planned.filter((each) => each !== planned)
    }
  }

  random(key: string): Random {
    const known = this.#streams.get(key) ?? this.#key.child(key).stream()
    this.#streams.set(key, known)
    return known
  }

  note(what: number, value: number): void {
    this.notes.push([what, value])
  }

  /** Lets everything happen that is due in the next `ms`. */
  run(ms: number): void {
    const untilUs = this.nowUs + ms * 1000
    for (;;) {
      const next = this.#planned[0]
      if (next === undefined || next.atUs > untilUs) break
      this.#planned.shift()
      this.nowUs = next.atUs
      next.run()
    }
    this.nowUs = untilUs
  }
}
