// Chooses the records whose keys are checked, so that a check costs next to nothing for each record. Pure.

const FIRST = 256
/** A prime, so that keys that take turns are all chosen. */
const EVERY = 61

/** Chooses the first records, and then one in 61. */
export class Sampler {
  #left = FIRST

  /** Call it once for each record. */
  isDue(): boolean {
    if (--this.#left >= 0) return true
    if (this.#left > -EVERY) return false
    this.#left = 0
    return true
  }
}
