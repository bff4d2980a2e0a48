// Tracks the free ranges of an arena. Allocation is first-fit, so that a lightly loaded thread keeps reusing the same
// few megabytes, which stay in the cache.

/** Ranges start and end at multiples of a cache line. */
export const EXTENT_ALIGN_BYTES = 64

/** The free ranges of `capacityBytes` from `start` on, in address order and never adjacent. */
export class Extents {
  readonly #starts: number[]
  readonly #ends: number[]
  #freeBytes: number

  constructor(capacityBytes: number, start = 0) {
    this.#starts = [start]
    this.#ends = [start + capacityBytes]
    this.#freeBytes = capacityBytes
  }

  get freeBytes(): number {
    return this.#freeBytes
  }

  /** Allocates from the lowest free range of `sizeBytes` or more (aligned); returns its start, or -1 if none fits. */
  take(sizeBytes: number): number {
    for (let i = 0; i < this.#starts.length; i++) {
      const start = this.#starts[i] as number
      const left = (this.#ends[i] as number) - start - sizeBytes
      if (left < 0) continue
      if (left === 0) {
        this.#starts.splice(i, 1)
        this.#ends.splice(i, 1)
      } else {
        this.#starts[i] = start + sizeBytes
      }
      this.#freeBytes -= sizeBytes
      return start
    }
    return -1
  }

  /** Frees a range and merges it with free neighbors. */
  give(start: number, sizeBytes: number): void {
    const end = start + sizeBytes
    const next = firstAtLeast(this.#starts, start)
    const joinsBefore = next > 0 && this.#ends[next - 1] === start
    const joinsAfter = this.#starts[next] === end
    if (joinsBefore && joinsAfter) {
      this.#ends[next - 1] = this.#ends[next] as number
      this.#starts.splice(next, 1)
      this.#ends.splice(next, 1)
    } else if (joinsBefore) {
      this.#ends[next - 1] = end
    } else if (joinsAfter) {
      this.#starts[next] = start
    } else {
      this.#starts.splice(next, 0, start)
      this.#ends.splice(next, 0, end)
    }
    this.#freeBytes += sizeBytes
  }
}

/** The index of the first of the `sorted` numbers that is at least `value`. */
export function firstAtLeast(sorted: readonly number[], value: number): number {
  let low = 0
  let high = sorted.length
  while (low < high) {
    const middle = (low + high) >> 1
    if ((sorted[middle] as number) < value) low = middle + 1
    else high = middle
  }
  return low
}
