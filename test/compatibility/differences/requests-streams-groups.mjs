// Streams groups (KIP-1071) through their life: topologies, internal topics, tasks, standby copies, endpoints, offsets,
// and other types of groups under the same name. With two processes, the sticky assignor has no choice to make.
const PREFIX = 'kip1071'
const GROUP = `${PREFIX}-app`
const [WIDE, NARROW] = [`${PREFIX}-wide`, `${PREFIX}-narrow`]

const internal = (name, more = {}) => ({
  name: `${PREFIX}-${name}`,
  partitions: 0,
  replicationFactor: 0,
  topicConfigs: [],
  ...more,
})
const subtopology = (subtopologyId, fields) => ({
  subtopologyId,
  sourceTopics: [],
  sourceTopicRegex: [],
  stateChangelogTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
  ...fields,
})
/** Each argument has the fields of a subtopology. */
const topology = (...parts) => ({
  epoch: 1,
  subtopologies: parts.map((fields, at) => subtopology(`${at}`, fields)),
})
const joined = (sourceTopics, repartitionSourceTopics = []) => [
  { sourceTopics, sourceTopicRegex: [], repartitionSourceTopics },
]

const COMPACTED = { topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }] }
const COUNTING = topology(
  { sourceTopics: [WIDE], repartitionSinkTopics: [`${PREFIX}-by-key`] },
  {
    repartitionSourceTopics: [internal('by-key')],
    stateChangelogTopics: [internal('counts', COMPACTED)],
  },
)
const NOTHING = { activeTasks: [], standbyTasks: [], warmupTasks: [] }
const JOIN = { memberEpoch: 0, rebalanceTimeoutMs: 60_000, topology: COUNTING, ...NOTHING }

/** Kafka lists missing internal topics in the order of a hash table. */
const withSortedTopics = ({ statusCode, statusDetail }) => ({
  statusCode,
  statusDetail: statusDetail.replace(/(?<=missing: )[^;]+/, (names) => names.split(', ').sort()),
})

/** A heartbeat with the member's last epochs; `acknowledges` reports the tasks that it was last given. */
const beat = (name, memberId, { acknowledges, until, shown = (it) => it, ...fields } = {}) => ({
  api: 'StreamsGroupHeartbeat',
  name,
  // A second heartbeat would race with the creation of the topics that the first has asked for.
  once: true,
  body: (_, told) => {
    const { groupId = GROUP } = fields
    told.member = `${groupId} ${memberId}`
    const { tasks, ...epochs } = told[told.member] ?? {}
    const first = { memberEpoch: 1, endpointInformationEpoch: 0 }
    const process = fields.memberEpoch === 0 ? { processId: `process-${memberId}` } : {}
    const owned = acknowledges ? tasks : {}
    return { groupId, memberId, ...first, ...epochs, ...process, ...owned, ...fields }
  },
  learn: (response, told) => {
    const { errorCode, memberEpoch, endpointInformationEpoch, activeTasks, standbyTasks } = response
    if (errorCode !== 0) return
    const given = activeTasks === null ? {} : { tasks: { ...NOTHING, activeTasks, standbyTasks } }
    told[told.member] = { ...told[told.member], memberEpoch, endpointInformationEpoch, ...given }
  },
  until,
  shown: (response) => shown({ ...response, status: response.status?.map(withSortedTopics) }),
})

/** The first member of a group of its own. */
const joinWith = (name, parts, more = {}) =>
  beat(name, 'anna', {
    ...JOIN,
    groupId: `${PREFIX} ${name}`,
    topology: topology(...parts),
    ...more,
  })

const describe = (name, ...groupIds) => ({
  api: 'StreamsGroupDescribe',
  name,
  body: () => ({ groupIds, includeAuthorizedOperations: true }),
})

const epochOf = (told, memberId) => told[`${GROUP} ${memberId}`]?.memberEpoch ?? 0

/** `by` is added to the member's epoch. */
const commit = (name, memberId, by, partitionIndex, topic = WIDE) => ({
  api: 'OffsetCommit',
  name: `in a streams group, ${name}`,
  from: 8,
  body: (version, told) => ({
    groupId: GROUP,
    memberId,
    generationIdOrMemberEpoch: epochOf(told, memberId) + by,
    topics: [
      {
        ...(version >= 10 ? { topicId: told[topic] } : { name: topic }),
        partitions: [{ partitionIndex, committedOffset: 5, committedMetadata: '' }],
      },
    ],
  }),
})

