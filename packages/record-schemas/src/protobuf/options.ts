// The meaning of options: each sets a field of a message such as FileOptions, or an extension of it.

import { InvalidSchemaError } from '../schema.ts'
import { storedFields } from '../values/protobuf-read.ts'
import { scalarWriter } from '../values/protobuf-scalars.ts'
import { listWriter } from '../values/protobuf-write.ts'
import { Walk } from '../values/walk.ts'
import { type Write, writtenBy } from '../values/wire.ts'
import {
  type Declared,
  isOptionList,
  type Option,
  type OptionValue,
  optionOf,
} from './descriptor.ts'
import { fitsInteger, floatLiteral, floatText, integerLiteral } from './literals.ts'
import {
  type Field,
  isClosed,
  isEnum,
  isMessage,
  type MessageType,
  type ProtoFile,
} from './model.ts'
import type { Pool } from './pool.ts'

/** The fields of a message that are set. A scalar is in the one spelling that it is compared by. */
type Values = Map<Field, (Buffer | string | Values)[]>

/** The options of one declaration. */
export class Options {
  /** Why each option that means nothing does so. */
  readonly errors: Map<Option, string> = new Map()
  readonly #values: Values = new Map()
  readonly #pool: Pool
  readonly #file: ProtoFile
  readonly #declared: Declared

  constructor(pool: Pool, file: ProtoFile, declared: Declared) {
    this.#pool = pool
    this.#file = file
    this.#declared = declared
    for (const option of declared.declaration.options ?? []) {
      const error = this.#set(this.#values, optionsType(pool, declared.kind), option, false)
      if (error !== undefined) this.errors.set(option, error)
    }
  }

