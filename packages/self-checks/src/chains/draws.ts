// Random choices for the generator of chains.
import { pick } from '@actorlog/chaos/plan'
import type { Random } from '@actorlog/io-interfaces'
import type { Span } from './chain.ts'

/** One stream of choices. */
export class Draws {
  readonly #random: Random

  constructor(random: Random) {
    this.#random = random
  }

  chance(share: number): boolean {
    return this.#random.next() < share
  }

  /** Both ends are included. */
  between(min: number, max: number): number {
    return min + this.#random.below(max - min + 1)
  }

  /** A value that is listed twice is drawn twice as often. */
  oneOf<const T>(values: readonly T[]): T {
    return pick(values, this.#random)
  }

  /** Some of `count` ordinals, often the first ones. */
  span(count: number): Span {
    const from = this.chance(0.5) ? 0 : this.between(0, count - 1)
    return { from, to: Math.min(count, from + this.between(count >> 2, (count * 3) >> 2)) }
  }
}
