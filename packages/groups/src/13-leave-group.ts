// LeaveGroup: members leave, or an administrator removes static ones by instance id.
//   v0-2  one member and one error · v3  many members, an error for each · v5  reason
import { errorCodes } from '@actorlog/protocol'
import type {
  LeaveGroupRequest,
  LeaveGroupRequestMemberIdentity,
  LeaveGroupResponseInput,
} from '@actorlog/protocol/client'
import type { CallOf } from './call.ts'
import type { ClassicGroup } from './classic-group.ts'
import { leaveConsumerGroup } from './consumer/classic-members.ts'
import { consumerGroupOf } from './consumer/consumer-group.ts'
import { memberFault } from './member-fault.ts'
import { afterDepartures, removeMember } from './rebalance.ts'
import type { Shard } from './shard.ts'

const VERSION_WITH_MANY_MEMBERS = 3

type Leaver = Pick<LeaveGroupRequestMemberIdentity, 'memberId' | 'groupInstanceId'>

export function leaveGroup<W>(shard: Shard<W>, call: CallOf<'leaveGroup'>, waiter: W): void {
  const { request, apiVersion } = call
  if (request.groupId === '') {
    shard.reply(waiter, { errorCode: errorCodes.INVALID_GROUP_ID })
    return
  }
  const leavers = leaversOf(request, apiVersion)
  const responseOf = (errors: readonly number[]): LeaveGroupResponseInput => {
    if (apiVersion < VERSION_WITH_MANY_MEMBERS) return { errorCode: errors[0] ?? 0 }
    const members = leavers.map(({ memberId, groupInstanceId }, index) => {
      return { memberId, groupInstanceId, errorCode: errors[index] ?? 0 }
    })
    return { errorCode: 0, members }
  }
  const consumers = consumerGroupOf(shard, request.groupId)
  if (consumers !== undefined) {
    leaveConsumerGroup(shard, consumers, leavers, (errorCode, errors) =>
      shard.reply(waiter, errorCode === 0 ? responseOf(errors) : { errorCode }),
    )
    return
  }
  const group = shard.group(request.groupId)
  const errors = leavers.map((leaver) =>
    group === undefined ? errorCodes.UNKNOWN_MEMBER_ID : leave(shard, group, leaver),
  )
  const response = responseOf(errors)
  const writeBefore = shard.lastWrite
  if (group !== undefined && errors.includes(0)) {
    afterDepartures(shard, group)
  }
  if (shard.lastWrite === writeBefore) {
    shard.reply(waiter, response)
  } else {
    // The last member leaves an empty group: the response waits until its record is replicated.
    shard.afterWrites((errorCode) =>
      shard.reply(waiter, errorCode === 0 ? response : { errorCode }),
    )
  }
}

function leaversOf(request: LeaveGroupRequest, apiVersion: number): readonly Leaver[] {
  return apiVersion >= VERSION_WITH_MANY_MEMBERS
    ? request.members
    : [{ memberId: request.memberId, groupInstanceId: null }]
}

function leave<W>(shard: Shard<W>, group: ClassicGroup<W>, leaver: Leaver): number {
  const { groupInstanceId } = leaver
  if (group.pendingIds.has(leaver.memberId)) {
    shard.cancelSession(group, leaver.memberId)
    group.remove(leaver.memberId)
    return 0
  }
  const isByInstance = leaver.memberId === '' && groupInstanceId !== null
  const memberId = isByInstance ? group.idOfInstance(groupInstanceId) : leaver.memberId
  const fault = memberFault(group, memberId ?? '', groupInstanceId)
  const member = group.members.get(memberId ?? '')
  if (fault === 0 && member !== undefined) removeMember(shard, group, member)
  return fault
}
