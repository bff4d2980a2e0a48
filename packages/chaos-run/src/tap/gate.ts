// Holds back what the application sends, as a slow network would, until it is released or lost.
import type { Origin } from './events.ts'

/** What becomes of held bytes. A connection whose bytes are dropped is reset. */
export type HoldEnd = 'release' | 'drop'

/** `topics` are those of a send, as far as its first bytes show them. */
type HoldTest = (origin: Origin, topics: () => readonly string[]) => boolean

interface Hold {
  readonly isHeld: HoldTest
  readonly connections: ((how: HoldEnd) => void)[]
}

/** The holds on one kind of traffic. */
export class Gate {
  readonly #holds = new Set<Hold>()

  /** Holds the connections for which `isHeld` is true when they next send, until the result is called. */
  hold(isHeld: HoldTest): (how: HoldEnd) => void {
    const hold: Hold = { isHeld, connections: [] }
    this.#holds.add(hold)
    return (how) => {
      if (this.#holds.delete(hold)) for (const ended of hold.connections) ended(how)
    }
  }

  /** Whether a connection must keep these bytes, and all that follow, until `ended` is called. */
  takes(
    origin: () => Origin,
    ended: (how: HoldEnd) => void,
    topics: () => readonly string[] = () => [],
  ): boolean {
    for (const { isHeld, connections } of this.#holds)
      if (isHeld(origin(), topics)) return connections.push(ended) > 0
    return false
  }
}
