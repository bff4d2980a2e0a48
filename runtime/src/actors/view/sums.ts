// The sums of counts, over the actors of a thread and then over the threads.
import type { ActorColumn, ActorView, Counts } from '../api/view.ts'

/** The counts of several actors. */
export interface SumOfCounts extends Counts {
  readonly actors: number
}

/** Counts that are being added up. */
export class Sum implements SumOfCounts {
  actors = 0
  waiting = 0
  waitingAtSenders = 0
  stashed = 0
  handled = 0
  handlerMs = 0
  failures = 0
  restarts = 0

  add(counts: Partial<SumOfCounts>): this {
    this.actors += counts.actors ?? 0
    this.waiting += counts.waiting ?? 0
    this.waitingAtSenders += counts.waitingAtSenders ?? 0
    this.stashed += counts.stashed ?? 0
    this.handled += counts.handled ?? 0
    this.handlerMs += counts.handlerMs ?? 0
    this.failures += counts.failures ?? 0
    this.restarts += counts.restarts ?? 0
    return this
  }
}

/** The sum under a key, which is added if it is missing. */
export function sumAt(sums: Map<string, Sum>, key: string): Sum {
  let sum = sums.get(key)
  if (sum === undefined) {
    sum = new Sum()
    sums.set(key, sum)
  }
  return sum
}

/** The `top` highest in a column, the highest first. */
export function topOf(actors: readonly ActorView[], by: ActorColumn, top: number): ActorView[] {
  return actors.toSorted((a, b) => columnOf(b, by) - columnOf(a, by)).slice(0, top)
}

/** An actor's value in a column. */
export function columnOf(actor: ActorView, by: ActorColumn): number {
  return by === 'runningMs' ? (actor.running?.runningMs ?? 0) : actor[by]
}
