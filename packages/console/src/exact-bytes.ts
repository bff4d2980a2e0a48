// Converts between bytes and their form in JSON, without Node's Buffer.

import type { Bytes } from './views.ts'

/** The bytes themselves. */
export function exactBytes(bytes: NonNullable<Bytes>): Uint8Array<ArrayBuffer> {
  return typeof bytes === 'string'
    ? new TextEncoder().encode(bytes)
    : Uint8Array.from(atob(bytes.base64), (char) => char.charCodeAt(0))
}

export function base64Of(bytes: Uint8Array): string {
  return btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''))
}
