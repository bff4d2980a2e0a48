// Records that were fetched and committed without any attempt at their output, in a run that states no expectation.

import type { ApplicationEvidence } from '../facts/evidence.ts'
import { exposureOf } from '../facts/exposure.ts'
import { labelsOf, namesOf } from '../facts/story.ts'
import { explainMissing } from './explain-output.ts'
import type { Check, Found } from './finding.ts'
import type { RecordHop } from './ledger/ledger.ts'
import { inputsWithoutOutput, ledgerOf } from './ledger/ledger.ts'

export const committedUnhandled: Check = {
  name: 'committed-unhandled',
  promise: 'commits pass no record that was not handled',
  breach: 'a commit passes records that were not handled',
  applies: (evidence) =>
    (evidence.isInferred &&
      evidence.history.counts.commits > 0 &&
      ledgerOf(evidence).records.length > 0 &&
      ledgerOf(evidence).records.every((hop) => inputsWithoutOutput(hop).length === 0)) ||
    undefined,
  find: (evidence) => ledgerOf(evidence).records.flatMap((hop) => explain(evidence, hop)),
}

function explain(evidence: ApplicationEvidence, { comparison, rows }: RecordHop): Found[] {
  const { expectation, targets } = comparison
  const unhandled = rows.flatMap((row) => (row.fate === 'undecided' && row.isUnhandled ? row : []))
  const lost = unhandled.map(({ input }) => input)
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
      summary: (some) =>
        `${some('record')} of ${expectation.from} committed without reaching ${targets.join(' or ')} (${namesOf(lost.flatMap(({ inputs }) => inputs))}); a filter would hardly have chosen just these`,
      ...{ count: lost.length, cause, to: targets, waited: unhandled[0]?.waited },
      inputs: labelsOf(lost.flatMap(({ inputs }) => inputs)),
      ...((cause === 'dropped' || cause === 'dropped-in-fault') && {
        remedy:
          'the offset was committed, and no send was tried; commit only records whose output is acknowledged, and look for records that are discarded at a rebalance or an error',
      }),
    },
  ]
}
