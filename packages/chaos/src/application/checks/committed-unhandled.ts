// Records that were fetched and committed without any attempt at their output, in a run that states no expectation.

import { type Comparison, compareAll, type Match } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { exposureOf } from '../facts/exposure.ts'
import { counted, namesOf } from '../facts/story.ts'
import { unhandledRecords } from '../facts/unhandled.ts'
import { explainMissing } from './explain-output.ts'
import type { Check, Found } from './finding.ts'
import { inputsWith, ledgerOf } from './ledger/ledger.ts'

export const committedUnhandled: Check = {
  name: 'committed-unhandled',
  promise: 'commits pass no record that was not handled',
  applies: (evidence) =>
    (evidence.policy.infersExpectations &&
      evidence.history.counts.commits > 0 &&
      compareAll(evidence).length > 0 &&
      compareAll(evidence).every(({ missing }) => missing.length === 0)) ||
    undefined,
  find: (evidence) =>
    ledgerOf(evidence).records.flatMap((hop) =>
      explain(evidence, hop.comparison, inputsWith(hop, 'undecided')),
    ),
}

function explain(
  evidence: ApplicationEvidence,
  comparison: Comparison,
  undecided: readonly Match[],
): Found[] {
  const { expectation, targets } = comparison
  if (undecided.length === 0) return []
  const unhandled = unhandledRecords(evidence, comparison)
  const lost = undecided.filter((match) => unhandled.has(match))
  const [first] = lost
  if (first === undefined) return []
  const exposure = exposureOf(evidence, comparison)
  const suspects = exposure.get(first) ?? []
  const { cause, ...told } = explainMissing(evidence, comparison, first, {
    suspects,
    divertedTo: undefined,
  })
  return [
    {
      ...told,
      severity: 'violation',
      blame: 'application',
      summary: `${counted(lost.length, 'record')} of ${expectation.from} committed without reaching ${targets.join(' or ')} (${namesOf(lost.flatMap(({ inputs }) => inputs))}); a filter would hardly have chosen just these`,
      count: lost.length,
      ...((cause === 'dropped' || cause === 'dropped-in-fault') && {
        remedy:
          'the offset was committed, and no send was tried; commit only records whose output is acknowledged, and look for records that are discarded at a rebalance or an error',
      }),
    },
  ]
}
