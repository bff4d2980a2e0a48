// Fetch: records of partitions that this broker leads. The fetch room reads, waits and keeps sessions; it gets the
// request as it is, and returns the whole answer.

import { errorCodes } from '@actorlog/protocol'
import { type FetchRequest, type FetchResponseInput, fetchApi } from '@actorlog/protocol/client'
import type { BrokerView } from '../view/broker-view.ts'
import { endpointById } from '../view/endpoints.ts'
import { type ApiHandler, askOne, handler, roomAsk } from './api.ts'
import { isIsolationLevel } from './isolation-level.ts'

/** On top of the request's own timeout: the room normally answers in time. */
const GRACE_MS = 5_000
const NO_RECORDS = new Uint8Array(0)

export const fetchHandler: ApiHandler = handler({
  api: fetchApi,
  scatter(request, view, caller) {
    const { apiVersion, hold, regionBytesMin, reportError, isTopicAllowed, emptyFetches } = caller
    if (!isIsolationLevel(request.isolationLevel))
      return { answer: refused(request, errorCodes.INVALID_REQUEST) }
    const timeoutMs = Math.max(0, request.maxWaitMs) + GRACE_MS
    const message = {
      type: 'fetch',
      request,
      apiVersion,
      hold,
      regionBytesMin,
      reportError,
      isTopicAllowed,
      belowMinimum:
        request.minBytes > 1 ? caller.events?.belowMinimum.bind(caller.events, request) : undefined,
      ...(emptyFetches && { waits: emptyFetches.waitsOf(request, view.now) }),
    } as const
    return askOne(roomAsk(view.rooms.fetch, message, timeoutMs), (reply) => {
      if (reply !== undefined) emptyFetches?.answered(reply.response.responses, view.now)
      if (reply !== undefined) return { answer: forListener(reply.response, view) }
      // The room is gone: consumers look for another leader, and ask again without a session.
      return { answer: refused(request, errorCodes.NOT_LEADER_OR_FOLLOWER) }
    })
  },
})

function refused({ topics }: FetchRequest, errorCode: number): FetchResponseInput {
  const responses = topics.map(({ topic, topicId, partitions }) => ({
    topic,
    topicId,
    partitions: partitions.map(({ partition }) => ({
      partitionIndex: partition,
      errorCode,
      highWatermark: -1,
      abortedTransactions: null,
      records: NO_RECORDS,
    })),
  }))
  return { throttleTimeMs: 0, errorCode: errorCodes.NONE, sessionId: 0, responses }
}

/** The fetch actor names other leaders by the first listener, which need not be this client's. */
function forListener(response: FetchResponseInput, view: BrokerView): FetchResponseInput {
  const { nodeEndpoints } = response
  if (nodeEndpoints === undefined || nodeEndpoints.length === 0) return response
  const own = nodeEndpoints.flatMap(({ nodeId }) => endpointById(view, nodeId) ?? [])
  return { ...response, nodeEndpoints: own }
}
