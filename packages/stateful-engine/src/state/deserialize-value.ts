// Reads a value in the format of `value-format.ts`, also as any V8 has written it. The bytes may be anybody's. Pure.

import { hasField } from '@actorlog/io-node/errors'
import { headersOfPairs } from '@actorlog/io-node/record-headers'
import { temporalOf } from '@actorlog/io-node/temporal-values'
import {
  ActorError,
  blankError,
  defineFields,
  deserialize,
  type ErrorParts,
  messageOf,
} from '@actorlog/runtime/actors'
import {
  ADDITION,
  ERROR_CLASSES,
  ERROR_TAG,
  HEADER,
  REGEXP_FLAGS,
  TAG,
  VERSION,
  VIEW_CLASSES,
} from './value-format.ts'

/** Version 16 differs only in that a buffer may exceed 4 GiB. */
const READABLE_VERSION_MAX = 16
/** Beyond it, the bytes are taken for something else that begins with 0xff, such as a JPEG or UTF-16. */
const PLAUSIBLE_VERSION_MAX = 63
const SHORT_CHARACTERS = 12
const NAME_CHARACTERS_MAX = 32
const NAME_SLOTS = 1024
const NEWER = Symbol.for('actorlog.fromNewerCode')

/** Each makes a value from its parts, and throws if this runtime or this code does not know one of them. */
const ADDITIONS = new Map<number, (parts: never) => object>([
  [ADDITION.TEMPORAL, temporalOf],
  [ADDITION.HEADERS, headersOfPairs],
  [ADDITION.ERROR, ([head, fields]: ErrorParts) => defineFields(blankError(head), fields)],
])

/** Recent names of fields, by a hash of their bytes. V8 finds a field faster by a string that it has seen before. */
const names: string[] = Array(NAME_SLOTS).fill('')

/**
 * Whether `deserializeValue` has thrown this for a value that a later release or a later Node.js may be able to read.
 */
export function isFromNewerCode(error: unknown): boolean {
  return hasField(error, NEWER)
}

/** The type is the caller's claim, as that of `JSON.parse`. Throws ACTOR_NOT_ENCODABLE. */
export function deserializeValue<Value>(bytes: Uint8Array): Value
export function deserializeValue(bytes: Uint8Array): unknown {
  const version = bytes[1] ?? 0
  if (bytes[0] !== HEADER || version < VERSION || version > PLAUSIBLE_VERSION_MAX)
    throw damaged('it has no known header')
  try {
    // Only a release that left the format to V8 writes a later version.
    return version > READABLE_VERSION_MAX ? deserialize(bytes) : new Reader(bytes).value()
  } catch (error) {
    if (version > READABLE_VERSION_MAX) throw newer(`version ${version} of V8's format`)
    throw isFromNewerCode(error) ? error : damaged(messageOf(error))
  }
}

class Reader {
  readonly #bytes: Buffer
  readonly #objects: unknown[] = []
  #at = 2

