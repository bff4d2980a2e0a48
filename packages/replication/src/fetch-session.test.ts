// Fetch sessions and delayed fetches on the leader's broker.
import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import { DelayedFetches, type FetchRead, isAnswered } from './delayed-fetch.ts'
import { context, keys, NOTHING, opened, request, want } from './fetch.test.kit.ts'
import type { FetchFinding } from './fetch-session.ts'
import { type FetchContext, FetchSessions } from './fetch-sessions.ts'
import { CONSUMER_ID } from './read-bounds.ts'

t.test('the session id and epoch open, continue, replace or close a session', async (t) => {
  const sessions = new FetchSessions(10)
  const first = opened(sessions.open(request([0, 0], [want(0), want(1)]), context()))
  t.equal(first.isIncremental, false)
  t.same(keys(first.targets), ['t-0', 't-1'])
  for (const target of first.targets) first.session.told(target, NOTHING)
  const id = sessions.close(first.session)
  t.not(id, 0)

  const second = opened(sessions.open(request([id, 1], [want(2)], [0]), context()))
  t.equal(second.isIncremental, true)
  t.same(keys(second.targets), ['t-2'], 'unchanged partitions are not read')
  t.equal(sessions.close(second.session), id)

  const outside = opened(sessions.open(request([0, -1], [want(5)]), context()))
  t.equal(sessions.close(outside.session), 0)
  t.equal(sessions.count, 1)

  t.match(sessions.open(request([id, 1], []), context()), {
    errorCode: errorCodes.INVALID_FETCH_SESSION_EPOCH,
  })
  t.match(sessions.open(request([id + 999, 1], []), context()), {
    errorCode: errorCodes.FETCH_SESSION_ID_NOT_FOUND,
  })
  t.match(sessions.open(request([id, 2], []), context({ apiVersion: 12 })), {
    errorCode: errorCodes.FETCH_SESSION_TOPIC_ID_ERROR,
  })

  const anew = opened(sessions.open(request([id, 0], [want(0)]), context()))
  t.not(sessions.close(anew.session), id)
  t.equal(sessions.count, 1, 'the request replaces the old session')
  const closed = opened(sessions.open(request([anew.session.id, -1], []), context()))
  t.equal(sessions.close(closed.session), 0)
  t.equal(sessions.count, 0)
})

t.test('a sessionless fetch ends when it is answered', async (t) => {
  const sessions = new FetchSessions(10)
  const { session } = opened(sessions.open(request([0, -1], [want(0)]), context()))
  t.equal(sessions.endedCount(new Set([session])), 0, 'its request is in flight')
  t.equal(sessions.endedCount(new Set()), 1)
  sessions.close(session)
  t.equal(sessions.endedCount(new Set()), 0)
})

t.test('a session without partitions is closed', async (t) => {
  const sessions = new FetchSessions(10)
  const { session } = opened(sessions.open(request([0, 0], [want(0)]), context()))
  const again = opened(sessions.open(request([session.id, 1], [], [0]), context()))
  t.equal(sessions.close(again.session), 0)
  t.equal(sessions.count, 0)
  t.equal(sessions.changed('t-0').length, 0, 'no session is notified')
})

t.test('a partition both fetched and forgotten is forgotten, as in Apache Kafka', async (t) => {
  const sessions = new FetchSessions(10)
  const { session } = opened(sessions.open(request([0, 0], [want(0), want(1)]), context()))
  const next = opened(sessions.open(request([session.id, 1], [want(0)], [0]), context()))
  t.same([...next.session.keys()], ['t-1'])
})

