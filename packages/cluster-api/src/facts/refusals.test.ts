// The reasons of refusals, and the clients that a fact blames, from single requests to a broker in this process.
import { eventually } from '@actorlog/assert/eventually'
import { factText, notesOf, outcomeOf } from '@actorlog/cluster-history/facts'
import { type Api, errorCodes } from '@actorlog/protocol'
import * as apis from '@actorlog/protocol/client'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import t from 'tap'
import { Cluster } from '../cluster/cluster.ts'
import { askAndStay } from '../raw-request.test.kit.ts'

const cluster = await Cluster.start({ brokers: 1, port: 'auto', timing: 'fast' })
t.teardown(() => cluster.close())
const notes = notesOf(cluster.ownBrokers)
const ask = <Q, QI, R, RI>(api: Api<Q, QI, R, RI>, version: number, request: QI) =>
  askAndStay(cluster, api, version, request)
const facts = async () => outcomeOf(await notes.read('mark'), 'all').facts
const texts = async (kind: string) => (await facts()).filter((it) => it.kind === kind).map(factText)
const seek = (key: string) => ask(apis.findCoordinatorApi, 3, { key })

const config = { 'cleanup.policy': 'compact', 'message.timestamp.before.max.ms': '3600000' }
await cluster.admin.createTopics([
  { name: 'prices', partitions: 1, config },
  { name: 'orders', partitions: 1 },
])
// The brokers create the topics of the coordinators for the first client that needs them.
for (const group of ['billing', 'workers', 'of-the-last-run', 'altered', 'noted'])
  await cluster.admin.describeGroups([group]).catch(() => {})
await eventually(
  async () => (await ask(apis.findCoordinatorApi, 3, { key: 'a', keyType: 1 })).errorCode === 0,
)
const transaction = { transactionalId: 'a', transactionTimeoutMs: 1_000 }
await eventually(async () => (await ask(apis.initProducerIdApi, 4, transaction)).errorCode === 0)

async function send(topic: string, message: object, acks = -1): Promise<void> {
  const brokers = cluster.bootstrapServers.split(',')
  const kafka = new Kafka({
    clientId: 'shop',
    brokers,
    logLevel: logLevel.NOTHING,
    connectionTimeout: 60_000,
  })
  const createPartitioner = Partitioners.DefaultPartitioner
  const producer = kafka.producer({ retry: { retries: 0 }, createPartitioner })
  await producer.connect()
  await producer.send({ topic, acks, messages: [{ value: 'a', ...message }] }).catch(() => {})
  if (acks === 0) await eventually(async () => (await texts('closed-connection')).length > 0)
  await producer.disconnect()
}

const join = { groupId: 'billing', memberId: '', protocolType: 'consumer', protocols: [] }
const produce = (name: string, index: number, acks = 1) =>
  ask(apis.produceApi, 8, {
    acks,
    timeoutMs: 60_000,
    topicData: [{ name, partitionData: [{ index, records: null }] }],
  })

const REFUSALS: readonly (readonly [string, () => Promise<unknown>, RegExp])[] = [
  [
    'a record without a key',
    () => send('prices', {}),
    /INVALID_RECORD: a compacted topic needs a key/,
  ],
  [
    'an old record',
    () => send('prices', { key: 'a', timestamp: '1000' }),
    /INVALID_TIMESTAMP: .*\b1000\b/,
  ],
  [
    'a missing partition',
    () => produce('orders', 5),
    /: the topic has no partition 5, its last is 0$/,
  ],
  ['an internal topic', () => produce('__consumer_offsets', 0), /: the topic is internal$/],
  ['wrong acks', () => produce('orders', 0, 2), /: acks is 2, and must be -1, 0 or 1$/],
  ['a wrong name', () => ask(apis.metadataApi, 9, { topics: [{ name: 'a b' }] }), /'a b' contains/],
  [
    'a name that collides',
    async () => {
      await cluster.admin.createTopics({ name: 'a.b' })
      await ask(apis.metadataApi, 9, { topics: [{ name: 'a_b' }] })
    },
    /collides with .*a\.b/,
  ],
  [
    'a long session',
    () => ask(apis.joinGroupApi, 5, { ...join, sessionTimeoutMs: 2_000_000 }),
    /: the timeout is 2000000 ms, group.min.session.timeout.ms is \d+, and group.max.session.timeout.ms is 1800000$/,
  ],
  [
    'a long transaction',
    () => ask(apis.initProducerIdApi, 4, { ...transaction, transactionTimeoutMs: 1_000_000 }),
    /: the timeout is 1000000 ms, and transaction.max.timeout.ms is 900000$/,
  ],
  [
    'long metadata of an offset',
    () => {
      const offset = { partitionIndex: 0, committedOffset: 0, committedMetadata: 'a'.repeat(5_000) }
      const topics = [{ name: 'prices', partitions: [offset] }]
      return ask(apis.offsetCommitApi, 8, { groupId: 'noted', topics })
    },
    /OFFSET_METADATA_TOO_LARGE: offset.metadata.max.bytes is 4096$/,
  ],
  [
    'two mistakes of one kind',
    async () => {
      for (const name of ['first.setting', 'last.setting'])
        await cluster.admin.createTopics({ name: 'a', config: { [name]: '1' } }).catch(() => {})
    },
    /2 times with INVALID_CONFIG: .*last.setting/,
  ],
  [
    'a group of another kind',
    async () => {
      const member = { groupId: 'workers', memberEpoch: 0, subscribedTopicNames: ['prices'] }
      await ask(apis.shareGroupHeartbeatApi, 1, { ...member, memberId: 'a' })
      await ask(apis.consumerGroupHeartbeatApi, 1, {
        ...member,
        memberId: 'b',
        rebalanceTimeoutMs: 1_000,
        topicPartitions: [],
      })
    },
    /GROUP_ID_NOT_FOUND: Group workers is not a consumer group/,
  ],
]

