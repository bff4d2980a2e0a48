// What each thread of a system shows the others in shared memory, so that they see it even while it is blocked, and
// after it has died. A living thread is the only writer of its row.
import type { Millis } from '@actorlog/ports'
import { THREADS_MAX } from '../threads/topology.ts'

/** Each row has cache lines of its own. */
const ROW = 16
/** The messages that the thread has sent, and that are not finished. */
const UNFINISHED = 0
/** The jobs of all pools that its members have taken, and have not finished. */
const JOBS = 1
/** While a handler's call has not returned: the end of its `jobTimeout`, or NO_LIMIT. Otherwise 0. */
const CALL_DUE_AT = 2
/** The latest end of a `jobTimeout` among its running jobs, or 0. */
const JOBS_DUE_AT = 3

const NO_LIMIT = -1

/** One thread's view of the table. */
export class ThreadTable {
  readonly #cells: Float64Array
  readonly #row: number
  /** The running jobs that have a time limit, by that limit. */
  readonly #limited = new Map<Millis, { count: number; dueAt: Millis }>()

  static allocate(): SharedArrayBuffer {
    return new SharedArrayBuffer(THREADS_MAX * ROW * Float64Array.BYTES_PER_ELEMENT)
  }

  constructor(memory: SharedArrayBuffer, thread: number) {
    this.#cells = new Float64Array(memory)
    this.#row = thread * ROW
  }

  // ---- its own row ----

  countUnfinished(by: number): void {
    this.#cells[this.#row + UNFINISHED] = this.#at(this.#row + UNFINISHED) + by
  }

  countJobs(by: number): void {
    this.#cells[this.#row + JOBS] = this.#at(this.#row + JOBS) + by
  }

  /** A handler is called. `dueAt` is undefined unless it runs a job with a time limit. */
  enterCall(dueAt: Millis | undefined): void {
    this.#cells[this.#row + CALL_DUE_AT] = dueAt ?? NO_LIMIT
  }

  leaveCall(): void {
    this.#cells[this.#row + CALL_DUE_AT] = 0
  }

  addLimitedJob(limitMs: Millis, dueAt: Millis): void {
    this.#limited.set(limitMs, { count: (this.#limited.get(limitMs)?.count ?? 0) + 1, dueAt })
    this.#showLimitedJobs()
  }

  removeLimitedJob(limitMs: Millis): void {
    const jobs = this.#limited.get(limitMs)
    if (jobs !== undefined && --jobs.count === 0) this.#limited.delete(limitMs)
    this.#showLimitedJobs()
  }

  // ---- any row ----

  unfinishedOf(thread: number): number {
    return this.#at(thread * ROW + UNFINISHED)
  }

  jobsOf(thread: number): number {
    return this.#at(thread * ROW + JOBS)
  }

  isInCall(thread: number): boolean {
    return this.#at(thread * ROW + CALL_DUE_AT) !== 0
  }

  /**
   * Until when a job may keep the thread's event loop from running; undefined if no job with a time limit can be the
   * cause. After an `await`, nothing shows whose code runs, so the job with the latest limit counts.
   */
  jobDueAtOf(thread: number): Millis | undefined {
    const dueAt = this.#at(thread * ROW + CALL_DUE_AT) || this.#at(thread * ROW + JOBS_DUE_AT)
    return dueAt > 0 ? dueAt : undefined
  }

  /** Empties the row of a dead thread. */
  clear(thread: number): void {
    this.#cells.fill(0, thread * ROW, (thread + 1) * ROW)
  }

  #at(index: number): number {
    return this.#cells[index] as number
  }

  #showLimitedJobs(): void {
    let latest = 0
    for (const { dueAt } of this.#limited.values()) latest = Math.max(latest, dueAt)
    this.#cells[this.#row + JOBS_DUE_AT] = latest
  }
}
