// Bytes in hexadecimal, as the pages show them and as users edit them.

const BYTES_PER_LINE = 16

/** Such as `ff d8 0d 0a`; `isWide` allows several lines. */
export function hexOf(bytes: Uint8Array, isWide: boolean): string {
  const pairs = Array.from(bytes, (byte, at) => {
    const separator = isWide && at % BYTES_PER_LINE === BYTES_PER_LINE - 1 ? '\n' : ' '
    return byte.toString(16).padStart(2, '0') + separator
  })
  return pairs.join('').trimEnd()
}

/** Undefined unless the text is pairs of digits. Space may stand between the pairs. */
export function bytesOfHex(text: string): Uint8Array | undefined {
  const pairs = text.match(/\S\S?/g) ?? []
  if (!pairs.every((it) => /^[\da-f]{2}$/i.test(it))) return undefined
  return Uint8Array.from(pairs, (it) => Number.parseInt(it, 16))
}
