// The timers of entities and processors: how a handler sets one, and when it is due. Each keeps them in its own stored
// format. Pure.

import type { Duration } from '@actorlog/client'
import { isTemporalDuration } from '@actorlog/io-interfaces'
import { delayOf, invalid, millisOf } from '@actorlog/runtime/actors'
import type { Task } from '../engine/program/program.ts'
import { checkName, NAME_BYTES_MAX } from '../messages/limits.ts'
import { StoredContext } from './stored-context.ts'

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

/** When an entity's timer repeats. It has either an `interval` or a `cron` expression. */
export interface TimerSchedule {
  /** The time between two ticks. */
  readonly interval?: Duration
  /** Minute, hour, day of the month, month and day of the week, as in `'30 9 * * MON-FRI'`. Seconds may come first. */
  readonly cron?: string
  /** The time zone of `cron`, such as `'Europe/Berlin'`. Default `'UTC'`. */
  readonly timeZone?: string | undefined
  /** A timer that is late fires once, and goes on with its first tick after the present. Default false. */
  readonly skipMissed?: boolean | undefined
}

/** Sets timers. They are stored with the commit, and survive every restart. `On` is the type of the handlers. */
export interface EntityTimers<On = AnyHandlers, Interval = Duration> {
  /** Sends this entity a message after a delay, which counts from `this.now`. */
  after<Name extends keyof On & string>(
    delay: Duration,
    message: Name,
    ...args: ArgumentsOf<On[Name]>
  ): EntityTimer
  /**
   * Like `after`, repeatedly. Intervals that were missed are made up for, unless the handler itself took them. An
   * entity can also pass a `TimerSchedule`, for a cron expression or to skip missed ticks.
   */
  every<Name extends keyof On & string>(
    interval: Interval,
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
  /** Only entities have schedules. */
  setSchedule?(
    schedule: TimerSchedule,
    request: Omit<TimerRequest, 'delayMs' | 'intervalMs'>,
  ): string
  cancelTimer(name: string): void
}

/** The part of `this` that sets timers. */
export abstract class TimerContext
  extends StoredContext
  implements EntityTimers<AnyHandlers, Duration | TimerSchedule>
{
  /** Asked for only when a timer is used: a processor makes a context for each record. */
  protected abstract timerHost(): TimerHost

  after(delay: Duration, message: string, ...args: unknown[]): EntityTimer {
    return this.#after(undefined, delay, message, args)
  }

  every(interval: Duration | TimerSchedule, message: string, ...args: unknown[]): EntityTimer {
    return this.#every(undefined, interval, message, args)
  }

  timer(name: string): EntityTimer & EntityTimers<AnyHandlers, Duration | TimerSchedule> {
    checkName(name, 'The name of a timer', NAME_BYTES_MAX)
    return {
      name,
      after: (delay, message, ...args) => this.#after(name, delay, message, args),
      every: (interval, message, ...args) => this.#every(name, interval, message, args),
      cancel: () => this.timerHost().cancelTimer(name),
    }
  }

  #after(name: string | undefined, delay: Duration, message: string, args: unknown[]): EntityTimer {
    const delayMs = Math.ceil(delayOf(delay, 'delay'))
    return this.#timerOf(
      this.timerHost().setTimer({ name, delayMs, intervalMs: null, message, args }),
    )
  }

  #every(
    name: string | undefined,
    interval: Duration | TimerSchedule,
    message: string,
    args: unknown[],
  ): EntityTimer {
    const host = this.timerHost()
    if (typeof interval !== 'object' || interval === null || isTemporalDuration(interval)) {
      const intervalMs = intervalOf(interval)
      return this.#timerOf(host.setTimer({ name, delayMs: intervalMs, intervalMs, message, args }))
    }
    if (host.setSchedule === undefined)
      throw invalid("Only an entity's timer takes a schedule. Pass an interval such as '10s'.")
    return this.#timerOf(host.setSchedule(interval, { name, message, args }))
  }

  #timerOf(name: string): EntityTimer {
    return { name, cancel: () => this.timerHost().cancelTimer(name) }
  }
}

/** In whole milliseconds. Throws for what is no interval. */
export function intervalOf(interval: Duration): number {
  const intervalMs = Math.ceil(millisOf(interval, 'interval'))
  if (intervalMs === 0) throw invalid("The 'interval' of a timer is at least 1 ms.")
  return intervalMs
}

/**
 * When a timer is due at the earliest that the handler of another timer sets, which was due at `dueAt` and has run for
 * `busyMs`. Timers that set each other must let time move on, or no message or record would have its turn.
 */
export function earliestAfter(dueAt: number, busyMs: number): number {
  return dueAt + Math.max(1, busyMs)
}

/**
 * The intervals that a repeating timer leaves out: those that its own handler has taken, as it could never catch
 * up.
 */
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