  constructor(bytes: Uint8Array) {
    this.#bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  }

  value(): unknown {
    const isPadded = this.#bytes[this.#at] === TAG.PADDING
    const tag = this.#tag()
    switch (tag) {
      case TAG.LATIN1:
        return this.#text('latin1')
      case TAG.UTF16:
        return this.#text('utf16le')
      case TAG.UTF8:
        return this.#text('utf8')
      case TAG.INT32: {
        const zigzag = this.#varint()
        return (zigzag >>> 1) ^ -(zigzag & 1)
      }
      case TAG.UINT32:
        return this.#varint()
      case TAG.DOUBLE:
        return this.#double()
      case TAG.BIGINT:
        return this.#bigint()
      case TAG.TRUE:
      case TAG.FALSE:
        return tag === TAG.TRUE
      case TAG.NULL:
        return null
      case TAG.UNDEFINED:
        return undefined
      case TAG.REFERENCE:
        return this.#objects[this.#varint()] ?? fail('it refers to no object')
      case TAG.OBJECT:
        return this.#fields(this.#numbered(isPadded ? Object.create(null) : {}), TAG.OBJECT_END)
      case TAG.DENSE_ARRAY:
      case TAG.SPARSE_ARRAY:
        return this.#array(tag === TAG.DENSE_ARRAY)
      case TAG.MAP:
        return this.#map()
      case TAG.SET:
        return this.#set()
      case TAG.ERROR:
        return this.#error()
      case TAG.VIEW:
        return this.#viewOrAddition()
      default:
        return this.#numbered(this.#leaf(tag))
    }
  }

  /** An object that holds no others. */
  #leaf(tag: number): object {
    switch (tag) {
      case TAG.DATE:
        return new Date(this.#double())
      case TAG.TRUE_OBJECT:
      case TAG.FALSE_OBJECT:
        return Object(tag === TAG.TRUE_OBJECT)
      case TAG.NUMBER_OBJECT:
        return Object(this.#double())
      case TAG.BIGINT_OBJECT:
        return Object(this.#bigint())
      case TAG.STRING_OBJECT:
        return Object(this.#string())
      case TAG.REGEXP:
        return this.#regExp()
      case TAG.ARRAY_BUFFER:
        return this.#copy(this.#varint()).buffer
      case TAG.RESIZABLE_ARRAY_BUFFER: {
        const [length, maxByteLength] = [this.#varint(), this.#varint()]
        const bytes = this.#copy(length)
        const buffer: ArrayBuffer = Reflect.construct(ArrayBuffer, [length, { maxByteLength }])
        new Uint8Array(buffer).set(bytes)
        return buffer
      }
      default:
        return fail(`it has the unknown tag ${tag}`)
    }
  }

  #numbered<Value>(object: Value): Value {
    this.#objects.push(object)
    return object
  }

  #fields(object: object, end: number): object {
    const fields = object as Record<string | number, unknown>
    let count = 0
    for (; !this.#takes(end); count++) {
      const key = this.#name()
      if (typeof key !== 'string' && typeof key !== 'number') return fail('a field has no name')
      const value = this.value()
      // An assignment to `__proto__` would change the prototype.
      if (key in fields) define(fields, key, value, true)
      else fields[key] = value
    }
    if (this.#varint() !== count) fail('a field is missing')
    return object
  }

  /** As `value`, but a name that was read before is the same string again. */
  #name(): unknown {
    const bytes = this.#bytes
    const length = bytes[this.#at + 1] ?? 0
    if (bytes[this.#at] !== TAG.LATIN1 || length > NAME_CHARACTERS_MAX) return this.value()
    const from = this.#skip(2 + length) + 2
    let slot = 0
    for (let at = 0; at < length; at++) slot = (slot * 31 + (bytes[from + at] ?? 0)) % NAME_SLOTS
    const known = names[slot] ?? ''
    let isSame = known.length === length
    for (let at = 0; isSame && at < length; at++) isSame = known.charCodeAt(at) === bytes[from + at]
    if (isSame) return known
    const name = bytes.toString('latin1', from, this.#at)
    names[slot] = name
    return name
  }

  #array(isDense: boolean): unknown[] {
    const length = this.#varint()
    const array = this.#numbered<unknown[]>([])
    for (let at = 0; isDense && at < length; at++)
      if (!this.#takes(TAG.HOLE)) array[at] = this.value()
    this.#fields(array, isDense ? TAG.DENSE_ARRAY_END : TAG.SPARSE_ARRAY_END)
    if (this.#varint() !== length) fail('an array has two lengths')
    if (array.length < length) {
      // Setting `length` would allocate room for all the holes.
      array[length - 1] = undefined
      Reflect.deleteProperty(array, length - 1)
    }
    return array
  }

  #map(): Map<unknown, unknown> {
    const map = this.#numbered(new Map())
    while (!this.#takes(TAG.MAP_END)) map.set(this.value(), this.value())
    if (this.#varint() !== map.size * 2) fail('an entry is missing')
    return map
  }

  #set(): Set<unknown> {
    const set = this.#numbered(new Set())
    while (!this.#takes(TAG.SET_END)) set.add(this.value())
    if (this.#varint() !== set.size) fail('an item is missing')
    return set
  }

  /** The order of the parts differs between versions of V8. */
  #error(): Error {
    const Class = ERROR_CLASSES.get(this.#bytes[this.#at] ?? 0)
    if (Class !== undefined) this.#at++
    const { name } = Class ?? Error
    const error = this.#numbered(blankError([name, name, '']))
    define(error, 'stack', undefined, false)
    for (let tag = this.#byte(); tag !== ERROR_TAG.END; tag = this.#byte()) {
      if (tag === ERROR_TAG.MESSAGE) define(error, 'message', this.#string(), false)
      else if (tag === ERROR_TAG.STACK) define(error, 'stack', this.#string(), false)
      else if (tag === ERROR_TAG.CAUSE) define(error, 'cause', this.value(), false)
      else fail(`an error has the unknown part ${tag}`)
    }
    return error
  }

  #regExp(): RegExp {
    const [source, bits] = [this.#string(), this.#varint()]
    if (bits >= 2 ** REGEXP_FLAGS.length) throw newer('a flag of a regular expression')
    try {
      return new RegExp(source, [...REGEXP_FLAGS].filter((_, bit) => bits & (1 << bit)).join(''))
    } catch {
      throw newer('the syntax of a regular expression')
    }
  }

  #viewOrAddition(): object {
    const type = this.#varint()
    const { buffer } = this.#copy(this.#varint())
    const make = ADDITIONS.get(type)
    if (make === undefined) return this.#numbered(this.#view(VIEW_CLASSES[type], buffer))
    // It gets its number before its parts do, although it is made after them.
    const number = this.#objects.push(undefined) - 1
    const parts = this.value()
    // A few bytes can claim billions of holes, which the maker would visit.
    if (!isDense(parts) || parts.some((it) => Array.isArray(it) && !isDense(it)))
      fail('a value lacks its parts')
    try {
      const made = make(parts as never)
      this.#objects[number] = made
      return made
    } catch (error) {
      throw newer(`a part of it (${messageOf(error)})`)
    }
  }

  #view(name: string | undefined, buffer: ArrayBuffer): ArrayBufferView {
    if (name === 'Buffer') return Buffer.from(buffer)
    const Class = name && Reflect.get(globalThis, name)
    if (Class === undefined) throw newer(name ?? 'a kind of value in it')
    return new Class(buffer)
  }

  #bigint(): bigint {
    const bits = this.#varint()
    const size = this.#unsigned(bits >>> 1)
    return bits & 1 ? -size : size
  }

  #unsigned(length: number): bigint {
    if (length === 8) return this.#bytes.readBigUInt64LE(this.#skip(8))
    return BigInt(`0x0${Buffer.from(this.#copy(length).reverse()).toString('hex')}`)
  }

  #string(): string {
    const text = this.value()
    return typeof text === 'string' ? text : fail('a text is missing')
  }

  #text(encoding: BufferEncoding): string {
    const length = this.#varint()
    const from = this.#skip(length)
    const bytes = this.#bytes
    if (encoding !== 'latin1' || length > SHORT_CHARACTERS)
      return bytes.toString(encoding, from, this.#at)
    let text = ''
    for (let at = from; at < this.#at; at++) text += String.fromCharCode(bytes[at] ?? 0)
    return text
  }

  #double(): number {
    return this.#bytes.readDoubleLE(this.#skip(8))
  }

  #copy(length: number): Uint8Array<ArrayBuffer> {
    return new Uint8Array(this.#bytes.subarray(this.#skip(length), this.#at))
  }

  #varint(): number {
    for (let number = 0, scale = 1; scale <= 2 ** 49; scale *= 0x80) {
      const byte = this.#byte()
      number += (byte & 0x7f) * scale
      if (byte < 0x80) return number
    }
    return fail('a number is too long')
  }

  /** Skips the next tag if it is this one. */
  #takes(tag: number): boolean {
    const start = this.#at
    if (this.#tag() === tag) return true
    this.#at = start
    return false
  }

  #tag(): number {
    let tag = this.#byte()
    while (tag === TAG.PADDING) tag = this.#byte()
    return tag
  }

  #byte(): number {
    return this.#bytes[this.#at++] ?? fail('it is cut off')
  }

  /** Returns where the skipped bytes begin. */
  #skip(length: number): number {
    if (this.#at + length > this.#bytes.length) fail('it is cut off')
    this.#at += length
    return this.#at - length
  }
}

function isDense(value: unknown): value is unknown[] {
  return Array.isArray(value) && Object.keys(value).length === value.length
}

function define(object: object, key: string | number, value: unknown, enumerable: boolean): void {
  Object.defineProperty(object, key, { value, enumerable, writable: true, configurable: true })
}

function fail(reason: string): never {
  throw new Error(reason)
}

function damaged(reason: string): ActorError {
  return new ActorError('ACTOR_NOT_ENCODABLE', `A stored value cannot be read: ${reason}.`)
}

function newer(what: string): ActorError {
  const text = `A stored value needs a newer release of actorlog, or a newer Node.js than ${process.version}: this process does not know ${what}.`
  return Object.defineProperty(new ActorError('ACTOR_NOT_ENCODABLE', text), NEWER, { value: true })
}
