// Brings what a worker prints to the main thread at once. Node's own way sends one write, and keeps the next ones until
// the worker's event loop has turned. So a thread that blocks, and is then ended, would lose its last lines.
import { setImmediate } from 'node:timers'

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

interface Chunk {
  readonly chunk: string | Uint8Array
  readonly encoding: BufferEncoding
}

/** Node's documented view of the writes that a stream keeps. Its types lack it. */
type Stream = NodeJS.WriteStream & { readonly writableBuffer?: readonly Chunk[] }

const senders: StreamSender[] = []
let isExiting = false

/**
 * Sends the writes of one stream. A write counts as done at the next turn of the event loop, so that its writer lets
 * that loop turn. If a further write comes first, it is done then, so that the stream need not keep that one.
 */
class StreamSender {
  readonly #name: Output['stream']
  readonly #stream: Stream
  readonly #unprinted: Int32Array
  readonly #post: (output: Output) => void
  #done: (() => void) | undefined
  /** How many of the writes that the stream keeps have been sent by `sendKept`. */
  #sentAhead = 0
  #bytesOfTurn = 0
  #isTurnAwaited = false
  #owesDrain = false

  constructor(name: Output['stream'], unprinted: Int32Array, post: (output: Output) => void) {
    this.#name = name
    this.#unprinted = unprinted
    this.#post = post
    const stream = process[name]
    this.#stream = stream
    const { write } = stream
    stream._writev = (chunks, done) => this.#writev(chunks, done)
    stream.write = (...args: unknown[]) => this.#write(() => Reflect.apply(write, stream, args))
  }

  /** Calls no callback and no listener, since the inspector may run this in the middle of any code. */
  sendKept(): void {
    const kept = this.#stream.writableBuffer ?? []
    this.#send(kept.slice(this.#sentAhead))
    this.#sentAhead = kept.length
  }

  #write(write: () => boolean): boolean {
    if (!isExiting) while (this.#finishWrite());
    const takesMore = write()
    if (isExiting) this.sendKept()
    if (this.#bytesOfTurn < this.#stream.writableHighWaterMark) return takesMore
    this.#owesDrain = true
    return false
  }

  #writev(chunks: readonly Chunk[], done: () => void): void {
    this.#send(chunks.slice(this.#sentAhead))
    this.#sentAhead = Math.max(0, this.#sentAhead - chunks.length)
    this.#done = done
    if (!this.#isTurnAwaited) setImmediate(this.#turned)
    this.#isTurnAwaited = true
  }

  readonly #turned = (): void => {
    const left = Atomics.load(this.#unprinted, 0)
    if (left > UNPRINTED_BYTES_MAX) {
      void Promise.resolve(Atomics.waitAsync(this.#unprinted, 0, left).value).then(this.#turned)
      return
    }
    this.#isTurnAwaited = false
    this.#bytesOfTurn = 0
    if (this.#stream.writableNeedDrain) this.#owesDrain = false
    this.#finishWrite()
    if (!this.#owesDrain || this.#done !== undefined) return
    this.#owesDrain = false
    this.#stream.emit('drain')
  }

  /** False if there is none, or the main thread is behind. */
  #finishWrite(): boolean {
    const done = this.#done
    if (done === undefined || Atomics.load(this.#unprinted, 0) > UNPRINTED_BYTES_MAX) return false
    this.#done = undefined
    done()
    return true
  }

  #send(chunks: readonly Chunk[]): void {
    const parts = chunks.map(({ chunk, encoding }) =>
      typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk,
    )
    // A copy, since a short `Buffer` would bring its whole pool along.
    const bytes = new Uint8Array(Buffer.concat(parts))
    if (bytes.length === 0) return
    this.#bytesOfTurn += bytes.length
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
