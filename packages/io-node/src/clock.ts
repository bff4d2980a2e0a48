// Real time; both clocks work in any worker.

import { performance } from 'node:perf_hooks'
import type { Clock } from '@actorlog/io-interfaces'

/** While replayed code has a `Date` and a `performance.now` of its own, each has the process's under this key. */
export const ORIGINAL: unique symbol = Symbol.for('actorlog.original')

/** `Date.now()`, and the time of the process even if replayed code is the caller. */
export function wallClockMs(): number {
  const date: DateConstructor & { [ORIGINAL]?: DateConstructor } = Date
  return (date[ORIGINAL] ?? date).now()
}

/** `performance.now()`, and the time of the process even if replayed code is the caller. */
export function monotonicMs(): number {
  const now: (() => number) & { [ORIGINAL]?: () => number } = performance.now
  return (now[ORIGINAL] ?? now).call(performance)
}

/** Monotonic milliseconds since this thread started, and the wall clock. */
export const nodeClock: Clock = {
  now: monotonicMs,
  timestamp: wallClockMs,
}
