// ShareFetch: acquires records of partitions that this broker leads, and acknowledges earlier ones. A share session
// ends with its connection. Version notes: v2 a strict limit of records (KIP-1206), renewal of locks (KIP-1222).
import { shareFetchApi } from '@actorlog/protocol/client'
import { errorResponse } from '@actorlog/share-groups'
import { PERSIST_ASK_MS } from '../protocols/share-protocols.ts'
import { type ApiHandler, askOne, handler, roomAsk } from './api.ts'
import { leaderEndpoints, NO_SESSION, shareFeatureError } from './share-groups.ts'

export const shareFetchHandler: ApiHandler = handler({
  api: shareFetchApi,
  scatter(asked, view, { connectionId, isTopicAllowed, emptyFetches }) {
    const error = shareFeatureError(view)
    if (error !== undefined) return { answer: errorResponse(error) }
    // A request for more than one byte waits as long as it says, because that wait decides how records are batched.
    const waits = asked.minBytes <= 1 ? emptyFetches?.waitsOf(asked, view.now) : undefined
    const request =
      waits === undefined
        ? asked
        : { ...asked, maxWaitMs: Math.min(waits.maxWaitMs, waits.emptyWaitMs) }
    // Its acknowledgements may wait for one write and then for their own.
    const timeoutMs = Math.max(0, request.maxWaitMs) + 2 * PERSIST_ASK_MS
    const ask = roomAsk(
      view.rooms.shareFetch,
      { type: 'shareFetch', request, connectionId, isTopicAllowed },
      timeoutMs,
    )
    return askOne(ask, (reply) => {
      const response = reply?.response ?? NO_SESSION
      emptyFetches?.answered(response.responses, view.now)
      return { answer: { ...response, nodeEndpoints: leaderEndpoints(response, view) } }
    })
  },
  closed(view, connectionId, context) {
    context.tell(view.rooms.shareFetch, { type: 'connectionClosed', connectionId })
  },
})
