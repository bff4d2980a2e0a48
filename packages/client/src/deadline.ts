// The time limit of a call: its timeout and signal in one object that is passed down. It also does the waiting, so
// that an expired or aborted call never sits out a back-off.

import type { ClientDoors } from './doors.ts'
import { type CallOptions, type Duration, durationMs } from './duration.ts'
import { ActorlogError } from './errors.ts'
import { onAbort } from './on-abort.ts'

/** The time limit of one call. */
export class Deadline {
  readonly #doors: ClientDoors
  readonly #signal: AbortSignal | undefined
  readonly #timeoutMs: number
  readonly #at: number

  constructor(doors: ClientDoors, options: CallOptions, defaultTimeout: Duration) {
    this.#doors = doors
    this.#signal = options.signal
    this.#timeoutMs = durationMs(options.timeout ?? defaultTimeout)
    this.#at = doors.clock.now() + this.#timeoutMs
  }

  get remainingMs(): number {
    return Math.max(0, this.#at - this.#doors.clock.now())
  }

  get isOver(): boolean {
    return this.#signal?.aborted === true || this.remainingMs === 0
  }

  /** Throws the signal's reason, or TIMED_OUT, once the call has ended. */
  check(cause?: unknown): void {
    this.#signal?.throwIfAborted()
    if (this.remainingMs === 0) throw this.#timedOut(cause)
  }

  /** Waits `ms`, at most until the deadline; rejects if the signal aborts. */
  wait(ms: number): Promise<void> {
    let cancel = (): void => {}
    const waited = this.race(
      () =>
        new Promise<void>((resolve) => {
          cancel = this.#doors.timer(Math.min(ms, this.remainingMs), resolve)
        }),
    )
    return waited.finally(() => cancel())
  }

  /**
   * Settles with the work, unless the call ends first; its later outcome is then ignored. Starts nothing if the signal
   * has already aborted.
   */
  race<T>(begin: () => Promise<T>): Promise<T> {
    return this.#race(begin, () => this.#timedOut())
  }

  /** As `race`, for a function of the application. `overdue` makes the error that names it. */
  callback<T>(call: () => T | Promise<T>, overdue: () => ActorlogError): Promise<T> {
    return this.#race(async () => await call(), overdue)
  }

  #race<T>(begin: () => Promise<T>, timedOut: () => ActorlogError): Promise<T> {
    if (this.#signal?.aborted) return Promise.reject(this.#signal.reason)
    const work = begin()
    return new Promise((resolve, reject) => {
      const end = (): void => {
        cancel()
        unlisten()
      }
      const aborted = (): void => {
        end()
        reject(this.#signal?.reason)
      }
      const cancel = this.#doors.timer(this.remainingMs + 1, () => {
        end()
        reject(timedOut())
      })
      const unlisten = onAbort(this.#signal, aborted)
      work.then(
        (value) => {
          end()
          resolve(value)
        },
        (error: unknown) => {
          end()
          reject(error)
        },
      )
    })
  }

  #timedOut(cause?: unknown): ActorlogError {
    return new ActorlogError('TIMED_OUT', `timed out after ${Math.round(this.#timeoutMs)} ms`, {
      retriable: true,
      cause,
    })
  }
}
