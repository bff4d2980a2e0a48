// The `jobTimeout` of a pool. A member times its own jobs, but its timer cannot fire while a job keeps the event loop
// from running. So the main thread watches the limits too, and ends such a thread.
import type { Clock, Millis } from '@actorlog/ports'
import { ActorError } from '../../errors.ts'
import { type Address, labelOf } from '../ref.ts'
import type { ThreadTable } from '../thread-table.ts'

/** How long a job has after its limit to see `callerSignal` and end. Then its member restarts, or its thread. */
export const GRACE_MS = 1000
const LOOK_MS = 100

/** The error of a job that has run for too long. */
export function jobTimeoutError(
  actor: Pick<Address, 'name' | 'id'>,
  message: string,
  limitMs: Millis,
): ActorError {
  const text = `${labelOf(actor)} did not finish '${message}' within its 'jobTimeout' of ${limitMs} ms.`
  return new ActorError('ACTOR_HANDLER_TIMEOUT', text, { outcome: 'unknown' })
}

/** The parts of a `JobWatchdog`. */
export interface JobWatchdogParts {
  readonly table: ThreadTable
  readonly clock: Clock
  readonly workers: readonly number[]
  kill(worker: number, reason: string, now: Millis): void
}

/** The main thread's side. */
export class JobWatchdog {
  readonly #parts: JobWatchdogParts
  /** The threads that it has told to end, until they have. */
  readonly #ending = new Set<number>()
  #timer: NodeJS.Timeout | undefined

  constructor(parts: JobWatchdogParts) {
    this.#parts = parts
  }

  /** Called for each pool that has a limit. */
  start(): void {
    this.#timer ??= setInterval(() => this.#look(), LOOK_MS).unref()
  }

  /** Whether a job within its limit may be what blocks the thread, so that `blockedTimeout` does not apply. */
  mayBlock(worker: number): boolean {
    const { table, clock } = this.#parts
    return clock.now() < (table.jobDueAtOf(worker) ?? Number.NEGATIVE_INFINITY) + GRACE_MS
  }

  died(worker: number): void {
    this.#ending.delete(worker)
  }

  close(): void {
    clearInterval(this.#timer)
  }

  #look(): void {
    const { table, clock, workers, kill } = this.#parts
    const now = clock.now()
    for (const worker of workers) {
      const dueAt = table.jobDueAtOf(worker) ?? Number.POSITIVE_INFINITY
      if (now <= dueAt + GRACE_MS || this.#ending.has(worker)) continue
      this.#ending.add(worker)
      kill(worker, "its event loop was blocked for a second beyond the 'jobTimeout' of a job", now)
    }
  }
}
