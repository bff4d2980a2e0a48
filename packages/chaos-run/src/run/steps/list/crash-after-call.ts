// Finds a gap between two writes for one input, and a batch that counts as done when its first record is.

import { KINDS_MAX } from '../../../facts/record-kinds.ts'
import { CALLS_MAX } from '../../inputs/single-inputs.ts'
import { atCall } from '../dangers.ts'
import { atEachCall, crash } from '../moments.ts'
import { calls, reads } from '../needs.ts'
import type { BatteryStep, Moment, Subject } from '../step.ts'

function halfDoneBatch(subject: Subject): Moment {
  const moment = crash(subject, 'call', 'a crash when a batch is half done')
  return { ...moment, input: { isFirstOfBatch: true } }
}

export const crashAfterCall: BatteryStep = {
  name: 'crash-after-call',
  summary:
    'A crash after each [call for one input](chaos-run.md#the-calls-for-an-input) in turn, and a crash when the first record of a batch is done.',
  needs: [calls],
  isQuick: true,
  usualSeconds: 9,
  patterns: ['batch'],
  danger: {
    ...atCall('a crash came between a call for an input and its response'),
    isPerInput: true,
  },
  moments: (subject) => [
    ...atEachCall(subject, (call) => crash(subject, 'call', `a crash after ${call}`)),
    ...(reads(subject) ? [] : [halfDoneBatch(subject)]),
  ],
  gaps: ({ roundTrips = 0, kinds = [] }) => [
    roundTrips > CALLS_MAX && {
      reason: `the application makes ${roundTrips} calls for one input`,
      gap: `the calls for an input after the first ${CALLS_MAX}`,
    },
    kinds.length > KINDS_MAX && {
      reason: `the feed has ${kinds.length} kinds of records`,
      gap: `the calls for the kinds of records after the first ${KINDS_MAX}`,
    },
  ],
}
