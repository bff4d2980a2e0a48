// DescribeProducers: the idempotent and transactional producers of a partition, to find hanging transactions (KIP-664).
// Any replica answers. One version.
import { errorCodes } from '@actorlog/protocol'
import { describeProducersApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler, roomAsk } from './api.ts'
import { isTopicName } from './cluster-answers.ts'
import { askLeaders } from './leader-questions.ts'

export const describeProducersHandler: ApiHandler = handler({
  api: describeProducersApi,
  scatter: (request, view, caller) =>
    askLeaders(
      view,
      caller,
      {
        topics: request.topics.map(({ name, partitionIndexes }) => {
          return { name, partitions: partitionIndexes }
        }),
        indexOf: (partitionIndex: number) => partitionIndex,
        refusalOf: (_index, _isRepeated, _topic, name) => {
          return isTopicName(name) ? errorCodes.NONE : errorCodes.INVALID_TOPIC_EXCEPTION
        },
        ask: (replica) => roomAsk(replica, { type: 'producers' }),
        answered: (partitionIndex, { errorCode, producers }) => ({
          partitionIndex,
          errorCode,
          activeProducers: producers.map(({ transactionStartOffset, ...producer }) => {
            return { ...producer, currentTxnStartOffset: transactionStartOffset }
          }),
        }),
        refused: (partitionIndex, errorCode) => {
          return { partitionIndex, errorCode, activeProducers: [] }
        },
      },
      (topics) => ({ throttleTimeMs: 0, topics }),
    ),
})
