// Share groups (KIP-932) through their life: members, sessions, acknowledgements, offsets, and the APIs between
// brokers. Each version of ShareFetch has a group of its own.
import { BatchBuilder } from '@actorlog/records'

const TOPIC = 'kip932-topic'
const NOBODYS = 'bWFkZS1mb3ItdGVzdHMtMQ'
const TIMESTAMP = Date.now() - 60_000
const [GAP, ACCEPT, RELEASE, REJECT, RENEW] = [0, 1, 2, 3, 4]

const once = (api, name, body, more = {}) => ({
  api,
  name,
  once: true,
  body: (_, told) => body(told),
  ...more,
})

const produce = (count) =>
  once('Produce', `${count} records for share groups`, (told) => {
    const builder = new BatchBuilder()
    for (let n = 0; n < count; n++) builder.append(TIMESTAMP, null, Buffer.from(`job-${n}`))
    const partitionData = [{ index: 0, records: builder.build() }]
    return {
      transactionalId: null,
      acks: -1,
      timeoutMs: 5000,
      topicData: [{ topicId: told[TOPIC], partitionData }],
    }
  })

export const shareGroupTopicSteps = [
  once(
    'CreateTopics',
    'for share groups',
    () => ({
      topics: [
        { name: TOPIC, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
      ],
      timeoutMs: 5000,
    }),
    { learn: ({ topics }, told) => Object.assign(told, { [TOPIC]: topics[0].topicId }) },
  ),
]

/** The life of one group, with one version of ShareFetch and ShareAcknowledge. */
function life(version) {
  const groupId = `kip932-${version}`
  const only = { from: version, to: version }
  const beat = (name, memberId, fields = {}, more = {}) =>
    once(
      'ShareGroupHeartbeat',
      `${name} (${groupId})`,
      (told) => ({ groupId, memberId, memberEpoch: told[`${groupId} ${memberId}`], ...fields }),
      {
        learn: ({ errorCode, memberEpoch }, told) => {
          if (errorCode === 0) told[`${groupId} ${memberId}`] = memberEpoch
        },
        ...more,
      },
    )
  const join = { memberEpoch: 0, subscribedTopicNames: [TOPIC] }
  const describe = (name) =>
    once('ShareGroupDescribe', `${name} (${groupId})`, () => ({
      groupIds: [groupId],
      includeAuthorizedOperations: true,
    }))
  const offsets = (name, more = {}) => ({
    api: 'DescribeShareGroupOffsets',
    name: `${name} (${groupId})`,
    body: () => ({ groups: [{ groupId, topics: null }] }),
    ...more,
  })
  // Acknowledgements are lists of first offset, last offset and types.
  const inSession =
    (api, fixed) =>
    (name, memberId, acks = [], { topicId, partitionIndex = 0, ...fields } = {}) => ({
      api,
      name: `${name} (${groupId})`,
      ...only,
      body: (_, told) => {
        const acknowledgementBatches = acks.map(
          ([firstOffset, lastOffset, ...acknowledgeTypes]) => ({
            firstOffset,
            lastOffset,
            acknowledgeTypes,
          }),
        )
        const topics = [
          {
            topicId: topicId ?? told[TOPIC],
            partitions: [{ partitionIndex, acknowledgementBatches }],
          },
        ]
        told.shareSessionEpoch =
          fields.shareSessionEpoch ?? told[`${groupId} session ${memberId}`] ?? 0
        return {
          groupId,
          memberId,
          shareSessionEpoch: told.shareSessionEpoch,
          topics,
          ...fixed,
          ...fields,
        }
      },
      learn: ({ errorCode }, told) => {
        if (errorCode === 0) told[`${groupId} session ${memberId}`] = told.shareSessionEpoch + 1
      },
    })
  const limits = {
    maxWaitMs: 300,
    minBytes: 1,
    maxBytes: 1_000_000,
    maxRecords: 5,
    batchSize: 5,
    forgottenTopicsData: [],
  }
  const fetch = inSession('ShareFetch', limits)
  const acknowledge = inSession('ShareAcknowledge', {})
  const alter = (name, topicName, partitionIndex, startOffset) =>
    once('AlterShareGroupOffsets', `${name} (${groupId})`, () => ({
      groupId,
      topics: [{ topicName, partitions: [{ partitionIndex, startOffset }] }],
    }))
  const forget = (name, topicName) =>
    once('DeleteShareGroupOffsets', `${name} (${groupId})`, () => ({
      groupId,
      topics: [{ topicName }],
    }))
  const remove = (name) =>
    once('DeleteGroups', `${name} (${groupId})`, () => ({ groupsNames: [groupId] }))
  const patient = { maxWaitMs: 2000 }
  const renewing = { isRenewAck: true, maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0 }
  const hasState = { until: ({ groups }) => groups[0].topics.length > 0 }
  return [
    once('IncrementalAlterConfigs', `of ${groupId}`, () => ({
      resources: [
        {
          resourceType: 32,
          resourceName: groupId,
          configs: [{ name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' }],
        },
      ],
      validateOnly: false,
    })),
    beat('to a missing group', 'a', { memberEpoch: 1 }),
    beat('leaving a missing group', 'a', { memberEpoch: -1 }),
    describe('of a missing group'),
    offsets('of a missing group'),
    forget('of a missing group', TOPIC),
    beat('joining', 'a', { ...join, rackId: 'left' }),
    offsets('before the first fetch', hasState),
    beat('getting its partition', 'a'),
    beat('without news', 'a'),
    beat('joining as the second', 'b', join),
    beat('after another has joined', 'a'),
    beat('with a later epoch', 'a', { memberEpoch: 99 }),
    beat('with an earlier epoch', 'a', { memberEpoch: 1 }),
    beat('of a stranger', 'x', { memberEpoch: 3 }),
    describe('with members'),
    once('ListGroups', `of share groups (${groupId})`, () => ({
      statesFilter: [],
      typesFilter: ['share'],
    })),
    once('DescribeGroups', `of ${groupId}`, () => ({ groups: [groupId] })),
    once('ConsumerGroupDescribe', `of ${groupId}`, () => ({
      groupIds: [groupId],
      includeAuthorizedOperations: false,
    })),
    once('ConsumerGroupHeartbeat', `to ${groupId}`, () => ({
      groupId,
      memberId: 'c',
      ...join,
      rebalanceTimeoutMs: 1000,
      topicPartitions: [],
    })),
    once('OffsetCommit', `to ${groupId}`, (told) => ({
      groupId,
      memberId: '',
      generationIdOrMemberEpoch: -1,
      topics: [
        {
          topicId: told[TOPIC],
          partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }],
        },
      ],
    })),
    once('OffsetFetch', `of ${groupId}`, () => ({ groups: [{ groupId, topics: null }] })),
    once('OffsetDelete', `of ${groupId}`, () => ({
      groupId,
      topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0 }] }],
    })),
    alter('with members', TOPIC, 0, 1),
    forget('with members', TOPIC),
    remove('with members'),

    fetch('without a session', 'a', [], { shareSessionEpoch: 3 }),
    fetch('closing no session', 'a', [], { shareSessionEpoch: -1 }),
    fetch('opening with acknowledgements', 'a', [[0, 0, ACCEPT]]),
    fetch('without a group', 'a', [], { groupId: null }),
    ...[null, '', 'm'.repeat(37)].flatMap((memberId) => [
      fetch(`of member '${memberId}'`, memberId),
      acknowledge(`of member '${memberId}'`, memberId, [], { shareSessionEpoch: 1 }),
    ]),
    acknowledge('opening a session', 'a'),
    acknowledge('without a session', 'a', [], { shareSessionEpoch: 1 }),
    fetch('the first batch', 'a', [], patient),
    fetch('the second batch', 'b', [], patient),
    fetch('with a wrong epoch', 'a', [], { shareSessionEpoch: 7 }),
    acknowledge('with a wrong epoch', 'a', [], { shareSessionEpoch: 7 }),
    acknowledge('nothing', 'a'),
    acknowledge("another member's records", 'a', [[10, 19, ACCEPT]]),
    acknowledge("its own and another member's", 'a', [
      [0, 9, ACCEPT],
      [10, 10, ACCEPT],
    ]),
    acknowledge('past the acquired records', 'b', [[10, 25, ACCEPT]]),
    acknowledge('far past them', 'b', [[100, 101, ACCEPT]]),
    acknowledge('backwards', 'a', [[3, 2, ACCEPT]]),
    acknowledge('out of order', 'a', [
      [3, 4, ACCEPT],
      [0, 1, ACCEPT],
    ]),
    acknowledge('an offset twice', 'a', [
      [0, 1, ACCEPT],
      [1, 2, ACCEPT],
    ]),
    acknowledge('without a type', 'a', [[0, 1]]),
    acknowledge('with too few types', 'a', [[0, 2, ACCEPT, ACCEPT]]),
    acknowledge('with an unknown type', 'a', [[0, 1, 9]]),
    acknowledge('renewing unannounced', 'a', [[0, 1, RENEW]]),
    acknowledge('in an unknown topic', 'a', [[0, 1, ACCEPT]], { topicId: NOBODYS }),
    acknowledge('in an unknown partition', 'a', [[0, 1, ACCEPT]], { partitionIndex: 9 }),
    ...(version < 2
      ? []
      : [
          acknowledge('renewing', 'a', [[0, 1, RENEW]], { isRenewAck: true }),
          fetch('renewing', 'a', [[0, 9, RENEW]], renewing),
          fetch('renewing and fetching', 'a', [[0, 9, RENEW]], { isRenewAck: true }),
        ]),
    acknowledge('each type', 'a', [
      [0, 4, ACCEPT, RELEASE, RELEASE, REJECT, GAP],
      [5, 9, ACCEPT],
    ]),
    acknowledge('below the start offset', 'a', [[0, 0, ACCEPT]]),
    acknowledge('again', 'a', [[5, 5, ACCEPT]]),
    offsets('in the middle'),
    fetch('the released records', 'a', [], { ...patient, maxRecords: 2 }),
    fetch('acknowledging', 'a', [[1, 2, ACCEPT]], {
      ...patient,
      ...(version >= 2 ? { shareAcquireMode: 1 } : {}),
    }),
    fetch('with an invalid acknowledgement', 'a', [[10, 10, ACCEPT]], { maxRecords: 0 }),
    fetch('the rest', 'a', [], { maxRecords: 50 }),
    acknowledge('closing', 'b', [[10, 14, ACCEPT]], { shareSessionEpoch: -1 }),
    fetch('what the closed session held', 'a', [], { maxWaitMs: 1500 }),
    fetch('at the end', 'a'),
    fetch('of an unknown topic', 'c', [], { topicId: NOBODYS }),
    fetch('closing', 'c', [], { shareSessionEpoch: -1 }),
    fetch('of an unknown partition', 'c', [], { shareSessionEpoch: 0, partitionIndex: 9 }),
    acknowledge('closing without acknowledgements', 'c', [], { shareSessionEpoch: -1 }),
    fetch('closing with acknowledgements', 'a', [[15, 29, ACCEPT]], { shareSessionEpoch: -1 }),
    offsets('at the end'),

    beat('leaving', 'a', { memberEpoch: -1 }),
    beat('leaving as the last', 'b', { memberEpoch: -1 }),
    beat('leaving twice', 'b', { memberEpoch: -1 }),
    describe('without members'),
    alter('to an offset', TOPIC, 0, 12),
    alter('of an unknown partition', TOPIC, 9, 12),
    alter('of an unknown topic', 'nowhere', 0, 12),
    offsets('after a change'),
    {
      ...offsets('of named partitions'),
      body: () => ({
        groups: [
          {
            groupId,
            topics: [TOPIC, 'orders', 'nowhere'].map((topicName) => ({
              topicName,
              partitions: [0],
            })),
          },
          { groupId: 'kip932-none', topics: [] },
        ],
      }),
    },
    forget('of an unknown topic', 'nowhere'),
    forget('of a topic without state', 'orders'),
    forget('of its topic', TOPIC),
    offsets('after their deletion'),
    remove('without members'),
    describe('of a deleted group'),
  ]
}

