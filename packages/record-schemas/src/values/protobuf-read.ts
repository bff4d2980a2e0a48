// Reads Protobuf's binary form, with a function that is generated once for each message. It has two passes, since the
// last value of a scalar counts, and the parts of a nested message are merged.

import {
  type Field,
  isMessage,
  type MessageType,
  mapOf,
  type Oneof,
  type ValueType,
} from '../protobuf/model.ts'
import { type Code, GeneratedFunction, js, variable } from './generated-code.ts'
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

/** The tag of a map's key that is a string. */
const TEXT_KEY = 8 + WIRE.sized

/** The variables of a wider message would fill the stack if it contained itself, so they are kept in a list. */
const VARIABLES_MAX = 100

/** Reads the values of one type. */
class ValueReader {
  readonly wireType: number
  /** Undefined for a message. */
  readonly scalar: Read | undefined
  readonly isNullValue: boolean
  readonly #type: ValueType
  /** Found at the first value, since a message may contain itself. */
  #message: Read | undefined
  /** The default in each form, unless it is an object. */
  readonly #defaults: Record<ValueForm, unknown> = { json: undefined, native: undefined }

  constructor(type: ValueType) {
    this.wireType = wireTypeOf(type)
    this.scalar = isMessage(type) ? undefined : scalarReader(type)
    this.#type = type
    this.isNullValue = isNullValue(type)
  }

  /** For the first pass: a scalar, or a reader of a message's bytes. */
  stored(wire: WireReader, tag: number, form: ValueForm): unknown {
    const wireType = tag & 7
    if (this.scalar === undefined && wireType === WIRE.group) return skipGroup(wire, tag)
    if (wireType !== this.wireType) refuseWireType(wire.walk)
    return this.scalar === undefined ? wire.part(wire.varint()) : this.scalar(wire, form)
  }

  /** For the second pass. `stored` is undefined if the bytes had no value. */
  value(stored: unknown, walk: Walk, form: ValueForm): unknown {
    if (this.scalar !== undefined) {
      const value = stored ?? this.#default(this.scalar, walk, form)
      return this.isNullValue && value === 'NULL_VALUE' ? null : value
    }
    if (this.#message === undefined && isMessage(this.#type))
      this.#message = messageReader(this.#type)
    return this.#message?.(wireOf(stored, walk), form)
  }

  /** What is stored of a field that is not repeated, after a further value. */
  merged(earlier: unknown, stored: unknown): unknown {
    if (earlier === undefined || this.scalar !== undefined) return stored
    const parts: unknown[] = Array.isArray(earlier) ? earlier : [earlier]
    parts.push(stored)
    return parts
  }

  #default(scalar: Read, walk: Walk, form: ValueForm): unknown {
    const known = this.#defaults[form]
    if (typeof known === 'string') walk.spend(known.length)
    if (known !== undefined) return known
    const value = scalar(new WireReader(ZEROS, walk), form)
    if (typeof value !== 'object') this.#defaults[form] = value
    return value
  }
}

/** Generates the function for one type of message. */
class MessageSource {
  readonly #code = new GeneratedFunction()
  readonly #type: MessageType
  readonly #readers = new Map<ValueType, ValueReader>()
  /** Where the first pass keeps the value of each field, and for a oneof the number of the field that is set. */
  readonly #places: ReadonlyMap<Field | Oneof, number>

  constructor(type: MessageType) {
    this.#type = type
    const oneofs = new Set(type.fields.flatMap(({ oneof }) => oneof ?? []))
    this.#places = new Map([...type.fields, ...oneofs].map((it, at) => [it, at]))
  }

