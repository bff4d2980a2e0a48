// ConsumerGroupDescribe: epochs, members and assignments of consumer groups (KIP-848). Clients ask it first, and
// DescribeGroups after GROUP_ID_NOT_FOUND or UNSUPPORTED_VERSION. Version notes: v1 member type.
import { undescribedGroup } from '@actorlog/groups'
import { errorCodes } from '@actorlog/protocol'
import { consumerGroupDescribeApi } from '@actorlog/protocol/client/69-consumer-group-describe'
import { whyNoConsumerGroups } from './68-consumer-group-heartbeat.ts'
import { type ApiHandler, askAll, handler } from './api.ts'
import { ALL_GROUP_OPERATIONS } from './cluster-answers.ts'
import { byShard, shardAsk } from './group-shards.ts'
import { limitRepeats } from './repeats.ts'

export const consumerGroupDescribeHandler: ApiHandler = handler({
  api: consumerGroupDescribeApi,
  scatter(request, view, caller) {
    const { includeAuthorizedOperations } = request
    const groupIds = limitRepeats(request.groupIds, (groupId) => groupId)
    const disabled = whyNoConsumerGroups(view)
    if (disabled !== undefined) {
      const groups = groupIds.map((id) =>
        undescribedGroup(id, errorCodes.UNSUPPORTED_VERSION, disabled),
      )
      return { answer: { throttleTimeMs: 0, groups } }
    }
    const named = [...new Set(groupIds)].filter((groupId) => groupId !== '')
    const { shards, errorOf } = byShard(view, named, (groupId) => groupId)
    const asks = shards.map(({ shard, items }) =>
      shardAsk(shard, 'consumerGroupDescribe', { ...request, groupIds: items }, caller),
    )
    return askAll(asks, (replies) => {
      const described = new Map(
        replies.flatMap((reply) => reply?.response.groups ?? []).map((it) => [it.groupId, it]),
      )
      const groups = groupIds.map((groupId) => {
        if (groupId === '') return undescribedGroup(groupId, errorCodes.INVALID_GROUP_ID)
        const group =
          described.get(groupId) ??
          undescribedGroup(groupId, errorOf.get(groupId) ?? errorCodes.COORDINATOR_NOT_AVAILABLE)
        const isShown = includeAuthorizedOperations && group.errorCode === errorCodes.NONE
        return isShown ? { ...group, authorizedOperations: ALL_GROUP_OPERATIONS } : group
      })
      return { answer: { throttleTimeMs: 0, groups } }
    })
  },
})
