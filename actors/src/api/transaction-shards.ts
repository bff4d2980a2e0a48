// Which shard of transaction coordination a transactional id belongs to, and how the handlers of the transaction APIs
// ask it. Each partition of __transaction_state is a shard; the hash of the id picks one.
import { partitionOfId } from '@actorlog/bytes'
import { topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { ActorRef } from '@actorlog/runtime'
import {
  failure,
  invalidCallError,
  type TransactionCall,
  type TransactionResponse,
} from '@actorlog/transactions'
import { transactionSettings } from '../coordinators/transaction-settings.ts'
import type { TransactionShardProtocol } from '../protocols/transaction-shard-protocol.ts'
import { type BrokerView, TRANSACTIONS_TOPIC } from '../view/broker-view.ts'
import { askAll, type Outcome, type RoomAsk, roomAsk } from './api.ts'

/** A shard of this broker, or the reason why there is none. */
interface FoundShard {
  readonly shard?: ActorRef<TransactionShardProtocol>
  readonly errorCode: number
}

/** The shard that coordinates a transactional id, if it is on this broker. */
export function transactionShardOf(view: BrokerView, transactionalId: string): FoundShard {
  if (transactionalId === '') return { errorCode: errorCodes.INVALID_REQUEST }
  if (view.isStopping) return { errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }
  const count = topicByName(view.image, TRANSACTIONS_TOPIC)?.partitions.length ?? 0
  const shard =
    count === 0
      ? undefined
      : view.coordinator(TRANSACTIONS_TOPIC, partitionOfId(transactionalId, count))
  return shard === undefined
    ? { errorCode: errorCodes.NOT_COORDINATOR }
    : { shard, errorCode: errorCodes.NONE }
}

/** Passes each call to its shard; `answer` gets the response to each of them. */
export function callCoordinators<R>(
  view: BrokerView,
  calls: readonly TransactionCall[],
  answer: (responseTo: (call: TransactionCall) => TransactionResponse) => R,
): Outcome<R> {
  const asks: RoomAsk<{ readonly response: TransactionResponse }>[] = []
  const asked: TransactionCall[] = []
  const responses = new Map<TransactionCall, TransactionResponse>()
  for (const call of calls) {
    const invalid = invalidCallError(call, transactionSettings(view))
    const { shard, errorCode } = transactionShardOf(view, call.transactionalId)
    if (invalid !== errorCodes.NONE || shard === undefined)
      responses.set(call, failure(invalid || errorCode))
    else {
      asks.push(roomAsk(shard, { type: 'call', call }))
      asked.push(call)
    }
  }
  return askAll(asks, (replies) => {
    for (const [at, call] of asked.entries()) {
      const reply = replies[at]
      if (reply !== undefined) responses.set(call, reply.response)
    }
    return {
      answer: answer(
        (call) => responses.get(call) ?? failure(errorCodes.COORDINATOR_NOT_AVAILABLE),
      ),
    }
  })
}

/** The error as a client knows it: PRODUCER_FENCED is newer than some. */
export function fencedAs(errorCode: number, knowsFenced: boolean): number {
  const isTooNew = errorCode === errorCodes.PRODUCER_FENCED && !knowsFenced
  return isTooNew ? errorCodes.INVALID_PRODUCER_EPOCH : errorCode
}
