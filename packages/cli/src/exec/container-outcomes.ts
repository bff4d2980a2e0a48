// Adds up the counts, facts and histories of containers, so that nothing else of a removed container has to be kept.

import type { Notes } from '@actorlog/cluster-history/facts'
import {
  avoidableWaitMs,
  type Outcome,
  outcomeOf,
  sumOfOutcomes,
} from '@actorlog/cluster-history/facts'
import { type ShownHistory, sumOfHistories } from '@actorlog/cluster-history/history'
import { type KeptRecords, sumOfRecords } from '@actorlog/test-traces/trace'

const FACTS_KEPT = 1000
const EVENTS_KEPT = 10_000

/** What is kept of a broker's notes. */
export interface ContainerSummary {
  readonly outcome: Outcome
  readonly history: ShownHistory
  readonly waitMs: number
  /** Only with `--trace-records`. */
  readonly records?: KeptRecords | undefined
}

/** What `exec` says of its containers at the end. */
export interface ContainersResult extends ContainerSummary {
  /** How many containers of each image were started. */
  readonly images: ReadonlyMap<string, number>
  readonly failures: readonly string[]
  /** Only under `--docker`: whether a Kafka container has kept its image. */
  readonly hasKept?: boolean
}

export function summaryOf(notes: Notes): ContainerSummary {
  const waitMs = avoidableWaitMs(notes.waits, 1)
  return { outcome: outcomeOf(notes, 'all'), history: notes.history, waitMs }
}

/** Keeps the latest facts, and counts the others as omitted. */
export class ContainerOutcomes {
  total: Outcome = sumOfOutcomes([], 'all')
  /** The waits that the timing 'fast' would have removed. */
  waitMs = 0
  history: ShownHistory = sumOfHistories([])
  records: KeptRecords = sumOfRecords([])

  add(container: string, { outcome: own, history, waitMs, records }: ContainerSummary): void {
    const sum = sumOfOutcomes(
      [this.total, { ...own, facts: own.facts.map((it) => ({ ...it, container })) }],
      'all',
    )
    const facts = sum.facts.slice(-FACTS_KEPT)
    this.total = { ...sum, facts, factsOmitted: sum.factsOmitted + sum.facts.length - facts.length }
    this.waitMs += waitMs
    const events = history.events.map((it) => ({ ...it, container }))
    this.history = sumOfHistories([this.history, { ...history, events }], EVENTS_KEPT)
    this.records = sumOfRecords([this.records, records])
  }

  copy(): ContainerOutcomes {
    return Object.assign(new ContainerOutcomes(), this)
  }

  /** For a broker whose last notes are unknown. */
  addGap(): void {
    this.total = { ...this.total, incomplete: 'broker-down', isUnused: false }
  }

  resultWith(
    report: Pick<ContainersResult, 'images'> & { failures: Iterable<string> },
  ): ContainersResult {
    const { total: outcome, waitMs, history, records } = this
    return {
      images: report.images,
      failures: [...report.failures],
      outcome,
      waitMs,
      history,
      records,
    }
  }
}
