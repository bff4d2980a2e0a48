// The buckets of clients that come and go.
import t from 'tap'
import { ClientQuotas } from './client-quotas.ts'

t.test('a bucket is dropped when it is full again, and a debt is kept', async (t) => {
  const quotas = new ClientQuotas()
  const debtor = { perSecond: 1, bucket: 'debtor' }
  t.equal(quotas.use(debtor, 2001, 0, 1), 2_000_000)
  for (let second = 1; second <= 1000; second++)
    quotas.use({ perSecond: 1, bucket: `${second}` }, 1, second * 1000, 1)
  t.ok(quotas.bucketCount <= 64)
  t.equal(quotas.use(debtor, 0, 1_000_000, 1), 1_000_000)
})
