// ConsumerGroupHeartbeat: a member of a consumer group (KIP-848) joins, follows its assignment and leaves. Version
// notes: v0 the broker chooses the member id; v1 the client does, and may subscribe by regular expression.
import { heartbeatRefused, heartbeatRequestFault } from '@actorlog/groups'
import { errorCodes } from '@actorlog/protocol'
import { consumerGroupHeartbeatApi } from '@actorlog/protocol/client'
import { groupSettings } from '../coordinators/group-view.ts'
import { uuidText } from '../coordinators/uuid-text.ts'
import { type ApiHandler, askOne, handler } from './api.ts'
import { disabledProtocol } from './group-protocols.ts'
import { shardAsk, shardOf, withTimedInterval } from './group-shards.ts'

export const consumerGroupHeartbeatHandler: ApiHandler = handler({
  api: consumerGroupHeartbeatApi,
  scatter(request, view, caller) {
    const fault =
      disabledProtocol(view, 'consumer') ??
      heartbeatRequestFault(request, caller.apiVersion, groupSettings(view))
    if (fault !== undefined) return { answer: heartbeatRefused(fault) }
    const { shard, errorCode } = shardOf(view, request.groupId)
    if (shard === undefined) return { answer: heartbeatRefused({ errorCode }) }
    const memberId =
      request.memberId.trim() === ''
        ? uuidText(Uint8Array.from({ length: 16 }, () => view.draw() * 256))
        : request.memberId
    const ask = shardAsk(shard, 'consumerGroupHeartbeat', { ...request, memberId }, caller)
    const outcome = askOne(ask, (reply) => ({
      answer:
        reply?.response ?? heartbeatRefused({ errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }),
    }))
    return withTimedInterval(outcome, { type: 'consumer', request }, view, caller)
  },
})
