// The checks, in the order of the report.

import type { ApplicationEvidence } from '../facts/evidence.ts'
import type { Policy } from '../facts/policy.ts'
import { abortedDelivered } from './aborted-delivered.ts'
import { acknowledgedLost } from './acknowledged-lost.ts'
import { applicationFailed } from './application-failed.ts'
import { columnDiffers } from './column-differs.ts'
import { commandFailed } from './command-failed.ts'
import { commitRegressed } from './commit-regressed.ts'
import { commitsRefused } from './commits-refused.ts'
import { committedUnfetched } from './committed-unfetched.ts'
import { committedUnhandled } from './committed-unhandled.ts'
import { concurrentBatches } from './concurrent-batches.ts'
import { consumerLivelocked } from './consumer-livelocked.ts'
import { consumerStalled } from './consumer-stalled.ts'
import { duplicatedByRetry } from './duplicated-by-retry.ts'
import { eventRepeated } from './event-repeated.ts'
import type { ApplicationFinding, Check, HarnessResults } from './finding.ts'
import { worded } from './finding.ts'
import { handlerFailed } from './handler-failed.ts'
import { attributed } from './known-bugs.ts'
import { notIdempotent } from './not-idempotent.ts'
import { outputDiverted } from './output-diverted.ts'
import { outputDuplicated } from './output-duplicated.ts'
import { outputMissing } from './output-missing.ts'
import { outputReordered } from './output-reordered.ts'
import { outputRepeated } from './output-repeated.ts'
import { positionRewound } from './position-rewound.ts'
import { positionSkipped } from './position-skipped.ts'
import { readsUncommitted } from './reads-uncommitted.ts'
import { reorderedByRetry } from './reordered-by-retry.ts'
import { requestLost } from './request-lost.ts'
import { sendAbandoned } from './send-abandoned.ts'
import { sequenceReused } from './sequence-reused.ts'
import { totalWrong } from './total-wrong.ts'
import { versionRefused } from './version-refused.ts'
import { weakAcks } from './weak-acks.ts'

export const CHECKS: readonly Check[] = [
  applicationFailed,
  acknowledgedLost,
  duplicatedByRetry,
  reorderedByRetry,
  concurrentBatches,
  sendAbandoned,
  committedUnfetched,
  commitRegressed,
  positionSkipped,
  positionRewound,
  consumerStalled,
  consumerLivelocked,
  handlerFailed,
  outputMissing,
  outputDiverted,
  committedUnhandled,
  requestLost,
  abortedDelivered,
  outputDuplicated,
  outputRepeated,
  eventRepeated,
  outputReordered,
  totalWrong,
  columnDiffers,
  commandFailed,
  sequenceReused,
  commitsRefused,
  versionRefused,
  weakAcks,
  notIdempotent,
  readsUncommitted,
]

/** Those that a run has. */
export function checksOf(policy: Policy): readonly Check[] {
  return CHECKS.filter((check) => !policy.isQuick || check.isQuick)
}

/** The findings of these checks. */
export function findingsOf(
  evidence: ApplicationEvidence,
  harness: HarnessResults = {},
  checks: readonly Check[] = checksOf(evidence.policy),
): ApplicationFinding[] {
  const known: ApplicationFinding[] = []
  for (const { name: check, find } of checks)
    known.push(
      ...find(evidence, known, harness).map((each) => {
        const { severity } = attributed(evidence, { ...each, check })
        const isLowerBound = harness.isCutShort === true && severity === 'violation'
        return { check, ...each, summary: worded(each, isLowerBound) }
      }),
    )
  return known.map((each) => attributed(evidence, each))
}
