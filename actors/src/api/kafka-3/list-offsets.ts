// ListOffsets v0, which lists the offsets at which segments begin instead of finding a record.

import { errorCodes } from '@actorlog/protocol'
import { listOffsetsApi } from '@actorlog/protocol/client'
import { ListedTimestamp } from '@actorlog/replication'
import { listOffsetsHandler } from '../02-list-offsets.ts'
import { type ApiHandler, overriding, roomAsk } from '../api.ts'
import { askLeaders } from '../leader-questions.ts'

export const kafka3ListOffsetsHandler: ApiHandler = overriding(
  listOffsetsApi,
  listOffsetsHandler,
  ({ topics, replicaId }, view, caller, usual) => {
    if (caller.apiVersion > 0) return usual()
    return askLeaders(
      view,
      caller,
      {
        topics,
        indexOf: ({ partitionIndex }) => partitionIndex,
        refusalOf: ({ timestamp }) =>
          timestamp < ListedTimestamp.earliest ? errorCodes.UNSUPPORTED_VERSION : errorCodes.NONE,
        ask: (replica, { timestamp, maxNumOffsets }) =>
          roomAsk(replica, { type: 'segmentOffsets', timestamp, maxNumOffsets, replicaId }),
        answered: ({ partitionIndex }, { errorCode, offsets }) => ({
          partitionIndex,
          errorCode,
          oldStyleOffsets: offsets,
        }),
        refused: ({ partitionIndex }, errorCode) => ({
          partitionIndex,
          errorCode,
          oldStyleOffsets: [],
        }),
      },
      (answers) => ({ topics: answers }),
    )
  },
)
