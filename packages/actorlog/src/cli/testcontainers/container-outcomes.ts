// Adds up the counts and facts of containers, so that nothing else of a removed container has to be kept.
import { avoidableWaitMs } from '../../library/facts/avoidable-waits.ts'
import type { Notes } from '../../library/facts/cluster-notes.ts'
import { type Outcome, outcomeOf, sumOfOutcomes } from '../../library/facts/outcome.ts'

const FACTS_KEPT = 1000

/** What `exec` says of its containers at the end. */
export interface ContainersResult {
  /** How many containers of each image were started. */
  readonly images: ReadonlyMap<string, number>
  readonly failures: readonly string[]
  readonly outcome: Outcome
  readonly waitMs: number
}

/** Keeps the latest facts, and counts the others as omitted. */
export class ContainerOutcomes {
  total: Outcome = sumOfOutcomes([], 'all')
  /** The waits that the timing 'fast' would have removed. */
  waitMs = 0

  add(container: string, notes: Notes): void {
    const own = outcomeOf(notes, 'all')
    const sum = sumOfOutcomes(
      [this.total, { ...own, facts: own.facts.map((it) => ({ ...it, container })) }],
      'all',
    )
    const facts = sum.facts.slice(-FACTS_KEPT)
    this.total = { ...sum, facts, factsOmitted: sum.factsOmitted + sum.facts.length - facts.length }
    this.waitMs += avoidableWaitMs([notes.brokers.flatMap(({ waits = [] }) => waits)])
  }
}
