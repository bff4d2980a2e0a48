// What the timing 'fast' shortens and what it leaves alone, in virtual time.
import { errorCodes } from '@actorlog/protocol'
import {
  addPartitionsToTxnApi,
  consumerGroupHeartbeatApi,
  fetchApi,
  findCoordinatorApi,
  heartbeatApi,
  initProducerIdApi,
  joinGroupApi,
  shareFetchApi,
  shareGroupHeartbeatApi,
  streamsGroupHeartbeatApi,
  syncGroupApi,
} from '@actorlog/protocol/client'
import t, { type Test } from 'tap'
import type { RawConnection } from './fixtures/raw-connection.ts'
import { type TimedCluster, timedCluster } from './fixtures/timed-cluster.ts'

t.setTimeout(240_000)

const SESSION_MS = 45_000

async function start(timing: 'default' | 'fast' = 'fast', properties = {}): Promise<TimedCluster> {
  const it = await timedCluster({
    brokers: 1,
    timing,
    properties,
    history: { ignoredClients: [], hasRunTotals: true },
  })
  await it.settled(it.client.admin.createTopics({ name: 'orders', partitions: 1 }))
  // Creates the topic of the coordinators.
  await it.settled(
    it.client.admin.alterGroupOffsets('other', [{ topic: 'orders', partition: 0, offset: 0n }]),
  )
  return it
}

function within(t: Test, ms: number, least: number, most: number, what: string): void {
  t.ok(ms >= least && ms <= most, `${what}: ${ms} ms`)
}

function fetch(connection: RawConnection, changes = {}, fetchOffset = 0) {
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 10_000 }]
  const topics = [{ topic: 'orders', partitions }]
  return connection.call(fetchApi, 11, { maxWaitMs: 5_000, minBytes: 1, topics, ...changes })
}

const sizeOf = (response: Awaited<ReturnType<typeof fetch>>) =>
  response?.responses[0]?.partitions[0]?.records?.length ?? 0

t.test('an empty fetch is answered early, and less often the longer nothing comes', async (t) => {
  await using it = await start()
  const connection = await it.connect()
  const waits: number[] = []
  while (waits.length < 22) waits.push((await it.timed(fetch(connection)))[1])
  within(t, waits[0] ?? 0, 20, 30, 'the first')
  within(t, waits[8] ?? 0, 200, 210, 'within the first second')
  within(t, waits[21] ?? 0, 1_000, 1_010, 'when idle')
  within(
    t,
    (await it.timed(fetch(connection, { maxWaitMs: 50 })))[1],
    50,
    60,
    'never later than asked',
  )
  await it.settled(it.client.producer().send('orders', { value: 'a' }))
  t.ok(sizeOf(await it.settled(fetch(connection))) > 0)
  within(t, (await it.timed(fetch(connection, {}, 1)))[1], 20, 30, 'after records')
  within(
    t,
    (await it.timed(fetch(connection, { replicaId: -2 }, 1)))[1],
    20,
    40,
    'for a debugging consumer',
  )
})

/** For each pause, whether the empty fetch after that pause is answered early. */
async function earlyAfter(it: TimedCluster, connection: RawConnection, pausesMs: number[]) {
  const early: boolean[] = []
  for (const ms of pausesMs) {
    if (ms > 0) await it.pass(ms)
    early.push((await it.timed(fetch(connection)))[1] < 5_000)
  }
  return early
}

t.test('a consumer that rests after empty fetches waits as long as it asks', async (t) => {
  await using it = await start()
  for (const ms of [100, 1_000, 8_000]) {
    const early = await earlyAfter(it, await it.connect(), [0, ms, ms, ms, 0])
    t.strictSame(early, [true, true, false, false, true], `until it ends its rests of ${ms} ms`)
  }
  const growing = [0, 25, 50, 100, 200, 400, 800, 1_600]
  t.equal((await earlyAfter(it, await it.connect(), growing)).indexOf(false), 7, 'growing rests')
})

t.test('a consumer that only pauses keeps its early answers', async (t) => {
  await using it = await start()
  const pauses = [0, 3_000, 0, 200, 200, 200, 0, 3_000, 3_000, 0]
  t.equal((await earlyAfter(it, await it.connect(), pauses)).indexOf(false), -1)
  await it.settled(it.client.producer().send('orders', { value: 'a' }))
  for (const [offset, what] of [
    [0, 'records'],
    [99, 'errors'],
  ] as const) {
    const connection = await it.connect()
    for (let round = 0; round < 6; round++) {
      await it.settled(fetch(connection, {}, offset))
      await it.pass(500)
    }
    within(t, (await it.timed(fetch(connection, {}, 1)))[1], 20, 1_010, `after pauses for ${what}`)
  }
})

