// The runs and the bounds of the history, from events as brokers report them.
import type { ClientEvent } from '@actorlog/actors'
import t from 'tap'
import { Recorder } from './recorder.ts'

const PLACE = { topic: 'orders', topicId: 'id', partition: 0 }

function recording() {
  const recorder = new Recorder({ ignoredClients: [], hasRunTotals: true }, 0, () => {})
  const apply = (at: number, type: string, fields: object): void =>
    recorder.apply(
      { at, lastAt: at, type, connection: 1, client: 'shop', ...fields } as ClientEvent,
      1,
    )
  return {
    recorder,
    apply,
    write: (at: number, from: number, fields = {}) =>
      apply(at, 'wrote', { from, to: from + 1, records: 1, errorCode: 0, ...PLACE, ...fields }),
    commit: (at: number, offset: number) =>
      apply(at, 'committed', {
        group: 'billing',
        memberId: '',
        firstOffset: offset,
        offset,
        ...PLACE,
      }),
  }
}

t.test('a pause ends all runs, so no commit stands before the write of its record', async (t) => {
  const { recorder, write, commit } = recording()
  write(0, 0)
  write(10, 1)
  commit(1_000, 2)
  write(2_500, 2)
  commit(2_600, 3)
  t.match(recorder.history('run').events, [
    { kind: 'written', firstOffset: 0, lastOffset: 1, lastTimestamp: 10 },
    { kind: 'committed', offset: 2 },
    { kind: 'written', firstOffset: 2 },
    { kind: 'committed', offset: 3 },
  ])
})

t.test('committed transactions are one run, and an open transaction stands apart', async (t) => {
  const { recorder, write } = recording()
  const end = {
    transactionalId: 'checkout',
    isCommitted: true,
    cause: 'request',
    timeoutMs: 1,
  } as const
  for (const at of [0, 2, 4, 6]) {
    write(at, at, { transactionalId: 'checkout' })
    if (at < 6) recorder.apply({ type: 'transactionEnded', at: at + 1, lastAt: at + 1, ...end }, 1)
  }
  t.match(recorder.history('run').events, [
    { kind: 'written', firstOffset: 0, lastOffset: 4, records: 3 },
    { kind: 'transaction-ended', times: 3 },
    { kind: 'written', firstOffset: 6, records: 1 },
  ])
})

t.test('a consumer that leaves and joins again on its connection keeps its number', async (t) => {
  const { recorder, apply } = recording()
  for (const [at, connection] of [1, 1, 2].entries()) {
    const member = { connection, group: 'billing', memberId: `m${at}`, instanceId: null }
    apply(at, 'asked', { connection, api: 'ConsumerGroupHeartbeat' })
    apply(at, 'joining', { ...member, protocol: 'consumer' })
    apply(at, 'left', member)
  }
  t.same(
    recorder.history('run').events.map((it) => it.member),
    [1, 1, 2],
  )
})

t.test(
  'with 20,000 clients the history drops events and says so, and the totals stay whole',
  async (t) => {
    const { recorder, write } = recording()
    const writeAll = (from: number, to: number) => {
      for (let at = from; at < to; at++) write(at, at, { connection: at, client: `client-${at}` })
    }
    writeAll(0, 20_000)
    t.match(recorder.history('run'), { events: { length: 10_000 }, dropped: 10_000 })
    t.has(recorder.activity('run', 0), { gap: undefined, records: 20_000 })
    writeAll(20_000, 30_001)
    t.match(recorder.activity('run', 0), { gap: 'limit', writings: { length: 30_000 } })
    recorder.mark(0)
    t.same(recorder.history('mark'), { startedAt: 0, events: [], dropped: 0 })
  },
)

t.test('a static member that has left for a while keeps its name for its removal', async (t) => {
  const { recorder, apply } = recording()
  const member = { group: 'billing', memberId: 'm', instanceId: 'pod-1' }
  apply(0, 'asked', { api: 'ConsumerGroupHeartbeat' })
  for (const at of [1, 2]) {
    apply(at, 'joining', { ...member, protocol: 'consumer' })
    apply(at, 'left', { ...member, isTemporary: true })
  }
  apply(3, 'disconnected', { by: 'client' })
  recorder.apply(
    { type: 'memberRemoved', at: 4, lastAt: 4, ...member, cause: 'session-timeout' },
    1,
  )
  const left = { kind: 'left', isTemporary: true }
  t.match(recorder.history('run').events, [left, left, { kind: 'removed', client: 'shop' }])
})

