// Metadata, ApiVersions, DescribeCluster, DescribeTopicPartitions, DescribeQuorum, FindCoordinator: what
// clients learn about the cluster.
import { ZERO_UUID } from '@actorlog/bytes'
import { BrokerSettings, NO_LAYERS } from '@actorlog/config'
import { type BrokerImage, PersistentMap, topicByName } from '@actorlog/metadata'
import { encodeMessage, errorCodes } from '@actorlog/protocol'
import type {
  ApiVersionsResponse,
  DescribeClusterResponse,
  DescribeQuorumResponse,
  DescribeTopicPartitionsResponse,
  FindCoordinatorResponse,
  MetadataResponse,
} from '@actorlog/protocol/client'
import { listOffsetsApi } from '@actorlog/protocol/client'
import t from 'tap'
import { unsupportedApiVersions } from './18-api-versions.ts'
import type { ApiHandler } from './api.ts'
import { ELSEWHERE, HERE } from './fixtures/requests.ts'
import { WILLING } from './fixtures/rooms.ts'
import {
  BARE_IMAGE,
  CONTROLLER,
  FENCED,
  IMAGE,
  ME,
  NOBODYS,
  ORDERS,
  OTHER,
  send,
  viewOf,
} from './fixtures/small-cluster.ts'
import { handlerOf } from './index.ts'

const METADATA = handlerOf(3) as ApiHandler
const FIND = handlerOf(10) as ApiHandler
const API_VERSIONS = handlerOf(18) as ApiHandler
const QUORUM = handlerOf(55) as ApiHandler
const CLUSTER = handlerOf(60) as ApiHandler
const PAGES = handlerOf(75) as ApiHandler

const BARE = viewOf({ image: BARE_IMAGE })

function metadata(version: number, request: object, view = viewOf()) {
  return send(METADATA, version, request, { view }).answer as MetadataResponse
}

t.test('an empty list means all topics in v0, and null does from v1 on', async (t) => {
  const names = (version: number, topics: object[] | null) =>
    metadata(version, { topics })
      .topics.map(({ name }) => name)
      .sort()
  const all = ['__consumer_offsets', 'orders']
  t.same(names(0, []), all)
  t.same(names(1, null), all)
  t.same(names(1, []), [])
})

t.test('Metadata has live brokers, and partitions with and without a leader', async (t) => {
  const { brokers, controllerId, clusterId, topics } = metadata(9, { topics: [{ name: 'orders' }] })
  t.match(brokers, [
    { nodeId: ME, host: 'host1', port: 9091, rack: 'red' },
    { nodeId: OTHER, host: 'host2', port: 9092, rack: null },
  ])
  t.equal(brokers.length, 2)
  t.equal(controllerId, ME)
  t.equal(clusterId, 'a-cluster')
  t.match(topics[0]?.partitions, [
    { errorCode: 0, leaderId: ME, leaderEpoch: 5, replicaNodes: [ME, OTHER], offlineReplicas: [] },
    { errorCode: 0, leaderId: OTHER, offlineReplicas: [FENCED] },
    { errorCode: errorCodes.LEADER_NOT_AVAILABLE, leaderId: -1, isrNodes: [ME, OTHER] },
  ])
})

t.test('a replica in a failed directory is offline, even if its broker is up', async (t) => {
  const other = IMAGE.brokers.get(OTHER) as BrokerImage
  const brokers = IMAGE.brokers.set(OTHER, { ...other, directories: [NOBODYS] })
  const view = viewOf({ image: { ...IMAGE, brokers } })
  const topics = [{ name: 'orders' }]
  const offline = [
    { offlineReplicas: [OTHER] },
    { offlineReplicas: [OTHER, FENCED] },
    { offlineReplicas: [OTHER] },
  ]
  t.match(metadata(9, { topics }, view).topics[0]?.partitions, offline)
  const page = send(PAGES, 0, { topics, responsePartitionLimit: 9 }, { view }).answer
  t.match((page as DescribeTopicPartitionsResponse).topics[0]?.partitions, offline)
})

t.test('v0 lists only live replicas, and reports missing ones as an error', async (t) => {
  t.match(metadata(0, { topics: [{ name: 'orders' }] }).topics[0]?.partitions, [
    { errorCode: 0, replicaNodes: [ME, OTHER], isrNodes: [ME, OTHER] },
    { errorCode: errorCodes.REPLICA_NOT_AVAILABLE, leaderId: OTHER, replicaNodes: [OTHER] },
    { errorCode: errorCodes.LEADER_NOT_AVAILABLE, leaderId: -1 },
  ])
})

