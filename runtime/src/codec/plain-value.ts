// Plain data as bytes: a tag, then the content. Unlike `v8.serialize` it writes straight into a ring, leaves lent views
// out, and refuses class instances instead of stripping them.
import { ActorError } from '../errors.ts'
import type { Views } from './codec.ts'

const UNDEFINED = 0
const NULL = 1
const FALSE = 2
const TRUE = 3
const INT32 = 4
const FLOAT64 = 5
const BIGINT = 6
const SHORT_TEXT = 7
const TEXT = 8
const BYTES = 9
const LENT = 10
const ARRAY = 11
const OBJECT = 12
const MAP = 13
const SET = 14

/** A tag and a number, length or count. */
const HEAD_BYTES = 5
const NUMBER_BYTES = 9
/** Up to this length, Latin-1 text is copied by a loop and read through a cache: nearly all of it is field names. */
const SHORT_LENGTH_MAX = 32
const CACHED_TEXTS = 1024
/** Also ends a cycle. */
const DEPTH_MAX = 64
const NO_FIELDS: readonly string[] = []

/** What is left out of a value. */
export interface Omissions {
  /** Views of which only a number is written. */
  readonly lent: ReadonlyMap<Uint8Array, number>
  /** Fields of the outermost object. */
  readonly skipped: readonly string[]
}

/** An upper bound on what `writeValue` writes. Throws ACTOR_NOT_ENCODABLE for anything but plain data. */
export function valueBytesMax(value: unknown, omissions: Omissions, depth = 0, field = ''): number {
  if (typeof value === 'string') return HEAD_BYTES + 2 * value.length
  if (typeof value === 'bigint') return 1 + valueBytesMax(String(value), omissions)
  if (typeof value === 'function' || typeof value === 'symbol')
    throw refusal(`a ${typeof value}`, field)
  if (typeof value !== 'object' || value === null) return NUMBER_BYTES
  if (value instanceof Uint8Array) {
    return HEAD_BYTES + (omissions.lent.has(value) ? 0 : value.length)
  }
  if (depth === DEPTH_MAX) throw refusal(`a cycle, or more than ${DEPTH_MAX} levels`, field)
  let sizeBytes = HEAD_BYTES
  if (Array.isArray(value) || value instanceof Set || value instanceof Map) {
    for (const item of value) sizeBytes += valueBytesMax(item, omissions, depth + 1, field)
    return sizeBytes
  }
  if (!isPlainObject(value)) throw refusal(`an instance of ${value.constructor?.name}`, field)
  for (const name in value) {
    if (depth === 0 && omissions.skipped.includes(name)) continue
    sizeBytes +=
      HEAD_BYTES +
      2 * name.length +
      valueBytesMax(value[name], omissions, depth + 1, depth === 0 ? name : field)
  }
  return sizeBytes
}

/** Writes an object that `valueBytesMax` has accepted; returns the position after it. */
export function writeValue(value: object, memory: Views, at: number, omissions: Omissions): number {
  const writer = new ValueWriter(memory, at, omissions.lent)
  writer.fields(value, omissions.skipped)
  return writer.at
}

/** Reads what `writeValue` wrote. Nothing in the result refers to `memory`. */
export function readValue(memory: Views, at: number, lent: readonly Uint8Array[]): unknown {
  return new ValueReader(memory, at, lent).value()
}

class ValueWriter {
  at: number
  readonly #memory: Views
  readonly #lent: Omissions['lent']

  constructor(memory: Views, at: number, lent: Omissions['lent']) {
    this.#memory = memory
    this.at = at
    this.#lent = lent
  }

  fields(value: object, skipped: readonly string[]): void {
    const start = this.at
    this.#head(OBJECT, 0)
    let count = 0
    for (const name in value) {
      if (skipped.includes(name)) continue
      this.#text(name)
      this.#value((value as Record<string, unknown>)[name])
      count++
    }
    this.#memory.view.setInt32(start + 1, count, true)
  }

