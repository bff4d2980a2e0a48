// Decides whether a partition with too many waiting messages takes more from its inbox. Usually it does not. But what
// its handlers wait for may lie in that very inbox, behind the backlog: their own asks, or those of the entities that
// they ask. Then it reads on, and spills what it has no room for.

/** The asks of a partition's handlers that have no answer yet. */
export interface OpenAsks {
  all: number
  ofOwnKind: number
}

/** Another kind may just be slow, so it gets this long to let one message finish. */
const STALL_MS = 1000

/** Keeps what the decision depends on between steps. */
export class Backpressure {
  #finished = -1
  #finishedAt = 0
  #hasFoundAsk = false

  /** The partition is within its limit. */
  release(): void {
    this.#finished = -1
    this.#hasFoundAsk = false
  }

  /** A handler's ask has been taken. If that needed a stall, so would each further one. */
  foundAsk(): void {
    this.#hasFoundAsk = true
  }

  /**
   * For how many ms the inbox is left alone, unless something changes. `finished` counts the messages that are done.
   */
  pauseMs(asks: OpenAsks, finished: number, now: number): number {
    if (finished !== this.#finished || asks.all === 0) {
      this.#finished = finished
      this.#finishedAt = now
    }
    if (asks.all === 0) return Number.POSITIVE_INFINITY
    if (this.#hasFoundAsk || asks.ofOwnKind > 0) return 0
    return Math.max(0, this.#finishedAt + STALL_MS - now)
  }
}