t.test("a leader without the client's listener is reported as an error", async (t) => {
  const view = viewOf({ listenerName: 'ELSE' })
  const errorAt = (version: number) =>
    metadata(version, { topics: [{ name: 'orders' }] }, view).topics[0]?.partitions[0]?.errorCode
  t.equal(errorAt(5), errorCodes.LEADER_NOT_AVAILABLE)
  t.equal(errorAt(6), errorCodes.LISTENER_NOT_FOUND)
})

t.test('topics can be requested by id', async (t) => {
  const { topics } = metadata(12, {
    topics: [{ name: null, topicId: ORDERS }, { name: null, topicId: NOBODYS }, { name: null }],
  })
  t.match(topics, [
    { errorCode: 0, name: 'orders', topicId: ORDERS },
    { errorCode: errorCodes.UNKNOWN_TOPIC_ID, name: null, topicId: NOBODYS },
    { errorCode: errorCodes.INVALID_REQUEST, name: null, topicId: ZERO_UUID },
  ])
})

t.test('before v12, an id or a null name makes the whole request invalid', async (t) => {
  for (const bad of [{ name: null }, { name: 'orders', topicId: ORDERS }]) {
    const { topics } = metadata(11, { topics: [bad, { name: 'orders' }] })
    t.same(
      topics.map(({ errorCode, name }) => [errorCode, name]),
      [
        [errorCodes.INVALID_REQUEST, bad.name ?? ''],
        [errorCodes.INVALID_REQUEST, 'orders'],
      ],
    )
  }
})

t.test('duplicate topics are answered once, and invalid names are rejected', async (t) => {
  const names = ['orders', 'orders', 'no body', '..', 'a'.repeat(250)]
  const { topics } = metadata(9, { topics: names.map((name) => ({ name })) })
  const invalid = errorCodes.INVALID_TOPIC_EXCEPTION
  t.same(
    topics.map(({ errorCode }) => errorCode),
    [0, invalid, invalid, invalid],
  )
})

t.test('missing topics are created if both the request and the broker allow it', async (t) => {
  const request = { topics: [{ name: 'fresh' }, { name: 'no body' }, { name: 'orders' }] }
  const { asks, answer } = send(METADATA, 9, request)
  t.match(asks, [
    {
      to: CONTROLLER,
      timeoutMs: 1000,
      message: {
        type: 'decide',
        request: {
          api: 'createTopics',
          body: { topics: [{ name: 'fresh', numPartitions: -1, replicationFactor: -1 }] },
        },
      },
    },
  ])
  t.equal((answer as MetadataResponse).topics[0]?.errorCode, errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  t.same(send(METADATA, 9, { ...request, allowAutoTopicCreation: false }).asks, [])
  const fixed = new Map([['auto.create.topics.enable', 'false']])
  const view = viewOf({ settings: new BrokerSettings({ ...NO_LAYERS, fixed }) })
  t.same(send(METADATA, 9, request, { view }).asks, [])
})

t.test('a topic created before the response is sent is returned', async (t) => {
  const topics = PersistentMap.of([...BARE_IMAGE.topics])
  const view = { ...viewOf({ image: { ...BARE_IMAGE, topics } }) }
  const { answer } = send(
    METADATA,
    9,
    { topics: [{ name: 'orders' }] },
    {
      view,
      room: () => {
        view.image = IMAGE
        return {}
      },
    },
  )
  t.match((answer as MetadataResponse).topics, [{ errorCode: 0, name: 'orders' }])
})

t.test('ApiVersions lists all APIs, and the features its version can express', async (t) => {
  const client = { clientSoftwareName: 'apache-kafka-java', clientSoftwareVersion: '4.3.1' }
  const v3 = send(API_VERSIONS, 3, client).answer as ApiVersionsResponse
  const v4 = send(API_VERSIONS, 4, client).answer as ApiVersionsResponse
  t.match(v3.apiKeys[0], { apiKey: 0, minVersion: 0, maxVersion: 13 })
  t.notOk(v3.supportedFeatures.some(({ minVersion }) => minVersion === 0))
  t.ok(v4.supportedFeatures.some(({ minVersion }) => minVersion === 0))
  t.equal(v4.finalizedFeaturesEpoch, 76, 'the offset of the last record')
  t.match(v4.finalizedFeatures.map(({ name }) => name).sort(), [
    'group.version',
    'metadata.version',
    'share.version',
    'streams.version',
  ])
  const bad = send(API_VERSIONS, 3, { ...client, clientSoftwareName: '-' }).answer
  t.match(bad, { errorCode: errorCodes.INVALID_REQUEST, apiKeys: [] })
  t.match(unsupportedApiVersions([0, 4]), {
    errorCode: errorCodes.UNSUPPORTED_VERSION,
    apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 4 }],
  })
})

