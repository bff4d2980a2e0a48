// The application's rebalance callbacks; a rebalance waits for them, up to `maxPollInterval`.

import { AsyncLocalStorage } from 'node:async_hooks'
import { Deadline } from '../deadline.ts'
import type { ClientDoors } from '../doors.ts'
import { ActorlogError } from '../errors.ts'
import type { ConsumerOptions, TopicPartition } from './consumer.ts'

/** Wraps, as `cause`, what a callback threw. Never retried: rejoining the group would not fix it. */
export class CallbackFailure extends Error {}

type CallbackName = 'onAssigned' | 'onRevoked'

/** Calls the callbacks, one at a time. */
export class Callbacks {
  readonly #options: Pick<ConsumerOptions, CallbackName>
  readonly #doors: ClientDoors
  readonly #timeoutMs: number
  readonly #inside = new AsyncLocalStorage<true>()
  readonly #abandoned = new AbortController()

  constructor(options: Pick<ConsumerOptions, CallbackName>, doors: ClientDoors, timeoutMs: number) {
    this.#options = options
    this.#doors = doors
    this.#timeoutMs = timeoutMs
  }

  /** Whether the caller runs inside a callback, however deep: awaiting the callback there would deadlock. */
  get isAsking(): boolean {
    return this.#inside.getStore() === true
  }

  async call(name: CallbackName, partitions: readonly TopicPartition[]): Promise<void> {
    if (this.#options[name] === undefined) return
    const deadline = new Deadline(this.#doors, { signal: this.#abandoned.signal }, this.#timeoutMs)
    try {
      await deadline.callback(
        () => this.#inside.run(true, () => this.#options[name]?.(partitions)),
        () => overdueError(name, this.#timeoutMs),
      )
    } catch (cause) {
      if (this.#abandoned.signal.aborted) return
      throw new CallbackFailure(`${name} failed`, { cause })
    } finally {
      // An AsyncLocalStorage in use slows down every promise of the process.
      this.#inside.disable()
    }
  }

  /** Stops waiting for a callback that is running, and calls none afterwards. */
  abandon(): void {
    this.#abandoned.abort()
  }
}

/** The error for code of the application that has used up `maxPollInterval`. */
export function overdueError(what: string, timeoutMs: number): ActorlogError {
  return new ActorlogError(
    'TIMED_OUT',
    `${what} did not finish within ${Math.round(timeoutMs)} ms`,
    {
      hint: 'if it needs longer, raise maxPollInterval',
    },
  )
}
