// Records that count as written before a follower has them.

import { allowsLoss } from '../facts/compare.ts'
import type { ApplicationEvidence } from '../facts/evidence.ts'
import { weakSends } from '../facts/fault-purpose.ts'
import { sendSteps } from '../facts/story.ts'
import type { Send } from '../tap/sends.ts'
import { type Check, earliestOfEach, hasSent, riskSeverity } from './finding.ts'
import { SET_ACKS } from './remedies.ts'

export const weakAcks: Check = {
  name: 'weak-acks',
  promise: 'records are sent with acks=all',
  breach: 'records are sent with acks=0 or acks=1',
  isQuick: true,
  // Where the scenario allows other acks, nothing is found, and yet the promise would not be true.
  applies: (evidence) =>
    evidence.history.sends.all.every(({ acks }) => acks === -1) ? hasSent(evidence) : undefined,
  find: (evidence) =>
    earliestOfEach(riskySends(evidence), ({ topic, acks }) => `${acks} ${topic}`).map(([send]) => ({
      severity: riskSeverity(evidence),
      blame: 'application',
      summary: `records of ${send.topic} are sent with acks=${send.acks}, and are lost if their leader fails before a follower has them`,
      count: 0,
      story: sendSteps(send, 0),
      remedy: SET_ACKS,
    })),
}

/** Those to topics for which the scenario does not allow losses. */
export function riskySends(evidence: ApplicationEvidence): readonly Send[] {
  const sends = weakSends(evidence.history)
  const topics = [...new Set(sends.map(({ topic }) => topic))].filter(
    (topic) => !allowsLoss(evidence, topic),
  )
  return sends.filter(({ topic }) => topics.includes(topic))
}
