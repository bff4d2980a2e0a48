// Shows the progress of a long operation on stderr: on a terminal one line that is redrawn, and removed at the end;
// elsewhere a line every few seconds.
import type { Out } from '../io.ts'

const REDRAW_MS = 100
const PLAIN_MS = 5_000
/** Returns to the start of the line and clears it. */
const CLEAR = '\r\u001b[K'

/** One line of progress. */
export class ProgressLine {
  readonly #out: Out
  #shownAtMs = 0
  #isDrawn = false

  constructor(out: Out) {
    this.#out = out
    // In a log, the first line should appear only if the operation takes a while.
    if (out.isTTY !== true) this.#shownAtMs = performance.now()
  }

  /** Shows `text`, unless something was shown very recently. */
  show(text: () => string): void {
    const nowMs = performance.now()
    const isTerminal = this.#out.isTTY === true
    if (nowMs - this.#shownAtMs < (isTerminal ? REDRAW_MS : PLAIN_MS)) return
    this.#shownAtMs = nowMs
    this.#isDrawn = isTerminal
    const line = `  ${text()}`
    this.#out.write(isTerminal ? CLEAR + line.slice(0, (this.#out.columns || 80) - 1) : `${line}\n`)
  }

  /** Removes the line. */
  end(): void {
    if (this.#isDrawn) this.#out.write(CLEAR)
    this.#isDrawn = false
  }
}
