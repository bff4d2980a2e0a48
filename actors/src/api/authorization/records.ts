// The rules of the APIs that write, read and delete records.

import { errorCodes } from '@actorlog/protocol'
import type { ProduceRequest } from '@actorlog/protocol/client'
import { replicaIdOf } from '../../peers/fetch-plan.ts'
import { mapAnswer } from '../api.ts'
import { transactionRefusal } from '../transactional-produce.ts'
import { closeAfterFailure } from '../unanswered-produce.ts'
import {
  partitionErrors,
  type Rules,
  split,
  TOPIC_DENIAL,
  TOPIC_DENIED,
  TRANSACTION_DENIED,
} from './rule.ts'

const NO_RECORDS = new Uint8Array(0)

export const RECORD_RULES: Rules<
  | 'produce'
  | 'fetch'
  | 'listOffsets'
  | 'deleteRecords'
  | 'offsetForLeaderEpoch'
  | 'describeProducers'
> = {
  produce(request, may, serve) {
    const { transactionalId, acks } = request
    const isOwner =
      transactionalId === null ||
      may.transaction('write', transactionalId) ||
      !hasTransactionalRecords(request)
    const [topicData, denied] = split(
      request.topicData,
      (it) => isOwner && may.topicByIdOrName('write', it),
    )
    if (denied.length === 0) return serve(request)
    const errorCode = isOwner ? TOPIC_DENIED : TRANSACTION_DENIED
    may.caller.reportError(errorCode, `Produce by ${may.caller.principal}`)
    const errors = denied.map(({ name, topicId, partitionData }) => ({
      name,
      topicId,
      partitionResponses: partitionData.map(({ index }) => ({ index, errorCode, baseOffset: -1 })),
    }))
    return mapAnswer(serve({ ...request, topicData }), (answer) => {
      if (answer === null || acks === 0) return closeAfterFailure(errorCode)
      return { answer: { ...answer, responses: [...answer.responses, ...errors] } }
    })
  },

  // A session reads partitions that the request does not name, so each read is checked.
  fetch(request, may, serve) {
    if (replicaIdOf(request, may.caller.apiVersion) < 0)
      return serve(request, undefined, (name) => may.topic('read', name))
    if (may.cluster('clusterAction')) return serve(request)
    const responses = request.topics.map(({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: partitions.map(({ partition: partitionIndex }) => {
        return { partitionIndex, errorCode: TOPIC_DENIED, highWatermark: -1, records: NO_RECORDS }
      }),
    }))
    return { answer: { responses } }
  },

  listOffsets(request, may, serve) {
    const [topics, denied] = split(request.topics, ({ name }) => may.topic('describe', name))
    const errors = denied.map(({ name, partitions }) => {
      return { name, partitions: partitionErrors(partitions, TOPIC_DENIED) }
    })
    return serve({ ...request, topics }, (it) => ({ ...it, topics: [...it.topics, ...errors] }))
  },

  deleteRecords(request, may, serve) {
    const [topics, denied] = split(request.topics, ({ name }) => may.topic('delete', name))
    const errors = denied.map(({ name, partitions }) => ({
      name,
      partitions: partitionErrors(partitions, TOPIC_DENIED).map((it) => ({
        ...it,
        lowWatermark: -1,
      })),
    }))
    return serve({ ...request, topics }, (it) => ({ ...it, topics: [...it.topics, ...errors] }))
  },

  offsetForLeaderEpoch(request, may, serve) {
    if (may.cluster('clusterAction')) return serve(request)
    const [topics, denied] = split(request.topics, ({ topic }) => may.topic('describe', topic))
    const errors = denied.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition }) => {
        return { partition, errorCode: TOPIC_DENIED, leaderEpoch: -1, endOffset: -1 }
      }),
    }))
    return serve({ ...request, topics }, (it) => ({ ...it, topics: [...it.topics, ...errors] }))
  },

  describeProducers(request, may, serve) {
    const [topics, denied] = split(request.topics, ({ name }) => may.topic('read', name))
    const errors = denied.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => {
        return { partitionIndex, ...TOPIC_DENIAL, activeProducers: [] }
      }),
    }))
    return serve({ ...request, topics }, (it) => ({ ...it, topics: [...it.topics, ...errors] }))
  },
}

/** They are the ones that would be refused without an id. */
function hasTransactionalRecords(request: ProduceRequest): boolean {
  return transactionRefusal({ ...request, transactionalId: null }) !== errorCodes.NONE
}
