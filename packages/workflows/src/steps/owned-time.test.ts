// How long a commit vouches for its owner.
import t from 'tap'
import { ownedMs } from './owned-time.ts'

t.test('a commit vouches for longer on a slow link, up to half of the session', async (t) => {
  t.same(
    [0, 1200, 4000].map((commitMs) => ownedMs(commitMs, 10_000)),
    [1000, 3400, 5000],
  )
})

t.test('it does not vouch beyond the session that the last heartbeat has begun', async (t) => {
  // Heartbeats are 4 s apart, so the session may end 2 s after the commit has begun.
  t.equal(ownedMs(3000, 6000), 2000)
  t.equal(ownedMs(8000, 10_000), 1000)
})
