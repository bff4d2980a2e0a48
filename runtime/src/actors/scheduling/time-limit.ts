// How long a stop or a close waits.

import type { Millis } from '@actorlog/io-interfaces'
import type { ActorDoors, DoorTimer } from '../../actor-doors.ts'

/** The longest delay of a Node timer, about 25 days. */
export const TIMER_MS_MAX: Millis = 2 ** 31 - 1

/** For a limit that is stored or calculated with: `Infinity` becomes the longest delay of a timer. */
export function storableLimit(limitMs: Millis): Millis {
  return limitMs === Number.POSITIVE_INFINITY ? TIMER_MS_MAX : limitMs
}

/** Waits for `work`, and gives false if that takes too long. The wait keeps no process alive. */
export function settlesWithin(
  doors: ActorDoors,
  timeoutMs: Millis,
  work: Promise<unknown>,
): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const timer = doors.timer(timerDelayOf(timeoutMs), () => resolve(false)).unref()
    work.finally(() => timer.cancel()).then(() => resolve(true), reject)
  })
}

export function sleep(doors: ActorDoors, ms: Millis): Promise<void> {
  return new Promise((resolve) => doors.timer(ms, resolve))
}

export function timerDelayOf(delayMs: Millis): Millis {
  return Math.max(0, Math.min(Math.ceil(delayMs), TIMER_MS_MAX))
}

/** A limit that runs from its creation. */
export class TimeLimit {
  readonly reached: Promise<void>
  hasPassed = false
  readonly #doors: ActorDoors
  readonly #timers = new Set<DoorTimer>()
  #reach = (): void => {}
  #isOver = false

  /** Each time that the limit is due, `extension` may give it further time. */
  constructor(doors: ActorDoors, timeoutMs: Millis, extension?: () => Millis | Promise<Millis>) {
    this.#doors = doors
    this.reached = new Promise((resolve) => {
      this.#reach = resolve
    })
    const due = async (): Promise<void> => {
      const furtherMs = (await extension?.()) ?? 0
      if (furtherMs > 0) this.#after(furtherMs, due)
      else this.#pass()
    }
    this.#after(timeoutMs, due)
  }

  /** The limit is reached after `timeoutMs` from now at the latest. */
  shorten(timeoutMs: Millis): void {
    this.#after(timeoutMs, () => this.#pass())
  }

  /** Waits for `work` until the limit; false if the limit came first. */
  allows(work: Promise<unknown>): Promise<boolean> {
    return Promise.race([work.then(() => true), this.reached.then(() => false)])
  }

  end(): void {
    this.#isOver = true
    for (const timer of this.#timers) timer.cancel()
  }

  #after(delayMs: Millis, due: () => unknown): void {
    if (!this.#isOver) this.#timers.add(this.#doors.timer(timerDelayOf(delayMs), due))
  }

  #pass(): void {
    this.hasPassed = true
    this.end()
    this.#reach()
  }
}
