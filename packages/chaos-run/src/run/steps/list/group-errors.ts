// Finds a consumer that stops at an error of its group.

import { ERROR_STEPS } from '@actorlog/chaos/faults/application'
import { amidTraffic, isFromTopic } from '../dangers.ts'
import { errors, moment } from '../moments.ts'
import { commits } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const groupErrors: BatteryStep = {
  name: ERROR_STEPS.group,
  summary: 'The errors of joins, heartbeats and commits.',
  needs: [commits],
  usualSeconds: 50,
  danger: amidTraffic('a request of the group failed', isFromTopic),
  moments: () => [
    {
      ...moment('errors of the group', 1, errors('group'), errors('join')),
      exhausts: ['group', 'join', 'start'],
    },
  ],
}