t.test('rests are forgotten, also if records leave no fetch empty', async (t) => {
  await using it = await start()
  const connection = await it.connect()
  for (const ms of [200, 200]) {
    await it.settled(fetch(connection))
    await it.pass(ms)
  }
  const producer = it.client.producer()
  const hasRecord: boolean[] = []
  for (const offset of [0, 1, 2]) {
    const waiting = fetch(connection, {}, offset)
    await it.pass(4_000)
    await it.settled(producer.send('orders', { value: 'a' }))
    hasRecord.push(sizeOf(await it.settled(waiting)) > 0)
  }
  t.strictSame(hasRecord, [true, true, false])
})

t.test('without the option, an empty fetch waits as long as it asks', async (t) => {
  await using it = await start('default')
  within(t, (await it.timed(fetch(await it.connect())))[1], 5_000, 5_010, 'it waits')
})

t.test('records below minBytes leave when they would without the option', async (t) => {
  await using it = await start()
  const connection = await it.connect()
  const begunAt = it.now()
  while (it.now() < begunAt + 2_000)
    t.equal(sizeOf(await it.settled(fetch(connection, { minBytes: 9_999 }))), 0)
  const waiting = fetch(connection, { minBytes: 9_999 })
  await it.settled(it.client.producer().send('orders', { value: 'a' }))
  t.ok(sizeOf(await it.settled(waiting)) > 0)
  within(t, it.now() - begunAt, 5_000, 5_020, 'since the first fetch')
})

t.test('an empty ShareFetch is answered early', async (t) => {
  await using it = await start()
  const [topic] = await it.settled(it.client.admin.describeTopics(['orders']))
  const connection = await it.connect()
  await join.share(it, connection, 'jobs')
  await it.pass(1_000)
  const topics = [
    { topicId: topic?.id ?? '', partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] },
  ]
  const limits = {
    maxWaitMs: 5_000,
    minBytes: 1,
    maxRecords: 10,
    batchSize: 10,
    forgottenTopicsData: [],
  }
  const request = { groupId: 'jobs', memberId: MEMBER, shareSessionEpoch: 0, ...limits, topics }
  const [response, ms] = await it.timed(connection.call(shareFetchApi, 1, request))
  t.equal(response?.errorCode, errorCodes.NONE)
  within(t, ms, 20, 30, 'it waits')
})

const MEMBER = 'AAAAAAAAAAAAAAAAAAAAAg'

function joinRequest(groupId: string, groupInstanceId: string | null = null, memberId = '') {
  const protocols = [{ name: 'range', metadata: new Uint8Array(0) }]
  const timeouts = { sessionTimeoutMs: SESSION_MS, rebalanceTimeoutMs: 60_000 }
  return { groupId, memberId, groupInstanceId, ...timeouts, protocolType: 'other', protocols }
}

/** Each resolves to a function that sends a heartbeat of the member, and resolves to its error code. */
const join = {
  async classic(
    it: TimedCluster,
    connection: RawConnection,
    groupId: string,
    instanceId: string | null = null,
  ) {
    const request = joinRequest(groupId, instanceId)
    const joined = await it.settled(
      connection.call(joinGroupApi, instanceId === null ? 3 : 5, request),
    )
    const own = {
      groupId,
      memberId: joined?.memberId ?? '',
      generationId: joined?.generationId ?? 0,
      groupInstanceId: instanceId,
    }
    await it.settled(connection.call(syncGroupApi, 3, { ...own, assignments: [] }))
    return async (on: RawConnection) => (await it.settled(on.call(heartbeatApi, 3, own)))?.errorCode
  },
  async consumer(
    it: TimedCluster,
    connection: RawConnection,
    groupId: string,
    instanceId: string | null = null,
  ) {
    const own = { groupId, memberId: MEMBER, instanceId }
    const first = {
      ...own,
      memberEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: ['orders'],
      topicPartitions: [],
    }
    const { memberEpoch = 0 } =
      (await it.settled(connection.call(consumerGroupHeartbeatApi, 1, first))) ?? {}
    return async (on: RawConnection) =>
      (await it.settled(on.call(consumerGroupHeartbeatApi, 1, { ...own, memberEpoch })))?.errorCode
  },
  async share(it: TimedCluster, connection: RawConnection, groupId: string) {
    const own = { groupId, memberId: MEMBER }
    const first = { ...own, memberEpoch: 0, subscribedTopicNames: ['orders'] }
    let memberEpoch =
      (await it.settled(connection.call(shareGroupHeartbeatApi, 1, first)))?.memberEpoch ?? 0
    return async (on: RawConnection) => {
      const response = await it.settled(on.call(shareGroupHeartbeatApi, 1, { ...own, memberEpoch }))
      memberEpoch = response?.memberEpoch ?? 0
      return response?.errorCode
    }
  },
  async streams(it: TimedCluster, connection: RawConnection, groupId: string) {
    const own = { groupId, memberId: MEMBER, endpointInformationEpoch: 0 }
    const subtopologies = [
      {
        subtopologyId: '0',
        sourceTopics: ['orders'],
        sourceTopicRegex: [],
        stateChangelogTopics: [],
        repartitionSinkTopics: [],
        repartitionSourceTopics: [],
        copartitionGroups: [],
      },
    ]
    const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] }
    const first = {
      ...own,
      ...tasks,
      memberEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      processId: 'p',
      topology: { epoch: 0, subtopologies },
    }
    const { memberEpoch = 0 } =
      (await it.settled(connection.call(streamsGroupHeartbeatApi, 0, first))) ?? {}
    return async (on: RawConnection) =>
      (await it.settled(on.call(streamsGroupHeartbeatApi, 0, { ...own, memberEpoch })))?.errorCode
  },
}

