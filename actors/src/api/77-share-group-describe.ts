// ShareGroupDescribe: the members of share groups, and their partitions.

import { undescribedShareGroup } from '@actorlog/groups'
import { errorCodes } from '@actorlog/protocol'
import { shareGroupDescribeApi } from '@actorlog/protocol/client/77-share-group-describe'
import { type ApiHandler, askAll, handler } from './api.ts'
import { ALL_GROUP_OPERATIONS } from './cluster-answers.ts'
import { byShard, shardAsk } from './group-shards.ts'
import { limitRepeats } from './repeats.ts'
import { shareFeatureError } from './share-groups.ts'

export const shareGroupDescribeHandler: ApiHandler = handler({
  api: shareGroupDescribeApi,
  scatter({ groupIds, includeAuthorizedOperations }, view, caller) {
    const error = shareFeatureError(view)
    const named = error === undefined ? new Set(groupIds.filter((groupId) => groupId !== '')) : []
    const { shards, errorOf } = byShard(view, [...named], (groupId) => groupId)
    const asks = shards.map(({ shard, items }) =>
      shardAsk(
        shard,
        'shareGroupDescribe',
        { groupIds: items, includeAuthorizedOperations },
        caller,
      ),
    )
    return askAll(asks, (replies) => {
      const described = new Map(
        replies.flatMap((reply) => reply?.response.groups ?? []).map((it) => [it.groupId, it]),
      )
      const groups = limitRepeats(groupIds, (groupId) => groupId).map((groupId) => {
        const group = described.get(groupId)
        if (group === undefined) {
          const fallback =
            groupId === '' ? errorCodes.INVALID_GROUP_ID : errorCodes.COORDINATOR_NOT_AVAILABLE
          return undescribedShareGroup(
            groupId,
            error ?? { errorCode: errorOf.get(groupId) ?? fallback },
          )
        }
        const isShown = includeAuthorizedOperations && group.errorCode === errorCodes.NONE
        return isShown ? { ...group, authorizedOperations: ALL_GROUP_OPERATIONS } : group
      })
      return { answer: { throttleTimeMs: 0, groups } }
    })
  },
})
