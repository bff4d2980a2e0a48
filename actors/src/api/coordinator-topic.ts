// Creates the topic of a kind of coordinator for its first client, and waits until the coordinators run. Kafka answers
// that client with an error at once, which kafkajs and others log; they would retry no sooner than this wait ends.
import { topicByName } from '@actorlog/metadata'
import { decodeParts, errorCodes } from '@actorlog/protocol'
import { listOffsetsApi } from '@actorlog/protocol/client'
import { gateRequest } from '../protocols/gate-request.ts'
import { type BrokerView, brokerApiOf } from '../view/broker-view.ts'
import { askAll, askOne, type Outcome, pause, roomAsk } from './api.ts'
import { createdTopics, createTopicsAsk } from './topic-creation.ts'

const PAUSE_MS = 10
/** After so many pauses the client is answered with what there is, and retries by itself. */
const PAUSES_MAX = 300
const PROBE_TIMEOUT_MS = 2_000
const EARLIEST = -2
const CONSUMER = -1

/**
 * Calls `answer` once the leaders of a new topic serve it, or when waiting is of no use. A topic that another request
 * has just created is waited for too: this broker may know of it before its leaders do.
 */
export function withCoordinatorTopic<R>(
  view: BrokerView,
  name: string,
  answer: () => Outcome<R>,
): Outcome<R> {
  const exists = topicByName(view.image, name) !== undefined
  const ageMs = view.now - (view.createdAt.get(name) ?? Number.NEGATIVE_INFINITY)
  let pauses = exists ? ageMs / PAUSE_MS : 0
  if (pauses >= PAUSES_MAX) return answer()
  const later = (): Outcome<R> => (++pauses > PAUSES_MAX ? answer() : pause(PAUSE_MS, probe))
  const probe = (): Outcome<R> => {
    const partitions = topicByName(view.image, name)?.partitions
    if (partitions === undefined) return later()
    // A broker starts a coordinator together with its partition, and an empty log is loaded at once.
    const lastLed = new Map(partitions.map(({ leader }, index) => [leader, index]))
    const asks = [...lastLed].flatMap(([leader, partitionIndex]) => {
      const broker = brokerApiOf(view, leader)
      const topics = [{ name, partitions: [{ partitionIndex, timestamp: EARLIEST }] }]
      const request = gateRequest('listOffsets', view.brokerId, { replicaId: CONSUMER, topics })
      return broker === undefined ? [] : [roomAsk(broker, request, PROBE_TIMEOUT_MS)]
    })
    return askAll(asks, (replies) => {
      if (replies.some((reply) => reply?.errorCode !== errorCodes.NONE)) return answer()
      return replies.every((reply) => isServed(reply?.parts ?? [])) ? answer() : later()
    })
  }
  if (exists) return probe()
  return askOne(createTopicsAsk(view, [name]), (reply) => {
    const [topic] = createdTopics(reply)
    const code = topic?.errorCode
    return code === errorCodes.NONE || code === errorCodes.TOPIC_ALREADY_EXISTS ? probe() : answer()
  })
}

function isServed(parts: readonly Uint8Array[]): boolean {
  const { topics } = decodeParts(listOffsetsApi.response, parts, listOffsetsApi.latestStable)
  return topics[0]?.partitions[0]?.errorCode === errorCodes.NONE
}
