// Where the command's test runner says when each test runs: a private file, and for `go test -json` its stdout.
import { createReadStream, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import type { Warn } from '@actorlog/user-io'
import { asUtf8 } from '@actorlog/user-io/input'
import { count, plural } from '@actorlog/user-io/text'
import { SPANS_VARIABLE } from '../reporters/span-line.ts'
import { type Attempt, Attempts } from './attempts.ts'
import { LineReader } from './line-reader.ts'
import { TESTS_MAX } from './run-test.ts'

const FILE_BYTES_MAX = 256 * 1024 * 1024

/** The lines of one command. */
export class RunnerLines implements Disposable {
  /** For the command. Without a file of its own, it must not write into that of an outer `exec`. */
  readonly env: Readonly<Record<string, string | undefined>>
  /** Takes the command's stdout, if that has Go's events. */
  readonly stdout: LineReader | undefined
  readonly #attempts = new Attempts()
  readonly #remove = (): void => this[Symbol.dispose]()
  #folder: string | undefined
  #path: string | undefined
  #whyNoFile: unknown

  constructor(readsStdout: boolean) {
    this.stdout = readsStdout ? new LineReader(this.#attempts) : undefined
    process.on('exit', this.#remove)
    try {
      this.#folder = mkdtempSync(resolve(tmpdir(), 'actorlog-spans-'))
      const path = join(this.#folder, 'spans.jsonl')
      writeFileSync(path, '')
      this.#path = path
    } catch (error) {
      this.#whyNoFile = error
    }
    this.env = { [SPANS_VARIABLE]: this.#path }
  }

  /** Call it once, after the command. It never throws, and warns of all that it leaves out. */
  async read(warn: Warn): Promise<ReadonlySet<Attempt>> {
    this.stdout?.endLine()
    try {
      if (this.#path === undefined) throw this.#whyNoFile
      await this.#readFile(this.#path, warn)
    } catch (error) {
      warn(
        `the file of ${SPANS_VARIABLE} was not read: ${error instanceof Error ? error.message : error}`,
      )
    }
    const { all, omitted, unpaired } = this.#attempts
    if (omitted > 0)
      warn(
        `the limit of ${count(TESTS_MAX)} tests leaves out ${count(omitted)}, so overlaps may be missing`,
      )
    else if (unpaired > 0)
      warn(`${SPANS_VARIABLE} has the end of ${plural(unpaired, 'test')} that did not begin`)
    return all
  }

  [Symbol.dispose](): void {
    process.off('exit', this.#remove)
    try {
      if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true })
    } catch {
      // On Windows a build tool's daemon may still hold the file. The exit code belongs to the command.
    }
  }

  async #readFile(path: string, warn: Warn): Promise<void> {
    const stats = statSync(path)
    if (!stats.isFile()) throw new Error('it is not a file')
    if (stats.size > FILE_BYTES_MAX)
      warn(`only the first ${FILE_BYTES_MAX / 2 ** 20} MiB of ${SPANS_VARIABLE} were read`)
    const reader = new LineReader(this.#attempts)
    const chunks = createReadStream(path, { end: FILE_BYTES_MAX - 1 })
    for await (const chunk of asUtf8(chunks, 'it')) reader.write(chunk)
    reader.endLine()
    const { foreignCount, firstForeign } = reader
    if (foreignCount > 0)
      warn(
        `${SPANS_VARIABLE} has ${plural(foreignCount, 'line')} in another format, first line ${firstForeign}`,
      )
  }
}

/** Undefined for a fixture, which runs no command. */
export function runnerLinesOf(
  words: readonly string[],
  { hasGoJson }: { readonly hasGoJson: boolean },
): RunnerLines | undefined {
  return words.length === 0 ? undefined : new RunnerLines(hasGoJson || isGoTestJson(words))
}

/** Whether the command itself asks Go for its events. */
function isGoTestJson([program = '', ...words]: readonly string[]): boolean {
  const isGo = /(^|[\\/])go(\.exe)?$/i.test(program)
  return isGo && words.includes('test') && words.some((it) => /^--?json(=true)?$/.test(it))
}
