// Prepares the function that writes a message in Protobuf's binary form, or names the field that does not fit.

import {
  type Field,
  isMessage,
  type MessageType,
  mapOf,
  type ValueType,
} from '../protobuf/model.ts'
import { entriesOf, type Fields, isFields, mapEntriesOf, mismatch } from './json-value.ts'
import { checkOf } from './protobuf-checks.ts'
import { fieldReader } from './protobuf-fields.ts'
import { isGivenAsMessage } from './protobuf-generated.ts'
import { scalarWriter } from './protobuf-scalars.ts'
import { temporalFields } from './protobuf-temporal.ts'
import { heldType, isNullValue, WIRE, wellKnownOf, wireTypeOf } from './protobuf-types.ts'
import { writeUnknown } from './protobuf-unknown.ts'
import { type ByNumber, wellKnownFields } from './protobuf-well-known.ts'
import type { Walk } from './walk.ts'
import { type Write, writtenBy } from './wire.ts'

interface FieldWriter {
  readonly field: Field
  /** Its place in the file. */
  readonly at: number
  /** For any other field, null means that it is not set. */
  readonly takesNull: boolean
  readonly write: Write
}

type ValueReader = (value: unknown, walk: Walk) => unknown[]

const writers = new WeakMap<MessageType, Write>()
const readers = new WeakMap<MessageType, ValueReader>()

export function messageWriter(type: MessageType): Write {
  const known = writers.get(type)
  if (known !== undefined) return known
  // Made at the first value, since a message may contain itself.
  let prepared: Write | undefined
  const write: Write = (value, out, walk) => {
    prepared ??= prepare(type)
    prepared(value, out, walk)
  }
  writers.set(type, write)
  return write
}

/** Writes the tags and sizes around what `write` gives for each item: a scalar, or the fields of a message. */
export function listWriter<Item>(field: Field, write: Write<Item>): Write<readonly Item[]> {
  const writeItem = field.isPacked ? write : tagged(field, write)
  const writeAll: Write<readonly Item[]> = (items, out, walk) => {
    let at = 0
    for (const item of items) {
      walk.enter(at++)
      writeItem(item, out, walk)
      walk.leave()
    }
  }
  if (!field.isPacked) return writeAll
  const writePacked = sized(field, writeAll)
  return (items, out, walk) => (items.length > 0 ? writePacked(items, out, walk) : undefined)
}

function prepare(type: MessageType): Write {
  const valuesOf = valueReader(type)
  const check = checkOf(type, (inner, value, walk) => valueReader(inner)(value, walk))
  // In the order of their numbers, so that equal keys have equal bytes whichever client wrote them.
  const fields = type.fields.map(fieldWriter).sort((a, b) => a.field.number - b.field.number)
  return (value, out, walk) => {
    const values = valuesOf(value, walk)
    let chosen: Map<unknown, Field> | undefined
    walk.spend(4 * fields.length)
    for (const { field, at, takesNull, write } of fields) {
      const given = values[at]
      const isUnset = given === undefined || (given === null && !takesNull)
      if (isUnset && !field.isRequired) continue
      walk.enter(field.name)
      if (isUnset) walk.fail('is required, and missing')
      if (field.oneof !== undefined) {
        const other = chosen?.get(field.oneof)
        if (other !== undefined) walk.fail(`cannot be set together with ${other.name}`)
        chosen = (chosen ?? new Map()).set(field.oneof, field)
      }
      write(given, out, walk)
      walk.leave()
    }
    if (values.length > fields.length) writeUnknown(type, values[fields.length], out, walk)
    check?.(values, walk)
  }
}

/** Returns the values of the fields in the file's order. */
function valueReader(type: MessageType): ValueReader {
  const reader = readers.get(type) ?? prepareValueReader(type)
  readers.set(type, reader)
  return reader
}

function prepareValueReader(type: MessageType): ValueReader {
  const valuesOf = fieldReader(type)
  const named = (value: unknown, walk: Walk): unknown[] =>
    valuesOf(isFields(value) ? value : fieldsOfOther(type, value, walk), walk)
  const kind = wellKnownOf(type)
  if (kind === undefined) return named
  return (value, walk) => {
    if (isGivenAsMessage(type, value)) return named(value, walk)
    if (kind === 'only') return [value]
    const given = kind === 'Any' ? anyFields(type, value, walk) : wellKnownFields(kind, value, walk)
    return given === undefined ? named(value, walk) : type.fields.map((it) => given[it.number])
  }
}

