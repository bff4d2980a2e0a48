// ShareGroupDescribe: the members of share groups, and their partitions.

import { undescribedShareGroup } from '@actorlog/groups'
import { shareGroupDescribeApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { describeModernGroups } from './group-descriptions.ts'
import { shardAsk } from './group-shards.ts'
import { shareFeatureError } from './share-groups.ts'

export const shareGroupDescribeHandler: ApiHandler = handler({
  api: shareGroupDescribeApi,
  scatter: (request, view, caller) =>
    describeModernGroups(request, view, {
      disabled: shareFeatureError(view),
      ask: (shard, groupIds) =>
        shardAsk(shard, 'shareGroupDescribe', { ...request, groupIds }, caller),
      undescribed: undescribedShareGroup,
    }),
})
