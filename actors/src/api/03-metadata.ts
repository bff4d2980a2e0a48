// Metadata: brokers, topics, leaders. Version notes: v0 an empty list means all topics, v1+ null does; v0 leaves out
// replicas whose broker is down; v4 the request says whether missing topics may be created; v8–10 operations of the
// cluster; v10 topic ids in answers, v12 in requests; v13 a top-level error.
import { ZERO_UUID } from '@actorlog/bytes'
import { PARTITIONS_PER_REQUEST_MAX, type TopicImage } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import {
  type MetadataRequest,
  type MetadataRequestTopic,
  type MetadataResponseInput,
  type MetadataResponseTopicInput,
  metadataApi,
} from '@actorlog/protocol/client'
import { type BrokerView, INTERNAL_TOPICS } from '../view/broker-view.ts'
import { endpointById, liveBrokers } from '../view/endpoints.ts'
import { type ApiHandler, askOne, type Caller, handler } from './api.ts'
import {
  ALL_CLUSTER_OPERATIONS,
  ALL_TOPIC_OPERATIONS,
  controllerForClients,
  isTopicName,
  OPERATIONS_NOT_ASKED,
  type PartitionAnswer,
  partitionAnswer,
} from './cluster-answers.ts'
import { withLiveLeaders } from './failing-leaders.ts'
import { createInBackground, createTopicsAsk, onceInView, refusedNames } from './topic-creation.ts'
import { topicOf } from './topic-identity.ts'

/** The first version that may name topics by id, and leave a name out. */
const IDS_FROM = 12

export const metadataHandler: ApiHandler = handler({
  api: metadataApi,
  scatter(request, view, caller) {
    const topics = topicsAsked(request, view, caller)
    const missing = request.allowAutoTopicCreation ? missingNames(request, topics) : []
    // The controller would refuse them all, as Kafka's does.
    const isTooMany = missing.length > PARTITIONS_PER_REQUEST_MAX
    if (missing.length === 0 || isTooMany || !view.settings.flag('auto.create.topics.enable')) {
      // A client that asks for its rights on a name does not expect the topic to exist.
      if (!request.includeTopicAuthorizedOperations) reportErrors(topics, caller)
      const { image } = view
      return withLiveLeaders(view, () => {
        const current = view.image === image ? topics : topicsAsked(request, view, caller)
        return answerOf(request, view, current)
      })
    }
    caller.events?.autoCreating(missing)
    if (view.timing === 'kafka')
      return createInBackground(view, missing, () => ({ answer: answerOf(request, view, topics) }))
    // Not every client asks again for a topic that is unknown: kafkajs fails its `subscribe` or `send`.
    return askOne(createTopicsAsk(view, missing), (reply) =>
      onceInView(view, reply, () => {
        const refusals = refusedNames(reply)
        const answers = topicsAsked(request, view, caller).map((topic) => {
          const why = refusals.get(topic.name ?? '')
          if (why === undefined) return topic
          // The response has no text, so the cause goes only to the log and to the history.
          caller.reportError(errorCodes.INVALID_TOPIC_EXCEPTION, why)
          return { ...topic, errorCode: errorCodes.INVALID_TOPIC_EXCEPTION, errorMessage: why }
        })
        return { answer: answerOf(request, view, answers) }
      }),
    )
  },
})

function answerOf(
  request: MetadataRequest,
  view: BrokerView,
  topics: readonly MetadataResponseTopicInput[],
): MetadataResponseInput {
  return {
    throttleTimeMs: 0,
    brokers: liveBrokers(view),
    clusterId: view.clusterId,
    controllerId: controllerForClients(view),
    topics,
    ...(request.includeClusterAuthorizedOperations
      ? { clusterAuthorizedOperations: ALL_CLUSTER_OPERATIONS }
      : {}),
  }
}

/** Not called for topics that are being created: asking for one is no fault of the client. */
function reportErrors(
  topics: readonly MetadataResponseTopicInput[],
  { reportError }: Caller,
): void {
  for (const { errorCode, name, topicId } of topics) {
    if (errorCode !== errorCodes.NONE) reportError(errorCode, `Metadata of ${name ?? topicId}`)
  }
}

