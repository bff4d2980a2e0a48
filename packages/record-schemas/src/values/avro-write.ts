// Prepares the function that writes the values of a type in Avro's binary form, or names the field that does not fit.

import type { AvroField, AvroType } from '../avro/parse.ts'
import { expectUuid, isUuid, storedBytes, storedTime } from './avro-logical.ts'
import { expectLogicalBytes, expectTimeOfDay } from './avro-logical-checks.ts'
import { expectOneMeaning } from './avro-notation.ts'
import { defaultValue, unionWriter } from './avro-union.ts'
import { FieldPositions } from './field-positions.ts'
import { fieldOf, isFields, mapEntriesOf, mismatch } from './json-value.ts'
import { booleanOf, bytesOf, floatOf, integerOf, stringOf } from './scalars.ts'
import type { InstanceTarget, Walk } from './walk.ts'
import { type Write, writtenBy } from './wire.ts'

type RecordType = Extract<AvroType, { kind: 'record' }>

const writers = new WeakMap<AvroType, Write>()
const writtenDefaults = new WeakMap<AvroField, Buffer>()
/** A reader also gets a default that its logical type does not allow, such as an empty UUID. */
const readDefaults = new WeakMap<AvroField, Buffer>()

export function avroWriter(type: AvroType): Write {
  const known = writers.get(type)
  if (known !== undefined) return known
  const write = prepare(type)
  writers.set(type, write)
  return write
}

/** What is written for a field that is left out. */
export function absentBytes(field: AvroField, walk: Walk): Buffer {
  const defaults = walk.isDecoding ? readDefaults : writtenDefaults
  const known = defaults.get(field)
  if (known !== undefined) return known
  const { type, default: json } = field
  const isNullable = type.kind === 'union' && type.branches.some(({ kind }) => kind === 'null')
  if (json === undefined && !isNullable) walk.fail('is missing, and has no default')
  const value = json === undefined ? null : defaultValue(type, json)
  const bytes = writtenBy(avroWriter(type), value, walk)
  defaults.set(field, bytes)
  return bytes
}

function prepare(type: AvroType): Write {
  switch (type.kind) {
    case 'null':
      return (value, _, walk) => (value === null ? undefined : mismatch(walk, 'null', value))
    case 'boolean':
      return (value, out, walk) => out.byte(Number(booleanOf(value, walk)))
    case 'int':
    case 'long': {
      const bits = type.kind === 'int' ? 32 : 64
      const write: Write = (value, out, walk) => out.zigzag(integerOf(value, bits, true, walk))
      if (type.logical === undefined) return write
      return (value, out, walk) => {
        const integer = integerOf(storedTime(type, value, walk), bits, true, walk)
        expectTimeOfDay(type, integer, walk)
        out.zigzag(integer)
      }
    }
    case 'float':
      return (value, out, walk) => out.float(floatOf(value, 32, walk), 32)
    case 'double':
      return (value, out, walk) => out.float(floatOf(value, 64, walk), 64)
    case 'string':
      if (!isUuid(type)) return writeString
      return (value, out, walk) => {
        if (!walk.isDecoding) expectUuid(value, walk)
        writeString(value, out, walk)
      }
    case 'bytes':
    case 'fixed':
      return (value, out, walk) => {
        const bytes = bytesOf(storedBytes(type, value, walk), walk)
        walk.spend(bytes.length >> 1)
        if (type.logical !== undefined) expectLogicalBytes(type, bytes, walk)
        if (type.kind !== 'fixed') out.zigzag(bytes.length)
        else if (bytes.length !== type.size)
          walk.fail(`expected ${type.size} bytes, not ${bytes.length}`)
        if (typeof value === 'string') expectOneMeaning(type, value, bytes, walk)
        out.bytes(bytes)
      }
    case 'enum':
      return enumWriter([...type.symbols])
    case 'array':
      return arrayWriter(avroWriter(type.element))
    case 'map':
      return mapWriter(avroWriter(type.element))
    case 'union':
      return unionWriter(type.branches.map((it) => ({ type: it, write: avroWriter(it) })))
    case 'record':
      return recordWriter(type)
  }
}

const writeString: Write = (value, out, walk) => {
  const start = out.beginSized()
  out.text(stringOf(value, walk), walk)
  walk.spend((out.length - start) >> 1)
  out.endSized(start, 'zigzag')
}

function enumWriter(symbols: readonly string[]): Write {
  const indexes = new Map<unknown, number>(symbols.map((it, at) => [it, at]))
  return (value, out, walk) =>
    out.zigzag(indexes.get(value) ?? mismatch(walk, `one of ${symbols.join(', ')}`, value))
}

function arrayWriter(write: Write): Write {
  return (value, out, walk) => {
    if (!Array.isArray(value)) return mismatch(walk, 'a list', value)
    const { length } = value
    if (length > 0) out.zigzag(length)
    for (let at = 0; at < length; at++) {
      walk.enter(at)
      write(value[at], out, walk)
      walk.leave()
    }
    out.byte(0)
  }
}

function mapWriter(write: Write): Write {
  return (value, out, walk) => {
    const entries = mapEntriesOf(value, walk)
    if (entries.length > 0) out.zigzag(entries.length)
    for (const [key, it] of entries) {
      walk.enter(key)
      writeString(key, out, walk)
      write(it, out, walk)
      walk.leave()
    }
    out.byte(0)
  }
}

function recordWriter({ name: typeName, fields }: RecordType): Write {
  const names = fields.map(({ name }) => name)
  const positions = new FieldPositions(typeName, names, new Map(names.map((it, at) => [it, at])))
  const target: InstanceTarget = { kind: 'record', names }
  // Made at the first value, since a record may contain itself.
  let prepared: { readonly field: AvroField; readonly write: Write }[] | undefined
  return (value, out, walk) => {
    if (!isFields(value)) return mismatch(walk, `an object (${typeName})`, value)
    prepared ??= fields.map((field) => ({ field, write: avroWriter(field.type) }))
    const values = positions.valuesOf(value, walk)
    let at = 0
    let hasEveryField = names.length > 0
    for (const { field, write } of prepared) {
      const own = values[at++]
      // A getter of its class may have the field.
      const given = own === undefined ? fieldOf(value, field.name) : own
      if (given === undefined) hasEveryField = false
      walk.enter(field.name)
      if (given !== undefined) write(given, out, walk)
      else {
        const bytes = absentBytes(field, walk)
        walk.spend(bytes.length)
        out.bytes(bytes)
      }
      walk.leave()
    }
    if (!hasEveryField) walk.expectWhole(value, target)
  }
}
