// What only Kafka 4.4 and a cluster with `--kafka-version 4.4` are asked. The other files ask its new versions too.
import { apis } from '@actorlog/protocol/apis'
import { BatchBuilder } from '@actorlog/records'
import { streamsGroupKafka44Steps } from './requests-streams-groups.mjs'

const TOPIC = 'limited'
const NOBODYS = 'bWFkZS1mb3ItdGVzdHMtMQ'
const TIMESTAMP = Date.now() - 60_000
const SOFTWARE = { clientSoftwareName: 'comparing', clientSoftwareVersion: '1' }

const step = (api, name, body, more = {}) => ({
  api,
  name,
  once: true,
  body: (_, told) => body(told),
  ...more,
})

const expecting = (name, fieldsOf) =>
  step('ApiVersions', `that expects ${name}`, (told) => ({ ...SOFTWARE, ...fieldsOf(told) }), {
    shown: ({ errorCode, apiKeys }) => ({ errorCode, hasApis: apiKeys.length > 0 }),
  })

/** A record without key and headers has 7 bytes beside a value of this size. */
const produce = (name, valueBytes, codec, timestamp = TIMESTAMP) =>
  step(
    'Produce',
    `under a limit for decompressed records: ${name}`,
    (told) => {
      const builder = new BatchBuilder()
      builder.append(timestamp, null, Buffer.alloc(80))
      builder.append(timestamp + 1, null, Buffer.alloc(valueBytes))
      const records = builder.build(codec && { codec })
      return {
        acks: -1,
        timeoutMs: 5000,
        topicData: [{ topicId: told[TOPIC], partitionData: [{ index: 0, records }] }],
      }
    },
    {
      until: ({ responses }) => ![3, 6, 100].includes(responses[0].partitionResponses[0].errorCode),
    },
  )

const partitionOf = ({ topics }) => topics[0].partitions[0]

const find = (name, timestamp, more) =>
  step(
    'ListOffsets',
    `under a lowered limit for decompressed records: ${name}`,
    () => ({
      replicaId: -1,
      topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp }] }],
    }),
    more,
  )

/** A ListGroups request that ends with so many tagged fields, each of three bytes. */
const tagged = (count) => ({
  api: 'ListGroups',
  name: `with ${count} tagged fields`,
  once: true,
  async run(broker) {
    const api = apis.get(16)
    const request = {
      ...api.request,
      size: () => 2 + 3 * count,
      encode(_message, _version, writer) {
        writer.uvarint(count)
        for (let tag = 0; tag < count; tag++)
          for (const value of [128 + tag, 0]) writer.uvarint(value)
      },
    }
    return (await broker.ask({ ...api, request }, 3, {})).errorCode
  },
})

const commit = (name, fields) =>
  step(
    'TxnOffsetCommit',
    `by topic id: ${name}`,
    (told) => {
      const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }]
      const { topicIds = [told[TOPIC]], ...others } = fields(told)
      const topics = topicIds.map((topicId) => ({ topicId, partitions }))
      return { transactionalId: 'by-id', groupId: 'by-id', ...told.producer, topics, ...others }
    },
    { shown: ({ topics }) => topics.map(({ partitions }) => partitions[0].errorCode).sort() },
  )

export const kafka44Steps = [
  step('DescribeCluster', 'for its id', () => ({ includeClusterAuthorizedOperations: false }), {
    learn: ({ clusterId }, told) => Object.assign(told, { clusterId }),
  }),
  expecting('this node', ({ clusterId }) => ({ clusterId, nodeId: 1 })),
  expecting('another node', ({ clusterId }) => ({ clusterId, nodeId: 2 })),
  expecting('another cluster', () => ({ clusterId: NOBODYS, nodeId: 1 })),
  expecting('a cluster, and no node', ({ clusterId }) => ({ clusterId })),
  expecting('a node, and no cluster', () => ({ nodeId: 1 })),
  ...[1, 2, -1].map((controllerId) =>
    step('UnregisterController', `${controllerId}`, () => ({ controllerId })),
  ),
  step(
    'CreateTopics',
    'with a limit for decompressed records',
    () => {
      const configs = [{ name: 'max.decompressed.message.bytes', value: '107' }]
      return {
        topics: [{ name: TOPIC, numPartitions: 1, replicationFactor: 1, assignments: [], configs }],
        timeoutMs: 2_000,
      }
    },
    {
      learn: ({ topics }, told) => Object.assign(told, { [TOPIC]: topics[0].topicId }),
      // The topic inherits what earlier steps have set for the broker.
      shown: ({ topics }) => topics[0].configs.filter(({ name }) => name.startsWith('max.dec')),
    },
  ),
  produce('uncompressed and above', 101),
  produce('at it', 100, 'gzip', TIMESTAMP + 10),
  produce('above', 101, 'gzip'),
  step('IncrementalAlterConfigs', 'lowers the limit for decompressed records', () => {
    const configs = [{ name: 'max.decompressed.message.bytes', configOperation: 0, value: '106' }]
    return { resources: [{ resourceType: 2, resourceName: TOPIC, configs }], validateOnly: false }
  }),
  find('above', TIMESTAMP + 11, { until: (response) => partitionOf(response).errorCode !== 0 }),
  find('the newest record', -3),
  find('before that record in its batch', TIMESTAMP + 10),
  find('uncompressed and above', TIMESTAMP + 1),
  tagged(10_000),
  tagged(10_001),
  step(
    'InitProducerId',
    'for commits by topic id',
    () => ({ transactionalId: 'by-id', transactionTimeoutMs: 600_000 }),
    {
      learn: ({ producerId, producerEpoch }, told) =>
        Object.assign(told, { producer: { producerId, producerEpoch } }),
    },
  ),
  commit('as a member of an unknown group', () => ({
    memberId: 'anna',
    generationIdOrMemberEpoch: 3,
  })),
  commit('known and unknown', (told) => ({ topicIds: [told[TOPIC], NOBODYS] })),
  commit('the zero id', () => ({ topicIds: ['AAAAAAAAAAAAAAAAAAAAAA'] })),
  step('ConsumerGroupHeartbeat', 'joins for commits by topic id', () => ({
    groupId: 'with-epochs',
    memberId: 'anna',
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: ['nobodys-by-id'],
    topicPartitions: [],
  })),
  ...[1, 2, 9].map((epoch) =>
    commit(`with the member epoch ${epoch}`, () => ({
      groupId: 'with-epochs',
      memberId: 'anna',
      generationIdOrMemberEpoch: epoch,
    })),
  ),
  ...streamsGroupKafka44Steps,
]
