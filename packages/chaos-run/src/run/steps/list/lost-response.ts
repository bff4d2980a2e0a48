// Finds a retry that repeats a call which has had its effect.
import { atCall } from '../dangers.ts'
import { atEachCall, moment, own } from '../moments.ts'
import { calls } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const lostResponse: BatteryStep = {
  name: 'lost-response',
  summary: 'The response to each call for an input is lost in turn.',
  needs: [calls],
  isQuick: true,
  danger: atCall('the response to a call for an input was lost'),
  moments: (subject) =>
    atEachCall(subject, (call, skip) =>
      moment(`a lost response to ${call}`, 1, {
        ...own(subject, 'lose-service-response', { skip }),
        for: 500,
      }),
    ),
}
