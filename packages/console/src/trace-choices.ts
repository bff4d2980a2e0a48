// Decides what a trace shows: what its filters match, which facts belong to a time, and their events.

import { withEscapes } from './escapes.ts'
import {
  type EventNames,
  type HistoryFilter,
  isWithin,
  namesMatch,
  type TimeSpan,
} from './history-filter.ts'
import type { EventPattern, TraceEvent, TraceFact } from './trace-view.ts'

/** What the choice needs of a fact or an event. */
interface Timed extends EventNames {
  readonly timestamp: number
  readonly lastTimestamp?: number
  readonly container?: string | undefined
}

/** The facts of a span, each list with the likeliest cause first. */
export interface SpanFacts<Fact = TraceFact> {
  /** They last happened in the span. */
  readonly own: readonly Fact[]
  /** These two are about a topic or a client of the span. */
  readonly earlier: readonly Fact[]
  readonly later: readonly Fact[]
  readonly others: readonly Fact[]
}

/** As `namesMatch`, but with any part of a name, in any case. The names of a trace have their escapes already. */
export function partsMatch(names: EventNames, filter: HistoryFilter): boolean {
  return namesMatch(names, filter, hasPart)
}

export function hasPart(name: string, part: string): boolean {
  return name.toLowerCase().includes(withEscapes(part).toLowerCase())
}

/**
 * Chooses for the page and for the terminal. A set-up may have caused an earlier fact. A fact has only its last time,
 * so a later test that shares a topic or a client may have moved it out of the span.
 */
export function factsOfSpan<Fact extends Timed & { readonly rank: number }>(
  facts: readonly Fact[],
  events: readonly Timed[],
  span: TimeSpan,
): SpanFacts<Fact> {
  const names = new Set(
    events.filter((it) => isWithin(it, span)).flatMap((it) => [...topicKeys(it), clientKey(it)]),
  )
  const isRelated = (fact: Fact): boolean => names.has(topicKeys(fact)[0] ?? clientKey(fact))
  const ranked = facts.toSorted((a, b) => a.rank - b.rank || b.timestamp - a.timestamp)
  const outside = ranked.filter((it) => !isWithin(it, span))
  return {
    own: ranked.filter((it) => isWithin(it, span)),
    earlier: outside.filter((it) => it.timestamp < span.from && isRelated(it)),
    later: outside.filter((it) => it.timestamp > span.to && isRelated(it)),
    others: outside.filter((it) => !isRelated(it)),
  }
}

/** Two containers may have the same names. */
function topicKeys({ container, topics }: Timed): string[] {
  return topics.map((topic) => JSON.stringify([container, 'topic', topic]))
}

function clientKey({ container, client }: Timed): string {
  return JSON.stringify([container, 'client', client])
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
