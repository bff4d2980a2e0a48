// What the application has written to stdout and stderr, with times, in bounded memory.
import type { Step } from './events.ts'

/** With the limit of a line, about 10 MB. */
const LINES_MAX = 20_000
/** Two lines of a terminal: the beginning of a log line has its level and its message. */
const LINE_CHARACTERS_MAX = 240

/** One line of one instance. */
export interface PrintedLine extends Step {
  readonly instance: number
}

/** At its limit it forgets the middle: the first errors and the last ones explain the most. */
export class PrintedLines {
  readonly #lines: PrintedLine[] = []

  add(line: PrintedLine): void {
    if (line.text.trim() === '') return
    // Copied, since a slice would keep the whole of a long line in memory.
    const text = [...line.text.slice(0, LINE_CHARACTERS_MAX).replaceAll('\t', '  ')].join('')
    if (this.#lines.push({ ...line, text }) > LINES_MAX)
      this.#lines.splice(LINES_MAX / 2, LINES_MAX / 4)
  }

  between(fromMs: number, toMs: number): readonly PrintedLine[] {
    return this.#lines.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs)
  }
}
