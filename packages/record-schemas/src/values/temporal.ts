// Reads the values of Temporal for Avro and Protobuf. It uses only their own members, since a runtime may lack the
// global `Temporal`, and a value may come from another realm or from a polyfill.

import { CYCLE } from './instants.ts'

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
const DAY_MS = 86_400_000

type IsoDay = Readonly<Record<'year' | 'month' | 'day', number>>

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
  if (isTemporal(value, 'PlainTime')) return nanosOfDay(value)
  if (isTemporal(value, 'PlainDate')) return BigInt(epochDaysOf(value)) * DAY_NANOS
  if (isTemporal(value, 'PlainDateTime'))
    return BigInt(epochDaysOf(value)) * DAY_NANOS + nanosOfDay(value)
  throw new TypeError(`${value} is no point in time`)
}

/** The day in the ISO calendar. */
export function isoDayOf(value: Temporal.PlainDate | Temporal.PlainDateTime): IsoDay {
  const { year, month, day } =
    value.calendarId === 'iso8601' ? value : value.withCalendar('iso8601')
  return { year, month, day }
}

/** Temporal's `since` takes ten times as long. */
function epochDaysOf(value: Temporal.PlainDate | Temporal.PlainDateTime): number {
  const { year, month, day } = isoDayOf(value)
  // `Date.UTC` takes the years 0 to 99 for others, and lacks Temporal's first day.
  const near = 2000 + (year % CYCLE.years)
  return Date.UTC(near, month - 1, day) / DAY_MS + ((year - near) / CYCLE.years) * CYCLE.days
}

function nanosOfDay(time: Temporal.PlainTime | Temporal.PlainDateTime): bigint {
  const seconds = (time.hour * 60 + time.minute) * 60 + time.second
  return BigInt(seconds * 1e9 + time.millisecond * 1e6 + time.microsecond * 1e3 + time.nanosecond)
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
