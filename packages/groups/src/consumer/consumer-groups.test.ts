// Consumer groups (KIP-848) over time: deadlines, topics that change, settings, failed writes and failovers. The
// responses to single requests are compared with Apache Kafka's in test/compatibility/differences.
import { groupConfig, NO_LAYERS } from '@actorlog/config'
import { errorCodes as E } from '@actorlog/protocol'
import { encodeAssignment, encodeSubscription } from '@actorlog/protocol/consumer-protocol'
import t from 'tap'
import type { CallOf } from '../call.ts'
import {
  beating,
  committing,
  fetching,
  GROUP,
  joining,
  joinTwice,
  ShardWorld,
  syncing,
  TOPIC_ID,
  TOPICS,
} from '../shard-world.test.kit.ts'

type Request = CallOf<'consumerGroupHeartbeat'>['request']
const ALL = [0, 1, 2, 3, 4, 5, 6, 7]
const owning = (partitions: number[]) => ({ topicPartitions: [{ topicId: TOPIC_ID, partitions }] })
const JOIN = { rebalanceTimeoutMs: 20_000, subscribedTopicNames: ['orders'], topicPartitions: [] }

function request(memberId: string, memberEpoch: number, more: Partial<Request> = {}): Request {
  const unchanged = { instanceId: null, rackId: null, rebalanceTimeoutMs: -1, serverAssignor: null }
  const nothing = { subscribedTopicNames: null, subscribedTopicRegex: null, topicPartitions: null }
  const join = memberEpoch === 0 ? JOIN : {}
  return { groupId: GROUP, memberId, memberEpoch, ...unchanged, ...nothing, ...join, ...more }
}
const beat = (world: ShardWorld, ...args: Parameters<typeof request>) =>
  world.ask('consumerGroupHeartbeat', request(...args))
const send = (world: ShardWorld, ...args: Parameters<typeof request>) =>
  world.call('consumerGroupHeartbeat', request(...args))
const given = (response: ReturnType<typeof beat>) =>
  response?.assignment?.topicPartitions.flatMap(({ partitions }) => partitions)
const describe = (world: ShardWorld) =>
  world.ask('consumerGroupDescribe', { groupIds: [GROUP], includeAuthorizedOperations: false })
    ?.groups[0]
const memberIds = (world: ShardWorld) => describe(world)?.members.map(({ memberId }) => memberId)
const typeOf = (world: ShardWorld) =>
  world
    .ask('listGroups', { statesFilter: [], typesFilter: [] })
    ?.groups.map(({ groupType }) => groupType)
function configured(overrides: Record<string, string>): ShardWorld {
  const config = groupConfig(new Map(Object.entries(overrides)), NO_LAYERS)
  return new ShardWorld({ groupConfig: () => config })
}

/** A stable classic group of one consumer that owns all of `orders`. */
function classicGroup(world: ShardWorld, userData: Uint8Array | null = null): string {
  const metadata = encodeSubscription({ topics: ['orders'], userData: null }, 1)
  const { memberId } = joinTwice(world, 'old', { protocols: [{ name: 'range', metadata }] })
  world.after(0)
  const assignment = encodeAssignment(
    { assignedPartitions: [{ topic: 'orders', partitions: ALL }], userData },
    1,
  )
  world.ask('syncGroup', syncing({ memberId, assignments: [{ memberId, assignment }] }))
  return memberId
}

t.test("the group's settings decide the heartbeat interval and the session", async (t) => {
  const world = configured({
    'consumer.heartbeat.interval.ms': '7000',
    'consumer.session.timeout.ms': '50000',
  })
  t.match(beat(world, 'anna', 0), { heartbeatIntervalMs: 7000, memberEpoch: 2 })
  world.after(49_999)
  t.same(memberIds(world), ['anna'])
  world.after(1)
  t.match(beat(world, 'anna', 2), { errorCode: E.UNKNOWN_MEMBER_ID })
})

t.test('the assignor runs at most once in the assignment interval', async (t) => {
  const world = configured({ 'consumer.assignment.interval.ms': '3000' })
  beat(world, 'anna', 0)
  t.same(given(beat(world, 'bert', 0)), [])
  world.after(2999)
  t.equal(given(beat(world, 'anna', 2)), undefined)
  t.equal(describe(world)?.groupState, 'Assigning')
  world.after(1)
  t.equal(given(beat(world, 'anna', 2))?.length, 4)
})

t.test(
  'a member that does not revoke in its rebalance timeout is removed, also after a failover',
  async (t) => {
    for (const isMoved of [false, true]) {
      const world = new ShardWorld()
      beat(world, 'anna', 0)
      beat(world, 'bert', 0)
      beat(world, 'anna', 2)
      if (isMoved) world.failover()
      const early = send(world, 'bert', 3)
      world.after(19_999)
      t.match(beat(world, 'anna', 2, owning(ALL)), { errorCode: 0 })
      t.match(world.replyTo(early), { errorCode: 0, assignment: null }, 'it still waits')
      world.after(1)
      t.same(given(beat(world, 'bert', 3)), ALL)
    }
  },
)

