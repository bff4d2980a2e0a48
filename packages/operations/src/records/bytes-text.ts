// Represents keys and values as text if they are text, and losslessly if not.

const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Bytes in JSON: a string if they are UTF-8, otherwise `{"base64":"…"}`; null if there are none. */
export type JsonBytes = string | { readonly base64: string } | null

/** Converts bytes to JSON; `fromJson` restores exactly the same bytes. */
export function toJson(bytes: Uint8Array | null): JsonBytes {
  if (bytes === null) return null
  try {
    return strict.decode(bytes)
  } catch {
    return { base64: Buffer.from(bytes).toString('base64') }
  }
}

/**
 * Converts JSON to bytes; undefined for any value that `toJson` does not produce. With 'latin1', each character of a
 * string is one byte.
 */
export function fromJson(
  value: unknown,
  encoding: 'utf8' | 'latin1' = 'utf8',
): Uint8Array | null | undefined {
  if (value === null) return null
  // UTF-8 has no form for half a surrogate pair.
  if (typeof value === 'string')
    return /\p{Cs}/u.test(value) ? undefined : Buffer.from(value, encoding)
  if (typeof value !== 'object' || !('base64' in value) || Object.keys(value).length > 1) {
    return undefined
  }
  // Node would skip other characters, and stop at the first padding.
  const text = typeof value.base64 === 'string' ? value.base64.replace(/\s/g, '') : '?'
  const [, digits] = /^([\w+/-]*)={0,2}$/.exec(text) ?? []
  return digits === undefined || digits.length % 4 === 1 ? undefined : Buffer.from(digits, 'base64')
}
