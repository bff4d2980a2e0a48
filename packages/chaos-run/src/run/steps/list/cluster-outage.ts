// Clients have their own code for the time in which no broker can be reached.
import { amidTraffic } from '../dangers.ts'
import { moment } from '../moments.ts'
import type { BatteryStep } from '../step.ts'

export const clusterOutage: BatteryStep = {
  name: 'cluster-outage',
  summary: 'All brokers are killed for 3 s.',
  needs: [],
  beginsAtFetch: true,
  usualSeconds: 8,
  danger: amidTraffic('all brokers were down'),
  moments: () => [
    moment('an outage of all brokers', 3, { kind: 'kill', target: { all: 'brokers' }, for: '3s' }),
  ],
}
