// A member of a pool times its own jobs, but its timer cannot fire while a job keeps the event loop from running. So
// the main thread watches the limits too, has the asks of overdue jobs rejected, and ends a thread that only such a job
// can be blocking.

import type { Millis } from '@actorlog/io-interfaces'
import type { ActorDoors, DoorTimer } from '../../actor-doors.ts'
import { GRACE_MS } from '../delivery/pools/job-timeout.ts'
import type { ThreadTable } from '../transport/thread-table.ts'

const LOOK_MS = 100

/** The parts of a `JobWatchdog`. */
export interface JobWatchdogParts {
  readonly table: ThreadTable
  readonly doors: ActorDoors
  /** The threads that are up. */
  workers(): Iterable<number>
  overdue(worker: number, now: Millis): void
  kill(worker: number, reason: string): void
}

/** One for each system with worker threads. */
export class JobWatchdog {
  readonly #parts: JobWatchdogParts
  /** The threads that it has told to end, until they have. */
  readonly #ending = new Set<number>()
  #timer: DoorTimer | undefined

  constructor(parts: JobWatchdogParts) {
    this.#parts = parts
  }

  /** Called for each pool that has a limit. */
  start(): void {
    this.#timer ??= this.#parts.doors.timer(LOOK_MS, () => this.#look()).unref()
  }

  died(worker: number): void {
    this.#ending.delete(worker)
  }

  close(): void {
    this.#timer?.cancel()
  }

  #look(): void {
    this.#timer = undefined
    this.start()
    const { table, doors, workers, overdue, kill } = this.#parts
    const now = doors.clock.now()
    for (const worker of workers()) {
      if (this.#ending.has(worker)) continue
      const jobs = table.blockingJobsOf(worker)
      const firstDueAt = Math.min(
        table.firstDueAtOf(worker),
        jobs?.lastDueAt ?? Number.POSITIVE_INFINITY,
      )
      if (now > firstDueAt + GRACE_MS) overdue(worker, now)
      if (jobs?.isCertain !== true || now <= jobs.lastDueAt + GRACE_MS) continue
      this.#ending.add(worker)
      kill(worker, "its event loop was blocked for a second beyond the 'jobTimeout' of a job")
    }
  }
}
