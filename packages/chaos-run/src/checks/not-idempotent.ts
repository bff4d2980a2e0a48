// A producer whose retries a broker cannot tell from new records.

import { deliveriesOf } from '../facts/compare.ts'
import { sendSteps } from '../facts/story.ts'
import { type Check, earliestOfEach, hasSent, riskSeverity } from './finding.ts'
import { idempotenceRemedy } from './remedies.ts'

export const notIdempotent: Check = {
  name: 'not-idempotent',
  promise: 'the producer is idempotent',
  breach: 'the producer is not idempotent',
  isQuick: true,
  applies: (evidence) =>
    evidence.history.sends.all.every((it) => it.isIdempotent) ? hasSent(evidence) : undefined,
  find: (evidence) => {
    // With acks=0 there is no error at which it could retry.
    const sends = evidence.history.sends.all.filter(
      ({ isIdempotent, acks }) => !isIdempotent && acks !== 0,
    )
    return earliestOfEach(sends, ({ topic }) => topic).map(([send]) => {
      const isForbidden = deliveriesOf(evidence, send.topic).some(
        ({ delivery, ordered }) => delivery === 'exactly-once' || ordered,
      )
      return {
        severity: isForbidden ? riskSeverity(evidence) : 'note',
        blame: 'application',
        summary: `records of ${send.topic} are sent without idempotence, so a retry can double or reorder them`,
        count: 0,
        story: sendSteps(send, 0),
        remedy: idempotenceRemedy(send),
      }
    })
  },
}
