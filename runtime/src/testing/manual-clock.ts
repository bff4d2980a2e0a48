// A clock that moves only when told to.
import type { Clock, Millis } from '@actorlog/io-interfaces'

const START_TIMESTAMP = 1_577_836_800_000

/** Monotonic and wall-clock time, advanced by hand. The wall clock starts in 2020. */
export class ManualClock implements Clock {
  #now: Millis = 0

  now(): Millis {
    return this.#now
  }

  timestamp(): number {
    return START_TIMESTAMP + Math.floor(this.#now)
  }

  advance(ms: Millis): void {
    this.#now += ms
  }
}
