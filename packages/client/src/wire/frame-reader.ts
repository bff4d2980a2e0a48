// Cuts the received bytes into frames (`int32 size`, then `size` bytes). A frame is a view of memory that is never
// overwritten, so records need not be copied out of it.

import { assert } from '@actorlog/assert'
import { int32At } from '@actorlog/bytes'
import type { Receiver } from '@actorlog/io-interfaces'

const chunkBytes = 64 * 1024
const sizeBytes = 4
/** No valid answer is larger: a fetch returns at most 50 MiB plus one batch. */
export const frameBytesMax: number = 256 * 1024 * 1024

/** Receives bytes and emits complete frames, without their size prefix. */
export class FrameReader implements Receiver {
  readonly #frame: (frame: Uint8Array) => void
  readonly #refused: (sizeBytes: number) => void
  #chunk = new Uint8Array(chunkBytes)
  #start = 0
  #end = 0

  constructor(frame: (frame: Uint8Array) => void, refused: (sizeBytes: number) => void) {
    this.#frame = frame
    this.#refused = refused
  }

  buffer(): Uint8Array {
    if (this.#end === this.#chunk.length) this.#makeRoom(sizeBytes)
    return this.#end === 0 ? this.#chunk : this.#chunk.subarray(this.#end)
  }

  received(length: number): void {
    this.#end += length
    assert(this.#end <= this.#chunk.length, 'bytes arrive where the reader asked for them')
    while (this.#end - this.#start >= sizeBytes) {
      const size = int32At(this.#chunk, this.#start)
      if (size < 0 || size > frameBytesMax) {
        this.#refused(size)
        return
      }
      if (this.#end - this.#start < sizeBytes + size) {
        this.#makeRoom(sizeBytes + size)
        return
      }
      const from = this.#start + sizeBytes
      this.#start = from + size
      this.#frame(this.#chunk.subarray(from, from + size))
    }
    // The rest is shorter than a size prefix; `buffer` makes space for it when the chunk is full.
  }

  /** Moves an incomplete frame to a new chunk if the current one is too small for it. */
  #makeRoom(wanted: number): void {
    if (this.#start + wanted <= this.#chunk.length) return
    const chunk = new Uint8Array(Math.max(chunkBytes, wanted))
    chunk.set(this.#chunk.subarray(this.#start, this.#end))
    this.#end -= this.#start
    this.#start = 0
    this.#chunk = chunk
  }
}
