// The fields that a Temporal value gives the matching well-known message of Protobuf.

import type { MessageType } from '../protobuf/model.ts'
import { type Fields, mismatch } from './json-value.ts'
import {
  clockNanosOf,
  daysOf,
  epochNanosOf,
  isoDayOf,
  isTemporal,
  SECOND_NANOS,
  type TemporalName,
  temporalNameOf,
} from './temporal.ts'
import type { Walk } from './walk.ts'

const TAKEN = new Map<string, readonly TemporalName[]>([
  ['google.protobuf.Timestamp', ['Instant', 'ZonedDateTime']],
  ['google.protobuf.Duration', ['Duration']],
  ['google.type.Date', ['PlainDate', 'PlainYearMonth', 'PlainMonthDay']],
  ['google.type.TimeOfDay', ['PlainTime']],
  ['google.type.DateTime', ['PlainDateTime', 'ZonedDateTime']],
])

/** Undefined unless the value is of Temporal, and the message is one for times. */
export function temporalFields(
  { name, fullName }: MessageType,
  value: unknown,
  walk: Walk,
): Fields | undefined {
  const [given, taken] = [temporalNameOf(value), TAKEN.get(fullName)]
  if (given === undefined || taken === undefined) return undefined
  if (!taken.includes(given))
    mismatch(walk, `a Temporal.${taken.join(' or ')} for a ${name}`, value)
  if (name === 'Timestamp') return timestampFields(epochNanosOf(value))
  if (isTemporal(value, 'Duration')) return durationFields(value, walk)
  if (isTemporal(value, 'PlainTime')) return timeFields(value)
  if (isTemporal(value, 'PlainDate')) return dateFields(value, walk)
  if (isTemporal(value, 'PlainDateTime')) return dateTimeFields(value, walk)
  if (isTemporal(value, 'ZonedDateTime'))
    return { ...dateTimeFields(value.toPlainDateTime(), walk), ...zoneFields(value) }
  if (isTemporal(value, 'PlainYearMonth'))
    return { ...dateFields(gregorian(value, walk).toPlainDate({ day: 1 }), walk), day: 0 }
  if (isTemporal(value, 'PlainMonthDay'))
    return { ...dateFields(gregorian(value, walk).toPlainDate({ year: 2000 }), walk), year: 0 }
  return undefined
}

/** The nanoseconds count forward, also before 1970. */
function timestampFields(epochNanos: bigint): Fields {
  const nanos = ((epochNanos % SECOND_NANOS) + SECOND_NANOS) % SECOND_NANOS
  return { seconds: (epochNanos - nanos) / SECOND_NANOS, nanos }
}

function durationFields(duration: Temporal.Duration, walk: Walk): Fields {
  if (duration.years !== 0 || duration.months !== 0)
    walk.fail(`${duration} has months or years, which have no fixed length: give days`)
  const nanos = BigInt(daysOf(duration)) * 86_400n * SECOND_NANOS + clockNanosOf(duration)
  return { seconds: nanos / SECOND_NANOS, nanos: nanos % SECOND_NANOS }
}

function dateFields(date: Temporal.PlainDate, walk: Walk): Fields {
  const { year, month, day } = isoDayOf(date)
  // The year 0 would mean that there is none.
  if (year < 1) walk.fail(`${date} is before the year 1`)
  return { year, month, day }
}

function timeFields(time: Temporal.PlainTime): Fields {
  const nanos = 1e6 * time.millisecond + 1e3 * time.microsecond + time.nanosecond
  return { hours: time.hour, minutes: time.minute, seconds: time.second, nanos }
}

function dateTimeFields(value: Temporal.PlainDateTime, walk: Walk): Fields {
  return { ...dateFields(value.toPlainDate(), walk), ...timeFields(value.toPlainTime()) }
}

/** The message has a zone or an offset. In the hour that a zone repeats, only the offset tells the instant. */
function zoneFields(value: Temporal.ZonedDateTime): Fields {
  const id = value.timeZoneId
  const instantIf = (disambiguation: 'earlier' | 'later'): bigint =>
    value.toPlainDateTime().toZonedDateTime(id, { disambiguation }).epochNanoseconds
  if (/^[+-]/.test(id) || instantIf('earlier') !== instantIf('later'))
    return { utc_offset: { seconds: value.offsetNanoseconds / 1e9 } }
  return { time_zone: { id } }
}

/** A month of another calendar is no month of the Gregorian one. */
function gregorian<Part extends { readonly calendarId: string }>(part: Part, walk: Walk): Part {
  if (part.calendarId === 'iso8601' || part.calendarId === 'gregory') return part
  return walk.fail(`${part} is not of the Gregorian calendar`)
}
