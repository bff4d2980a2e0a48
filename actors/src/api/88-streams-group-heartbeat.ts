// StreamsGroupHeartbeat: a thread of a Kafka Streams application (KIP-1071) joins, follows its tasks and leaves. The
// internal topics that the coordinator misses are created here, with the client's permissions.
import {
  type Fault,
  type StreamsHeartbeatResult,
  StreamsStatus,
  streamsHeartbeatRefused,
  streamsHeartbeatRequestFault,
  topicsOfSubtopology,
} from '@actorlog/groups'
import { errorCodes, errorOf } from '@actorlog/protocol'
import {
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponseInput,
  streamsGroupHeartbeatApi,
} from '@actorlog/protocol/client'
import { type BrokerView, INTERNAL_TOPICS } from '../view/broker-view.ts'
import { type ApiHandler, askOne, type Caller, handler, type Outcome } from './api.ts'
import { isTopicName } from './cluster-answers.ts'
import { disabledProtocol } from './group-protocols.ts'
import { shardAsk, shardOf, withTimedInterval } from './group-shards.ts'
import { createAsk, createdTopics } from './topic-creation.ts'

const FAILURES_SHOWN_MAX = 3
/** Keeps a message within the length of a string. */
const NAMES_LENGTH_MAX = 10_000

export const streamsGroupHeartbeatHandler: ApiHandler = handler({
  api: streamsGroupHeartbeatApi,
  scatter(request, view, caller) {
    const fault =
      disabledProtocol(view, 'streams') ??
      topicNamesFault(topicsOfHeartbeat(request)) ??
      streamsHeartbeatRequestFault(request, view.kafkaVersion)
    if (fault !== undefined) return { answer: streamsHeartbeatRefused(fault) }
    const { shard, errorCode } = shardOf(view, request.groupId)
    if (shard === undefined) return { answer: streamsHeartbeatRefused({ errorCode }) }
    const outcome = askOne(shardAsk(shard, 'streamsGroupHeartbeat', request, caller), (reply) =>
      reply === undefined
        ? { answer: streamsHeartbeatRefused({ errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }) }
        : createInternalTopics(reply.response, view, caller),
    )
    return withTimedInterval(outcome, { type: 'streams', request }, view, caller)
  },
})

/** Every topic of the request's topology, once. */
export function topicsOfHeartbeat({ topology }: StreamsGroupHeartbeatRequest): string[] {
  return [...new Set(topology?.subtopologies.flatMap(topicsOfSubtopology))]
}

/** Why a topology cannot have these topics; undefined if it can. */
export function topicNamesFault(names: readonly string[]): Fault | undefined {
  const errorCode = errorCodes.STREAMS_INVALID_TOPOLOGY
  const internal = names.filter((name) => INTERNAL_TOPICS.has(name))
  if (internal.length > 0) {
    const errorMessage = `Use of Kafka internal topics ${internal} in a Kafka Streams topology is prohibited.`
    return { errorCode, errorMessage }
  }
  const invalid = names.filter((name) => !isTopicName(name))
  if (invalid.length === 0) return undefined
  const shown = invalid.join().slice(0, NAMES_LENGTH_MAX)
  return { errorCode, errorMessage: `Topic names ${shown} are not valid topic names.` }
}

/** The response says that the topics are missing, and why they stay so. Each heartbeat tries again. */
function createInternalTopics(
  { topicsToCreate = [], ...response }: StreamsHeartbeatResult,
  view: BrokerView,
  { isTopicAllowed = () => true }: Caller,
): Outcome<StreamsGroupHeartbeatResponseInput> {
  if (topicsToCreate.length === 0) return { answer: response }
  const because = (reason: string): Outcome<StreamsGroupHeartbeatResponseInput> => {
    const status = (response.status ?? []).map((it) =>
      it.statusCode === StreamsStatus.missingInternalTopics
        ? { ...it, statusDetail: `${it.statusDetail}; ${reason.slice(0, NAMES_LENGTH_MAX)}.` }
        : it,
    )
    return { answer: { ...response, status } }
  }
  const denied = topicsToCreate.map(({ name }) => name).filter((name) => !isTopicAllowed(name))
  if (denied.length > 0) return because(`Unauthorized to CREATE on topics ${denied.join(', ')}`)
  return askOne(createAsk(view, topicsToCreate), (reply) => {
    const failures = createdTopics(reply)
      .filter(({ errorCode }) => errorCode !== errorCodes.NONE)
      .filter(({ errorCode }) => errorCode !== errorCodes.TOPIC_ALREADY_EXISTS)
      .map((it) => `${it.name} (${it.errorMessage || errorOf(it.errorCode).name})`)
    if (failures.length === 0) return { answer: response }
    const more = failures.length - FAILURES_SHOWN_MAX
    const shown = failures.slice(0, FAILURES_SHOWN_MAX).join(', ')
    return because(`Creation failed: ${shown}${more > 0 ? ` and ${more} more` : ''}`)
  })
}
