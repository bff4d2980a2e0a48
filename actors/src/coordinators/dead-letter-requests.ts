// The requests with which a broker writes the dead letters of share groups, and the error codes of their responses.
import type { ControllerRequest } from '@actorlog/metadata'
import { decodeParts, errorCodes } from '@actorlog/protocol'
import { type ProduceRequestInput, produceApi } from '@actorlog/protocol/client'
import type { DeadLetterEffect } from '@actorlog/share-groups'
import type { ControllerAnswer } from '../protocols/controller-protocol.ts'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import { type GateRequest, gateRequest } from '../protocols/gate-request.ts'

const REQUEST_TIMEOUT_MS = 15_000
/** The Produce handler waits 5 s longer than the request says. */
export const DEAD_LETTER_ASK_MS = 25_000

/** As in Kafka, the topic gets the cluster's default partitions and replicas, and these two settings. */
export function creationRequest(name: string): ControllerRequest {
  const configs = [
    { name: 'errors.deadletterqueue.group.enable', value: 'true' },
    { name: 'message.timestamp.type', value: 'CreateTime' },
  ]
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs }
  const body = { topics: [topic], timeoutMs: REQUEST_TIMEOUT_MS, validateOnly: false }
  return { api: 'createTopics', body }
}

export function creationError({ errorCode, response }: ControllerAnswer): number {
  if (response?.api !== 'createTopics') return errorCode
  return response.body.topics[0]?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR
}

export function produceRequest(
  from: number,
  { topicId, partition: index, records }: DeadLetterEffect & { type: 'produceDeadLetters' },
): GateRequest {
  const body: ProduceRequestInput = {
    transactionalId: null,
    acks: -1,
    timeoutMs: REQUEST_TIMEOUT_MS,
    topicData: [{ topicId, partitionData: [{ index, records }] }],
  }
  return gateRequest('produce', from, body)
}

export function produceError({ errorCode, parts }: ReturnType<GateProtocol['request']>): number {
  if (errorCode !== errorCodes.NONE) return errorCode
  const { responses } = decodeParts(produceApi.response, parts, produceApi.latestStable)
  return responses[0]?.partitionResponses[0]?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR
}
