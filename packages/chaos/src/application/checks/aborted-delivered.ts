// Output that was made from a record of an aborted transaction.

import { type Comparison, compareAll, outputAttempts } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { counted, sendSteps, storyOf } from '../facts/story.ts'
import { type Check, type Found, hasSent, named } from './finding.ts'

export const abortedDelivered: Check = {
  name: 'aborted-delivered',
  promise: 'aborted records have no output',
  applies: (evidence) =>
    compareAll(evidence).some(({ aborted }) => aborted.length > 0) ? hasSent(evidence) : undefined,
  find: (evidence) => compareAll(evidence).flatMap((each) => checkAborted(evidence, each)),
}

function checkAborted({ history }: ApplicationEvidence, comparison: Comparison): Found[] {
  const { aborted, expectation } = comparison
  const delivered = aborted.filter(({ outputs }) => outputs.length > 0)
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
      summary: `${counted(delivered.length, 'aborted record')} of ${expectation.from} reached ${output.topic}`,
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