t.test(
  'a static member that has left keeps its partitions until its session expires',
  async (t) => {
    const world = new ShardWorld()
    beat(world, 'anna', 0, { instanceId: 'one' })
    beat(world, 'anna', -2, { instanceId: 'one' })
    world.after(44_000)
    t.same(given(beat(world, 'bert', 0)), [])
    world.after(1000)
    t.same(given(beat(world, 'bert', 3)), ALL)
  },
)

t.test('a full group admits no one new, but a static member may be replaced', async (t) => {
  const world = new ShardWorld({ consumerMembersMax: 1 })
  beat(world, 'anna', 0, { instanceId: 'one' })
  t.match(beat(world, 'bert', 0), { errorCode: E.GROUP_MAX_SIZE_REACHED })
  beat(world, 'anna', -2, { instanceId: 'one' })
  t.same(given(beat(world, 'carl', 0, { instanceId: 'one' })), ALL)
})

t.test('regular expressions follow topics that are created, grow and are deleted', async (t) => {
  const world = new ShardWorld()
  world.topics = new Map(TOPICS)
  const regex = { subscribedTopicNames: null, subscribedTopicRegex: 'ord.*s' }
  t.same(given(beat(world, 'anna', 0, regex)), ALL)
  world.topics.set('orders-old', 'AAAAAAAAAAAAAAAAAAAAAw')
  t.match(beat(world, 'anna', 2), { memberEpoch: 2, assignment: null }, 'the whole name must match')
  world.topics.set('ordinals', 'AAAAAAAAAAAAAAAAAAAABA')
  world.failover()
  t.equal(given(beat(world, 'anna', 2))?.length, 16)
  world.partitionCount = 9
  t.equal(given(beat(world, 'anna', 3))?.length, 18)
  world.topics.delete('ordinals')
  t.same(given(beat(world, 'anna', 4)), [...ALL, 8])
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0 }] }]
  t.match(world.ask('offsetDelete', { groupId: GROUP, topics })?.topics, [
    { partitions: [{ errorCode: E.GROUP_SUBSCRIBED_TO_TOPIC }] },
  ])
  beat(world, 'anna', -1)
  t.notOk(
    [...world.coordinator.records()].some(({ type }) => type === 'consumerGroupRegularExpression'),
  )
})

t.test('no regular expression stalls the coordinator', async (t) => {
  const world = new ShardWorld()
  world.topics = new Map([['a'.repeat(249), TOPIC_ID]])
  const join = (subscribedTopicRegex: string) => beat(world, 'anna', 0, { subscribedTopicRegex })
  t.same(given(join('(a*)*b')), [])
  for (const huge of [
    '(a{1000}){1000}',
    '.{1000}'.repeat(1000),
    `${'('.repeat(16_000)}a${')'.repeat(16_000)}`,
  ]) {
    t.match(join(huge), { errorCode: E.INVALID_REGULAR_EXPRESSION })
  }
})

t.test('a write that fails takes the changes that build on it along', async (t) => {
  const world = new ShardWorld()
  beat(world, 'anna', 0)
  beat(world, 'bert', 0)
  world.isReplicating = false
  const waiters = [send(world, 'anna', -1), send(world, 'bert', 3)]
  t.equal(world.open.length, 1, 'the second waits')
  world.fail(E.NOT_ENOUGH_REPLICAS)
  for (const waiter of waiters)
    t.match(world.replyTo(waiter), { errorCode: E.COORDINATOR_NOT_AVAILABLE })
  world.isReplicating = true
  t.equal(given(beat(world, 'bert', 3)), undefined, 'anna still owns everything')
  t.same(memberIds(world), ['anna', 'bert'])
})

t.test('a write that timed out is not revealed before it is replicated', async (t) => {
  const world = new ShardWorld()
  world.isReplicating = false
  send(world, 'anna', 0)
  world.fail(E.REQUEST_TIMED_OUT, true)
  const waiter = send(world, 'anna', 0)
  t.equal(world.replyTo(waiter), undefined)
  world.replicate()
  t.same(given(world.replyTo<'consumerGroupHeartbeat'>(waiter)), ALL)
})

t.test('offsets of unsubscribed topics expire, and then the empty group', async (t) => {
  const world = new ShardWorld({ offsetsRetentionMs: 1000 })
  beat(world, 'anna', 0)
  world.ask('offsetCommit', committing({ memberId: 'anna', generationIdOrMemberEpoch: 2 }))
  world.after(1000)
  world.tick()
  t.match(world.ask('offsetFetch', fetching())?.groups, [
    { topics: [{ partitions: [{ committedOffset: 7 }] }] },
  ])
  beat(world, 'anna', -1)
  world.tick()
  world.failover()
  t.same([...world.coordinator.records()], [])
})

