// Produce: records for partitions that this broker leads. Version notes: v3 transactional id; v7 zstd;
// v8 record errors; v10 leader hints (KIP-951); v12 transactions join implicitly; v13 topic ids. Served from
// v3, advertised from v0 (KAFKA-18659). acks=0 has no answer; when it fails the connection is closed.

import type { TopicImage } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import {
  type ProduceRequest,
  type ProduceRequestTopicProduceData,
  type ProduceResponseInput,
  type ProduceResponsePartitionProduceResponseInput,
  produceApi,
} from '@actorlog/protocol/client'
import { BATCH_BYTES_MAX, RecordBatch } from '@actorlog/records'
import { BEYOND_ANY_SETTING } from '../partition/append-answers.ts'
import type { AppendAnswer, AppendRequest } from '../protocols/partition-protocol.ts'
import { type BrokerView, INTERNAL_TOPICS } from '../view/broker-view.ts'
import { endpointById } from '../view/endpoints.ts'
import {
  type ApiHandler,
  askAll,
  type Caller,
  handler,
  type Outcome,
  type RoomAsk,
  roomAsk,
} from './api.ts'
import { replicaOf } from './leader-questions.ts'
import { topicOf, unknownTopicError } from './topic-identity.ts'
import { transactionRefusal, verificationError, verificationOf } from './transactional-produce.ts'
import { closeAfterFailure } from './unanswered-produce.ts'

/** Kafka's own admin client may write to internal topics. */
const ADMIN_CLIENT_ID = '__admin_client'
/** On top of the request's own timeout: the partition normally answers REQUEST_TIMED_OUT itself. */
const GRACE_MS = 5_000
/** The first version that may carry zstd. */
const ZSTD_FROM = 7
/** The first version that names the current leader. */
const HINTS_FROM = 10
/** The first version that names topics by id only. */
const IDS_FROM = 13

/** Either an error known already, or the index of the reply to wait for. */
interface Slot {
  /** In the order of the request. */
  readonly topic: number
  readonly index: number
  /** -1 when no replica is asked. */
  readonly place: number
  readonly errorCode: number
  /** As it was when the request arrived. */
  readonly image: TopicImage | undefined
  /** Some clients send a transactional id with every request, so the batch decides. */
  readonly isTransactional: boolean
}

interface TopicResponse extends Pick<ProduceRequestTopicProduceData, 'name' | 'topicId'> {
  readonly partitionResponses: ProduceResponsePartitionProduceResponseInput[]
}

/** The current leader; a leaderId of -1 stands for none known. */
interface Leader {
  readonly leaderId: number
  readonly leaderEpoch: number
}

export const produceHandler: ApiHandler = handler({
  api: produceApi,
  advertisedFrom: 0,
  scatter(request, view, caller) {
    const asks: RoomAsk<AppendAnswer>[] = []
    const slots: Slot[] = []
    const wholeError = refusalOfAll(request)
    for (const [t, data] of request.topicData.entries()) {
      const topic = topicOf(view.image, data)
      // As in Kafka, an unknown id is reported before anything else.
      const isUnknownId = topic === undefined && caller.apiVersion >= IDS_FROM
      const refusal = (!isUnknownId && wholeError) || refusalOf(topic, caller)
      for (const { index, records } of data.partitionData) {
        const found = replicaOf(view, topic, index)
        const errorCode = refusal || found.errorCode || sizeError(records)
        if (errorCode !== errorCodes.NONE || found.replica === undefined) {
          slots.push({
            topic: t,
            index,
            place: -1,
            errorCode,
            image: topic,
            isTransactional: false,
          })
          continue
        }
        const isTransactional = request.transactionalId !== null && isOfTransaction(records)
        slots.push({
          topic: t,
          index,
          place: asks.length,
          errorCode,
          image: topic,
          isTransactional,
        })
        const message = appendMessage(
          request,
          records === null ? null : caller.keep(records),
          view,
          caller,
        )
        const timeoutMs = Math.max(0, request.timeoutMs) + GRACE_MS
        asks.push(roomAsk(found.replica, message, timeoutMs))
      }
    }
    return askAll(asks, (replies) => outcomeOf(request, slots, replies, view, caller))
  },
})

/** Such a batch might not even reach a replica on another thread. */
function sizeError(records: Uint8Array | null): number {
  const isTooLarge = records !== null && records.length > BATCH_BYTES_MAX
  return isTooLarge ? errorCodes.MESSAGE_TOO_LARGE : errorCodes.NONE
}

function isOfTransaction(records: Uint8Array | null): boolean {
  const hasHeader = records !== null && records.length >= RecordBatch.HEADER_BYTES
  return hasHeader && RecordBatch.isTransactional(records, 0)
}

function appendMessage(
  { acks, timeoutMs, transactionalId }: ProduceRequest,
  records: Uint8Array | null,
  view: BrokerView,
  { apiVersion }: Caller,
): { readonly type: 'append' } & AppendRequest {
  const zstdAllowed = apiVersion >= ZSTD_FROM
  const append = {
    type: 'append',
    records,
    acks,
    timeoutMs,
    zstdAllowed,
    origin: 'client',
  } as const
  const transaction = verificationOf(transactionalId, records, view, apiVersion)
  return transaction === undefined ? append : { ...append, transaction }
}

