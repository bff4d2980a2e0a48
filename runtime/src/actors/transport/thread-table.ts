// What each thread of a system shows the others in shared memory, so that they see it even while it is blocked, and
// after it has died. A living thread is the only writer of its row.
import type { Millis } from '@actorlog/io-interfaces'
import { THREADS_MAX } from '../../threads/topology.ts'
import type { HandlerName } from '../api/view.ts'
import { NO_LIMIT, RUNNING_CALLS_BYTES, RunningCalls } from './running-calls.ts'

/** Each row has cache lines of its own. */
const ROW = 16
/** The messages that the thread has sent, and that are not finished. */
const UNFINISHED = 0
/** The jobs of all pools that its members have taken, and have not finished. */
const JOBS = 1
/** Of the async jobs with a time limit: when the first and the last are due, or 0. */
const FIRST_DUE_AT = 2
const LAST_DUE_AT = 3
/** The async handlers that have not settled, and have no `jobTimeout`. */
const OTHER_HANDLERS = 4
/** The messages that their actors have put aside. They count here in place of UNFINISHED. */
const ASIDE = 5
/** The messages that the timeout of `close` has ended. They too count here in place of UNFINISHED. */
const ABANDONED = 6
/** The started instances whose hook `stop` has not been called. */
const HOOKS = 7
const RUNNING_HOOKS = 8
/** When a message that `close` waits for has last finished, or 0. */
const PROGRESS_AT = 9
/** Node's number of the thread. */
const THREAD_ID = 10
/** The actors that the main thread's directory lacks: those by key, and the children of another thread's actors. */
const UNLISTED = 11
/** The running hooks and the pending deferred promises of plain actors. */
const PLAIN_WORK = 12
/** The calls of entities, processors and workflows: those that have not returned, and those that have not settled. */
const RUNNING_PARTITION_CALLS = 13
const PENDING_PARTITION_CALLS = 14

const ROWS_BYTES = THREADS_MAX * ROW * Float64Array.BYTES_PER_ELEMENT

/** Sets of subscribers that share a slot only cost each other a needless frame. */
const SUBSCRIBER_SLOTS = 16_384

/** Whose code may be running on a thread. */
export interface OpenCode {
  /** A function of an entity, a processor or a workflow has been called, and has not returned. */
  readonly isInPartitionCall: boolean
  /** The promise of such a function is pending. */
  readonly hasPartitionCalls: boolean
  /** A handler, a hook or deferred work of a plain or durable actor is unfinished. */
  readonly hasPlainCalls: boolean
}

/** One thread's view of the table. */
export class ThreadTable {
  readonly calls: RunningCalls
  /** For each slot of the sets of subscribers, a bit for each thread that may have a subscriber. */
  readonly subscribed: Int32Array
  readonly #cells: Float64Array
  readonly #row: number
  /** The running jobs that have a time limit, by that limit. */
  readonly #limited = new Map<Millis, { count: number; dueAt: Millis }>()

  static allocate(): SharedArrayBuffer {
    return new SharedArrayBuffer(ROWS_BYTES + RUNNING_CALLS_BYTES + 4 * SUBSCRIBER_SLOTS)
  }

  constructor(memory: SharedArrayBuffer, thread: number) {
    this.#cells = new Float64Array(memory)
    this.#row = thread * ROW
    this.calls = new RunningCalls(memory, ROWS_BYTES, thread)
    this.subscribed = new Int32Array(memory, ROWS_BYTES + RUNNING_CALLS_BYTES)
  }

  // ---- its own row ----

  countUnfinished(by: number): void {
    this.#cells[this.#row + UNFINISHED] = this.#at(this.#row + UNFINISHED) + by
  }

  countAside(by: number): void {
    this.#cells[this.#row + ASIDE] = this.#at(this.#row + ASIDE) + by
  }

  countAbandoned(): void {
    this.#cells[this.#row + ABANDONED] = this.#at(this.#row + ABANDONED) + 1
  }

  countHooks(by: number): void {
    this.#cells[this.#row + HOOKS] = this.#at(this.#row + HOOKS) + by
  }

  countRunningHooks(by: number): void {
    this.#cells[this.#row + RUNNING_HOOKS] = this.#at(this.#row + RUNNING_HOOKS) + by
  }

  noteProgress(now: Millis): void {
    this.#cells[this.#row + PROGRESS_AT] = now
  }

  noteThreadId(threadId: number): void {
    this.#cells[this.#row + THREAD_ID] = threadId
  }

  countJobs(by: number): void {
    this.#cells[this.#row + JOBS] = this.#at(this.#row + JOBS) + by
  }

