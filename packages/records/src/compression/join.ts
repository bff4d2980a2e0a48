// Joins blocks that were decompressed one by one.

const BORROWED_BYTES_MAX = 1024 * 1024
let borrowed: Uint8Array | undefined

/** The chunks in one array; a single chunk is not copied. With `isBorrowed`, the next call may overwrite it. */
export function join(
  chunks: readonly Uint8Array[],
  sizeBytes: number,
  isBorrowed = false,
): Uint8Array {
  const [only] = chunks
  if (chunks.length === 1 && only !== undefined) return only
  const isReused = isBorrowed && sizeBytes <= BORROWED_BYTES_MAX
  if (isReused) borrowed ??= new Uint8Array(BORROWED_BYTES_MAX)
  const whole = isReused && borrowed ? borrowed.subarray(0, sizeBytes) : new Uint8Array(sizeBytes)
  let at = 0
  for (const chunk of chunks) {
    whole.set(chunk, at)
    at += chunk.length
  }
  return whole
}
