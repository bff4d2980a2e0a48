// Avro's logical types as people write them: times in ISO 8601, and decimals and UUIDs as text.

import type { AvroType } from '../avro/parse.ts'
import { durationBytes } from './avro-duration.ts'
import {
  expandedInstantOf,
  expandedText,
  hasIsoForm,
  type Instant,
  instantOf,
  instantText,
} from './instants.ts'
import { mismatch } from './json-value.ts'
import { decimalText, digitsOf, unscaledOf, type ValueForm } from './scalars.ts'
import { epochNanosOf, isTemporal, type TemporalName, temporalNameOf } from './temporal.ts'
import type { Walk } from './walk.ts'

const DIGITS = { millis: 3, micros: 6, nanos: 9 }
const UNITS = new Map([
  [0, 'seconds'],
  [3, 'milliseconds'],
  [6, 'microseconds'],
  [9, 'nanoseconds'],
])
/** A day, or a day and a time, in the basic form of ISO 8601. */
const WITHOUT_SEPARATORS = /^(19|20)\d\d(0[1-9]|1[0-2])[0-3]\d(\d{4}|\d{6}|\d{9})?$/
/**
 * Days as 260131 or 202601; and eight digits or more, such as seconds since 1970, which as days are 27,000 years away.
 */
const DATE_DIGITS = /^(\d\d(0[1-9]|1[0-2])[0-3]\d|(19|20)\d\d(0[1-9]|1[0-2])|-?\d{8,10})$/
/** Hours and minutes, with or without seconds. A JSON number has no leading zero. */
const CLOCK_DIGITS = /^([01]?\d|2[0-4])([0-5]\d){1,2}$/
const DAY_SECONDS = 86_400
const DECIMAL_DIGITS_MAX = 1_000
/** By the code of a character: 1 for a hexadecimal digit, and 2 for a hyphen. */
const UUID_CHARACTERS = Uint8Array.from({ length: 128 }, (_, code) =>
  /[\da-f]/i.test(String.fromCharCode(code)) ? 1 : code === 45 ? 2 : 0,
)
const UUID_FORM = Uint8Array.from('xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx', (it) =>
  it === 'x' ? 1 : 2,
)

/** A time is the text between `before` and `after` of an instant in UTC. */
interface TimeType {
  readonly kind: 'int' | 'long'
  readonly digits: number
  /** The ticks that 1 stands for. */
  readonly unit: number
  readonly before: string
  readonly after: string
  /** The classes of Temporal that it takes. */
  readonly takes: readonly TemporalName[]
}

const TIMES = new Map<string | undefined, TimeType>([
  [
    'date',
    {
      kind: 'int',
      digits: 0,
      unit: DAY_SECONDS,
      before: '',
      after: 'T00:00:00Z',
      takes: ['PlainDate'],
    },
  ],
  [
    'time-millis',
    { kind: 'int', digits: 3, unit: 1, before: '1970-01-01T', after: 'Z', takes: ['PlainTime'] },
  ],
  [
    'time-micros',
    { kind: 'long', digits: 6, unit: 1, before: '1970-01-01T', after: 'Z', takes: ['PlainTime'] },
  ],
  ...Object.entries(DIGITS).flatMap(([name, digits]): [string, TimeType][] => [
    [
      `timestamp-${name}`,
      { kind: 'long', digits, unit: 1, before: '', after: '', takes: ['Instant', 'ZonedDateTime'] },
    ],
    [
      `local-timestamp-${name}`,
      { kind: 'long', digits, unit: 1, before: '', after: 'Z', takes: ['PlainDateTime'] },
    ],
  ]),
])

function timeTypeOf(type: AvroType): TimeType | undefined {
  const time = TIMES.get(type.logical?.name)
  return time?.kind === type.kind ? time : undefined
}

/** Undefined if the type is no time, or ISO 8601 has no form for the number. */
export function timeValue(type: AvroType, stored: number | bigint, form: ValueForm): unknown {
  const time = timeTypeOf(type)
  if (time === undefined) return undefined
  if (form === 'native' && type.logical?.name === 'timestamp-millis')
    return hasIsoForm(Number(stored)) ? new Date(Number(stored)) : undefined
  const at = instantAt(time, stored)
  const instant =
    instantText(at, time.digits) ??
    (form === 'json' && isDoubtful(time, String(stored))
      ? expandedText(at, time.digits)
      : undefined)
  if (!instant?.startsWith(time.before)) return undefined
  return `${instant}Z`.slice(time.before.length, instant.length + 1 - time.after.length)
}