const committed = (name, memberId, by) => ({
  api: 'OffsetFetch',
  name: `in a streams group, ${name}`,
  from: 9,
  body: (_, told) => {
    const memberEpoch = epochOf(told, memberId) + by
    return { groups: [{ groupId: GROUP, memberId, memberEpoch, topics: null }] }
  },
})

const other = (api, name, body, more = {}) => ({ api, name, body: () => body, ...more })

const offsetDelete = (name, topic) =>
  other('OffsetDelete', `in a streams group, ${name}`, {
    groupId: GROUP,
    topics: [{ name: topic, partitions: [{ partitionIndex: 0 }] }],
  })

const classicJoin = (name, groupId) =>
  other(
    'JoinGroup',
    name,
    {
      groupId,
      sessionTimeoutMs: 60_000,
      rebalanceTimeoutMs: 60_000,
      memberId: '',
      groupInstanceId: 'comparing',
      protocolType: 'other',
      protocols: [{ name: 'any', metadata: new Uint8Array(0) }],
    },
    { once: true },
  )

const groupSetting = (name, resourceName, key, value) =>
  other(
    'IncrementalAlterConfigs',
    `of a streams group, ${name}`,
    {
      resources: [
        { resourceType: 32, resourceName, configs: [{ name: key, configOperation: 0, value }] },
      ],
      validateOnly: false,
    },
    { once: true },
  )

/** For a join that Kafka 4.4 accepts: a group of its own, without internal topics. */
const apart = (name) => ({
  groupId: `${PREFIX} ${name}`,
  topology: topology({ sourceTopics: [WIDE] }),
})

const invalid = Object.entries({
  'without a group': { groupId: '' },
  'with a blank group': { groupId: ' ' },
  'without a member id': { memberId: '' },
  'of a static member': { instanceId: 'one', ...apart('static') },
  'with an empty rack': { rackId: '' },
  'without a rebalance timeout': { rebalanceTimeoutMs: -1 },
  'without active tasks': { activeTasks: null },
  'without warm-up tasks': { warmupTasks: null },
  'joins with standby tasks': { standbyTasks: [{ subtopologyId: '0', partitions: [0] }] },
  'with warm-up tasks': { warmupTasks: [{ subtopologyId: '0', partitions: [0] }] },
  'with task offsets': { taskOffsets: [], ...apart('offsets') },
  'with task end offsets': { taskEndOffsets: [], ...apart('end offsets') },
  'without a topology': { topology: null },
  'with a topology after the join': { memberEpoch: 4 },
  'with some roles only': { memberEpoch: 4, topology: null, standbyTasks: null },
  'with an epoch below -2': { memberEpoch: -3 },
  'as a static leave': { memberEpoch: -2 },
  'in an unknown group': { memberEpoch: 4, topology: null },
  'as a leave of an unknown group': { memberEpoch: -1, topology: null },
}).map(([name, fields]) => ({ ...beat(name, 'nobody', { ...JOIN, ...fields }), once: false }))

const wide = { sourceTopics: [WIDE] }
const writes = (name) => ({ repartitionSinkTopics: [`${PREFIX}-${name}`] })
const reads = (name, more) => ({ repartitionSourceTopics: [internal(name, more)] })

const topologies = Object.entries({
  'with a regular expression': [{ sourceTopicRegex: ['a.*'] }],
  'with a topic of the broker': [{ sourceTopics: ['__consumer_offsets'] }],
  'with invalid names': [{ sourceTopics: ['a b'], repartitionSinkTopics: ['.'] }],
  'with a sized changelog': [{ ...wide, stateChangelogTopics: [internal('x', { partitions: 2 })] }],
  'with no subtopology': [],
  'with a subtopology without input': [{}],
  'with missing sources': [
    { sourceTopics: ['e', 'd', WIDE, 'c', 'b', 'a'].map((it) => `${it}1071`) },
  ],
  'with a loop': [{ ...reads('loop'), ...writes('loop') }],
  'with a topic that nobody writes': [{ ...wide, ...reads('unwritten') }],
  'with inputs of two sizes': [{ sourceTopics: [WIDE, NARROW] }],
  'with a join of two sizes': [{ sourceTopics: [WIDE, NARROW], copartitionGroups: joined([0, 1]) }],
  'with a join of a fixed size': [
    { ...wide, ...reads('fixed', { partitions: 3 }), copartitionGroups: joined([0], [0]) },
  ],
  'with a changelog of another size': [{ ...wide, stateChangelogTopics: [internal('narrow')] }],
  'with a join that narrows': [
    { ...wide, ...writes('narrowed') },
    { sourceTopics: [NARROW], ...reads('narrowed'), copartitionGroups: joined([0], [0]) },
  ],
  'with a chain against the order': [
    reads('last', { partitions: 5 }),
    { ...reads('middle'), ...writes('last') },
    { sourceTopics: [NARROW], ...writes('middle') },
  ],
  'malformed: an index outside its list': [{ ...wide, copartitionGroups: joined([1]) }],
  'malformed: two subtopologies of one id': [wide, { ...wide, subtopologyId: '0' }],
}).map(([name, parts]) => joinWith(name, parts))

