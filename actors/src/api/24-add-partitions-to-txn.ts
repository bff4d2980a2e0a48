// AddPartitionsToTxn: makes partitions part of a transaction. Version notes: v2 PRODUCER_FENCED; v4 is sent by the
// leaders of partitions, for several transactions, and may only verify (KIP-890).
import { topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { type AddPartitionsToTxnRequest, addPartitionsToTxnApi } from '@actorlog/protocol/client'
import {
  distinctPartitions,
  type TopicPartitions,
  type TransactionCall,
  type TransactionResponse,
} from '@actorlog/transactions'
import type { BrokerView } from '../view/broker-view.ts'
import { type ApiHandler, handler } from './api.ts'
import { callCoordinators, fencedAs } from './transaction-shards.ts'

const FENCED_FROM = 2
const BROKERS_FROM = 4

type Asked = AddPartitionsToTxnRequest['transactions'][number]
type PartitionsCall = TransactionCall & { readonly topics: readonly TopicPartitions[] }

export const addPartitionsToTxnHandler: ApiHandler = handler({
  api: addPartitionsToTxnApi,
  scatter(request, view, { apiVersion }) {
    const isFromBroker = apiVersion >= BROKERS_FROM
    const asked = isFromBroker ? request.transactions : [singleOf(request)]
    const calls = asked.map((transaction) => callOf(transaction, isFromBroker))
    const unknown = new Map(calls.map((call) => [call, unknownOf(view, call.topics)]))
    const valid = calls.filter((call) => unknown.get(call)?.length === 0)
    return callCoordinators(view, valid, (responseTo) => {
      const results = calls.map((call) => {
        const errorOf = errorsOf(unknown.get(call) ?? [], responseTo(call))
        const topicResults = call.topics.map(({ topic, partitions }) => ({
          name: topic,
          resultsByPartition: partitions.map((partitionIndex) => ({
            partitionIndex,
            partitionErrorCode: fencedAs(errorOf(topic, partitionIndex), apiVersion >= FENCED_FROM),
          })),
        }))
        return { transactionalId: call.transactionalId, topicResults }
      })
      if (isFromBroker) return { throttleTimeMs: 0, resultsByTransaction: results }
      return { throttleTimeMs: 0, resultsByTopicV3AndBelow: results[0]?.topicResults ?? [] }
    })
  },
})

function singleOf(request: AddPartitionsToTxnRequest): Asked {
  return {
    transactionalId: request.v3AndBelowTransactionalId,
    producerId: request.v3AndBelowProducerId,
    producerEpoch: request.v3AndBelowProducerEpoch,
    verifyOnly: false,
    topics: request.v3AndBelowTopics,
  }
}

function callOf({ verifyOnly, ...asked }: Asked, isFromBroker: boolean): PartitionsCall {
  const topics = distinctPartitions(
    asked.topics.map(({ name, partitions }) => ({ topic: name, partitions })),
  )
  if (verifyOnly) return { api: 'verifyPartitions', ...asked, topics }
  return { api: 'addPartitions', ...asked, topics, transactionVersion: isFromBroker ? 2 : 0 }
}

function unknownOf({ image }: BrokerView, topics: readonly TopicPartitions[]): TopicPartitions[] {
  return topics.flatMap(({ topic, partitions }) => {
    const known = topicByName(image, topic)?.partitions
    const unknown = partitions.filter((index) => known?.[index] === undefined)
    return unknown.length === 0 ? [] : [{ topic, partitions: unknown }]
  })
}

/** The error of each partition. One that does not exist keeps all others from being added. */
function errorsOf(
  unknown: readonly TopicPartitions[],
  { errorCode, missing }: TransactionResponse,
): (topic: string, index: number) => number {
  if (unknown.length === 0 && missing === undefined) return () => errorCode
  const [named, ofNamed, ofOthers] =
    unknown.length > 0
      ? [unknown, errorCodes.UNKNOWN_TOPIC_OR_PARTITION, errorCodes.OPERATION_NOT_ATTEMPTED]
      : [missing ?? [], errorCode, errorCodes.NONE]
  const byTopic = new Map(named.map(({ topic, partitions }) => [topic, new Set(partitions)]))
  return (topic, index) => (byTopic.get(topic)?.has(index) === true ? ofNamed : ofOthers)
}
