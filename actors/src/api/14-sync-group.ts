// SyncGroup: the leader brings the assignment, the others wait for it. Version notes: v3 instance id; v5
// protocol type and name, in the request and in the answer.
import { errorCodes } from '@actorlog/protocol'
import { syncGroupApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { askCoordinator, PARKED_MS_MAX, parkedTimeoutMs } from './group-shards.ts'

/** The first version in which members name their protocol, and must. */
const PROTOCOL_FROM = 5
const NO_ASSIGNMENT = new Uint8Array(0)

export const syncGroupHandler: ApiHandler = handler({
  api: syncGroupApi,
  scatter(request, view, caller) {
    const { protocolType, protocolName } = request
    if (caller.apiVersion >= PROTOCOL_FROM && (protocolType === null || protocolName === null)) {
      const errorCode = errorCodes.INCONSISTENT_GROUP_PROTOCOL
      return { answer: { throttleTimeMs: 0, errorCode, assignment: NO_ASSIGNMENT } }
    }
    // The request does not carry its group's rebalance timeout.
    const call = { api: 'syncGroup', request, timeoutMs: parkedTimeoutMs(PARKED_MS_MAX) } as const
    return askCoordinator(call, view, caller, (errorCode) => {
      return { throttleTimeMs: 0, errorCode, assignment: NO_ASSIGNMENT }
    })
  },
})
