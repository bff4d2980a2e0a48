// Reads the values of Temporal for Avro and Protobuf. It uses only their own members, since a runtime may lack the
// global `Temporal`, and a value may come from another realm or from a polyfill.

interface TemporalValues {
  Instant: Temporal.Instant
  ZonedDateTime: Temporal.ZonedDateTime
  PlainDateTime: Temporal.PlainDateTime
  PlainDate: Temporal.PlainDate
  PlainTime: Temporal.PlainTime
  PlainYearMonth: Temporal.PlainYearMonth
  PlainMonthDay: Temporal.PlainMonthDay
  Duration: Temporal.Duration
}

/** A class of Temporal. */
export type TemporalName = keyof TemporalValues

const NAMES = new Map<unknown, TemporalName>(
  (
    [
      'Instant',
      'ZonedDateTime',
      'PlainDateTime',
      'PlainDate',
      'PlainTime',
      'PlainYearMonth',
      'PlainMonthDay',
      'Duration',
    ] as const
  ).map((name) => [`Temporal.${name}`, name]),
)

export const SECOND_NANOS = 1_000_000_000n
const DAY_NANOS = 86_400n * SECOND_NANOS

/** Undefined for a value that is not of Temporal. */
export function temporalNameOf(value: unknown): TemporalName | undefined {
  if (typeof value !== 'object' || value === null) return undefined
  return NAMES.get(Reflect.get(value, Symbol.toStringTag))
}

export function isTemporal<Name extends TemporalName>(
  value: unknown,
  name: Name,
): value is TemporalValues[Name] {
  return temporalNameOf(value) === name
}

/** Since 1970, or for a time of day since midnight. A value without a zone counts as one in UTC. */
export function epochNanosOf(value: unknown): bigint {
  if (isTemporal(value, 'Instant') || isTemporal(value, 'ZonedDateTime'))
    return value.epochNanoseconds
  if (isTemporal(value, 'PlainTime')) return clockNanosOf(value.since('00:00'))
  if (isTemporal(value, 'PlainDate'))
    return BigInt(value.withCalendar('iso8601').since('1970-01-01').days) * DAY_NANOS
  if (isTemporal(value, 'PlainDateTime'))
    return epochNanosOf(value.toPlainDate()) + epochNanosOf(value.toPlainTime())
  throw new TypeError(`${value} is no point in time`)
}

/** The hours of a duration, and all its smaller units. */
export function clockNanosOf(duration: Temporal.Duration): bigint {
  const minutes = BigInt(duration.hours) * 60n + BigInt(duration.minutes)
  const millis = (minutes * 60n + BigInt(duration.seconds)) * 1000n + BigInt(duration.milliseconds)
  return (millis * 1000n + BigInt(duration.microseconds)) * 1000n + BigInt(duration.nanoseconds)
}

/** The weeks and days of a duration. */
export function daysOf({ weeks, days }: Temporal.Duration): number {
  return 7 * weeks + days
}
