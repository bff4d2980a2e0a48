// ListTransactions: the transactional ids that this broker coordinates (KIP-664). Version notes: v1 filter by duration;
// v2 by a regular expression.
import { topicMatcher } from '@actorlog/groups'
import { topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import { type ListTransactionsResponseInput, listTransactionsApi } from '@actorlog/protocol/client'
import { TRANSACTION_STATES } from '@actorlog/transactions'
import { TRANSACTIONS_TOPIC } from '../view/broker-view.ts'
import { type ApiHandler, askAll, handler, roomAsk } from './api.ts'

const STATES: ReadonlySet<string> = new Set(TRANSACTION_STATES)

export const listTransactionsHandler: ApiHandler = handler({
  api: listTransactionsApi,
  scatter(request, view) {
    if (view.isStopping) return refused(errorCodes.COORDINATOR_NOT_AVAILABLE)
    const { stateFilters: states, transactionalIdPattern: pattern } = request
    const matcher = pattern === null || pattern === '' ? undefined : topicMatcher(pattern)
    if (typeof matcher === 'string') return refused(errorCodes.INVALID_REGULAR_EXPRESSION)
    const filter = {
      states,
      producerIds: request.producerIdFilters,
      durationMs: request.durationFilter,
    }
    const shards = (topicByName(view.image, TRANSACTIONS_TOPIC)?.partitions ?? []).flatMap(
      ({ leader }, index) =>
        leader === view.brokerId ? [view.coordinator(TRANSACTIONS_TOPIC, index)] : [],
    )
    if (!shards.every((shard) => shard !== undefined))
      return refused(errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
    const asks = shards.map((shard) => roomAsk(shard, { type: 'list', filter }))
    return askAll(asks, (replies) => {
      // A list without the ids of one shard would look complete.
      const isPartial = replies.some(
        (reply) =>
          reply === undefined || reply.errorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
      )
      if (isPartial) return refused(errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
      const all = replies.flatMap((reply) => reply?.transactions ?? [])
      const ids = all.map(({ transactionalId }) => transactionalId)
      const matching = new Set(matcher?.among(ids) ?? ids)
      return {
        answer: {
          throttleTimeMs: 0,
          errorCode: errorCodes.NONE,
          unknownStateFilters: [...new Set(states)].filter((state) => !STATES.has(state)),
          transactionStates: all.filter(({ transactionalId }) => matching.has(transactionalId)),
        },
      }
    })
  },
})

function refused(errorCode: number): { readonly answer: ListTransactionsResponseInput } {
  return {
    answer: { throttleTimeMs: 0, errorCode, unknownStateFilters: [], transactionStates: [] },
  }
}
