// Joins the lines of one turn of the event loop into few writes, since each write is a system call.

import { ClosedOutputError, type Out } from '../io.ts'

/** The size of a pipe on Linux. */
const BATCH_BYTES = 64 * 1024
const MEMORY_BYTES = 4 * BATCH_BYTES
/** For one UTF-16 code unit. */
const UTF8_BYTES_MAX = 3

/** A text, or the pieces of one. */
export type Line = string | readonly (string | Uint8Array)[]

/** The lines for one stream. */
export class BatchedOutput {
  readonly #out: Out
  /** The batch lies between `#start` and `#end`. The stream holds what lies before it, while it writes. */
  #memory = Buffer.alloc(0)
  #start = 0
  #end = 0
  #openWrites = 0
  #immediate: NodeJS.Immediate | undefined
  /** Settles when the last write has left the process. */
  #written: Promise<void> = Promise.resolve()
  /** Set after a write, until a caller has been told to wait for it. */
  #mustWait = false

  constructor(out: Out) {
    this.#out = out
  }

  /** Await a promise that it returns, as the reader may be slow. */
  add(line: Line): Promise<void> | undefined {
    if (typeof line === 'string') this.#addText(line)
    else {
      for (const piece of line) {
        if (typeof piece === 'string') this.#addText(piece)
        else this.#addBytes(piece)
      }
    }
    if (this.#end - this.#start >= BATCH_BYTES) this.#write()
    else this.#immediate ??= setImmediate(() => this.#write())
    if (!this.#mustWait) return undefined
    this.#mustWait = false
    return this.#written
  }

  /** Resolves when all lines have left the process, and rejects if one could not. */
  flush(): Promise<void> {
    this.#write()
    this.#mustWait = false
    return this.#written
  }

  #addText(text: string): void {
    this.#reserve(text.length * UTF8_BYTES_MAX)
    this.#end += this.#memory.write(text, this.#end)
  }

  #addBytes(bytes: Uint8Array): void {
    this.#reserve(bytes.length)
    this.#memory.set(bytes, this.#end)
    this.#end += bytes.length
  }

  #reserve(bytes: number): void {
    if (this.#end + bytes <= this.#memory.length) return
    const size = Math.max(MEMORY_BYTES, this.#end - this.#start + bytes)
    // New memory for each batch would cause full garbage collections.
    const isReusable = this.#openWrites === 0 && size === this.#memory.length
    const memory = isReusable ? this.#memory : Buffer.allocUnsafe(size)
    this.#end = this.#memory.copy(memory, 0, this.#start, this.#end)
    this.#start = 0
    this.#memory = memory
  }

  #write(): void {
    clearImmediate(this.#immediate)
    this.#immediate = undefined
    if (this.#start === this.#end) return
    const batch = this.#memory.subarray(this.#start, this.#end)
    this.#start = this.#end
    const writing = new Promise<void>((resolve, reject) => {
      this.#openWrites += 1
      this.#out.write(batch, (error) => {
        this.#openWrites -= 1
        if (!error) resolve()
        else reject('syscall' in error ? new ClosedOutputError(error.message) : error)
      })
    })
    this.#written = Promise.all([this.#written, writing]).then(() => {})
    this.#written.catch(() => {
      // The next caller gets the error.
    })
    this.#mustWait = true
  }
}
