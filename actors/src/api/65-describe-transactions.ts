// DescribeTransactions: the state of transactional ids that this broker coordinates (KIP-664). One version.
import { errorCodes } from '@actorlog/protocol'
import {
  type DescribeTransactionsResponseInput,
  describeTransactionsApi,
} from '@actorlog/protocol/client'
import type { TransactionShardProtocol } from '../protocols/transaction-shard-protocol.ts'
import { type ApiHandler, askAll, handler, type RoomAsk, roomAsk } from './api.ts'
import { limitRepeats } from './repeats.ts'
import { transactionShardOf } from './transaction-shards.ts'

type Found = ReturnType<TransactionShardProtocol['describe']>
type Description = DescribeTransactionsResponseInput['transactionStates'][number]

export const describeTransactionsHandler: ApiHandler = handler({
  api: describeTransactionsApi,
  scatter({ transactionalIds }, view) {
    const asks: RoomAsk<Found>[] = []
    const slots = limitRepeats(transactionalIds, (id) => id).map((transactionalId) => {
      const { shard, errorCode } = transactionShardOf(view, transactionalId)
      if (shard === undefined) return { transactionalId, place: -1, errorCode }
      const place = asks.push(roomAsk(shard, { type: 'describe', transactionalId })) - 1
      return { transactionalId, place, errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }
    })
    return askAll(asks, (replies) => {
      const transactionStates = slots.map(({ transactionalId, place, errorCode }) =>
        descriptionOf(transactionalId, replies[place] ?? { errorCode, transaction: null }),
      )
      return { answer: { throttleTimeMs: 0, transactionStates } }
    })
  },
})

function descriptionOf(transactionalId: string, { errorCode, transaction }: Found): Description {
  return {
    errorCode: errorCode || (transaction === null ? errorCodes.TRANSACTIONAL_ID_NOT_FOUND : 0),
    transactionalId,
    transactionState: transaction?.state ?? '',
    transactionTimeoutMs: transaction?.timeoutMs ?? 0,
    transactionStartTimeMs: transaction?.startTimestamp ?? 0,
    producerId: transaction?.producerId ?? 0,
    producerEpoch: transaction?.producerEpoch ?? 0,
    topics: transaction?.topics ?? [],
  }
}
