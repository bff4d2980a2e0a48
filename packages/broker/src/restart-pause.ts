// A broker that died on its own is restarted after a back-off that doubles each time, so that a persistent cause does
// not keep the others busy. The back-off is reset once the broker has served for a while.

import { exponentialBackoffMs } from '@actorlog/io-interfaces'

const PAUSE_MS_MIN = 100
const PAUSE_MS_MAX = 10_000
/** A broker that served for this long was healthy. */
const WELL_MS = 10_000

/** The back-off of one broker. Times are monotonic. */
export class RestartPause {
  #count = 0
  #servingSince: number | undefined

  /** Whether it has died since it was last healthy. */
  get isRepeated(): boolean {
    return this.#count > 0
  }

  serves(now: number): void {
    this.#servingSince = now
  }

  /** The broker has died: returns the delay before its restart, in ms. */
  next(now: number): number {
    const wasWell = this.#servingSince !== undefined && now - this.#servingSince >= WELL_MS
    if (wasWell) this.#count = 0
    this.#servingSince = undefined
    return exponentialBackoffMs(PAUSE_MS_MIN, this.#count++, PAUSE_MS_MAX)
  }
}
