// The first step of the ledger: each input with its output. Only the files of this folder read it.

import { compareRequests, type HttpComparison, httpWorkloadsOf } from '../../facts/accepted.ts'
import { type Comparison, comparisonsOf } from '../../facts/compare.ts'
import { type ApplicationEvidence, onceForEach } from '../../facts/evidence.ts'
import { type Places, placesOfRecords, placesOfRequests } from '../../roles/set-aside.ts'

/** `missing` lacks the inputs that are among dead letters. */
type Placed<Each extends Comparison | HttpComparison> = Each & Places<Each['missing'][number]>

/** Compares each expectation about topics. */
export const compareAll: (evidence: ApplicationEvidence) => readonly Placed<Comparison>[] =
  onceForEach((evidence) =>
    comparisonsOf(evidence).map((each) => ({
      ...each,
      ...placesOfRecords(evidence, each.expectation, each.missing),
    })),
  )

/** One comparison for each output of each `http` workload. */
export const compareAccepted: (evidence: ApplicationEvidence) => readonly Placed<HttpComparison>[] =
  onceForEach((evidence) =>
    httpWorkloadsOf(evidence.plan).flatMap((params, at) => {
      const further = (evidence.plan.requestOutputs ?? []).filter(({ workload }) => workload === at)
      return [params, ...further]
        .map(({ to }) => compareRequests(evidence, { ...params, to }, at))
        .map((each) => ({ ...each, ...placesOfRequests(evidence, each.missing) }))
    }),
  )
