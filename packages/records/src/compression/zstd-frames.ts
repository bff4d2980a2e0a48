// The headers of Zstandard frames and of their blocks (RFC 8878, section 3.1), read without decompressing anything.

const MAGIC = 0xfd2f_b528
const SKIPPABLE_MAGIC = 0x184d_2a50
const RLE_BLOCK = 1

/** What the headers say. Only decompression shows whether that is true. */
export interface Frames {
  /** With the skippable ones. */
  readonly count: number
  /** The largest window that a frame asks its reader to keep. */
  readonly windowBytes: number
  /** The sum of the content sizes, of the frames that have one. */
  readonly claimedBytes: number
}

/** The frames of `bytes`, or why these are not whole frames from the first byte to the last. */
export function readFrames(bytes: Uint8Array): Frames | string {
  let count = 0
  let windowBytes = 0
  let claimedBytes = 0
  let at = 0
  const take = (length: number): number => {
    let value = 0
    for (let index = length; index-- > 0;) value = value * 256 + (bytes[at + index] ?? 0)
    at += length
    return value
  }
  for (; at < bytes.length; count++) {
    const magic = take(4)
    if (magic >>> 4 === SKIPPABLE_MAGIC >>> 4) {
      const sizeBytes = take(4)
      at += sizeBytes
      continue
    }
    if (magic !== MAGIC) return count === 0 ? 'no frame' : 'other bytes follow a frame'
    const flags = take(1)
    const isSingleSegment = (flags & 0x20) !== 0
    if (!isSingleSegment) {
      const window = take(1)
      windowBytes = Math.max(windowBytes, 2 ** (10 + (window >> 3)) * (1 + (window & 7) / 8))
    }
    const dictionaryBytes = (1 << (flags & 3)) >> 1
    at += dictionaryBytes
    const contentSizeBytes = flags >> 6 === 0 ? Number(isSingleSegment) : 1 << (flags >> 6)
    claimedBytes += take(contentSizeBytes) + (contentSizeBytes === 2 ? 256 : 0)
    for (let isLast = false; !isLast && at <= bytes.length;) {
      const block = take(3)
      isLast = (block & 1) !== 0
      at += ((block >> 1) & 3) === RLE_BLOCK ? 1 : block >> 3
    }
    if ((flags & 0x04) !== 0) at += 4
  }
  if (at > bytes.length) return 'a frame is cut off'
  return count === 0 ? 'no frame' : { count, windowBytes, claimedBytes }
}
