// Finds a consumer that goes on with a partition which it has lost.
import { amidTraffic } from '../dangers.ts'
import { moment, own } from '../moments.ts'
import type { BatteryStep } from '../step.ts'

export const rebalance: BatteryStep = {
  name: 'rebalance',
  summary: 'The application is paused for 2 s, while a member joins and leaves its group.',
  needs: [],
  usualSeconds: 6,
  danger: amidTraffic('the application was paused'),
  moments(subject) {
    const storm = { ...own(subject, 'rebalance-storm', { gapMs: 10_000 }), for: 1_000 }
    const pause = own(subject, 'pause-client', { ms: 2_000 })
    return [moment('a pause', 3, pause, ...(subject.history.groups.size > 0 ? [storm] : []))]
  },
  // Alone, this step could be taken for a test of two instances that work on the same record.
  gaps: ({ instances = 1, history }, { step }) => [
    step !== undefined &&
      instances > 1 &&
      history.groups.size > 0 && {
        reason: 'the pause ends before another instance takes over',
        gap: 'a takeover from a paused instance; --step takeover tries that',
      },
  ],
}
