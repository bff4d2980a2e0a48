// An outcome for people and as JSON: the last lines of `exec`, and the lines in the report of a test.
import type { History } from '@actorlog/broker'
import { plural, printable } from '@actorlog/user-io/text'
import { END_LINES, historyLines, timeOfDay } from '../history/history-text.ts'
import type { Fact } from './fact.ts'
import { factText } from './fact-text.ts'
import type { Outcome, TimedFact } from './outcome.ts'

export const UNUSED_WARNING =
  'no client has connected to the cluster of exec; tests find its address in KAFKA_BROKERS'

const INCOMPLETE: Readonly<Record<NonNullable<Outcome['incomplete']>, string>> = {
  'broker-down': 'a broker was killed, or did not answer',
  limit: 'the clients did more than the brokers keep notes of',
  'no-mark': 'this cluster keeps notes only after a mark or a reset',
}

/** What `exec` says of a failed command. */
export function failureLines(outcome: Outcome): string[] {
  return factLines(
    outcome,
    'the command failed, and the brokers saw this:',
    '; --all-facts shows all',
  )
}

/** For the report of a failed test. Empty if there is nothing to say. */
export function testText(outcome: Outcome): string {
  return factLines(outcome, "actorlog's brokers saw this during the test:", '').join('\n')
}

/** Follows `testText`. Without `howToSeeAll`, it has all lines. */
export function testHistoryText(history: History, howToSeeAll?: string, span = 'the test'): string {
  const end = howToSeeAll === undefined ? undefined : { lines: END_LINES, howToSeeAll }
  return historyLines(history, `actorlog's history of ${span}`, end).join('\n')
}

/** What later requests cannot undo. Records that are unread after a set-up, for example, are there for its tests. */
const LASTING_KINDS: ReadonlySet<Fact['kind']> = new Set([
  'closed-connection',
  'refused-request',
  'refused-schema-request',
  'began-at-end',
  'no-partition',
])

/** For the report of a failed test, from the outcome of the hooks before the first test. */
export function setUpText(outcome: Outcome): string {
  const facts = outcome.facts.filter(({ kind }) => LASTING_KINDS.has(kind))
  return failedSetUpText({ ...outcome, facts, factsOmitted: 0, incomplete: undefined })
}

/** For the report of a hook that has failed before the first test. */
export function failedSetUpText(outcome: Outcome): string {
  return factLines(
    outcome,
    "actorlog's brokers saw this during the set-up, before the first test:",
    '',
  ).join('\n')
}

/** `exitCode` is undefined for a fixture, which has no command. */
export function stoppedLine(outcome: Outcome, exitCode: number | undefined): string {
  const { clients, topics, records, groups, incomplete } = outcome
  const counts = [
    plural(clients, 'client'),
    plural(topics, 'topic'),
    plural(records, 'record'),
    plural(groups, 'group'),
  ].join(', ')
  const stopped = exitCode === undefined ? 'stopped' : `stopped, exit ${exitCode}`
  return `${stopped}: ${incomplete === undefined ? '' : 'at least '}${counts}`
}

export function outcomeJson(outcome: Outcome): object {
  const { clients, topics, records, groups, incomplete, facts, factsOmitted } = outcome
  return {
    ...{ clients, topics, records, groups },
    incomplete: incomplete ?? null,
    facts: facts.map(factJson),
    factsOmitted,
  }
}

/** Programs rely on the kind `repeated-records` for every second response, of which a refetch is one. */
function factJson(fact: TimedFact): object {
  const refetch = fact.kind === 'refetched-records' && { kind: 'repeated-records', isRefetch: true }
  return { ...fact, ...refetch, message: factText(fact) }
}

export function factLines(outcome: Outcome, heading: string, howToSeeAll: string): string[] {
  const { facts, factsOmitted } = outcome
  return [
    ...(facts.length === 0 ? [] : [heading]),
    ...facts.map((fact) => `- ${timeOfDay(fact.timestamp)} ${factMessage(fact)}`),
    ...(factsOmitted === 0 ? [] : [`- and ${plural(factsOmitted, 'more fact')}${howToSeeAll}`]),
    ...incompleteLines(outcome),
  ]
}

/** With its container, and safe to print. */
export function factMessage(fact: TimedFact): string {
  const place = fact.container === undefined ? '' : ` (container ${fact.container})`
  return printable(factText(fact) + place)
}

export function incompleteLines({ incomplete }: Outcome): string[] {
  return incomplete ? [`facts may be missing, because ${INCOMPLETE[incomplete]}`] : []
}
