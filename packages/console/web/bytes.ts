// Shows a key or a value as text or in hexadecimal.

import type { Bytes } from '@actorlog/console'
import { linesWithEscapes, withEscapes } from '../src/escapes.ts'
import { exactBytes } from '../src/exact-bytes.ts'
import { hexOf } from '../src/hex-text.ts'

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
  return hexOf(shown, isWide) + (shown.length < all.length ? '…' : '')
}
