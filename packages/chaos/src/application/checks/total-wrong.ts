// A total that does not fit its inputs.

import { inputTopics } from '../facts/backlog.ts'
import { compareAll } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf, failsCalls } from '../facts/exposure.ts'
import { isQuick } from '../facts/policy.ts'
import { commitStep, counted, storyOf } from '../facts/story.ts'
import { numberText, type TotalMismatch } from '../facts/totals.ts'
import { stepsOf, traceOf } from './explain-output.ts'
import { type Check, type Found, type HarnessResults, named } from './finding.ts'

const REMEDIES = {
  doubled:
    "an input that comes again is added again; store each input's id under a unique index in the same transaction as the update, and skip an input whose id is there",
  unfetched:
    'committed records were never fetched; without a committed offset, begin at the earliest one (auto.offset.reset=earliest, or fromBeginning), and commit and seek no further than the next record',
  swallowed:
    'the update failed, and the input counted as done all the same; do not swallow the error: repeat the update until it succeeds, and if processed ids are marked, write the mark in the same transaction',
  lost: 'the input counted as done before its update was committed; commit the offset, or answer the request, only after that, and if processed ids are marked, write the mark in the same transaction as the update',
}

export const totalWrong: Check = {
  name: 'total-wrong',
  promise: 'each total fits its inputs',
  applies: (_, { totals = [], measures = [], unjudgeable, isCutShort }) =>
    measures.length > 0 && !unjudgeable && !isCutShort && totals.length === 0,
  find: (evidence, _, { totals = [] }) =>
    totals.flatMap((each) => (each.type === 'unknown' ? [] : explain(evidence, each))),
  doubts: (evidence, harness) => [
    ...(harness.totals ?? []).flatMap((each) =>
      each.type === 'unknown' ? { reason: each.reason } : [],
    ),
    ...(evidence.policy.hasFile ? [] : untraced(evidence, harness)).map((topic) => ({
      reason: `delivery was not checked: the records of ${topic} do not change the total; if they are not meant to, name the feeds and the totals in a file`,
    })),
  ],
}

/** What the totals of a run that has passed leave open. */
export function uncheckedByTotals(
  evidence: ApplicationEvidence,
  harness: HarnessResults,
): string[] {
  const { unknownInputs = 0 } = harness
  const unknown = `whether a total has ${counted(unknownInputs, 'input')} that failed or went to a dead-letter topic; each may hide a lost or doubled input of the same amount`
  return [
    ...untraced(evidence, harness).map((it) => `what becomes of ${it}, which changes no total`),
    ...(unknownInputs > 0 ? [unknown] : []),
    ...(evidence.plan.totals && isQuick(evidence.policy) ? ['totals, which --quick ignores'] : []),
  ]
}

function untraced(evidence: ApplicationEvidence, { uncounted = [] }: HarnessResults): string[] {
  const traced = compareAll(evidence).map(({ expectation }) => expectation.from)
  return uncounted.filter((it) => inputTopics(evidence).has(it) && !traced.includes(it))
}

function explain(
  evidence: ApplicationEvidence,
  mismatch: Exclude<TotalMismatch, { type: 'unknown' }>,
): Found {
  const { total, type, measure, step, sinceMs, atMs, value, difference, input, unfetched } =
    mismatch
  const cause = unfetched > 0 ? 'unfetched' : undefined
  const faults = disturbancesOf(evidence.history).filter(
    (it) => it.fromMs >= sinceMs && it.fromMs <= atMs,
  )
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
    summary: `${total} is ${off} for ${measure}, so input was ${type === 'lost' ? 'lost' : 'added twice'}`,
    count: input ? 1 : 0,
    ...(step !== undefined && { step }),
    ...(input && { record: named(input) }),
    story: storyOf(
      story,
      `${total} is ${numberText(value)}, and not ${numberText(value - difference)}`,
      atMs,
    ),
    remedy:
      REMEDIES[type === 'lost' ? (cause ?? (faults.some(failsCalls) ? 'swallowed' : type)) : type],
  }
}
