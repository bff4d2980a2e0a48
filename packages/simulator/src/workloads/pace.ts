// What a workload does repeatedly at random times. Each time has a number and a random stream of its own, so that
// leaving one out does not move any other.
import type { Random } from '@actorlog/io-interfaces'
import type { Stage } from './workload.ts'

/** The action, and its timing. */
export interface Paced {
  /** The prefix of its random streams: `op/17`. */
  readonly key: string
  /** The average time between two actions in ms. */
  readonly gapMs: number
  readonly act: (random: Random, ordinal: number) => void
}

/** Acts until it is put on hold. */
export class Pace {
  readonly #stage: Stage
  readonly #paced: Paced
  #isHeld = false

  constructor(stage: Stage, paced: Paced) {
    this.#stage = stage
    this.#paced = paced
    this.#next(0)
  }

  /** Stops all further actions. */
  hold(): void {
    this.#isHeld = true
  }

  #next(ordinal: number): void {
    const { key, gapMs, act } = this.#paced
    const random = this.#stage.random(`${key}/${ordinal}`)
    this.#stage.later(2 * gapMs * random.next(), () => {
      if (this.#isHeld) return
      act(random, ordinal)
      this.#next(ordinal + 1)
    })
  }
}
