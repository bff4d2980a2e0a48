// Consumer groups (KIP-848) through their life: joins, reconciliation, offsets, static members, regular expressions,
// and classic members among them. Each version of the heartbeat has a group of its own; other APIs ask that of version
// 1.
import { encodeAssignment, encodeSubscription } from '@actorlog/protocol/consumer-protocol'

const PREFIX = 'kip848'
const TOPIC = `${PREFIX}-topic`
const GROUP = `${PREFIX}-1`
const MIXED = `${PREFIX}-mixed`
const JOIN = {
  memberEpoch: 0,
  rebalanceTimeoutMs: 60_000,
  subscribedTopicNames: [TOPIC],
  serverAssignor: 'range',
  topicPartitions: [],
}

/** A heartbeat with the member's last epoch, unless `fields` has another; `owns` lists partitions. */
const beat = (name, memberId, { owns, group, from, ...fields } = {}) => ({
  api: 'ConsumerGroupHeartbeat',
  name,
  from: group === undefined ? from : 1,
  body: (version, told) => {
    const groupId = group ?? `${PREFIX}-${version}`
    told.member = `${groupId} ${memberId}`
    const owned = owns?.length > 0 ? [{ topicId: told[TOPIC], partitions: owns }] : []
    const topicPartitions = owns === undefined ? null : owned
    return { groupId, memberId, memberEpoch: told[told.member] ?? 1, topicPartitions, ...fields }
  },
  learn: ({ errorCode, memberEpoch }, told) => {
    if (errorCode === 0) told[told.member] = memberEpoch
  },
})

const describe = (name, ...groupIds) => ({
  api: 'ConsumerGroupDescribe',
  name,
  body: () => ({ groupIds, includeAuthorizedOperations: true }),
})

/** `by` is added to the member's epoch. */
const commit = (name, memberId, by, partitionIndex) => ({
  api: 'OffsetCommit',
  name: `in a consumer group, ${name}`,
  from: 8,
  body: (version, told) => ({
    groupId: GROUP,
    memberId,
    generationIdOrMemberEpoch: (told[`${GROUP} ${memberId}`] ?? 0) + by,
    topics: [
      {
        ...(version >= 10 ? { topicId: told[TOPIC] } : { name: TOPIC }),
        partitions: [{ partitionIndex, committedOffset: 5, committedMetadata: '' }],
      },
    ],
  }),
})

const committed = (name, memberId, by) => ({
  api: 'OffsetFetch',
  name: `in a consumer group, ${name}`,
  from: 9,
  body: (_, told) => {
    const memberEpoch = (told[`${GROUP} ${memberId}`] ?? 0) + by
    return { groups: [{ groupId: GROUP, memberId, memberEpoch, topics: null }] }
  },
})

const offsetDelete = (name, groupId) => ({
  api: 'OffsetDelete',
  name,
  body: () => ({ groupId, topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0 }] }] }),
})

/** The one classic member of a group is static, so that its first join is answered with a generation. */
const classicJoin = (name, groupId, more = {}) => ({
  api: 'JoinGroup',
  name,
  once: true,
  body: (_, told) => ({
    groupId,
    sessionTimeoutMs: 60_000,
    rebalanceTimeoutMs: 60_000,
    memberId: told[groupId]?.memberId ?? '',
    groupInstanceId: 'comparing',
    protocolType: 'consumer',
    protocols: [
      { name: 'range', metadata: encodeSubscription({ topics: [TOPIC], userData: null }, 1) },
    ],
    ...more,
  }),
  learn: ({ errorCode, memberId, generationId }, told) => {
    if (errorCode === 0) told[groupId] = { memberId, generationId, groupInstanceId: 'comparing' }
  },
})

const classic = (api, name, groupId, more = () => ({})) => ({
  api,
  name,
  once: true,
  body: (_, told) => ({ groupId, ...told[groupId], ...more(told[groupId]) }),
})

