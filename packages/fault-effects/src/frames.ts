// Splits bytes into frames, in both directions: requests are copied out of the receive buffer, answers are passed by
// reference if one write is one whole frame.
import { int32At, shortLivedBytes } from '@actorlog/bytes'
import { FRAME_BYTES_MAX } from '@actorlog/protocol'

/** The length of a frame's size field. */
export const FRAME_HEAD = 4

const MEMORY_BYTES = 8 * 1024
const NO_BYTES = new Uint8Array(0)

/** Frames include their size field. */
export class RequestFrames {
  #memory: Uint8Array = new Uint8Array(MEMORY_BYTES)
  #filled = 0
  #isBroken = false

  /** It is between two frames. */
  get isEmpty(): boolean {
    return this.#filled === 0 && !this.#isBroken
  }

  /** The memory for the next bytes. */
  buffer(): Uint8Array {
    return this.#filled === 0 ? this.#memory : this.#memory.subarray(this.#filled)
  }

  /** The frames that are complete now. From an invalid size on, all bytes are passed on as they are. */
  received(length: number): Uint8Array[] {
    this.#filled += length
    const frames: Uint8Array[] = []
    let at = 0
    while (this.#filled - at >= FRAME_HEAD && !this.#isBroken) {
      const size = int32At(this.#memory, at)
      this.#isBroken = size < 0 || size > FRAME_BYTES_MAX
      if (this.#isBroken || at + FRAME_HEAD + size > this.#filled) break
      frames.push(this.#copy(at, at + FRAME_HEAD + size))
      at += FRAME_HEAD + size
    }
    if (this.#isBroken && at < this.#filled) {
      frames.push(this.#copy(at, this.#filled))
      at = this.#filled
    }
    this.#keep(at)
    return frames
  }

  #copy(from: number, to: number): Uint8Array {
    const frame = shortLivedBytes(to - from)
    frame.set(this.#memory.subarray(from, to))
    return frame
  }

  #keep(from: number): void {
    if (from === this.#filled && this.#memory.length === MEMORY_BYTES) {
      this.#filled = 0
      return
    }
    const rest = this.#filled - from
    const wanted = rest >= FRAME_HEAD ? FRAME_HEAD + int32At(this.#memory, from) : 0
    const bytes = Math.max(MEMORY_BYTES, wanted)
    if (bytes === this.#memory.length) this.#memory.copyWithin(0, from, this.#filled)
    else {
      const memory = new Uint8Array(bytes)
      memory.set(this.#memory.subarray(from, this.#filled))
      this.#memory = memory
    }
    this.#filled = rest
  }
}

/** Frames of answers, as a broker writes them. */
export class AnswerFrames {
  #rest: Uint8Array = NO_BYTES

  /** Each frame as parts; incomplete frames are copied. */
  add(parts: readonly Uint8Array[]): (readonly Uint8Array[])[] {
    const first = parts[0]
    if (this.#rest.length === 0 && first !== undefined && first.length >= FRAME_HEAD) {
      const bytes = parts.reduce((sum, part) => sum + part.length, 0)
      if (bytes === FRAME_HEAD + int32At(first, 0)) return [parts]
    }
    const bytes = joined([this.#rest, ...parts])
    const frames: Uint8Array[][] = []
    let at = 0
    while (bytes.length - at >= FRAME_HEAD) {
      const end = at + FRAME_HEAD + int32At(bytes, at)
      if (end > bytes.length) break
      frames.push([bytes.subarray(at, end)])
      at = end
    }
    this.#rest = bytes.subarray(at)
    return frames
  }
}

/** Joins the parts; always a copy. */
export function joined(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0))
  let at = 0
  for (const part of parts) {
    whole.set(part, at)
    at += part.length
  }
  return whole
}
