// The deadlines of a shard, by key: sessions and rebalances. There may be very many, so only the earliest has an
// external timer. If that deadline is postponed, a spurious wakeup is cheaper than a new timer.
import { Due, type Millis, TimerHeap } from '@actorlog/io-interfaces'

interface Deadline {
  readonly key: string
  readonly due: () => void
}

/** The deadlines of one shard, and the time of its external timer. */
export class Deadlines {
  readonly #heap = new TimerHeap<Deadline>()
  readonly #byKey = new Map<string, Due<Deadline>>()
  #timerAt: Millis = Number.POSITIVE_INFINITY

  /** Sets the deadline for that key, replacing any earlier one. */
  set(key: string, at: Millis, due: () => void): void {
    this.cancel(key)
    const entry = new Due<Deadline>(at, { key, due })
    this.#byKey.set(key, entry)
    this.#heap.add(entry)
  }

  has(key: string): boolean {
    return this.#byKey.has(key)
  }

  cancel(key: string): void {
    const entry = this.#byKey.get(key)
    if (entry === undefined) return
    this.#byKey.delete(key)
    this.#heap.remove(entry)
  }

  clear(): void {
    this.#byKey.clear()
    this.#heap.clear()
  }

  /** The timer fired: handles only the first due deadline. The next gets its own timer, so that other work can run. */
  timerFired(now: Millis): void {
    this.#timerAt = Number.POSITIVE_INFINITY
    const deadline = this.#heap.take(now)
    if (deadline === undefined) return
    this.#byKey.delete(deadline.key)
    deadline.due()
  }

  /** The new time for the external timer; undefined if the current one is early enough. */
  nextTimer(): Millis | undefined {
    const { nextDueAt } = this.#heap
    if (nextDueAt >= this.#timerAt) return undefined
    this.#timerAt = nextDueAt
    return nextDueAt
  }
}
