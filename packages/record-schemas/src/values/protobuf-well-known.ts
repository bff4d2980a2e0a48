// Converts between the fields of a Value, a time or a mask, and the forms that Protobuf's JSON gives them.

import { jsonNameOf } from '../protobuf/descriptor.ts'
import { instantOf, instantText } from './instants.ts'
import { type Fields, isFields, mismatch } from './json-value.ts'
import { snakeCase } from './protobuf-types.ts'
import { decimalText, floatOf, unscaledOf } from './scalars.ts'
import { temporalNameOf } from './temporal.ts'
import type { Walk } from './walk.ts'

const NANOS = 1_000_000_000n

/** The values of a message's fields, by their numbers. */
export type ByNumber = Readonly<Record<number, unknown>>

type Kind = 'Value' | 'FieldMask' | 'Timestamp' | 'Duration'

/** Undefined for a time or a mask that is given as the message that it is, or as a Temporal value. */
export function wellKnownFields(kind: Kind, value: unknown, walk: Walk): ByNumber | undefined {
  if (kind === 'Value') {
    if (typeof value === 'bigint' && BigInt(floatOf(value, 64, walk)) !== value)
      walk.fail(`${value} would lose digits, as a Value's number is a double: give a string`)
    const scalar =
      value === null ? 1 : typeof value === 'string' ? 3 : typeof value === 'boolean' ? 4 : 2
    return { [Array.isArray(value) ? 6 : isFields(value) ? 5 : scalar]: value }
  }
  if (isFields(value) || temporalNameOf(value) !== undefined) return undefined
  if (kind === 'FieldMask') {
    if (typeof value !== 'string' || value.includes('_'))
      mismatch(walk, 'a FieldMask such as "name,unitPrice"', value)
    return { 1: value === '' ? [] : value.split(',').map(snakeCase) }
  }
  if (kind === 'Timestamp') {
    const { seconds, nanos } =
      instantOf(value) ?? mismatch(walk, 'a Timestamp such as "1970-01-01T00:00:00Z"', value)
    return { 1: seconds, 2: nanos }
  }
  const duration = typeof value === 'string' && value.endsWith('s') ? value.slice(0, -1) : ''
  const ticks = unscaledOf(duration, 9) ?? mismatch(walk, 'a Duration such as "1.5s"', value)
  return { 1: ticks / NANOS, 2: ticks % NANOS }
}

/** A time or a mask that its text could not give back stays a message. */
export function wellKnownValue(kind: Kind, fields: Fields): unknown {
  const [first = null, second] = Object.values(fields)
  if (kind === 'Value') return first
  if (kind === 'FieldMask') {
    const paths = [first].flat().map(String)
    const isKept = (it: string): boolean => /^[^,]+$/.test(it) && snakeCase(jsonNameOf(it)) === it
    return paths.every(isKept) ? paths.map(jsonNameOf).join() : fields
  }
  if (!/^-?\d+,-?\d{1,9}$/.test(`${first},${second}`)) return fields
  const text =
    kind === 'Timestamp'
      ? timestampText(Number(first), Number(second))
      : durationText(BigInt(String(first)), BigInt(String(second)))
  return text ?? fields
}

function timestampText(seconds: number, nanos: number): string | undefined {
  const digits = nanos === 0 ? 0 : nanos % 1e6 === 0 ? 3 : nanos % 1e3 === 0 ? 6 : 9
  const text = nanos < 0 ? undefined : instantText({ seconds, nanos }, digits)
  return text && `${text}Z`
}

function durationText(seconds: bigint, nanos: bigint): string | undefined {
  if (seconds * nanos < 0n) return undefined
  return `${decimalText(seconds * NANOS + nanos, 9).replace(/\.?(000)+$/, '')}s`
}
