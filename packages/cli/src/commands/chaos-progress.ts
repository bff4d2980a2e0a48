// What `chaos run` prints on stderr while it runs: its events, its plan, and how far its faults have come.

import { planLines, progressText, type RunPlan, type TrialProgress } from '@actorlog/chaos-run'
import { printable } from '@actorlog/user-io/text'
import { type Io, stylesFor } from '../io.ts'
import { StatusLines } from '../output/status-lines.ts'

/** A log gets a line of progress at most this often, and only if a further trial is done. */
const PLAIN_MS = 15_000
/** With the progress, these fit a screen. */
const LINES_MAX = { plan: 10, notices: 3, events: 3 }

type Part = 'plan' | 'notices' | 'events' | 'progress'

/** The display of one run. */
export class RunDisplay {
  readonly #io: Pick<Io, 'stderr' | 'env'>
  readonly #now: () => number
  /** Only on a terminal that has nothing else to show. The report then takes their place. */
  readonly #status: StatusLines | undefined
  readonly #parts: Record<Part, readonly string[]> = {
    plan: [],
    notices: [],
    events: [],
    progress: [],
  }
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
    this.#status = isRewritten ? new StatusLines(io.stderr) : undefined
  }

  /** On a terminal, later events do not displace a notice. */
  event(atMs: number, text: string, isNotice = false): void {
    const time = `${(atMs / 1000).toFixed(1).padStart(6)} s`
    if (this.#status !== undefined) {
      const part = isNotice ? 'notices' : 'events'
      const lines = [...this.#parts[part], `${time}  ${printable(text)}`]
      return this.#redraw(part, lines.slice(-LINES_MAX[part]))
    }
    const { dim } = stylesFor(this.#io.stderr, this.#io.env)
    this.#write(`${dim(time)}  ${printable(text)}`)
  }

  /** Returns whether the plan stays in the output. On a terminal, the report takes its place. */
  plan(plan: RunPlan): boolean {
    const lines = planLines(plan).map(printable)
    if (this.#status !== undefined) {
      const more = lines.length > LINES_MAX.plan ? ['… --plan prints the rest'] : []
      this.#redraw('plan', [...lines.slice(0, LINES_MAX.plan), ...more, ''])
      return false
    }
    if (lines.length > 0) this.#write(`\n${lines.join('\n')}\n`)
    return true
  }

  progress(progress: TrialProgress): void {
    if (this.#status !== undefined) return this.#redraw('progress', [`  ${progressText(progress)}`])
    const [atMs, { done }] = [this.#now(), progress]
    this.#last ??= { atMs, done }
    if (atMs < this.#last.atMs + PLAIN_MS || done === this.#last.done) return
    this.#last = { atMs, done }
    this.#write(`${' '.repeat(10)}${progressText(progress)}`)
  }

  /** Removes what a terminal shows, so that something else can be written. */
  clear(): void {
    this.#status?.clear()
  }

  #redraw(part: Part, lines: readonly string[]): void {
    this.#parts[part] = lines
    this.#status?.show(Object.values(this.#parts).flat())
  }

  #write(text: string): void {
    this.#io.stderr.write(`${text}\n`)
  }
}
