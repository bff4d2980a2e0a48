// Byte chunks in order, read from the front in any portions.

/** A queue of bytes by reference. */
export class PartQueue {
  #parts: Uint8Array[] = []
  #first = 0
  /** The bytes already taken from the first part. */
  #taken = 0
  #bytes = 0

  get bytes(): number {
    return this.#bytes
  }

  add(part: Uint8Array): void {
    if (part.length === 0) return
    this.#parts.push(part)
    this.#bytes += part.length
  }

  /** Copies as many bytes into `target` as there are; returns their number. */
  take(target: Uint8Array): number {
    let filled = 0
    while (filled < target.length && this.#first < this.#parts.length) {
      const part = this.#parts[this.#first] as Uint8Array
      const length = Math.min(target.length - filled, part.length - this.#taken)
      if (length === part.length) target.set(part, filled)
      else target.set(part.subarray(this.#taken, this.#taken + length), filled)
      filled += length
      this.#taken += length
      if (this.#taken < part.length) break
      this.#taken = 0
      this.#first++
    }
    if (this.#first === this.#parts.length) {
      // One by one, since truncating an array frees its memory.
      while (this.#parts.length > 0) this.#parts.pop()
      this.#first = 0
    }
    this.#bytes -= filled
    return filled
  }

  clear(): void {
    this.#parts = []
    this.#first = 0
    this.#taken = 0
    this.#bytes = 0
  }
}
