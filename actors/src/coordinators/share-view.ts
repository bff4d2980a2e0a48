// What the actors of share groups read of their broker: settings, leaders, and where the share coordinators are.
import { partitionOfId } from '@actorlog/bytes'
import { deadLetterPolicy, isDeadLetterTopic } from '@actorlog/config'
import { ConfigResource, configOf, topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { CreateTopicsRequestCreatableTopic } from '@actorlog/protocol/client'
import { BATCH_BYTES_MAX } from '@actorlog/records'
import { coordinatorKey, type ShareBroker, type SharePartitionKey } from '@actorlog/share-groups'
import { SHARE_STATE_TOPIC } from '../protocols/share-protocols.ts'
import type { BrokerView } from '../view/broker-view.ts'
import { type GroupView, groupConfigs } from './group-view.ts'

/** Kafka's minimum for segment.bytes; smaller segments need an internal setting. */
const SEGMENT_BYTES_MIN = 1_048_576
/** The level of share.version that has dead letters (KIP-1191). */
const DEAD_LETTERS_LEVEL = 2

/** The broker as its share partitions see it, read again on each access. */
export function shareBroker(
  view: GroupView & Pick<BrokerView, 'topicConfig' | 'report'>,
): ShareBroker {
  const groupConfigOf = groupConfigs(view)
  return {
    get sessionsMax() {
      return view.settings.number('group.share.max.share.sessions')
    },
    get fetchBytesMax() {
      return Math.min(view.settings.number('fetch.max.bytes'), BATCH_BYTES_MAX)
    },
    settings(groupId) {
      const config = groupConfigOf(groupId)
      const { deadLetterTopicName, copiesRecords } = config.deadLetters
      return {
        lockDurationMs: config.shareRecordLockDurationMs,
        deliveryCountLimit: config.shareDeliveryCountLimit,
        recordLocksMax: config.sharePartitionMaxRecordLocks,
        mayRenew: config.shareRenewAcknowledgeEnable,
        autoOffsetReset: config.shareAutoOffsetReset,
        readCommitted: config.shareIsolationLevel.toLowerCase() === 'read_committed',
        hasDeadLetters:
          deadLetterTopicName !== '' &&
          (view.image.features.get('share.version') ?? 0) >= DEAD_LETTERS_LEVEL,
        deadLetterTopicName,
        copiesRecords,
        isReported: view.report !== undefined,
      }
    },
    topicName: (topicId) => view.image.topics.get(topicId)?.name ?? topicId,
    deadLetterPolicy: () => deadLetterPolicy(view.settings.layers),
    deadLetterTopic(name) {
      const topic = topicByName(view.image, name)
      if (topic === undefined) return undefined
      const isEnabled = isDeadLetterTopic(configOf(view.image, ConfigResource.topic, name))
      const { maxMessageBytes } = view.topicConfig(name)
      return { id: topic.id, isEnabled, maxMessageBytes, partitions: topic.partitions }
    },
    leadership(topicId, index) {
      const topic = view.image.topics.get(topicId)
      const partition = topic?.partitions[index]
      if (partition === undefined) {
        const errorCode =
          topic === undefined ? errorCodes.UNKNOWN_TOPIC_ID : errorCodes.UNKNOWN_TOPIC_OR_PARTITION
        return { errorCode, leaderId: -1, leaderEpoch: -1 }
      }
      const { leader: leaderId, leaderEpoch } = partition
      const errorCode =
        leaderId === view.brokerId ? errorCodes.NONE : errorCodes.NOT_LEADER_OR_FOLLOWER
      return { errorCode, leaderId, leaderEpoch }
    },
  }
}

/** The partition of __share_group_state that holds a key, and its leader; undefined while the topic is missing. */
export function shareCoordinatorOf(
  { image }: Pick<BrokerView, 'image'>,
  key: SharePartitionKey,
): { readonly index: number; readonly brokerId: number } | undefined {
  const partitions = topicByName(image, SHARE_STATE_TOPIC)?.partitions ?? []
  const index = partitionOfId(coordinatorKey(key), partitions.length)
  const partition = partitions[index]
  return partition === undefined ? undefined : { index, brokerId: partition.leader }
}

/** As in Kafka it is not compacted and does not expire: each coordinator deletes what its snapshots have replaced. */
export function shareStateTopic({
  settings,
}: Pick<BrokerView, 'settings'>): CreateTopicsRequestCreatableTopic {
  const segmentBytes = settings.number('share.coordinator.state.topic.segment.bytes')
  const configs = {
    'cleanup.policy': 'delete',
    'compression.type': 'producer',
    'min.insync.replicas': settings.number('share.coordinator.state.topic.min.isr'),
    'retention.ms': -1,
    [segmentBytes < SEGMENT_BYTES_MIN ? 'internal.segment.bytes' : 'segment.bytes']: segmentBytes,
  }
  return {
    name: SHARE_STATE_TOPIC,
    numPartitions: settings.number('share.coordinator.state.topic.num.partitions'),
    replicationFactor: settings.number('share.coordinator.state.topic.replication.factor'),
    assignments: [],
    configs: Object.entries(configs).map(([name, value]) => ({ name, value: String(value) })),
  }
}
