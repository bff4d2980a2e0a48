// Reads Protobuf's binary form, with a table that is prepared once for each message. A message is read in two passes,
// since the last value of a scalar counts, and the parts of a nested message are merged.

import {
  type Field,
  isMessage,
  type MessageType,
  mapOf,
  type ValueType,
} from '../protobuf/model.ts'
import { type Fields, setField } from './json-value.ts'
import { noteKey } from './key-order.ts'
import { scalarReader } from './protobuf-scalars.ts'
import {
  heldType,
  isNullValue,
  takesAnyObject,
  WIRE,
  wellKnownOf,
  wireTypeOf,
} from './protobuf-types.ts'
import { isFieldNumber, readUnknown, skipField, skipGroup, UNKNOWN } from './protobuf-unknown.ts'
import { wellKnownValue } from './protobuf-well-known.ts'
import type { ValueForm } from './scalars.ts'
import type { Walk } from './walk.ts'
import { type Read, WireReader } from './wire.ts'

/** Every scalar's default is written as zeros. */
const ZEROS = Buffer.alloc(8)

/** Reads the values of one type. */
class ValueReader {
  readonly wireType: number
  /** Undefined for a message. */
  readonly scalar: Read | undefined
  readonly #type: ValueType
  readonly #isNullValue: boolean
  /** Found at the first value, since a message may contain itself. */
  #message: MessageReader | undefined

  constructor(type: ValueType) {
    this.wireType = wireTypeOf(type)
    this.scalar = isMessage(type) ? undefined : scalarReader(type)
    this.#type = type
    this.#isNullValue = isNullValue(type)
  }

  /** For the first pass: a scalar, or a reader of a message's bytes. */
  stored(wire: WireReader, tag: number, form: ValueForm): unknown {
    const wireType = tag & 7
    if (this.scalar === undefined && wireType === WIRE.group) return skipGroup(wire, tag)
    if (wireType !== this.wireType) wire.walk.fail('is written as another type')
    return this.scalar === undefined ? wire.part(wire.varint()) : this.scalar(wire, form)
  }