/** Whether `produce` would not take a count that lies outside the years 0 to 9999 as it is. */
function isDoubtful(time: TimeType, digits: string): boolean {
  const isOfFinerUnit = time.digits > 0 && (unitDigitsOf(digits) ?? 0) > time.digits
  return time.before === '' && (isOfFinerUnit || looksLikeTime(time, digits))
}

function instantAt({ digits, unit }: TimeType, stored: number | bigint): Instant {
  const perSecond = ticksPerSecond(digits)
  const isLarge = typeof stored === 'bigint'
  const rest = isLarge ? Number(stored % BigInt(perSecond)) : stored % perSecond
  const whole = isLarge ? Number(stored / BigInt(perSecond)) : (stored - rest) / perSecond
  const nanos = rest * (1e9 / perSecond)
  return rest < 0 ? { seconds: whole - 1, nanos: nanos + 1e9 } : { seconds: whole * unit, nanos }
}

/** The reverse; undefined if the instant would have to be rounded. */
function numberAt({ digits, unit }: TimeType, instant: Instant): number | bigint | undefined {
  const perSecond = ticksPerSecond(digits)
  const [whole, rest] = [instant.seconds / unit, instant.nanos / (1e9 / perSecond)]
  if (!Number.isInteger(whole) || !Number.isInteger(rest)) return undefined
  const number = whole * perSecond + rest
  return Number.isSafeInteger(number) ? number : BigInt(whole) * BigInt(perSecond) + BigInt(rest)
}

function ticksPerSecond(digits: number): number {
  return digits === 0 ? 1 : digits === 3 ? 1e3 : digits === 6 ? 1e6 : 1e9
}

/** Avro's rules ignore logical types, so a compatible reader may count time in another unit than the writer. */
export function inUnitOf(
  reader: AvroType,
  writer: AvroType,
  stored: number | bigint,
  walk: Walk,
): number | bigint {
  if (reader.logical?.name === writer.logical?.name) return stored
  const [to, from] = [timeTypeOf(reader), timeTypeOf(writer)]
  if (to === undefined || from === undefined) return stored
  const ticks = BigInt(stored) * BigInt(from.unit) * 10n ** BigInt(to.digits)
  const unit = BigInt(to.unit) * 10n ** BigInt(from.digits)
  if (from.before === to.before && ticks % unit === 0n) return ticks / unit
  return walk.fail(`the ${writer.logical?.name} ${stored} is no ${reader.logical?.name}`)
}

/** The number for a time; anything else stays as it is. */
export function storedTime(type: AvroType, value: unknown, walk: Walk): unknown {
  const time = timeTypeOf(type)
  if (time === undefined) return value
  const isText = typeof value === 'string' && !isCount(time, value, walk)
  if (!(isText || value instanceof Date)) {
    const name = temporalNameOf(value)
    if (name !== undefined) return temporalNumber(type, time, value, name, walk)
    // JSON has no bigint, so that is a default of the schema.
    if (walk.isFromJson && typeof value !== 'bigint' && looksLikeTime(time, digitsOf(value)))
      refuseTime(type, value, walk)
    warnOfOtherUnit(type, time, value, walk)
    return value
  }
  const text = isText ? time.before + value + time.after : undefined
  const instant = text ? (instantOf(text) ?? expandedInstantOf(text)) : instantOf(value)
  return (instant && numberAt(time, instant)) ?? refuseTime(type, value, walk)
}

function refuseTime(type: AvroType, value: unknown, walk: Walk): never {
  return mismatch(walk, `a ${type.logical?.name} such as "${timeValue(type, 0, 'json')}"`, value)
}

/** Whether digits may be a date or a time without separators, such as 20260131, as well as a count. */
function looksLikeTime(time: TimeType, digits: string): boolean {
  if (time.before !== '') return CLOCK_DIGITS.test(digits)
  return (time.unit === DAY_SECONDS ? DATE_DIGITS : WITHOUT_SEPARATORS).test(digits)
}

/** Whether the text is a number of ticks. In JSON, digits in quotes may instead be a time such as "20260131". */
function isCount(time: TimeType, text: string, walk: Walk): boolean {
  return /^-?\d+$/.test(text) && !(walk.isFromJson && looksLikeTime(time, text))
}

