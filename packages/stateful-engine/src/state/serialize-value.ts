// Writes a value in the format of `value-format.ts`. The bytes depend on the value alone.

import { types } from 'node:util'
import { pairsOf, type RecordHeaders } from '@actorlog/io-node/record-headers'
import { storedLossOf } from '@actorlog/io-node/stored-losses'
import { partsOfTemporal } from '@actorlog/io-node/temporal-values'
import { isBareError, kindOf, type ValueKind } from '@actorlog/io-node/value-kinds'
import { ActorError, isRef, messageOf, partsOfError, serialize } from '@actorlog/runtime/actors'
import { isRedacted, redactedError } from './redacted-errors.ts'
import { encodeStorable, type ObjectCheck, placeOf } from './storable.ts'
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

const NOT_LATIN1 = /[\u0100-\uffff]/
const SHORT_CHARACTERS = 24
const MESSAGE_CHARACTERS_MAX = 400
/** A bigint up to this, such as the nanoseconds of an Instant, is written without its digits. */
const WORD_MAX = 2n ** 64n - 1n
const FIRST_BYTES = 4096
const SPARE_BYTES_MAX = 1024 * 1024
/** Any reader's stack has room for this depth. */
const SAFE_DEPTH = 500

/** The buffer of the last writer. A writer takes it while it runs, since a getter may start another. */
let spare: Buffer | undefined

/** Throws ACTOR_NOT_ENCODABLE for a function, a symbol, a ref, shared memory, a handle or data that would be lost. */
export function serializeValue(value: unknown): Buffer {
  return serializeChecking(value, undefined)
}

/** As `checkStorable` and then `serializeValue`, in one walk. */
export function serializeState(state: unknown, owner: string): Buffer {
  return encodeStorable(state, owner, serializeChecking)
}

/** As `serializeValue`, for `encodeStorable`. */
export function serializeChecking(value: unknown, check: ObjectCheck | undefined): Buffer {
  try {
    return new Writer(value, check).write()
  } catch (cause) {
    if (cause instanceof ActorError) throw cause
    const text = `A value cannot be stored: ${messageOf(cause).slice(0, MESSAGE_CHARACTERS_MAX)}`
    throw new ActorError('ACTOR_NOT_ENCODABLE', text, { cause })
  }
}

/**
 * The error that is stored for an error. One that needs no addition is stored as it is, since its bytes and its hash
 * must stay those of earlier releases. Any other is redacted, as a thrown one is.
 */
export function storedErrorOf(error: Error): Error {
  if (isRedacted(error)) return error
  try {
    if (isBareError(error) && new Writer(error, undefined, false).write()) return error
  } catch {
    // Its cause needs an addition, or cannot be stored.
  }
  return redactedError(error, serializeValue)
}

class Writer {
  readonly #root: unknown
  readonly #numbers = new Map<object, number>()
  readonly #takesAdditions: boolean
  #check: ObjectCheck | undefined
  #bytes: Buffer
  #length = 0
  #depthMax = 0

  constructor(root: unknown, check: ObjectCheck | undefined, takesAdditions = true) {
    this.#takesAdditions = takesAdditions
    this.#root = root
    this.#check = check
    this.#bytes = spare ?? Buffer.allocUnsafeSlow(FIRST_BYTES)
    spare = undefined
  }

  write(): Buffer {
    this.#byte(HEADER)
    this.#byte(VERSION)
    this.#value(this.#root, 0)
    this.#byte(0)
    if (this.#depthMax >= SAFE_DEPTH) checkDepth(this.#depthMax)
    const written = this.#bytes.subarray(0, this.#length)
    if (this.#bytes.length > SPARE_BYTES_MAX) return written
    spare = this.#bytes
    return Buffer.from(written)
  }

  #value(value: unknown, depth: number): void {
    if (typeof value === 'string') return this.#string(value)
    if (typeof value === 'number') return this.#number(value)
    if (typeof value === 'boolean') return this.#byte(value ? TAG.TRUE : TAG.FALSE)
    if (typeof value === 'bigint') return this.#bigint(TAG.BIGINT, value)
    if (value === undefined) return this.#byte(TAG.UNDEFINED)
    if (value === null) return this.#byte(TAG.NULL)
    if (typeof value !== 'object')
      return this.#refuse(
        value,
        `a ${typeof value}, which structuredClone refuses. Pass on plain data instead`,
      )
    const number = this.#numbers.get(value)
    if (number !== undefined) return this.#tagged(TAG.REFERENCE, number)
    this.#numbers.set(value, this.#numbers.size)
    this.#check?.(value)
    if (depth > this.#depthMax) this.#depthMax = depth
    if (types.isProxy(value)) this.#refuse(value, 'a Proxy. Pass on plain data instead')
    const kind = kindOf(value)
    if (kind !== 'object') this.#checkWhole(value, kind)
    this.#object(value, kind, depth + 1)
  }

  #checkWhole(object: object, kind: ValueKind): void {
    const loss = storedLossOf(object, kind)
    if (loss === undefined) return
    // It throws the error that names the ref.
    if (isRef(object)) serialize(object)
    const why = types.isPromise(object) ? '. Await it first' : `, which would come back ${loss}`
    this.#refuse(object, `an instance of ${object.constructor?.name || 'a class'}${why}`)
  }

