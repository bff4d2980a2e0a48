// Decides what a trace holds. The command's words, variables and output never get here, since they may have secrets.

import {
  factMessage,
  incompleteLines,
  largest,
  type Outcome,
  rankOf,
  type TimedFact,
} from '@actorlog/cluster-history/facts'
import {
  containerSuffixes,
  historyRows,
  namesOf,
  namesOfFact,
  type ShownHistory,
} from '@actorlog/cluster-history/history'
import type { EventPattern, TraceEvent, TraceFact, TraceTest, TraceView } from '@actorlog/console'
import type { EventNames } from '@actorlog/console/history-filter'
import { count, plural, printable } from '@actorlog/user-io/text'
import { version } from '@actorlog/user-io/version'
import { clientRoles } from './client-roles.ts'
import { detailOf, factPatterns } from './fact-events.ts'
import type { KeptRecords } from './kept-records.ts'

/** What is known at the end of a failed command. */
export interface FailedRun {
  readonly exitCode: number
  readonly endedAt: number
  /** With all facts. */
  readonly outcome: Outcome
  readonly history: ShownHistory
  readonly tests: readonly TraceTest[]
  readonly warnings: readonly string[]
}

export function traceView(run: FailedRun, kept: KeptRecords | undefined): TraceView {
  const { exitCode, outcome, history, tests } = run
  const { clients, topics, records, groups, facts, factsOmitted } = outcome
  const events = traceEvents(history)
  const patternsOf = factPatterns(history.events)
  const notes = [
    ...run.warnings,
    ...incompleteLines(outcome),
    ...(factsOmitted > 0 ? [`the trace lacks the ${plural(factsOmitted, 'oldest fact')}`] : []),
    ...(history.dropped > 0
      ? [`the history has dropped its ${plural(history.dropped, 'oldest event')}`]
      : []),
    ...(kept !== undefined && kept.records.length < records
      ? [`the trace has ${count(kept.records.length)} of ${plural(records, 'record')}`]
      : []),
    ...(kept?.notes ?? []),
  ]
  return {
    version,
    exitCode,
    span: {
      from: Math.floor(Math.min(history.startedAt, events[0]?.timestamp ?? history.startedAt)),
      to: Math.max(
        run.endedAt,
        largest(events, (it) => it.lastTimestamp),
      ),
    },
    counts: { clients, topics, records, groups },
    notes: notes.map(printable),
    tests: tests.map(traceTest),
    facts: facts.map((it) => traceFact(it, patternsOf(it))),
    events,
    records: kept?.records,
  }
}

function traceTest(test: TraceTest): TraceTest {
  const { name, caveat, overlapping } = test
  return {
    ...test,
    name: printable(name),
    caveat: shown(caveat),
    overlapping: overlapping?.map(printable),
  }
}

function traceFact(fact: TimedFact, patterns: readonly EventPattern[]): TraceFact {
  return {
    timestamp: fact.timestamp,
    message: factMessage(fact),
    ...shownNames(namesOfFact(fact)),
    rank: rankOf(fact),
    container: shown(fact.container),
    events: patterns.map(({ topic, group, client, detail, ...pattern }) => ({
      ...pattern,
      ...{ topic: shown(topic), group: shown(group), client: shown(client), detail: shown(detail) },
    })),
  }
}

function traceEvents({ events }: ShownHistory): TraceEvent[] {
  const [rowOf, suffixOf] = [historyRows(events), containerSuffixes(events)]
  const roleOf = clientRoles(events)
  return events.map((event) => {
    const row = rowOf(event)
    return {
      ...row,
      ...shownNames(namesOf(event)),
      message: row.message + printable(suffixOf(event)),
      lastTimestamp: Math.floor(event.lastTimestamp),
      role: shown(roleOf(event)),
      detail: shown(detailOf(event)),
      container: shown(event.container),
    }
  })
}

function shownNames({ kind, topics, group, client, otherClient }: EventNames): EventNames {
  const names = { group: shown(group), client: shown(client), otherClient: shown(otherClient) }
  return { kind, topics: topics.map(printable), ...names }
}

function shown(text: string | undefined): string | undefined {
  return text && printable(text)
}
