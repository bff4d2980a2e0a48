// The bytes of a number or a UUID that a user has typed, as Kafka's Java serializers write them.

import { typedInteger } from './typed-values.ts'

const FLOAT = /^([+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?|[+-]?Infinity|NaN)$/i
const UUID = /^[\da-f]{8}(-?[\da-f]{4}){3}-?[\da-f]{12}$/i

/** Undefined if the text is no value of the format. A UUID gets its 16 bytes. */
export function typedBytes(format: string, text: string): Uint8Array | undefined {
  const word = text.trim()
  if (format === 'uuid') {
    const pairs = UUID.test(word) ? word.match(/[\da-f]{2}/gi) : null
    return pairs ? Uint8Array.from(pairs, (it) => Number.parseInt(it, 16)) : undefined
  }
  const bits = format.endsWith('32') ? 32 : 64
  const view = format.startsWith('int') ? integerIn(word, bits) : floatIn(word, bits)
  return view && new Uint8Array(view.buffer)
}

function integerIn(word: string, bits: 32 | 64): DataView | undefined {
  const digits = typedInteger(word)
  if (digits === undefined || BigInt.asIntN(bits, BigInt(digits)) !== BigInt(digits))
    return undefined
  const view = new DataView(new ArrayBuffer(bits / 8))
  if (bits === 32) view.setInt32(0, Number(digits))
  else view.setBigInt64(0, BigInt(digits))
  return view
}

function floatIn(word: string, bits: 32 | 64): DataView | undefined {
  const number = bits === 32 ? Math.fround(Number(word)) : Number(word)
  const isMeant = Number.isFinite(number) || word.replace(/^\+/, '') === String(number)
  if (!FLOAT.test(word) || !isMeant) return undefined
  const view = new DataView(new ArrayBuffer(bits / 8))
  if (bits === 32) view.setFloat32(0, number)
  else view.setFloat64(0, number)
  return view
}
