// Output that was made from a record of an aborted transaction.

import { outputAttempts } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { sendSteps, storyOf } from '../facts/story.ts'
import { type Check, type Found, hasSent, named } from './finding.ts'
import type { RecordHop } from './ledger/ledger.ts'
import { ledgerOf } from './ledger/ledger.ts'

export const abortedDelivered: Check = {
  name: 'aborted-delivered',
  promise: 'aborted records have no output',
  breach: 'an aborted record has an output',
  applies: (evidence) =>
    ledgerOf(evidence).records.some(({ comparison }) => comparison.aborted.length > 0)
      ? hasSent(evidence)
      : undefined,
  find: (evidence) => ledgerOf(evidence).records.flatMap((each) => checkAborted(evidence, each)),
}

function checkAborted(
  { history }: ApplicationEvidence,
  { comparison, abortedWithOutput: delivered }: RecordHop,
): Found[] {
  const { expectation } = comparison
  const [match] = delivered
  const output = match?.outputs[0]
  if (match === undefined || output === undefined) return []
  const steps = outputAttempts(comparison, match).flatMap(({ send, index }) =>
    sendSteps(send, index),
  )
  return [
    {
      severity: 'violation',
      blame: 'application',
      summary: (some) => `${some('aborted record')} of ${expectation.from} reached ${output.topic}`,
      count: delivered.length,
      record: named(output),
      story: storyOf(
        steps,
        `its input was written to ${expectation.from} only in a transaction that was aborted`,
      ),
      remedy: history.protocol.uncommittedReads.has(expectation.from ?? '')
        ? 'the consumer reads uncommitted records; set isolation.level=read_committed'
        : 'the consumer fetches with read_committed, but its client hands out aborted records; upgrade the client',
    },
  ]
}
