// The pause that doubles with each failure. Callers add their own jitter.
import type { Millis } from './clock.ts'

/** Beyond any pause, and keeps a first pause of 0 from becoming 0 × Infinity. */
const DOUBLINGS_MAX = 64

/** `firstMs`, doubled `doublings` times, and at most `maxMs`. */
export function exponentialBackoffMs(
  firstMs: Millis,
  doublings: number,
  maxMs: Millis = Number.POSITIVE_INFINITY,
): Millis {
  return Math.min(maxMs, firstMs * 2 ** Math.min(doublings, DOUBLINGS_MAX))
}
