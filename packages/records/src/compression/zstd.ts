// Zstandard (RFC 8878), one frame or several, with or without a content size. The headers are read first: they refuse
// hostile input before zlib allocates, and they find a cut frame and bytes after the end, which Deno and Bun let pass.
import { type Codec, CodecFault, corrupt, tooLarge } from './codec.ts'
import { inflateWithin, zlib } from './zlib.ts'
import { readFrames } from './zstd-frames.ts'

/** Kafka's default for `compression.zstd.level`. */
const DEFAULT_LEVEL = 3
/** Streaming readers, such as Java's, refuse a frame with a larger window. */
const WINDOW_BYTES_MAX = 2 ** 27
/** The largest that zstd allows, for stored records. Of a window, only the part that output fills takes memory. */
const WINDOW_LOG_MAX = 31
/** For frames without a content size, such as Java's. */
const GUESSED_RATIO = 8

/** A larger buffer is no part of Node's pool, which other code shares. */
const ownBytesMin = (): number => 2 * Buffer.poolSize

/** The memory of the last borrowed result, if it has memory of its own. */
let borrowed: ArrayBuffer | undefined

export const zstd: Codec = {
  id: 4,
  name: 'zstd',
  begins: (bytes, start) => bytes[start] === 0x28 && bytes[start + 1] === 0xb5,
  compress(bytes, level = DEFAULT_LEVEL) {
    const { constants, zstdCompressSync } = zlib()
    return zstdCompressSync(bytes, { params: { [constants.ZSTD_c_compressionLevel]: level } })
  },
  decompress(
    bytes,
    maxBytes,
    { isStrict = false, isBorrowed = false } = {},
  ): Uint8Array | CodecFault {
    const frames = readFrames(bytes)
    if (typeof frames === 'string') return corrupt('zstd', frames)
    if (frames.claimedBytes > maxBytes) return tooLarge('zstd', maxBytes)
    if (isStrict && frames.windowBytes > WINDOW_BYTES_MAX) {
      const why = 'its window is larger than 128 MiB; lower windowLog (--long) to 27 or less'
      return corrupt('zstd', why)
    }
    if (frames.count > 1 && process.versions['deno'] !== undefined) {
      const why = 'zstd with several frames in one batch needs Node, as Deno reads only the first'
      return new CodecFault('unavailable', why)
    }
    const { constants, zstdDecompressSync } = zlib()
    const params = { [constants.ZSTD_d_windowLogMax]: WINDOW_LOG_MAX }
    const expectedBytes = frames.claimedBytes || bytes.length * GUESSED_RATIO
    const chunkBytes = isBorrowed ? Math.max(expectedBytes, ownBytesMin()) : expectedBytes
    const result = inflateWithin('zstd', maxBytes, chunkBytes, (limits) =>
      zstdDecompressSync(bytes, { ...limits, params, rejectGarbageAfterEnd: true }),
    )
    if (result instanceof CodecFault) return result
    if (isBorrowed) return lend(result)
    // The result is a view of a chunk of the guessed size, which each record that a program keeps would hold in memory.
    return expectedBytes > 2 * result.length ? Buffer.from(result) : result
  },
}

/** Frees the previous borrowed result now. Left to V8, the buffers of a busy broker would cause full collections. */
function lend(result: Uint8Array): Uint8Array {
  borrowed?.transfer(0)
  const { buffer } = result
  borrowed = buffer instanceof ArrayBuffer && buffer.byteLength > ownBytesMin() ? buffer : undefined
  return result
}