const hasTasks = ({ activeTasks }) => activeTasks?.length > 0
const isReady = ({ groups }) => groups.every(({ groupState }) => groupState !== 'NotReady')

/** The topics appear one by one, and each may cost an epoch: a first group has them created. */
const creation = [
  beat('misses internal topics', 'anna', {
    ...JOIN,
    groupId: `${PREFIX}-first`,
  }),
  beat('gets tasks once they exist', 'anna', {
    groupId: `${PREFIX}-first`,
    until: hasTasks,
    shown: (response) => ({ ...response, memberEpoch: 0 }),
  }),
  other('DescribeConfigs', 'of an internal topic of a streams group', {
    resources: [
      { resourceType: 2, resourceName: `${PREFIX}-counts`, configurationKeys: ['cleanup.policy'] },
    ],
  }),
  other(
    'Metadata',
    'of internal topics of streams groups',
    {
      topics: ['by-key', 'counts', 'narrowed', 'middle', 'last'].map((it) => internal(it)),
      allowAutoTopicCreation: false,
    },
    { once: true, until: ({ topics }) => topics.every(({ errorCode }) => errorCode === 0) },
  ),
  joinWith(
    'cannot have its topic created',
    [{ ...wide, stateChangelogTopics: [internal('copies', { replicationFactor: 7 })] }],
    { until: ({ status }) => /failed/.test(status[0]?.statusDetail) },
  ),
]

/** Asked well before the rest: Kafka's coordinator learns of topics and settings a moment after they were made. */
export const streamsGroupTopicSteps = [
  {
    api: 'CreateTopics',
    name: 'for streams groups',
    once: true,
    body: () => ({
      topics: Object.entries({ [WIDE]: 4, [NARROW]: 2 }).map(([name, numPartitions]) => {
        return { name, numPartitions, replicationFactor: 1, assignments: [], configs: [] }
      }),
      timeoutMs: 2_000,
    }),
    learn: ({ topics }, told) => {
      for (const { name, topicId } of topics) told[name] = topicId
    },
  },
  groupSetting('standby replicas', GROUP, 'streams.num.standby.replicas', '1'),
  groupSetting('too many standby replicas', GROUP, 'streams.num.standby.replicas', '3'),
  groupSetting('a delay', `${PREFIX} waits`, 'streams.initial.rebalance.delay.ms', '600000'),
  groupSetting('an interval', `${PREFIX} is slow`, 'streams.assignment.interval.ms', '15000'),
]

