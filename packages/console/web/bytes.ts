// Shows a key or a value as text or in hexadecimal.

import type { Bytes } from '@actorlog/console'
import { linesWithEscapes, withEscapes } from '../src/escapes.ts'
import { exactBytes } from '../src/exact-bytes.ts'

const BYTES_PER_LINE = 16

/** At most `max` characters of the bytes; `isWide` allows several lines. */
export function bytesText(bytes: Bytes, view: string, max: number, isWide: boolean): string {
  if (bytes === null) return 'null'
  // Bytes that are not UTF-8 have no other form.
  if (view === 'Hex' || typeof bytes !== 'string') return hexText(bytes, max, isWide)
  const text = bytes.length > max ? `${bytes.slice(0, max)}…` : bytes
  return isWide ? linesWithEscapes(text) : withEscapes(text)
}

function hexText(bytes: NonNullable<Bytes>, max: number, isWide: boolean): string {
  const all = exactBytes(
    typeof bytes === 'string' ? bytes.slice(0, max) : { base64: bytes.base64.slice(0, max * 4) },
  )
  const shown = all.subarray(0, max / 3)
  const digits = [...shown].map((byte, at) => {
    const separator = isWide && at % BYTES_PER_LINE === BYTES_PER_LINE - 1 ? '\n' : ' '
    return byte.toString(16).padStart(2, '0') + separator
  })
  return digits.join('').trimEnd() + (shown.length < all.length ? '…' : '')
}
