// TxnOffsetCommit: a group's offsets that take effect when a transaction commits. The group's shard has them verified
// and stores them. Version notes: v3 member and generation (KIP-447); v5 adds the group's partition to the transaction.
import { txnOffsetCommitRefused } from '@actorlog/groups'
import { topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import {
  type TxnOffsetCommitResponseInput,
  txnOffsetCommitApi,
} from '@actorlog/protocol/client/28-txn-offset-commit'
import type { BrokerView } from '../view/broker-view.ts'
import { type ApiHandler, askOne, handler } from './api.ts'
import { shardAsk, shardOf } from './group-shards.ts'

export const txnOffsetCommitHandler: ApiHandler = handler({
  api: txnOffsetCommitApi,
  scatter(request, view, caller) {
    const refused = (errorCode: number): { readonly answer: TxnOffsetCommitResponseInput } => ({
      answer: withUnknown(txnOffsetCommitRefused(request, caller.apiVersion, errorCode), view),
    })
    const hasKnown = request.topics.some(({ name, partitions }) =>
      partitions.some(({ partitionIndex }) => exists(view, name, partitionIndex)),
    )
    if (!hasKnown) return refused(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
    if (request.groupId === '') return refused(errorCodes.INVALID_GROUP_ID)
    const { shard, errorCode } = shardOf(view, request.groupId)
    if (shard === undefined) return refused(errorCode)
    return askOne(shardAsk(shard, 'txnOffsetCommit', request, caller), (reply) => {
      if (reply === undefined) return refused(errorCodes.COORDINATOR_NOT_AVAILABLE)
      return { answer: withUnknown(reply.response, view) }
    })
  },
})

/** A partition that does not exist says so, whatever became of the others. */
function withUnknown(
  response: TxnOffsetCommitResponseInput,
  view: BrokerView,
): TxnOffsetCommitResponseInput {
  const topics = response.topics.map(({ name = '', partitions }) => ({
    name,
    partitions: partitions.map((partition) =>
      exists(view, name, partition.partitionIndex)
        ? partition
        : { ...partition, errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION },
    ),
  }))
  return { ...response, topics }
}

function exists({ image }: BrokerView, topic: string, index: number): boolean {
  return topicByName(image, topic)?.partitions[index] !== undefined
}
