// Bytes as text, a character per byte. Such a string can key a Map, sorts as its bytes do, and keeps no buffer alive.

const NOT_ASCII = /[\x80-\uffff]/
/** Up to here the pattern is faster than counting the bytes. */
const PATTERN_CHARACTERS = 64
/** Up to here V8 joins strings by copying, and a loop is faster than a Buffer. */
const SHORT_BYTES = 12
/** Copying so few bytes costs less than making a Buffer over them. */
const scratch = Buffer.alloc(512)

export function latin1(bytes: Uint8Array): string {
  if (bytes.length > scratch.length)
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1')
  if (bytes.length > SHORT_BYTES) {
    scratch.set(bytes)
    return scratch.toString('latin1', 0, bytes.length)
  }
  let text = ''
  for (let at = 0; at < bytes.length; at++) text += String.fromCharCode(bytes[at] ?? 0)
  return text
}

export function bytesOf(byteString: string): Buffer {
  return Buffer.from(byteString, 'latin1')
}

/** Such a byte string is its own text, and such a text its own UTF-8. */
export function isAscii(text: string): boolean {
  return text.length > PATTERN_CHARACTERS
    ? Buffer.byteLength(text) === text.length
    : !NOT_ASCII.test(text)
}

/** The UTF-8 of a text, as a byte string. */
export function utf8Of(text: string): string {
  return isAscii(text) ? text : Buffer.from(text).toString('latin1')
}

/** Reverses `utf8Of`. */
export function textIn(byteString: string): string {
  return isAscii(byteString) ? byteString : bytesOf(byteString).toString()
}

/** A byte string as the key or value of a record. A producer writes ASCII without a buffer in between. */
export function recordPartOf(byteString: string): string | Uint8Array {
  return isAscii(byteString) ? byteString : bytesOf(byteString)
}

/** 32-bit FNV-1a. Its results are stored, so it cannot change. */
export function hashOf(byteString: string, seed = 0x811c9dc5): number {
  let hash = seed
  for (let at = 0; at < byteString.length; at++)
    hash = Math.imul(hash ^ byteString.charCodeAt(at), 0x01000193)
  return hash | 0
}
