// Finds a client that does not survive an error at its start.

import { ERROR_STEPS } from '@actorlog/chaos/faults/application'
import { beforeWork } from '../dangers.ts'
import { errors, moment, own } from '../moments.ts'
import { commits } from '../needs.ts'
import { type BatteryStep, hasStep } from '../step.ts'

export const startErrors: BatteryStep = {
  name: ERROR_STEPS.start,
  summary: 'The [errors](chaos-run.md#errors-of-requests) of the requests of a start.',
  needs: [],
  usualSeconds: 10,
  danger: beforeWork('inputs came after a start with errors'),
  moments: (subject, setting) => [
    {
      ...moment('a start with errors', 1, errors('start'), own(subject, 'deployment')),
      // The restarts that the errors of a group need bring the remaining ones about too.
      exhausts:
        commits(subject) === undefined && hasStep(setting, ERROR_STEPS.group) ? [] : ['start'],
    },
  ],
}
