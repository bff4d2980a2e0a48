// The first step of the ledger: each input with its output. Only the files of this folder read it.

import { compareRequests, type HttpComparison, httpWorkloadsOf } from '../../facts/accepted.ts'
import { type Comparison, compare, deliveriesOf } from '../../facts/compare.ts'
import { type ApplicationEvidence, onceForEach } from '../../facts/evidence.ts'

/** Compares each expectation about topics. */
export const compareAll: (evidence: ApplicationEvidence) => readonly Comparison[] = onceForEach(
  (evidence) => deliveriesOf(evidence).map((each) => compare(evidence, each)),
)

/** One comparison for each output of each `http` workload. */
export const compareAccepted: (evidence: ApplicationEvidence) => readonly HttpComparison[] =
  onceForEach((evidence) =>
    httpWorkloadsOf(evidence.plan).flatMap((params, at) => {
      const further = (evidence.plan.requestOutputs ?? []).filter(({ workload }) => workload === at)
      return [params, ...further].map(({ to }) => compareRequests(evidence, { ...params, to }, at))
    }),
  )
