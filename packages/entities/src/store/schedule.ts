// Keys of the store that become due at a time. Only the earliest time is in memory.
import type { Store } from '@actorlog/stateful-engine/program'
import { numberedKey, numberIn, numbersIn } from './records.ts'

const TIME_MAX = Number.MAX_SAFE_INTEGER

/** The entries under one prefix. `serial` tells those of the same time apart, and orders them. */
export class Schedule {
  readonly #store: Store
  readonly #prefix: string
  /** No entry is due before this. */
  #earliest = 0
  #isExact = false

  constructor(store: Store, prefix: string) {
    this.#store = store
    this.#prefix = prefix
  }

  /** When the first entry is due; infinite without one. */
  get nextAt(): number {
    if (!this.#isExact) {
      const [first] = this.#store.range(this.#prefix, 1, this.#from())
      this.#earliest =
        first === undefined ? Number.POSITIVE_INFINITY : numberIn(first[0], this.#prefix)
      this.#isExact = true
    }
    return this.#earliest
  }

  add(at: number, serial: number, key: string): void {
    this.#store.put(numberedKey(this.#prefix, whole(at), serial), { value: key })
    this.#earliest = Math.min(this.#earliest, whole(at))
  }

  remove(at: number, serial: number): void {
    this.#store.delete(numberedKey(this.#prefix, whole(at), serial))
    if (whole(at) === this.#earliest) this.#isExact = false
  }

  /** Removes up to `limit` entries that are due, and returns their keys. */
  takeDue(now: number, limit: number): string[] {
    return this.takeEntries(now, limit).map(([, , key]) => key)
  }

  /** As `takeDue`, with what each was added with. */
  takeEntries(now: number, limit: number): [at: number, serial: number, key: string][] {
    if (now < this.#earliest || now < this.nextAt) return []
    // Often only those of one millisecond are due, and the others need not be read.
    const prefix = now < this.#earliest + 1 ? this.#from() : this.#prefix
    const due = this.#store
      .range(prefix, limit, this.#from())
      .filter(([key]) => numberIn(key, this.#prefix) <= now)
    for (const [key] of due) this.#store.delete(key)
    this.#isExact = false
    return due.map(([key, { value }]) => [...numbersIn(key, this.#prefix), value])
  }

  #from(): string {
    return numberedKey(this.#prefix, whole(this.#earliest))
  }
}

function whole(time: number): number {
  return Math.min(Math.ceil(time), TIME_MAX)
}
