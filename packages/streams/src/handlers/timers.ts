// The timers of entities and processors: how a handler sets one, and when it is due. Each keeps them in its own stored
// format. Pure.
import type { Duration } from '@actorlog/client'
import { delayOf, invalid, millisOf } from '@actorlog/runtime/actors'
import type { Task } from '../engine/program/program.ts'
import { checkName, NAME_BYTES_MAX } from '../messages/limits.ts'

/** A timer that a handler has set. Keep its `name` in the state to cancel it in a later handler. */
export interface EntityTimer {
  /** The name of the timer, which `timer` takes. */
  readonly name: string
  /** Its message is not handled afterwards, even if it is already due. Does nothing if there is no such timer. */
  cancel(): void
}

/** The arguments of a message. */
type ArgumentsOf<Handler> = Handler extends (state: never, ...args: infer Args) => unknown
  ? Args
  : never

/** Handlers of which nothing is known. */
export type AnyHandlers = Record<string, (state: never, ...args: unknown[]) => unknown>

/** Sets timers. They are stored with the commit, and survive every restart. `On` is the type of the handlers. */
export interface EntityTimers<On = AnyHandlers> {
  /** Sends this entity a message after a delay, which counts from `this.now`. */
  after<Name extends keyof On & string>(
    delay: Duration,
    message: Name,
    ...args: ArgumentsOf<On[Name]>
  ): EntityTimer
  /** Like `after`, repeatedly. Intervals that were missed are made up for, unless the handler itself took them. */
  every<Name extends keyof On & string>(
    interval: Duration,
    message: Name,
    ...args: ArgumentsOf<On[Name]>
  ): EntityTimer
}

/** What a handler asks for. */
export interface TimerRequest {
  readonly name: string | undefined
  /** Whole, like the interval. */
  readonly delayMs: number
  readonly intervalMs: number | null
  readonly message: string
  readonly args: readonly unknown[]
}

/** Keeps the timers of the current entity or key. */
export interface TimerHost {
  /** Returns the timer's name. */
  setTimer(request: TimerRequest): string
  cancelTimer(name: string): void
}

/** The part of `this` that sets timers. */
export class TimerContext implements EntityTimers {
  readonly #host: TimerHost

  constructor(host: TimerHost) {
    this.#host = host
  }

  after(delay: Duration, message: string, ...args: unknown[]): EntityTimer {
    return this.#set(undefined, delay, false, message, args)
  }

  every(interval: Duration, message: string, ...args: unknown[]): EntityTimer {
    return this.#set(undefined, interval, true, message, args)
  }

  timer(name: string): EntityTimer & EntityTimers {
    checkName(name, 'The name of a timer', NAME_BYTES_MAX)
    return {
      name,
      after: (delay, message, ...args) => this.#set(name, delay, false, message, args),
      every: (interval, message, ...args) => this.#set(name, interval, true, message, args),
      cancel: () => this.#host.cancelTimer(name),
    }
  }

  #set(
    given: string | undefined,
    delay: Duration,
    repeats: boolean,
    message: string,
    args: unknown[],
  ): EntityTimer {
    const delayMs = Math.ceil(repeats ? millisOf(delay, 'interval') : delayOf(delay, 'delay'))
    if (repeats && delayMs === 0) throw invalid("The 'interval' of a timer is at least 1 ms.")
    const intervalMs = repeats ? delayMs : null
    const name = this.#host.setTimer({ name: given, delayMs, intervalMs, message, args })
    return { name, cancel: () => this.#host.cancelTimer(name) }
  }
}

/**
 * When a timer is due at the earliest that the handler of another timer sets, which was due at `dueAt` and has run for
 * `busyMs`. Timers that set each other must let time move on, or no message or record would have its turn.
 */
export function earliestAfter(dueAt: number, busyMs: number): number {
  return dueAt + Math.max(1, busyMs)
}

/** The intervals that a repeating timer leaves out: those that its own handler has taken, as it could never catch up. */
export function skippedMs(intervalMs: number, busyMs: number): number {
  return Math.floor(busyMs / intervalMs) * intervalMs
}

/** The wall clock can be set, so it is looked at this often while something is due by it. */
export const CLOCK_LOOK_MS = 1000

/** Has the task woken for a time of the wall clock. What is due already waits for something else, such as an input. */
export function wakeAt(task: Pick<Task, 'wake'>, at: number, now: number): void {
  if (at === Number.POSITIVE_INFINITY) return
  task.wake(at > now ? Math.min(at - now, CLOCK_LOOK_MS) : CLOCK_LOOK_MS)
}
