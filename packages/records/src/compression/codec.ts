// The interface of a compression codec. It is synchronous: batches are small, and a pure decision cannot wait.

/** Kafka's names, as in `compression.type` (except that `none` is spelled `uncompressed` there). */
export type CodecName = 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd'

/** Why bytes could not be decompressed. A peer's fault, so it is a value and not thrown. */
export class CodecFault {
  /** `unavailable`: the codec's library does not load on this machine; the bytes may be fine. */
  readonly reason: 'corrupt' | 'too-large' | 'unknown-codec' | 'unavailable'
  readonly message: string

  constructor(reason: CodecFault['reason'], message: string) {
    this.reason = reason
    this.message = message
  }
}

/** What a leader asks for when it checks a batch. */
export interface DecompressOptions {
  /** Input that we could read, but common consumers could not, is a fault too. */
  readonly isStrict?: boolean
  /**
   * The result is valid only until the next call of any codec: new memory for each batch would cost more in garbage
   * collection than the check.
   */
  readonly isBorrowed?: boolean
}

/** One codec; its library is loaded at the first use. */
export interface Codec {
  /** Bits 0 to 2 of a batch's attributes. */
  readonly id: number
  readonly name: CodecName
  /** Whether the bytes in [start, end) look like this codec's output, without decompressing them. */
  begins(bytes: Uint8Array, start: number, end: number): boolean
  /** `level` is the codec's own scale; a codec without levels ignores it. */
  compress(bytes: Uint8Array, level?: number): Uint8Array
  /** Decompresses to at most `maxBytes`; larger or invalid input yields a fault. */
  decompress(
    bytes: Uint8Array,
    maxBytes: number,
    options?: DecompressOptions,
  ): Uint8Array | CodecFault
}

/** Thrown by a codec whose library does not load on this machine. */
export class CodecUnavailableError extends Error {
  override readonly name = 'CodecUnavailableError'
  readonly code = 'UNSUPPORTED_COMPRESSION_TYPE'

  constructor(codec: CodecName, library: string, cause: unknown) {
    const why = String(cause instanceof Error ? cause.message : cause).split('\n', 1)[0]
    const hint = 'reinstall on this machine, with optional dependencies'
    super(`${codec} is not available, since ${library} does not load (${why}): ${hint}`, { cause })
  }
}

/** The fault of bytes that exceed the limit when decompressed. */
export function tooLarge(name: CodecName, maxBytes: number): CodecFault {
  return new CodecFault('too-large', `the ${name} block inflates to more than ${maxBytes} bytes`)
}

/** The fault of bytes that are not in the codec's format. */
export function corrupt(name: CodecName, why: string): CodecFault {
  return new CodecFault('corrupt', `the ${name} block is corrupt: ${why}`)
}
