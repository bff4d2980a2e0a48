// ShareAcknowledge: accepts, releases or rejects acquired records, within the session of ShareFetch. Version notes: v2
// renewal of locks (KIP-1222).
import { shareAcknowledgeApi } from '@actorlog/protocol/client'
import { PERSIST_ASK_MS } from '../protocols/share-protocols.ts'
import { type ApiHandler, askOne, handler, roomAsk } from './api.ts'
import { leaderEndpoints, NO_SESSION, shareFeatureError } from './share-groups.ts'

export const shareAcknowledgeHandler: ApiHandler = handler({
  api: shareAcknowledgeApi,
  scatter(request, view) {
    const error = shareFeatureError(view)
    if (error !== undefined) return { answer: { ...NO_SESSION, ...error, responses: [] } }
    const ask = roomAsk(
      view.rooms.shareFetch,
      { type: 'shareAcknowledge', request },
      2 * PERSIST_ASK_MS,
    )
    return askOne(ask, (reply) => {
      const response = reply?.response ?? NO_SESSION
      const responses = response.responses.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map((it) => ({
          partitionIndex: it.partitionIndex,
          errorCode: it.acknowledgeErrorCode,
          errorMessage: it.acknowledgeErrorMessage,
          currentLeader: it.currentLeader,
        })),
      }))
      return { answer: { ...response, responses, nodeEndpoints: leaderEndpoints(response, view) } }
    })
  },
})
