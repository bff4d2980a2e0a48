// The windows that a lookup waits for in the stages of a named filler: those that the records before the lookup close.
// The lookup's own time plays no part, since a later stage or the table may give a result any other time. Pure.
import type { UpstreamGroup } from '../groups/upstream-group.ts'
import { sendsResults } from '../records/declaration.ts'
import type { Frontier } from '../records/origin.ts'

const LATER = Number.POSITIVE_INFINITY

/** One for each wait. */
export class ClosingWindows {
  /** By stage and partition: how far it had come at the first look. A busy stage always has a further window. */
  readonly #reached = new Map<string, readonly (number | undefined)[]>()

  /** Whether a stage has yet to close such a window. It has caught up, and so have the stages before it. */
  areLeft(name: string, { frontiers }: UpstreamGroup): boolean {
    const reached = this.#reached.get(name) ?? frontiers.map((it) => it && reachedBy(it))
    this.#reached.set(name, reached)
    return frontiers.some(
      (it, partition) =>
        it !== undefined &&
        sendsResults(it.chain?.declaration) &&
        it.closing < LATER &&
        it.closing <= (reached[partition] ?? it.closing),
    )
  }
}

/** The time of a stage's first open window whose result it is going to send; infinite without such a window. */
export function firstOpenIn({ frontiers }: UpstreamGroup): number {
  return frontiers.reduce(
    (first, it) => (it && sendsResults(it.chain?.declaration) ? Math.min(first, it.open) : first),
    LATER,
  )
}

function reachedBy({ chain, closing, time }: Frontier): number {
  return Math.max(chain?.reached ?? time, closing < LATER ? closing : time)
}