t.test('a fetch by topic name finds a recreated topic', async (t) => {
  let life = 1
  const keyOf = ({ topic }: { readonly topic?: string }, partition: number): string =>
    `${topic}@${life}-${partition}`
  const byName = context({
    apiVersion: 12,
    keyOf,
    targetOf: (of, want) => {
      return {
        key: keyOf(of, want.partition),
        topicId: of.topicId,
        topicName: of.topic ?? '',
        want,
      }
    },
  })
  const sessions = new FetchSessions(10)
  const { session, targets } = opened(sessions.open(request([0, 0], [want(0)]), byName))
  for (const target of targets) session.told(target, NOTHING)
  life = 2
  sessions.changed('t@1-0')
  const next = opened(sessions.open(request([session.id, 1], []), byName))
  t.same(keys(next.targets), ['t@2-0'])
  t.same(sessions.changed('t@2-0'), [session], 'the session is notified of the new topic')
  t.same(sessions.changed('t@1-0'), [])
  const last = opened(sessions.open(request([session.id, 2], [], [0]), byName))
  t.equal(last.session.size, 0, 'the new one can be forgotten')
})

t.test('session epochs wrap around after 2^31 - 1', async (t) => {
  const sessions = new FetchSessions(1)
  const { session } = opened(sessions.open(request([0, 0], [want(0)]), context()))
  t.equal(session.nextEpoch, 1)
  session.advance(0)
  t.equal(session.nextEpoch, 2)
})

t.test('incremental responses name only partitions that changed', async (t) => {
  const sessions = new FetchSessions(10)
  const { session, targets } = opened(sessions.open(request([0, 0], [want(0)]), context()))
  const [target] = targets
  if (target === undefined) throw new Error('one target')
  const told = (found: Partial<FetchFinding>) => session.told(target, { ...NOTHING, ...found })
  t.ok(told({}), 'the first response names it')
  t.notOk(told({}))
  t.ok(told({ highWatermark: 3 }))
  t.notOk(told({ highWatermark: 3 }))
  t.ok(told({ highWatermark: 3, logStartOffset: 1 }))
  t.equal(session.dueCount, 0)
  t.ok(told({ highWatermark: 3, logStartOffset: 1, sizeBytes: 10 }))
  t.equal(session.dueCount, 1, 'records are due until the client fetches past them')
  t.ok(told({ highWatermark: 3, logStartOffset: 1, preferredReadReplica: 2 }))
  t.ok(told({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER, highWatermark: -1 }))
  t.ok(told({ highWatermark: 3, logStartOffset: 1 }), 'everything is new after an error')
  t.ok(told({ errorCode: errorCodes.OFFSET_OUT_OF_RANGE, highWatermark: 3, logStartOffset: 1 }))
  t.ok(told({ highWatermark: 3, logStartOffset: 1 }), 'even if the error had the same offsets')
  t.ok(told({ divergingEpoch: { epoch: 1, endOffset: 2 } }))
})

t.test('a partition that has just returned records is read last', async (t) => {
  const sessions = new FetchSessions(10)
  const wants = [want(0), want(1), want(2)]
  const { session, targets } = opened(sessions.open(request([0, 0], wants), context()))
  const [first] = targets
  if (first === undefined) throw new Error('three targets')
  session.told(first, { ...NOTHING, sizeBytes: 5 })
  t.same(keys(session.due()), ['t-1', 't-2', 't-0'])
})

t.test('a partition that was left out for lack of space is read next', async (t) => {
  const sessions = new FetchSessions(10)
  const wants = [want(0), want(1), want(2)]
  const { session, targets } = opened(sessions.open(request([0, 0], wants), context()))
  const params = { minBytes: 10, maxBytes: 1000, deadline: 500 }
  const found = [{ sizeBytes: 5 }, { isWithheld: true }, {}].map((it) => ({ ...NOTHING, ...it }))
  const reads = targets.map((target, at) => ({ target, found: found[at] ?? NOTHING }))
  t.ok(isAnswered(session, reads, params, 0), 'waiting would not free any space')
  for (const { target, found } of reads) session.told(target, found)
  t.same(keys(session.due()), ['t-1', 't-0'])
})

t.test('a new fetch offset is due, whatever was found at the previous one', async (t) => {
  const sessions = new FetchSessions(10)
  const { session, targets } = opened(sessions.open(request([0, 0], [want(0, 5)]), context()))
  opened(sessions.open(request([session.id, 1], [want(0, 3)]), context()))
  for (const target of targets) session.told(target, NOTHING)
  t.same(
    session.due().map(({ want }) => want.fetchOffset),
    [3],
  )
})

