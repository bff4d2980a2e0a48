// Topics created on demand: for a client's Metadata request, or for a coordinator that needs one to keep its state in.
// The controller decides; the caller polls until the topic exists.

import type { ControllerApis, ControllerResponse } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { CreateTopicsRequestCreatableTopic } from '@actorlog/protocol/client'
import { shareStateTopic } from '../coordinators/share-view.ts'
import { SHARE_STATE_TOPIC } from '../protocols/share-protocols.ts'
import { type BrokerView, OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from '../view/broker-view.ts'
import { askOne, type Outcome, pause, type RoomAsk, roomAsk } from './api.ts'

/** The caller's own answer must not wait longer: it has to come even without a controller. */
const CREATE_TIMEOUT_MS = 1_000
const PAUSE_MS = 5
const PAUSES_MAX = 200
/** Kafka's minimum for segment.bytes; smaller segments need an internal setting. */
const SEGMENT_BYTES_MIN = 1_048_576

/** The controller's answer to `createTopicsAsk`. */
type Created = { readonly response?: ControllerResponse | undefined }

/** Asks the controller to create topics with these names, in the shape that the broker's settings give. */
export function createTopicsAsk(view: BrokerView, names: readonly string[]): RoomAsk<Created> {
  const topics = names.map((name) => creatableTopic(view, name))
  return createAsk(view, topics)
}

/** Asks the controller to create these topics. */
export function createAsk(
  view: BrokerView,
  topics: readonly CreateTopicsRequestCreatableTopic[],
): RoomAsk<Created> {
  const body = { topics, timeoutMs: CREATE_TIMEOUT_MS, validateOnly: false }
  const request = { api: 'createTopics', body } as const
  return roomAsk(view.rooms.controller, { type: 'decide', request }, CREATE_TIMEOUT_MS)
}

/**
 * Orders these topics, and continues without waiting for the controller, as Kafka does. The request outlives its
 * ask, whose reply nobody reads.
 */
export function createInBackground<R>(
  view: BrokerView,
  names: readonly string[],
  next: () => Outcome<R>,
): Outcome<R> {
  const ask = createTopicsAsk(view, names)
  // Each retry of a client orders them again, and without a controller the orders must not pile up.
  const message = { ...ask.message, dueAt: view.now + CREATE_TIMEOUT_MS }
  return askOne({ ...ask, message, timeoutMs: 1 }, next)
}

/** The result for each topic; none if the controller has not decided. */
export function createdTopics(
  reply: Created | undefined,
): ControllerApis['createTopics']['response']['topics'] {
  return reply?.response?.api === 'createTopics' ? reply.response.body.topics : []
}

/** Continues once this broker knows the topics that now exist, a moment after the reply; at most a second. */
export function onceInView<R>(
  view: BrokerView,
  reply: Created | undefined,
  next: () => Outcome<R>,
): Outcome<R> {
  const existing = createdTopics(reply).filter(
    ({ errorCode }) =>
      errorCode === errorCodes.NONE || errorCode === errorCodes.TOPIC_ALREADY_EXISTS,
  )
  const check = (pauses: number): Outcome<R> =>
    pauses === PAUSES_MAX || existing.every(({ name }) => view.image.topicIds.has(name))
      ? next()
      : pause(PAUSE_MS, () => check(pauses + 1))
  return check(0)
}

/** The names that can never be created, so that asking again is useless, each with the reason. */
export function refusedNames(reply: Created | undefined): ReadonlyMap<string, string> {
  const refused = createdTopics(reply).filter(
    ({ errorCode }) => errorCode === errorCodes.INVALID_TOPIC_EXCEPTION,
  )
  return new Map(refused.map(({ name, errorMessage }) => [name, errorMessage ?? name]))
}

function creatableTopic({ settings }: BrokerView, name: string): CreateTopicsRequestCreatableTopic {
  if (name === SHARE_STATE_TOPIC) return shareStateTopic({ settings })
  if (name === OFFSETS_TOPIC) {
    return {
      name,
      numPartitions: settings.number('offsets.topic.num.partitions'),
      replicationFactor: settings.number('offsets.topic.replication.factor'),
      assignments: [],
      configs: [
        { name: 'cleanup.policy', value: 'compact' },
        { name: 'compression.type', value: 'producer' },
        segmentConfig(settings.number('offsets.topic.segment.bytes')),
      ],
    }
  }
  if (name === TRANSACTIONS_TOPIC) {
    return {
      name,
      numPartitions: settings.number('transaction.state.log.num.partitions'),
      replicationFactor: settings.number('transaction.state.log.replication.factor'),
      assignments: [],
      configs: [
        { name: 'cleanup.policy', value: 'compact' },
        { name: 'compression.type', value: 'uncompressed' },
        {
          name: 'min.insync.replicas',
          value: String(settings.number('transaction.state.log.min.isr')),
        },
        { name: 'unclean.leader.election.enable', value: 'false' },
        segmentConfig(settings.number('transaction.state.log.segment.bytes')),
      ],
    }
  }
  return { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs: [] }
}

function segmentConfig(segmentBytes: number): { readonly name: string; readonly value: string } {
  const name = segmentBytes < SEGMENT_BYTES_MIN ? 'internal.segment.bytes' : 'segment.bytes'
  return { name, value: String(segmentBytes) }
}
