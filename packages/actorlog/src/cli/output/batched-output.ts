// Joins the lines of one turn of the event loop into few writes, since each write is a system call.

import { type Out, written } from '../io.ts'

/** The size of a pipe on Linux. */
const BATCH_BYTES = 64 * 1024

/** The lines for one stream. */
export class BatchedOutput {
  readonly #out: Out
  #lines: Uint8Array[] = []
  #bytes = 0
  #immediate: NodeJS.Immediate | undefined
  /** Set after a write, until its caller has been told to wait for it. */
  #writing: Promise<void> | undefined

  constructor(out: Out) {
    this.#out = out
  }

  /** Await a promise that it returns, as the reader may be slow. */
  add(line: string | Uint8Array): Promise<void> | undefined {
    const bytes = typeof line === 'string' ? Buffer.from(line) : line
    this.#lines.push(bytes)
    this.#bytes += bytes.length
    if (this.#bytes >= BATCH_BYTES) this.#write()
    else this.#immediate ??= setImmediate(() => this.#write())
    const writing = this.#writing
    this.#writing = undefined
    return writing
  }

  /** Resolves when the stream has taken all lines. */
  async flush(): Promise<void> {
    this.#write()
    await this.#writing
  }

  #write(): void {
    clearImmediate(this.#immediate)
    this.#immediate = undefined
    if (this.#lines.length === 0) return
    this.#writing = written(this.#out, Buffer.concat(this.#lines, this.#bytes))
    this.#lines = []
    this.#bytes = 0
  }
}