  /** For the second pass. `stored` is undefined if the bytes had no value. */
  value(stored: unknown, walk: Walk, form: ValueForm): unknown {
    if (this.scalar !== undefined) {
      const value = stored ?? this.scalar(new WireReader(ZEROS, walk), form)
      return this.#isNullValue && value === 'NULL_VALUE' ? null : value
    }
    if (isMessage(this.#type)) this.#message ??= messageReader(this.#type)
    return this.#message?.read(wireOf(stored, walk), form)
  }

  /** What is stored of a field that is not repeated, after a further value. */
  merged(earlier: unknown, stored: unknown): unknown {
    if (earlier === undefined || this.scalar !== undefined) return stored
    const parts: unknown[] = Array.isArray(earlier) ? earlier : [earlier]
    parts.push(stored)
    return parts
  }
}

interface FieldReader {
  readonly field: Field
  /** Its place in the file. */
  readonly at: number
  /** Of a oneof: where the first pass keeps the place of the field that is set. */
  readonly choiceAt: number | undefined
  /** Whether the first pass gives its final value. */
  readonly isReadAtOnce: boolean
  readonly values: ValueReader
  /** Of a map. */
  readonly entries: { readonly keys: ValueReader; readonly values: ValueReader } | undefined
}

/** Reads one type of message. */
class MessageReader {
  readonly fields: readonly FieldReader[]
  readonly #type: MessageType
  /** With holes. */
  readonly #byNumber: FieldReader[] = []
  /** Where the first pass keeps the unknown fields: in its last place. */
  readonly #unknownAt: number
  readonly #kind: ReturnType<typeof wellKnownOf>

  constructor(type: MessageType) {
    this.#type = type
    this.#kind = wellKnownOf(type)
    const oneofs = new Set(type.fields.flatMap(({ oneof }) => oneof ?? []))
    const choices = new Map([...oneofs].map((it, at) => [it, type.fields.length + at]))
    this.#unknownAt = type.fields.length + oneofs.size
    this.fields = type.fields.map((field, at) => {
      const map = mapOf(field)
      const entries = map && {
        keys: new ValueReader(map.key.type),
        values: new ValueReader(map.value.type),
      }
      const choiceAt = field.oneof && choices.get(field.oneof)
      const isReadAtOnce = !field.isRepeated && !isMessage(field.type) && !isNullValue(field.type)
      return { field, at, choiceAt, isReadAtOnce, values: new ValueReader(field.type), entries }
    })
    for (const it of this.fields)
      if (type.byNumber.get(it.field.number) === it.field) this.#byNumber[it.field.number] = it
  }

  read(wire: WireReader, form: ValueForm): unknown {
    const walk: Walk = wire.walk
    const found = this.stored(wire, form)
    const fields: Fields = {}
    for (const reader of this.fields) {
      const { field } = reader
      const stored = found[reader.at]
      if (stored !== undefined && reader.isReadAtOnce) {
        setField(fields, field.name, stored)
        continue
      }
      const isUnset = stored === undefined && field.hasPresence
      if (isUnset && !field.isRequired) continue
      walk.enter(field.name)
      if (isUnset) walk.fail('is required, and missing')
      const value = field.isRepeated
        ? repeatedValue(reader, Array.isArray(stored) ? stored : [], walk, form)
        : reader.values.value(stored, walk, form)
      setField(fields, field.name, value)
      walk.leave()
    }
    const unknown = found[this.#unknownAt]
    if (unknown !== undefined) return { ...fields, [UNKNOWN]: unknown }
    const kind = this.#kind
    if (kind === undefined) return fields
    if (kind === 'only') return Object.values(fields)[0] ?? null
    if (kind === 'Any') return anyValue(this.#type, fields, walk, form) ?? fields
    return wellKnownValue(kind, fields)
  }

  /** The first pass: what the bytes have for each field, in the file's order. A repeated field gets a list. */
  stored(wire: WireReader, form: ValueForm): unknown[] {
    const walk: Walk = wire.walk
    walk.spend(4 * this.fields.length)
    const found: unknown[] = new Array(this.#unknownAt + 1)
    while (wire.left > 0) {
      const tag = Number(wire.varint())
      const number = Math.floor(tag / 8)
      const reader = this.#byNumber[number]
      if (reader === undefined) {
        if (!isFieldNumber(number)) walk.fail(`${number} is no number of a field`)
        // A program skips unknown fields, as Protobuf's readers do.
        if (form === 'native') skipField(wire, tag)
        else this.#keepUnknown(found, wire, tag)
        continue
      }
      const { field, at, choiceAt, values } = reader
      if (choiceAt !== undefined) {
        const other = Number(found[choiceAt] ?? at)
        if (other !== at) found[other] = undefined
        found[choiceAt] = at
      }
      walk.enter(field.name)
      const earlier = found[at]
      found[at] = field.isRepeated
        ? withItems(Array.isArray(earlier) ? earlier : [], values, wire, tag, form)
        : values.merged(earlier, values.stored(wire, tag, form))
      walk.leave()
    }
    return found
  }

  #keepUnknown(found: unknown[], wire: WireReader, tag: number): void {
    const walk: Walk = wire.walk
    // The list could not be told from the data of such a message.
    if (takesAnyObject(this.#type))
      walk.fail(`${this.#type.name} has no field number ${Math.floor(tag / 8)}`)
    walk.hasUnknownFields = true
    walk.spend(50)
    const earlier = found[this.#unknownAt]
    const list: unknown[] = Array.isArray(earlier) ? earlier : []
    list.push(readUnknown(wire, tag))
    found[this.#unknownAt] = list
  }
}

const readers = new WeakMap<MessageType, MessageReader>()

function messageReader(type: MessageType): MessageReader {
  const known = readers.get(type)
  // While a schema is parsed, a later file may extend a message of options.
  if (known?.fields.length === type.fields.length) return known
  const reader = new MessageReader(type)
  readers.set(type, reader)
  return reader
}

/** Reads all bytes that are left. */
export function readMessage(type: MessageType, wire: WireReader, form: ValueForm): unknown {
  return messageReader(type).read(wire, form)
}

/** The values of each field that the bytes have; messages and the entries of maps as their bytes. */
export function storedFields(type: MessageType, bytes: Buffer, walk: Walk): [Field, unknown[]][] {
  const found = messageReader(type).stored(new WireReader(bytes, walk), 'native')
  return type.fields.flatMap((field, at): [Field, unknown[]][] => {
    const stored = found[at]
    if (stored === undefined) return []
    const all = field.isRepeated && Array.isArray(stored) ? stored : [stored]
    return [[field, isMessage(field.type) ? all.map((it) => wireOf(it, walk).rest) : all]]
  })
}

/** The bytes of a message that was stored in any number of parts. */
function wireOf(stored: unknown, walk: Walk): WireReader {
  if (stored instanceof WireReader) return stored
  const parts: WireReader[] = Array.isArray(stored) ? stored : []
  return new WireReader(Buffer.concat(parts.map(({ rest }) => rest)), walk)
}

/** Adds one item, or a packed run of them. */
function withItems(
  items: unknown[],
  values: ValueReader,
  wire: WireReader,
  tag: number,
  form: ValueForm,
): unknown[] {
  const { scalar, wireType } = values
  if (scalar !== undefined && (tag & 7) === WIRE.sized && wireType !== WIRE.sized) {
    const packed = wire.part(wire.varint())
    while (packed.left > 0) items.push(scalar(packed, form))
  } else items.push(values.stored(wire, tag, form))
  return items
}

function repeatedValue(
  { values, entries }: FieldReader,
  items: unknown[],
  walk: Walk,
  form: ValueForm,
): unknown {
  if (entries !== undefined) return mapValue(entries.keys, entries.values, items, walk, form)
  for (let at = 0; at < items.length; at++) {
    walk.enter(at)
    items[at] = values.value(items[at], walk, form)
    walk.leave()
  }
  return items
}

function mapValue(
  keys: ValueReader,
  values: ValueReader,
  entries: readonly unknown[],
  walk: Walk,
  form: ValueForm,
): Fields {
  const map: Fields = {}
  for (const entry of entries) {
    const wire = wireOf(entry, walk)
    let key: unknown
    let stored: unknown
    while (wire.left > 0) {
      const tag = Number(wire.varint())
      if (tag < 8 || tag >= 24) walk.fail('the entry of a map has more than a key and a value')
      if (tag < 16) key = keys.stored(wire, tag, form)
      else stored = values.merged(stored, values.stored(wire, tag, form))
    }
    const name = String(keys.value(key, walk, form))
    walk.enter(name)
    if (form === 'json') noteKey(map, name)
    setField(map, name, values.value(stored, walk, form))
    walk.leave()
  }
  return map
}

/** Undefined if the schema lacks the message, or the bytes do not fit it. */
function anyValue(
  type: MessageType,
  fields: Fields,
  walk: Walk,
  form: ValueForm,
): Fields | undefined {
  const [first = null, value] = Object.values(fields)
  const url = String(first)
  const bytes = Buffer.isBuffer(value) ? value : Buffer.from(String(value), 'base64')
  if (url === '' && bytes.length === 0) return {}
  const held = heldType(type, url)
  if (held === undefined) return undefined
  let any: Fields | undefined
  walk.attempt(() => {
    walk.enter('value')
    const inner = readMessage(held, new WireReader(bytes, walk), form)
    walk.leave()
    any = { '@type': url, ...(wellKnownOf(held) ? { value: inner } : Object(inner)) }
  })
  // A program can still hand the bytes to a generated class.
  for (const [name, it] of Object.entries({ type_url: url, value }))
    if (any && form === 'native' && !Object.hasOwn(any, name))
      Object.defineProperty(any, name, { value: it, writable: true, configurable: true })
  return any
}