t.test("a short rebalance keeps the member's reason to join again", async (t) => {
  const { recorder, apply } = recording()
  const member = { group: 'billing', memberId: 'm', instanceId: null }
  for (const [at, reason] of ['it has started', 'its topics have changed'].entries()) {
    apply(at, 'joining', { ...member, protocol: 'classic', reason })
    apply(at, 'joinAnswered', { ...member, newMemberId: 'm', errorCode: 0 })
    apply(at, 'assigned', { ...member, assignment: [] })
  }
  t.same(
    recorder.history('run').events.map((it) => [it.kind, 'reason' in it && it.reason]),
    [
      ['joined', false],
      ['assigned', 'its topics have changed'],
    ],
  )
})

t.test('a run of commits makes no repeat of a response from before its end', async (t) => {
  const { recorder, apply } = recording()
  const place = { ...PLACE, group: 'billing' }
  apply(0, 'lookedUp', { ...place, offset: 0 })
  apply(1, 'positioned', { ...PLACE, offset: 0 })
  apply(1, 'sent', { ...PLACE, from: 0, to: 9 })
  apply(2, 'committed', { ...place, memberId: '', firstOffset: 3, offset: 9, lastAt: 5 })
  apply(3, 'positioned', { ...PLACE, offset: 3 })
  apply(3, 'sent', { ...PLACE, from: 3, to: 9 })
  t.has(recorder.history('run').events.at(-1), {
    group: 'billing',
    isAgain: false,
    isRefetch: true,
  })
})

for (const [protocol, refetches] of [
  ['classic', 1],
  ['consumer', 0],
  ['streams', 0],
] as const)
  t.test(`the first unmoved Fetch of a ${protocol} member has ${refetches} lines`, async (t) => {
    const { recorder, apply } = recording()
    const member = { group: 'billing', memberId: 'm', instanceId: null }
    apply(0, 'joining', { ...member, protocol })
    apply(0, 'joinAnswered', { ...member, newMemberId: 'm', errorCode: 0 })
    apply(0, 'assigned', { ...member, assignment: [{ topic: 'orders', partitions: [0] }] })
    apply(0, 'lookedUp', { ...PLACE, group: 'billing', offset: 0 })
    for (const at of [1, 2]) {
      apply(at, 'positioned', { ...PLACE, offset: 0, isUnmoved: at === 2 })
      apply(at, 'sent', { ...PLACE, from: 0, to: 9 })
    }
    const { events } = recorder.history('run')
    t.equal(events.filter((it) => 'isRefetch' in it && it.isRefetch).length, refetches)
  })

t.test('like lookups are one event until a pause, and a mark forgets a Fetch', async (t) => {
  const { recorder, apply } = recording()
  const lookUp = (at: number, partition: number, offset: number) =>
    apply(at, 'lookedUp', { ...PLACE, partition, query: 'end', offset })
  const answers = (span: 'run' | 'mark') =>
    recorder.history(span).events.map((it) => 'offsets' in it && it.offsets.map(Object.values))
  lookUp(0, 1, 0)
  lookUp(1, 0, 3)
  lookUp(2, 0, 4)
  lookUp(5_000, 0, 5)
  t.same(answers('run').map(String), ['0,3,4,1,0', '0,5'], 'with the first and the last answer')
  apply(5_001, 'polled', { ...PLACE, highWatermark: 5, heldBackAt: -1 })
  t.same(answers('run'), [])
  recorder.mark(6_000)
  lookUp(6_001, 0, 6)
  t.same(answers('mark').map(String), ['0,6'])
  const assignment = [{ topic: 'orders', partitions: [0] }]
  apply(6_002, 'assigned', { group: 'billing', memberId: 'm', assignment })
  t.same(answers('mark'), [], 'a member is about to fetch')
})

t.test('a consumer from before the mark is known to have named a topic', async (t) => {
  const { recorder, apply } = recording()
  apply(0, 'positioned', { ...PLACE, offset: 0 })
  recorder.mark(1)
  apply(2, 'askedForTopics', { topics: ['invoices'] })
  t.hasStrict(recorder.activity('mark', 3), { topicAskers: ['shop'] })
})

t.test('every lookup of a monitor is shown or counted', async (t) => {
  const { recorder, apply } = recording()
  const lookUp = (round: number) =>
    apply(round * 5_000, 'lookedUp', { ...PLACE, query: 'end', offset: round })
  for (let round = 0; round < 35_000; round++) lookUp(round)
  recorder.mark(35_000 * 5_000)
  lookUp(35_000)
  t.match(recorder.history('run'), { events: { length: 1_000 }, dropped: 34_001 })
  t.match(recorder.history('mark'), { events: { length: 1 }, dropped: 0 })
})

t.test('a share group whose stored start is deleted begins at the start of the log', async (t) => {
  const { recorder, apply } = recording()
  const member = { ...PLACE, group: 'workers', memberId: 'm' }
  apply(0, 'recordsDeleted', { ...PLACE, to: 5 })
  apply(1, 'sharePolled', member)
  recorder.apply(
    { type: 'shareStarted', at: 2, lastAt: 2, ...member, offset: 2, origin: 'commit' },
    1,
  )
  t.hasStrict(recorder.history('run').events.at(-1), { offset: 5, origin: undefined })
})

