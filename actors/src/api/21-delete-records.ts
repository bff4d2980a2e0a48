// DeleteRecords: raises the log start of partitions on all live replicas. No version changed anything but its encoding.
import { errorCodes } from '@actorlog/protocol'
import { deleteRecordsApi } from '@actorlog/protocol/client'
import { INTERNAL_TOPICS } from '../view/broker-view.ts'
import { type ApiHandler, handler, roomAsk } from './api.ts'
import { askLeaders } from './leader-questions.ts'

/** The partition observes the request's timeout itself; without an answer this much later, it counts as lost. */
const GRACE_MS = 5_000

export const deleteRecordsHandler: ApiHandler = handler({
  api: deleteRecordsApi,
  scatter: ({ topics, timeoutMs }, view, caller) =>
    askLeaders(
      view,
      caller,
      {
        topics,
        indexOf: ({ partitionIndex }) => partitionIndex,
        refusalOf: ({ partitionIndex }, _isRepeated, topic) => {
          const isThere = topic?.partitions[partitionIndex] !== undefined
          return isThere && INTERNAL_TOPICS.has(topic.name)
            ? errorCodes.INVALID_TOPIC_EXCEPTION
            : errorCodes.NONE
        },
        ask: (replica, { offset }) =>
          roomAsk(
            replica,
            { type: 'deleteRecords', offset, timeoutMs },
            Math.max(0, timeoutMs) + GRACE_MS,
          ),
        answered: ({ partitionIndex }, { errorCode, lowWatermark }) => {
          return { partitionIndex, errorCode, lowWatermark }
        },
        refused: ({ partitionIndex }, errorCode) => {
          return { partitionIndex, errorCode, lowWatermark: -1 }
        },
      },
      (answers) => ({ throttleTimeMs: 0, topics: answers }),
    ),
})