export const streamsGroupSteps = [
  ...invalid,
  ...topologies,
  ...creation,
  describe('unknown and nameless', GROUP, ''),
  describe('not ready', `${PREFIX} with missing sources`, `${PREFIX} with a join of two sizes`),
  joinWith('waits', [wide]),
  joinWith('is slow', [wide]),
  beat('within the assignment interval', 'bert', {
    ...JOIN,
    groupId: `${PREFIX} is slow`,
    topology: topology(wide),
  }),
  describe('assigning', `${PREFIX} waits`, `${PREFIX} is slow`),

  beat('joins', 'anna', {
    ...JOIN,
    rackId: 'north',
    clientTags: [{ key: 'zone', value: 'one' }],
    userEndpoint: { host: 'anna', port: 80 },
  }),
  beat('of an unknown member', 'nobody'),
  beat('of an unknown member that leaves', 'nobody', { memberEpoch: -1 }),
  beat('with a later epoch', 'anna', { memberEpoch: 99 }),
  beat('acknowledges', 'anna', { acknowledges: true }),
  beat('of an unknown subtopology', 'anna', {
    ...NOTHING,
    activeTasks: [{ subtopologyId: '9', partitions: [0] }],
  }),
  beat('of an unknown task', 'anna', {
    ...NOTHING,
    standbyTasks: [{ subtopologyId: '1', partitions: [4] }],
  }),
  { ...describe('stable', GROUP), until: isReady },
  beat('with another topology', 'bert', { ...JOIN, topology: topology(wide) }),
  beat('with a later topology', 'bert', { ...JOIN, topology: { ...COUNTING, epoch: 2 } }),
  beat('of a second member, with an older topology', 'bert', {
    ...JOIN,
    topology: { ...topology(wide), epoch: 0 },
    userEndpoint: { host: 'bert', port: 80 },
  }),
  describe('reconciling', GROUP),
  beat('is told to revoke', 'anna'),
  beat('has not revoked yet', 'anna'),
  beat('waits for the tasks', 'bert', { acknowledges: true }),
  commit('while revoking', 'anna', 0, 3),
  beat('has revoked', 'anna', { acknowledges: true }),
  beat('after a lost response', 'anna', { acknowledges: true, memberEpoch: 2 }),
  beat('with an old epoch', 'anna', { memberEpoch: 1, acknowledges: true }),
  beat('gets the tasks', 'bert'),
  beat('that lacks tasks', 'bert', NOTHING),
  describe('with standby tasks', GROUP),
  commit('with its epoch', 'anna', 0, 0),
  commit('with an old epoch, of its task', 'anna', -1, 0),
  commit('with an old epoch, of a revoked task', 'anna', -1, 3),
  commit('with an old epoch, of a new task', 'bert', -1, 3),
  commit('with an old epoch, outside the topology', 'anna', -1, 0, NARROW),
  commit('with a later epoch', 'anna', 1, 0),
  commit('by nobody', 'nobody', 1, 0),
  commit('by an administrator', '', -1, 0),
  committed('with its epoch', 'anna', 0),
  committed('with an old epoch', 'anna', -1),
  committed('by nobody', 'nobody', 1),
  committed('by an administrator', null, -1),
  offsetDelete('of an input', WIDE),
  offsetDelete('of another topic', NARROW),
  other('DeleteGroups', 'a streams group with members', { groupsNames: [GROUP] }),
  other('DescribeGroups', 'a streams group', { groups: [GROUP] }),
  ...['ConsumerGroupDescribe', 'ShareGroupDescribe'].map((api) =>
    other(api, 'a streams group', { groupIds: [GROUP], includeAuthorizedOperations: false }),
  ),
  other('ConsumerGroupHeartbeat', 'in a streams group', {
    groupId: GROUP,
    memberId: 'carl',
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: [WIDE],
    topicPartitions: [],
  }),
  classicJoin('in a streams group with members', GROUP),
  other(
    'ListGroups',
    'streams groups',
    { typesFilter: ['Streams'], statesFilter: ['stable', 'not_ready', 'assigning'] },
    { from: 5 },
  ),
  beat('joins again after it was fenced', 'bert', JOIN),
  beat('leaves, and asks all to stop', 'bert', { memberEpoch: -1, shutdownApplication: true }),
  beat('is asked to stop', 'anna', { acknowledges: true }),
  beat('leaves last', 'anna', { memberEpoch: -1 }),
  describe('empty', GROUP),
  commit('by an administrator, when empty', '', -1, 1),
  offsetDelete('when empty', WIDE),
  beat('is not asked to stop any more', 'carl', JOIN),
  beat('leaves again', 'carl', { memberEpoch: -1 }),
  classicJoin('in an empty streams group', GROUP),
  beat('in a classic group', 'dora', JOIN),
  describe('a classic group', GROUP),
  other(
    'LeaveGroup',
    'the classic group that was a streams group',
    { groupId: GROUP, members: [{ memberId: '', groupInstanceId: 'comparing' }] },
    { once: true },
  ),
  beat('in an empty classic group', 'dora', JOIN),
  committed('that the classic group has left', null, -1),
  beat('leaves for good', 'dora', { memberEpoch: -1 }),
  other('DeleteGroups', 'an empty streams group', { groupsNames: [GROUP] }),
]

const STATIC = `${PREFIX}-static`
const offsetsOf = (...pairs) =>
  pairs.map(([partition, offset]) => ({ subtopologyId: '0', partition, offset }))
