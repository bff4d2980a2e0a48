// Reads a value in the format of format.ts.
import { type HeaderPairs, headersOfPairs } from '@actorlog/io-node/record-headers'
import { type TemporalParts, temporalOf } from '@actorlog/io-node/temporal-values'
import type { Address } from '../api/address.ts'
import { blankError, defineFields } from './error-parts.ts'
import * as format from './format.ts'
import type { RefTable } from './thread-ref.ts'

/** Up to this length a loop is faster than a call into Node. */
const SHORT_CHARACTERS = 12
const KNOWN_SLOTS = 1024

const double = new Float64Array(1)
const doubleBytes = new Uint8Array(double.buffer)
/** Short strings by a hash of their bytes. Keys repeat in every message, and V8 would look each new copy up. */
const knownStrings: string[] = new Array(KNOWN_SLOTS).fill('')

type ViewClass = (new (
  buffer: ArrayBufferLike,
  offset: number,
  length: number,
) => ArrayBufferView) & {
  readonly BYTES_PER_ELEMENT?: number
}

/** The value takes over the parcel's blocks and handles. */
export function readValue(
  parcel: Omit<format.Parcel, 'transferred'>,
  refs: RefTable | undefined,
  offset = 0,
): unknown {
  return new Reader(parcel, refs, offset).value()
}

class Reader {
  readonly #parcel: Omit<format.Parcel, 'transferred'>
  readonly #refs: RefTable | undefined
  readonly #bytes: Buffer
  readonly #objects: unknown[] = []
  readonly #keyLists: string[][] = []
  #at: number

  constructor(
    parcel: Omit<format.Parcel, 'transferred'>,
    refs: RefTable | undefined,
    offset: number,
  ) {
    const { bytes } = parcel
    this.#at = offset
    this.#parcel = parcel
    this.#refs = refs
    this.#bytes = Buffer.isBuffer(bytes)
      ? bytes
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  }

  value(): unknown {
    const tag = this.#bytes[this.#at++]
    switch (tag) {
      case format.INTEGER:
        return this.#count()
      case format.LATIN1:
        return this.#latin1(this.#count())
      case format.OBJECT:
        return this.#fields(this.#add({}))
      case format.ARRAY:
        return this.#array(this.#count())
      case format.DOUBLE:
        for (let index = 0; index < 8; index++)
          doubleBytes[index] = this.#bytes[this.#at++] as number
        return double[0]
      case format.UNDEFINED:
        return undefined
      case format.NULL:
        return null
      case format.FALSE:
        return false
      case format.TRUE:
        return true
      default:
        return this.#rareValue(tag)
    }
  }

  #rareValue(tag: number | undefined): unknown {
    switch (tag) {
      case format.UTF16:
        return this.#text('utf16le', 2 * this.#count())
      case format.BIGINT: {
        const digits = this.#string()
        return digits.startsWith('-') ? -BigInt(`0x${digits.slice(1)}`) : BigInt(`0x${digits}`)
      }
      case format.SEEN:
        return this.#objects[this.#count()]
      case format.DICTIONARY:
        return this.#fields(this.#add(Object.create(null)))
      case format.SPARSE_ARRAY:
        return this.#fields(this.#add(new Array(this.#count())))
      case format.DATE:
        return this.#add(new Date(this.value() as number))
      case format.REGEXP:
        return this.#add(new RegExp(this.#string(), this.#string()))
      case format.BOXED:
        return this.#add(Object(this.value()))
      case format.MAP: {
        const map = this.#add(new Map<unknown, unknown>())
        for (let left = this.#count(); left > 0; left--) map.set(this.value(), this.value())
        return map
      }
      case format.SET: {
        const set = this.#add(new Set<unknown>())
        for (let left = this.#count(); left > 0; left--) set.add(this.value())
        return set
      }
      case format.ERROR:
        return this.#error()
      case format.TEMPORAL:
        return this.#madeOfParts(() => temporalOf(this.value() as TemporalParts))
      case format.HEADERS:
        return this.#madeOfParts(() => headersOfPairs(this.value() as HeaderPairs))
      case format.REF:
        return this.#madeOfParts(() => this.#refs?.refOf(this.value() as Address))
      case format.BYTES: {
        const length = this.#count()
        this.#at += length
        return this.#add(format.ownCopy(this.#bytes.subarray(this.#at - length, this.#at)).buffer)
      }
      case format.VIEW:
        return this.#madeOfParts(() => this.#view())
      case format.TEXT_BLOCK:
        return this.#parcel.blocks[this.#count()]
      case format.BYTES_BLOCK:
        return this.#add((this.#parcel.blocks[this.#count()] as Uint8Array).buffer)
      case format.HANDLE:
        return this.#add(this.#parcel.handles[this.#count()])
      default:
        throw new Error(`A message has the unknown tag ${tag}.`)
    }
  }

  #add<Made>(object: Made): Made {
    this.#objects.push(object)
    return object
  }

