// Topics: made, grown, described, deleted; and everything that is refused.
const fresh = (name, more = {}) => ({
  name,
  numPartitions: 1,
  replicationFactor: 1,
  assignments: [],
  configs: [],
  ...more,
})
const placed = (...brokers) =>
  brokers.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }))
const create = (name, topics, more = {}) => ({
  api: 'CreateTopics',
  name,
  body: (version) => ({
    topics: typeof topics === 'function' ? topics(version) : topics,
    timeoutMs: 5000,
    ...more,
  }),
})
const setting = (name, value) => [{ name, value }]
const grow = (name, topic, count, assignments = null, more = {}) => ({
  api: 'CreatePartitions',
  name,
  body: () => ({
    topics: [{ name: topic, count, assignments }],
    timeoutMs: 5000,
    validateOnly: false,
    ...more,
  }),
})

export const topicSteps = [
  {
    ...create('the one that all others use', [
      fresh('orders', { numPartitions: 3, configs: setting('retention.ms', '86400000') }),
    ]),
    once: true,
    learn: ({ topics }, told) => {
      told.orders = topics[0].topicId
    },
  },
  create('in every version', (version) => [fresh(`v${version}`)]),
  create('with the defaults', (version) => [
    fresh(`default-${version}`, { numPartitions: -1, replicationFactor: -1 }),
  ]),
  create('that is there', [fresh('orders')]),
  create('twice in one request', [fresh('twice'), fresh('twice'), fresh('orders')]),
  ...['', '.', '..', 'a b', 'ä', 'x'.repeat(250), '__cluster_metadata'].map((name) =>
    create(`called '${name.slice(0, 20)}'`, [fresh(name)]),
  ),
  create('whose metric collides', [fresh('dotted.name')], { validateOnly: false }),
  create('whose metric collides, again', [fresh('dotted_name')]),
  create('without partitions', [fresh('none', { numPartitions: 0 })]),
  create('with less than none', [fresh('none', { numPartitions: -2 })]),
  create('without replicas', [fresh('none', { replicationFactor: 0 })]),
  create('with too many replicas', [fresh('none', { replicationFactor: 2 })]),
  create('with an unknown setting', [fresh('none', { configs: setting('no.such', '1') })]),
  create('with a wrong value', [fresh('none', { configs: setting('retention.ms', 'long') })]),
  create('with a value out of range', [fresh('none', { configs: setting('retention.ms', '-2') })]),
  create('with a wrong policy', [fresh('none', { configs: setting('cleanup.policy', 'keep') })]),
  create('with a setting of null', [fresh('none', { configs: setting('retention.ms', null) })]),
  create('placed by hand', (version) => [
    fresh(`placed-${version}`, {
      numPartitions: -1,
      replicationFactor: -1,
      assignments: placed([1], [1]),
    }),
  ]),
  create('placed and counted', [fresh('none', { assignments: placed([1]) })]),
  ...Object.entries({
    'on an unknown broker': placed([9]),
    'twice on a broker': placed([1, 1]),
    'on no broker': placed([]),
    'with a gap': [{ partitionIndex: 1, brokerIds: [1] }],
  }).map(([name, assignments]) =>
    create(`placed ${name}`, [
      fresh('none', { numPartitions: -1, replicationFactor: -1, assignments }),
    ]),
  ),
  { ...create('only checked', [fresh('checked')], { validateOnly: true }), from: 1 },
  create('nothing', []),
  grow('to what it has', 'orders', 3),
  grow('to fewer', 'orders', 1),
  grow('to none', 'orders', 0),
  grow('to less than none', 'orders', -1),
  grow('of an unknown topic', 'nowhere', 3),
  grow('placed on an unknown broker', 'orders', 4, [{ brokerIds: [9] }]),
  grow('placed too often', 'orders', 4, [{ brokerIds: [1] }, { brokerIds: [1] }]),
  grow('only checked', 'orders', 5, null, { validateOnly: true }),
  grow('by hand', 'v7', 2, [{ brokerIds: [1] }]),
  {
    api: 'CreatePartitions',
    name: 'twice in one request',
    body: () => ({
      topics: [5, 6].map((count) => ({ name: 'orders', count, assignments: null })),
      timeoutMs: 5000,
      validateOnly: false,
    }),
  },
  {
    api: 'ElectLeaders',
    name: 'preferred, of all',
    body: () => ({ topicPartitions: null, timeoutMs: 5000 }),
  },
  ...[0, 1, 7].map((electionType) => ({
    api: 'ElectLeaders',
    name: `of type ${electionType}`,
    from: electionType === 0 ? 0 : 1,
    body: () => ({
      ...(electionType === 0 ? {} : { electionType }),
      topicPartitions: [
        { topic: 'orders', partitions: [0, 9] },
        { topic: 'nowhere', partitions: [0] },
      ],
      timeoutMs: 5000,
    }),
  })),
  ...[
    ['all of them', { topics: [] }],
    ['some', { topics: ['orders', 'nowhere'].map((name) => ({ name })) }],
    ['one that cannot be', { topics: ['orders', 'a b'].map((name) => ({ name })) }],
    ['two partitions', { topics: [{ name: 'orders' }], responsePartitionLimit: 2 }],
    [
      'from a cursor on',
      { topics: [{ name: 'orders' }], cursor: { topicName: 'orders', partitionIndex: 1 } },
    ],
    [
      'from a wrong cursor on',
      { topics: [{ name: 'orders' }], cursor: { topicName: 'orders', partitionIndex: -1 } },
    ],
  ].map(([name, body]) => ({ api: 'DescribeTopicPartitions', name, body: () => body })),
]

const remove = (name, names) => ({
  api: 'DeleteTopics',
  name,
  body: (version) => ({
    ...(version >= 6
      ? { topics: names(version).map((name) => ({ name, topicId: NOBODY })) }
      : { topicNames: names(version) }),
    timeoutMs: 5000,
  }),
})
const NOBODY = 'AAAAAAAAAAAAAAAAAAAAAA'

/** At the end: nothing is left to be asked about. */
export const goodbyeSteps = [
  remove('in every version', (version) => [`default-${version + 1}`]),
  remove('unknown ones', () => ['nowhere', '', 'a b']),
  remove('twice', () => ['orders', 'orders']),
  {
    api: 'DeleteTopics',
    name: 'by ids',
    from: 6,
    body: (_version, told) => ({
      topics: [
        { name: null, topicId: 'bWFkZS1mb3ItdGVzdHMtMQ' },
        { name: 'orders', topicId: told.orders },
        { name: null, topicId: NOBODY },
      ],
      timeoutMs: 5000,
    }),
  },
]
