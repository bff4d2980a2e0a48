// A point in time, as options take it.
// biome-ignore-all lint/style/noRestrictedGlobals: it reads a given Date, and no clock

/** A `Temporal.Instant` or a `Temporal.ZonedDateTime`. Digits below a millisecond are dropped. */
export interface TemporalInstant {
  /** The name of its class. */
  readonly [Symbol.toStringTag]: 'Temporal.Instant' | 'Temporal.ZonedDateTime'
  /** The time in ms since 1970. */
  readonly epochMilliseconds: number
}

/** A point in time. */
export type DateOrInstant = Date | TemporalInstant

/** How an error names what `epochMsOf` reads. */
export const DATE_OR_INSTANT = 'a Date, a Temporal.Instant or a Temporal.ZonedDateTime'

/** The ms since 1970, which are NaN for an invalid Date. Undefined for a value that is no point in time. */
export function epochMsOf(time: unknown): number | undefined {
  if (isDate(time)) return time.getTime()
  return isTemporalInstant(time) ? time.epochMilliseconds : undefined
}

/** `instanceof` alone fails across the realms of a test runner. */
function isDate(value: unknown): value is Date {
  return value instanceof Date || Object.prototype.toString.call(value) === '[object Date]'
}

function isTemporalInstant(value: unknown): value is TemporalInstant {
  const tag: unknown = Object(value)[Symbol.toStringTag]
  return tag === 'Temporal.Instant' || tag === 'Temporal.ZonedDateTime'
}
