// What the findings about a consumer that is stuck have in common.

import { backlogs } from '../facts/backlog.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { extrasOf } from '../facts/feed.ts'
import type { StoredRecord } from '../tap/final-logs.ts'
import { type ApplicationFinding, named } from './finding.ts'
import { type OpenWork, openWork } from './ledger/work.ts'

/** An error, and the top of its stack. */
const LINES_SHOWN = 6

/** The remedy for a poison record. */
export const SET_ASIDE =
  'if this record fails every time, skip it or send it to a dead-letter topic'

/** `a tombstone`, or the beginning of the value. */
export function contentOf(
  evidence: ApplicationEvidence,
  { log }: OpenWork,
  record: StoredRecord,
): string {
  const kind = extrasOf(evidence.plan, log).get(record)
  if (kind !== undefined)
    return `it is the feed's ${kind === 'malformed' ? 'malformed record' : kind}`
  const value = record.text?.value ?? ''
  return `its value is ${JSON.stringify(value.length > 80 ? `${value.slice(0, 80)}…` : value)}`
}

export function stuckFields(
  evidence: ApplicationEvidence,
  { log }: OpenWork,
  record: StoredRecord,
): Pick<ApplicationFinding, 'severity' | 'blame' | 'count' | 'record' | 'output'> {
  const { history, endMs } = evidence
  const ofTopic = openWork(evidence).filter((each) => each.log.topic === log.topic)
  const output = history.lines
    .between(0, endMs)
    .slice(-LINES_SHOWN)
    .map(({ text }) => text)
  return {
    severity: 'violation',
    blame: 'application',
    count: ofTopic.reduce((sum, { records }) => sum + records.length, 0),
    record: named({ ...log, record }),
    ...(output.length > 0 && { output }),
  }
}

/** Follows the count of `stuckFields`, which also has records that the ledger counts as delivered. */
export function waitingText(evidence: ApplicationEvidence, { log }: OpenWork): string {
  const done = openWork(evidence)
    .filter((each) => each.log.topic === log.topic)
    .reduce((sum, { records, waiting }) => sum + records.length - waiting.length, 0)
  return done === 0 ? 'waiting' : `waiting, ${done} of them only for a commit`
}

/** Whether the application has fetched all its input: only then has it shown that it does not get stuck. */
export function hasFetchedAll(evidence: ApplicationEvidence): boolean {
  return evidence.history.counts.fetched > 0 && backlogs(evidence).length === 0
}
