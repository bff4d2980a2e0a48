// Finds input that counts as done before its call is made.
import { isAmidWork, isUsual } from '../dangers.ts'
import { atEachCall, crash } from '../moments.ts'
import { calls } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const crashBeforeCall: BatteryStep = {
  name: 'crash-before-call',
  summary:
    'A crash while the calls to a service are held back. The first call is held alone for a while, so that later records can finish.',
  needs: [calls],
  repeatsAlone: true,
  isQuick: true,
  patterns: ['batch', 'key'],
  danger: {
    text: 'a crash came while a call for an input was held back',
    isPerInput: true,
    appliesTo: isUsual,
    isMet: isAmidWork,
  },
  // In a battery, the crash meets any of an input's calls. The command that repeats a finding must meet that call too.
  moments: (subject, { step }) => [
    crash(subject, 'held-call'),
    ...(step ? atEachCall(subject, (call) => crash(subject, 'call', `a crash after ${call}`)) : []),
  ],
}