function topicsAsked(
  request: MetadataRequest,
  view: BrokerView,
  caller: Caller,
): MetadataResponseTopicInput[] {
  const { topics } = request
  const answer = (topic: TopicImage) => topicAnswer(topic, request, view, caller)
  const isAll = topics === null || (caller.apiVersion === 0 && topics.length === 0)
  if (isAll) return [...view.image.topics.values()].map(answer)
  if (caller.apiVersion < IDS_FROM && topics.some(isWithoutName)) {
    return topics.map(({ name, topicId }) =>
      missing(errorCodes.INVALID_REQUEST, { name: name ?? '', topicId }),
    )
  }
  return distinct(topics).map((asked) => {
    const found = topicOf(view.image, { ...asked, name: asked.name ?? '' })
    if (found !== undefined) return answer(found)
    // ACLs apply to a name, so a client can learn its rights before the topic exists.
    const hasRights = request.includeTopicAuthorizedOperations && asked.topicId === ZERO_UUID
    return {
      ...absent(asked),
      ...(hasRights && { topicAuthorizedOperations: ALL_TOPIC_OPERATIONS }),
    }
  })
}

function isWithoutName({ name, topicId }: MetadataRequestTopic): boolean {
  return name === null || topicId !== ZERO_UUID
}

function distinct(topics: readonly MetadataRequestTopic[]): MetadataRequestTopic[] {
  return [...new Map(topics.map((topic) => [`${topic.topicId} ${topic.name}`, topic])).values()]
}

function absent({ name, topicId }: MetadataRequestTopic): MetadataResponseTopicInput {
  if (topicId !== ZERO_UUID) return missing(errorCodes.UNKNOWN_TOPIC_ID, { name: null, topicId })
  if (name === null) return missing(errorCodes.INVALID_REQUEST, { name, topicId })
  const errorCode = isTopicName(name)
    ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION
    : errorCodes.INVALID_TOPIC_EXCEPTION
  return missing(errorCode, { name, topicId })
}

function missing(
  errorCode: number,
  { name, topicId }: MetadataRequestTopic,
): MetadataResponseTopicInput {
  const isInternal = name !== null && INTERNAL_TOPICS.has(name)
  return { errorCode, name, topicId, isInternal, partitions: [] }
}

function topicAnswer(
  topic: TopicImage,
  { includeTopicAuthorizedOperations }: MetadataRequest,
  view: BrokerView,
  { apiVersion }: Caller,
): MetadataResponseTopicInput {
  return {
    errorCode: errorCodes.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: INTERNAL_TOPICS.has(topic.name),
    partitions: topic.partitions.map((partition, index) => {
      const answer = partitionAnswer(view, index, partition)
      const known = { ...answer, errorCode: knownError(answer.errorCode, apiVersion) }
      return apiVersion === 0 ? ofLiveBrokers(view, known) : known
    }),
    topicAuthorizedOperations: includeTopicAuthorizedOperations
      ? ALL_TOPIC_OPERATIONS
      : OPERATIONS_NOT_ASKED,
  }
}

/** Clients of version 0 look up every replica among the brokers in the answer. */
function ofLiveBrokers(view: BrokerView, answer: PartitionAnswer): PartitionAnswer {
  const lives = (id: number): boolean => endpointById(view, id) !== undefined
  // Replicas include the whole in-sync set.
  const isWhole = answer.replicaNodes.every(lives)
  return {
    ...answer,
    errorCode: answer.errorCode || (isWhole ? errorCodes.NONE : errorCodes.REPLICA_NOT_AVAILABLE),
    replicaNodes: answer.replicaNodes.filter(lives),
    isrNodes: answer.isrNodes.filter(lives),
  }
}

/** LISTENER_NOT_FOUND came with v6. */
function knownError(errorCode: number, apiVersion: number): number {
  const isTooNew = errorCode === errorCodes.LISTENER_NOT_FOUND && apiVersion < 6
  return isTooNew ? errorCodes.LEADER_NOT_AVAILABLE : errorCode
}

/** Topics named by the request that do not exist, but could. */
function missingNames(
  request: MetadataRequest,
  answers: readonly MetadataResponseTopicInput[],
): string[] {
  if (request.topics === null) return []
  return answers
    .filter(({ errorCode }) => errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
    .map(({ name }) => name as string)
}
