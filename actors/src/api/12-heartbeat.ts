// Heartbeat: keeps a member of a classic group alive, and tells it of rebalances. Version notes: v3 instance id.
import { heartbeatApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { askCoordinator } from './group-shards.ts'

export const heartbeatHandler: ApiHandler = handler({
  api: heartbeatApi,
  scatter: (request, view, caller) =>
    askCoordinator({ api: 'heartbeat', request }, view, caller, (errorCode) => {
      return { throttleTimeMs: 0, errorCode }
    }),
})