/** Digits that the type cannot hold are dropped, which gives the earlier time also before 1970. */
function temporalNumber(
  type: AvroType,
  time: TimeType,
  value: unknown,
  name: TemporalName,
  walk: Walk,
): bigint {
  if (!time.takes.includes(name))
    mismatch(walk, `a Temporal.${time.takes.join(' or ')} for a ${type.logical?.name}`, value)
  const nanos = epochNanosOf(value)
  const tick = BigInt(time.unit * (1e9 / ticksPerSecond(time.digits)))
  const ticks = nanos / tick - (nanos % tick < 0n ? 1n : 0n)
  if (BigInt.asIntN(64, ticks) === ticks) return ticks
  return walk.fail(`${value} is outside the range of a ${type.logical?.name}`)
}

/** A time of our days has ten digits as seconds, and three more in each finer unit. It is stored as it is given. */
function warnOfOtherUnit(type: AvroType, time: TimeType, value: unknown, walk: Walk): void {
  const name = type.logical?.name
  const seconds = typeof value === 'number' ? value / ticksPerSecond(time.digits) : 0
  if ((seconds >= 1e9 && seconds < 1e10) || !name?.includes('timestamp')) return
  const digits = unitDigitsOf(digitsOf(value)) ?? time.digits
  const unit = UNITS.get(digits)
  if (unit === undefined || digits === time.digits) return
  const when = digits < time.digits ? 'in 1970' : 'thousands of years ahead'
  walk.warn(
    `the ${name} looks like ${unit}, but would be a time ${when}; give ${UNITS.get(time.digits)}, or the time in ISO 8601`,
  )
}

/** The digits of a second with which a count is a time of our days, if they are those of a unit. */
function unitDigitsOf(count: string): number | undefined {
  const digits = /^[1-3]\d{9}(\d*)$/.exec(count)?.[1]?.length
  return digits !== undefined && UNITS.has(digits) ? digits : undefined
}

/** Avro ignores a logical type that is not valid. */
export function isDecimal({ logical }: AvroType): boolean {
  if (logical?.name !== 'decimal') return false
  const { precision, scale } = logical
  return precision >= 1 && precision <= DECIMAL_DIGITS_MAX && scale >= 0 && scale <= precision
}

export function isUuid(type: AvroType): boolean {
  const fits = type.kind === 'string' || (type.kind === 'fixed' && type.size === 16)
  return fits && type.logical?.name === 'uuid'
}

/** Undefined if the type is neither a decimal nor a UUID. */
export function bytesText(type: AvroType, bytes: Buffer, walk: Walk): string | undefined {
  if (isUuid(type))
    return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
  if (!isDecimal(type)) return undefined
  if (bytes.length > DECIMAL_DIGITS_MAX) walk.fail(`a decimal has ${bytes.length} bytes`)
  const scale = type.logical?.scale ?? 0
  walk.spend(scale)
  return decimalText(BigInt.asIntN(8 * bytes.length, BigInt(`0x0${bytes.toString('hex')}`)), scale)
}

export function expectUuid(value: unknown, walk: Walk): asserts value is string {
  if (typeof value !== 'string' || !hasUuidForm(value)) mismatch(walk, 'a UUID', value)
}

/** A RegExp takes several times as long. */
function hasUuidForm(text: string): boolean {
  if (text.length !== UUID_FORM.length) return false
  let differences = 0
  for (let at = 0; at < UUID_FORM.length; at++)
    differences |= (UUID_CHARACTERS[text.charCodeAt(at)] ?? 0) ^ (UUID_FORM[at] ?? 0)
  return differences === 0
}

/** The bytes for a decimal, a UUID or a duration; anything else stays as it is. */
export function storedBytes(type: AvroType, value: unknown, walk: Walk): unknown {
  if (ArrayBuffer.isView(value) || type.logical === undefined) return value
  if (isUuid(type)) {
    expectUuid(value, walk)
    return Buffer.from(value.replaceAll('-', ''), 'hex')
  }
  if (type.logical.name === 'duration' && type.kind === 'fixed' && type.size === 12)
    return isTemporal(value, 'Duration') ? durationBytes(value, walk) : value
  if (!isDecimal(type)) return value
  const { precision, scale } = type.logical
  const unscaled = unscaledOf(digitsOf(value), scale)
  if (unscaled === undefined || String(unscaled).replace('-', '').length > precision)
    return mismatch(walk, `a decimal of ${precision} digits, ${scale} after the point`, value)
  let size = 1
  while (BigInt.asIntN(8 * size, unscaled) !== unscaled) size += 1
  if (type.kind === 'fixed') size = Math.max(size, Math.min(type.size, DECIMAL_DIGITS_MAX))
  const hex = BigInt.asUintN(8 * size, unscaled).toString(16)
  return Buffer.from(hex.padStart(2 * size, '0'), 'hex')
}
