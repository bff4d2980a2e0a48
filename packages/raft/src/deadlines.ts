// Named deadlines behind one timer: a role sets its deadlines, and the replica arms the timer for the earliest.

/** The events that have a deadline. */
export type DeadlineName =
  'election' | 'fetch' | 'checkQuorum' | 'beginQuorumEpoch' | 'voterChange' | 'waitingFetches'

/** The deadlines of a role; a change of role clears them. */
export class Deadlines {
  readonly #at: Map<DeadlineName, number> = new Map()

  set(name: DeadlineName, at: number): void {
    this.#at.set(name, at)
  }

  /** Moves the deadline to `at` if that is sooner. */
  setIfSooner(name: DeadlineName, at: number): void {
    this.#at.set(name, Math.min(at, this.#at.get(name) ?? at))
  }

  clear(name: DeadlineName): void {
    this.#at.delete(name)
  }

  clearAll(): void {
    this.#at.clear()
  }

  get earliest(): number {
    let earliest = Number.POSITIVE_INFINITY
    for (const at of this.#at.values()) if (at < earliest) earliest = at
    return earliest
  }

  /** Takes one deadline that has passed, in the order in which they were set; undefined when none has. */
  takeDue(now: number): DeadlineName | undefined {
    for (const [name, at] of this.#at) {
      if (at > now) continue
      this.#at.delete(name)
      return name
    }
    return undefined
  }
}
