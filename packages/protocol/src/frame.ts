// Length-prefixed frames in a buffer: `int32 size`, then `size` bytes. Pure: the owner of the buffer decides where the
// next bytes go.
import { int32At, MalformedError } from '@actorlog/bytes'

/** Size of the length prefix. */
export const FRAME_HEAD = 4

/** Kafka's `socket.request.max.bytes`. */
export const FRAME_BYTES_MAX: number = 100 * 1024 * 1024

/** The received bytes, and the maximum size of a frame. */
interface FrameSource {
  readonly bytes: Uint8Array
  readonly start: number
  readonly end: number
  readonly frameBytesMax?: number
}

/** The whole frames, and the rest. */
export interface Frames {
  /** Views of the frames, without their sizes. */
  readonly frames: readonly Uint8Array[]
  /** Position after the last whole frame. */
  readonly rest: number
  /** Total size of the next frame, length prefix included; 0 until the prefix is complete. */
  readonly wanted: number
}

/** The first two bytes that a TLS client sends: the type of the record, and the major version. */
const TLS_HANDSHAKE = 0x1603

/** Finds the whole frames; throws MalformedError for a size that is negative or too large. */
export function splitFrames(source: FrameSource): Frames {
  const { bytes, start, end, frameBytesMax = FRAME_BYTES_MAX } = source
  const frames: Uint8Array[] = []
  let at = start
  while (end - at >= FRAME_HEAD) {
    const size = int32At(bytes, at)
    if (size < 0) throw new MalformedError(`a frame of ${size} bytes`, at - start)
    if (size > frameBytesMax) {
      const cause = size >>> 16 === TLS_HANDSHAKE ? 'a TLS handshake on a port without TLS: ' : ''
      throw new MalformedError(
        `${cause}a frame of ${size} bytes where ${frameBytesMax} are allowed`,
        at - start,
      )
    }
    const next = at + FRAME_HEAD + size
    if (next > end) return { frames, rest: at, wanted: FRAME_HEAD + size }
    frames.push(bytes.subarray(at + FRAME_HEAD, next))
    at = next
  }
  return { frames, rest: at, wanted: 0 }
}
