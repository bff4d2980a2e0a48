// Derives expectations for a run without a file: where the keys of a fed topic appear in another, all of them should.
import type { DeliveryExpectation } from '../plan/application.ts'
import { compareAll, EXPLAINED_MAX } from './check-expectations.ts'
import { explainMissing } from './explain-output.ts'
import { feedsOf } from './feed.ts'
import type { ApplicationEvidence } from './finding.ts'

/** The evidence with the expectations that its traffic supports. */
export function withInferredExpectations(evidence: ApplicationEvidence): ApplicationEvidence {
  const { plan, history } = evidence
  const outputs = new Map(history.sends.all.map((send) => [send.topic, send.isTransactional]))
  const candidates = feedsOf(plan).flatMap(({ topic: from }) =>
    [...outputs]
      .filter(([to]) => to !== from)
      .map(([to, isTransactional]): DeliveryExpectation => {
        const delivery = isTransactional ? 'exactly-once' : 'at-least-once'
        return { from, to, by: 'key', delivery, ordered: false }
      }),
  )
  const expect = compareAll({ ...evidence, plan: { ...plan, expect: candidates } })
    .filter(({ matches, missing, duplicated, expectation }) => {
      if (2 * (missing.length + duplicated.length) >= matches.length) return false
      // A record that was dropped for no visible reason means that the application filters.
      return missing
        .slice(0, EXPLAINED_MAX)
        .every((match) => explainMissing(evidence, match, expectation.to).cause !== 'unknown')
    })
    .map(({ expectation }) => expectation)
  return { ...evidence, plan: { ...plan, expect }, isInferred: true }
}
