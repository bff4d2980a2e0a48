// Decides what is said about a command or a test, from the totals of its events, and the notes of the schema registry.
import type { Activity } from '@actorlog/broker'
import type { Notes } from './cluster-notes.ts'
import { type Fact, type Found, groupBy, sum } from './fact.ts'
import { archivingFacts, autoCreationFacts, repeatFacts, timingFacts } from './history-facts.ts'
import { memberFacts } from './member-facts.ts'
import { recordFacts } from './record-facts.ts'
import { closingFacts, missingPartitionFacts, refusalFacts } from './refusal-facts.ts'

const FACTS_MAX = 10
const FACTS_OF_A_KIND_MAX = 3

/** Facts that rarely appear in a sound test come first. */
const KINDS: readonly Fact['kind'][] = [
  'closed-connection',
  'refused-request',
  'refused-schema-request',
  'open-transaction',
  'removed-by-timing',
  'began-at-end',
  'unfinished-join',
  'no-partition',
  'missing-topic',
  'missing-partition',
  'archived-records',
  'repeated-records',
  'resumed-at-commit',
  'aborted-transaction',
  'empty-topic',
  'unread-records',
  'earlier-records',
  'auto-created-topic',
  'refetched-records',
]

/** Which facts an outcome has: the first few by their kind, or all by their time. */
export type FactChoice = 'none' | 'first' | 'all'

/** A fact with the time at which it last happened, in ms since 1970. */
export type TimedFact = Fact & {
  readonly timestamp: number
  /** The name of the container of `exec --testcontainers` whose broker saw it. */
  readonly container?: string
}

/** The counts and the facts of a run or a test. */
export interface Outcome {
  readonly clients: number
  readonly topics: number
  readonly records: number
  readonly groups: number
  /** Why the counts are lower bounds, and most kinds of facts are not looked for. */
  readonly incomplete: Activity['gap'] | 'no-mark'
  /** No client has connected, not even in vain. */
  readonly isUnused: boolean
  readonly facts: readonly TimedFact[]
  readonly factsOmitted: number
}

export function outcomeOf(
  { activity, registry }: Pick<Notes, 'activity' | 'registry'>,
  choice: FactChoice,
): Outcome {
  if (activity === undefined)
    return { ...sumOfOutcomes([], choice), incomplete: 'no-mark', isUnused: false }
  const incomplete = activity.gap ?? (registry.isTruncated ? 'limit' : undefined)
  const isComplete = incomplete === undefined
  const found = choice === 'none' ? [] : factsOf(activity, registry, isComplete)
  const facts =
    choice === 'all' ? found.toSorted((a, b) => a.timestamp - b.timestamp) : firstOf(found)
  const { clients, closings, hasStalls } = activity
  const isUsed = registry.isUsed || hasStalls || clients.length + closings.length > 0
  return {
    clients: clients.length,
    topics: activity.topics.length,
    records: activity.records,
    groups: activity.groups.length,
    incomplete,
    isUnused: isComplete && !isUsed,
    facts,
    factsOmitted: found.length - facts.length,
  }
}

/** The outcome of several clusters, from outcomes that have all their facts. */
export function sumOfOutcomes(all: readonly Outcome[], choice: FactChoice): Outcome {
  const told = choice === 'none' ? [] : all
  const found = told.flatMap((it) => it.facts)
  const facts =
    choice === 'all'
      ? found.sort((a, b) => a.timestamp - b.timestamp)
      : firstOf(found.sort((a, b) => rankOf(a) - rankOf(b) || b.timestamp - a.timestamp))
  return {
    clients: sum(all, (it) => it.clients),
    topics: sum(all, (it) => it.topics),
    records: sum(all, (it) => it.records),
    groups: sum(all, (it) => it.groups),
    incomplete: all.find((it) => it.incomplete)?.incomplete,
    isUnused: all.every((it) => it.isUnused),
    facts,
    factsOmitted: sum(told, (it) => it.factsOmitted) + found.length - facts.length,
  }
}

/** By rank, then the latest first, each once. Most facts say that something never happened, which needs all notes. */
function factsOf(
  activity: Activity,
  registry: Notes['registry'],
  isComplete: boolean,
): TimedFact[] {
  const found: Found[] = [
    ...closingFacts(activity),
    ...refusalFacts(activity, isComplete),
    ...registry.facts,
    ...repeatFacts(activity),
    ...archivingFacts(activity),
    ...timingFacts(activity),
    ...(isComplete
      ? [
          ...recordFacts(activity),
          ...memberFacts(activity),
          ...missingPartitionFacts(activity),
          ...autoCreationFacts(activity),
        ]
      : []),
  ].sort((a, b) => rankOf(a.fact) - rankOf(b.fact) || b.at - a.at)
  const distinct = [...groupBy(found, ({ fact }) => [fact]).values()]
  return distinct.map(([{ fact, at }]) => ({ ...fact, timestamp: Math.floor(at) }))
}

/** Each kind gets its first line before any gets a second. */
function firstOf(facts: readonly TimedFact[]): TimedFact[] {
  return [...groupBy(facts, ({ kind }) => [kind]).values()]
    .flatMap((same) => same.slice(0, FACTS_OF_A_KIND_MAX).map((fact, place) => ({ fact, place })))
    .sort((a, b) => a.place - b.place)
    .slice(0, FACTS_MAX)
    .map(({ fact }) => fact)
    .sort((a, b) => rankOf(a) - rankOf(b))
}

/** The lower, the likelier the fact is a cause. */
export function rankOf({ kind }: Fact): number {
  return KINDS.indexOf(kind)
}
