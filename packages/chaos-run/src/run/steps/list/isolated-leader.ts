// Finds sends that count as stored while only their leader has them.

import { weakSends } from '../../../facts/fault-purpose.ts'
import { amidTraffic } from '../dangers.ts'
import { leaderOf, moment } from '../moments.ts'
import { isReplicated, need, outputOf, sends } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const isolatedLeader: BatteryStep = {
  name: 'isolated-leader',
  summary:
    'A leader is cut off from the other brokers. With `acks` below `all`, the battery begins with this step. Only then is it a quick step.',
  needs: [sends, need((it) => isReplicated(it, outputOf(it)), 'its topics have one replica')],
  isQuick: true,
  usualSeconds: 8,
  danger: amidTraffic('a leader was cut off', ({ output }) => output === 'topic'),
  moments(subject, { subjects, part }) {
    const isolate = { kind: 'isolate-leader', params: { from: 'peers' } }
    // With acks below all, the requests show that it will find something.
    if (subjects.some(({ history }) => weakSends(history).length > 0))
      return [{ ...moment('an isolated leader', 8, { ...isolate, for: '8s' }), place: 'first' }]
    const output = outputOf(subject)
    return output && part?.battery !== 'quick'
      ? [moment('an isolated leader', 6, { ...isolate, ...leaderOf(output), for: '6s' })]
      : []
  },
}
