// AddOffsetsToTxn: makes a group's partition of __consumer_offsets part of a transaction. Version notes: v2
// PRODUCER_FENCED.
import { partitionOfId } from '@actorlog/bytes'
import { addOffsetsToTxnApi } from '@actorlog/protocol/client'
import { OFFSETS_TOPIC } from '../view/broker-view.ts'
import { type ApiHandler, handler } from './api.ts'
import { shardCount } from './group-shards.ts'
import { callCoordinators, fencedAs } from './transaction-shards.ts'

const FENCED_FROM = 2

export const addOffsetsToTxnHandler: ApiHandler = handler({
  api: addOffsetsToTxnApi,
  scatter({ groupId, ...producer }, view, { apiVersion }) {
    // The topic may be created only afterwards, when the producer looks for the group's coordinator.
    const count = shardCount(view) || view.settings.number('offsets.topic.num.partitions')
    const topics = [{ topic: OFFSETS_TOPIC, partitions: [partitionOfId(groupId, count)] }]
    const call = { api: 'addPartitions', ...producer, topics, transactionVersion: 0 } as const
    return callCoordinators(view, [call], (responseTo) => ({
      throttleTimeMs: 0,
      errorCode: fencedAs(responseTo(call).errorCode, apiVersion >= FENCED_FROM),
    }))
  },
})
