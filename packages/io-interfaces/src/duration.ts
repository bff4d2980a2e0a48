// Durations in readable form.
import type { Millis } from './clock.ts'

/** Milliseconds, or a number with a unit: `500`, `'500ms'`, `'10s'`, `'2m'`, `'1h'`, `'30d'`. */
export type Duration =
  number | `${number}ms` | `${number}s` | `${number}m` | `${number}h` | `${number}d`

const unitsMs: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
}
/** One or more numbers with units: `1h30m`. */
const written = /^(?:\d{1,16}(?:\.\d{1,20})?(?:ms|s|m|h|d)){1,5}$/
const part = /([\d.]+)(ms|s|m|h|d)/g

/** A duration in milliseconds; undefined if it is malformed, negative or infinite. */
export function parseDuration(duration: Duration | string): Millis | undefined {
  if (typeof duration === 'number')
    return duration >= 0 && Number.isFinite(duration) ? duration : undefined
  if (!written.test(duration)) return undefined
  let ms = 0
  for (const [, number, unit = ''] of duration.matchAll(part)) {
    ms += Number(number) * (unitsMs[unit] ?? Number.NaN)
  }
  // In binary fractions, 4.1 minutes are 245999.99999999997 ms.
  return Number(ms.toPrecision(15))
}
