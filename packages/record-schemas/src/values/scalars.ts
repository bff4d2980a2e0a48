// Numbers, bytes and times in the forms that people and programs give and get, for Avro and Protobuf alike.

import { ExactNumber } from '../exact-json.ts'
import { isLong, mismatch } from './json-value.ts'
import { shortFloat } from './short-float.ts'
import type { Walk } from './walk.ts'

/** `json`: what `JSON.stringify` keeps. `native`: with bigint, Buffer and Date. */
export type ValueForm = 'json' | 'native'

/** In JSON, a number if a double holds it, and otherwise its digits. */
export function longValue(value: number | bigint, form: ValueForm): number | bigint | string {
  if (form === 'native') return BigInt(value)
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
}

/** A float gets the fewest digits that read back to it. */
export function floatValue(value: number, bits: 32 | 64, form: ValueForm): number | string {
  if (form === 'native' && bits === 64) return value
  if (Object.is(value, -0)) return form === 'json' ? '-0' : value
  if (!Number.isFinite(value)) return form === 'json' ? String(value) : value
  return bits === 32 ? shortFloat(value) : value
}

export function bytesValue(bytes: Buffer, form: ValueForm): Buffer | string {
  return form === 'json' ? bytes.toString('base64') : Buffer.from(bytes)
}

/** The text of a number, however it is given. */
export function digitsOf(value: unknown): string {
  if (value instanceof ExactNumber) return value.text
  return ['string', 'number', 'bigint'].includes(typeof value) || isLong(value) ? String(value) : ''
}

/** A number stays a number. */
export function integerOf(
  value: unknown,
  bits: 32 | 64,
  isSigned: boolean,
  walk: Walk,
): number | bigint {
  const integer = wholeOf(value, walk)
  const end = bits === 32 ? 2 ** 32 : 2 ** 64
  const min = isSigned ? -end / 2 : 0
  if (integer !== undefined && integer >= min && integer < min + end) return integer
  return mismatch(walk, `${isSigned ? 'an' : 'an unsigned'} integer of ${bits} bits`, value)
}

function wholeOf(value: unknown, walk: Walk): number | bigint | undefined {
  if (typeof value === 'bigint') return value
  if (typeof value === 'number') {
    if (Number.isSafeInteger(value)) return value
    if (Number.isInteger(value))
      walk.fail(`${value} may have lost digits: give a bigint or a string`)
  }
  const [, digits] = /^(-?\d{1,20})(?:\.0+)?$/.exec(digitsOf(value)) ?? []
  return digits === undefined ? undefined : BigInt(digits)
}

export function floatOf(value: unknown, bits: 32 | 64, walk: Walk): number {
  const number = typeof value === 'number' ? value : numberOf(digitsOf(value))
  // Only a finite number can be too large.
  const fits = bits === 64 || !Number.isFinite(number) || Number.isFinite(Math.fround(number ?? 0))
  return number !== undefined && fits ? number : mismatch(walk, `a number of ${bits} bits`, value)
}

function numberOf(text: string): number | undefined {
  if (/^(NaN|-?Infinity)$/.test(text)) return Number(text)
  return /^-?\d[\d.eE+-]*$/.test(text) && Number.isFinite(Number(text)) ? Number(text) : undefined
}

export function booleanOf(value: unknown, walk: Walk): boolean {
  return typeof value === 'boolean' ? value : mismatch(walk, 'true or false', value)
}

export function stringOf(value: unknown, walk: Walk): string {
  return typeof value === 'string' ? value : mismatch(walk, 'a string', value)
}

export function bytesOf(value: unknown, walk: Walk): Uint8Array {
  if (ArrayBuffer.isView(value))
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
  const text = typeof value === 'string' ? value : '?'
  const bytes = Buffer.from(text, 'base64')
  // Node skips what is not base64.
  const plain = text
    .replace(/={1,2}$/, '')
    .replaceAll('+', '-')
    .replaceAll('/', '_')
  return bytes.toString('base64url') === plain ? bytes : mismatch(walk, 'bytes in base64', value)
}

/** `12.30` for 1230 at scale 2. */
export function decimalText(unscaled: bigint, scale: number): string {
  const digits = String(unscaled < 0n ? -unscaled : unscaled).padStart(scale + 1, '0')
  const text = scale === 0 ? digits : `${digits.slice(0, -scale)}.${digits.slice(-scale)}`
  return unscaled < 0n ? `-${text}` : text
}

/** The reverse; undefined if it is no number, or would have to be rounded. */
export function unscaledOf(text: string, scale: number): bigint | undefined {
  const [, whole, fraction = '', exponent = '0'] =
    /^(-?\d{1,2000})(?:\.(\d{1,2000}))?(?:[eE]([+-]?\d{1,3}))?$/.exec(text) ?? []
  if (whole === undefined) return undefined
  const shift = scale + Number(exponent) - fraction.length
  if (shift >= 0) return BigInt(whole + fraction + '0'.repeat(shift))
  const [digits, unit] = [BigInt(whole + fraction), 10n ** BigInt(-shift)]
  return digits % unit === 0n ? digits / unit : undefined
}

/** Whether the bytes are an integer in two's complement, big-endian, of at most that many decimal digits. */
export function hasAtMostDigits(bytes: Uint8Array, digits: number): boolean {
  if (bytes.length === 0) return false
  // A decimal digit holds more than 3.32 bits.
  if (8 * bytes.length - 1 <= 3.32 * digits) return true
  const integer = BigInt.asIntN(8 * bytes.length, BigInt(`0x${Buffer.from(bytes).toString('hex')}`))
  return (integer < 0n ? -integer : integer) < 10n ** BigInt(digits)
}
