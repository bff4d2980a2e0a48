// What Apache Kafka 3.9 and a cluster with `--kafka-version 3.9` are asked: the usual requests, and what only old
// versions can say. Kafka 3.9 has no share or streams groups, and most settings here stay those of Kafka 4.3.
import { BatchBuilder } from '@actorlog/records'
import { steps as usual } from '../requests.mjs'
import { shareGroupSteps, shareGroupTopicSteps } from '../requests-share-groups.mjs'
import { streamsGroupSteps, streamsGroupTopicSteps } from '../requests-streams-groups.mjs'
import { valueSteps } from '../requests-values.mjs'

const ofKafka4 = new Set([
  ...shareGroupSteps,
  ...shareGroupTopicSteps,
  ...streamsGroupSteps,
  ...streamsGroupTopicSteps,
  ...valueSteps,
])

const TOPIC = 'segments'
const NOW = Date.now()
const DAY_MS = 86_400_000

/** Two of these do not fit into a segment. */
function largeBatch(timestamp) {
  const builder = new BatchBuilder()
  builder.append(timestamp, null, Buffer.alloc(600_000))
  builder.append(timestamp, null, Buffer.alloc(1))
  return builder.build({})
}

const produce = (name, timestamp) => ({
  api: 'Produce',
  name,
  to: 2,
  body: () => ({
    acks: -1,
    timeoutMs: 5000,
    topicData: [{ name: TOPIC, partitionData: [{ index: 0, records: largeBatch(timestamp) }] }],
  }),
})

const segments = (when) =>
  Object.entries({
    latest: -1,
    earliest: -2,
    yesterday: NOW - DAY_MS,
    tomorrow: NOW + DAY_MS,
  }).flatMap(([time, timestamp]) =>
    [0, 1, 2, 100].map((maxNumOffsets) => ({
      api: 'ListOffsets',
      name: `of ${maxNumOffsets} segments ${when}, ${time}`,
      to: 0,
      body: () => ({
        replicaId: -1,
        topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp, maxNumOffsets }] }],
      }),
      until: ({ topics }) => topics[0].partitions[0].errorCode === 0,
    })),
  )

const oldSteps = [
  {
    api: 'CreateTopics',
    name: 'with small segments',
    to: 0,
    body: () => ({
      timeoutMs: 5000,
      topics: [
        {
          name: TOPIC,
          numPartitions: 1,
          replicationFactor: 1,
          assignments: [],
          configs: [{ name: 'segment.bytes', value: '1048576' }],
        },
      ],
    }),
  },
  ...segments('of an empty log'),
  produce('a segment', NOW),
  produce('with a timestamp of tomorrow', NOW + DAY_MS),
  ...segments('of a long log'),
  {
    api: 'DeleteRecords',
    name: 'inside the first segment',
    once: true,
    body: () => ({
      timeoutMs: 5000,
      topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 1 }] }],
    }),
  },
  ...segments('after a deletion'),
  {
    api: 'OffsetCommit',
    name: 'with its own time',
    from: 1,
    to: 1,
    body: () => ({
      groupId: 'old',
      topics: [
        {
          name: TOPIC,
          partitions: [
            {
              partitionIndex: 0,
              committedOffset: 3,
              commitTimestamp: NOW,
              committedMetadata: 'kept',
            },
          ],
        },
      ],
    }),
  },
  {
    api: 'OffsetFetch',
    name: 'of a commit with its own time',
    to: 7,
    body: () => ({ groupId: 'old', topics: [{ name: TOPIC, partitionIndexes: [0] }] }),
  },
  {
    api: 'DeleteAcls',
    name: 'of a literal pattern',
    body: () => ({
      filters: [
        {
          resourceTypeFilter: 2,
          resourceNameFilter: TOPIC,
          principalFilter: null,
          hostFilter: null,
          operation: 1,
          permissionType: 1,
        },
      ],
    }),
  },
  ...Object.entries({ 'metadata.version': 21, 'group.version': 1, 'transaction.version': 2 }).map(
    ([feature, maxVersionLevel]) => ({
      api: 'UpdateFeatures',
      name: `of ${feature} to ${maxVersionLevel}`,
      body: () => ({ timeoutMs: 5000, featureUpdates: [{ feature, maxVersionLevel }] }),
    }),
  ),
]

const settingSteps = [
  [2, TOPIC, 'segment.bytes', ['13', '14', '1000']],
  [4, '', 'log.segment.bytes', ['13', '14', '1000']],
  [
    2,
    TOPIC,
    'message.format.version',
    ['0.10.2', '0.11.0.3', '2.8', '2.8.1', '3.0-IV1', '3.9', '2.9', 'x'],
  ],
].flatMap(([resourceType, resourceName, name, values]) =>
  values.map((value) => ({
    api: 'IncrementalAlterConfigs',
    name: `${name}=${value}`,
    once: true,
    body: () => ({
      resources: [{ resourceType, resourceName, configs: [{ name, configOperation: 0, value }] }],
      validateOnly: true,
    }),
  })),
)

export const steps = [...usual.filter((step) => !ofKafka4.has(step)), ...oldSteps, ...settingSteps]
