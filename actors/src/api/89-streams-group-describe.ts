// StreamsGroupDescribe: epochs, topology, members and tasks of streams groups (KIP-1071).
import { undescribedStreamsGroup } from '@actorlog/groups'
import { streamsGroupDescribeApi } from '@actorlog/protocol/client'
import { type ApiHandler, handler } from './api.ts'
import { describeModernGroups } from './group-descriptions.ts'
import { disabledProtocol } from './group-protocols.ts'
import { shardAsk } from './group-shards.ts'

export const streamsGroupDescribeHandler: ApiHandler = handler({
  api: streamsGroupDescribeApi,
  scatter: (request, view, caller) =>
    describeModernGroups(request, view, {
      disabled: disabledProtocol(view, 'streams'),
      ask: (shard, groupIds) =>
        shardAsk(shard, 'streamsGroupDescribe', { ...request, groupIds }, caller),
      undescribed: undescribedStreamsGroup,
    }),
})