  /** The function that returns the fields as an object. */
  reader(): (wire: WireReader, form: ValueForm) => Fields {
    return this.#code.objectReader(js`
      ${this.#firstPass((field) => this.#readField(field))}
      ${this.#type.fields.map((field) => this.#secondPass(field))}
      if (unknown !== undefined) ${this.#code.setField(UNKNOWN, js`unknown`)}`)
  }

  /** The function that returns what the bytes have for each field, without reading messages or the entries of maps. */
  storedReader(): (wire: WireReader, form: ValueForm) => unknown[] {
    return this.#code.compile(js`return (wire, form) => {
      const { walk } = wire;
      ${this.#firstPass((field) => this.#storeField(field))}
      return [${this.#type.fields.map((field) => js`${this.#found(field)},`)}];
    }`)
  }

  #firstPass(takeField: (field: Field) => Code): Code {
    const [code, type] = [this.#code, this.#type]
    // V8 jumps to a case only if the cases are dense, which the numbers of fields need not be.
    const caseByNumber: number[] = []
    for (const [at, field] of type.fields.entries())
      if (type.byNumber.get(field.number) === field) caseByNumber[field.number] = at
    const cases = type.fields.map(
      (field, at) => js`case ${at}:
        ${this.#choose(field)}
        walk.enter(${field.name}); ${takeField(field)} walk.leave();
        break;`,
    )
    return js`
      walk.spend(${4 * type.fields.length});
      ${this.#declarations()}
      let unknown;
      while (wire.left > 0) {
        const tag = wire.tag();
        switch (${code.constant(caseByNumber)}[tag < 2 ** 32 ? tag >>> 3 : 0] ?? -1) {
          ${cases}
          default: unknown = ${code.constant(withUnknown)}(unknown, ${code.constant(type)}, wire, tag, form);
        }
      }`
  }

  #declarations(): Code | Code[] {
    const { size } = this.#places
    if (size > VARIABLES_MAX) return js`const places = new Array(${size});`
    return Array.from({ length: size }, (_, at) => js`let ${variable(at)};`)
  }

  #place(of: Field | Oneof): Code {
    const at = this.#places.get(of) ?? -1
    return this.#places.size > VARIABLES_MAX ? js`places[${at}]` : variable(at)
  }

  /** A field of a oneof forgets its earlier value if another field has come between. */
  #choose(field: Field): Code {
    if (field.oneof === undefined) return js``
    const choice = this.#place(field.oneof)
    return js`if (${choice} !== ${field.number}) ${this.#place(field)} = undefined; ${choice} = ${field.number};`
  }

  /** What the first pass has left of a field. */
  #found(field: Field): Code {
    if (field.oneof === undefined) return this.#place(field)
    return js`(${this.#place(field.oneof)} === ${field.number} ? ${this.#place(field)} : undefined)`
  }

  #storeField(field: Field): Code {
    const [code, place, reader] = [this.#code, this.#place(field), this.#readerOf(field.type)]
    const values = code.constant(reader)
    if (reader.scalar === undefined) {
      const part = js`${values}.stored(wire, tag, form)`
      if (field.isRepeated) return js`(${place} ??= ${code.empty(Array)}).push(${part});`
      return js`${place} = ${values}.merged(${place}, ${part});`
    }
    const scalar = code.constant(reader.scalar)
    const check = js`if ((tag & 7) !== ${reader.wireType}) ${code.constant(refuseWireType)}(walk);`
    if (!field.isRepeated) return js`${check} ${place} = ${scalar}(wire, form);`
    const one = js`${check} (${place} ??= ${code.empty(Array)}).push(${scalar}(wire, form));`
    if (reader.wireType === WIRE.sized) return one
    return js`if ((tag & 7) === ${WIRE.sized}) {
      const packed = wire.part(wire.varint()), items = ${place} ??= ${code.empty(Array)};
      while (packed.left > 0) items.push(${scalar}(packed, form));
    } else { ${one} }`
  }

  /** Nothing is merged into an item of a list or an entry of a map, so the first pass reads those. */
  #readField(field: Field): Code {
    if (!field.isRepeated || !isMessage(field.type)) return this.#storeField(field)
    const [code, place, map] = [this.#code, this.#place(field), mapOf(field)]
    const valuesOf = ({ type }: Field): Code => code.constant(this.#readerOf(type))
    const part = js`${valuesOf(field)}.stored(wire, tag, form)`
    if (map === undefined)
      return js`${code.constant(addMessage)}(${place} ??= ${code.empty(Array)}, ${valuesOf(field)}, ${part}, form);`
    return js`${code.constant(addEntry)}(${place} ??= ${code.empty(Object)}, ${valuesOf(map.key)}, ${valuesOf(map.value)}, ${part}, form);`
  }

  #secondPass(field: Field): Code {
    const [code, found] = [this.#code, this.#found(field)]
    const values = code.constant(this.#readerOf(field.type))
    const entered = (work: Code): Code => js`{ walk.enter(${field.name}); ${work} walk.leave(); }`
    const set = (value: Code): Code => code.setField(field.name, value)
    if (field.isRepeated) return entered(set(this.#repeatedValue(field)))
    const finished = entered(set(js`${values}.value(${found}, walk, form)`))
    const present = isMessage(field.type) || isNullValue(field.type) ? finished : set(found)
    const missing = field.isRequired ? entered(js`walk.fail('is required, and missing');`) : js`{}`
    return js`if (${found} !== undefined) ${present} else ${field.hasPresence ? missing : finished}`
  }

  #repeatedValue(field: Field): Code {
    const [code, found] = [this.#code, this.#found(field)]
    if (mapOf(field) !== undefined) return js`${found} ?? ${code.empty(Object)}`
    if (isMessage(field.type)) return js`${found} ?? ${code.empty(Array)}`
    const values = code.constant(this.#readerOf(field.type))
    return js`${code.constant(scalarList)}(${found} ?? ${code.empty(Array)}, ${values}, walk, form)`
  }

  #readerOf(type: ValueType): ValueReader {
    return this.#readers.getOrInsertComputed(type, () => new ValueReader(type))
  }
}

/** Makes `prepare` run once for a type, and again if a file has extended it, as may happen while a schema is parsed. */
function oncePerType<Result>(
  prepare: (type: MessageType) => Result,
): (type: MessageType) => Result {
  const known = new WeakMap<MessageType, { readonly fields: number; readonly result: Result }>()
  return (type) => {
    const earlier = known.get(type)
    if (earlier?.fields === type.fields.length) return earlier.result
    const result = prepare(type)
    known.set(type, { fields: type.fields.length, result })
    return result
  }
}

const storedReader = oncePerType((type) => new MessageSource(type).storedReader())

const messageReader = oncePerType((type): Read => {
  const [read, kind] = [new MessageSource(type).reader(), wellKnownOf(type)]
  if (kind === undefined) return read
  return (wire, form) => {
    const fields = read(wire, form)
    if (Object.hasOwn(fields, UNKNOWN)) return fields
    if (kind === 'only') return Object.values(fields)[0] ?? null
    if (kind === 'Any') return anyValue(type, fields, wire.walk, form) ?? fields
    return wellKnownValue(kind, fields)
  }
})

/** Reads all bytes that are left. */
export function readMessage(type: MessageType, wire: WireReader, form: ValueForm): unknown {
  return messageReader(type)(wire, form)
}

/** The values of each field that the bytes have; messages and the entries of maps as their bytes. */
export function storedFields(type: MessageType, bytes: Buffer, walk: Walk): [Field, unknown[]][] {
  const found = storedReader(type)(new WireReader(bytes, walk), 'native')
  return type.fields.flatMap((field, at): [Field, unknown[]][] => {
    const stored = found[at]
    if (stored === undefined) return []
    const all = field.isRepeated && Array.isArray(stored) ? stored : [stored]
    return [[field, isMessage(field.type) ? all.map((it) => wireOf(it, walk).rest) : all]]
  })
}

function refuseWireType(walk: Walk): never {
  return walk.fail('is written as another type')
}

/** Reads the field after `tag`, which the message lacks. Returns the list of such fields, if they are kept. */
function withUnknown(
  earlier: Fields[] | undefined,
  type: MessageType,
  wire: WireReader,
  tag: number,
  form: ValueForm,
): Fields[] | undefined {
  const walk: Walk = wire.walk
  const number = Math.floor(tag / 8)
  if (!isFieldNumber(number)) walk.fail(`${number} is no number of a field`)
  // A program skips unknown fields, as Protobuf's readers do.
  if (form === 'native') {
    skipField(wire, tag)
    return undefined
  }
  // The list could not be told from the data of such a message.
  if (takesAnyObject(type)) walk.fail(`${type.name} has no field number ${number}`)
  walk.hasUnknownFields = true
  walk.spend(50)
  const list = earlier ?? []
  list.push(readUnknown(wire, tag))
  return list
}

/** The bytes of a message that was stored in any number of parts. */
function wireOf(stored: unknown, walk: Walk): WireReader {
  if (stored instanceof WireReader) return stored
  const parts: WireReader[] = Array.isArray(stored) ? stored : []
  return new WireReader(Buffer.concat(parts.map(({ rest }) => rest)), walk)
}

/** The final value of a list of scalars, whose items count towards the limits. */
function scalarList(items: unknown[], values: ValueReader, walk: Walk, form: ValueForm): unknown[] {
  if (items.length === 0) return items
  walk.spend(items.length * walk.enterParts())
  walk.leave()
  return values.isNullValue ? items.map((it) => values.value(it, walk, form)) : items
}

function addMessage(
  items: unknown[],
  values: ValueReader,
  wire: WireReader,
  form: ValueForm,
): void {
  const { walk } = wire
  walk.enter(items.length)
  items.push(values.value(wire, walk, form))
  walk.leave()
}

function addEntry(
  map: Fields,
  keys: ValueReader,
  values: ValueReader,
  wire: WireReader,
  form: ValueForm,
): void {
  const { walk } = wire
  let key: unknown
  let stored: unknown
  while (wire.left > 0) {
    const tag = wire.tag()
    if (tag < 8 || tag >= 24) walk.fail('the entry of a map has more than a key and a value')
    if (tag === TEXT_KEY && keys.wireType === WIRE.sized) key = wire.key(wire.varint())
    else if (tag < 16) key = keys.stored(wire, tag, form)
    else stored = values.merged(stored, values.stored(wire, tag, form))
  }
  const name = String(keys.value(key, walk, form))
  walk.enter(name)
  if (form === 'json') noteKey(map, name)
  setField(map, name, values.value(stored, walk, form))
  walk.leave()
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
