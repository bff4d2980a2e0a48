// Groups without members that stay: their offsets, and everything that only members may do.
const GROUP = 'readers'
const NOBODYS = 'bWFkZS1mb3ItdGVzdHMtMQ'
const topicOf = (version, told, name) =>
  version >= 10 ? { topicId: name === 'orders' ? told.orders : NOBODYS } : { name }

const commit = (name, group, more = {}) => ({
  api: 'OffsetCommit',
  name,
  body: (version, told) => ({
    groupId: group,
    ...(version >= 1 ? { generationIdOrMemberEpoch: -1, memberId: '', ...more.member } : {}),
    topics: (more.topics ?? ['orders']).map((topic) => ({
      ...topicOf(version, told, topic),
      partitions: (more.partitions ?? [0, 1]).map((partitionIndex) => ({
        partitionIndex,
        committedOffset: more.offset ?? 1,
        committedMetadata: more.metadata ?? 'kept',
      })),
    })),
  }),
})

const committed = (name, group, topics, more = {}) => ({
  api: 'OffsetFetch',
  name,
  from: topics === null ? 2 : 0,
  body: (version, told) => {
    const its =
      topics === null
        ? null
        : topics.map((topic) => ({ ...topicOf(version, told, topic), partitionIndexes: [0, 1, 9] }))
    if (version >= 8) return { groups: [{ groupId: group, topics: its, ...more }] }
    return { groupId: group, topics: its }
  },
})

const join = (name, more) => ({
  api: 'JoinGroup',
  name,
  body: (version) => ({
    groupId: 'joined',
    // No member may expire between the answers of the two brokers.
    sessionTimeoutMs: 600_000,
    ...(version >= 1 ? { rebalanceTimeoutMs: 100 } : {}),
    memberId: '',
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: Uint8Array.of(0, 0, 0, 0, 0, 0) }],
    ...more,
  }),
})

export const groupSteps = [
  ...[0, 1, 2, 9].map((keyType) => ({
    api: 'FindCoordinator',
    name: `of type ${keyType}`,
    from: keyType === 0 ? 0 : 1,
    body: (version) => ({
      ...(version >= 4 ? { coordinatorKeys: [GROUP, ''] } : { key: GROUP }),
      ...(version >= 1 ? { keyType } : {}),
    }),
  })),
  commit('of a simple consumer', GROUP),
  commit('without a group', ''),
  commit('of a member that is none', GROUP, {
    member: { generationIdOrMemberEpoch: 3, memberId: 'anna' },
  }),
  commit('of a member in a group that is none', 'none', {
    member: { generationIdOrMemberEpoch: 3, memberId: 'anna' },
  }),
  commit('for an unknown topic', GROUP, { topics: ['orders', 'nowhere'] }),
  commit('for an unknown partition', GROUP, { partitions: [0, 9] }),
  commit('with too much metadata', GROUP, { metadata: 'x'.repeat(5000) }),
  commit('of a negative offset', GROUP, { offset: -1 }),
  committed('of some', GROUP, ['orders', 'nowhere']),
  committed('of all', GROUP, null),
  committed('of none', GROUP, []),
  committed('of an unknown group', 'none', ['orders']),
  committed('of all of an unknown group', 'none', null),
  join('for the first time', { groupId: 'joined' }),
  join('without a group', { groupId: '' }),
  join('as somebody unknown', { memberId: 'anna' }),
  join('for too short a session', { sessionTimeoutMs: 1 }),
  join('for too long a session', { sessionTimeoutMs: 100_000_000 }),
  join('without protocols', { protocols: [] }),
  join('without a type', { protocolType: '' }),
  ...['joined', 'none', ''].flatMap((groupId) => [
    {
      api: 'SyncGroup',
      name: `in '${groupId}'`,
      body: () => ({ groupId, generationId: 1, memberId: 'anna', assignments: [] }),
    },
    {
      api: 'Heartbeat',
      name: `in '${groupId}'`,
      body: () => ({ groupId, generationId: 1, memberId: 'anna' }),
    },
    {
      api: 'LeaveGroup',
      name: `'${groupId}'`,
      body: (version) =>
        version >= 3
          ? { groupId, members: [{ memberId: 'anna' }, { memberId: '', groupInstanceId: 'i' }] }
          : { groupId, memberId: 'anna' },
    },
  ]),
  {
    api: 'DescribeGroups',
    name: 'known, unknown, nameless',
    body: (version) => ({
      groups: [GROUP, 'none', ''],
      ...(version >= 3 ? { includeAuthorizedOperations: true } : {}),
    }),
  },
  { api: 'ListGroups', name: 'all', body: () => ({}) },
  {
    api: 'ListGroups',
    name: 'in a state',
    from: 4,
    body: () => ({ statesFilter: ['Empty', 'Nonsense'] }),
  },
  { api: 'ListGroups', name: 'of a type', from: 5, body: () => ({ typesFilter: ['classic'] }) },
  { api: 'ListGroups', name: 'of no type', from: 5, body: () => ({ typesFilter: ['nonsense'] }) },
  ...[GROUP, 'none', ''].map((groupId) => ({
    api: 'OffsetDelete',
    name: `in '${groupId}'`,
    body: () => ({
      groupId,
      topics: ['orders', 'nowhere'].map((name) => ({
        name,
        partitions: [{ partitionIndex: 1 }, { partitionIndex: 9 }],
      })),
    }),
  })),
  {
    api: 'DeleteGroups',
    name: 'known, unknown, nameless, twice',
    body: () => ({ groupsNames: [GROUP, 'none', '', 'none'] }),
  },
]
