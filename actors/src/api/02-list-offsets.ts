// ListOffsets: the offset of a time, or of one of Kafka's special timestamps. Version notes: v2 isolation; v4
// leader epochs; v5 OFFSET_NOT_AVAILABLE; v7, v8, v9, v11 one more special timestamp; v10 a timeout, for tiered
// storage.
import { errorCodes } from '@actorlog/protocol'
import {
  type ListOffsetsResponseListOffsetsPartitionResponseInput,
  listOffsetsApi,
} from '@actorlog/protocol/client'
import { isListable } from '@actorlog/replication'
import { type ApiHandler, handler, roomAsk } from './api.ts'
import { isIsolationLevel } from './isolation-level.ts'
import { askLeaders } from './leader-questions.ts'

const READ_COMMITTED = 1
/** The first version that returns the epoch of an offset. */
const EPOCHS_FROM = 4

export const listOffsetsHandler: ApiHandler = handler({
  api: listOffsetsApi,
  scatter(request, view, caller) {
    const { apiVersion } = caller
    const { replicaId, isolationLevel, topics } = request
    const readCommitted = isolationLevel === READ_COMMITTED
    return askLeaders(
      view,
      caller,
      {
        topics,
        indexOf: ({ partitionIndex }) => partitionIndex,
        refusalOf: ({ timestamp }, isRepeated) => {
          if (isRepeated || !isIsolationLevel(isolationLevel)) return errorCodes.INVALID_REQUEST
          return isListable(timestamp, apiVersion)
            ? errorCodes.NONE
            : errorCodes.UNSUPPORTED_VERSION
        },
        ask: (replica, { timestamp, currentLeaderEpoch }) => {
          const query = { apiVersion, timestamp, currentLeaderEpoch, readCommitted, replicaId }
          return roomAsk(replica, { type: 'findOffset', ...query })
        },
        answered: ({ partitionIndex }, { errorCode, timestamp, offset, leaderEpoch: epoch }) => {
          if (errorCode !== errorCodes.NONE) return refused(partitionIndex, errorCode, apiVersion)
          const leaderEpoch = apiVersion >= EPOCHS_FROM ? epoch : -1
          return { partitionIndex, errorCode, timestamp, offset, leaderEpoch }
        },
        refused: ({ partitionIndex }, errorCode) => refused(partitionIndex, errorCode, apiVersion),
      },
      (answers) => ({ throttleTimeMs: 0, topics: answers }),
    )
  },
})

function refused(
  partitionIndex: number,
  error: number,
  apiVersion: number,
): ListOffsetsResponseListOffsetsPartitionResponseInput {
  const isTooNew = error === errorCodes.OFFSET_NOT_AVAILABLE && apiVersion < 5
  const errorCode = isTooNew ? errorCodes.LEADER_NOT_AVAILABLE : error
  return { partitionIndex, errorCode, timestamp: -1, offset: -1, leaderEpoch: -1 }
}
