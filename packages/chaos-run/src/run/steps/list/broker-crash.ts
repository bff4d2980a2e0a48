// Finds a client that does not follow a leader to another broker.
import { amidTraffic } from '../dangers.ts'
import { leaderOf, moment } from '../moments.ts'
import { inputOf, outputOf, reads, sends } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const brokerCrash: BatteryStep = {
  name: 'broker-crash',
  summary: 'The broker of a leader is killed for 4 s.',
  needs: [(subject) => reads(subject) && sends(subject)],
  beginsAtFetch: true,
  usualSeconds: 6,
  danger: amidTraffic('a broker was down'),
  moments(subject) {
    const place = inputOf(subject) ?? outputOf(subject)
    return place
      ? [moment('a crash of a broker', 4, { kind: 'kill', ...leaderOf(place), for: '4s' })]
      : []
  },
}
