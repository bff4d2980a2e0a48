// ShareGroupDescribe: the members of share groups, and their partitions.
import { errorCodes } from '@actorlog/protocol'
import type { ShareGroupDescribeResponseDescribedGroupInput } from '@actorlog/protocol/client'
import type { CallOf } from './call.ts'
import type { Shard } from './shard.ts'
import { notFoundError, type ShareGroupError, shareGroupOf } from './share/share-group.ts'

/** The entry of a group that cannot be described. */
export function undescribedShareGroup(
  groupId: string,
  { errorCode, errorMessage }: ShareGroupError,
): ShareGroupDescribeResponseDescribedGroupInput {
  return {
    errorCode,
    errorMessage,
    groupId,
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: '',
    members: [],
  }
}

export function shareGroupDescribe<W>(
  shard: Shard<W>,
  call: CallOf<'shareGroupDescribe'>,
  waiter: W,
): void {
  const groups = call.request.groupIds.map((groupId) => described(shard, groupId))
  shard.reply(waiter, { throttleTimeMs: 0, groups })
}

function described<W>(
  shard: Shard<W>,
  groupId: string,
): ShareGroupDescribeResponseDescribedGroupInput {
  const group = shareGroupOf(shard, groupId)
  if (group === undefined) return undescribedShareGroup(groupId, notFoundError(shard, groupId))
  const members = Array.from(
    group.members.values(),
    ({ id, subscription, memberEpoch, assignedPartitions }) => {
      const topicPartitions = assignedPartitions.flatMap(({ topicId, partitions }) => {
        const topicName = shard.topics.nameOf(topicId)
        return topicName === undefined ? [] : [{ topicId, topicName, partitions }]
      })
      return { ...subscription, memberId: id, memberEpoch, assignment: { topicPartitions } }
    },
  )
  return {
    errorCode: errorCodes.NONE,
    groupId,
    groupState: group.state,
    groupEpoch: group.epoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: 'simple',
    members,
  }
}