const sync = (name, groupId, partitions) =>
  classic('SyncGroup', name, groupId, ({ memberId }) => {
    const assignedPartitions = [{ topic: TOPIC, partitions: partitions ?? [] }]
    const assignment = encodeAssignment({ assignedPartitions, userData: null }, 1)
    return {
      protocolType: 'consumer',
      protocolName: 'range',
      assignments: partitions === undefined ? [] : [{ memberId, assignment }],
    }
  })

const invalid = Object.entries({
  'without a group': { groupId: '' },
  'with a blank group': { groupId: ' ' },
  'with an empty instance id': { instanceId: '' },
  'with an empty rack': { rackId: '' },
  'without a rebalance timeout': { rebalanceTimeoutMs: -1 },
  'without owned partitions': { topicPartitions: null },
  'without a subscription': { subscribedTopicNames: null },
  'with an unknown assignor': { serverAssignor: 'sticky' },
  'with an empty assignor': { serverAssignor: '' },
  'with an epoch below -2': { memberEpoch: -3 },
  'as a static leave without an instance': { memberEpoch: -2 },
  'in an unknown group': { memberEpoch: 4 },
  'as a leave of an unknown group': { memberEpoch: -1 },
}).map(([name, fields]) => beat(name, 'nobody', { ...JOIN, ...fields }))

/** Asked well before the rest: Kafka's coordinator learns of a topic a moment after it was created. */
export const consumerGroupTopicSteps = [
  {
    api: 'CreateTopics',
    name: 'for consumer groups',
    once: true,
    body: () => ({
      topics: [
        { name: TOPIC, numPartitions: 4, replicationFactor: 1, assignments: [], configs: [] },
      ],
      timeoutMs: 2_000,
    }),
    learn: ({ topics }, told) => Object.assign(told, { [TOPIC]: topics[0].topicId }),
  },
]

