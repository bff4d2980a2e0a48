// Durations in readable form.
import type { Millis } from './clock.ts'

/**
 * Milliseconds, a number with a unit, or a `Temporal.Duration`: `500`, `'500ms'`, `'10s'`, `'2m'`, `'1h'`, `'30d'`.
 */
export type Duration =
  | number
  | `${number}ms`
  | `${number}s`
  | `${number}m`
  | `${number}h`
  | `${number}d`
  | TemporalDuration

// Not the global type, which a program lacks unless its `lib` has Temporal.
/** A `Temporal.Duration` without months or years. A day has 24 hours, and digits below a millisecond are dropped. */
export interface TemporalDuration {
  /** The name of its class. */
  readonly [Symbol.toStringTag]: 'Temporal.Duration'
}

/** How an error names what `parseDuration` reads. */
export const DURATION_FORMS =
  "milliseconds, text such as '500ms' or '10s', or a Temporal.Duration without months or years"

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
export function parseDuration(duration: unknown): Millis | undefined {
  const ms = parseSignedDuration(duration)
  return ms !== undefined && ms >= 0 ? ms : undefined
}

/** As `parseDuration`, but a number or a `Temporal.Duration` may be negative. */
export function parseSignedDuration(duration: unknown): Millis | undefined {
  if (typeof duration === 'number') return Number.isFinite(duration) ? duration : undefined
  if (typeof duration === 'string') return textMs(duration)
  return isTemporalDuration(duration) ? temporalMs(duration as Temporal.Duration) : undefined
}

/** Also one of another realm, as test runners have them. */
export function isTemporalDuration(value: unknown): value is TemporalDuration {
  return Object(value)[Symbol.toStringTag] === 'Temporal.Duration'
}

/** Checked options with milliseconds in place of each `Temporal.Duration`, which `postMessage` cannot carry. */
export function withPlainDurations<Options extends object>(options: Options): Options {
  const durations = Object.entries(options).filter(([, value]) => isTemporalDuration(value))
  const inMs = durations.map(([name, duration]) => [name, parseDuration(duration)])
  return { ...options, ...Object.fromEntries(inMs) }
}

function textMs(text: string): Millis | undefined {
  if (!written.test(text)) return undefined
  let ms = 0
  for (const [, number, unit = ''] of text.matchAll(part)) {
    ms += Number(number) * (unitsMs[unit] ?? Number.NaN)
  }
  // In binary fractions, 4.1 minutes are 245999.99999999997 ms.
  return Number.isInteger(ms) ? ms : Number(ms.toPrecision(15))
}

/** `total` would refuse weeks. */
function temporalMs(duration: Temporal.Duration): Millis | undefined {
  if (duration.years !== 0 || duration.months !== 0) return undefined
  const { weeks, days, hours, minutes, seconds, milliseconds, microseconds, nanoseconds } = duration
  const allHours = (weeks * 7 + days) * 24 + hours
  const wholeMs = ((allHours * 60 + minutes) * 60 + seconds) * 1000 + milliseconds
  return wholeMs + Math.trunc((microseconds * 1000 + nanoseconds) / 1_000_000)
}