  #value(value: unknown): void {
    if (typeof value === 'number') this.#number(value)
    else if (typeof value === 'string') this.#text(value)
    else if (typeof value === 'boolean') this.#tag(value ? TRUE : FALSE)
    else if (value === undefined || value === null) this.#tag(value === null ? NULL : UNDEFINED)
    else if (typeof value === 'bigint') {
      this.#tag(BIGINT)
      this.#text(String(value))
    } else if (Array.isArray(value)) this.#items(ARRAY, value.length, value)
    else if (value instanceof Uint8Array) this.#bytes(value)
    else if (value instanceof Map) this.#items(MAP, value.size, value)
    else if (value instanceof Set) this.#items(SET, value.size, value)
    else this.fields(value, NO_FIELDS)
  }

  #items(tag: number, count: number, items: Iterable<unknown>): void {
    this.#head(tag, count)
    for (const item of items) this.#value(item)
  }

  #number(value: number): void {
    if (Object.is(value | 0, value)) return this.#head(INT32, value)
    this.#tag(FLOAT64)
    this.#memory.view.setFloat64(this.at, value, true)
    this.at += 8
  }

  #text(text: string): void {
    const { bytes } = this.#memory
    const { length } = text
    if (length <= SHORT_LENGTH_MAX) {
      let bits = 0
      for (let i = 0; i < length; i++) {
        const code = text.charCodeAt(i)
        bits |= code
        bytes[this.at + 2 + i] = code
      }
      if (bits < 256) {
        this.#tag(SHORT_TEXT)
        bytes[this.at] = length
        this.at += 1 + length
        return
      }
    }
    // UTF-16 keeps lone surrogates, which UTF-8 would replace.
    this.#head(TEXT, 2 * length)
    this.at += bytes.write(text, this.at, 2 * length, 'utf16le')
  }

  #bytes(value: Uint8Array): void {
    const index = this.#lent.get(value)
    if (index !== undefined) return this.#head(LENT, index)
    this.#head(BYTES, value.length)
    this.#memory.bytes.set(value, this.at)
    this.at += value.length
  }

  #head(tag: number, number: number): void {
    this.#tag(tag)
    this.#memory.view.setInt32(this.at, number, true)
    this.at += 4
  }

  #tag(tag: number): void {
    this.#memory.bytes[this.at++] = tag
  }
}

const cachedTexts: string[] = new Array(CACHED_TEXTS).fill('')

class ValueReader {
  readonly #memory: Views
  readonly #lent: readonly Uint8Array[]
  #at: number

  constructor(memory: Views, at: number, lent: readonly Uint8Array[]) {
    this.#memory = memory
    this.#at = at
    this.#lent = lent
  }

  value(): unknown {
    const { bytes, view } = this.#memory
    const tag = bytes[this.#at++]
    switch (tag) {
      case UNDEFINED:
        return undefined
      case NULL:
        return null
      case FALSE:
      case TRUE:
        return tag === TRUE
      case INT32:
        return this.#int32()
      case FLOAT64:
        this.#at += 8
        return view.getFloat64(this.#at - 8, true)
      case BIGINT:
        return BigInt(this.value() as string)
      case SHORT_TEXT:
        return this.#shortText()
      case TEXT:
        return this.#counted().toString('utf16le')
      case BYTES:
        return new Uint8Array(this.#counted())
      case LENT:
        return this.#lent[this.#int32()]
      case ARRAY:
        return this.#items()
      case MAP:
        return new Map(this.#items() as [unknown, unknown][])
      case SET:
        return new Set(this.#items())
      default:
        return this.#fields()
    }
  }

  #fields(): object {
    const value: Record<string, unknown> = {}
    for (let left = this.#int32(); left > 0; left--) {
      const name = this.value() as string
      const field = this.value()
      // Users name topics and groups, and such names may be keys.
      if (name === '__proto__') Object.defineProperty(value, name, ownField(field))
      else value[name] = field
    }
    return value
  }

  #items(): unknown[] {
    const items: unknown[] = []
    for (let left = this.#int32(); left > 0; left--) items.push(this.value())
    return items
  }

  #shortText(): string {
    const { bytes } = this.#memory
    const length = bytes[this.#at] as number
    const start = this.#at + 1
    this.#at = start + length
    let hash = length
    for (let i = 0; i < length; i++) hash = (Math.imul(hash, 31) + (bytes[start + i] as number)) | 0
    const slot = hash & (CACHED_TEXTS - 1)
    const cached = cachedTexts[slot] as string
    let isSame = cached.length === length
    for (let i = 0; isSame && i < length; i++) isSame = cached.charCodeAt(i) === bytes[start + i]
    if (isSame) return cached
    const text = bytes.toString('latin1', start, start + length)
    cachedTexts[slot] = text
    return text
  }

  #counted(): Buffer {
    const length = this.#int32()
    this.#at += length
    return this.#memory.bytes.subarray(this.#at - length, this.#at)
  }

  #int32(): number {
    this.#at += 4
    return this.#memory.view.getInt32(this.#at - 4, true)
  }
}

function ownField(value: unknown): PropertyDescriptor {
  return { value, enumerable: true, writable: true, configurable: true }
}

function isPlainObject(value: object): value is Record<string, unknown> {
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === Object.prototype || prototype === null
}

function refusal(what: string, field: string): ActorError {
  const text = `A message that may cross threads is plain data, but its field '${field}' holds ${what}.`
  return new ActorError('ACTOR_NOT_ENCODABLE', text)
}
