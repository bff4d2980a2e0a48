// Heartbeats that a worker writes to shared memory and the supervisor reads. They need no messages, so a thread that
// hangs is detected too. Only the worker writes.

import type { Millis } from '@actorlog/io-interfaces'
import { isDebugged } from '@actorlog/io-node/thread-options'
import { cpuTimeOf, cpuWaitOf, ownTaskId } from './cpu-wait.ts'

const BEATS = 0
const BLOCKING = 1
const TASK_ID = 2
const IMPORTS = 3
/** A module and all that it imports may load in one turn, and would take as long again after each restart. */
const IMPORT_MS_MIN = 60_000
/** A debugger's own work, such as reading all scripts, is done by the thread that it has stopped. */
const DEBUGGED_CPU_MS_MIN = 10_000

/** What a watch asks of the process. */
export interface Probes {
  readonly cpuWaitOf: typeof cpuWaitOf
  readonly cpuTimeOf: typeof cpuTimeOf
  readonly isDebugged: typeof isDebugged
}

/** Those of this thread. */
let ownWords: Int32Array | undefined

/** Until the import has ended, the thread may be blocked for longer. */
export async function whileImporting<Result>(load: () => Promise<Result>): Promise<Result> {
  const words = ownWords
  if (words === undefined) return await load()
  Atomics.add(words, IMPORTS, 1)
  let hasEnded = false
  const end = (): void => {
    if (hasEnded) return
    hasEnded = true
    Atomics.add(words, BEATS, 1)
    Atomics.sub(words, IMPORTS, 1)
  }
  // A top-level await may never end.
  const timer = setTimeout(end, IMPORT_MS_MIN).unref()
  try {
    return await load()
  } finally {
    clearTimeout(timer)
    end()
  }
}

/** The worker's side. */
export class Vitals {
  readonly #words: Int32Array

  constructor(words: Int32Array) {
    this.#words = words
    ownWords = words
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

/** A time without a heartbeat. */
export interface Silence {
  /** When the last heartbeat was seen. */
  readonly sinceMs: Millis
  /** Without the time in which the worker has waited for a CPU. */
  readonly forMs: Millis
}

/** The supervisor's side: detects a worker without a heartbeat. */
export class Watch {
  readonly #words: Int32Array
  readonly #timeoutMs: Millis
  readonly #probes: Probes
  #heartbeats = -1
  #heartbeatAt: Millis = 0
  #checkedAt: Millis = 0
  #silentMs: Millis = 0
  /** The worker's times, when it was first found without a heartbeat. */
  #before: { readonly waitedMs: Millis; readonly ranMs: Millis } | undefined

  constructor(words: Int32Array, timeoutMs: Millis, probes: Partial<Probes> = {}) {
    this.#words = words
    this.#timeoutMs = timeoutMs
    this.#probes = { cpuWaitOf, cpuTimeOf, isDebugged, ...probes }
  }

  /** After `isStuck` has returned true. */
  get silence(): Silence {
    return { sinceMs: this.#heartbeatAt, forMs: this.#silentMs }
  }

  /** True if the worker has given no heartbeat for the timeout. Call it at least four times per timeout. */
  isStuck(now: Millis): boolean {
    const isImporting = Atomics.load(this.#words, IMPORTS) > 0
    const beats = Atomics.load(this.#words, BEATS)
    const isBlocking = Atomics.load(this.#words, BLOCKING) !== 0
    // A long gap between calls means that this thread, or the whole process, was suspended.
    const wasAway = now - this.#checkedAt > this.#timeoutMs / 2
    this.#checkedAt = now
    if (beats !== this.#heartbeats || isBlocking || wasAway) {
      this.#heartbeats = beats
      this.#heartbeatAt = now
      this.#before = undefined
      return false
    }
    const taskId = Atomics.load(this.#words, TASK_ID)
    const waitedMs = this.#probes.cpuWaitOf(taskId) ?? 0
    const ranMs = this.#probes.cpuTimeOf(taskId) ?? 0
    this.#before ??= { waitedMs, ranMs }
    // On an overloaded machine, a second of work can take ten, which is not the worker's fault.
    this.#silentMs = now - this.#heartbeatAt - (waitedMs - this.#before.waitedMs)
    if (this.#silentMs <= Math.max(this.#timeoutMs, isImporting ? IMPORT_MS_MIN : 0)) return false
    if (!this.#probes.isDebugged()) return true
    // A thread at a breakpoint uses no CPU, and one in an endless loop does.
    return ranMs - this.#before.ranMs > Math.max(this.#timeoutMs, DEBUGGED_CPU_MS_MIN)
  }
}