for (const [name, act, reason] of REFUSALS) {
  t.test(`the fact has the reason for ${name}`, async (t) => {
    await notes.mark()
    await act()
    t.match(await texts('refused-request'), [reason])
  })
}

t.test('with acks=0, the closed connection has the reason', async (t) => {
  await notes.mark()
  await send('prices', {}, 0)
  t.match(await texts('closed-connection'), [/INVALID_RECORD: a compacted topic needs a key/])
})

/** The cause of an unread record after these requests, and the client that it names. */
async function causeAfter(act: () => Promise<unknown>) {
  await notes.mark()
  await act()
  await send('orders', {})
  const unread = (await facts()).find((it) => it.kind === 'unread-records')
  return [unread?.cause, unread?.otherClient]
}

const groupId = 'of-the-last-run'
const described = { groupIds: [groupId], includeAuthorizedOperations: false }
const OF_ADMIN_CLIENTS: Readonly<Record<string, () => Promise<unknown>>> = {
  DeleteGroups: () => ask(apis.deleteGroupsApi, 2, { groupsNames: [groupId] }),
  DescribeGroups: () => ask(apis.describeGroupsApi, 6, { groups: [groupId] }),
  OffsetDelete: () => ask(apis.offsetDeleteApi, 0, { groupId, topics: [] }),
  LeaveGroup: () => ask(apis.leaveGroupApi, 5, { groupId, members: [{ memberId: 'a' }] }),
  ConsumerGroupDescribe: () => ask(apis.consumerGroupDescribeApi, 0, described),
  ShareGroupDescribe: () => ask(apis.shareGroupDescribeApi, 1, described),
  StreamsGroupDescribe: () => ask(apis.streamsGroupDescribeApi, 0, described),
  DescribeShareGroupOffsets: () =>
    ask(apis.describeShareGroupOffsetsApi, 0, { groups: [{ groupId, topics: null }] }),
  AlterShareGroupOffsets: () =>
    ask(apis.alterShareGroupOffsetsApi, 0, { groupId: 'altered', topics: [] }),
  DeleteShareGroupOffsets: () => ask(apis.deleteShareGroupOffsetsApi, 0, { groupId, topics: [] }),
}

for (const [api, request] of Object.entries(OF_ADMIN_CLIENTS)) {
  t.test(`a client that sends only ${api} is no consumer`, async (t) => {
    t.same(await causeAfter(() => seek(groupId).then(request)), ['no-consumer', undefined])
  })
}

t.test('a consumer is blamed although its client id was refused for another group', async (t) => {
  const act = async () => {
    await seek('billing')
    await seek(groupId).then(OF_ADMIN_CLIENTS['DeleteGroups'])
  }
  t.same(await causeAfter(act), ['never-joined', 'raw'])
  t.match(await texts('unread-records'), [/group "billing"/])
})

const READS: Readonly<Record<string, (partition: number) => Promise<unknown>>> = {
  Fetch: (partition) =>
    ask(apis.fetchApi, 11, {
      maxWaitMs: 0,
      minBytes: 0,
      topics: [
        { topic: 'orders', partitions: [{ partition, fetchOffset: 0, partitionMaxBytes: 1_000 }] },
      ],
    }),
  ListOffsets: (partitionIndex) =>
    ask(apis.listOffsetsApi, 5, {
      replicaId: -1,
      topics: [{ name: 'orders', partitions: [{ partitionIndex, timestamp: -2 }] }],
    }),
  OffsetFetch: (partition) =>
    ask(apis.offsetFetchApi, 5, {
      groupId: 'billing',
      topics: [{ name: 'orders', partitionIndexes: [partition] }],
    }),
}

for (const [api, read] of Object.entries(READS)) {
  t.test(`${api} shows a consumer whose partition does not exist`, async (t) => {
    const thrice = () => Promise.all([5, 5, 5].map(read))
    t.same(await causeAfter(thrice), ['missing-partition', 'raw'])
    const who = api === 'OffsetFetch' ? 'group "billing" (client "raw")' : 'client "raw"'
    t.same(await texts('missing-partition'), [
      `${who} asked for partition 5 of topic "orders", which has only 1 partition`,
    ])
    t.same(await texts('refused-request'), [])
  })
}

t.test('a partition that was added later is not missing', async (t) => {
  await notes.mark()
  await READS['Fetch']?.(1)
  t.match(await texts('missing-partition'), [/partition 1 /])
  await ask(apis.createPartitionsApi, 3, {
    topics: [{ name: 'orders', count: 2, assignments: null }],
    validateOnly: false,
    timeoutMs: 60_000,
  })
  await t.resolves(eventually(async () => (await texts('missing-partition')).length === 0))
})

t.test('a question about a transactional id that is new is no fact', async (t) => {
  const request = { transactionalIds: ['never-used'] }
  const { transactionStates } = await ask(apis.describeTransactionsApi, 0, request)
  t.match(transactionStates, [{ errorCode: errorCodes.TRANSACTIONAL_ID_NOT_FOUND }])
  t.notMatch((await texts('refused-request')).join(), /TRANSACTIONAL_ID_NOT_FOUND/)
})
