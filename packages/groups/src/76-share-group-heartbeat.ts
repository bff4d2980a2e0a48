// ShareGroupHeartbeat: a member of a share group joins, learns its partitions and leaves. Partitions are assigned only
// once they have state at the share coordinator, which the heartbeat asks for in the background.
import { errorCodes } from '@actorlog/protocol'
import type {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponseInput,
} from '@actorlog/protocol/client'
import type { CallOf } from './call.ts'
import type { Shard } from './shard.ts'
import {
  heartbeatRecords,
  isSame,
  newShareGroup,
  removeMember,
  subscribedTopics,
} from './share/membership.ts'
import {
  newMember,
  notFoundError,
  otherTypeError,
  type ShareGroup,
  type ShareGroupError,
  shareGroupOf,
} from './share/share-group.ts'
import { initializeState, uninitialized } from './share/state-partitions.ts'

const JOIN_EPOCH = 0
const LEAVE_EPOCH = -1

/** A heartbeat's response with an error. */
export function shareHeartbeatRefused(error: ShareGroupError): ShareGroupHeartbeatResponseInput {
  return { throttleTimeMs: 0, memberEpoch: 0, heartbeatIntervalMs: 0, ...error }
}

/** What is wrong with the request itself, whichever broker gets it. */
export function shareHeartbeatRequestError(
  request: ShareGroupHeartbeatRequest,
): ShareGroupError | undefined {
  const invalid = (errorMessage: string) => ({
    errorCode: errorCodes.INVALID_REQUEST,
    errorMessage,
  })
  if (request.memberId.trim() === '') return invalid("MemberId can't be empty.")
  if (request.groupId.trim() === '') return invalid("GroupId can't be empty.")
  if (request.rackId?.trim() === '') return invalid("RackId can't be empty.")
  if (request.memberEpoch === JOIN_EPOCH && !request.subscribedTopicNames?.length) {
    return invalid('SubscribedTopicNames must be set in first request.')
  }
  return request.memberEpoch < LEAVE_EPOCH ? invalid('MemberEpoch is invalid.') : undefined
}

export function shareGroupHeartbeat<W>(
  shard: Shard<W>,
  call: CallOf<'shareGroupHeartbeat'>,
  waiter: W,
): void {
  const { groupId, memberId, memberEpoch, rackId, subscribedTopicNames } = call.request
  const replyWith = (response: ShareGroupHeartbeatResponseInput) => (errorCode: number) =>
    shard.reply(waiter, errorCode === 0 ? response : shareHeartbeatRefused({ errorCode }))
  const known = shareGroupOf(shard, groupId)
  const error = groupError(shard, known, call.request)
  if (error !== undefined)
    return shard.afterWritesOf(groupId, replyWith(shareHeartbeatRefused(error)))
  const earlier = known ?? newShareGroup(groupId)
  if (memberEpoch === LEAVE_EPOCH) {
    const left = { ...shareHeartbeatRefused({ errorCode: 0 }), memberId, memberEpoch }
    return removeMember(shard, earlier, memberId, replyWith(left))
  }
  const before = earlier.members.get(memberId) ?? newMember(memberId)
  const subscription = {
    rackId: rackId ?? before.subscription.rackId,
    clientId: call.clientId,
    clientHost: call.clientHost,
    subscribedTopicNames: [
      ...new Set(subscribedTopicNames ?? before.subscription.subscribedTopicNames),
    ],
  }
  const records = heartbeatRecords(shard, earlier, { ...before, subscription })
  // The outcome is called only after this function has returned.
  if (records.length > 0) shard.append(records, (errorCode) => reply(errorCode))
  const group = shareGroupOf(shard, groupId) ?? earlier
  const member = group.members.get(memberId) ?? before
  group.renewSession(shard, memberId)
  // A member that is an epoch behind has missed the response with its assignment.
  const isNews =
    memberEpoch !== before.memberEpoch ||
    !isSame(before.assignedPartitions, member.assignedPartitions)
  const reply = replyWith({
    throttleTimeMs: 0,
    errorCode: errorCodes.NONE,
    memberId,
    memberEpoch: member.memberEpoch,
    heartbeatIntervalMs: shard.settings.groupConfig(groupId).shareHeartbeatIntervalMs,
    assignment:
      isNews || subscribedTopicNames !== null
        ? { topicPartitions: member.assignedPartitions }
        : null,
  })
  if (records.length === 0) shard.afterWritesOf(groupId, reply)
  initializeNewPartitions(shard, group, records.length === 0)
}

function groupError<W>(
  shard: Shard<W>,
  group: ShareGroup | undefined,
  { groupId, memberId, memberEpoch }: ShareGroupHeartbeatRequest,
): ShareGroupError | undefined {
  if (group === undefined) {
    if (memberEpoch === JOIN_EPOCH) return otherTypeError(shard, groupId)
    return notFoundError(shard, groupId, memberEpoch === LEAVE_EPOCH ? 'Group' : 'Share group')
  }
  const member = group.members.get(memberId)
  if (member === undefined) {
    const { shareMembersMax } = shard.settings
    if (memberEpoch !== LEAVE_EPOCH && group.members.size >= shareMembersMax) {
      const errorMessage = `The share group has reached its maximum capacity of ${shareMembersMax} members.`
      return { errorCode: errorCodes.GROUP_MAX_SIZE_REACHED, errorMessage }
    }
    if (memberEpoch === JOIN_EPOCH) return undefined
    const errorMessage = `Member ${memberId} is not a member of group ${groupId}.`
    return { errorCode: errorCodes.UNKNOWN_MEMBER_ID, errorMessage }
  }
  const valid = [JOIN_EPOCH, LEAVE_EPOCH, member.memberEpoch, member.previousMemberEpoch]
  if (valid.includes(memberEpoch)) return undefined
  const errorMessage = `The member has epoch ${member.memberEpoch}, not ${memberEpoch}. It must rejoin.`
  return { errorCode: errorCodes.FENCED_MEMBER_EPOCH, errorMessage }
}

/** After a failure, the next heartbeat tries again. */
function initializeNewPartitions<W>(
  shard: Shard<W>,
  group: ShareGroup,
  isUnchanged: boolean,
): void {
  if (group.settledVersion === shard.topics.version || shard.shareState.isBusy(group.id)) return
  const offsets = uninitialized(
    shard,
    group.statePartitions,
    subscribedTopics(group.members.values()),
  )
  if (offsets.length > 0) {
    shard.shareState.enqueue(group.id, (_, done) => initializeState(shard, group.id, offsets, done))
  } else if (isUnchanged && group.assignmentEpoch >= group.epoch) {
    group.settledVersion = shard.topics.version
  }
}
