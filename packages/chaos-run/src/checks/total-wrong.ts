// A total that does not fit its inputs.

import { plural } from '@actorlog/io-interfaces/wording'
import { inputTopics } from '../facts/backlog.ts'
import { deliveriesOf } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { type Disturbance, disturbancesOf, failsCalls } from '../facts/exposure.ts'
import { commitStep, storyOf } from '../facts/story.ts'
import type { TotalHop, TotalRow, Unread } from '../facts/totals.ts'
import { isConstant, measureText, numberText } from '../facts/totals.ts'
import { askForRole } from '../roles/declared.ts'
import { partitionsRemedy, WITHOUT_AUTO_COMMIT } from './explain-commit.ts'
import { stepsOf, traceOf } from './explain-output.ts'
import { type Cause, type Check, type Found, named } from './finding.ts'
import { ledgerOf } from './ledger/ledger.ts'
import { allowanceOf } from './ledger/silence.ts'
import { stoppedWorkers } from './ledger/stopped-worker.ts'
import { startRemedy } from './remedies.ts'

const REMEDIES = {
  'delivered-again':
    "an input that comes again is added again; store each input's id under a unique index in the same transaction as the update, and skip an input whose id is there",
  'never-fetched':
    'records were passed over, and never fetched; without a committed offset, begin at the earliest one (auto.offset.reset=earliest, or fromBeginning), and commit and seek no further than the next record',
  'store-error':
    'the update failed, and the input counted as done all the same; do not swallow the error: repeat the update until it succeeds, and if processed ids are marked, write the mark in the same transaction',
  'done-first':
    'the input counted as done before its update was committed; commit the offset, or answer the request, only after that, and if processed ids are marked, write the mark in the same transaction as the update',
  'not-atomic':
    'one part of a change was stored, or repeated, without the others; make all updates for one input in one transaction',
} satisfies Partial<Record<Cause, string>>

export const totalWrong: Check = {
  name: 'total-wrong',
  promise: 'each total fits its inputs',
  breach: 'a total does not fit its inputs',
  applies: (evidence, { unjudgeable, isCutShort }) => {
    const { totals } = ledgerOf(evidence)
    const isRight = totals.every(({ rows }) => rows.every(({ fate }) => fate === 'delivered'))
    return totals.length > 0 && !unjudgeable && !isCutShort && isRight
  },
  find: (evidence) =>
    ledgerOf(evidence).totals.flatMap((hop) =>
      hop.rows.flatMap((row) => ('value' in row ? explain(evidence, hop, row) : [])),
    ),
  doubts: (evidence) => [
    ...ledgerOf(evidence).totals.flatMap(({ name, title = name, rows }) =>
      [
        ...new Set(
          rows.flatMap((row) => (row.fate === 'undecided' ? undecidedText(title, row) : [])),
        ),
      ].map((reason) => ({ reason })),
    ),
    ...(evidence.policy.hasFile ? [] : uncounted(evidence)).map((topic) => ({
      reason: `delivery was not checked: the records of ${topic} do not change the total; if they are not meant to, name the feeds and the totals in a file`,
    })),
  ],
}

/** Why a total has no value. */
export function unreadText(total: string, unread: Unread): string {
  if (unread.cause === 'restless') return `${total} kept changing while there was no input`
  return unread.cause === 'logs' ? `${total} was not compared: ${unread.problem}` : unread.problem
}

function undecidedText(total: string, row: TotalRow & { readonly fate: 'undecided' }): string {
  const after = row.step ? ` after the step ${row.step}` : ''
  if (row.cause === 'ambiguous')
    return `${total} could not be checked${after}: it has some of ${plural(row.unknown, 'input')} that failed or went to a dead-letter topic, and those may hide a lost or doubled input; check a table with the id of each input instead, with --stored or --database`
  if (row.cause === 'role') return `inputs that ${total} lacks ${askForRole(row.place)}`
  if (row.cause === 'position')
    return `${total} grew by more than the count of the inputs; if it is a relay's position in ${row.column}, which may have gaps, add --ignore-table ${row.excuse}; if it is a count, an input was added twice, which --total shows`
  if (!('difference' in row)) return unreadText(total, row)
  const off = `${total} was off by ${numberText(row.difference)}`
  return row.cause === 'rounding'
    ? `${off}, which is less than any input; if it is a floating-point number, feed whole amounts or sum an exact column`
    : `${off}${after}, while inputs were not committed and might yet have come`
}