for (const [type, joinGroup] of Object.entries(join)) {
  t.test(`a member of a ${type} group is removed a second after its last connection`, async (t) => {
    await using it = await start()
    for (const close of ['end', 'destroy'] as const) {
      const [first, second, third, later] = [
        await it.connect(),
        await it.connect(),
        await it.connect(),
        await it.connect(),
      ]
      const beat = await joinGroup(it, first, close)
      await it.pass(20_000)
      t.equal(
        await beat(second),
        errorCodes.NONE,
        'silent on an open connection, as at a breakpoint',
      )
      first[close]()
      await it.pass(3_000)
      t.equal(await beat(second), errorCodes.NONE, 'with another connection')
      second[close]()
      await it.pass(800)
      t.equal(await beat(third), errorCodes.NONE, 'it comes back')
      await it.pass(3_000)
      t.equal(await beat(third), errorCodes.NONE, 'and stays')
      third[close]()
      await it.pass(1_200)
      t.equal(await beat(later), errorCodes.UNKNOWN_MEMBER_ID, `after ${close}`)
    }
  })
}

for (const [what, timing, instanceId] of [
  ['a static member keeps its place', 'fast', 'one'],
  ['without the option, a member keeps its place', 'default', null],
] as const) {
  t.test(what, async (t) => {
    await using it = await start(timing)
    for (const type of ['classic', 'consumer'] as const) {
      const connection = await it.connect()
      const beat = await join[type](it, connection, type, instanceId)
      connection.end()
      await it.pass(SESSION_MS - 1_000)
      t.equal(await beat(await it.connect()), errorCodes.NONE, type)
    }
  })
}

t.test('a member keeps its place when the broker ends its connection', async (t) => {
  await using it = await start('fast', { 'connections.max.idle.ms': '2000' })
  const beat = await join.classic(it, await it.connect(), 'billing')
  await it.pass(10_000)
  t.equal(await beat(await it.connect()), errorCodes.NONE, 'as idle')
  for (const how of ['stop', 'kill'] as const) {
    await it.settled(it.cluster[how](1))
    await it.settled(it.cluster.restart(1))
    await it.pass(10_000)
    t.equal(await beat(await it.connect()), errorCodes.NONE, `by a ${how}`)
  }
})

t.test(
  'a successor waits neither for a dead member, nor for one that died while it joined',
  async (t) => {
    await using it = await start()
    const [member, parked, pending] = [await it.connect(), await it.connect(), await it.connect()]
    await join.classic(it, member, 'billing')
    void parked.call(joinGroupApi, 3, joinRequest('billing'))
    const refused = await it.settled(pending.call(joinGroupApi, 5, joinRequest('billing')))
    t.equal(refused?.errorCode, errorCodes.MEMBER_ID_REQUIRED)
    parked.end()
    await it.pass(100)
    member.end()
    pending.end()
    const [joined, ms] = await it.timed(
      (await it.connect()).call(joinGroupApi, 3, joinRequest('billing')),
    )
    t.equal(joined?.members.length, 1)
    within(t, ms, 950, 1_050, 'it waits')
  },
)

t.test('members that start together share the first rebalance', async (t) => {
  for (const [properties, members] of [
    [{}, 2],
    [{ 'group.initial.rebalance.delay.ms': '0' }, 1],
  ] as const) {
    await using it = await start('fast', properties)
    const [first, second] = [await it.connect(), await it.connect()]
    const joined = first.call(joinGroupApi, 3, joinRequest('billing'))
    await it.pass(3)
    void second.call(joinGroupApi, 3, joinRequest('billing'))
    t.equal((await it.settled(joined))?.members.length, members)
  }
})

