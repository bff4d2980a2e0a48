// Brings what a worker prints to the main thread at once. Node's own way sends one write, and keeps the next ones until
// the worker's event loop has turned. So a thread that blocks, and is then ended, would lose its last lines.

/** While the main thread has this much left to print, a worker's streams keep further writes. */
const UNPRINTED_BYTES_MAX = 1024 * 1024
/** Stands for the cost of a message, so that short writes are bounded too. */
const WRITE_BYTES = 64

/** One write of a worker. */
export interface Output {
  readonly type: 'output'
  readonly stream: 'stdout' | 'stderr'
  readonly bytes: Uint8Array
}

/** The callbacks of this thread's last writes, at most one for each stream. */
const waiting = new Set<() => void>()
let isEnding = false

/** For a worker. `unprinted` is shared with the main thread. */
export function sendOutput(unprinted: Int32Array, send: (output: Output) => void): void {
  const whenPrinted = (done: () => void): void => {
    const left = Atomics.load(unprinted, 0)
    if (isEnding || left <= UNPRINTED_BYTES_MAX) return done()
    waiting.add(done)
    void Promise.resolve(Atomics.waitAsync(unprinted, 0, left).value).then(() => {
      if (waiting.delete(done)) whenPrinted(done)
    })
  }
  for (const stream of ['stdout', 'stderr'] as const) {
    process[stream]._writev = (chunks, done) => {
      const parts = chunks.map(({ chunk, encoding }) => Buffer.from(chunk, encoding))
      // A copy, since a short `Buffer` would bring its whole pool along.
      const bytes = new Uint8Array(Buffer.concat(parts))
      if (bytes.length === 0) return done()
      Atomics.add(unprinted, 0, bytes.length + WRITE_BYTES)
      send({ type: 'output', stream, bytes })
      whenPrinted(done)
    }
  }
  process.on('exit', releaseOutput)
}

/** The thread is about to end, so its streams send what they have kept, and keep nothing further. */
export function releaseOutput(): void {
  isEnding = true
  for (const done of waiting) if (waiting.delete(done)) done()
}

/** For the main thread. */
export function printOutput(unprinted: Int32Array, { stream, bytes }: Output): void {
  const target = process[stream]
  const printed = (): void => {
    Atomics.sub(unprinted, 0, bytes.length + WRITE_BYTES)
    Atomics.notify(unprinted, 0)
  }
  // Not the callback of `write`, which a test's replacement of it would never call.
  target.write(Buffer.from(bytes.buffer))
  if (target.writableNeedDrain) target.write('', printed)
  else printed()
}
