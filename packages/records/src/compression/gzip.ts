// gzip (RFC 1952), several members allowed. Level 1 to 9; -1 is zlib's default.
import type { Codec } from './codec.ts'
import { inflateWithin, zlib } from './zlib.ts'

export const gzip: Codec = {
  id: 1,
  name: 'gzip',
  begins: (bytes, start) => bytes[start] === 0x1f && bytes[start + 1] === 0x8b,
  compress: (bytes, level = -1) => zlib().gzipSync(bytes, { level }),
  decompress: (bytes, maxBytes) =>
    inflateWithin('gzip', maxBytes, claimedSize(bytes), (limits) =>
      zlib().gunzipSync(bytes, limits),
    ),
}

/** The size that ends the last member: only a hint, until zlib has verified it. */
function claimedSize(bytes: Uint8Array): number {
  let size = 0
  for (let back = 1; back <= 4; back++) size = size * 256 + (bytes[bytes.length - back] ?? 0)
  return size
}