t.test(
  'a classic group is not upgraded against the policy, or with a custom assignor',
  async (t) => {
    for (const [world, userData, errorMessage] of [
      [new ShardWorld({ mayUpgrade: false }), null, /online upgrade is disabled/],
      [new ShardWorld(), Uint8Array.of(1), /custom assignor/],
    ] as const) {
      const memberId = classicGroup(world, userData)
      t.match(beat(world, 'anna', 0), { errorCode: E.GROUP_ID_NOT_FOUND, errorMessage })
      t.same(world.ask('heartbeat', beating({ memberId })), { errorCode: 0 })
    }
  },
)

t.test('without downgrades, classic members go on in the consumer group', async (t) => {
  const world = new ShardWorld({ mayDowngrade: false })
  const memberId = classicGroup(world)
  beat(world, 'anna', 0)
  beat(world, 'anna', -1)
  t.same(typeOf(world), ['consumer'])
  t.same(world.ask('heartbeat', beating({ memberId })), { errorCode: E.REBALANCE_IN_PROGRESS })
  t.match(world.ask('joinGroup', joining({ memberId })), {
    errorCode: E.INCONSISTENT_GROUP_PROTOCOL,
  })
})

t.test('a conversion that is not written leaves the members where they were', async (t) => {
  const world = new ShardWorld()
  const memberId = classicGroup(world)
  const failing = (act: () => void) => {
    world.isReplicating = false
    act()
    world.fail(E.NOT_ENOUGH_REPLICAS)
    world.isReplicating = true
  }
  failing(() => send(world, 'anna', 0))
  t.same(typeOf(world), ['classic'])
  t.same(world.ask('heartbeat', beating({ memberId })), { errorCode: E.REBALANCE_IN_PROGRESS })
  t.same(given(beat(world, 'anna', 0)), [], 'the classic member still owns everything')
  failing(() => send(world, 'anna', -1))
  t.same(typeOf(world), ['consumer'])
  t.same(memberIds(world), [memberId, 'anna'])
})

t.test(
  'a subscription that names version 1 but has the fields of version 0 is understood',
  async (t) => {
    const world = new ShardWorld()
    joinTwice(world, 'old', {
      protocols: [{ name: 'range', metadata: Uint8Array.of(0, 1, 0, 0, 0, 0, 0, 0, 0, 0) }],
    })
    world.after(0)
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0 }] }]
    t.match(world.ask('offsetDelete', { groupId: GROUP, topics })?.topics, [
      { partitions: [{ errorCode: 0 }] },
    ])
  },
)

t.test('a heartbeat waits briefly for partitions that are being given up', async (t) => {
  const waiting = () => {
    const world = new ShardWorld()
    beat(world, 'anna', 0)
    beat(world, 'bert', 0)
    const kept = given(beat(world, 'anna', 2)) ?? []
    const waiter = send(world, 'bert', 3)
    world.after(499)
    t.equal(world.replyTo(waiter), undefined)
    return { world, kept, response: () => world.replyTo<'consumerGroupHeartbeat'>(waiter) }
  }
  const handed = waiting()
  beat(handed.world, 'anna', 2, owning(handed.kept))
  t.equal(given(handed.response())?.length, 4)
  const slow = waiting()
  slow.world.after(1)
  t.match(slow.response(), { errorCode: 0, assignment: null })
  const left = waiting()
  beat(left.world, 'bert', -1)
  t.match(left.response(), { errorCode: 0 })
  const moved = waiting()
  moved.world.unload()
  t.match(moved.response(), { errorCode: E.NOT_COORDINATOR })
})

t.test('the joins that wait for a write are written as one batch', async (t) => {
  const world = new ShardWorld()
  world.isReplicating = false
  const waiters = ['anna', 'bert', 'carl', 'dora'].map((memberId) => send(world, memberId, 0))
  world.replicate()
  t.equal(world.effects.filter(({ type }) => type === 'append').length, 2)
  for (const waiter of waiters) t.match(world.replyTo(waiter), { errorCode: 0 })
  world.failover()
  t.same(memberIds(world), ['anna', 'bert', 'carl', 'dora'])
})

t.test('a classic member is asked to rejoin only once its partitions are free', async (t) => {
  const world = new ShardWorld()
  beat(world, 'anna', 0)
  const metadata = encodeSubscription({ topics: ['orders'], userData: null }, 1)
  const { memberId } = joinTwice(world, 'old', { protocols: [{ name: 'range', metadata }] })
  const member = { memberId, generationId: 3 }
  const errorOfSync = (more: object) =>
    world.ask('syncGroup', syncing({ ...member, ...more }))?.errorCode
  t.equal(errorOfSync({ protocolType: 'connect' }), E.INCONSISTENT_GROUP_PROTOCOL)
  t.equal(errorOfSync({ protocolName: 'sticky' }), E.INCONSISTENT_GROUP_PROTOCOL)
  t.equal(errorOfSync({ protocolType: 'consumer', protocolName: 'range' }), 0)
  const kept = given(beat(world, 'anna', 2)) ?? []
  t.same(world.ask('heartbeat', beating(member)), { errorCode: 0 }, 'Anna still holds them')
  beat(world, 'anna', 2, owning(kept))
  t.same(world.ask('heartbeat', beating(member)), { errorCode: E.REBALANCE_IN_PROGRESS })
})
