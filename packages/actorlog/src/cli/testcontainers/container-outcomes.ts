// Adds up the counts, facts and histories of containers, so that nothing else of a removed container has to be kept.

import { avoidableWaitMs } from '../../library/facts/avoidable-waits.ts'
import type { Notes } from '../../library/facts/cluster-notes.ts'
import { type Outcome, outcomeOf, sumOfOutcomes } from '../../library/facts/outcome.ts'
import { type ShownHistory, sumOfHistories } from '../../library/history/history-text.ts'

const FACTS_KEPT = 1000
const EVENTS_KEPT = 10_000

/** What `exec` says of its containers at the end. */
export interface ContainersResult {
  /** How many containers of each image were started. */
  readonly images: ReadonlyMap<string, number>
  readonly failures: readonly string[]
  readonly outcome: Outcome
  readonly history: ShownHistory
  readonly waitMs: number
}

/** Keeps the latest facts, and counts the others as omitted. */
export class ContainerOutcomes {
  total: Outcome = sumOfOutcomes([], 'all')
  /** The waits that the timing 'fast' would have removed. */
  waitMs = 0
  history: ShownHistory = sumOfHistories([])

  add(container: string, notes: Notes): void {
    const own = outcomeOf(notes, 'all')
    const sum = sumOfOutcomes(
      [this.total, { ...own, facts: own.facts.map((it) => ({ ...it, container })) }],
      'all',
    )
    const facts = sum.facts.slice(-FACTS_KEPT)
    this.total = { ...sum, facts, factsOmitted: sum.factsOmitted + sum.facts.length - facts.length }
    this.waitMs += avoidableWaitMs(notes.waits, 1)
    const events = notes.history.events.map((it) => ({ ...it, container }))
    this.history = sumOfHistories([this.history, { ...notes.history, events }], EVENTS_KEPT)
  }
}