const ofStatic = (name, memberId, fields) => beat(name, memberId, { groupId: STATIC, ...fields })
const staticJoin = (name, memberId, instanceId, fields) =>
  ofStatic(name, memberId, {
    ...JOIN,
    topology: topology(wide),
    instanceId,
    processId: `of-${instanceId}`,
    ...fields,
  })
const TAGGED = `${PREFIX} is tagged`

/** What Kafka 4.4 has added: static members, the offsets of tasks, client tags, and descriptions of topologies. */
export const streamsGroupKafka44Steps = [
  groupSetting('tags', TAGGED, 'streams.rack.aware.assignment.tags', 'zone,row'),
  groupSetting('a tag twice', TAGGED, 'streams.rack.aware.assignment.tags', 'zone, zone'),
  groupSetting('the assignor', TAGGED, 'streams.assignor.name', 'sticky'),
  groupSetting('an unknown assignor', TAGGED, 'streams.assignor.name', 'other'),
  groupSetting('a recovery lag', TAGGED, 'streams.acceptable.recovery.lag', '77'),
  groupSetting('warm-up tasks', TAGGED, 'streams.num.warmup.replicas', '5'),
  groupSetting('too many warm-up tasks', TAGGED, 'streams.num.warmup.replicas', '21'),
  groupSetting('no offloading', TAGGED, 'streams.assignor.offload.enable', 'false'),
  groupSetting('an offset interval', TAGGED, 'streams.task.offset.interval.ms', '20000'),
  groupSetting('a short offset interval', TAGGED, 'streams.task.offset.interval.ms', '10'),
  groupSetting('a short session', TAGGED, 'streams.session.timeout.ms', '10'),
  staticJoin('with an empty instance id', 'anna', ''),
  staticJoin('joins statically', 'anna', 'one', { userEndpoint: { host: 'anna', port: 80 } }),
  staticJoin('with an instance id that is in use', 'bert', 'one'),
  staticJoin('joins statically twice', 'anna', 'one'),
  ofStatic('with the instance id of another', 'bert', { instanceId: 'one' }),
  ofStatic('with an unknown instance id', 'anna', { instanceId: 'two' }),
  ofStatic('reports offsets', 'anna', {
    acknowledges: true,
    taskOffsets: offsetsOf([3, 30], [1, 10]),
    taskEndOffsets: offsetsOf([1, 15]),
  }),
  ofStatic('reports only end offsets', 'anna', { taskEndOffsets: offsetsOf([1, 16]) }),
  ofStatic('reports an offset twice', 'anna', { taskOffsets: offsetsOf([1, 1], [1, 2]) }),
  describe('with offsets', STATIC),
  ofStatic('leaves statically as another', 'bert', { instanceId: 'one', memberEpoch: -2 }),
  ofStatic('leaves statically', 'anna', { instanceId: 'one', memberEpoch: -2 }),
  describe('after a static leave', STATIC),
  staticJoin('takes the tasks over', 'bert', 'one', { userEndpoint: { host: 'bert', port: 80 } }),
  describe('after a takeover', STATIC),
  ofStatic('after it was replaced', 'anna', { instanceId: 'one', memberEpoch: 2 }),
  ofStatic('leaves statically again', 'bert', { instanceId: 'one', memberEpoch: -2 }),
  staticJoin('takes over in another process', 'carl', 'one', { processId: 'another' }),
  describe('after a takeover in another process', STATIC),
  ofStatic('leaves for good with its instance id', 'carl', { instanceId: 'one', memberEpoch: -1 }),
  describe('without its static member', STATIC),
  {
    ...joinWith('is tagged', [wide], { clientTags: [{ key: 'zone', value: 'one' }] }),
    once: false,
  },
  other(
    'StreamsGroupDescribe',
    'with the description of the topology',
    {
      groupIds: [TAGGED, 'nobodys'],
      includeAuthorizedOperations: false,
      includeTopologyDescription: true,
    },
    { from: 1 },
  ),
  ...[TAGGED, 'nobodys', ''].map((groupId) =>
    other('StreamsGroupTopologyDescriptionUpdate', `of the group '${groupId}'`, {
      groupId,
      memberId: 'anna',
      topologyEpoch: 1,
      topologyDescription: { subtopologies: [], globalStores: [] },
    }),
  ),
]