t.test('the newer groups have short heartbeats, unless the user says otherwise', async (t) => {
  for (const [properties, expected] of [
    [{}, 100],
    [{ 'group.consumer.heartbeat.interval.ms': '7000' }, 7_000],
    [{ 'group.consumer.min.heartbeat.interval.ms': '2000' }, 2_000],
  ] as const) {
    await using it = await start('fast', properties)
    const request = {
      groupId: 'g',
      memberId: MEMBER,
      memberEpoch: 0,
      rebalanceTimeoutMs: 1,
      subscribedTopicNames: ['orders'],
      topicPartitions: [],
    }
    const response = await it.settled(
      (await it.connect()).call(consumerGroupHeartbeatApi, 1, request),
    )
    t.equal(response?.heartbeatIntervalMs, expected)
  }
})

async function msUntilEmpty(it: TimedCluster, config: Record<string, string>, ageMs: number) {
  const { admin } = it.client
  const name = `topic-${it.now()}`
  await it.settled(admin.createTopics({ name, partitions: 1, config }))
  const timestamp = new Date(1_577_836_800_000 + it.now() - ageMs)
  await it.settled(
    it.client.producer({ allowExpiredTimestamps: true }).send(name, { value: 'a', timestamp }),
  )
  return await it.msUntil(async () => {
    const [found] = await admin.listOffsets([{ topic: name, partition: 0 }], 'earliest')
    return found?.offset === 1n
  }, 100)
}

t.test('retention is checked soon, but counts from the arrival of a record', async (t) => {
  await using it = await start()
  const year = 365 * 86_400_000
  within(t, await msUntilEmpty(it, { 'retention.ms': '1000' }, 0), 900, 1_400, 'a new record')
  within(t, await msUntilEmpty(it, { 'retention.ms': '1000' }, year), 900, 1_400, 'an old record')
  within(t, await msUntilEmpty(it, { 'retention.bytes': '0' }, 0), 0, 400, 'by size')
  await msUntilEmpty(it, {}, year)
  within(
    t,
    it.now(),
    30_000,
    30_500,
    'an old record within its retention waits for the regular check',
  )
})

t.test('a user who says when retention is checked gets no other checks', async (t) => {
  await using it = await start('fast', { 'log.initial.task.delay.ms': '8000' })
  await msUntilEmpty(it, { 'retention.ms': '1000' }, 0)
  within(t, it.now(), 8_000, 8_500, 'it waits')
})

t.test('a transaction keeps its timeout, and is aborted soon after', async (t) => {
  await using it = await start('fast', { 'transaction.state.log.num.partitions': '1' })
  const { admin } = it.client
  const connection = await it.connect()
  await it.settled(connection.call(findCoordinatorApi, 2, { key: 'shop', keyType: 1 }))
  const own = { transactionalId: 'shop' }
  const { producerId = -1, producerEpoch = -1 } =
    (await it.settled(
      connection.call(initProducerIdApi, 2, { ...own, transactionTimeoutMs: 12_000 }),
    )) ?? {}
  const partitions = {
    v3AndBelowTransactionalId: 'shop',
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: [{ name: 'orders', partitions: [0] }],
  }
  await it.settled(connection.call(addPartitionsToTxnApi, 3, partitions))
  connection.end()
  const ms = await it.msUntil(async () => (await admin.listTransactions())[0]?.state !== 'Ongoing')
  within(t, ms, 11_900, 12_400, 'it is open')
})

t.test('a member keeps its place when it gives up on a paused broker', async (t) => {
  await using it = await start()
  const connection = await it.connect()
  const beat = await join.classic(it, connection, 'billing')
  await it.settled(it.cluster.pause(1))
  await it.pass(4_000)
  connection.end()
  await it.settled(it.cluster.resume(1))
  await it.pass(10_000)
  t.equal(await beat(await it.connect()), errorCodes.NONE)
})

t.test('an empty group stays, unless the user has asked for offsets that expire', async (t) => {
  for (const [properties, count] of [
    [{}, 2],
    [{ 'offsets.retention.minutes': '1' }, 0],
  ] as const) {
    await using it = await start('fast', properties)
    const connection = await it.connect()
    await join.classic(it, connection, 'billing')
    connection.end()
    await it.pass(70_000)
    t.equal((await it.settled(it.client.admin.listGroups())).length, count)
  }
})

