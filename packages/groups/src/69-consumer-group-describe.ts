// ConsumerGroupDescribe: epochs and members of consumer groups, with what each holds and should hold.  v1  member type
import { errorCodes } from '@actorlog/protocol'
import type {
  ConsumerGroupDescribeResponseAssignmentInput,
  ConsumerGroupDescribeResponseDescribedGroupInput,
} from '@actorlog/protocol/client'
import type { CallOf } from './call.ts'
import { consumerGroupOf } from './consumer/consumer-group.ts'
import { isClassic } from './consumer/member.ts'
import type { Partitions } from './consumer/partitions.ts'
import { assignorOf } from './consumer/target-assignment.ts'
import type { Shard } from './shard.ts'

const MemberType = { classic: 0, consumer: 1 } as const

export function consumerGroupDescribe<W>(
  shard: Shard<W>,
  { request }: CallOf<'consumerGroupDescribe'>,
  waiter: W,
): void {
  const groups = request.groupIds.map((groupId) => describe(shard, groupId))
  shard.reply(waiter, { throttleTimeMs: 0, groups })
}

/** The entry of a group that cannot be described. */
export function undescribedGroup(
  groupId: string,
  errorCode: number,
  errorMessage: string | null = null,
): ConsumerGroupDescribeResponseDescribedGroupInput {
  const nothing = {
    groupState: '',
    groupEpoch: 0,
    assignmentEpoch: 0,
    assignorName: '',
    members: [],
  }
  return { groupId, errorCode, errorMessage, ...nothing }
}

function describe<W>(
  shard: Shard<W>,
  groupId: string,
): ConsumerGroupDescribeResponseDescribedGroupInput {
  const group = consumerGroupOf(shard, groupId)
  if (group === undefined) {
    const isOther = (shard.modernGroup(groupId) ?? shard.group(groupId)) !== undefined
    const message = `Group ${groupId} ${isOther ? 'is not a consumer group' : 'not found'}.`
    return undescribedGroup(groupId, errorCodes.GROUP_ID_NOT_FOUND, message)
  }
  const named = (set: Partitions): ConsumerGroupDescribeResponseAssignmentInput => ({
    topicPartitions: set.flatMap(({ topicId, partitions }) => {
      const topicName = shard.topics.nameOf(topicId)
      return topicName === undefined ? [] : [{ topicId, topicName, partitions }]
    }),
  })
  return {
    errorCode: 0,
    groupId,
    groupState: group.state,
    groupEpoch: group.epoch,
    assignmentEpoch: group.assignmentEpoch,
    assignorName: assignorOf(group, shard.settings),
    members: Array.from(group.members.values(), (member) => {
      const {
        instanceId,
        rackId,
        clientId,
        clientHost,
        subscribedTopicNames,
        subscribedTopicRegex,
      } = member.subscription
      return {
        memberId: member.id,
        instanceId,
        rackId,
        memberEpoch: member.current.memberEpoch,
        clientId,
        clientHost,
        subscribedTopicNames,
        subscribedTopicRegex,
        assignment: named(member.current.assignedPartitions),
        targetAssignment: named(member.target),
        memberType: isClassic(member) ? MemberType.classic : MemberType.consumer,
      }
    }),
  }
}