/** What the totals of a run that has passed leave open. */
export function uncheckedByTotals(evidence: ApplicationEvidence): string[] {
  const { totals } = ledgerOf(evidence)
  const unknownInputs = Math.max(0, ...totals.map(({ unknown }) => unknown.size))
  const unknown = `whether a total has ${plural(unknownInputs, 'input')} that failed or went to a dead-letter topic; each may hide a lost or doubled input of the same amount`
  return [
    ...uncounted(evidence).map((it) => `what becomes of ${it}, which changes no total`),
    ...(unknownInputs > 0 ? [unknown] : []),
  ]
}

/** The fed topics whose records change no total, and have no other output. */
function uncounted(evidence: ApplicationEvidence): string[] {
  // The plan asks for an excuse if sums that stay the same are all that is checked.
  const totals = ledgerOf(evidence).totals.filter(({ measure }) => !isConstant(measure))
  const traced = deliveriesOf(evidence).map(({ from }) => from)
  const isUncounted = (topic: string): boolean =>
    totals.length > 0 && totals.every(({ measure }) => measure.factors.get(topic) === 0)
  return [...inputTopics(evidence)].filter((it) => isUncounted(it) && !traced.includes(it))
}

function explain(
  evidence: ApplicationEvidence,
  { name, title: total = name, measure }: TotalHop,
  row: TotalRow & { readonly fate: 'doubled' | 'lost' },
): Found {
  const { fate: type, step, sinceMs, atMs, value, difference, input, unfetched } = row
  const faults = disturbancesOf(evidence.history).filter(
    (it) => it.fromMs >= sinceMs && it.fromMs <= atMs,
  )
  const loss =
    unfetched > 0 ? 'never-fetched' : faults.some(failsCalls) ? 'store-error' : 'done-first'
  const cause = isConstant(measure) ? 'not-atomic' : type === 'lost' ? loss : 'delivered-again'
  const stopped =
    cause === loss && unfetched === 0 && stoppedWorkers(evidence).find((it) => it.sinceMs <= atMs)
  const restarted =
    cause === 'never-fetched' && evidence.history.reads.find((it) => it.latestStarts[0])
  const { steps, commit } = traceOf(evidence, input, [], atMs)
  const story = [
    { atMs: sinceMs, text: `${total} was right` },
    ...steps,
    ...(input && commit && type === 'lost' ? [commitStep(input, commit)] : []),
    ...stepsOf(faults),
  ]
  const off = `${numberText(Math.abs(difference))} too ${difference > 0 ? 'high' : 'low'}`
  return {
    severity: 'violation',
    blame: 'application',
    summary: isConstant(measure)
      ? `${total} is ${off}, and without faults it stays the same`
      : `${total} is ${off} for ${measureText(measure)}, so input was ${type === 'lost' ? 'lost' : 'added twice'}`,
    count: input ? 1 : 0,
    ...(step !== undefined && { step }),
    ...(input && { record: named(input) }),
    story: storyOf(
      story,
      `${total} is ${numberText(value)}, and not ${numberText(value - difference)}`,
      atMs,
    ),
    ...(type === 'lost' && { waited: allowanceOf(evidence) }),
    ...{ to: [name], cause, remedy: REMEDIES[cause] },
    ...(cause === 'done-first' && { remedy: doneFirstRemedy(evidence, faults) }),
    ...(restarted && { remedy: startRemedy(evidence, restarted.topic) }),
    ...(stopped && { cause: 'stopped', remedy: stopped.remedy }),
  }
}

/** A total names no lost record, so the commit in question is the last before a fault. */
function doneFirstRemedy(evidence: ApplicationEvidence, faults: readonly Disturbance[]): string {
  const commits = evidence.history.reads
    .flatMap((each) => each.commits)
    .sort((a, b) => a.request - b.request)
  if (commits.length === 0) return REMEDIES['done-first']
  const usual = `${REMEDIES['done-first']}; commit ${WITHOUT_AUTO_COMMIT}`
  const remedies = faults.map((fault) => {
    const commit = commits.findLast(({ atMs }) => atMs <= fault.fromMs)
    return partitionsRemedy(evidence, commit, fault, usual)
  })
  return remedies.find(Boolean) ?? usual
}
