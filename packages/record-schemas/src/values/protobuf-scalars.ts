// Reads and writes Protobuf's scalars and enums, without their tags.

import { type EnumType, isClosed } from '../protobuf/model.ts'
import { mismatch } from './json-value.ts'
import { isNullValue } from './protobuf-types.ts'
import {
  booleanOf,
  bytesOf,
  bytesValue,
  digitsOf,
  floatOf,
  floatValue,
  integerOf,
  longValue,
  stringOf,
  unscaledOf,
} from './scalars.ts'
import type { Walk } from './walk.ts'
import type { Read, Write } from './wire.ts'

export function scalarReader(type: string | EnumType): Read {
  if (typeof type !== 'string') return enumReader(type)
  switch (type) {
    case 'string':
      return (wire) => wire.text(wire.varint())
    case 'bytes':
      return (wire, form) => bytesValue(wire.slice(wire.varint()), form)
    case 'bool':
      return (wire) => Number(wire.varint()) !== 0
    case 'float':
      return (wire, form) => floatValue(wire.float(32), 32, form)
    case 'double':
      return (wire, form) => floatValue(wire.float(64), 64, form)
    case 'int32':
      return (wire) => int32(wire.varint())
    case 'uint32':
      return (wire) => int32(wire.varint()) >>> 0
    case 'sint32':
      return (wire) => int32(wire.zigzag())
    case 'fixed32':
      return (wire) => wire.bytes.readUInt32LE(wire.skip(4))
    case 'sfixed32':
      return (wire) => wire.bytes.readInt32LE(wire.skip(4))
    case 'int64':
      return (wire, form) => longValue(int64(wire.varint()), form)
    case 'sint64':
      return (wire, form) => longValue(wire.zigzag(), form)
    case 'fixed64':
      return (wire, form) => longValue(wire.bytes.readBigUInt64LE(wire.skip(8)), form)
    case 'sfixed64':
      return (wire, form) => longValue(wire.bytes.readBigInt64LE(wire.skip(8)), form)
    default:
      return (wire, form) => longValue(wire.varint(), form)
  }
}

export function scalarWriter(type: string | EnumType): Write {
  if (typeof type !== 'string') return enumWriter(type)
  const bits = type === 'double' || type.endsWith('64') ? 64 : 32
  switch (type) {
    case 'string':
      return (value, out, walk) => {
        const start = out.beginSized()
        out.text(stringOf(value, walk), walk)
        out.endSized(start, 'varint')
      }
    case 'bytes':
      return (value, out, walk) => {
        const bytes = bytesOf(value, walk)
        out.varint(bytes.length)
        out.bytes(bytes)
      }
    case 'bool':
      return (value, out, walk) => out.byte(Number(booleanOf(value, walk)))
    case 'float':
    case 'double':
      return (value, out, walk) => out.float(floatOf(value, bits, walk), bits)
  }
  const isSigned = !/^(uint|fixed)/.test(type)
  if (type.includes('fixed'))
    return (value, out, walk) => out.fixed(wholeOf(value, bits, isSigned, walk), bits)
  if (type.startsWith('sint'))
    return (value, out, walk) => out.zigzag(wholeOf(value, bits, isSigned, walk))
  return (value, out, walk) => out.varint(wholeOf(value, bits, isSigned, walk))
}

function enumReader({ names }: EnumType): Read {
  return (wire) => {
    const number = int32(wire.varint())
    const name = names.get(number)
    wire.walk.spend(name?.length ?? 0)
    return name ?? number
  }
}

function enumWriter(type: EnumType): Write {
  const [takesNull, isOpen] = [isNullValue(type), !isClosed(type)]
  return (value, out, walk) => {
    if (value === null && takesNull) return out.varint(0)
    const number = typeof value === 'string' ? type.numbers.get(value) : value
    if (typeof number !== 'number' || !(isOpen || type.names.has(number)))
      return mismatch(walk, `one of ${[...type.numbers.keys()].join(', ')}`, value)
    out.varint(integerOf(number, 32, true, walk))
  }
}

/** Protobuf's JSON may write an integer with an exponent. */
function wholeOf(value: unknown, bits: 32 | 64, isSigned: boolean, walk: Walk): number | bigint {
  const isText = typeof value !== 'number' && typeof value !== 'bigint'
  const whole = isText && /e/i.test(digitsOf(value)) ? unscaledOf(digitsOf(value), 0) : undefined
  return integerOf(whole ?? value, bits, isSigned, walk)
}

function int32(value: number | bigint): number {
  return typeof value === 'number' ? value | 0 : Number(BigInt.asIntN(32, value))
}

function int64(value: number | bigint): number | bigint {
  return typeof value === 'number' ? value : BigInt.asIntN(64, value)
}