  /** A handler is called. `dueAt` is undefined unless it runs a job with a time limit. */
  enterCall(
    { name, id }: Omit<HandlerName, 'message'>,
    { message, dueAt }: { readonly message: string; readonly dueAt: Millis | undefined },
    now: Millis,
  ): void {
    this.calls.enter(name, id, message, now, dueAt ?? NO_LIMIT)
  }

  leaveCall(): void {
    this.calls.leave()
  }

  countOtherHandlers(by: number): void {
    this.#cells[this.#row + OTHER_HANDLERS] = this.#at(this.#row + OTHER_HANDLERS) + by
  }

  countUnlisted(by: number): void {
    this.#add(UNLISTED, by)
  }

  countPlainWork(by: number): void {
    this.#add(PLAIN_WORK, by)
  }

  countRunningPartitionCalls(by: number): void {
    this.#add(RUNNING_PARTITION_CALLS, by)
  }

  countPendingPartitionCalls(by: number): void {
    this.#add(PENDING_PARTITION_CALLS, by)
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

  /** The latest of all threads. */
  get progressAt(): Millis {
    const times = Array.from({ length: THREADS_MAX }, (_, it) => this.#at(it * ROW + PROGRESS_AT))
    return Math.max(...times)
  }

  unfinishedOf(thread: number): number {
    return this.underWayOf(thread) + this.#at(thread * ROW + ASIDE)
  }

  /** The unfinished messages that are not put aside. */
  underWayOf(thread: number): number {
    return this.#at(thread * ROW + UNFINISHED)
  }

  /** The messages that no dead letter reports if the thread or the system ends now. */
  lostOf(thread: number): number {
    return this.unfinishedOf(thread) + this.#at(thread * ROW + ABANDONED)
  }

  runsHooks(thread: number): boolean {
    return this.#at(thread * ROW + RUNNING_HOOKS) > 0
  }

  hasHooks(thread: number): boolean {
    return this.#at(thread * ROW + HOOKS) > 0
  }

  threadIdOf(thread: number): number {
    return this.#at(thread * ROW + THREAD_ID)
  }

  unlistedOf(thread: number): number {
    return this.#at(thread * ROW + UNLISTED)
  }

  jobsOf(thread: number): number {
    return this.#at(thread * ROW + JOBS)
  }

  isInCall(thread: number): boolean {
    return this.calls.dueAtOf(thread) !== 0
  }

  openCodeOf(thread: number): OpenCode {
    const isSet = (column: number): boolean => this.#at(thread * ROW + column) !== 0
    return {
      isInPartitionCall: isSet(RUNNING_PARTITION_CALLS),
      hasPartitionCalls: isSet(PENDING_PARTITION_CALLS),
      hasPlainCalls: this.isInCall(thread) || [LAST_DUE_AT, OTHER_HANDLERS, PLAIN_WORK].some(isSet),
    }
  }

  /** When an async job of the thread is due, at the latest. */
  firstDueAtOf(thread: number): Millis {
    return this.#at(thread * ROW + FIRST_DUE_AT) || Number.POSITIVE_INFINITY
  }

  /**
   * The jobs with a time limit that may be what keeps the thread's event loop from running; undefined if there are
   * none. After an `await`, nothing shows whose code runs. A job is then the certain cause only if no other handler is
   * open.
   */
  blockingJobsOf(
    thread: number,
  ): { readonly lastDueAt: Millis; readonly isCertain: boolean } | undefined {
    const callDueAt = this.calls.dueAtOf(thread)
    const lastDueAt = callDueAt || this.#at(thread * ROW + LAST_DUE_AT)
    if (lastDueAt <= 0) return undefined
    return { lastDueAt, isCertain: callDueAt > 0 || this.#at(thread * ROW + OTHER_HANDLERS) === 0 }
  }

  /** Empties the row of a dead thread. */
  clear(thread: number): void {
    this.#cells.fill(0, thread * ROW, (thread + 1) * ROW)
    this.calls.clear(thread)
  }

  #at(index: number): number {
    return this.#cells[index] as number
  }

  #add(column: number, by: number): void {
    this.#cells[this.#row + column] = this.#at(this.#row + column) + by
  }

  #showLimitedJobs(): void {
    const dues = [...this.#limited.values()].map(({ dueAt }) => dueAt)
    this.#cells[this.#row + FIRST_DUE_AT] = dues.length === 0 ? 0 : Math.min(...dues)
    this.#cells[this.#row + LAST_DUE_AT] = Math.max(0, ...dues)
  }
}
