// Gives consumed bytes the `toString()` of a Buffer, which users of other Node clients expect. They do not become
// Buffers: a Buffer's `slice()` does not copy, and a Buffer is not strictly equal to a Uint8Array (decision 0011).

import { Buffer } from 'node:buffer'
import { readUtf8 } from '@actorlog/bytes/text'

function text(this: Uint8Array, encoding?: BufferEncoding, start?: number, end?: number): string {
  // To ask a short copy for its `buffer` makes V8 allocate one.
  if ((encoding ?? start ?? end) === undefined) return readUtf8(this, 0, this.length)
  return Buffer.from(this.buffer, this.byteOffset, this.length).toString(encoding, start, end)
}

/** Not enumerable, so comparisons, copies and JSON do not see it. */
const property: PropertyDescriptor = { value: text, writable: true, configurable: true }

/**
 * Its `constructor` is Uint8Array. So Node, Jest and Vitest compare and print an instance as a Uint8Array, and `slice`
 * and `subarray` return plain ones.
 */
const TextBytes = class extends Uint8Array {} as Uint8ArrayConstructor
Object.defineProperties(TextBytes.prototype, {
  constructor: { value: Uint8Array },
  toString: property,
})

/** A view of a range of `bytes`, whose `toString()` gives its text. */
export function textView(bytes: Uint8Array, start: number, size: number): Uint8Array {
  return new TextBytes(bytes.buffer, bytes.byteOffset + start, size)
}

/** A copy, whose `toString()` gives its text. */
export function textCopy(bytes: Uint8Array | null): Uint8Array | null {
  return bytes && new TextBytes(bytes)
}

/** The same array, whose `toString()` now gives its text. That costs nine times as much as `textView`. */
export function withText(bytes: Uint8Array | null): Uint8Array | null {
  if (bytes !== null && !(bytes instanceof Buffer || bytes instanceof TextBytes))
    Reflect.defineProperty(bytes, 'toString', property)
  return bytes
}
