// The entities or keys of one partition that wait for their next attempt. A pause goes by the wall clock, which a test
// skips and stops. If that clock is set back, a pause still ends after its length. Pure.
import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import { DueKeys } from './due-keys.ts'
import type { Retry } from './retry.ts'

const BACKOFF_MS_MAX = 30_000

/** The pause after the `attempts`-th failed attempt. It begins with 1 ms at least, as 0 would never double. */
export function pauseMsOf({ backoffMs }: Retry, attempts: number): number {
  const maxMs = Math.max(backoffMs, BACKOFF_MS_MAX)
  return exponentialBackoffMs(Math.max(1, backoffMs), attempts - 1, maxMs)
}

/** `now` is always by the wall clock. */
export class RetryPauses<Key> {
  /** By a clock that never goes back: the wall clock, and all that it was set back by. */
  readonly #ends = new DueKeys<Key>()
  #setBackMs = 0
  #latest = 0

  get count(): number {
    return this.#ends.size
  }

  /** When the first one ends; infinite without one. */
  get nextAt(): number {
    return Math.max(0, this.#ends.nextAt - this.#setBackMs)
  }

  has(key: Key): boolean {
    return Number.isFinite(this.#ends.dueAt(key))
  }

  /** After the `attempts`-th failed attempt. */
  begin(key: Key, retry: Retry, attempts: number, now: number): void {
    this.beginFor(key, pauseMsOf(retry, attempts), now)
  }

  beginFor(key: Key, ms: number, now: number): void {
    this.#ends.set(key, this.#time(now) + ms)
  }

  /** Makes the key due at once. */
  end(key: Key): void {
    this.#ends.set(key, 0)
  }

  remove(key: Key): void {
    this.#ends.set(key, Number.POSITIVE_INFINITY)
  }

  /** Removes the key whose pause has ended first; undefined if none has. */
  takeDue(now: number): Key | undefined {
    return this.#ends.nextAt <= this.#time(now) ? this.#ends.take() : undefined
  }

  #time(now: number): number {
    this.#setBackMs = Math.max(this.#setBackMs, this.#latest - now)
    this.#latest = now + this.#setBackMs
    return this.#latest
  }
}