t.test('a member that joins a share group at work resumes nothing', async (t) => {
  const { recorder, apply } = recording()
  const start = (at: number, memberId: string, offset: number) => {
    const member = { ...PLACE, group: 'workers', memberId }
    const sender = { ...member, client: memberId, connection: at }
    apply(at, 'joining', { ...sender, protocol: 'share', instanceId: null })
    apply(at, 'sharePolled', sender)
    recorder.apply({ type: 'shareStarted', at, lastAt: at, ...member, offset, origin: 'commit' }, 1)
  }
  start(1, 'a', 2)
  start(2, 'b', 3)
  for (const memberId of ['a', 'b'])
    apply(3, 'left', { group: 'workers', memberId, instanceId: null })
  start(4, 'c', 5)
  t.same(
    recorder.history('run').events.flatMap((it) => (it.kind === 'positioned' ? it.client : [])),
    ['a', 'c'],
  )
})

t.test(
  'a share consumer keeps its name after it has left, and a new leader is no new start',
  async (t) => {
    const { recorder, apply } = recording()
    const member = { ...PLACE, group: 'workers', memberId: 'm' }
    const report = (at: number, fields: object) =>
      recorder.apply({ at, lastAt: at, ...member, ...fields } as ClientEvent, 1)
    const end = { type: 'deliveryEnded', from: 3, to: 4, records: 1, outcome: 'lock-expired' }
    apply(0, 'joining', { ...member, protocol: 'share', instanceId: null })
    apply(1, 'sharePolled', member)
    report(2, { type: 'shareStarted', offset: 3, origin: 'end' })
    report(3, { type: 'shareStarted', offset: 3, origin: 'commit' })
    apply(4, 'left', { ...member, instanceId: null })
    report(5, end)
    report(6, end)
    t.match(recorder.history('run').events, {
      length: 3,
      0: { kind: 'positioned', client: 'shop', group: 'workers', offset: 3, origin: 'end' },
      2: { kind: 'unacknowledged', client: 'shop', cause: 'lock-expired', records: 1, times: 2 },
    })
  },
)

t.test('a change of a topic is no later than the response that confirms it', async (t) => {
  const { recorder, apply } = recording()
  const change = (at: number, order: string, partitionsBefore: number, partitions: number) => {
    apply(at, 'topicOrdered', { topic: 'orders', order, isConfirmed: false })
    apply(at + 10, 'topicOrdered', { topic: 'orders', order, isConfirmed: true })
    const times = { at: at + 90, lastAt: at + 90 }
    recorder.apply({ type: 'topicChanged', ...PLACE, partitionsBefore, partitions, ...times }, 1)
  }
  change(100, 'create', 0, 1)
  change(200, 'add-partitions', 1, 2)
  change(300, 'delete', 2, 0)
  t.same(
    recorder
      .history('run', 400)
      .events.map((it) => `${it.kind} ${it.timestamp}-${it.lastTimestamp}`),
    ['topic-created 110-110', 'partitions-added 210-210', 'topic-deleted 310-310'],
  )
})

t.test('connections that were closed for different versions are counted apart', async (t) => {
  const { recorder } = recording()
  const closing = {
    kind: 'connection-closed',
    client: 'shop',
    fault: 'unsupported_version',
  } as const
  for (const reason of ['Fetch 0', 'Fetch 0', 'Produce 0']) recorder.tell({ ...closing, reason }, 1)
  t.match(recorder.history('run').events, [
    { reason: 'Fetch 0', times: 2 },
    { reason: 'Produce 0' },
  ])
  t.match(recorder.activity('run', 2)?.closings, [
    { reason: 'Fetch 0', times: 2 },
    { reason: 'Produce 0', times: 1 },
  ])
})

t.test("a deletion does not precede its topic's late creation", async (t) => {
  const { recorder, apply } = recording()
  const change = (at: number, partitions: number) =>
    recorder.apply(
      {
        type: 'topicChanged',
        ...PLACE,
        partitionsBefore: 1 - partitions,
        partitions,
        at,
        lastAt: at,
      },
      1,
    )
  apply(10, 'topicOrdered', { topic: 'orders', order: 'auto-create', isConfirmed: false })
  apply(20, 'topicOrdered', { topic: 'orders', order: 'delete', isConfirmed: true })
  change(50, 1)
  change(60, 0)
  t.match(recorder.history('run').events, [
    { kind: 'topic-created', timestamp: 50 },
    { kind: 'topic-deleted', timestamp: 50 },
  ])
})
