// Keys in the order of the times at which they are due. Pure.
import sortedBtree from 'sorted-btree'

/** `serial` orders those of the same time. */
interface Due {
  readonly at: number
  readonly serial: number
}

/** Each key is in it at most once. */
export class DueKeys<Key> {
  /** The earliest time; infinite without a key. */
  nextAt: number = Number.POSITIVE_INFINITY
  readonly #byKey = new Map<Key, Due>()
  readonly #byTime = new sortedBtree.default<Due, Key>(
    undefined,
    (a, b) => a.at - b.at || a.serial - b.serial,
  )
  #serial = 0

  get size(): number {
    return this.#byKey.size
  }

  /** Infinite if the key is not in it. */
  dueAt(key: Key): number {
    return this.#byKey.get(key)?.at ?? Number.POSITIVE_INFINITY
  }

  /** An infinite time removes the key. */
  set(key: Key, at: number): void {
    const before = this.#byKey.get(key)
    if (before !== undefined) this.#byTime.delete(before)
    if (at === Number.POSITIVE_INFINITY) this.#byKey.delete(key)
    else {
      const due = { at, serial: this.#serial++ }
      this.#byKey.set(key, due)
      this.#byTime.set(due, key)
    }
    this.nextAt = this.#byTime.minKey()?.at ?? Number.POSITIVE_INFINITY
  }

  /** Removes the key that is due first; undefined if there is none. */
  take(): Key | undefined {
    const first = this.#byTime.minKey()
    const key = first && this.#byTime.get(first)
    if (key !== undefined) this.set(key, Number.POSITIVE_INFINITY)
    return key
  }
}
