// gzip (RFC 1952), several members allowed. Level 1 to 9; -1 is zlib's default.
import type * as Zlib from 'node:zlib'
import { type Codec, corrupt, tooLarge } from './codec.ts'
import { load } from './load.ts'

/** Output that fits one chunk is not copied again. */
const CHUNK_BYTES_MIN = 1024
const CHUNK_BYTES_MAX = 4 * 1024 * 1024

let zlib: typeof Zlib | undefined

function library(): typeof Zlib {
  zlib ??= load<typeof Zlib>('node:zlib')
  return zlib
}

export const gzip: Codec = {
  id: 1,
  name: 'gzip',
  begins: (bytes, start) => bytes[start] === 0x1f && bytes[start + 1] === 0x8b,
  compress: (bytes, level = -1) => library().gzipSync(bytes, { level }),
  decompress(bytes, maxBytes) {
    try {
      const chunkSize = Math.min(Math.max(claimedSize(bytes) + 1, CHUNK_BYTES_MIN), CHUNK_BYTES_MAX)
      return library().gunzipSync(bytes, { maxOutputLength: Math.max(maxBytes, 1), chunkSize })
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException
      return code === 'ERR_BUFFER_TOO_LARGE' ? tooLarge('gzip', maxBytes) : corrupt('gzip', message)
    }
  },
}

/** The size that ends the last member: only a hint, until zlib has verified it. */
function claimedSize(bytes: Uint8Array): number {
  let size = 0
  for (let back = 1; back <= 4; back++) size = size * 256 + (bytes[bytes.length - back] ?? 0)
  return size
}
