// JSON text with numbers that a double cannot hold, and the plain objects that values are made of.

import { ExactNumber, tagScalars } from '../exact-json.ts'
import { inKeyOrder, mayMove, noteKey } from './key-order.ts'
import {
  type InstanceTarget,
  InvalidValueError,
  VALUE_LIMITS,
  ValueLimitError,
  type Walk,
} from './walk.ts'

const MAY_BE_INEXACT = /[\d.]{16}|\d[eE][+-]?\d{3}/
const LONG_EXPONENT = /[eE][+-]?\d{3}/
/** Each number that may be inexact, and what looks like one within a string. */
const LONG_NUMBER = /(?:^|[:,[\s])(-?(?:[\d.]{16}|[\d.]{1,15}[eE][+-]?\d{3})[\d.eE+-]*)/g
/** Each integer with fewer digits is safe. */
const UNSAFE_DIGITS = 16
const NUMERIC_KEY = /"\d+"\s*:/
/** A union or a map of Protobuf adds a level of JSON to one of its schema. */
const DEPTH_MAX = 2 * VALUE_LIMITS.depth + 1

export type Fields = Record<string, unknown>

/**
 * Parses JSON. `inexact` gets the text of each number that a double would change. Without it, that text is kept, and so
 * is the order of numeric keys.
 */
export function parseJsonValue(text: string, inexact?: (digits: string) => unknown): unknown {
  const value = parsed(text)
  if (!mayHaveInexactNumber(text) && (inexact || !NUMERIC_KEY.test(text))) return value
  return untagged(JSON.parse(tagScalars(text)), inexact ?? ((digits) => new ExactNumber(digits)))
}

/** As `parseJsonValue`, for a caller to which only inexact integers matter. A double may round other numbers. */
export function parseJsonRounded(text: string, inexact: (digits: string) => unknown): unknown {
  const value = parsed(text)
  if (!hasLongDigits(text) || !mayHaveInexactNumber(text)) return value
  return untagged(JSON.parse(tagScalars(text)), inexact)
}

function parsed(text: string): unknown {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (cause) {
    throw new InvalidValueError(`not JSON: ${cause instanceof Error ? cause.message : cause}`)
  }
  if (text.length > 2 * DEPTH_MAX && isNested(value)) expectShallow(value, 0)
  return value
}

/** Whether digits that are no fraction may be beyond the safe integers. It looks at few of the other characters. */
function hasLongDigits(json: string): boolean {
  for (let at = UNSAFE_DIGITS - 1; at < json.length; at += UNSAFE_DIGITS) {
    if (!isDigitAt(json, at)) continue
    let start = at
    while (start > 0 && isDigitAt(json, start - 1)) start--
    while (at < json.length && isDigitAt(json, at)) at++
    const isWhole =
      at - start >= UNSAFE_DIGITS && json[start - 1] !== '.' && json[start - 1] !== '"'
    if (isWhole && !Number.isSafeInteger(Number(json.slice(start, at)))) return true
  }
  return false
}

function isDigitAt(text: string, at: number): boolean {
  const code = text.charCodeAt(at)
  return code >= 0x30 && code <= 0x39
}

/** A computed double such as 0.30000000000000004 is exact, and so are the digits of an id in a string. */
function mayHaveInexactNumber(json: string): boolean {
  if (!hasLongRun(json) && !LONG_EXPONENT.test(json)) return false
  for (const [, digits = ''] of json.matchAll(LONG_NUMBER)) if (!isExact(digits)) return true
  return false
}

/** Whether 16 digits or points follow each other. A RegExp would begin anew at each digit. */
function hasLongRun(json: string): boolean {
  for (let end = UNSAFE_DIGITS - 1; end < json.length;) {
    let at = end
    while (at > end - UNSAFE_DIGITS && (isDigitAt(json, at) || json[at] === '.')) at--
    if (at === end - UNSAFE_DIGITS) return true
    end = at + UNSAFE_DIGITS
  }
  return false
}

function isExact(digits: string): boolean {
  if (/^-?\d+$/.test(digits)) return Number.isSafeInteger(Number(digits))
  return !MAY_BE_INEXACT.test(digits) || String(Number(digits)) === digits
}

function expectShallow(value: Fields, depth: number): void {
  if (depth >= DEPTH_MAX)
    throw new ValueLimitError(`the JSON is nested more than ${DEPTH_MAX} deep`)
  if (Array.isArray(value)) {
    for (const item of value) if (isNested(item)) expectShallow(item, depth + 1)
    return
  }
  for (const key in value) {
    const field = value[key]
    if (isNested(field)) expectShallow(field, depth + 1)
  }
}

/** For a value of JSON: whether it is an object or a list. */
function isNested(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null
}

function untagged(value: unknown, inexact: (digits: string) => unknown): unknown {
  if (Array.isArray(value)) return value.map((it) => untagged(it, inexact))
  if (isFields(value)) {
    const fields: Fields = {}
    for (const [key, it] of Object.entries(value)) {
      noteKey(fields, key.slice(1))
      setField(fields, key.slice(1), untagged(it, inexact))
    }
    return fields
  }
  if (typeof value !== 'string') return value
  const text = value.slice(1)
  if (value[0] === 's') return text
  return isExact(text) ? Number(text) : inexact(text)
}

export function isFields(value: unknown): value is Fields {
  return (
    Object.prototype.toString.call(value) === '[object Object]' && !(value instanceof ExactNumber)
  )
}

/** Also one of another realm, as a test runner has. */
export function isMap(value: unknown): value is ReadonlyMap<unknown, unknown> {
  return value instanceof Map || Object(value)[Symbol.toStringTag] === 'Map'
}

/** An integer of the package `long`, as protobuf.js gives for 64 bits. Its `toString` has the digits. */
export function isLong(value: unknown): boolean {
  return typeof value === 'object' && value !== null && '__isLong__' in value
}

/** The entries of an object or a Map, without those that are undefined. */
export function entriesOf(value: unknown): (readonly [string, unknown])[] | undefined {
  if (isFields(value)) return definedEntriesOf(value)
  // Such keys would all become '[object Object]'.
  if (!isMap(value) || hasObjectKey(value)) return undefined
  const entries: (readonly [string, unknown])[] = []
  for (const [key, it] of value) if (it !== undefined) entries.push([String(key), it])
  return entries
}

const MAP: InstanceTarget = { kind: 'map', names: [] }

/** The entries of a value that is written as a map of Avro or Protobuf. */
export function mapEntriesOf(value: unknown, walk: Walk): (readonly [string, unknown])[] {
  if (!isFields(value)) return entriesOf(value) ?? mismatch(walk, 'an object', value)
  walk.expectWhole(value, MAP)
  const entries = definedEntriesOf(value)
  const ordered = mayMove(entries[0]?.[0] ?? '') ? inKeyOrder(value) : value
  return ordered === value ? entries : definedEntriesOf(ordered)
}

function definedEntriesOf(fields: Fields): (readonly [string, unknown])[] {
  const entries: (readonly [string, unknown])[] = []
  for (const key in fields) {
    // biome-ignore lint/suspicious/noPrototypeBuiltins: V8 removes only this form of the call within `for…in`.
    const value = Object.prototype.hasOwnProperty.call(fields, key) ? fields[key] : undefined
    if (value !== undefined) entries.push([key, value])
  }
  return entries
}

function hasObjectKey(value: unknown): boolean {
  return isMap(value) && [...value.keys()].some((key) => typeof key === 'object')
}

/** A field may have the name of one of Object's methods. */
export function fieldOf(fields: Fields, name: string): unknown {
  return name in Object.prototype && !Object.hasOwn(fields, name) ? undefined : fields[name]
}

export function setField(fields: Fields, name: string, value: unknown): void {
  if (name !== '__proto__') fields[name] = value
  else
    Object.defineProperty(fields, name, {
      value,
      enumerable: true,
      writable: true,
      configurable: true,
    })
}

export function mismatch(walk: Walk, expected: string, value: unknown): never {
  return walk.fail(`expected ${expected.slice(0, 300)}, not ${described(value)}`)
}

function described(value: unknown): string {
  if (value instanceof ExactNumber) return value.text.slice(0, 50)
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 50))
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object' || value === null) return String(value)
  if (Array.isArray(value)) return 'a list'
  if (isLong(value)) return String(value).slice(0, 50)
  if (value instanceof Date && Number.isNaN(value.getTime())) return 'an invalid Date'
  if (hasObjectKey(value)) return 'a Map with an object as a key'
  const tag = Object.prototype.toString.call(value).slice(8, -1)
  return tag === 'Object' ? 'an object' : `${/^[AEIO]/.test(tag) ? 'an' : 'a'} ${tag}`
}
