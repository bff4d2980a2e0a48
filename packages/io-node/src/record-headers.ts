// The headers of a consumed record: names may repeat, order is kept, values are bytes or null. The class is below the
// client, since a thread that has not loaded the client gets such headers in messages.
import { Buffer, isUtf8 } from 'node:buffer'
import { fieldOf } from './errors.ts'
import { withText } from './text-bytes.ts'

const toText = new TextDecoder('utf-8', { ignoreBOM: true })
const noPairs: HeaderPairs = []

export type HeaderPairs = readonly (readonly [string, Uint8Array | null])[]

/** Headers that are still in the bytes of their batch. */
export interface UnreadHeaders {
  readonly length: number
  read(): HeaderPairs
}

/**
 * The one own field of headers, with all their pairs. So whatever reads fields sees them: a comparison, a spread and
 * `structuredClone`. The producer and the JSON codecs refuse an object that a spread has given this field. So does an
 * HTTP client, as no header may have this name.
 */
export const PAIRS_FIELD = '[...headers]'

/** A getter, as most headers are never read. */
const pairsField: PropertyDescriptor = {
  enumerable: true,
  get(this: object): HeaderPairs | undefined {
    return readPairs(this)
  },
}

const BRAND = Symbol.for('actorlog.RecordHeaders')

let readPairs: (headers: object) => HeaderPairs | undefined

/** Not a parameter of the constructor, which is public. */
let setUnread: (headers: RecordHeaders, unread: UnreadHeaders) => void

/** A record's headers, in the order they were written. */
export class RecordHeaders {
  #headers: HeaderPairs | UnreadHeaders

  constructor(pairs: readonly (readonly [string, Uint8Array | null])[]) {
    this.#headers = pairs
    Object.defineProperty(this, PAIRS_FIELD, pairsField)
  }

  static {
    // A test runner may copy the getter to another object.
    readPairs = (headers) => (#headers in headers ? headers.#pairs : undefined)
    Object.defineProperty(RecordHeaders.prototype, BRAND, { value: true })
    setUnread = (headers, unread) => {
      headers.#headers = unread
    }
    // Not a method, which would be part of the public type.
    Object.defineProperty(RecordHeaders.prototype, Symbol.for('nodejs.util.inspect.custom'), {
      value(this: RecordHeaders) {
        return [...this].map(([name, value]) => [name, value && toText.decode(value)])
      },
    })
  }

  /** The number of headers. A name that occurs twice counts twice. */
  get size(): number {
    return this.#headers.length
  }

  get #pairs(): HeaderPairs {
    if ('read' in this.#headers) this.#headers = this.#headers.read()
    return this.#headers
  }

  /** The last value with that name, as text; in Kafka the last one counts. */
  get(name: string): string | undefined {
    const value = this.#pairs.findLast((pair) => pair[0] === name)?.[1]
    return value === undefined || value === null ? undefined : toText.decode(value)
  }

  /** Returns all values with that name, as bytes. */
  getAll(name: string): (Uint8Array | null)[] {
    return this.#pairs.filter((pair) => pair[0] === name).map((pair) => pair[1])
  }

  /** For `JSON.stringify`: each name with its text, or with a list if it repeats. Binary data is a Buffer. */
  toJSON(): Record<string, unknown> {
    const byName = new Map<string, unknown[]>()
    for (const [name, value] of this.#pairs) {
      const values = byName.get(name) ?? []
      values.push(value && (isUtf8(value) ? toText.decode(value) : Buffer.from(value)))
      byName.set(name, values)
    }
    return Object.fromEntries(
      [...byName].map(([name, all]) => [name, all.length > 1 ? all : all[0]]),
    )
  }

  /** Iterates over the names and values of all headers. */
  [Symbol.iterator](): IterableIterator<readonly [string, Uint8Array | null]> {
    return this.#pairs[Symbol.iterator]()
  }
}

/** They are read when the first one is asked for. */
export function unreadHeaders(unread: UnreadHeaders): RecordHeaders {
  const headers = new RecordHeaders(noPairs)
  setUnread(headers, unread)
  return headers
}

/** The headers of records that have none. */
export const noHeaders: RecordHeaders = new RecordHeaders(noPairs)

/** Also for those that another copy of this library has made. */
export function isRecordHeaders(object: object): object is RecordHeaders {
  return fieldOf(object, BRAND) === true
}

/** New arrays, so that a writer finds none of them twice. */
export function pairsOf(headers: RecordHeaders): HeaderPairs {
  return Array.from(headers, ([name, value]) => [name, value])
}

/** Reverses `pairsOf`, for a copy of the pairs. */
export function headersOfPairs(pairs: HeaderPairs): RecordHeaders {
  return new RecordHeaders(pairs.map(([name, value]) => [name, withText(value)]))
}
