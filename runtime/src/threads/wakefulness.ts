// Decides whether a thread waits for its next frame awake or asleep.
//
// Waking a core that has gone idle takes longer than a small call and its answer. So while frames come closely, a
// thread stays awake for a moment after each. But on a busy machine, the other thread may need that very core to
// answer. So each wait in vain doubles the number of waits that the thread then spends asleep.
import type { Millis } from '@actorlog/io-interfaces'

const AWAKE_MS = 0.1
/** Bounds a wait under a clock that stands still. */
const LOOKS_MAX = 200
const SLEEPS_MAX = 255

/** The waits of one thread. */
export class Wakefulness {
  #turnedAt: Millis = Number.NEGATIVE_INFINITY
  #looks = 0
  /** How many waits it sleeps through after the next wait in vain. */
  #sleeps = 0
  #sleepsLeft = 0

  /** The thread has read its frames. True if it stays awake for the next. */
  afterTurn(now: Millis): boolean {
    const isBusy = now - this.#turnedAt < 2 * AWAKE_MS
    this.#turnedAt = now
    this.#looks = 0
    if (!isBusy || this.#sleepsLeft === 0) return isBusy
    this.#sleepsLeft--
    return false
  }

  /** The thread is awake, and has looked for frames. False if its wait was in vain. */
  afterLook(now: Millis, hasFrames: boolean): boolean {
    if (now - this.#turnedAt < AWAKE_MS && ++this.#looks < LOOKS_MAX) {
      if (hasFrames) this.#sleeps = 0
      return true
    }
    this.#sleepsLeft = this.#sleeps
    this.#sleeps = Math.min(2 * this.#sleeps + 1, SLEEPS_MAX)
    return false
  }
}
