/** Below this size `set` is faster than the native call. */
const NATIVE_BYTES_MIN = 512

/**
 * Copies `source` to `target` at `offset`; the two must not overlap. Where either is shared memory and they are not
 * aligned alike, `set` copies byte by byte, about ten times slower than `fill`.
 */
export function copyInto(target: Uint8Array, offset: number, source: Uint8Array): void {
  if (source.length < NATIVE_BYTES_MIN) target.set(source, offset)
  else Buffer.prototype.fill.call(target, source, offset, offset + source.length)
}
