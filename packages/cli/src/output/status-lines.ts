// Lines at the end of a terminal that are redrawn, and removed at the end.
import type { Out } from '../io.ts'

/** Without wrapping, each line takes one row, however wide its characters are. */
const WRAP = { off: '\u001b[?7l', on: '\u001b[?7h' }
const UP = '\u001b[A'
const CLEAR_BELOW = '\r\u001b[J'

/** For a terminal only. */
export class StatusLines {
  readonly #out: Out
  #count = 0

  constructor(out: Out) {
    this.#out = out
  }

  /**
   * Replaces what it has shown before. The cursor cannot return to rows that have left the screen, so the last count.
   */
  show(lines: readonly string[]): void {
    const width = (this.#out.columns || 80) - 1
    const shown = lines
      .slice(-(this.#out.rows || 24))
      .map((line) => (line.length > width ? `${line.slice(0, width - 1)}…` : line))
    this.#out.write(this.#eraser + WRAP.off + shown.join('\n') + WRAP.on)
    this.#count = shown.length
  }

  clear(): void {
    if (this.#count > 0) this.#out.write(this.#eraser)
    this.#count = 0
  }

  get #eraser(): string {
    return this.#count === 0 ? '' : UP.repeat(this.#count - 1) + CLEAR_BELOW
  }
}
