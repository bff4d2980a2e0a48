// ShareGroupHeartbeat: a member of a share group (KIP-932) joins, learns its partitions and leaves.
import { shareHeartbeatRefused, shareHeartbeatRequestError } from '@actorlog/groups'
import { shareGroupHeartbeatApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { withTimedInterval } from './group-shards.ts'
import { askShareGroup } from './share-groups.ts'

export const shareGroupHeartbeatHandler: ApiHandler = handler({
  api: shareGroupHeartbeatApi,
  scatter(request, view, caller) {
    const error = shareHeartbeatRequestError(request)
    const outcome = askShareGroup(
      { api: 'shareGroupHeartbeat', request, error },
      view,
      caller,
      shareHeartbeatRefused,
    )
    return withTimedInterval(outcome, { type: 'share', request }, view, caller)
  },
})