t.test('DescribeCluster includes fenced brokers on request, and no controllers', async (t) => {
  const at = (request: object) => send(CLUSTER, 2, request).answer as DescribeClusterResponse
  const fenced = (request: object) => at(request).brokers.map(({ isFenced }) => isFenced)
  t.same(fenced({}), [false, false])
  t.same(fenced({ includeFencedBrokers: true }), [false, false, true])
  t.equal(at({ endpointType: 2 }).errorCode, errorCodes.MISMATCHED_ENDPOINT_TYPE)
  t.equal(at({ endpointType: 9 }).errorCode, errorCodes.UNSUPPORTED_ENDPOINT_TYPE)
})

t.test('DescribeTopicPartitions returns pages without gaps or overlaps', async (t) => {
  const whole = send(PAGES, 0, { topics: [] }).answer as DescribeTopicPartitionsResponse
  const places = (topics: DescribeTopicPartitionsResponse['topics']) =>
    topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex }) => `${name} ${partitionIndex}`),
    )
  t.equal(places(whole.topics).length, 7)
  for (const responsePartitionLimit of [-1, 1, 2, 3, 4, 7]) {
    const seen: string[] = []
    let cursor: object | null = null
    let pages = 0
    do {
      const request = { topics: [], responsePartitionLimit, cursor }
      const page = send(PAGES, 0, request).answer as DescribeTopicPartitionsResponse
      seen.push(...places(page.topics))
      cursor = page.nextCursor
      pages += 1
    } while (cursor !== null && pages < 10)
    t.same(seen, places(whole.topics), `limit ${responsePartitionLimit}: ${pages} pages`)
  }
})

t.test('a DescribeTopicPartitions cursor must refer to a requested topic', async (t) => {
  const errorAt = (cursor: object) =>
    (
      send(PAGES, 0, { topics: [{ name: 'orders' }], cursor })
        .answer as DescribeTopicPartitionsResponse
    ).topics[0]?.errorCode
  t.equal(errorAt({ topicName: 'orders', partitionIndex: 1 }), 0)
  t.equal(errorAt({ topicName: 'other', partitionIndex: 0 }), errorCodes.INVALID_REQUEST)
  t.equal(errorAt({ topicName: 'orders', partitionIndex: -1 }), errorCodes.INVALID_REQUEST)
})