/** The waits that the broker has seen, in whole seconds. */
async function waitsOf(it: TimedCluster) {
  await it.pass(10)
  const { waits } = await it.settled(it.cluster.history.read('run'))
  return waits.map(({ of, from, to }) => `${of} ${Math.round((to - from) / 1_000)}`)
}

t.test(
  'without the option, a broker notes the fetches that a closing client has waited for',
  async (t) => {
    await using it = await start('default')
    const [goesOn, pauses, closes] = [await it.connect(), await it.connect(), await it.connect()]
    await it.settled(fetch(goesOn))
    void fetch(goesOn)
    goesOn.end()
    await it.settled(fetch(pauses))
    await it.pass(10_000)
    pauses.end()
    t.strictSame(await waitsOf(it), [])
    await it.settled(fetch(closes))
    closes.end()
    t.strictSame(await waitsOf(it), ['fetch 5'])
  },
)

t.test('it notes the wait for a dead member, unless that member is static', async (t) => {
  await using it = await start('default')
  for (const instanceId of ['one', null]) {
    const connection = await it.connect()
    await join.classic(it, connection, `billing-${instanceId}`, instanceId)
    connection.end()
    await it.pass(5_000)
    await join.classic(it, await it.connect(), `billing-${instanceId}`)
  }
  t.strictSame(await waitsOf(it), ['group 40'])
})

t.test('it notes the wait of a consumer group for a dead member, and for heartbeats', async (t) => {
  await using it = await start('default')
  await it.settled(it.client.admin.createTopics({ name: 'wide', partitions: 2 }))
  const member = (group: string, topics: string) =>
    new Promise((onAssigned) => {
      const consumer = it.client.consumer({ group, topics, groupProtocol: 'consumer', onAssigned })
      void consumer.run(() => {})
    })
  const connection = await it.connect()
  await join.consumer(it, connection, 'billing')
  connection.end()
  await it.settled(member('billing', 'orders'))
  t.match(await waitsOf(it), [/^group 4[34]$/])
  await it.settled(member('shipping', 'wide'))
  await it.settled(member('shipping', 'wide'))
  t.match(await waitsOf(it), [/^group 4[34]$/, /^group (5|10)$/])
})

t.test(
  'the heartbeats of an idle member slow down, unless its group has its own interval',
  async (t) => {
    await using it = await start()
    const connection = await it.connect()
    const beat = async (changes: object) => {
      const request = { groupId: 'g', memberId: MEMBER, memberEpoch: 0, ...changes }
      return await it.settled(connection.call(consumerGroupHeartbeatApi, 1, request))
    }
    const joined = await beat({
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: ['orders'],
      topicPartitions: [],
    })
    const own = { memberEpoch: joined?.memberEpoch }
    await it.pass(10_000)
    t.equal((await beat(own))?.heartbeatIntervalMs, 500)
    await it.settled(it.client.admin.createTopics({ name: 'bills', partitions: 1 }))
    const changed = await beat({ ...own, subscribedTopicNames: ['orders', 'bills'] })
    t.equal(changed?.heartbeatIntervalMs, 100, 'after a change')
    await it.settled(
      it.client.admin.alterConfigs({ type: 'group', name: 'g' }, [
        { name: 'consumer.heartbeat.interval.ms', operation: 'set', value: '5000' },
      ]),
    )
    t.equal((await beat({ memberEpoch: changed?.memberEpoch }))?.heartbeatIntervalMs, 5_000)
  },
)

t.test('only a topic with small segments or a short lag is compacted early', async (t) => {
  await using it = await start()
  const month = 30 * 86_400_000
  const msUntilCompacted = async (name: string, config: Record<string, string>) => {
    const topic = { name, partitions: 1, config: { 'cleanup.policy': 'compact', ...config } }
    await it.settled(it.client.admin.createTopics(topic))
    for (const at of [1, 2, 3]) {
      const record = { key: 'k', value: `v${at}`, timestamp: new Date(at * month) }
      await it.settled(it.client.producer().send(name, record))
    }
    const connection = await it.connect()
    const topics = [
      { topic: name, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 10_000 }] },
    ]
    return await it.msUntil(async () => {
      const { records } = (await fetch(connection, { topics }))?.responses[0]?.partitions[0] ?? {}
      return !Buffer.from(records ?? []).includes('v1')
    }, 100)
  }
  within(t, await msUntilCompacted('declared', { 'segment.ms': '100' }), 0, 500, 'with segment.ms')
  await msUntilCompacted('plain', { 'segment.ms': '86400000', 'segment.bytes': '104857600' })
  within(t, it.now(), 15_000, 16_000, 'if only old timestamps have rolled its segments')
})
