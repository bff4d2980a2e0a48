// FindCoordinator: the broker that coordinates a group or a transactional id. Version notes: v1 key type and error
// text; v4 several keys, each with an answer of its own; v6 share groups. Creates the coordinators' topic when it is
// missing.

import { partitionOfId } from '@actorlog/bytes'
import { topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { type FindCoordinatorResponseInput, findCoordinatorApi } from '@actorlog/protocol/client'
import { coordinatorKey, parseCoordinatorKey } from '@actorlog/share-groups'
import { SHARE_STATE_TOPIC } from '../protocols/share-protocols.ts'
import { type BrokerView, OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from '../view/broker-view.ts'
import { endpointById } from '../view/endpoints.ts'
import { type ApiHandler, handler } from './api.ts'
import { withCoordinatorTopic } from './coordinator-topic.ts'
import { createInBackground } from './topic-creation.ts'

/** The first version that asks for several keys. */
const KEYS_FROM = 4
/** The coordinators' topic, by the type of key. */
const TOPICS: readonly string[] = [OFFSETS_TOPIC, TRANSACTIONS_TOPIC, SHARE_STATE_TOPIC]
/** The first version with keys of share partitions. */
const SHARE_FROM = 6

/** A coordinator's address, or the reason why there is none. */
interface Coordinator {
  readonly key: string
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

export const findCoordinatorHandler: ApiHandler = handler({
  api: findCoordinatorApi,
  scatter(request, view, { apiVersion }) {
    const { keyType } = request
    const keys = apiVersion >= KEYS_FROM ? request.coordinatorKeys : [request.key]
    const topic =
      TOPICS[keyType] === SHARE_STATE_TOPIC && apiVersion < SHARE_FROM ? undefined : TOPICS[keyType]
    const find = (): Coordinator[] =>
      keys.map((key) =>
        topic === undefined
          ? nowhere(key, errorCodes.INVALID_REQUEST, `Unknown coordinator type ${keyType}.`)
          : coordinatorOf(view, topic, key),
      )
    const coordinators = find()
    const hasValidKey = coordinators.some(
      ({ errorCode }) => errorCode !== errorCodes.INVALID_REQUEST,
    )
    if (topic === undefined || !hasValidKey) return { answer: answerOf(coordinators, apiVersion) }
    if (view.timing === 'kafka') {
      const outcome = { answer: answerOf(coordinators, apiVersion) }
      const exists = view.image.topicIds.has(topic)
      return exists ? outcome : createInBackground(view, [topic], () => outcome)
    }
    return withCoordinatorTopic(view, topic, () => ({ answer: answerOf(find(), apiVersion) }))
  },
})

function coordinatorOf(view: BrokerView, topic: string, key: string): Coordinator {
  let hashed = key
  if (topic === SHARE_STATE_TOPIC) {
    const parsed = parseCoordinatorKey(key)
    if (parsed === undefined)
      return nowhere(key, errorCodes.INVALID_REQUEST, 'The key is not group:topicId:partition.')
    hashed = coordinatorKey(parsed)
  }
  const partitions = topicByName(view.image, topic)?.partitions ?? []
  const partition = partitions[partitionOfId(hashed, partitions.length)]
  const endpoint = partition === undefined ? undefined : endpointById(view, partition.leader)
  if (endpoint === undefined) {
    const errorMessage = 'The coordinator is not available.'
    return nowhere(key, errorCodes.COORDINATOR_NOT_AVAILABLE, errorMessage)
  }
  const { nodeId, host, port } = endpoint
  return { key, errorCode: errorCodes.NONE, errorMessage: null, nodeId, host, port }
}

function nowhere(key: string, errorCode: number, errorMessage: string): Coordinator {
  return { key, errorCode, errorMessage, nodeId: -1, host: '', port: -1 }
}

function answerOf(
  coordinators: readonly Coordinator[],
  apiVersion: number,
): FindCoordinatorResponseInput {
  if (apiVersion >= KEYS_FROM) {
    const described = coordinators.map((it) => ({ ...it, errorMessage: it.errorMessage ?? '' }))
    return { throttleTimeMs: 0, coordinators: described }
  }
  const { key: _, ...coordinator } = coordinators[0] as Coordinator
  // What Kafka puts for no error in the versions with a single key.
  return { throttleTimeMs: 0, ...coordinator, errorMessage: coordinator.errorMessage ?? 'NONE' }
}
