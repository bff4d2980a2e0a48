// Finds a producer that fails after a long time without sends.
import { beforeWork } from '../dangers.ts'
import { moment } from '../moments.ts'
import { need, sends } from '../needs.ts'
import type { BatteryStep } from '../step.ts'

export const producerExpiry: BatteryStep = {
  name: 'producer-expiry',
  summary: 'The brokers forget an idle producer.',
  needs: [
    sends,
    need(
      ({ history }) => history.sends.all.some((it) => it.isIdempotent),
      'no producer is idempotent',
    ),
  ],
  danger: beforeWork(
    'inputs came after the producer had expired',
    ({ output }) => output === 'topic',
  ),
  moments: () => [
    moment('a producer that expires', 2, { kind: 'expiry', params: { of: 'producers' } }),
  ],
}
