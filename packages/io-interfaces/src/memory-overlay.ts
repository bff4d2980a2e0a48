// Damage to a file in memory: what readers see instead of the actual bytes. These are kept, so that a test that
// damages a disk still knows its content. Writing to a damaged place repairs it.

/** The most damaged places of one file; more are ignored. */
export const PATCHES_MAX = 1024

interface Patch {
  readonly position: number
  readonly bytes: Uint8Array
}

/** Patches over the bytes of a file. They do not overlap. */
export class MemoryOverlay {
  #patches: readonly Patch[] = []

  get isEmpty(): boolean {
    return this.#patches.length === 0
  }

  /** Adds a patch; returns false and changes nothing if there are too many. */
  patch(position: number, bytes: Uint8Array): boolean {
    if (this.#patches.length >= PATCHES_MAX) return false
    this.erase(position, position + bytes.length)
    this.#patches = [...this.#patches, { position, bytes: bytes.slice() }]
    return true
  }

  /** Removes all damage in [start, end). */
  erase(start: number, end: number): void {
    if (this.#patches.length === 0) return
    this.#patches = this.#patches.flatMap(({ position, bytes }) => {
      const patchEnd = position + bytes.length
      if (patchEnd <= start || end <= position) return [{ position, bytes }]
      const rest: Patch[] = []
      if (position < start) rest.push({ position, bytes: bytes.subarray(0, start - position) })
      if (end < patchEnd) rest.push({ position: end, bytes: bytes.subarray(end - position) })
      return rest
    })
  }

  /** Applies the patches to `target`, which holds the true bytes from `position` on. */
  cover(target: Uint8Array, position: number): void {
    for (const patch of this.#patches) {
      const start = Math.max(position, patch.position)
      const end = Math.min(position + target.length, patch.position + patch.bytes.length)
      if (start >= end) continue
      const within = patch.bytes.subarray(start - patch.position, end - patch.position)
      target.set(within, start - position)
    }
  }

  /** Makes the patches the true bytes of `file`. */
  writeTo(file: { write(source: Uint8Array, position: number): void }): void {
    for (const { position, bytes } of this.#patches) file.write(bytes, position)
  }

  /** Adds the patches of `other` to these. */
  join(other: MemoryOverlay): void {
    for (const { position, bytes } of other.#patches) this.patch(position, bytes)
  }

  copy(): MemoryOverlay {
    const copy = new MemoryOverlay()
    copy.#patches = this.#patches
    return copy
  }
}
