// Reads a value that the application has compressed itself.

import { inflateSync } from 'node:zlib'
import { CodecFault, codecNamed } from '@actorlog/records'

/** The text is kept for the rest of the run. */
const INFLATED_BYTES_MAX = 256 * 1024
const ZLIB_FIRST_BYTE = 0x78
/** A raw block of snappy has no magic number, so it comes last. */
const CODECS = (['gzip', 'lz4', 'zstd', 'snappy'] as const).map(codecNamed)

/** Undefined unless the bytes are in zlib's format or in that of one of Kafka's codecs. */
export function inflatedText(bytes: Uint8Array): string | undefined {
  try {
    const isZlib = bytes[0] === ZLIB_FIRST_BYTE && (256 * bytes[0] + (bytes[1] ?? 0)) % 31 === 0
    const plain = isZlib
      ? inflateSync(bytes, { maxOutputLength: INFLATED_BYTES_MAX })
      : CODECS.find((each) => each.begins(bytes, 0, bytes.length))?.decompress(
          bytes,
          INFLATED_BYTES_MAX,
        )
    return plain === undefined || plain instanceof CodecFault
      ? undefined
      : Buffer.from(plain).toString()
  } catch {
    // The bytes then count as unreadable.
    return undefined
  }
}