  /** In the order of their numbers, with full names. `isCompiled` leaves out what protoc keeps to itself. */
  sorted(isCompiled: boolean): Option[] {
    return [...optionsOf(this.#values, isCompiled), ...this.errors.keys()]
  }

  /** As protoc puts them into a descriptor. */
  encoded(): Buffer {
    return encode(this.#values)
  }

  /** Returns the error, if there is one. */
  #set(values: Values, type: MessageType, option: Option, isInBraces: boolean): string | undefined {
    const [name = '', ...rest] = option.name
    const { value } = option
    if (name.includes('/')) return this.#setAny(values, type, name.slice(1, -1), value)
    const field = this.#fieldOf(type, name)
    if (field === undefined) return `${type.name} has no ${name}`
    if (!appliesTo(field, this.#declared.kind)) return `${name} cannot be set here`
    const known = values.get(field) ?? []
    const [first] = known
    if (rest.length > 0) {
      if (!isMessage(field.type) || field.isRepeated) return `${name} is not a single message`
      const inner = first instanceof Map ? first : new Map()
      values.set(field, [inner])
      return this.#set(inner, field.type, { name: rest, value }, false)
    }
    if (!field.isRepeated && (first !== undefined || option.isListed)) return `${name} is set twice`
    if (isInBraces && field.oneof?.fields.some((it) => values.has(it)))
      return `${field.oneof.name} is set twice`
    const parsed = isMessage(field.type)
      ? this.#message(field.type, value)
      : scalarOf(field, value, isInBraces)
    if (parsed === undefined) return `the value of ${name} does not fit its type`
    if (parsed instanceof Error) return parsed.message
    values.set(field, known)
    known.push(parsed)
    return undefined
  }

  #message(type: MessageType, value: OptionValue): Values | Error | undefined {
    if (!isOptionList(value)) return undefined
    const values: Values = new Map()
    for (const it of value) {
      const error = this.#set(values, type, it, true)
      if (error !== undefined) return new InvalidSchemaError(error)
    }
    const missing = type.fields.find((it) => it.isRequired && !values.has(it))
    return missing ? new InvalidSchemaError(`${missing.name} is required, and missing`) : values
  }

  #setAny(values: Values, type: MessageType, url: string, value: OptionValue): string | undefined {
    const held = this.#pool.messages.get(url.slice(url.lastIndexOf('/') + 1))
    const inner = held && this.#message(held, value)
    const [typeUrl, bytes] = type.fullName === 'google.protobuf.Any' ? type.fields : []
    if (!(inner instanceof Map && typeUrl && bytes) || values.size > 0)
      return `${type.name} cannot hold that ${url}`
    values.set(typeUrl, [Buffer.from(url)]).set(bytes, [encode(inner)])
    return undefined
  }

  #fieldOf(type: MessageType, name: string): Field | undefined {
    if (name.startsWith('(')) {
      const { extensions } = this.#pool
      const isExtension = (it: string): boolean => extensions.get(it)?.owner === type
      const { scope } = this.#declared
      const fullName = this.#pool.resolve(name.slice(1, -1), scope, isExtension, this.#file)
      // Java writes full names without the dot, also where a package such as io.confluent hides them.
      return extensions.get([fullName, name.slice(1, -1)].find(isExtension) ?? '')
    }
    const field = type.byName.get(name) ?? type.byName.get(name.toLowerCase())
    const isGroup = field?.isDelimited && isMessage(field.type) && field.type.name === name
    return name !== 'uninterpreted_option' && (field?.name === name || isGroup) ? field : undefined
  }
}

/** The options in the bytes of a descriptor, but for extensions that none of the pool's files declares. */
export function decodeOptions(pool: Pool, kind: string, bytes: Buffer): Option[] {
  const walk = new Walk(bytes.length)
  const decode = (type: MessageType, bytes: Buffer): Values => {
    const values: Values = new Map()
    for (const [field, all] of storedFields(type, bytes, walk)) {
      const of = field.type
      walk.enter(field.name)
      const items = all.map((it) => {
        if (Buffer.isBuffer(it)) return isMessage(of) ? decode(of, it) : it
        if (of === 'float' || of === 'double')
          return floatText(Number(it), of === 'float' ? 32 : 64)
        return of === 'string' ? Buffer.from(String(it)) : String(it)
      })
      walk.leave()
      if (field.name !== 'uninterpreted_option') values.set(field, items)
    }
    return values
  }
  return optionsOf(decode(optionsType(pool, kind), bytes), false)
}

function optionsType({ messages }: Pool, kind: string): MessageType {
  const type = messages.get(`google.protobuf.${kind}Options`)
  if (type !== undefined) return type
  throw new InvalidSchemaError(`google.protobuf.${kind}Options is not a message`)
}

function appliesTo({ descriptor }: Field, kind: string): boolean {
  const targets = descriptor.options?.filter(({ name }) => name[0] === 'targets') ?? []
  const target = kind === 'EnumValue' ? 'ENUM_ENTRY' : kind.replace(/\B[A-Z]/, '_$&').toUpperCase()
  return targets.length === 0 || targets.some(({ value }) => value === `TARGET_TYPE_${target}`)
}

/** The text format, which braces hold, has more spellings. */
function scalarOf(
  { type }: Field,
  value: OptionValue,
  isInBraces: boolean,
): Buffer | string | undefined {
  if (type === 'string' || type === 'bytes') return Buffer.isBuffer(value) ? value : undefined
  if (typeof value !== 'string') return undefined
  const integer = integerLiteral(value)
  if (isEnum(type)) {
    const number = isInBraces && integer !== undefined ? Number(integer) : type.numbers.get(value)
    if (number === undefined || number !== (number | 0)) return undefined
    return type.names.get(number) ?? (isClosed(type) ? undefined : String(number))
  }
  if (type === 'bool') {
    if (!(isInBraces ? /^([tT]rue|[fF]alse|[tf01])$/ : /^(true|false)$/).test(value))
      return undefined
    return String(/^[tT1]/.test(value))
  }
  if (type === 'float' || type === 'double') {
    const number = floatLiteral(value)
    return number === undefined ? undefined : floatText(number, type === 'float' ? 32 : 64)
  }
  return integer !== undefined && fitsInteger(String(type), integer) ? String(integer) : undefined
}

/** By number, without the defaults of fields that have no presence. */
function entriesOf(values: Values, isCompiled: boolean): [Field, (Buffer | string | Values)[]][] {
  return [...values]
    .filter(([{ descriptor, hasPresence, isRepeated, type }, [first]]) => {
      if (isCompiled && optionOf(descriptor, 'retention') === 'RETENTION_SOURCE') return false
      if (hasPresence || isRepeated) return true
      if (Buffer.isBuffer(first)) return first.length > 0
      return first !== (isEnum(type) ? type.names.get(0) : type === 'bool' ? 'false' : '0')
    })
    .sort(([a], [b]) => a.number - b.number)
}

function optionsOf(values: Values, isCompiled: boolean, isInBraces = false): Option[] {
  return entriesOf(values, isCompiled).flatMap(([field, items]) => {
    const { descriptor, fullName, type, isRepeated } = field
    const own =
      descriptor.type === 'TYPE_GROUP' && isMessage(type) && isInBraces ? type.name : field.name
    return items
      .map((it) => ({
        name: [descriptor.extendee ? `(${fullName})` : own],
        value: it instanceof Map ? optionsOf(it, isCompiled, true) : it,
        isListed: isInBraces && isRepeated,
      }))
      .filter(({ value }) => own !== 'features' || isInBraces || value.length > 0)
  })
}

function encode(values: Values): Buffer {
  const parts = entriesOf(values, true).map(([field, items]) =>
    writtenBy(listWriter(field, itemWriter(field)), items, new Walk()),
  )
  return Buffer.concat(parts)
}

function itemWriter({ type }: Field): Write<Buffer | string | Values> {
  return (it, out, walk) => {
    if (it instanceof Map) return out.bytes(encode(it))
    if (Buffer.isBuffer(it)) return scalarWriter('bytes')(it, out, walk)
    if (isEnum(type)) return scalarWriter('int32')(type.numbers.get(it) ?? it, out, walk)
    const isFloat = type === 'float' || type === 'double'
    const value = type === 'bool' ? it === 'true' : isFloat ? floatLiteral(it) : it
    scalarWriter(String(type))(value, out, walk)
  }
}
