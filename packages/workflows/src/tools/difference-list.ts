// Sums up the differences of many runs for a person. Pure.
import { type FoundDifference, PAIRS_MAX } from '../replay/findings.ts'

/** One way in which code differs from what runs have done. */
export interface WorkflowDifference {
  /** Names the difference for `acceptWorkflow` and `workflow accept`. Undefined if it cannot be accepted. */
  readonly id: string | undefined
  /** What differs. */
  readonly cause: string
  /** The number of runs with this difference. */
  readonly count: number
  /** How many distinct pairs of a stored and a new value it stands for, up to 100. 0 if no value has changed. */
  readonly pairs: number
  /** Up to three runs in which it looks different. */
  readonly examples: readonly {
    /** The id of the run. */
    readonly run: string
    /** What is particular to that run, such as the field with its new and its stored value. It may be empty. */
    readonly detail: string
  }[]
}

interface Listed extends Pick<WorkflowDifference, 'id' | 'cause'> {
  count: number
  readonly pairs: Set<number>
  readonly examples: { run: string; detail: string }[]
}

const DIFFERENCES_MAX = 200
const EXAMPLES_MAX = 3

/** Of one workflow. */
export class DifferenceList {
  /** How often a run had a difference for which the list had no room. */
  unlisted = 0
  readonly #all = new Map<string, Listed>()

  /** The most frequent first. */
  get all(): WorkflowDifference[] {
    const all = [...this.#all.values()].map((it) => ({
      ...it,
      pairs: it.pairs.size,
      examples: [...it.examples],
    }))
    return all.sort((a, b) => b.count - a.count)
  }

  add(run: string, { id, cause, detail, pairs }: FoundDifference, isAcceptable: boolean): void {
    const key = `${id} ${isAcceptable}`
    if (!this.#all.has(key) && this.#all.size === DIFFERENCES_MAX) return void this.unlisted++
    const empty = {
      id: isAcceptable ? id : undefined,
      cause,
      count: 0,
      pairs: new Set<number>(),
      examples: [],
    }
    const listed: Listed = this.#all.get(key) ?? empty
    this.#all.set(key, listed)
    listed.count++
    for (const pair of pairs) if (listed.pairs.size < PAIRS_MAX) listed.pairs.add(pair)
    const { examples } = listed
    if (examples.length < EXAMPLES_MAX && examples.every((it) => it.detail !== detail))
      examples.push({ run, detail })
  }
}
