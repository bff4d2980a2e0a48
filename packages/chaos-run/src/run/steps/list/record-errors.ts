// Errors of the group wait, since a rebalance would deliver a record again whose send was given up.

import { ERROR_STEPS } from '@actorlog/chaos/faults/application'
import { amidTraffic } from '../dangers.ts'
import { errors, moment } from '../moments.ts'
import type { BatteryStep } from '../step.ts'

export const recordErrors: BatteryStep = {
  name: ERROR_STEPS.records,
  summary: 'The errors of sends, fetches and transactions.',
  needs: [],
  usualSeconds: 15,
  danger: amidTraffic('a send or a fetch failed'),
  moments: () => [
    { ...moment('errors of sends and fetches', 1, errors('records')), exhausts: ['records'] },
  ],
}
