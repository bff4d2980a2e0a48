// JoinGroup, SyncGroup, Heartbeat and LeaveGroup in a consumer group. The coordinator plays the leader: a classic
// member reconciles by joining, learns its partitions by syncing, and is told by Heartbeat when to do so again.
import { errorCodes } from '@actorlog/protocol'
import type { Joining } from '../11-join-group.ts'
import type { CallOf } from '../call.ts'
import { CONSUMER_PROTOCOL_TYPE } from '../classic-group.ts'
import { NO_BYTES } from '../classic-member.ts'
import { joinRefused } from '../rebalance.ts'
import type { Shard } from '../shard.ts'
import { Change } from './change.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { classicAssignment, declaredBy } from './embedded-protocol.ts'
import { isClassic, type Member, MemberState } from './member.ts'
import { findMember, removeMembers, replaceMember, updateMember } from './membership.ts'
import { writeOrDowngrade } from './migration.ts'
import { difference, filter } from './partitions.ts'
import { updateEpoch, updateTarget } from './target-assignment.ts'
import { cancelRebalanceTimer, renewSession, startRebalanceTimer } from './timers.ts'

const VERSION_WITH_MEMBER_ID_REQUIRED = 4

/** The error of a join; 0 when it is answered here. */
export function joinConsumerGroup<W>(
  shard: Shard<W>,
  group: ConsumerGroup,
  joining: Joining<W>,
): number {
  const { call, waiter, membership } = joining
  const { groupInstanceId: instanceId, protocols } = call.request
  const isNew = call.request.memberId === ''
  const memberId = call.request.memberId || `${instanceId ?? call.clientId}-${call.newMemberUuid}`
  const replaced = isNew && instanceId !== null ? group.staticMember(instanceId) : undefined
  const isAdded = replaced === undefined && !group.members.has(memberId)
  if (isAdded && group.members.size >= shard.settings.consumerMembersMax) {
    return errorCodes.GROUP_MAX_SIZE_REACHED
  }
  const declared = declaredBy(shard.topics, membership, instanceId)
  if (declared === undefined || !isCompatible(group, call.request)) {
    return errorCodes.INCONSISTENT_GROUP_PROTOCOL
  }
  if (isNew && instanceId === null && call.apiVersion >= VERSION_WITH_MEMBER_ID_REQUIRED) {
    shard.reply(waiter, joinRefused(call.apiVersion, errorCodes.MEMBER_ID_REQUIRED, memberId))
    return 0
  }
  if (!isNew && instanceId !== null) {
    const found = findMember(group, memberId, instanceId)
    if ('errorCode' in found) return found.errorCode
  }
  const change = new Change(shard, group)
  if (replaced !== undefined) replaceMember(change, replaced, memberId)
  const member = updateMember(change, memberId, declared.subscription, declared.owned)
  group.rejoining.delete(memberId)
  renewSession(shard, group, member)
  startRebalanceTimer(shard, group, member)
  const response = {
    errorCode: 0,
    generationId: member.current.memberEpoch,
    protocolType: CONSUMER_PROTOCOL_TYPE,
    protocolName: protocols[0]?.name ?? '',
    leader: '',
    memberId,
    members: [],
  }
  const answer = (errorCode: number): void =>
    shard.reply(
      waiter,
      errorCode === 0 ? response : joinRefused(call.apiVersion, errorCode, call.request.memberId),
    )
  if (replaced === undefined) change.write(answer)
  else writeOrDowngrade(change, group.epoch, answer)
  return 0
}

