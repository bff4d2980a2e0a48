// The values of the doubling back-off.
import t from 'tap'
import { exponentialBackoffMs } from './backoff.ts'

t.test('a back-off doubles up to its maximum, after any number of failures', async (t) => {
  const pauses = [0, 1, 2, 3, 4, 5000].map((doublings) =>
    exponentialBackoffMs(100, doublings, 1000),
  )
  t.same(pauses, [100, 200, 400, 800, 1000, 1000])
  t.equal(exponentialBackoffMs(1, 20), 1_048_576, 'without a maximum')
  t.equal(exponentialBackoffMs(0, 5000, 1000), 0)
})
