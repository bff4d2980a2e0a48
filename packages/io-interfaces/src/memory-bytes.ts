// A file's bytes in memory, in chunks, so that growing does not copy existing data. Only the first chunk starts small
// and doubles, since most files (checkpoints, indexes) never outgrow it.

const CHUNK_BYTES = 256 * 1024
const SMALLEST_BYTES = 512

/** Allocates the chunks of a file and records its layout. */
export interface ByteKeeper {
  /** Zeroed memory of this size, a power of two. */
  allocate(sizeBytes: number): Uint8Array
  /** `chunk` is now the one at `index`. */
  placed(index: number, chunk: Uint8Array): void
  /** The file no longer uses this chunk. */
  release(chunk: Uint8Array): void
  /** The file now has this size. */
  resized(sizeBytes: number): void
}

/** Leaves everything to the garbage collector. */
const HEAP: ByteKeeper = {
  allocate: (sizeBytes) => new Uint8Array(sizeBytes),
  placed() {},
  release() {},
  resized() {},
}

/** A growable sequence of bytes; the gap before a write beyond the end reads as zeros. */
export class MemoryBytes {
  readonly #keeper: ByteKeeper
  readonly #chunks: Uint8Array[]
  #size: number

  constructor(keeper: ByteKeeper = HEAP, chunks: Uint8Array[] = [], size = 0) {
    this.#keeper = keeper
    this.#chunks = chunks
    this.#size = size
  }

  get size(): number {
    return this.#size
  }

  get chunks(): readonly Uint8Array[] {
    return this.#chunks
  }

  /** Fills `target` from `position`; returns the byte count, smaller only at the end. */
  read(target: Uint8Array, position: number): number {
    const count = Math.max(0, Math.min(target.length, this.#size - position))
    let done = 0
    while (done < count) {
      const at = position + done
      const within = at % CHUNK_BYTES
      const length = Math.min(count - done, CHUNK_BYTES - within)
      const chunk = this.#chunks[(at - within) / CHUNK_BYTES] as Uint8Array
      target.set(chunk.subarray(within, within + length), done)
      done += length
    }
    return count
  }

  write(source: Uint8Array, position: number): void {
    const end = position + source.length
    if (source.length === 0) return
    this.#reserve(end)
    let done = 0
    while (done < source.length) {
      const at = position + done
      const within = at % CHUNK_BYTES
      const length = Math.min(source.length - done, CHUNK_BYTES - within)
      const chunk = this.#chunks[(at - within) / CHUNK_BYTES] as Uint8Array
      const whole = done === 0 && length === source.length
      chunk.set(whole ? source : source.subarray(done, done + length), within)
      done += length
    }
    if (end > this.#size) this.#resize(end)
  }

  truncate(sizeBytes: number): void {
    if (sizeBytes < this.#size) {
      const sizeBefore = this.#size
      this.#resize(sizeBytes)
      const count = Math.ceil(sizeBytes / CHUNK_BYTES)
      for (const chunk of this.#chunks.splice(count)) this.#keeper.release(chunk)
      // Bytes after the end must read as zeros if the file grows again; those after the old end already are.
      const within = sizeBytes % CHUNK_BYTES
      const start = sizeBytes - within
      if (within !== 0) this.#chunks[count - 1]?.fill(0, within, sizeBefore - start)
    } else {
      this.#reserve(sizeBytes)
      this.#resize(sizeBytes)
    }
  }

  copy(): MemoryBytes {
    const chunks = this.#chunks.map((chunk) => chunk.slice())
    return new MemoryBytes(HEAP, chunks, this.#size)
  }

  #resize(sizeBytes: number): void {
    this.#keeper.resized(sizeBytes)
    this.#size = sizeBytes
  }

  #reserve(end: number): void {
    const count = Math.ceil(end / CHUNK_BYTES)
    const firstBytes = count === 1 ? end : count === 0 ? 0 : CHUNK_BYTES
    if ((this.#chunks[0]?.length ?? 0) < firstBytes) this.#growFirst(firstBytes)
    while (this.#chunks.length < count) {
      this.#place(this.#chunks.length, this.#keeper.allocate(CHUNK_BYTES))
    }
  }

  #growFirst(needed: number): void {
    const first = this.#chunks[0]
    let length = first?.length ?? SMALLEST_BYTES
    while (length < needed) length *= 2
    const larger = this.#keeper.allocate(length)
    if (first !== undefined) larger.set(first)
    this.#place(0, larger)
    if (first !== undefined) this.#keeper.release(first)
  }

  #place(index: number, chunk: Uint8Array): void {
    this.#keeper.placed(index, chunk)
    this.#chunks[index] = chunk
  }
}