export function syncConsumerGroup<W>(
  shard: Shard<W>,
  group: ConsumerGroup,
  { request }: CallOf<'syncGroup'>,
  waiter: W,
): void {
  const refuse = (errorCode: number): void =>
    shard.reply(waiter, { errorCode, assignment: NO_BYTES })
  const member = classicMember(group, request)
  const { protocolType, protocolName } = request
  if (typeof member === 'number') {
    refuse(member)
    return
  }
  const protocol = member.subscription.classicMemberMetadata?.supportedProtocols[0]?.name
  const { memberEpoch, state } = member.current
  if (
    (protocolType ?? CONSUMER_PROTOCOL_TYPE) !== CONSUMER_PROTOCOL_TYPE ||
    (protocolName ?? protocol) !== protocol
  ) {
    refuse(errorCodes.INCONSISTENT_GROUP_PROTOCOL)
  } else if (memberEpoch < group.assignmentEpoch && state !== MemberState.unrevoked) {
    refuse(askToRejoin(shard, group, member))
  } else {
    if (!group.rejoining.has(member.id)) cancelRebalanceTimer(shard, group.id, member.id)
    renewSession(shard, group, member)
    const assignment = classicAssignment(shard.topics, member)
    shard.afterWritesOf(group.id, (errorCode) => {
      if (errorCode === 0)
        shard.reply(waiter, { errorCode, protocolType, protocolName, assignment })
      else refuse(errorCode)
    })
  }
}

export function heartbeatInConsumerGroup<W>(
  shard: Shard<W>,
  group: ConsumerGroup,
  request: CallOf<'heartbeat'>['request'],
): number {
  const found = classicMember(group, request)
  if (typeof found === 'number') return found
  renewSession(shard, group, found)
  // The group may have no other members whose heartbeats would run the assignor.
  const change = new Change(shard, group)
  updateEpoch(change, false)
  updateTarget(change)
  if (change.records.length > 0) change.write(() => {})
  const member = change.member(found.id)
  if (group.isReconciled(member)) return 0
  const { memberEpoch, state, assignedPartitions } = member.current
  const isWaiting =
    memberEpoch === group.assignmentEpoch &&
    state === MemberState.unreleased &&
    filter(difference(member.target, assignedPartitions), group.isHeld.bind(group)).length > 0
  return isWaiting ? 0 : askToRejoin(shard, group, member)
}

/** Administrators remove members of either protocol this way. `answer` gets an error for each of them. */
export function leaveConsumerGroup<W>(
  shard: Shard<W>,
  group: ConsumerGroup,
  leavers: readonly { readonly memberId: string; readonly groupInstanceId: string | null }[],
  answer: (writeError: number, errors: readonly number[]) => void,
): void {
  const gone = new Set<string>()
  const errors = leavers.map(({ memberId, groupInstanceId }) => {
    const byInstance = groupInstanceId === null ? undefined : group.staticMember(groupInstanceId)
    const found = findMember(group, memberId || (byInstance?.id ?? ''), groupInstanceId)
    if ('errorCode' in found) return found.errorCode
    gone.add(found.id)
    return 0
  })
  if (gone.size === 0) answer(0, errors)
  else removeMembers(new Change(shard, group), gone, (errorCode) => answer(errorCode, errors))
}

/** The classic members need a protocol in common, for the time when the group is classic again. */
function isCompatible(
  group: ConsumerGroup,
  { protocolType, protocols }: CallOf<'joinGroup'>['request'],
): boolean {
  let common = new Set(protocols.map(({ name }) => name))
  for (const { subscription } of group.members.values()) {
    const names = subscription.classicMemberMetadata?.supportedProtocols.map(({ name }) => name)
    if (names !== undefined) common = new Set(names.filter((name) => common.has(name)))
  }
  return protocolType === CONSUMER_PROTOCOL_TYPE && common.size > 0
}

/** The member that sent the request, or the error. */
function classicMember(
  group: ConsumerGroup,
  { memberId, groupInstanceId, generationId }: CallOf<'heartbeat'>['request'],
): Member | number {
  const found = findMember(group, memberId, groupInstanceId)
  if ('errorCode' in found) return found.errorCode
  if (!isClassic(found)) return errorCodes.UNKNOWN_MEMBER_ID
  return generationId === found.current.memberEpoch ? found : errorCodes.ILLEGAL_GENERATION
}

function askToRejoin<W>(shard: Shard<W>, group: ConsumerGroup, member: Member): number {
  if (!group.rejoining.has(member.id)) startRebalanceTimer(shard, group, member)
  group.rejoining.add(member.id)
  return errorCodes.REBALANCE_IN_PROGRESS
}
