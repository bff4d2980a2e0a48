// Lets Node read from a socket into shared memory. After each read, Node 26 asks whether the view's `buffer` is
// detached, which throws for a SharedArrayBuffer. The read itself goes by the view's own memory.

const NEVER_DETACHED = new ArrayBuffer(0)

class SharedReadTarget extends Uint8Array<ArrayBufferLike> {
  override get buffer(): ArrayBuffer {
    return NEVER_DETACHED
  }
}

/** The same bytes, as a view that is only for the option `onread`. */
export function readTarget(bytes: Uint8Array): Uint8Array {
  const { buffer, byteOffset, length } = bytes
  if (!(buffer instanceof SharedArrayBuffer)) return bytes
  return new SharedReadTarget(buffer, byteOffset, length)
}