t.test('a change during a read is not lost', async (t) => {
  const sessions = new FetchSessions(10)
  const { session, targets } = opened(sessions.open(request([0, 0], [want(0)]), context()))
  t.same(sessions.changed('t-0'), [session])
  for (const target of targets) session.told(target, NOTHING)
  t.equal(session.dueCount, 1)
  for (const target of session.due()) session.looked(target, NOTHING)
  t.equal(session.dueCount, 0)
  t.equal(sessions.changed('t-9').length, 0)
})

t.test('a late response to an earlier request does not hide a change', async (t) => {
  const news = { ...NOTHING, highWatermark: 5 }
  for (const order of ['earlier response first', 'later one waits', 'later response first']) {
    const sessions = new FetchSessions(10)
    const { session, targets } = opened(sessions.open(request([0, 0], [want(0)]), context()))
    for (const target of targets) session.told(target, NOTHING)
    const openNext = () => {
      sessions.changed('t-0')
      const [target] = opened(
        sessions.open(request([session.id, session.nextEpoch], []), context()),
      ).targets
      if (target === undefined) throw new Error('it has changed')
      return target
    }
    const earlier = openNext()
    const later = openNext()
    if (order === 'later one waits') session.looked(later, news)
    if (order === 'later response first') session.told(later, news)
    session.told(earlier, NOTHING)
    if (order === 'earlier response first') session.looked(later, news)
    t.same(keys(session.due()), ['t-0'], order)
  }
})

t.test('idle sessions, then old and small ones, are evicted for new ones', async (t) => {
  const open = (sessions: FetchSessions, size: number, overrides: Partial<FetchContext>) => {
    const wants = Array.from({ length: size }, (_, partition) => want(partition))
    const it = opened(sessions.open(request([0, 0], wants), context(overrides)))
    return sessions.close(it.session)
  }
  const sessions = new FetchSessions(2)
  const consumer = { replicaId: CONSUMER_ID }
  t.not(open(sessions, 1, consumer), 0)
  t.not(open(sessions, 5, consumer), 0)
  t.equal(open(sessions, 9, consumer), 0, 'recent sessions are not evicted')
  t.not(open(sessions, 2, { replicaId: 2 }), 0, 'a replica evicts the smallest consumer session')
  t.not(open(sessions, 2, { replicaId: 2 }), 0)
  t.equal(open(sessions, 9, { replicaId: 2 }), 0, 'recent replicas are not evicted')
  const later = { replicaId: CONSUMER_ID, now: 130_000 }
  t.not(open(sessions, 1, later), 0, 'a session idle for two minutes is evicted')
  t.equal(sessions.count, 2)
  t.equal(open(new FetchSessions(0), 1, consumer), 0)

  const busy = new FetchSessions(1)
  const old = open(busy, 3, consumer)
  opened(busy.open(request([old, 1], []), context({ now: 100_000, replicaId: CONSUMER_ID })))
  t.equal(open(busy, 2, later), 0, 'smaller than the old one')
  t.not(open(busy, 4, later), 0, 'larger than the old one')
})