/** For a Map or a Temporal value. */
function fieldsOfOther(type: MessageType, value: unknown, walk: Walk): Fields {
  return (
    temporalFields(type, value, walk) ??
    Object.fromEntries(entriesOf(value) ?? mismatch(walk, `an object (${type.name})`, value))
  )
}

/** Undefined for an Any that is given as the message that it is. */
function anyFields(type: MessageType, value: unknown, walk: Walk): ByNumber | undefined {
  const fields = new Map(entriesOf(value))
  const url = fields.get('@type')
  if (!fields.delete('@type')) return undefined
  if (isFields(value)) walk.expectWhole(value, { kind: 'map', names: [] })
  const held =
    heldType(type, String(url)) ??
    mismatch(
      walk,
      'an @type such as "type.googleapis.com/NAME", of a message that the schema has or imports',
      url,
    )
  const isWrapped = wellKnownOf(held) !== undefined
  if (isWrapped && [...fields.keys()].join() !== 'value')
    walk.fail(`expected the ${held.name} as "value"`)
  walk.enter('value')
  const bytes = writtenBy(messageWriter(held), isWrapped ? fields.get('value') : fields, walk)
  walk.leave()
  return { 1: url, 2: bytes }
}

function fieldWriter(field: Field, at: number): FieldWriter {
  const { type, isRepeated } = field
  const isNull = isMessage(type) ? wellKnownOf(type) === 'Value' : isNullValue(type)
  const write = isRepeated ? repeatedWriter(field) : singleWriter(field)
  return { field, at, takesNull: isNull && !isRepeated, write }
}

function valueWriter(type: ValueType): Write {
  return isMessage(type) ? messageWriter(type) : scalarWriter(type)
}

function singleWriter(field: Field): Write {
  const write = valueWriter(field.type)
  if (field.hasPresence || isMessage(field.type)) return tagged(field, write)
  const tag = field.number * 8 + wireTypeOf(field.type)
  return (value, out, walk) => {
    const start = out.length
    out.varint(tag)
    const valueStart = out.length
    write(value, out, walk)
    // A default is left out.
    if (out.hasOnlyZerosFrom(valueStart)) out.length = start
  }
}

function repeatedWriter(field: Field): Write {
  const writeList = listWriter(field, valueWriter(field.type))
  const map = mapOf(field)
  const writeEntry = map && tagged(field, entryWriter(map.key, map.value))
  return (value, out, walk) => {
    // A map is a list of entries, and may be given as one.
    if (Array.isArray(value)) return writeList(value, out, walk)
    if (writeEntry === undefined) return mismatch(walk, 'a list', value)
    for (const entry of mapEntriesOf(value, walk)) {
      walk.enter(entry[0])
      writeEntry(entry, out, walk)
      walk.leave()
    }
  }
}

function entryWriter(keyField: Field, valueField: Field): Write<readonly [string, unknown]> {
  const writeKey = tagged(keyField, valueWriter(keyField.type))
  const writeValue = tagged(valueField, valueWriter(valueField.type))
  return ([key, value], out, walk) => {
    const isFlag = keyField.type === 'bool' && (key === 'true' || key === 'false')
    writeKey(isFlag ? key === 'true' : key, out, walk)
    writeValue(value, out, walk)
  }
}

function tagged<Value>(field: Field, write: Write<Value>): Write<Value> {
  const { number, type, isDelimited } = field
  if (isMessage(type) && !isDelimited) return sized(field, write)
  const tag = number * 8 + (isDelimited ? WIRE.group : wireTypeOf(type))
  return (value, out, walk) => {
    out.varint(tag)
    write(value, out, walk)
    if (isDelimited) out.varint(number * 8 + WIRE.groupEnd)
  }
}

function sized<Value>({ number }: Field, write: Write<Value>): Write<Value> {
  return (value, out, walk) => {
    out.varint(number * 8 + WIRE.sized)
    const start = out.beginSized()
    write(value, out, walk)
    out.endSized(start, 'varint')
  }
}
