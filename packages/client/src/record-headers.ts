// The headers of a consumed record: names may repeat, order is kept, values are bytes or null.

import { Buffer, isUtf8 } from 'node:buffer'
import { invalidArgument } from './errors.ts'

const toText = new TextDecoder('utf-8', { ignoreBOM: true })
const noPairs: Pairs = []

/** Headers to send: an object, or pairs if a name occurs more than once. */
export type HeadersInput =
  | Readonly<Record<string, string | Uint8Array | null>>
  | Iterable<readonly [string, string | Uint8Array | null]>

type Pairs = readonly (readonly [string, Uint8Array | null])[]

/** Headers that are still in the bytes of their batch. */
export interface UnreadHeaders {
  readonly length: number
  read(): Pairs
}

/**
 * A spread and `Object.assign` read each own enumerable property, and would otherwise copy nothing. Under a symbol, it
 * does not disturb `structuredClone` or a message to an actor.
 */
const NO_SPREAD = Symbol('no spread')
const refusingSpread: PropertyDescriptor = {
  enumerable: true,
  get() {
    throw invalidArgument(
      "record.headers is no plain object: write [...record.headers, ['name', 'value']], or Object.fromEntries(record.headers)",
    )
  },
}

/** Not a parameter of the constructor, which is public. */
let setUnread: (headers: RecordHeaders, unread: UnreadHeaders) => void

/** A record's headers, in the order they were written. */
export class RecordHeaders {
  #headers: Pairs | UnreadHeaders

  constructor(pairs: readonly (readonly [string, Uint8Array | null])[]) {
    this.#headers = pairs
    Object.defineProperty(this, NO_SPREAD, refusingSpread)
  }

  static {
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

  get #pairs(): Pairs {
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

/** The headers of a consumed record, or of one in a batch. */
export type AnyHeaders =
  RecordHeaders | readonly { readonly key: string; readonly value: Uint8Array | null }[]

/** The bytes of the last header with that name. */
export function lastHeader(headers: AnyHeaders, name: string): Uint8Array | null | undefined {
  return 'getAll' in headers
    ? headers.getAll(name).at(-1)
    : headers.findLast(({ key }) => key === name)?.value
}

/** The headers of records that have none. */
export const noHeaders: RecordHeaders = new RecordHeaders(noPairs)
