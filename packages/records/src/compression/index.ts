// Codec id → codec. A new codec is one file and one line here.
import {
  type Codec,
  CodecFault,
  type CodecName,
  CodecUnavailableError,
  type DecompressOptions,
} from './codec.ts'
import { gzip } from './gzip.ts'
import { lz4 } from './lz4.ts'
import { none } from './none.ts'
import { snappy } from './snappy.ts'
import { zstd } from './zstd.ts'

const CODECS: readonly Codec[] = [none, gzip, snappy, lz4, zstd]

/** Default limit for the decompressed size of a batch: 128 MiB. */
export const INFLATED_BYTES_MAX = 0x800_0000

/** The codec of a batch's attribute bits, if there is one. */
export function codecOf(id: number): Codec | undefined {
  return CODECS[id]
}

/** The codec of that name. */
export function codecNamed(name: CodecName): Codec {
  return CODECS.find((codec) => codec.name === name) ?? none
}

/** Decompresses bytes with codec `id`. */
export function inflate(
  id: number,
  bytes: Uint8Array,
  maxBytes: number,
  options?: DecompressOptions,
): Uint8Array | CodecFault {
  const codec = codecOf(id)
  if (codec === undefined) return new CodecFault('unknown-codec', `codec ${id} is not known`)
  try {
    return codec.decompress(bytes, maxBytes, options)
  } catch (error) {
    if (!(error instanceof CodecUnavailableError)) throw error
    return new CodecFault('unavailable', error.message)
  }
}