const state = (api, name, fields = {}, { groupId = 'kip932-state', topicId } = {}) => ({
  api: `${api.replace('Summary', '')}ShareGroupState${api.endsWith('Summary') ? 'Summary' : ''}`,
  name,
  body: (_, told) => {
    const partition = {
      partition: 0,
      stateEpoch: 5,
      leaderEpoch: 2,
      startOffset: 0,
      stateBatches: [],
      ...fields,
    }
    return { groupId, topics: [{ topicId: topicId ?? told[TOPIC], partitions: [partition] }] }
  },
})
const STATE_APIS = ['Read', 'Write', 'ReadSummary', 'Delete', 'Initialize']
const batches = (...all) => ({
  stateBatches: all.map(([firstOffset, lastOffset, deliveryState, deliveryCount]) => ({
    firstOffset,
    lastOffset,
    deliveryState,
    deliveryCount,
  })),
})

const invalidBeat = (name, fields) =>
  once('ShareGroupHeartbeat', name, () => ({
    groupId: 'kip932-invalid',
    memberId: 'a',
    memberEpoch: 0,
    subscribedTopicNames: [TOPIC],
    ...fields,
  }))

export const shareGroupSteps = [
  ...[10, 10, 10].map(produce),
  ...life(1),
  ...life(2),
  invalidBeat('without a group', { groupId: '' }),
  invalidBeat('without a member id', { memberId: '' }),
  invalidBeat('with an empty rack', { rackId: '' }),
  invalidBeat('without topics', { subscribedTopicNames: [] }),
  invalidBeat('with epoch -2', { memberEpoch: -2 }),
  invalidBeat('to a classic group', { groupId: 'readers' }),
  once('ShareGroupDescribe', 'of other groups', () => ({
    groupIds: ['', 'readers'],
    includeAuthorizedOperations: false,
  })),
  ...['', 'readers'].flatMap((groupId) => [
    once('AlterShareGroupOffsets', `of group '${groupId}'`, () => ({ groupId, topics: [] })),
    once('DeleteShareGroupOffsets', `of group '${groupId}'`, () => ({ groupId, topics: [] })),
  ]),
  {
    api: 'FindCoordinator',
    name: 'of a share partition',
    from: 4,
    body: () => ({ keyType: 2, coordinatorKeys: [`a:b:${NOBODYS}:0`] }),
  },
  ...STATE_APIS.map((api) => state(api, 'without state')),
  state('Read', 'after initialization'),
  state('Write', 'batches', { startOffset: 2, ...batches([0, 5, 0, 1], [8, 9, 2, 1]) }),
  state('Write', 'over them', { startOffset: 3, ...batches([4, 8, 0, 2], [9, 12, 0, 1]) }),
  state('Read', 'the combined batches'),
  state('ReadSummary', 'after writes'),
  state('Read', 'as an old leader', { leaderEpoch: 1 }),
  state('Write', 'as an old leader', { leaderEpoch: 1 }),
  state('Write', 'with an old state epoch', { stateEpoch: 4 }),
  state('Initialize', 'with an old state epoch', { stateEpoch: 4 }),
  state('Initialize', 'again', { stateEpoch: 6, startOffset: 7 }),
  state('ReadSummary', 'after that'),
  ...STATE_APIS.flatMap((api) => [
    state(api, 'of a negative partition', { partition: -1 }),
    state(api, 'of an unknown partition', { partition: 9 }),
    state(api, 'of an unknown topic', {}, { topicId: NOBODYS }),
    state(api, 'without a group', {}, { groupId: '' }),
  ]),
  state('Delete', 'with state'),
  state('Read', 'after deletion'),
]
