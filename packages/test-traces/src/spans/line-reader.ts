// Reads a runner's lines from chunks of bytes. It holds one line at a time, and skips a line that is too long.
import type { Attempts } from './attempts.ts'
import { GoEvents } from './go-events.ts'
import { parseLine } from './parse-line.ts'

const LINE_BYTES_MAX = 16 * 1024
const LINE_FEED = 0x0a

/** One stream of lines. */
export class LineReader {
  /** Lines that are neither ours nor Go's, and the number of the first. */
  foreignCount = 0
  firstForeign = 0
  readonly #attempts: Attempts
  readonly #go: GoEvents
  readonly #line = Buffer.alloc(LINE_BYTES_MAX)
  /** Of the current line, also beyond what `#line` holds. */
  #size = 0
  #number = 0

  constructor(attempts: Attempts) {
    this.#attempts = attempts
    this.#go = new GoEvents(attempts)
  }

  write(chunk: Buffer): void {
    for (let from = 0; from < chunk.length;) {
      const feed = chunk.indexOf(LINE_FEED, from)
      const to = feed < 0 ? chunk.length : feed
      if (this.#size < LINE_BYTES_MAX) chunk.copy(this.#line, this.#size, from, to)
      this.#size += to - from
      if (feed >= 0) this.endLine()
      from = to + 1
    }
  }

  /** Call it at the end of the stream too, since the last line may lack its line feed. */
  endLine(): void {
    const size = this.#size
    this.#size = 0
    this.#number += 1
    const text = size > LINE_BYTES_MAX ? undefined : this.#line.toString('utf8', 0, size).trim()
    if (text === '') return
    const line = text === undefined ? undefined : parseLine(text)
    if (line === undefined) {
      this.foreignCount += 1
      this.firstForeign ||= this.#number
    } else if ('action' in line) this.#go.add(line)
    else this.#attempts.add(line)
  }
}