t.test('a fetch waits until it has min bytes, an error, or a deadline', async (t) => {
  const sessions = new FetchSessions(10)
  const params = { minBytes: 10, maxBytes: 1000, deadline: 500 }
  const { session, targets } = opened(
    sessions.open(request([0, 0], [want(0, 0, 7), want(1, 0, 7)]), context()),
  )
  const [target, other] = targets
  if (target === undefined || other === undefined) throw new Error('two targets')
  const found = (finding: Partial<FetchFinding>): FetchRead[] => [
    { target, found: { ...NOTHING, highWatermark: 7, ...finding } },
    { target: other, found: { ...NOTHING, highWatermark: 7 } },
  ]
  t.ok(isAnswered(session, found({ sizeBytes: 10 }), params, 0))
  t.ok(isAnswered(session, found({ sizeBytes: 4 }), { ...params, maxBytes: 3 }, 0))
  t.ok(
    isAnswered(session, found({ sizeBytes: 4, endsSegment: true }), params, 0),
    'more records follow',
  )
  t.ok(isAnswered(session, found({ errorCode: 6 }), params, 0))
  t.ok(isAnswered(session, found({ divergingEpoch: { epoch: 0, endOffset: 3 } }), params, 0))
  t.ok(isAnswered(session, found({ preferredReadReplica: 3 }), params, 0))
  t.notOk(
    isAnswered(session, found({ highWatermark: 8 }), params, 0),
    'sent along with the next records',
  )
  t.ok(isAnswered(session, found({}), params, 500), 'the deadline has passed')
  for (const it of targets) session.told(it, { ...NOTHING, highWatermark: 7 })
  sessions.changed('t-0')
  t.same(keys(session.due()), ['t-0'])
  t.notOk(isAnswered(session, found({ sizeBytes: 9 }), params, 0))
  t.equal(session.dueCount, 1, 'too little for a response, but still due')
  t.notOk(isAnswered(session, found({}), params, 0))
  t.equal(session.dueCount, 0)

  const none = opened(sessions.open(request([0, -1], []), context()))
  t.ok(isAnswered(none.session, [], params, 0), 'no partitions')
})

t.test('a backlog does not wait for bytes that its limit leaves out', async (t) => {
  const answers = (replicaId: number, partitionMaxBytes: number, isAtLimit: boolean) => {
    const asked = request([0, 0], [{ ...want(0), partitionMaxBytes }])
    const { session, targets } = opened(
      new FetchSessions(10).open(asked, { ...context(), replicaId }),
    )
    const found = { ...NOTHING, sizeBytes: 151, isAtLimit }
    const reads = targets.map((target) => ({ target, found }))
    return isAnswered(session, reads, { minBytes: 200, maxBytes: 1000, deadline: 500 }, 0)
  }
  t.ok(answers(2, 0, true), 'a follower that is behind')
  t.notOk(answers(2, 0, false), 'a follower that gets everything')
  t.ok(answers(-1, 200, true), 'a consumer whose limit is enough')
  t.notOk(answers(-1, 199, true), 'other partitions may add to it, as in Kafka')
  t.notOk(answers(-1, 200, false))
})

t.test('a delayed fetch is released by a change or by its deadline', async (t) => {
  const sessions = new FetchSessions(10)
  const delayed = new DelayedFetches<string>()
  const { session: anna } = opened(sessions.open(request([0, 0], [want(0)]), context()))
  const { session: bert } = opened(sessions.open(request([0, -1], [want(0), want(1)]), context()))
  delayed.delay(anna, 'anna', 100)
  delayed.delay(bert, 'bert', 50)
  t.equal(delayed.firstDeadline, 50)
  t.throws(() => delayed.delay(anna, 'anna', 100))
  t.same(delayed.changed(sessions.changed('t-1')), ['bert'])
  t.same(delayed.changed(sessions.changed('t-1')), [], 'no longer delayed')
  t.same(delayed.due(99), [])
  t.same(delayed.due(100), ['anna'])
  delayed.delay(anna, 'anna', 200)
  t.equal(delayed.take(anna), 'anna')
  t.equal(delayed.count, 0)
  t.equal(delayed.firstDeadline, Number.POSITIVE_INFINITY)
})

t.test(
  'a follower that asks for the same offset again is told the high watermark again',
  async (t) => {
    for (const [replicaId, isTold] of [
      [2, true],
      [CONSUMER_ID, false],
    ] as const) {
      const sessions = new FetchSessions(10)
      const found = { ...NOTHING, highWatermark: 5 }
      const ask = (session: [number, number], offset: number) => {
        const it = opened(
          sessions.open(request(session, [want(0, offset)]), context({ replicaId })),
        )
        const told = it.targets.map((target) => it.session.told(target, found))
        return { id: sessions.close(it.session), told }
      }
      const { id } = ask([0, 0], 5)
      t.same(ask([id, 1], 5).told, [isTold])
      t.same(ask([id, 2], 6).told, [false], 'a reader that moves on has taken the last response')
    }
  },
)
