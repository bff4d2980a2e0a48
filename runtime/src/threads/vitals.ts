// Heartbeats that a worker writes to shared memory and the supervisor reads. They need no messages, so a thread that
// hangs is detected too. Only the worker writes.
import type { Millis } from '@actorlog/ports'
import { cpuWaitOf, ownTaskId } from './cpu-wait.ts'

const BEATS = 0
const BLOCKING = 1
const TASK_ID = 2

/** The worker's side. */
export class Vitals {
  readonly #words: Int32Array

  constructor(words: Int32Array) {
    this.#words = words
    Atomics.store(words, TASK_ID, ownTaskId())
  }

  /** Called for every turn and message, and from a timer while the thread is idle. */
  beat(): void {
    // This thread is the only writer, and an atomic addition would slow every message down.
    this.#words[BEATS] = (this.#words[BEATS] ?? 0) + 1
  }

  /** Runs a section that may block the thread for any length of time. */
  block<Result>(section: () => Result): Result {
    Atomics.store(this.#words, BLOCKING, 1)
    try {
      return section()
    } finally {
      Atomics.store(this.#words, BLOCKING, 0)
    }
  }
}

/** The supervisor's side: detects a worker without a heartbeat. */
export class Watch {
  readonly #words: Int32Array
  readonly #timeoutMs: Millis
  readonly #cpuWaitOf: typeof cpuWaitOf
  #heartbeats = -1
  #heartbeatAt: Millis = 0
  #checkedAt: Millis = 0
  /** The worker's wait for a CPU, when it was first found without a heartbeat. */
  #cpuWaitBefore: Millis | undefined

  constructor(words: Int32Array, timeoutMs: Millis, cpuWait: typeof cpuWaitOf = cpuWaitOf) {
    this.#words = words
    this.#timeoutMs = timeoutMs
    this.#cpuWaitOf = cpuWait
  }

  /** True if the worker has given no heartbeat for the timeout. Call it at least four times per timeout. */
  isStuck(now: Millis): boolean {
    const beats = Atomics.load(this.#words, BEATS)
    const isBlocking = Atomics.load(this.#words, BLOCKING) !== 0
    // A long gap between calls means that this thread, or the whole process, was suspended.
    const wasAway = now - this.#checkedAt > this.#timeoutMs / 2
    this.#checkedAt = now
    if (beats !== this.#heartbeats || isBlocking || wasAway) {
      this.#heartbeats = beats
      this.#heartbeatAt = now
      this.#cpuWaitBefore = undefined
      return false
    }
    // On an overloaded machine, a second of work can take ten, which is not the worker's fault.
    const cpuWait = this.#cpuWaitOf(Atomics.load(this.#words, TASK_ID))
    this.#cpuWaitBefore ??= cpuWait
    const waitedMs = cpuWait === undefined ? 0 : cpuWait - (this.#cpuWaitBefore ?? cpuWait)
    return now - this.#heartbeatAt - waitedMs > this.#timeoutMs
  }
}
