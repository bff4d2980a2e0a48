// Brings what a worker prints to the main thread at once. Node's own way sends one write, and keeps the next ones until
// the worker's event loop has turned. So a thread that blocks, and is then ended, would lose its last lines.
import { setImmediate } from 'node:timers'

/** While the main thread has this much left to print, a worker's streams keep further writes. */
const UNPRINTED_BYTES_MAX = 1024 * 1024
/** Stands for the cost of a message, so that short writes are bounded too. */
const WRITE_BYTES = 64
/** Node copies its list of the kept writes for each look at it, so a long burst would be quadratic. */
const SENT_AHEAD_MAX = 2000

/** One write of a worker. */
export interface Output {
  readonly type: 'output'
  readonly stream: 'stdout' | 'stderr'
  readonly bytes: Uint8Array
}

interface Chunk {
  readonly chunk: string | Uint8Array
  readonly encoding: BufferEncoding
}

/** Node's documented view of the writes that a stream keeps. Its types lack it. */
type Stream = NodeJS.WriteStream & { readonly writableBuffer?: readonly Chunk[] }

const senders: StreamSender[] = []
let isExiting = false

/**
 * Sends the writes of one stream. As in Node, a write is done only after a turn of the event loop, and the stream keeps
 * the further ones until then. Those are sent ahead.
 */
class StreamSender {
  readonly #name: Output['stream']
  readonly #stream: Stream
  readonly #unprinted: Int32Array
  readonly #post: (output: Output) => void
  /** How many of the writes that the stream keeps have been sent by `sendKept`. */
  #sentAhead = 0

  constructor(name: Output['stream'], unprinted: Int32Array, post: (output: Output) => void) {
    this.#name = name
    this.#unprinted = unprinted
    this.#post = post
    const stream = process[name]
    this.#stream = stream
    const { write } = stream
    stream._writev = (chunks, done) => this.#writev(chunks, done)
    stream.write = (...args: unknown[]) => {
      const takesMore: boolean = Reflect.apply(write, stream, args)
      this.#afterWrite()
      return takesMore
    }
  }

  /** Calls no callback and no listener, since the inspector may run this in the middle of any code. */
  sendKept(): void {
    const kept = this.#stream.writableBuffer ?? []
    this.#send(kept.slice(this.#sentAhead))
    this.#sentAhead = kept.length
  }

  #afterWrite(): void {
    const hasRoom =
      this.#sentAhead < SENT_AHEAD_MAX && Atomics.load(this.#unprinted, 0) <= UNPRINTED_BYTES_MAX
    if (isExiting || (hasRoom && this.#stream.writableCorked === 0)) this.sendKept()
  }

  #writev(chunks: readonly Chunk[], done: () => void): void {
    this.#send(chunks.slice(this.#sentAhead))
    this.#sentAhead = Math.max(0, this.#sentAhead - chunks.length)
    setImmediate(() => this.#whenPrinted(done))
  }

  #whenPrinted(done: () => void): void {
    const left = Atomics.load(this.#unprinted, 0)
    if (left <= UNPRINTED_BYTES_MAX) return done()
    const changed = Atomics.waitAsync(this.#unprinted, 0, left).value
    void Promise.resolve(changed).then(() => this.#whenPrinted(done))
  }

  #send(chunks: readonly Chunk[]): void {
    const parts = chunks.map(({ chunk, encoding }) =>
      typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk,
    )
    // A copy, since a short `Buffer` would bring its whole pool along.
    const bytes = new Uint8Array(Buffer.concat(parts))
    if (bytes.length === 0) return
    Atomics.add(this.#unprinted, 0, bytes.length + WRITE_BYTES)
    this.#post({ type: 'output', stream: this.#name, bytes })
  }
}

/** For a worker. `unprinted` is shared with the main thread. */
export function sendOutput(unprinted: Int32Array, post: (output: Output) => void): void {
  for (const name of ['stdout', 'stderr'] as const)
    senders.push(new StreamSender(name, unprinted, post))
  process.on('exit', () => {
    isExiting = true
    releaseOutput()
  })
}

/** The thread is about to end, so its streams send what they have kept. */
export function releaseOutput(): void {
  for (const sender of senders) sender.sendKept()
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
