// Joins the chunks of one direction of a connection into Kafka frames.
import { splitFrames } from '@actorlog/protocol'

/** Keeps the bytes of at most one unfinished frame. */
export class FrameReader {
  #chunks: Uint8Array[] = []
  #bytes = 0
  #wanted = 0

  /** The next chunk begins a frame. */
  get isEmpty(): boolean {
    return this.#bytes === 0
  }

  /** The frames that this chunk completes, without their sizes; throws MalformedError for an impossible size. */
  read(chunk: Uint8Array): readonly Uint8Array[] {
    // The chunk's memory belongs to the socket.
    this.#chunks.push(new Uint8Array(chunk))
    this.#bytes += chunk.length
    if (this.#bytes < this.#wanted) return []
    const bytes = this.#joined()
    const { frames, rest, wanted } = splitFrames({ bytes, start: 0, end: bytes.length })
    this.#chunks = rest === bytes.length ? [] : [bytes.subarray(rest)]
    this.#bytes = bytes.length - rest
    this.#wanted = wanted
    return frames
  }

  #joined(): Uint8Array {
    const [first] = this.#chunks
    if (first !== undefined && this.#chunks.length === 1) return first
    const bytes = new Uint8Array(this.#bytes)
    let at = 0
    for (const chunk of this.#chunks) {
      bytes.set(chunk, at)
      at += chunk.length
    }
    return bytes
  }
}
