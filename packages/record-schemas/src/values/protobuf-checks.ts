// What the definitions of Protobuf's well-known messages allow of their fields, in whichever form those were given.

import { isMessage, type MessageType } from '../protobuf/model.ts'
import { mismatch } from './json-value.ts'
import { bytesOf, digitsOf, hasAtMostDigits } from './scalars.ts'
import type { Walk } from './walk.ts'

const NANOS_MAX = 999_999_999
/** The years 1 to 9999. */
const TIMESTAMP_SECONDS = { min: -62_135_596_800, max: 253_402_300_799 }
/** 10,000 years. */
const DURATION_SECONDS_MAX = 315_576_000_000
const UTC_OFFSET_SECONDS_MAX = 18 * 3600
/** Google's APIs also allow a wildcard, and the key of a map in backticks. */
const MASK_PATH = /^(?:\w+|\*|`[^`]*`)(?:\.(?:\w+|\*|`[^`]*`))*$/
const TYPE_URL = /\/[A-Za-z_][\w.]*$/
const DECIMAL = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?$/

/** Gives the values of a message's fields in the file's order. */
export type ValuesOf = (type: MessageType, value: unknown, walk: Walk) => readonly unknown[]

/** A message that has been written, so that each of its fields has a value of the field's type. */
class Written {
  readonly walk: Walk
  readonly #type: MessageType
  readonly #values: readonly unknown[]
  readonly #valuesOf: ValuesOf

  constructor(type: MessageType, values: readonly unknown[], valuesOf: ValuesOf, walk: Walk) {
    this.walk = walk
    this.#type = type
    this.#values = values
    this.#valuesOf = valuesOf
  }

  get isEmpty(): boolean {
    return this.#values.every((it) => it === undefined)
  }

  /** Undefined if the field is not set. */
  value(name: string): unknown {
    const { fields } = this.#type
    for (let at = 0; at < fields.length; at++)
      if (fields[at]?.name === name) return this.#values[at] ?? undefined
    return undefined
  }

  number(name: string): number {
    const value = this.value(name) ?? 0
    return typeof value === 'number' ? value : Number(digitsOf(value))
  }

