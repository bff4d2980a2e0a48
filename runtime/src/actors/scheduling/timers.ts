// The timers and back-offs of a thread's actors, behind one timer of Node. It keeps the process alive while any is set.
import { type Clock, Due, type Millis, TimerHeap } from '@actorlog/io-interfaces'
import type { RunQueue, Task } from './run-queue.ts'
import { timerDelayOf } from './time-limit.ts'

/** A timer that is set. Its function only queues work. */
export type PendingTimer = Due<() => void>

type Queue = Pick<RunQueue, 'add' | 'readClock' | 'runAfter'>

/** The timers of one thread. */
export class Timers implements Task {
  readonly #clock: Clock
  readonly #queue: Queue
  readonly #heap = new TimerHeap<() => void>()
  #timeout: NodeJS.Timeout | undefined
  #timeoutAt: Millis = Number.POSITIVE_INFINITY
  #isQueued = false

  constructor(clock: Clock, queue: Queue) {
    this.#clock = clock
    this.#queue = queue
  }

  start(delayMs: Millis, due: () => void): PendingTimer {
    const timer = new Due(this.#clock.now() + delayMs, due)
    this.#heap.add(timer)
    if (delayMs > 0) this.#setTimeout()
    else if (!this.#isQueued) {
      // A timer of Node would take a millisecond. A callback would overtake the messages that are sent meanwhile.
      this.#isQueued = true
      this.#queue.add(this)
    }
    return timer
  }

  run(): void {
    this.#isQueued = false
    this.#fireNow()
    this.#queue.readClock()
  }

  cancel(timer: PendingTimer): void {
    if (timer.place >= 0) this.#heap.remove(timer)
    if (this.#heap.count === 0) this.#clearTimeout()
  }

  /** Calls the timers that are due. */
  fire(now: Millis): void {
    const heap = this.#heap
    if (heap.count === 0) return
    for (let due = heap.take(now); due !== undefined; due = heap.take(now)) due()
    if (heap.count === 0 || this.#timeoutAt <= now) this.#clearTimeout()
    this.#setTimeout()
  }

  readonly #fireNow = (): void => this.fire(this.#clock.now())

  #clearTimeout(): void {
    clearTimeout(this.#timeout)
    this.#timeout = undefined
    this.#timeoutAt = Number.POSITIVE_INFINITY
  }

  #setTimeout(): void {
    const { nextDueAt } = this.#heap
    if (nextDueAt >= this.#timeoutAt) return
    clearTimeout(this.#timeout)
    this.#timeoutAt = nextDueAt
    this.#timeout = setTimeout(
      () => {
        this.#clearTimeout()
        this.#queue.runAfter(this.#fireNow)
      },
      timerDelayOf(nextDueAt - this.#clock.now()),
    )
  }
}
