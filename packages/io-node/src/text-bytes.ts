// Gives consumed bytes the `toString()` of a Buffer, which users of other Node clients expect. They do not become
// Buffers: a Buffer's `slice()` does not copy, and neither it nor any subclass is strictly equal to a Uint8Array.

import { Buffer } from 'node:buffer'
import { readUtf8 } from '@actorlog/bytes/text'

function text(this: Uint8Array, encoding?: BufferEncoding, start?: number, end?: number): string {
  // To ask a short copy for its `buffer` makes V8 allocate one.
  if ((encoding ?? start ?? end) === undefined) return readUtf8(this, 0, this.length)
  return Buffer.from(this.buffer, this.byteOffset, this.length).toString(encoding, start, end)
}

/** Not enumerable, so comparisons, copies and JSON do not see it. */
const property: PropertyDescriptor = { value: text, writable: true, configurable: true }

/** The same array, whose `toString()` now gives its text. */
export function withText(bytes: Uint8Array | null): Uint8Array | null {
  if (bytes !== null && !(bytes instanceof Buffer))
    Reflect.defineProperty(bytes, 'toString', property)
  return bytes
}
