// What gzip and zstd share: Node's zlib, and a decompression with a limit.
import type * as Zlib from 'node:zlib'
import { type CodecFault, type CodecName, corrupt, tooLarge } from './codec.ts'
import { load } from './load.ts'

/** Output that fits one chunk is not copied again. */
const CHUNK_BYTES_MIN = 1024
const CHUNK_BYTES_MAX = 4 * 1024 * 1024

let loaded: typeof Zlib | undefined

/** The module, loaded at the first use. */
export function zlib(): typeof Zlib {
  loaded ??= load<typeof Zlib>('node:zlib')
  return loaded
}

/** Calls `inflate` with the options for these sizes, and turns its errors into faults. `expectedBytes` is a hint. */
export function inflateWithin(
  codec: CodecName,
  maxBytes: number,
  expectedBytes: number,
  inflate: (limits: { maxOutputLength: number; chunkSize: number }) => Uint8Array,
): Uint8Array | CodecFault {
  const chunkSize = Math.min(Math.max(expectedBytes + 1, CHUNK_BYTES_MIN), CHUNK_BYTES_MAX)
  try {
    // zlib takes no limit of 0.
    const inflated = inflate({ maxOutputLength: Math.max(maxBytes, 1), chunkSize })
    return inflated.length > maxBytes ? tooLarge(codec, maxBytes) : inflated
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    return code === 'ERR_BUFFER_TOO_LARGE' ? tooLarge(codec, maxBytes) : corrupt(codec, message)
  }
}
