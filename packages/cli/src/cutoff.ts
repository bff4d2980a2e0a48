// Ends a command early: at Ctrl-C, or when its time limit is over.

import { startTimer } from '@actorlog/io-node'
import { CommandError } from './command-error.ts'
import { exitCodes } from './exit-codes.ts'
import type { Io } from './io.ts'

/** One signal for Ctrl-C and the time limit, and the error that says which it was. */
export class Cutoff {
  readonly #controller = new AbortController()
  readonly #interrupted: AbortSignal
  readonly #limitMs: number | undefined
  #cancelTimer: (() => void) | undefined
  #beganAt = performance.now()
  #isTimedOut = false
  #isRenewed = false

  /** Without `limitMs`, only Ctrl-C ends the command. */
  constructor({ interrupted }: Pick<Io, 'interrupted'>, limitMs: number | undefined) {
    this.#interrupted = interrupted
    this.#limitMs = limitMs
    this.#startTimer()
    interrupted.addEventListener('abort', this.#abort, { once: true })
    if (interrupted.aborted) this.#abort()
  }

  get signal(): AbortSignal {
    return this.#controller.signal
  }

  get isReached(): boolean {
    return this.signal.aborted
  }

  get isTimedOut(): boolean {
    return this.#isTimedOut
  }

  /** Infinity without a limit. */
  get remainingMs(): number {
    return Math.max(0, Math.floor(this.#beganAt + (this.#limitMs ?? Infinity) - performance.now()))
  }

  /** The work has made progress: the time limit counts from now. */
  renew(): void {
    if (this.isReached) return
    this.#cancelTimer?.()
    this.#beganAt = performance.now()
    this.#isRenewed = true
    this.#startTimer()
  }

  /** Calls `listener` at the cutoff, or now if it has passed. */
  onReached(listener: () => void): void {
    if (this.isReached) listener()
    else this.signal.addEventListener('abort', listener, { once: true })
  }

  /** Waits for `ms`, or until the cutoff. */
  pause(ms: number): Promise<void> {
    if (this.isReached) return Promise.resolve()
    return new Promise((resolve) => {
      const end = (): void => {
        cancel()
        this.signal.removeEventListener('abort', end)
        resolve()
      }
      const cancel = startTimer(ms, end)
      this.signal.addEventListener('abort', end)
    })
  }

  /** The error to end with; `done` says what the command had done by then. */
  error(done: string, ...tries: readonly string[]): CommandError {
    const since = this.#isRenewed ? ' without progress' : ''
    const [what, code, exitCode] = this.#isTimedOut
      ? [`timed out after ${this.#limitMs} ms${since}`, 'TIMED_OUT', exitCodes.unreachable]
      : ['interrupted', 'INTERRUPTED', exitCodes.interrupted]
    return new CommandError(`${what}: ${done}`, { code, exitCode, tries })
  }

  /** Releases the timer, which would keep the process alive. */
  end(): void {
    this.#cancelTimer?.()
    this.#interrupted.removeEventListener('abort', this.#abort)
  }

  #startTimer(): void {
    if (this.#limitMs === undefined) return
    this.#cancelTimer = startTimer(this.#limitMs, () => {
      this.#isTimedOut = !this.isReached
      this.#abort()
    })
  }

  readonly #abort = (): void => this.#controller.abort()
}

/** Runs `use` with a cutoff, and releases it afterwards. */
export async function withCutoff<T>(
  io: Pick<Io, 'interrupted'>,
  limitMs: number | undefined,
  use: (cutoff: Cutoff) => Promise<T>,
): Promise<T> {
  const cutoff = new Cutoff(io, limitMs)
  try {
    return await use(cutoff)
  } finally {
    cutoff.end()
  }
}
