// Memory for short-lived data such as requests, responses and segments. Allocating a Uint8Array of more than 64 bytes
// takes a microsecond, plus garbage collection; a slice of a larger slab costs a tenth of that.

const SLAB_BYTES = 65_536
/** Larger requests are rare, and would waste much of a slab. */
const PIECE_BYTES_MAX = 4_096
/** Enough for the largest element type of a typed array. */
const ALIGNMENT = 8

let slab = new ArrayBuffer(0)
let used = 0

/** Returns zeroed bytes for exclusive use. Holding on to them may keep a slab of 64 KiB alive. */
export function shortLivedBytes(sizeBytes: number): Uint8Array {
  if (sizeBytes > PIECE_BYTES_MAX) return new Uint8Array(sizeBytes)
  if (used + sizeBytes > slab.byteLength) {
    slab = new ArrayBuffer(SLAB_BYTES)
    used = 0
  }
  const piece = new Uint8Array(slab, used, sizeBytes)
  used += (sizeBytes + ALIGNMENT - 1) & -ALIGNMENT
  return piece
}

/** A copy in such memory. */
export function shortLivedCopy(bytes: Uint8Array): Uint8Array {
  const copy = shortLivedBytes(bytes.length)
  copy.set(bytes)
  return copy
}
