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
  kill(worker: number, reason: string): void
}

/** The main thread's side. */
export class JobWatchdog {
  readonly #parts: JobWatchdogParts
  /** When it has ended each of the threads whose death is not known yet. */
  readonly #killedAt = new Map<number, Millis>()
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

  /** For a thread that has died: when the watchdog has ended it, if it has. */
  takeKilledAt(worker: number): Millis | undefined {
    const killedAt = this.#killedAt.get(worker)
    this.#killedAt.delete(worker)
    return killedAt
  }

  close(): void {
    clearInterval(this.#timer)
  }

  #look(): void {
    const { table, clock, workers, kill } = this.#parts
    const now = clock.now()
    for (const worker of workers) {
      const dueAt = table.jobDueAtOf(worker) ?? Number.POSITIVE_INFINITY
      if (now <= dueAt + GRACE_MS || this.#killedAt.has(worker)) continue
      this.#killedAt.set(worker, now)
      kill(worker, "a job kept its event loop from running for longer than the pool's 'jobTimeout'")
    }
  }
}
