// The broker comes back without the group, as in a rolling restart, and answers NOT_COORDINATOR.
import { amidTraffic, isFromTopic } from '../dangers.ts'
import { moment } from '../moments.ts'
import { joins } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const coordinatorRestart: BatteryStep = {
  name: 'coordinator-restart',
  summary: "The group's coordinator restarts.",
  needs: [joins],
  beginsAtFetch: true,
  danger: amidTraffic('the coordinator was down', isFromTopic),
  moments({ history }) {
    const [group = ''] = history.groups
    const stop = { kind: 'stop', target: { coordinatorOf: { group } }, for: '2s' } as const
    return [moment('a restart of the coordinator', 2, stop)]
  },
}
