// Topics, their configs, and producer ids.
import { type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type { CreateTopicsRequestCreatableTopic } from '@actorlog/protocol/client'
import t from 'tap'
import { topicByName } from '../image.ts'
import { Cluster, directoryOf, uuid } from './cluster.test.kit.ts'
import { faultOfVolume } from './configs.ts'

const E = errorCodes

t.test("CreateTopics is validated in Kafka's order", async (t) => {
  const cluster = new Cluster().start(1, 2)
  const at = (brokerIds: number[], partitionIndex = 0) => ({ partitionIndex, brokerIds })
  const cases: [string, Partial<CreateTopicsRequestCreatableTopic>, number][] = [
    ['__cluster_metadata', {}, E.INVALID_REQUEST],
    ['', {}, E.INVALID_TOPIC_EXCEPTION],
    ['..', {}, E.INVALID_TOPIC_EXCEPTION],
    ['ü', {}, E.INVALID_TOPIC_EXCEPTION],
    ['x'.repeat(250), {}, E.INVALID_TOPIC_EXCEPTION],
    ['my.topic', {}, E.NONE],
    ['my.topic', {}, E.TOPIC_ALREADY_EXISTS],
    ['my_topic', {}, E.INVALID_TOPIC_EXCEPTION],
    ['c', { configs: [{ name: 'retention.ms', value: null }] }, E.INVALID_CONFIG],
    ['c', { configs: [{ name: 'retention.ms', value: 'x' }] }, E.INVALID_CONFIG],
    ['c', { configs: [{ name: 'no.such', value: '1' }] }, E.INVALID_CONFIG],
    ['d', { assignments: [at([1])], numPartitions: 1 }, E.INVALID_REQUEST],
    ['d', { assignments: [at([1])], replicationFactor: 1 }, E.INVALID_REQUEST],
    ['d', { assignments: [at([1], 1)] }, E.INVALID_REPLICA_ASSIGNMENT],
    ['d', { assignments: [at([1]), at([2])] }, E.INVALID_REPLICA_ASSIGNMENT],
    ['d', { assignments: [at([])] }, E.INVALID_REPLICA_ASSIGNMENT],
    ['d', { assignments: [at([1, 1])] }, E.INVALID_REPLICA_ASSIGNMENT],
    ['d', { assignments: [at([1, 2]), at([1], 1)] }, E.INVALID_REPLICA_ASSIGNMENT],
    ['d', { assignments: [at([7])] }, E.INVALID_REPLICA_ASSIGNMENT],
    ['e', { replicationFactor: 0 }, E.INVALID_REPLICATION_FACTOR],
    ['e', { replicationFactor: -2 }, E.INVALID_REPLICATION_FACTOR],
    ['e', { replicationFactor: 3 }, E.INVALID_REPLICATION_FACTOR],
    ['e', { numPartitions: 0 }, E.INVALID_PARTITIONS],
    ['e', { numPartitions: -2 }, E.INVALID_PARTITIONS],
    ['e', { numPartitions: 10_001 }, E.POLICY_VIOLATION],
    ['e', { numPartitions: -1, replicationFactor: -1 }, E.NONE],
  ]
  for (const [name, more, expected] of cases) {
    const { errorCode, errorMessage } = cluster.create(name, more)
    t.equal(errorCode, expected, `${name} ${JSON.stringify(more)}: ${errorMessage}`)
  }
})

t.test(
  'a request for too many partitions is rejected, even if their number is the default',
  async (t) => {
    const cluster = new Cluster(1, new Map([['num.partitions', '4000']])).start(1)
    const topic = { numPartitions: -1, replicationFactor: 1, assignments: [], configs: [] }
    const ask = (...names: string[]) => {
      const topics = names.map((name) => ({ ...topic, name }))
      const request = { topics, timeoutMs: 1, validateOnly: true }
      return cluster.ask('createTopics', request).topics.map(({ errorCode }) => errorCode)
    }
    t.same(ask('a', 'b'), [E.NONE, E.NONE])
    t.same(ask('a', 'b', 'c'), [E.POLICY_VIOLATION, E.POLICY_VIOLATION, E.POLICY_VIOLATION])
  },
)

t.test('assigned partitions count toward the 10,000 of one request', async (t) => {
  const cluster = new Cluster().start(1)
  const assignments = [0, 1].map((partitionIndex) => ({ partitionIndex, brokerIds: [1] }))
  const ask = (numPartitions: number) => {
    const topics = [
      { name: 'a', numPartitions, replicationFactor: 1, assignments: [], configs: [] },
      { name: 'b', numPartitions: -1, replicationFactor: -1, assignments, configs: [] },
    ]
    const request = { topics, timeoutMs: 1, validateOnly: true }
    return cluster.ask('createTopics', request).topics.map(({ errorCode }) => errorCode)
  }
  t.same(ask(9_998), [E.NONE, E.NONE])
  t.same(ask(9_999), [E.POLICY_VIOLATION, E.POLICY_VIOLATION])
})

t.test('one request may change 10,000 resources and 6 MiB of configs', async (t) => {
  const ofCount = (length: number) =>
    faultOfVolume(Array.from({ length }, () => ({ resourceName: 'a', configs: [] })))?.errorCode
  t.same([ofCount(10_000), ofCount(10_001)], [undefined, E.POLICY_VIOLATION])
  const ofSize = (sizeBytes: number) => {
    // Each of the two records takes 20 bytes, and one for each of its names.
    const configs = [
      { name: 'b', value: 'x'.repeat(sizeBytes - 2 * 22) },
      { name: 'c', value: null },
    ]
    return faultOfVolume([{ resourceName: 'a', configs }])?.errorCode
  }
  t.same([ofSize(6 << 20), ofSize((6 << 20) + 1)], [undefined, E.POLICY_VIOLATION])
})

t.test("CreateTopics returns the topic's configs, and writes one batch", async (t) => {
  const cluster = new Cluster().start(1, 2, 3)
  const configs = [{ name: 'retention.ms', value: '1000' }]
  const asked = { numPartitions: 2, replicationFactor: 2, configs }
  const { offset } = cluster
  t.equal(cluster.create('a', asked, true).errorCode, E.NONE)
  t.equal(cluster.offset, offset, 'validation writes nothing')
  const result = cluster.create('a', asked)
  t.match(result, { numPartitions: 2, replicationFactor: 2, topicConfigErrorCode: 0 })
  const retention = result.configs?.find(({ name }) => name === 'retention.ms')
  t.match(retention, { value: '1000', configSource: 1, isSensitive: false, readOnly: false })
  t.ok((result.configs?.length ?? 0) > 25, 'all topic configs are listed')
  const topic = topicByName(cluster.image, 'a')
  t.equal(topic?.id, result.topicId)
  t.match(cluster.partition('a'), { leaderEpoch: 0, partitionEpoch: 0, recovering: false })
  const { replicas, leader, isr, directories } = cluster.partition('a')
  t.same([leader, isr, directories], [replicas[0], replicas, replicas.map(directoryOf)])
  t.same(
    cluster.log.at(-1)?.records.map(({ type }) => type),
    ['topic', 'config', 'partition', 'partition'],
  )
  const twice = { name: 'b', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  const request = { topics: [twice, twice], timeoutMs: 1, validateOnly: false }
  t.match(cluster.ask('createTopics', request).topics, [{ errorCode: E.INVALID_REQUEST }])
  const both = {
    ...request,
    topics: [
      { ...twice, name: 'x.y' },
      { ...twice, name: 'x_y' },
    ],
  }
  t.match(cluster.ask('createTopics', both).topics, [
    { errorCode: E.NONE },
    { errorCode: E.INVALID_TOPIC_EXCEPTION },
  ])
})

t.test('a fenced broker gets replicas, but does not lead', async (t) => {
  const cluster = new Cluster().start(1)
  cluster.register(2)
  t.equal(cluster.create('a', { numPartitions: 4, replicationFactor: 2 }).errorCode, E.NONE)
  for (let id = 0; id < 4; id++) {
    t.match(cluster.partition('a', id), { replicas: [1, 2], isr: [1], leader: 1 })
  }
  cluster.tick(10_000)
  t.equal(cluster.create('b').errorCode, E.INVALID_REPLICATION_FACTOR, 'no broker could lead')
})

t.test('replicas are spread over racks first, then over brokers', async (t) => {
  const cluster = new Cluster(3)
  for (let id = 1; id <= 6; id++) {
    cluster.register(id, `rack-${id % 3}`)
    cluster.beat(id)
  }
  cluster.create('a', { numPartitions: 60, replicationFactor: 3 })
  const leaders = new Map<number, number>()
  const replicas = new Map<number, number>()
  for (let id = 0; id < 60; id++) {
    const partition = cluster.partition('a', id)
    t.equal(new Set(partition.replicas.map((broker) => broker % 3)).size, 3, 'one per rack')
    leaders.set(partition.leader, (leaders.get(partition.leader) ?? 0) + 1)
    for (const broker of partition.replicas) replicas.set(broker, (replicas.get(broker) ?? 0) + 1)
  }
  t.same([...leaders.values()], [10, 10, 10, 10, 10, 10])
  t.same([...replicas.values()], [30, 30, 30, 30, 30, 30])
})

t.test('topics are deleted by name or by id', async (t) => {
  const cluster = new Cluster().start(1)
  for (const name of ['a', 'b', 'c', 'd.e']) cluster.create(name)
  const id = (name: string) => topicByName(cluster.image, name)?.id ?? ZERO_UUID
  const ask = (topics: { name: string | null; topicId: Uuid }[], topicNames: string[] = []) =>
    cluster
      .ask('deleteTopics', { topics, topicNames, timeoutMs: 1 })
      .responses.map(({ errorCode }) => errorCode)
  t.same(ask([], ['a', 'no']), [E.NONE, E.UNKNOWN_TOPIC_OR_PARTITION])
  const c = { name: null, topicId: id('c') }
  t.same(
    ask([
      { name: null, topicId: ZERO_UUID },
      { name: 'b', topicId: id('b') },
      { name: null, topicId: uuid(3, 3, 3) },
      c,
    ]),
    [E.INVALID_REQUEST, E.INVALID_REQUEST, E.UNKNOWN_TOPIC_ID, E.NONE],
  )
  t.same(
    ask([
      { name: 'b', topicId: ZERO_UUID },
      { name: null, topicId: id('b') },
    ]),
    [E.INVALID_REQUEST],
    'a name and an id of the same topic',
  )
  t.same(ask([], ['b', 'd.e', 'b']), [E.INVALID_REQUEST, E.NONE], 'one answer for each topic')
  t.equal(cluster.create('d_e').errorCode, E.NONE, 'its name is free again')
  const kept = new Cluster(1, new Map([['delete.topic.enable', 'false']])).start(1)
  const { responses } = kept.ask('deleteTopics', { topics: [], topicNames: ['no'], timeoutMs: 1 })
  t.match(responses, [{ errorCode: E.TOPIC_DELETION_DISABLED }], 'for any topic')
  t.same([...cluster.image.topicIds.keys()].sort(), ['b', 'd_e'])
})

t.test('CreatePartitions adds partitions with given or chosen replicas', async (t) => {
  const cluster = new Cluster().start(1, 2, 3).placed('a', [1, 2])
  const ask = (count: number, assignments: number[][] | null = null, name = 'a') => {
    const lists = assignments?.map((brokerIds) => ({ brokerIds })) ?? null
    const topics = [{ name, count, assignments: lists }]
    return cluster.ask('createPartitions', { topics, timeoutMs: 1, validateOnly: false }).results[0]
  }
  t.match(ask(2, null, 'no'), { errorCode: E.UNKNOWN_TOPIC_OR_PARTITION })
  t.match(ask(1), { errorCode: E.INVALID_PARTITIONS })
  t.match(ask(0), { errorCode: E.INVALID_PARTITIONS })
  t.match(ask(3, [[1, 2]]), { errorCode: E.INVALID_REPLICA_ASSIGNMENT })
  t.match(ask(2, [[1]]), { errorCode: E.INVALID_REPLICA_ASSIGNMENT })
  t.match(ask(2, [[3, 1]]), { errorCode: E.NONE })
  t.match(ask(4), { errorCode: E.NONE })
  t.match(cluster.partition('a', 1), { replicas: [3, 1], leader: 3 })
  t.equal(cluster.partition('a', 3).replicas.length, 2)
})

t.test('producer ids are allocated in blocks, and each only once', async (t) => {
  const cluster = new Cluster().start(1)
  const brokerEpoch = cluster.image.brokers.get(1)?.epoch ?? -1
  const ask = (epoch: number) => {
    return cluster.ask('allocateProducerIds', { brokerId: 1, brokerEpoch: epoch })
  }
  t.match(ask(brokerEpoch), { producerIdStart: 0, producerIdLen: 1000 })
  t.match(ask(brokerEpoch), { producerIdStart: 1000 })
  t.match(ask(0), { errorCode: E.STALE_BROKER_EPOCH })
})

t.test('config changes of a resource are applied completely or not at all', async (t) => {
  const cluster = new Cluster().start(1)
  cluster.create('a')
  type Change = [name: string, operation: number, value: string | null]
  const ask = (resourceType: number, resourceName: string, ...changes: Change[]) => {
    const configs = changes.map(([name, configOperation, value]) => {
      return { name, configOperation, value }
    })
    const resources = [{ resourceType, resourceName, configs }]
    return cluster.ask('incrementalAlterConfigs', { resources, validateOnly: false }).responses[0]
      ?.errorCode
  }
  const of = (key: string) => Object.fromEntries(cluster.image.configs.get(key) ?? [])
  t.equal(ask(2, 'a', ['retention.ms', 0, '5'], ['cleanup.policy', 2, 'compact']), E.NONE)
  t.same(of('2:a'), { 'retention.ms': '5', 'cleanup.policy': 'delete,compact' })
  t.equal(ask(2, 'a', ['cleanup.policy', 3, 'delete'], ['retention.ms', 1, null]), E.NONE)
  t.same(of('2:a'), { 'cleanup.policy': 'compact' })
  t.equal(ask(2, 'a', ['retention.ms', 0, '6'], ['segment.ms', 0, 'x']), E.INVALID_CONFIG)
  t.same(of('2:a'), { 'cleanup.policy': 'compact' })
  t.equal(ask(2, 'a', ['retention.ms', 2, '6']), E.INVALID_CONFIG)
  t.equal(ask(2, 'a', ['cleanup.policy', 2, '']), E.INVALID_CONFIG)
  t.equal(ask(2, 'a', ['cleanup.policy', 2, ' ,']), E.INVALID_CONFIG)
  t.equal(ask(2, 'a', ['cleanup.policy', 2, 'compact,']), E.NONE)
  t.equal(ask(2, 'a', ['cleanup.policy', 2, ',']), E.NONE, 'commas alone are nothing')
  t.equal(ask(2, 'a', ['cleanup.policy', 3, ' compact']), E.NONE, 'spaces count')
  t.same(of('2:a'), { 'cleanup.policy': 'compact' })
  const replicas = (count: number) => Array.from({ length: count }, (_, i) => `${i}:1`).join()
  const throttled = 'leader.replication.throttled.replicas'
  t.equal(ask(2, 'a', [throttled, 0, replicas(4000)]), E.NONE)
  t.equal(ask(2, 'a', [throttled, 2, replicas(5000)]), E.INVALID_CONFIG, 'too long to be read back')
  t.equal(ask(2, 'a', [throttled, 1, null]), E.NONE)
  const configs = [{ name: throttled, value: replicas(5000) }]
  t.equal(cluster.create('b', { configs }).errorCode, E.INVALID_CONFIG)
  t.equal(ask(2, 'a', ['retention.ms', 0, null]), E.INVALID_REQUEST)
  t.equal(ask(2, 'a', ['retention.ms', 9, '1']), E.INVALID_REQUEST)
  t.equal(ask(2, 'a', ['retention.ms', 0, '1'], ['retention.ms', 1, null]), E.INVALID_REQUEST)
  t.equal(ask(2, 'no', ['retention.ms', 0, '1']), E.UNKNOWN_TOPIC_OR_PARTITION)
  t.equal(ask(2, 'no', ['retention.ms', 0, 'x']), E.INVALID_CONFIG, 'in Kafka’s order')
  t.equal(ask(2, 'n o', ['retention.ms', 0, 'x']), E.INVALID_TOPIC_EXCEPTION)
  t.equal(ask(3, 'a', ['retention.ms', 0, '1']), E.INVALID_REQUEST)
  t.equal(ask(4, '', ['log.retention.ms', 0, '1']), E.NONE)
  t.equal(ask(4, '1', ['no.such', 0, '1']), E.NONE)
  t.equal(ask(4, '9', ['log.retention.ms', 0, '1']), E.BROKER_ID_NOT_REGISTERED)
  t.equal(ask(4, 'x', ['log.retention.ms', 0, '1']), E.INVALID_REQUEST)
  const perIp = 'max.connections.per.ip'
  t.equal(ask(4, '', [perIp, 0, '0']), E.INVALID_REQUEST, 'it would lock out every admin')
  t.equal(ask(4, '', [perIp, 0, '0'], [`${perIp}.overrides`, 0, 'localhost:9']), E.NONE)
  t.equal(ask(4, '', [`${perIp}.overrides`, 1, null]), E.INVALID_REQUEST)
  t.equal(ask(4, '', ['cleanup.policy', 0, 'delete']), E.NONE, 'kept, as Kafka does for plug-ins')
  t.equal(ask(4, '', ['ssl.keystore.type', 0, 'JKS']), E.INVALID_REQUEST)
  t.equal(ask(32, 'g', ['consumer.session.timeout.ms', 0, '50000']), E.NONE)
  t.equal(ask(32, '', ['consumer.session.timeout.ms', 0, '50000']), E.INVALID_REQUEST)
  t.equal(ask(16, 'm', ['interval.ms', 0, '1000']), E.NONE)
  const replace = (value: string | null) => {
    const configs = [{ name: 'segment.ms', value }]
    const resources = [{ resourceType: 2, resourceName: 'a', configs }]
    return cluster.ask('alterConfigs', { resources, validateOnly: false }).responses[0]?.errorCode
  }
  t.equal(replace('7'), E.NONE)
  t.same(of('2:a'), { 'segment.ms': '7' })
  t.equal(replace(null), E.INVALID_REQUEST)
  cluster.ask('deleteTopics', { topics: [], topicNames: ['a'], timeoutMs: 1 })
  t.same(of('2:a'), {}, 'configs are deleted with their topic')
})

t.test('a manual assignment with a count is refused with the name of that count', async (t) => {
  const cluster = new Cluster().start(1)
  const assignments = [{ partitionIndex: 0, brokerIds: [1] }]
  const why = (more: object) => cluster.create('a', { assignments, ...more }).errorMessage
  t.match(why({ numPartitions: 1 }), /but numPartitions was not set to -1/)
  t.match(why({ replicationFactor: 1 }), /but replication factor was not set to -1/)
  t.match(why({ numPartitions: 1, replicationFactor: 1 }), /but replication factor was/)
})
