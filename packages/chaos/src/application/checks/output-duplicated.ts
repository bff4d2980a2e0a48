// Output that is there more often than its input.

import { type Comparison, compareAll, deliveriesOf, isToStore } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { counted } from '../facts/story.ts'
import { byCause, EXPLAINED_MAX, explainDuplicated } from './explain-output.ts'
import { explainRows } from './explain-stored.ts'
import { type ApplicationFinding, type Check, type Found, hasSent, isReported } from './finding.ts'

export const outputDuplicated: Check = {
  name: 'output-duplicated',
  promise: 'no output is doubled',
  applies: (evidence) =>
    deliveriesOf(evidence).some(({ delivery }) => delivery !== 'at-least-once')
      ? hasSent(evidence) || deliveriesOf(evidence).some(isToStore)
      : undefined,
  find: (evidence, known) =>
    compareAll(evidence).flatMap((each) => checkDuplicated(evidence, each, known)),
}

function checkDuplicated(
  evidence: ApplicationEvidence,
  comparison: Comparison,
  known: readonly ApplicationFinding[],
): Found[] {
  const { expectation, targets, duplicated } = comparison
  const { from, delivery } = expectation
  const isInferred = evidence.policy.infersExpectations
  const wentBack = known.some(
    ({ check, severity }) =>
      severity === 'violation' && (check === 'position-rewound' || check === 'commit-regressed'),
  )
  const explained = duplicated
    .slice(0, EXPLAINED_MAX)
    .map((match) =>
      (isToStore(expectation) ? explainRows : explainDuplicated)(evidence, comparison, match),
    )
    .filter(({ cause }) => cause !== 'retry' || !isReported(known, 'duplicated-by-retry', targets))
    .filter(
      ({ cause }) => !wentBack || (cause !== 'no-transaction' && cause !== 'no-revoke-commit'),
    )
  return byCause(explained, duplicated.length).map(({ cause, count, ...rest }): Found => {
    // Only an application that sends its offsets to the transaction has shown that it wants no duplicates.
    const isAllowed = isInferred && !['repeated-transaction', 'reset', 'new-group'].includes(cause)
    return {
      severity: isAllowed ? 'note' : 'violation',
      summary: `${counted(count, 'record')}${from === undefined ? '' : ` of ${from}`} reached ${targets.join(' or ')} more than once${isInferred ? '' : `, which expects ${delivery}`}`,
      count,
      ...rest,
    }
  })
}
