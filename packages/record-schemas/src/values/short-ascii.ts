// Reads a short text of ASCII, as most names, keys and ids are, sooner than a call of Node's decoder returns.

const CHARACTERS_MAX = 40
/** For each length, the list in which the codes are collected. */
const CODES = Array.from({ length: CHARACTERS_MAX + 1 }, (_, length) =>
  Array.from({ length }, () => 0),
)

/** Undefined if the bytes are too many, or not all ASCII. */
export function shortAscii(bytes: Uint8Array, start: number, end: number): string | undefined {
  const length = end - start
  const codes = length <= CHARACTERS_MAX ? CODES[length] : undefined
  if (codes === undefined) return undefined
  for (let at = 0; at < length; at++) {
    const code = bytes[start + at] ?? 128
    if (code >= 128) return undefined
    codes[at] = code
  }
  return String.fromCharCode.apply(undefined, codes)
}

/** By a hash of their bytes. V8 need not look a string up again that has been the key of an object. */
const recentKeys = Array.from({ length: 4096 }, () => '')

/** As `shortAscii`, for a text that becomes the key of an object. */
export function shortKey(bytes: Uint8Array, start: number, end: number): string | undefined {
  if (end - start > CHARACTERS_MAX) return undefined
  let hash = 0
  for (let at = start; at < end; at++) hash = (Math.imul(hash, 31) + (bytes[at] ?? 0)) | 0
  const place = hash & (recentKeys.length - 1)
  const recent = recentKeys[place] ?? ''
  let isSame = recent.length === end - start
  for (let at = 0; isSame && at < recent.length; at++)
    isSame = recent.charCodeAt(at) === bytes[start + at]
  if (isSame) return recent
  const key = shortAscii(bytes, start, end)
  if (key !== undefined) recentKeys[place] = key
  return key
}