t.test('DescribeQuorum knows only the partition of the metadata log', async (t) => {
  const quorum = {
    topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
  }
  const at = (version: number, request: object) =>
    send(QUORUM, version, request, { room: WILLING }).answer as DescribeQuorumResponse
  t.match(at(2, quorum), { errorCode: 0, nodes: [{ nodeId: 1 }] })
  t.match(at(2, quorum).topics[0]?.partitions[0]?.currentVoters, [{ replicaDirectoryId: ORDERS }])
  t.match(at(1, quorum).topics[0]?.partitions[0]?.currentVoters, [
    { replicaDirectoryId: ZERO_UUID },
  ])
  const other = at(2, { topics: [{ topicName: 'orders', partitions: [{ partitionIndex: 0 }] }] })
  t.equal(other.topics[0]?.partitions[0]?.errorCode, errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
  t.match(send(QUORUM, 2, quorum).answer, { errorCode: errorCodes.REQUEST_TIMED_OUT })
})

t.test("a group's coordinator is the leader of its offsets partition", async (t) => {
  const { answer, asks } = send(FIND, 4, { coordinatorKeys: [HERE, ELSEWHERE] })
  t.same(asks, [])
  t.match((answer as FindCoordinatorResponse).coordinators, [
    { key: HERE, nodeId: ME, host: 'host1', port: 9091, errorCode: 0 },
    { key: ELSEWHERE, nodeId: OTHER, host: 'host2', port: 9092, errorCode: 0 },
  ])
  t.match(send(FIND, 0, { key: HERE }).answer, { nodeId: ME, host: 'host1', errorCode: 0 })
})

t.test('FindCoordinator waits for a topic that another request has just created', async (t) => {
  const probes = (now: number, refusals: number) => {
    const view = viewOf({ now, createdAt: new Map([['__consumer_offsets', 1_000]]) })
    const room = () => {
      const errorCode = refusals-- > 0 ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION : errorCodes.NONE
      const topics = [
        { name: '__consumer_offsets', partitions: [{ partitionIndex: 0, errorCode }] },
      ]
      const { response, latestStable } = listOffsetsApi
      return { errorCode: 0, parts: [encodeMessage(response, { topics }, latestStable)] }
    }
    const { asks, answer } = send(FIND, 2, { key: HERE }, { view, room })
    t.match(answer, { nodeId: ME, errorCode: 0 })
    return asks.length
  }
  t.equal(probes(1_001, 2), 3, 'until its leader serves it')
  t.equal(probes(3_980, Number.POSITIVE_INFINITY), 3, 'for the rest of three seconds at most')
  t.equal(probes(4_000, Number.POSITIVE_INFINITY), 0)
})

t.test('FindCoordinator creates the offsets topic, and makes clients retry', async (t) => {
  const { asks, answer } = send(FIND, 4, { coordinatorKeys: ['a', 'b'] }, { view: BARE })
  t.equal(asks.length, 1)
  t.match(asks, [
    {
      message: {
        request: {
          body: {
            topics: [
              {
                name: '__consumer_offsets',
                numPartitions: 50,
                replicationFactor: 3,
                configs: [{ name: 'cleanup.policy', value: 'compact' }, {}, {}],
              },
            ],
          },
        },
      },
    },
  ])
  const nowhere = {
    errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE,
    nodeId: -1,
    host: '',
    port: -1,
  }
  t.match((answer as FindCoordinatorResponse).coordinators, [nowhere, nowhere])
})

t.test(
  'FindCoordinator creates the topic of transactions, and rejects share groups and unknown types',
  async (t) => {
    const errorOf = (keyType: number) =>
      (send(FIND, 6, { coordinatorKeys: ['a'], keyType }).answer as FindCoordinatorResponse)
        .coordinators[0]?.errorCode
    t.equal(errorOf(1), errorCodes.COORDINATOR_NOT_AVAILABLE)
    t.equal(errorOf(2), errorCodes.INVALID_REQUEST)
    t.equal(errorOf(7), errorCodes.INVALID_REQUEST)
    const { asks } = send(FIND, 1, { key: 'a', keyType: 1 }, { view: BARE })
    t.match(asks, [
      { message: { request: { body: { topics: [{ name: '__transaction_state' }] } } } },
    ])
  },
)

t.test('a coordinator on a fenced broker is not available', async (t) => {
  const offsets = topicByName(IMAGE, '__consumer_offsets')
  if (offsets === undefined) throw new Error('the fixture has the topic')
  const partitions = offsets.partitions.map((partition) => ({ ...partition, leader: FENCED }))
  const topics = IMAGE.topics.set(offsets.id, { ...offsets, partitions })
  const view = viewOf({ image: { ...IMAGE, topics } })
  const errorCode = errorCodes.COORDINATOR_NOT_AVAILABLE
  t.match(send(FIND, 3, { key: 'a' }, { view }), { asks: [], answer: { errorCode, nodeId: -1 } })
})

t.test('DescribeLogDirs returns all partitions or the requested ones', async (t) => {
  const describe = handlerOf(35) as ApiHandler
  const all = send(describe, 5, { topics: null }, { room: WILLING }).answer
  t.match(all, {
    errorCode: 0,
    results: [
      {
        logDir: '/data',
        errorCode: 0,
        totalBytes: 1000,
        usableBytes: 400,
        isCordoned: false,
        topics: [
          {
            name: 'orders',
            partitions: [
              { partitionIndex: 0, partitionSize: 120, offsetLag: 0, isFutureKey: false },
              { partitionIndex: 1, partitionSize: 80, offsetLag: 3 },
            ],
          },
        ],
      },
      { logDir: '/gone', errorCode: errorCodes.KAFKA_STORAGE_ERROR, topics: [] },
    ],
  })
  const some = { topics: [{ topic: 'orders', partitions: [1, 9] }] }
  t.match(send(describe, 1, some, { room: WILLING }).answer, {
    results: [{ topics: [{ partitions: [{ partitionIndex: 1 }] }] }, {}],
  })
  t.match(send(describe, 2, { topics: [] }, { room: WILLING }).answer, {
    results: [{ topics: [] }, { topics: [] }],
  })
})
