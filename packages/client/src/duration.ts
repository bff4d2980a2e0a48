// Durations in readable form, and the options that every call accepts: a signal and a timeout.

import { ActorlogError } from './errors.ts'

/** Milliseconds, or a number with a unit: `500`, `'500ms'`, `'10s'`, `'2m'`, `'1h'`. */
export type Duration = number | `${number}ms` | `${number}s` | `${number}m` | `${number}h`

/** Options of every call. Both end only the wait: the operation itself may still take effect. */
export interface CallOptions {
  /** Aborting it rejects the call with the signal's reason. */
  readonly signal?: AbortSignal
  /** The call fails with TIMED_OUT after this time. Default 30 s unless stated otherwise. */
  readonly timeout?: Duration
}

const unitsMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 }
/** One or more numbers with units: `1h30m`. */
const written = /^(?:\d{1,16}(?:\.\d{1,20})?(?:ms|s|m|h)){1,4}$/
const part = /([\d.]+)(ms|s|m|h)/g

/** A duration in milliseconds; throws INVALID_ARGUMENT if it is malformed. */
export function durationMs(duration: Duration | string): number {
  if (typeof duration === 'number') {
    if (duration >= 0 && Number.isFinite(duration)) return duration
  } else if (written.test(duration)) {
    let ms = 0
    for (const [, number, unit = ''] of duration.matchAll(part)) {
      ms += Number(number) * (unitsMs[unit] ?? Number.NaN)
    }
    // In binary fractions, 4.1 minutes are 245999.99999999997 ms.
    return Number(ms.toPrecision(15))
  }
  throw new ActorlogError('INVALID_ARGUMENT', `'${duration}' is not a duration`, {
    hint: 'use milliseconds, or text such as 500ms, 10s, 2m, 1h',
  })
}
