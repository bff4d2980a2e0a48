// The progress of a start or a stop. The cluster's process reports it as a line of text whenever it has changed, so a
// command that waits can show the line, and take each new one as a reason to wait on.

import type { DiskProgress } from '@actorlog/broker/start'
import type { Cutoff } from '../cutoff.ts'
import type { Globals } from '../globals.ts'
import type { Io } from '../io.ts'
import { ProgressLine } from '../output/progress-line.ts'

const LOOK_MS = 500
const MIB = 2 ** 20

/** Undefined while nothing has happened that is worth a line. */
export function startingText({
  logsOpened,
  logsToOpen,
  bytesRead,
}: DiskProgress): string | undefined {
  const logs = logsToOpen === 0 ? [] : [`${logsOpened} of ${logsToOpen} logs opened`]
  const bytes = bytesRead < MIB ? [] : [`${Math.floor(bytesRead / MIB)} MiB read`]
  const parts = [...logs, ...bytes]
  return parts.length === 0 ? undefined : `starting: ${parts.join(', ')}`
}

/** `before` is the progress when the stop began: single brokers may have been stopped earlier. */
export function stoppingText(now: DiskProgress, before: DiskProgress): string {
  const total = now.logsToClose - before.logsToClose
  const closed = now.logsClosed - before.logsClosed
  return `stopping: ${total === 0 ? 'moving leaders' : `${closed} of ${total} logs closed`}`
}

/** Calls `changed` with each new text until `work` has settled. */
export async function withProgress<Result>(
  work: Promise<Result>,
  text: () => string | undefined,
  changed: (text: string) => void,
): Promise<Result> {
  let last: string | undefined
  const timer = setInterval(() => {
    const next = text()
    if (next !== undefined && next !== last) changed(next)
    last = next
  }, LOOK_MS)
  try {
    return await work
  } finally {
    clearInterval(timer)
  }
}

/** The side of a command that waits. Without `--timeout`, its limit counts from the last progress. */
export class ProgressWatch {
  readonly #line: ProgressLine | undefined
  readonly #cutoff: Cutoff | undefined
  #last: string | undefined

  constructor(
    io: Pick<Io, 'stderr'>,
    globals: Pick<Globals, 'json' | 'quiet' | 'limitMs'>,
    cutoff?: Cutoff,
  ) {
    this.#line = globals.json || globals.quiet ? undefined : new ProgressLine(io.stderr)
    this.#cutoff = globals.limitMs === undefined ? cutoff : undefined
  }

  /** For an error message: where the cluster stood, with a leading space; empty if it never said. */
  get standing(): string {
    return this.#last === undefined ? '' : ` (${this.#last})`
  }

  heard(text: string | undefined): void {
    if (text === undefined || text === this.#last) return
    this.#last = text
    this.#cutoff?.renew()
    this.#line?.show(() => text)
  }

  end(): void {
    this.#line?.end()
  }
}
