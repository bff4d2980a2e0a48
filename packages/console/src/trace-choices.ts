// Decides what the page of a trace shows: what its filters match, which facts belong to a time, and their events.

import { withEscapes } from './escapes.ts'
import {
  type EventNames,
  type HistoryFilter,
  isWithin,
  namesMatch,
  type TimeSpan,
} from './history-filter.ts'
import type { EventPattern, TraceEvent, TraceFact } from './trace-view.ts'

/** The facts of a span, each list with the likeliest cause first. */
export interface SpanFacts {
  /** They last happened in the span. If none did, those that have an event in the span. */
  readonly own: readonly TraceFact[]
  readonly others: readonly TraceFact[]
}

/** As `namesMatch`, but with any part of a name, in any case. The names of a trace have their escapes already. */
export function partsMatch(names: EventNames, filter: HistoryFilter): boolean {
  return namesMatch(names, filter, hasPart)
}

export function hasPart(name: string, part: string): boolean {
  return name.toLowerCase().includes(withEscapes(part).toLowerCase())
}

/** A fact has only its last time, so a later test with the same mistake may have moved it out of the span. */
export function factsOfSpan(
  facts: readonly TraceFact[],
  events: readonly TraceEvent[],
  span: TimeSpan,
): SpanFacts {
  const ranked = facts.toSorted((a, b) => a.rank - b.rank || b.timestamp - a.timestamp)
  const within = ranked.filter((it) => isWithin(it, span))
  const inSpan = within.length > 0 ? [] : events.filter((it) => isWithin(it, span))
  const own = new Set(
    within.length > 0 ? within : ranked.filter((fact) => inSpan.some((it) => isOfFact(it, fact))),
  )
  return { own: [...own], others: ranked.filter((it) => !own.has(it)) }
}

export function isOfFact(event: TraceEvent, fact: TraceFact): boolean {
  return event.container === fact.container && fact.events.some((it) => fits(event, it))
}

function fits(event: TraceEvent, pattern: EventPattern): boolean {
  const { kinds, topic, client, group, detail, below, until = event.timestamp } = pattern
  return (
    (client === undefined || event.client === client) &&
    (topic === undefined || event.topics.includes(topic)) &&
    // A Fetch names no group, so the events of a consumer may lack the group that its fact has.
    (group === undefined ||
      event.group === group ||
      (event.group === undefined && client !== undefined)) &&
    (detail === undefined || event.detail === detail) &&
    event.timestamp <= until &&
    (below === undefined || beginsBelow(event, below)) &&
    kinds.includes(event.kind)
  )
}

function beginsBelow({ records }: TraceEvent, below: NonNullable<EventPattern['below']>): boolean {
  return records !== undefined && (records.offsets[0] ?? 0) < (below[records.partition] ?? 0)
}
