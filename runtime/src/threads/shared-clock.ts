// A monotonic clock with the same origin in all threads of the process, so that a deadline set on one thread is valid
// on another. `performance.now()` counts from the start of its thread; the system's counter does not.
// The global of this name is a getter, which every reading would call.
import { performance } from 'node:perf_hooks'
import type { Clock } from '@actorlog/io-interfaces'
import { monotonicMs, wallClockMs } from '@actorlog/io-node'

/** The fake timers of Jest and Vitest replace `process.hrtime`, before this import or after it. */
const LOADED_ORIGIN = process.hrtime.bigint.name === 'hrtimeBigInt' ? readOrigin() : undefined

/** Opens this thread's view of the process-wide clock. */
export function openSharedClock(): Clock {
  const origin = LOADED_ORIGIN ?? readOrigin()
  return {
    now: () => origin + monotonicMs(),
    timestamp: wallClockMs,
  }
}

function readOrigin(): number {
  return Number(process.hrtime.bigint()) / 1e6 - performance.now()
}
