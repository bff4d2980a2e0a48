// Topics created on demand: for a client's Metadata request, or for a coordinator that needs one to keep its state in.
// The controller decides; the caller polls until the topic exists.
import type { CreateTopicsRequestCreatableTopic } from '@actorlog/protocol/client/19-create-topics'
import { type BrokerView, OFFSETS_TOPIC } from '../view/broker-view.ts'
import { type RoomAsk, roomAsk } from './api.ts'

/** The caller's own answer must not wait longer: it has to come even without a controller. */
const CREATE_TIMEOUT_MS = 1_000
/** Kafka's minimum for segment.bytes; smaller segments need an internal setting. */
const SEGMENT_BYTES_MIN = 1_048_576

/** Asks the controller to create topics with these names, in the shape that the broker's settings give. */
export function createTopicsAsk(view: BrokerView, names: readonly string[]): RoomAsk<object> {
  const topics = names.map((name) => creatableTopic(view, name))
  const body = { topics, timeoutMs: CREATE_TIMEOUT_MS, validateOnly: false }
  const request = { api: 'createTopics', body } as const
  return roomAsk(view.rooms.controller, { type: 'decide', request }, CREATE_TIMEOUT_MS)
}

function creatableTopic(view: BrokerView, name: string): CreateTopicsRequestCreatableTopic {
  const { settings } = view
  if (name !== OFFSETS_TOPIC) {
    return { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs: [] }
  }
  const segmentBytes = settings.number('offsets.topic.segment.bytes')
  const isSmall = segmentBytes < SEGMENT_BYTES_MIN
  return {
    name,
    numPartitions: settings.number('offsets.topic.num.partitions'),
    replicationFactor: settings.number('offsets.topic.replication.factor'),
    assignments: [],
    configs: [
      { name: 'cleanup.policy', value: 'compact' },
      { name: 'compression.type', value: 'producer' },
      {
        name: isSmall ? 'internal.segment.bytes' : 'segment.bytes',
        value: String(segmentBytes),
      },
    ],
  }
}