export const consumerGroupSteps = [
  ...invalid,
  beat('without a member id', '', { ...JOIN, from: 1 }),
  beat('with a look-ahead', 'nobody', { ...JOIN, subscribedTopicRegex: '(?=a)', from: 1 }),
  beat('with an open bracket', 'nobody', { ...JOIN, subscribedTopicRegex: '[', from: 1 }),
  describe('unknown and nameless', GROUP, ''),
  beat('joins', 'anna', JOIN),
  beat('of an unknown member', 'nobody'),
  beat('of an unknown member that leaves', 'nobody', { memberEpoch: -1 }),
  beat('with a later epoch', 'anna', { memberEpoch: 99 }),
  beat('acknowledges', 'anna', { owns: [0, 1, 2, 3] }),
  describe('stable', GROUP),
  beat('of a second member', 'bert', JOIN),
  describe('reconciling', GROUP),
  beat('is told to revoke', 'anna'),
  beat('has not revoked yet', 'anna', { owns: [0, 1, 2, 3] }),
  beat('waits for the partitions', 'bert', { owns: [] }),
  commit('while revoking', 'anna', 0, 3),
  beat('has revoked', 'anna', { owns: [0, 1] }),
  beat('after a lost response', 'anna', { ...JOIN, memberEpoch: 2, topicPartitions: [] }),
  beat('with an old epoch', 'anna', { memberEpoch: 2, owns: [0, 1, 2] }),
  beat('gets the partitions', 'bert'),
  commit('with its epoch', 'anna', 0, 0),
  commit('with an old epoch, of its partition', 'anna', -1, 0),
  commit('with an old epoch, of a revoked partition', 'anna', -1, 3),
  commit('with a later epoch', 'anna', 1, 0),
  commit('by nobody', 'nobody', 1, 0),
  commit('by an administrator', '', -1, 0),
  committed('with its epoch', 'anna', 0),
  committed('with an old epoch', 'anna', -1),
  committed('by nobody', 'nobody', 1),
  committed('by an administrator', null, -1),
  offsetDelete('in a consumer group that subscribes', GROUP),
  {
    api: 'DeleteGroups',
    name: 'a consumer group with members',
    body: () => ({ groupsNames: [GROUP] }),
  },
  { api: 'DescribeGroups', name: 'a consumer group', body: () => ({ groups: [GROUP] }) },
  {
    api: 'ListGroups',
    name: 'stable consumer groups',
    from: 5,
    body: () => ({ typesFilter: ['Consumer'], statesFilter: ['stable'] }),
  },
  beat('joins again after it was fenced', 'bert', JOIN),
  beat('leaves', 'bert', { memberEpoch: -1 }),
  describe('assigning', GROUP),
  beat('takes over', 'anna'),
  beat('subscribes to nothing', 'anna', { subscribedTopicNames: [] }),
  beat('has nothing', 'anna', { owns: [] }),
  offsetDelete('in a consumer group that does not subscribe', GROUP),
  beat('leaves last', 'anna', { memberEpoch: -1 }),
  describe('empty', GROUP),
  commit('by an administrator, when empty', '', -1, 1),

  beat('of a static member', 'carl', { ...JOIN, instanceId: 'one', rackId: 'north' }),
  beat('for an instance in use', 'dora', { ...JOIN, instanceId: 'one' }),
  beat('of a fenced instance', 'dora', { instanceId: 'one' }),
  beat('of an unknown instance', 'carl', { instanceId: 'two' }),
  beat('leaves for a while', 'carl', { instanceId: 'one', memberEpoch: -2 }),
  describe('with a static member that is away', GROUP),
  beat('comes back', 'dora', { ...JOIN, instanceId: 'one' }),
  describe('with a static member that is back', GROUP),
  {
    api: 'LeaveGroup',
    name: 'a consumer group, by instance id',
    once: true,
    body: () => ({
      groupId: GROUP,
      members: ['one', 'two'].map((groupInstanceId) => ({ memberId: '', groupInstanceId })),
    }),
  },
  beat('of a static member that leaves for good', 'dora', { instanceId: 'one', memberEpoch: -1 }),

  classicJoin('before an upgrade', MIXED),
  sync('before an upgrade', MIXED, [0, 1, 2, 3]),
  describe('a classic group', MIXED),
  beat('in a classic group', 'erik', { group: MIXED }),
  beat('upgrades a classic group', 'erik', { ...JOIN, group: MIXED }),
  describe('upgraded', MIXED),
  classic('Heartbeat', 'in a consumer group', MIXED),
  classic('Heartbeat', 'in a consumer group, too early', MIXED, () => ({ generationId: 99 })),
  sync('in a consumer group, before the join', MIXED),
  classicJoin('in a consumer group, of another type', MIXED, { protocolType: 'connect' }),
  classicJoin('in a consumer group', MIXED),
  sync('in a consumer group', MIXED),
  classic('Heartbeat', 'in a consumer group, reconciled', MIXED),
  beat('gets partitions of a classic member', 'erik', { group: MIXED }),
  describe('mixed', MIXED),
  beat('downgrades the group', 'erik', { group: MIXED, memberEpoch: -1 }),
  describe('downgraded', MIXED),
  classic('Heartbeat', 'after a downgrade', MIXED),
  classicJoin('after a downgrade', MIXED),
  classicJoin('of another type', `${PREFIX}-connect`, { protocolType: 'connect' }),
  beat('in a group of another type', 'erik', { ...JOIN, group: `${PREFIX}-connect` }),
  classicJoin('in an empty consumer group', GROUP),
  // Version 0 of a subscription to no topics, with null user data; then without user data; then no bytes at all.
  ...[
    [0, 0, 0, 0, 0, 0, 255, 255, 255, 255],
    [0, 0, 0, 0, 0, 0],
    [0, 3, 0, 0, 0, 0, 0, 0, 0, 0],
    [],
  ].flatMap((bytes, at) => [
    classicJoin(`with subscription ${at} to nothing`, `${PREFIX}-idle-${at}`, {
      protocols: [{ name: 'range', metadata: Uint8Array.from(bytes) }],
    }),
    offsetDelete(`in a group with subscription ${at} to nothing`, `${PREFIX}-idle-${at}`),
  ]),
  {
    api: 'DeleteGroups',
    name: 'an empty consumer group',
    body: () => ({ groupsNames: [`${PREFIX}-0`] }),
  },
]