  #refuse(part: unknown, what: string): never {
    throw new TypeError(`${placeOf(part, this.#root)} is ${what}.`)
  }

  #fields(object: object, keys: readonly string[], end: number, depth: number): void {
    for (const key of keys) {
      this.#string(key)
      this.#value((object as Record<string, unknown>)[key], depth)
    }
    this.#tagged(end, keys.length)
  }

  #array(array: readonly unknown[], depth: number): void {
    const { length } = array
    const keys = Object.keys(array)
    // Indexes come first and in order, so the last one is in its place only if there is no hole.
    if (length === 0 || keys[length - 1] === `${length - 1}`) {
      this.#tagged(TAG.DENSE_ARRAY, length)
      for (let at = 0; at < length; at++) this.#value(array[at], depth)
      this.#fields(array, keys.slice(length), TAG.DENSE_ARRAY_END, depth)
    } else {
      this.#tagged(TAG.SPARSE_ARRAY, length)
      this.#fields(array, keys, TAG.SPARSE_ARRAY_END, depth)
    }
    this.#varint(length)
  }

  #object(object: object, kind: ValueKind, depth: number): void {
    switch (kind) {
      case 'object':
      case 'instance':
        if (Object.getPrototypeOf(object) === null) this.#byte(TAG.PADDING)
        this.#byte(TAG.OBJECT)
        return this.#fields(object, Object.keys(object), TAG.OBJECT_END, depth)
      case 'array':
        return this.#array(object as unknown[], depth)
      case 'date':
        return this.#double(TAG.DATE, Date.prototype.getTime.call(object))
      case 'map': {
        const items: unknown[] = []
        Map.prototype.forEach.call(object, (item, key) => items.push(key, item))
        return this.#items(TAG.MAP, items, TAG.MAP_END, depth)
      }
      case 'set':
        return this.#items(TAG.SET, [...Set.prototype.values.call(object)], TAG.SET_END, depth)
      case 'view':
        return this.#view(object as ArrayBufferView)
      case 'buffer':
        if (types.isArrayBuffer(object)) return this.#arrayBuffer(object)
        return this.#refuse(object, 'an instance of SharedArrayBuffer. Store a copy of it')
      case 'regexp':
        return this.#regExp(object as RegExp)
      case 'boxed':
        return this.#boxed(object)
      case 'error':
        return this.#error(object as Error, depth)
      case 'temporal':
        return this.#addition(ADDITION.TEMPORAL, partsOfTemporal(object), depth)
      case 'headers':
        return this.#addition(ADDITION.HEADERS, pairsOf(object as RecordHeaders), depth)
      default:
        return kind satisfies never
    }
  }

  #addition(type: number, parts: readonly unknown[], depth: number): void {
    if (!this.#takesAdditions) throw new TypeError('it needs an addition')
    this.#tagged(TAG.VIEW, type)
    this.#varint(0)
    // The parts are ours, and no objects of the state.
    const check = this.#check
    this.#check = undefined
    this.#value(parts, depth)
    this.#check = check
  }

  #regExp({ source, flags }: RegExp): void {
    this.#byte(TAG.REGEXP)
    this.#string(source)
    this.#varint([...flags].reduce((all, it) => all | (1 << REGEXP_FLAGS.indexOf(it)), 0))
  }

  #items(begin: number, items: readonly unknown[], end: number, depth: number): void {
    this.#byte(begin)
    for (const item of items) this.#value(item, depth)
    this.#tagged(end, items.length)
  }

  #boxed(object: object): void {
    const value: unknown = object.valueOf()
    if (typeof value === 'boolean') this.#byte(value ? TAG.TRUE_OBJECT : TAG.FALSE_OBJECT)
    else if (typeof value === 'number') this.#double(TAG.NUMBER_OBJECT, value)
    else if (typeof value === 'bigint') this.#bigint(TAG.BIGINT_OBJECT, value)
    else if (typeof value === 'string') {
      this.#byte(TAG.STRING_OBJECT)
      this.#string(value)
    } else this.#refuse(object, 'an instance of Symbol')
  }

  #view(view: ArrayBufferView): void {
    const name = view.constructor === Buffer ? 'Buffer' : Reflect.get(view, Symbol.toStringTag)
    const number = VIEW_CLASSES.indexOf(name)
    if (number < 0) throw new TypeError(`it holds a ${name}`)
    if (types.isSharedArrayBuffer(view.buffer))
      throw new TypeError(`it holds a ${name} on a SharedArrayBuffer. Store a copy of it.`)
    this.#tagged(TAG.VIEW, number)
    this.#varint(view.byteLength)
    this.#raw(new Uint8Array(view.buffer, view.byteOffset, view.byteLength))
  }

  #arrayBuffer(buffer: ArrayBuffer & { resizable?: boolean; maxByteLength?: number }): void {
    const { resizable, byteLength, maxByteLength = byteLength } = buffer
    this.#tagged(resizable ? TAG.RESIZABLE_ARRAY_BUFFER : TAG.ARRAY_BUFFER, byteLength)
    if (resizable) this.#varint(maxByteLength)
    this.#raw(new Uint8Array(buffer))
  }

  #error(given: Error, depth: number): void {
    const error = this.#takesAdditions ? storedErrorOf(given) : given
    if (isBareError(error)) this.#bareError(error, depth)
    else this.#addition(ADDITION.ERROR, partsOfError(error), depth)
  }

  /** In the one order that every V8 reads. */
  #bareError(error: Error, depth: number): void {
    this.#byte(TAG.ERROR)
    for (const [tag, { name }] of ERROR_CLASSES) if (error.name === name) this.#byte(tag)
    const message = Object.getOwnPropertyDescriptor(error, 'message')
    if (message !== undefined && 'value' in message) {
      this.#byte(ERROR_TAG.MESSAGE)
      this.#string(`${message.value}`)
    }
    if (typeof error.stack === 'string') {
      this.#byte(ERROR_TAG.STACK)
      this.#string(error.stack)
    }
    const cause = Object.getOwnPropertyDescriptor(error, 'cause')
    if (cause !== undefined && 'value' in cause) {
      this.#byte(ERROR_TAG.CAUSE)
      this.#value(cause.value, depth)
    }
    this.#byte(ERROR_TAG.END)
  }

  #number(value: number): void {
    if (Object.is(value, value | 0)) this.#tagged(TAG.INT32, ((value << 1) ^ (value >> 31)) >>> 0)
    else this.#double(TAG.DOUBLE, value)
  }

  #double(tag: number, value: number): void {
    this.#byte(tag)
    this.#reserve(8)
    // NaN has many bit patterns.
    this.#length = this.#bytes.writeDoubleLE(Number.isNaN(value) ? Number.NaN : value, this.#length)
  }

  /** The sign and the length, then words of 64 bits, the lowest byte first. */
  #bigint(tag: number, value: bigint): void {
    const size = value < 0n ? -value : value
    if (size > 0n && size <= WORD_MAX) {
      this.#tagged(tag, 16 + Number(value < 0n))
      this.#reserve(8)
      this.#length = this.#bytes.writeBigUInt64LE(size, this.#length)
      return
    }
    const digits = size === 0n ? '' : size.toString(16)
    const bytes = Math.ceil(digits.length / 16) * 8
    this.#tagged(tag, bytes * 2 + Number(value < 0n))
    this.#raw(Buffer.from(digits.padStart(bytes * 2, '0'), 'hex').reverse())
  }

  #string(text: string): void {
    const { length } = text
    if (length <= SHORT_CHARACTERS && this.#shortLatin1(text)) return
    const isWide = NOT_LATIN1.test(text)
    const size = isWide ? length * 2 : length
    this.#tagged(isWide ? TAG.UTF16 : TAG.LATIN1, size)
    this.#reserve(size)
    this.#length += this.#bytes.write(text, this.#length, isWide ? 'utf16le' : 'latin1')
  }

  /** A loop copies a few characters faster than a Buffer. False, with nothing written, if one of them is wide. */
  #shortLatin1(text: string): boolean {
    const { length } = text
    this.#reserve(2 + length)
    const bytes = this.#bytes
    let end = this.#length
    bytes[end++] = TAG.LATIN1
    bytes[end++] = length
    for (let at = 0; at < length; at++) {
      const code = text.charCodeAt(at)
      if (code > 0xff) return false
      bytes[end++] = code
    }
    this.#length = end
    return true
  }

  #tagged(tag: number, number: number): void {
    this.#byte(tag)
    this.#varint(number)
  }

  #varint(number: number): void {
    let rest = number
    for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) this.#byte((rest & 0x7f) | 0x80)
    this.#byte(rest)
  }

  #byte(byte: number): void {
    this.#reserve(1)
    this.#bytes[this.#length++] = byte
  }

  #raw(bytes: Uint8Array): void {
    this.#reserve(bytes.length)
    this.#bytes.set(bytes, this.#length)
    this.#length += bytes.length
  }

  #reserve(count: number): void {
    if (this.#length + count > this.#bytes.length) this.#grow(count)
  }

  #grow(count: number): void {
    const larger = Buffer.allocUnsafeSlow(Math.max(this.#length + count, this.#bytes.length * 2))
    this.#bytes.copy(larger, 0, 0, this.#length)
    this.#bytes = larger
  }
}

/** Throws for a depth that overflows V8's serializer, which needs more of the stack than any reader of ours. */
function checkDepth(depth: number): void {
  let nested: unknown[] = []
  for (let level = 0; level < depth; level++) nested = [nested]
  serialize(nested)
}
