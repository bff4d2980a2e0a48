// Finds a producer that does not recover from an aborted transaction.
import { amidTraffic } from '../dangers.ts'
import { moment, own } from '../moments.ts'
import { transacts } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const transactionTimeout: BatteryStep = {
  name: 'transaction-timeout',
  summary: 'A transaction expires while the application is paused.',
  needs: [transacts],
  danger: amidTraffic('a transaction expired'),
  moments: (subject) => [
    moment('a transaction that times out', 2, own(subject, 'expiry', { of: 'transactions' })),
  ],
}
