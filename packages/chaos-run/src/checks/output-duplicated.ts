// Output that is there more often than its input.

import { deliveriesOf, isToStore, type Match } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { byCause, EXPLAINED_MAX, explainDuplicated, traceOf } from './explain-output.ts'
import { explainRows } from './explain-stored.ts'
import { type ApplicationFinding, type Check, type Found, hasSent, isReported } from './finding.ts'
import { attributed, withLibraryCause } from './known-bugs.ts'
import { inputsWith, ledgerOf, type RecordHop } from './ledger/ledger.ts'

export const outputDuplicated: Check = {
  name: 'output-duplicated',
  promise: 'no output is doubled',
  breach: 'an output is doubled',
  applies: (evidence) =>
    deliveriesOf(evidence).some(({ delivery }) => delivery !== 'at-least-once')
      ? hasSent(evidence) || deliveriesOf(evidence).some(isToStore)
      : undefined,
  // A store that has several rows for each record without any fault cannot be judged by their number.
  find: (evidence, known, { unjudgeable }) =>
    ledgerOf(evidence)
      .records.filter(({ comparison }) => !unjudgeable || !isToStore(comparison.expectation))
      .flatMap((each) => checkDuplicated(evidence, each, known)),
}

function checkDuplicated(
  evidence: ApplicationEvidence,
  hop: RecordHop,
  known: readonly ApplicationFinding[],
): Found[] {
  const { comparison } = hop
  const { expectation, targets } = comparison
  const duplicated = inputsWith(hop, 'doubled')
  const { from, delivery } = expectation
  const { isInferred } = evidence
  const rewinds = known.filter(
    ({ check, severity }) =>
      severity === 'violation' && (check === 'position-rewound' || check === 'commit-regressed'),
  )
  // A finding that fails the run may stand for all duplicates; one that is accepted only for its own.
  const isFailed = rewinds.some((each) => !attributed(evidence, each).isAccepted)
  const isRewound = ({ inputs }: Match): boolean => {
    const { fetches, commit } = traceOf(evidence, inputs.at(-1), [])
    return commit !== undefined && fetches.some(({ atMs }) => atMs > commit.atMs)
  }
  const explain = isToStore(expectation) ? explainRows : explainDuplicated
  const explained = duplicated.slice(0, EXPLAINED_MAX).flatMap((match) => {
    const told = explain(evidence, comparison, match)
    const isTold =
      told.cause === 'retry'
        ? isReported(known, 'duplicated-by-retry', targets)
        : (told.cause === 'no-transaction' || told.cause === 'no-revoke-commit') &&
          (isFailed || (rewinds.length > 0 && isRewound(match)))
    return isTold ? [] : withLibraryCause(evidence, 'output-duplicated', told)
  })
  return byCause(explained, duplicated.length).map(({ cause, count, ...rest }): Found => {
    // Only an application that sends its offsets to the transaction has shown that it wants no duplicates.
    const isAllowed =
      isInferred && !['repeated-transaction', 'reset', 'new-group', 'library'].includes(cause)
    return {
      severity: isAllowed ? 'note' : 'violation',
      summary: (some) =>
        `${some('record')}${from === undefined ? '' : ` of ${from}`} reached ${targets.join(' or ')} more than once${isInferred ? '' : `, which expects ${delivery}`}`,
      ...{ count, cause, to: targets },
      ...rest,
    }
  })
}
