// The latest samples of one measurement.

import type { Sample } from '@actorlog/console'

const SAMPLES_MAX = 600

/** Forgets the oldest sample when it is full. */
export class Series {
  readonly #samples: Sample[] = []

  add(timestamp: number, value: number): void {
    if (this.#samples.push([timestamp, Math.round(value * 100) / 100]) > SAMPLES_MAX)
      this.#samples.shift()
  }

  list(): readonly Sample[] {
    return this.#samples
  }
}