/** What is wrong with the request as a whole; NONE otherwise. */
function refusalOfAll(request: ProduceRequest): number {
  if (request.acks < -1 || request.acks > 1) return errorCodes.INVALID_REQUIRED_ACKS
  return transactionRefusal(request)
}

function refusalOf(topic: TopicImage | undefined, { apiVersion, clientId }: Caller): number {
  if (topic === undefined) return unknownTopicError(apiVersion >= IDS_FROM)
  const isInternal = INTERNAL_TOPICS.has(topic.name) && clientId !== ADMIN_CLIENT_ID
  return isInternal ? errorCodes.INVALID_TOPIC_EXCEPTION : errorCodes.NONE
}

function outcomeOf(
  { acks, topicData, transactionalId }: ProduceRequest,
  slots: readonly Slot[],
  replies: readonly (AppendAnswer | undefined)[],
  view: BrokerView,
  { apiVersion, reportError, events }: Caller,
): Outcome<ProduceResponseInput> {
  const hints = new Set<number>()
  // Not `map`: once V8 has optimized one, it makes another kind of array, and all that reads those is compiled again.
  const responses: TopicResponse[] = []
  for (const { name, topicId } of topicData)
    responses.push({ name, topicId, partitionResponses: [] })
  let failed: number = errorCodes.NONE
  let failedReply: AppendAnswer | undefined
  for (const slot of slots) {
    const given = replies[slot.place]
    const reply = transactionalId === null ? given : given && verificationError(given, apiVersion)
    const errorCode = errorOf(slot, reply)
    if (
      events !== undefined &&
      slot.image !== undefined &&
      reply !== undefined &&
      reply.baseOffset >= 0
    ) {
      const id = slot.isTransactional ? (transactionalId ?? undefined) : undefined
      events.appended(slot.image, slot.index, reply, id)
    }
    if (errorCode !== errorCodes.NONE) {
      failed = errorCode
      failedReply = reply
      reportError(failed, subjectOf(topicData, slot))
    }
    const isElsewhere = errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER
    const currentLeader =
      isElsewhere && apiVersion >= HINTS_FROM ? leaderOf(topicData, slot, view) : NOBODY
    if (currentLeader.leaderId >= 0) hints.add(currentLeader.leaderId)
    responses[slot.topic]?.partitionResponses.push(
      partitionAnswer(slot.index, errorCode, reply, currentLeader),
    )
  }
  if (acks === 0) {
    if (failed === errorCodes.NONE) return { answer: null }
    return closeAfterFailure(failed, failedReply)
  }
  const nodeEndpoints = [...hints].flatMap((id) => endpointById(view, id) ?? [])
  return { answer: { responses, throttleTimeMs: 0, nodeEndpoints } }
}

function subjectOf(
  topicData: readonly ProduceRequestTopicProduceData[],
  { topic, index, image }: Slot,
): string {
  const { name = '', topicId = '' } = topicData[topic] ?? {}
  return `Produce to ${image?.name ?? (name || topicId)}-${index}`
}

const NOBODY: Leader = { leaderId: -1, leaderEpoch: -1 }

/** The leader in the latest image; a broker that has just refused never names itself. */
function leaderOf(
  topicData: readonly ProduceRequestTopicProduceData[],
  { topic, index }: Slot,
  { image, brokerId }: BrokerView,
): Leader {
  const data = topicData[topic]
  const partition = data && topicOf(image, data)?.partitions[index]
  if (partition === undefined || partition.leader === brokerId) return NOBODY
  return { leaderId: partition.leader, leaderEpoch: partition.leaderEpoch }
}

function errorOf({ place, errorCode }: Slot, reply: AppendAnswer | undefined): number {
  if (reply !== undefined) return reply.errorCode
  // A replica that does not answer is stopping or has failed: another one will lead.
  return place < 0 ? errorCode : errorCodes.NOT_LEADER_OR_FOLLOWER
}

function partitionAnswer(
  index: number,
  errorCode: number,
  reply: AppendAnswer | undefined,
  currentLeader: Leader,
): ProduceResponsePartitionProduceResponseInput {
  const isOfSizeError = reply === undefined && errorCode === errorCodes.MESSAGE_TOO_LARGE
  const recordErrors = []
  for (const { batchIndex, message } of reply?.recordErrors ?? [])
    recordErrors.push({ batchIndex, batchIndexErrorMessage: message })
  return {
    index,
    errorCode,
    baseOffset: reply?.baseOffset ?? -1,
    logAppendTimeMs: reply?.logAppendTimeMs ?? -1,
    logStartOffset: reply?.logStartOffset ?? -1,
    recordErrors,
    errorMessage: isOfSizeError ? BEYOND_ANY_SETTING : reply?.errorMessage,
    currentLeader,
  }
}
