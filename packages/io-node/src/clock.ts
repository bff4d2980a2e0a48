// Real time; both clocks work in any worker.

import { performance } from 'node:perf_hooks'
import type { Clock } from '@actorlog/io-interfaces'

/** While a workflow's function has a `Date` of its own, that has the `Date` of the process under this key. */
export const PROCESS_DATE: unique symbol = Symbol.for('actorlog.processDate')

/** `Date.now()`, and the time of the process even if a workflow's function is the caller. */
export function wallClockMs(): number {
  const date: DateConstructor & { [PROCESS_DATE]?: DateConstructor } = Date
  return (date[PROCESS_DATE] ?? date).now()
}

/** Monotonic milliseconds since this thread started, and the wall clock. */
export const nodeClock: Clock = {
  now: () => performance.now(),
  timestamp: wallClockMs,
}
