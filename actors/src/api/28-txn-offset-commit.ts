// TxnOffsetCommit: a group's offsets that take effect when a transaction commits. The group's shard has them verified
// and stores them. Version notes: v3 member and generation (KIP-447); v5 adds the group's partition to the transaction;
// v6 topic ids.
import { ZERO_UUID } from '@actorlog/bytes'
import { txnOffsetCommitRefused } from '@actorlog/groups'
import { errorCodes } from '@actorlog/protocol'
import { type TxnOffsetCommitResponseInput, txnOffsetCommitApi } from '@actorlog/protocol/client'
import type { BrokerView } from '../view/broker-view.ts'
import { type ApiHandler, askOne, handler } from './api.ts'
import { shardAsk, shardOf } from './group-shards.ts'
import { identified, type NamedTopic, topicOf, unknownTopicError } from './topic-identity.ts'

/** The first version that names topics by id. */
export const TXN_OFFSET_COMMIT_IDS_FROM = 6

export const txnOffsetCommitHandler: ApiHandler = handler({
  api: txnOffsetCommitApi,
  scatter(asked, view, caller) {
    const usesIds = caller.apiVersion >= TXN_OFFSET_COMMIT_IDS_FROM
    const request = usesIds
      ? { ...asked, topics: asked.topics.map((topic) => identified(view.image, topic)) }
      : asked
    const refused = (errorCode: number): { readonly answer: TxnOffsetCommitResponseInput } => ({
      answer: withUnknown(
        txnOffsetCommitRefused(request, caller.apiVersion, errorCode),
        view,
        usesIds,
      ),
    })
    const hasKnown = request.topics.some((topic) =>
      topic.partitions.some(({ partitionIndex }) => exists(view, topic, partitionIndex)),
    )
    if (!hasKnown) return refused(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
    if (request.groupId === '') return refused(errorCodes.INVALID_GROUP_ID)
    const { shard, errorCode } = shardOf(view, request.groupId)
    if (shard === undefined) return refused(errorCode)
    return askOne(shardAsk(shard, 'txnOffsetCommit', request, caller), (reply) => {
      if (reply === undefined) return refused(errorCodes.COORDINATOR_NOT_AVAILABLE)
      return { answer: withUnknown(reply.response, view, usesIds) }
    })
  },
})

/** A partition that does not exist says so, whatever became of the others. */
function withUnknown(
  response: TxnOffsetCommitResponseInput,
  view: BrokerView,
  usesIds: boolean,
): TxnOffsetCommitResponseInput {
  const topics = response.topics.map(({ name = '', topicId = ZERO_UUID, partitions }) => {
    const topic = topicOf(view.image, { name, topicId })
    const errorCode = unknownTopicError(usesIds && topic === undefined)
    return {
      ...(usesIds ? { topicId } : { name }),
      partitions: partitions.map((it) =>
        topic?.partitions[it.partitionIndex] === undefined ? { ...it, errorCode } : it,
      ),
    }
  })
  return { ...response, topics }
}

function exists({ image }: BrokerView, topic: NamedTopic, index: number): boolean {
  return topicOf(image, topic)?.partitions[index] !== undefined
}