  message(name: string): Written | undefined {
    const [type, value] = [this.#type.byName.get(name)?.type, this.value(name)]
    if (value === undefined || type === undefined || !isMessage(type)) return undefined
    return new Written(type, this.#valuesOf(type, value, this.walk), this.#valuesOf, this.walk)
  }

  /** Returns the number. */
  within(name: string, min: number, max: number, meaning = ''): number {
    const number = this.number(name)
    if (number >= min && number <= max) return number
    return this.refuse(name, `to be from ${min} to ${max}${meaning}`, number)
  }

  /** An empty string is one that is not set. */
  matches(name: string, form: RegExp, example: string): void {
    const value = this.value(name) ?? ''
    if (value !== '' && !form.test(String(value))) this.refuse(name, `to be like "${example}"`)
  }

  refuse(name: string, expected: string, given: unknown = this.value(name) ?? 0): never {
    return mismatch(this.walk, `'${name}' of a ${this.#type.name} ${expected}`, given)
  }
}

const CHECKS = new Map<string, (message: Written) => void>([
  ['google.protobuf.Any', checkAny],
  ['google.protobuf.Duration', checkDuration],
  ['google.protobuf.FieldMask', checkFieldMask],
  ['google.protobuf.Timestamp', checkTimestamp],
  ['google.protobuf.Value', checkValue],
  ['google.type.Color', checkColor],
  ['google.type.Date', checkDate],
  ['google.type.DateTime', checkDateTime],
  ['google.type.Decimal', (it) => it.matches('value', DECIMAL, '-2.5')],
  ['google.type.Fraction', checkFraction],
  ['google.type.Interval', checkInterval],
  ['google.type.LatLng', checkLatLng],
  ['google.type.Money', checkMoney],
  [
    'google.type.PhoneNumber',
    (it) => it.matches('e164_number', /^\+[1-9]\d{1,14}$/, '+15552220123'),
  ],
  ['google.type.PostalAddress', (it) => it.within('revision', 0, 0)],
  ['google.type.TimeOfDay', checkTimeOfDay],
  ['confluent.type.Decimal', checkConfluentDecimal],
])

/** Undefined for a message that allows every value of its fields. */
export function checkOf(
  type: MessageType,
  valuesOf: ValuesOf,
): ((values: readonly unknown[], walk: Walk) => void) | undefined {
  const check = CHECKS.get(type.fullName)
  return check && ((values, walk) => check(new Written(type, values, valuesOf, walk)))
}

function checkAny(any: Written): void {
  any.matches('type_url', TYPE_URL, 'type.googleapis.com/shop.Order')
  if (!any.value('type_url') && bytesOf(any.value('value') ?? '', any.walk).length > 0)
    any.refuse('type_url', 'to name the message of its bytes', '')
}

function checkTimestamp(time: Written): void {
  time.within('seconds', TIMESTAMP_SECONDS.min, TIMESTAMP_SECONDS.max, ' (the years 1 to 9999)')
  time.within('nanos', 0, NANOS_MAX)
}

function checkDuration(duration: Written): void {
  checkNanos(duration, duration.within('seconds', -DURATION_SECONDS_MAX, DURATION_SECONDS_MAX))
}

function checkMoney(money: Written): void {
  money.matches('currency_code', /^[A-Z]{3}$/, 'EUR')
  checkNanos(money, money.number('units'))
}

/** A fraction has the sign of the whole part. */
function checkNanos(message: Written, whole: number): void {
  message.within('nanos', whole > 0 ? 0 : -NANOS_MAX, whole < 0 ? 0 : NANOS_MAX)
}

function checkFieldMask(mask: Written): void {
  for (const path of [mask.value('paths') ?? []].flat())
    if (!MASK_PATH.test(String(path))) mask.refuse('paths', 'to be like "price.units"', path)
}

/** A Value stands for a value of JSON. */
function checkValue(value: Written): void {
  if (value.isEmpty) value.walk.fail('the Value has no kind: give null for none')
  if (!Number.isFinite(value.number('number_value'))) value.refuse('number_value', 'to be finite')
}

function checkColor(color: Written): void {
  for (const name of ['red', 'green', 'blue']) color.within(name, 0, 1)
  const alpha = color.message('alpha')?.number('value') ?? 1
  if (!(alpha >= 0 && alpha <= 1)) color.refuse('alpha', 'to be from 0 to 1', alpha)
}

function checkLatLng(place: Written): void {
  place.within('latitude', -90, 90)
  place.within('longitude', -180, 180)
}

function checkFraction(fraction: Written): void {
  if (fraction.number('denominator') <= 0) fraction.refuse('denominator', 'to be positive')
}

function checkDate(date: Written): void {
  checkDay(date)
  if (date.number('month') === 0) date.within('day', 0, 0, ' without a month')
}

/** Zero is a part that is left out. */
function checkDay(date: Written): void {
  const [year, month] = [date.within('year', 0, 9999), date.within('month', 0, 12)]
  // The calendar repeats after 400 years, and without a year the 29th of February is allowed.
  date.within('day', 0, new Date(Date.UTC(2000 + (year % 400), month, 0)).getUTCDate())
}

/** The definition allows 24:00:00 and a leap second. */
function checkTimeOfDay(time: Written): void {
  const isEndOfDay = time.within('hours', 0, 24) === 24
  time.within('minutes', 0, isEndOfDay ? 0 : 59)
  time.within('seconds', 0, isEndOfDay ? 0 : 60)
  time.within('nanos', 0, isEndOfDay ? 0 : NANOS_MAX)
}

function checkDateTime(time: Written): void {
  checkDay(time)
  checkTimeOfDay(time)
  const offset = time.message('utc_offset')
  offset?.within('seconds', -UTC_OFFSET_SECONDS_MAX, UTC_OFFSET_SECONDS_MAX, ' as an offset')
  offset?.within('nanos', 0, 0, ' as an offset')
}

function checkInterval(interval: Written): void {
  const [start, end] = [interval.message('start_time'), interval.message('end_time')]
  if (start === undefined || end === undefined) return
  const later = (name: string): number => end.number(name) - start.number(name)
  if ((later('seconds') || later('nanos')) < 0)
    interval.walk.fail('the Interval ends before it starts')
}

/** Confluent's readers fail without digits, and round to the precision unless it is 0. */
function checkConfluentDecimal(decimal: Written): void {
  const digits = bytesOf(decimal.value('value') ?? '', decimal.walk)
  if (digits.length === 0) decimal.refuse('value', 'to have a byte at least', '')
  const precision = decimal.number('precision')
  if (precision > 0 && !hasAtMostDigits(digits, precision))
    decimal.refuse('precision', "to be 0, or no less than the digits of 'value'")
}
