// Snappy in the two framings that clients send: a raw block (librdkafka, franz-go, sarama), and
// the stream of snappy-java that Kafka's own clients write:
//
//   82 S N A P P Y 00   int32 version, int32 compatible version   { int32 size, raw block } …
//
// The version words are not checked: implementations differ. We write the stream, 32 KiB a block.
import { int32At } from '@actorlog/bytes'
import { setInt32 } from '../big-endian.ts'
import { type Codec, CodecFault, corrupt, type DecompressOptions, tooLarge } from './codec.ts'
import { join } from './join.ts'
import { lazyLibrary } from './load.ts'
import { loadSnappy } from './snappy-library.ts'

const STREAM_MAGIC = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00] as const
const STREAM_HEADER_BYTES = 16
const BLOCK_BYTES = 32_768
/** Instructions of a raw block to check: anything else is invalid within the first few. */
const GLANCE = 16

const snappyLibrary = lazyLibrary('snappy', 'snappyjs', loadSnappy)

export const snappy: Codec = { id: 2, name: 'snappy', begins, compress, decompress }

function compress(bytes: Uint8Array): Uint8Array {
  const header = new Uint8Array(STREAM_HEADER_BYTES)
  header.set(STREAM_MAGIC)
  setInt32(header, 8, 1)
  setInt32(header, 12, 1)
  const chunks: Uint8Array[] = [header]
  let size = header.length
  for (let at = 0; at < bytes.length; at += BLOCK_BYTES) {
    const block = snappyLibrary().compress(bytes.subarray(at, at + BLOCK_BYTES))
    const prefix = new Uint8Array(4)
    setInt32(prefix, 0, block.length)
    chunks.push(prefix, block)
    size += prefix.length + block.length
  }
  return join(chunks, size)
}

function decompress(
  bytes: Uint8Array,
  maxBytes: number,
  { isBorrowed = false }: DecompressOptions = {},
): Uint8Array | CodecFault {
  return startsStream(bytes, 0)
    ? inflateStream(bytes, maxBytes, isBorrowed)
    : inflateBlock(bytes, maxBytes)
}

function inflateStream(
  bytes: Uint8Array,
  maxBytes: number,
  isBorrowed: boolean,
): Uint8Array | CodecFault {
  const chunks: Uint8Array[] = []
  let size = 0
  let at = STREAM_HEADER_BYTES
  while (at < bytes.length) {
    // Streams may be concatenated: snappy-java writes a header whenever a writer is opened.
    if (startsStream(bytes, at)) {
      at += STREAM_HEADER_BYTES
      continue
    }
    if (bytes.length - at < 4) return corrupt('snappy', 'a block size is cut off')
    const length = int32At(bytes, at)
    at += 4
    if (length < 0 || length > bytes.length - at) return corrupt('snappy', 'a block is cut off')
    const chunk = inflateBlock(bytes.subarray(at, at + length), maxBytes - size)
    if (chunk instanceof CodecFault) return chunk
    chunks.push(chunk)
    size += chunk.length
    at += length
  }
  return join(chunks, size, isBorrowed)
}

function inflateBlock(block: Uint8Array, maxBytes: number): Uint8Array | CodecFault {
  // The library allocates the size in the block's preamble, so that is checked first. One byte of a copy
  // instruction yields at most 64 bytes, so a larger claim is false.
  const claimed = preamble(block)
  if (claimed < 0) return corrupt('snappy', 'no uncompressed size')
  if (claimed > maxBytes) return tooLarge('snappy', maxBytes)
  if (claimed > block.length * 64) return corrupt('snappy', 'it claims more than it can hold')
  const library = snappyLibrary()
  if (!library.validates && !hasValidInstructions(block, 0, block.length, block.length))
    return corrupt('snappy', 'its instructions are invalid')
  try {
    return library.uncompress(block)
  } catch (error) {
    return corrupt('snappy', (error as Error).message)
  }
}

/** A stream has a magic header. A raw block begins with valid instructions: literals, or copies of earlier bytes. */
function begins(bytes: Uint8Array, start: number, end: number): boolean {
  return startsStream(bytes, start) || hasValidInstructions(bytes, start, end, GLANCE)
}

/** Checks the first `countMax` instructions of a raw block; if those are all, also that they make the claimed size. */
function hasValidInstructions(
  bytes: Uint8Array,
  start: number,
  end: number,
  countMax: number,
): boolean {
  const claimed = preamble(bytes.subarray(start, end))
  if (claimed < 0) return false
  let at = start
  while ((bytes[at++] as number) >= 0x80);
  let made = 0
  for (let count = 0; count < countMax && at < end; count++) {
    const tag = bytes[at++] as number
    const kind = tag & 3
    if (kind === 0) {
      const extra = Math.max(0, (tag >> 2) - 59)
      const length = 1 + (extra === 0 ? tag >> 2 : littleEndian(bytes, at, extra))
      at += extra + length
      made += length
    } else {
      const extra = kind === 3 ? 4 : kind
      const distance = littleEndian(bytes, at, extra) + (kind === 1 ? (tag >> 5) * 256 : 0)
      if (distance === 0 || distance > made) return false
      at += extra
      made += kind === 1 ? 4 + ((tag >> 2) & 7) : 1 + (tag >> 2)
    }
  }
  return at < end ? made < claimed : at === end && made === claimed
}

function littleEndian(bytes: Uint8Array, at: number, count: number): number {
  let value = 0
  for (let index = count; index-- > 0;) value = value * 256 + (bytes[at + index] as number)
  return value
}

/** The uncompressed size, an unsigned varint at the start of the block; -1 if invalid. */
function preamble(block: Uint8Array): number {
  let value = 0
  for (let i = 0; i < 5 && i < block.length; i++) {
    const byte = block[i] as number
    value += (byte & 0x7f) * 2 ** (7 * i)
    if (byte < 0x80) return value
  }
  return -1
}

function startsStream(bytes: Uint8Array, at: number): boolean {
  return (
    bytes.length - at >= STREAM_HEADER_BYTES &&
    STREAM_MAGIC.every((byte, index) => bytes[at + index] === byte)
  )
}
