// The log as a terminal gets it: as text, with the changes of topics and groups between its lines.

import { type Change, readChanges } from './change-reader.ts'
import { historyLineText, terminalText } from './line-text.ts'
import { LogReader } from './log-reader.ts'

/** Reads like a `LogReader`. */
export class TerminalLog {
  readonly #log: LogReader
  readonly #changes: LogReader
  /** The changes that belong behind the part of the log that was read. */
  #waiting: Change[] = []
  #tail: string[] = []

  constructor(logPath: string, changesPath: string) {
    this.#log = new LogReader(logPath)
    this.#changes = new LogReader(changesPath)
  }

  seekTail(count: number): void {
    this.#log.seekTail(count)
    this.#changes.seekTail(count)
    const parts: string[][] = []
    for (let lines = this.read(); lines !== undefined; lines = this.read()) parts.push(lines)
    this.#tail = count === 0 ? [] : parts.flat().slice(-count)
  }

  read(): string[] | undefined {
    if (this.#tail.length > 0) return this.#tail.splice(0)
    if (this.#waiting.length === 0) this.#waiting = readChanges(this.#changes)
    let end = this.#log.position
    const lines = this.#log.read()
    if (lines === undefined)
      return this.#waiting.length === 0 ? undefined : this.#changesBefore(Number.POSITIVE_INFINITY)
    return lines.flatMap((line) => {
      end += Buffer.byteLength(line) + 1
      return [...this.#changesBefore(end), terminalText(line)]
    })
  }

  rest(): string[] {
    return this.#log.rest().map(terminalText)
  }

  #changesBefore(position: number): string[] {
    const later = this.#waiting.findIndex(({ logBytes }) => logBytes >= position)
    const changes = this.#waiting.splice(0, later < 0 ? this.#waiting.length : later)
    return changes.map(({ line }) => `  ${historyLineText(line)}`)
  }
}