  /** An object gets its number before its parts do, although it is made after them. */
  #madeOfParts(make: () => unknown): unknown {
    const number = this.#objects.push(undefined) - 1
    const made = make()
    this.#objects[number] = made
    return made
  }

  #array(length: number): unknown[] {
    const items = this.#add<unknown[]>([])
    for (let index = 0; index < length; index++) items.push(this.value())
    return items
  }

  #fields<Target extends object>(object: Target): Target {
    const keys = this.#keyLists[this.#count()] ?? this.#newKeys()
    for (const key of keys) {
      const value = this.value()
      if (key === '__proto__') define(object, key, value)
      else (object as Record<string, unknown>)[key] = value
    }
    return object
  }

  #newKeys(): string[] {
    const keys: string[] = []
    for (let left = this.#count(); left > 0; left--) keys.push(this.#string())
    this.#keyLists.push(keys)
    return keys
  }

  #error(): Error {
    const error = this.#add(blankError([this.#string(), this.#string(), this.#string()]))
    for (let left = this.#count(); left > 0; left--) {
      const [key, isEnumerable] = [this.#string(), this.value() === true]
      defineFields(error, [[key, this.value(), isEnumerable]])
    }
    return error
  }

  #view(): ArrayBufferView {
    const name = format.VIEW_NAMES[this.#count()] as string
    const offset = this.#count()
    const lengthBytes = this.#count()
    const buffer = this.value() as ArrayBufferLike
    if (name === 'Buffer') return Buffer.from(buffer, offset, lengthBytes)
    const View: ViewClass = Reflect.get(globalThis, name)
    return new View(buffer, offset, lengthBytes / (View.BYTES_PER_ELEMENT ?? 1))
  }

  #string(): string {
    return this.value() as string
  }

  #latin1(length: number): string {
    if (length > SHORT_CHARACTERS) return this.#text('latin1', length)
    const bytes = this.#bytes
    const start = this.#at
    this.#at += length
    let hash = length
    for (let at = start; at < start + length; at++) hash = (hash * 31 + (bytes[at] as number)) | 0
    const slot = hash & (KNOWN_SLOTS - 1)
    const known = knownStrings[slot] as string
    let same = known.length === length ? 0 : -1
    while (same >= 0 && same < length && known.charCodeAt(same) === bytes[start + same]) same++
    if (same === length) return known
    let text = ''
    for (let at = start; at < start + length; at++) text += String.fromCharCode(bytes[at] as number)
    knownStrings[slot] = text
    return text
  }

  #text(encoding: BufferEncoding, lengthBytes: number): string {
    this.#at += lengthBytes
    return this.#bytes.toString(encoding, this.#at - lengthBytes, this.#at)
  }

  #count(): number {
    let byte = this.#bytes[this.#at++] as number
    if (byte < 0x80) return byte
    let count = byte & 0x7f
    for (let factor = 0x80; byte >= 0x80; factor *= 0x80) {
      byte = this.#bytes[this.#at++] as number
      count += (byte & 0x7f) * factor
    }
    return count
  }
}

function define(object: object, key: string, value: unknown): void {
  Object.defineProperty(object, key, {
    value,
    enumerable: true,
    writable: true,
    configurable: true,
  })
}
