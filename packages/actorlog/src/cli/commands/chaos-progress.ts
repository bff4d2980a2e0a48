// What `chaos run` prints on stderr while it runs: its events, its plan, and how far its faults have come.

import {
  planLines,
  progressText,
  type RunPlan,
  type TrialProgress,
} from '@actorlog/chaos/application'
import { printable } from '../../library/text/printable.ts'
import { type Io, stylesFor } from '../io.ts'
import { ProgressLine } from '../output/progress-line.ts'

/** A log gets a line of progress at most this often, and only if a further trial is done. */
const PLAIN_MS = 15_000

/** The display of one run. */
export class RunDisplay {
  readonly #io: Pick<Io, 'stderr' | 'env'>
  readonly #now: () => number
  /** Only on a terminal that has nothing else to show. */
  readonly #line: ProgressLine | undefined
  #last: { readonly atMs: number; readonly done: number } | undefined

  /** With `isVerbose` the application's output comes between the lines, so none is rewritten. */
  constructor(
    io: Pick<Io, 'stderr' | 'env'>,
    isVerbose: boolean,
    now: () => number = () => performance.now(),
  ) {
    this.#io = io
    this.#now = now
    const isRewritten = io.stderr.isTTY === true && !isVerbose && io.env['TERM'] !== 'dumb'
    this.#line = isRewritten ? new ProgressLine(io.stderr) : undefined
  }

  event(atMs: number, text: string): void {
    const { dim } = stylesFor(this.#io.stderr, this.#io.env)
    this.#write(`${dim(`${(atMs / 1000).toFixed(1).padStart(6)} s`)}  ${printable(text)}`)
  }

  plan(plan: RunPlan): void {
    const lines = planLines(plan).map(printable)
    if (lines.length > 0) this.#write(`\n${lines.join('\n')}\n`)
  }

  progress(progress: TrialProgress): void {
    if (this.#line !== undefined) return this.#line.show(() => progressText(progress))
    const [atMs, { done }] = [this.#now(), progress]
    this.#last ??= { atMs, done }
    if (atMs < this.#last.atMs + PLAIN_MS || done === this.#last.done) return
    this.#last = { atMs, done }
    this.#write(`${' '.repeat(10)}${progressText(progress)}`)
  }

  /** Removes the line of progress, so that something else can be written. */
  clear(): void {
    this.#line?.end()
  }

  #write(text: string): void {
    this.clear()
    this.#io.stderr.write(`${text}\n`)
  }
}
