// A total that does not fit its inputs.

import type { ApplicationEvidence } from '../facts/evidence.ts'
import { disturbancesOf, failsCalls } from '../facts/exposure.ts'
import { commitStep, storyOf } from '../facts/story.ts'
import { numberText, type TotalMismatch } from '../facts/totals.ts'
import { stepsOf, traceOf } from './explain-output.ts'
import { type Check, type Found, named } from './finding.ts'

const REMEDIES = {
  doubled:
    "an input that comes again is added again; store each input's id under a unique index in the same transaction as the update, and skip an input whose id is there",
  swallowed:
    'the update failed, and the input counted as done all the same; do not swallow the error: repeat the update until it succeeds, and if processed ids are marked, write the mark in the same transaction',
  lost: 'the input counted as done before its update was committed; commit the offset, or answer the request, only after that, and if processed ids are marked, write the mark in the same transaction as the update',
}

export const totalWrong: Check = {
  name: 'total-wrong',
  promise: 'each total fits its inputs',
  applies: ({ plan }, { totals = [], unjudgeable }) =>
    plan.totals && !unjudgeable && totals.length === 0,
  find: (evidence, _, { totals = [] }) =>
    totals.flatMap((each) => (each.type === 'unknown' ? [] : explain(evidence, each))),
  doubts: (_, { totals = [] }) =>
    totals.flatMap((each) => (each.type === 'unknown' ? { reason: each.reason } : [])),
}

function explain(
  evidence: ApplicationEvidence,
  mismatch: Exclude<TotalMismatch, { type: 'unknown' }>,
): Found {
  const { total, type, measure, step, sinceMs, atMs, value, difference, input } = mismatch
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
    remedy: REMEDIES[type === 'lost' && faults.some(failsCalls) ? 'swallowed' : type],
  }
}
