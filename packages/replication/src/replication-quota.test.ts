// A rate holds over time for any sequence of sizes, and permits a burst.
import * as fc from 'fast-check'
import t from 'tap'
import { isThrottled, ReplicationQuota } from './replication-quota.ts'

t.test("a replica that honors the waits copies at the quota's rate", async () => {
  const sizes = fc.array(fc.integer({ min: 1, max: 5_000 }), { minLength: 200, maxLength: 300 })
  await fc.assert(
    fc.property(sizes, fc.integer({ min: 1_000, max: 20_000 }), (all, rate) => {
      const quota = new ReplicationQuota()
      let now = 0
      let copied = 0
      for (const size of all) {
        for (let wait = quota.waitMs(rate, now); wait > 0; wait = quota.waitMs(rate, now))
          now += wait
        quota.count(size, rate, now)
        copied += size
      }
      const allowed = rate * (now / 1_000 + 1) + 5_000
      return copied <= allowed + 1 && (now === 0 || copied >= (rate * now) / 1_000 - 5_000)
    }),
    { numRuns: 50 },
  )
})

t.test('a throttled replica is listed by partition and broker, or by a wildcard', async (t) => {
  t.equal(isThrottled([], 0, 1), false)
  t.equal(isThrottled(['*'], 0, 1), true)
  t.equal(isThrottled(['0:1', '1:2'], 0, 1), true)
  t.equal(isThrottled(['0:1', '1:2'], 0, 2), false)
})
