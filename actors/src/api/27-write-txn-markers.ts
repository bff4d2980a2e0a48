// WriteTxnMarkers: ends transactions in the partitions that this broker leads. Sent by coordinators, and by
// administrators who abort a hanging transaction. Version notes: v2 says whether the marker bumps the epoch (KIP-1228).
import { topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { type WriteTxnMarkersRequest, writeTxnMarkersApi } from '@actorlog/protocol/client'
import { TRANSACTION_WRITE_MS } from '../coordinators/transaction-settings.ts'
import { isCoordinatorMissing } from '../partition/coordinator-check.ts'
import { markerAppend } from '../partition/marker-append.ts'
import { type BrokerView, OFFSETS_TOPIC } from '../view/broker-view.ts'
import { type ApiHandler, askAll, type Caller, handler, type RoomAsk, roomAsk } from './api.ts'
import { shardAsk } from './group-shards.ts'
import { replicaOf } from './leader-questions.ts'

type Marker = WriteTxnMarkersRequest['markers'][number]
type Reply = { readonly errorCode: number } | { readonly response: { readonly errorCode: number } }

export const writeTxnMarkersHandler: ApiHandler = handler({
  api: writeTxnMarkersApi,
  scatter(request, view, caller) {
    const asks: RoomAsk<Reply>[] = []
    const slots = request.markers.map((marker) => ({
      producerId: marker.producerId,
      topics: marker.topics.map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => {
          const ask = askOf(marker, { name, partitionIndex }, view, caller)
          if (typeof ask === 'number') return { partitionIndex, place: -1, refusal: ask }
          return { partitionIndex, place: asks.push(ask) - 1, refusal: errorCodes.NONE }
        }),
      })),
    }))
    return askAll(asks, (replies) => {
      const markers = slots.map(({ producerId, topics }) => ({
        producerId,
        topics: topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex, place, refusal }) => {
            return { partitionIndex, errorCode: refusal || errorOf(replies[place]) }
          }),
        })),
      }))
      return { answer: { markers } }
    })
  },
})

/** The ask that writes one marker, or the error. */
function askOf(
  { producerId, producerEpoch, transactionResult, coordinatorEpoch, transactionVersion }: Marker,
  { name, partitionIndex }: { readonly name: string; readonly partitionIndex: number },
  view: BrokerView,
  caller: Caller,
): RoomAsk<Reply> | number {
  const { replica } = replicaOf(view, topicByName(view.image, name), partitionIndex)
  if (replica === undefined) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  if (producerId < 0 || producerEpoch < 0) return errorCodes.INVALID_REQUEST
  const committed = transactionResult
  const marker = { producerId, producerEpoch, committed, coordinatorEpoch, transactionVersion }
  if (name !== OFFSETS_TOPIC) {
    return roomAsk(replica, markerAppend(marker, view.timestamp, TRANSACTION_WRITE_MS))
  }
  // The offsets of the transaction take effect with the marker, so their coordinator writes it.
  const shard = view.coordinator(OFFSETS_TOPIC, partitionIndex)
  if (shard === undefined) return errorCodes.NOT_LEADER_OR_FOLLOWER
  return shardAsk(shard, 'writeTxnMarker', marker, caller)
}

function errorOf(reply: Reply | undefined): number {
  if (reply === undefined) return errorCodes.NOT_LEADER_OR_FOLLOWER
  const { errorCode } = 'response' in reply ? reply.response : reply
  return isCoordinatorMissing(errorCode) ? errorCodes.NOT_LEADER_OR_FOLLOWER : errorCode
}
