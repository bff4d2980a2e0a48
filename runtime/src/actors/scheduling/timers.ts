// The timers and back-offs of a thread's actors, behind one timer of its doors, which keeps the process alive.

import { Due, type Millis, TimerHeap } from '@actorlog/io-interfaces'
import type { ActorDoors, DoorTimer } from '../../actor-doors.ts'
import type { RunQueue, Task } from './run-queue.ts'
import { timerDelayOf } from './time-limit.ts'

/** A timer that is set. Its function only queues work. */
export type PendingTimer = Due<() => void>

type Queue = Pick<RunQueue, 'add' | 'readClock' | 'runAfter'>

/** The timers of one thread. */
export class Timers implements Task {
  readonly #doors: ActorDoors
  readonly #queue: Queue
  readonly #heap = new TimerHeap<() => void>()
  #timeout: DoorTimer | undefined
  #timeoutAt: Millis = Number.POSITIVE_INFINITY
  #isQueued = false

  constructor(doors: ActorDoors, queue: Queue) {
    this.#doors = doors
    this.#queue = queue
  }

  get count(): number {
    return this.#heap.count
  }

  start(delayMs: Millis, due: () => void): PendingTimer {
    const timer = new Due(this.#doors.clock.now() + delayMs, due)
    this.#heap.add(timer)
    if (delayMs > 0) this.#setTimeout()
    else if (!this.#isQueued) {
      // A timer of the doors would take a millisecond. A callback would overtake the messages that are sent meanwhile.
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

  readonly #fireNow = (): void => this.fire(this.#doors.clock.now())

  #clearTimeout(): void {
    this.#timeout?.cancel()
    this.#timeout = undefined
    this.#timeoutAt = Number.POSITIVE_INFINITY
  }

  #setTimeout(): void {
    const { nextDueAt } = this.#heap
    if (nextDueAt >= this.#timeoutAt) return
    this.#timeout?.cancel()
    this.#timeoutAt = nextDueAt
    this.#timeout = this.#doors.timer(timerDelayOf(nextDueAt - this.#doors.clock.now()), () => {
      this.#clearTimeout()
      this.#queue.runAfter(this.#fireNow)
    })
  }
}
