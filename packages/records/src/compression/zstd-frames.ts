// The headers of Zstandard frames (RFC 8878, section 3.1), read without decompressing anything.

const MAGIC = 0xfd2f_b528
const SKIPPABLE_MAGIC = 0x184d_2a50
const RLE_BLOCK = 1

/** The largest window that a frame in `bytes` asks its reader to keep; the frames must be valid. */
export function largestWindow(bytes: Uint8Array): number {
  let largest = 0
  let at = 0
  const take = (count: number): number => {
    let value = 0
    for (let index = count; index-- > 0;) value = value * 256 + (bytes[at + index] ?? 0)
    at += count
    return value
  }
  while (at < bytes.length) {
    const magic = take(4)
    if (magic >>> 4 === SKIPPABLE_MAGIC >>> 4) {
      const sizeBytes = take(4)
      at += sizeBytes
      continue
    }
    if (magic !== MAGIC) break
    const flags = take(1)
    const isSingleSegment = (flags & 0x20) !== 0
    if (!isSingleSegment) {
      const window = take(1)
      largest = Math.max(largest, 2 ** (10 + (window >> 3)) * (1 + (window & 7) / 8))
    }
    const dictionaryBytes = (1 << (flags & 3)) >> 1
    const contentSizeBytes = flags >> 6 === 0 ? Number(isSingleSegment) : 1 << (flags >> 6)
    at += dictionaryBytes + contentSizeBytes
    for (let isLast = false; !isLast && at < bytes.length;) {
      const block = take(3)
      isLast = (block & 1) !== 0
      at += ((block >> 1) & 3) === RLE_BLOCK ? 1 : block >> 3
    }
    if ((flags & 0x04) !== 0) at += 4
  }
  return largest
}
