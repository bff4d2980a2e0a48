// Appends that wait for replication, ordered by the offset they wait for. Most complete in order within a round trip,
// so the list is a queue.
import { assert } from '@actorlog/assert'

interface Waiting<Waiter> {
  readonly endOffset: number
  readonly deadline: number
  readonly waiter: Waiter
}

/** Maximum appends waiting per partition; further ones are refused before they are written. */
const WAITING_MAX = 100_000
/** Number of free slots at the front at which the queue is compacted. */
const TAKEN_MAX = 1024

/** A queue of appends with acks=all. */
export class WaitingAppends<Waiter> {
  #queue: Waiting<Waiter>[] = []
  #first = 0
  /** A lower bound of all deadlines in the queue; its append may have been answered since. */
  #earliest: number = Number.POSITIVE_INFINITY

  get size(): number {
    return this.#queue.length - this.#first
  }

  /** Deadline of the first append in the queue; Infinity when none waits. */
  get dueAt(): number {
    return this.#queue[this.#first]?.deadline ?? Number.POSITIVE_INFINITY
  }

  /** How many more may wait. */
  get room(): number {
    return WAITING_MAX - this.size
  }

  add(endOffset: number, waiter: Waiter, deadline: number): void {
    assert(this.room > 0, 'appends beyond the bound are refused before they wait')
    let at = this.#queue.length
    // A duplicate waits for an older offset than the last append does.
    while (at > this.#first && (this.#queue[at - 1] as Waiting<Waiter>).endOffset > endOffset) at--
    const waiting = { endOffset, deadline, waiter }
    if (at === this.#queue.length) this.#queue.push(waiting)
    else this.#queue.splice(at, 0, waiting)
    this.#earliest = Math.min(this.#earliest, deadline)
  }

  /** Takes the next append that is complete once everything below `offset` is replicated. */
  takeBelow(offset: number): Waiter | undefined {
    const first = this.#queue[this.#first]
    if (first === undefined || first.endOffset > offset) return undefined
    this.#first++
    if (this.#first === this.#queue.length) {
      this.#queue = []
      this.#first = 0
    } else if (this.#first > TAKEN_MAX) {
      this.#queue = this.#queue.slice(this.#first)
      this.#first = 0
    }
    return first.waiter
  }

  takeOverdue(now: number): Waiter[] {
    const overdue: Waiter[] = []
    if (this.#earliest > now) return overdue
    const left: Waiting<Waiter>[] = []
    let earliest = Number.POSITIVE_INFINITY
    for (let at = this.#first; at < this.#queue.length; at++) {
      const waiting = this.#queue[at] as Waiting<Waiter>
      if (waiting.deadline <= now) overdue.push(waiting.waiter)
      else {
        left.push(waiting)
        earliest = Math.min(earliest, waiting.deadline)
      }
    }
    this.#queue = left
    this.#first = 0
    this.#earliest = earliest
    return overdue
  }

  takeAll(): Waiter[] {
    const all = this.#queue.slice(this.#first).map(({ waiter }) => waiter)
    this.#queue = []
    this.#first = 0
    this.#earliest = Number.POSITIVE_INFINITY
    return all
  }
}
