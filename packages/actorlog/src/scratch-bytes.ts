// Memory for reading files at the start of a thread. Buffers would stay until the next full garbage collection, which
// an idle thread never has; a resizable ArrayBuffer gives its pages back at once.

// Taken now, as a user's test may replace them before a module is loaded on demand.
const { closeSync, fstatSync, openSync, readSync } = process.getBuiltinModule('node:fs')

/** Most files are small, and mapping memory for each would cost more than reading it. */
const reused = Buffer.allocUnsafeSlow(128 * 1024)

/** Calls `use` with a file's bytes between two ASCII texts. They are gone when it returns, or reads another file. */
export function withFileBytes<T>(
  path: string,
  use: (bytes: Buffer) => T,
  { before = '', after = '' }: { before?: string; after?: string } = {},
): T {
  const file = openSync(path, 'r')
  try {
    const end = before.length + fstatSync(file).size
    const size = end + after.length
    const memory = size > reused.length ? new ArrayBuffer(size, { maxByteLength: size }) : undefined
    const bytes = memory ? Buffer.from(memory, 0, size) : reused.subarray(0, size)
    bytes.write(before, 'latin1')
    for (let at = before.length; at < end;) {
      const count = readSync(file, bytes, at, end - at, null)
      if (count === 0) throw new Error(`${path} was cut short while it was read`)
      at += count
    }
    bytes.write(after, end, 'latin1')
    const result = use(bytes)
    memory?.resize(0)
    return result
  } finally {
    closeSync(file)
  }
}
