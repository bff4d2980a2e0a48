// Appends lines to the file that `exec` has named. It never throws, because a reporter must not change a run.
import { randomBytes } from 'node:crypto'
import { openSync, writeSync } from 'node:fs'
import { type EndLine, SPANS_VARIABLE, type SpanLine } from './span-line.ts'

/** Keeps a line shorter than the longest that `exec` reads. */
const NAME_LENGTH_MAX = 1_000

/** The clock from before any test has replaced it. */
export const now: () => number = Date.now

/** One process's lines. */
export class SpanWriter {
  /** Process ids repeat, and containers share them. */
  readonly #prefix = randomBytes(6).toString('hex')
  readonly #write = writeSync
  #count = 0
  #descriptor: number | undefined

  /** Undefined outside `exec`. */
  static open(): SpanWriter | undefined {
    const path = process.env[SPANS_VARIABLE]
    return path ? new SpanWriter(path) : undefined
  }

  private constructor(path: string) {
    try {
      this.#descriptor = openSync(path, 'a')
    } catch (error) {
      this.giveUp(error)
    }
  }

  /** Returns the id for `end`. */
  begin(name: string, time: number, parent?: string): string {
    const id = `${this.#prefix}-${++this.#count}`
    this.#append({ event: 'begin', id, time, name: name.slice(0, NAME_LENGTH_MAX), parent })
    return id
  }

  end(id: string, fields: Omit<EndLine, 'event' | 'id'>): void {
    this.#append({ event: 'end', id, ...fields })
  }

  /** Says why, and writes no further line. */
  giveUp(why: unknown): void {
    this.#descriptor = undefined
    process.stderr.write(`actorlog cannot note the times of tests: ${why}\n`)
  }

  /** With one write for each line, the lines of several processes do not mix. */
  #append(line: SpanLine): void {
    if (this.#descriptor === undefined) return
    try {
      this.#write(this.#descriptor, `${JSON.stringify(line)}\n`)
    } catch (error) {
      this.giveUp(error)
    }
  }
}
