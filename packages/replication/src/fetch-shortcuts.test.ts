// The reads and responses that a fetch session saves: for a client that has caught up, and for a high watermark alone.
import t from 'tap'
import { context, keys, NOTHING, opened, request, want } from './fetch.test.kit.ts'
import type { FetchFinding, FetchTarget } from './fetch-session.ts'
import { FetchSessions } from './fetch-sessions.ts'
import { CONSUMER_ID } from './read-bounds.ts'

/** A session of one partition whose client was told `found`. */
function told(found: Partial<FetchFinding>, replicaId = 2) {
  const sessions = new FetchSessions(10)
  const fetch = opened(sessions.open(request([0, 0], [want(0)]), context({ replicaId })))
  const { session } = fetch
  const target = fetch.targets[0] as FetchTarget
  session.told(target, { ...NOTHING, ...found })
  sessions.close(session)
  const wants = (fields: object) => session.want({ ...target, want: { ...want(0), ...fields } })
  return { sessions, session, wants }
}

t.test('a client that has caught up in the same leader epoch needs no read', async (t) => {
  const last = { sizeBytes: 100, caughtUpOffset: 5, leaderEpoch: 1 }
  const isRead = (fields: object, replicaId?: number) =>
    told(last, replicaId).wants({ fetchOffset: 5, ...fields })
  t.equal(isRead({}), false)
  t.equal(isRead({ lastFetchedEpoch: -1 }), false)
  t.equal(isRead({ currentLeaderEpoch: -1 }, CONSUMER_ID), false)
  t.equal(isRead({ currentLeaderEpoch: -1 }), true, 'a follower states its epoch')
  t.equal(isRead({ currentLeaderEpoch: 0 }, CONSUMER_ID), true, 'it may be fenced')
  t.equal(isRead({ lastFetchedEpoch: 0 }), true, 'it may have diverged')
  t.equal(isRead({ fetchOffset: 4 }), true)
  t.equal(told({ ...last, sizeBytes: 0 }).wants({ fetchOffset: 5 }), true)
  const { session, wants } = told(last)
  session.changed('t-0')
  t.equal(wants({ fetchOffset: 5 }), true, 'there are new records')
})

t.test('a high watermark is postponed only if it is the only news', async (t) => {
  const isPostponed = (found: Partial<FetchFinding>, before: Partial<FetchFinding> = {}) => {
    const { session, wants } = told(before)
    wants({ fetchOffset: 3 })
    const [target] = session.due()
    return session.postponeFound(
      target as FetchTarget,
      { ...NOTHING, highWatermark: 3, ...found },
      7,
    )
  }
  t.equal(isPostponed({}), true)
  t.equal(isPostponed({ highWatermark: 0 }), false, 'it has not moved')
  t.equal(isPostponed({}, { errorCode: 6 }), false, 'the follower knows none')
  for (const more of [
    { logStartOffset: 1 },
    { sizeBytes: 1 },
    { isWithheld: true },
    { errorCode: 6 },
  ])
    t.equal(isPostponed(more), false, JSON.stringify(more))
})

t.test('a high watermark is not postponed twice, nor past a later change', async (t) => {
  const { sessions, session } = told({})
  const risen = { ...NOTHING, highWatermark: 3 }
  t.same(sessions.changed('t-0', 'highWatermark', 7), [])
  t.same([session.postponedSince, session.dueCount], [7, 0])
  session.endPostponement()
  const overdue = session.due()
  t.same(keys(overdue), ['t-0'])
  t.equal(session.postponeFound(overdue[0] as FetchTarget, risen, 8), false)

  const changed = told({})
  changed.wants({})
  const [target] = changed.session.due()
  changed.session.changed('t-0')
  t.equal(changed.session.postponeFound(target as FetchTarget, risen, 8), false)

  const consumer = told({}, CONSUMER_ID)
  t.equal(consumer.sessions.changed('t-0', 'highWatermark', 7).length, 1, 'a consumer is woken')
})

t.test('only a follower at the end of the log, in its epoch, waits for records', async (t) => {
  const { sessions } = told({})
  t.same(sessions.waitingAt('t-0', 0, 1), [want(0)])
  t.same([sessions.waitingAt('t-0', 1, 1), sessions.waitingAt('t-0', 0, 2)], [[], []])
  t.same(told({}, CONSUMER_ID).sessions.waitingAt('t-0', 0, 1), [])
})
