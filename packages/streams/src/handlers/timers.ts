// Checks the delay or the interval of a timer that a handler sets. Pure.
import type { Duration } from '@actorlog/client'
import { delayOf, invalid, millisOf } from '@actorlog/runtime/actors'

/** In whole ms. */
export function timerDelayMs(delay: Duration, repeats: boolean): number {
  const delayMs = Math.ceil(repeats ? millisOf(delay, 'interval') : delayOf(delay, 'delay'))
  if (repeats && delayMs === 0) throw invalid("The 'interval' of a timer is at least 1 ms.")
  return delayMs
}
