// ConsumerGroupHeartbeat: the only request of a member of a consumer group (KIP-848). It joins, reports what the member
// owns, returns what it should own, and leaves. Null fields mean "as before".
//   v1  the client chooses its member id · regular expressions
import { errorCodes } from '@actorlog/protocol'
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponseInput,
} from '@actorlog/protocol/client'
import type { CallOf } from './call.ts'
import { Change } from './consumer/change.ts'
import { type ConsumerGroup, consumerGroupOf } from './consumer/consumer-group.ts'
import { delayHeartbeat, resumeHeartbeat, resumeHeartbeats } from './consumer/handover.ts'
import {
  isClassic,
  type Member,
  MemberState,
  NO_SUBSCRIPTION,
  NOTHING_HELD,
  type Subscription,
  withEpochs,
} from './consumer/member.ts'
import {
  findMember,
  newConsumerGroup,
  removeMembers,
  replaceMember,
  updateMember,
} from './consumer/membership.ts'
import { finishUpgrade, planUpgrade } from './consumer/migration.ts'
import { areSame, difference, union } from './consumer/partitions.ts'
import { topicMatcher } from './consumer/regular-expression.ts'
import { cancelRebalanceTimer, renewSession, startRebalanceTimer } from './consumer/timers.ts'
import { heartbeatEpochFault, JOIN_EPOCH, STATIC_LEAVE_EPOCH } from './member-epochs.ts'
import type { Fault } from './modern-group.ts'
import type { Shard, WriteOutcome } from './shard.ts'

type Call = CallOf<'consumerGroupHeartbeat'>
type Request = ConsumerGroupHeartbeatRequest
type Response = ConsumerGroupHeartbeatResponseInput

/** The request has passed `heartbeatRequestFault`, and has a member id in every version. */
export function consumerGroupHeartbeat<W>(shard: Shard<W>, call: Call, waiter: W): void {
  const group = consumerGroupOf(shard, call.request.groupId)
  if (group !== undefined) {
    // A member's requests are decided in order.
    resumeHeartbeat(shard, group, call.request.memberId)
    const member = call.request.memberEpoch > JOIN_EPOCH ? sender(group, call.request) : undefined
    const heartbeat = {
      resume: () => decide(shard, call, waiter),
      refuse: (errorCode: number) => shard.reply(waiter, heartbeatRefused({ errorCode })),
    }
    const isMember = member !== undefined && !('errorCode' in member)
    if (isMember && delayHeartbeat(shard, group, member, heartbeat)) {
      renewSession(shard, group, member)
      return
    }
  }
  const isRevoking =
    group?.members.get(call.request.memberId)?.current.state === MemberState.unrevoked
  decide(shard, call, waiter)
  if (isRevoking) resumeHeartbeats(shard, group)
}

function decide<W>(shard: Shard<W>, call: Call, waiter: W): void {
  const answer =
    (response: Response): WriteOutcome =>
    (errorCode) =>
      shard.reply(waiter, errorCode === 0 ? response : heartbeatRefused({ errorCode }))
  const fault = (call.request.memberEpoch < JOIN_EPOCH ? leave : beat)(shard, call, answer)
  // An error may rest on a write that fails, such as the removal of the member.
  if (fault !== undefined)
    shard.afterWritesOf(call.request.groupId, answer(heartbeatRefused(fault)))
}

/** An error response. */
export function heartbeatRefused(fault: Partial<Fault> & Pick<Fault, 'errorCode'>): Response {
  return { throttleTimeMs: 0, memberEpoch: 0, heartbeatIntervalMs: 0, ...fault }
}

function beat<W>(
  shard: Shard<W>,
  call: Call,
  answer: (response: Response) => WriteOutcome,
): Fault | undefined {
  const { request } = call
  const { groupId, memberId, instanceId, memberEpoch, topicPartitions } = request
  const isJoin = memberEpoch === JOIN_EPOCH
  const classic = isJoin ? shard.group(groupId) : undefined
  const change =
    classic === undefined
      ? changeOf(shard, request)
      : planUpgrade(new Change(shard, newConsumerGroup(groupId)), classic)
  if (typeof change === 'string') {
    return { errorCode: errorCodes.GROUP_ID_NOT_FOUND, errorMessage: change }
  }
  const { group } = change
  const known = isJoin ? joiner(shard, group, memberId, instanceId) : sender(group, request)
  if (known !== undefined && 'errorCode' in known) return known
  const invalid = regexFault(group, request.subscribedTopicRegex)
  if (invalid !== undefined) return invalid

  if (classic !== undefined) finishUpgrade(change, classic)
  if (isJoin && known !== undefined && known.subscription.instanceId !== null) {
    replaceMember(change, known, memberId)
  }
  const before = known?.current ?? NOTHING_HELD
  const subscription = subscriptionOf(call, known?.subscription ?? NO_SUBSCRIPTION)
  const regex = subscription.subscribedTopicRegex
  if (shard.topics.mayDescribe && regex && (isJoin || !group.subscribers.has(regex))) {
    const { principal = '', earlier, clientHost } = call
    group.subscribers.set(regex, { principal, earlier, clientHost })
    group.topicsVersion = undefined
  }
  const member = updateMember(change, memberId, subscription, topicPartitions)
  const { current } = member
  renewSession(shard, group, member)
  if (current.state !== MemberState.unrevoked) cancelRebalanceTimer(shard, groupId, memberId)
  else if (current !== before) startRebalanceTimer(shard, group, member)

  // A member sends all fields when it is unsure what the coordinator knows, for example after a lost response.
  const isFull =
    request.rebalanceTimeoutMs !== -1 &&
    (request.subscribedTopicNames !== null || request.subscribedTopicRegex !== null) &&
    topicPartitions !== null
  const isSent = isFull || !areSame(before.assignedPartitions, current.assignedPartitions)
  change.write(
    answer({
      throttleTimeMs: 0,
      errorCode: 0,
      memberId,
      memberEpoch: current.memberEpoch,
      heartbeatIntervalMs: shard.settings.groupConfig(groupId).consumerHeartbeatIntervalMs,
      assignment: isSent ? { topicPartitions: union(current.assignedPartitions, []) } : null,
    }),
  )
  return undefined
}

function leave<W>(
  shard: Shard<W>,
  { request }: Call,
  answer: (response: Response) => WriteOutcome,
): Fault | undefined {
  const { groupId, memberId, memberEpoch, instanceId } = request
  const change = changeOf(shard, request)
  if (typeof change === 'string') {
    return { errorCode: errorCodes.GROUP_ID_NOT_FOUND, errorMessage: change }
  }
  const member = findMember(change.group, memberId, instanceId)
  if ('errorCode' in member) return member
  const left = answer({ ...heartbeatRefused({ errorCode: 0 }), memberId, memberEpoch })
  if (memberEpoch !== STATIC_LEAVE_EPOCH) {
    removeMembers(change, [memberId], left)
    return undefined
  }
  cancelRebalanceTimer(shard, groupId, memberId)
  change.setCurrent(memberId, {
    ...member.current,
    memberEpoch,
    state: MemberState.stable,
    // Its successor starts at epoch 0.
    assignedPartitions: withEpochs(member.current.assignedPartitions, () => JOIN_EPOCH),
    partitionsPendingRevocation: [],
  })
  change.write(left)
  return undefined
}

/** A change of the request's group, which a join creates; or why the group is not found. */
function changeOf<W>(shard: Shard<W>, { groupId, memberEpoch }: Request): Change<W> | string {
  const group = consumerGroupOf(shard, groupId)
  if (group !== undefined) return new Change(shard, group)
  if ((shard.modernGroup(groupId) ?? shard.group(groupId)) !== undefined) {
    return `Group ${groupId} is not a consumer group.`
  }
  if (memberEpoch === JOIN_EPOCH) return new Change(shard, newConsumerGroup(groupId))
  return `${memberEpoch < JOIN_EPOCH ? 'Group' : 'Consumer group'} ${groupId} not found.`
}

/** The member that a join continues or replaces; undefined for a new one. */
function joiner<W>(
  shard: Shard<W>,
  group: ConsumerGroup,
  memberId: string,
  instanceId: string | null,
): Member | Fault | undefined {
  const same = group.members.get(memberId)
  const instance = instanceId === null ? undefined : group.staticMember(instanceId)
  if (instance !== undefined && instance !== same) {
    const isReleased = isClassic(instance) || instance.current.memberEpoch === STATIC_LEAVE_EPOCH
    if (isReleased && same === undefined) return instance
    const errorMessage = `Static member ${memberId} with instance id ${instanceId} cannot join the group because the instance id is owned by ${instance.id} member.`
    return { errorCode: errorCodes.UNRELEASED_INSTANCE_ID, errorMessage }
  }
  const { consumerMembersMax } = shard.settings
  if (same !== undefined || group.members.size < consumerMembersMax) return same
  const errorMessage = `The consumer group has reached its maximum capacity of ${consumerMembersMax} members.`
  return { errorCode: errorCodes.GROUP_MAX_SIZE_REACHED, errorMessage }
}

/** The member of a heartbeat, if its epoch is valid. */
function sender(group: ConsumerGroup, request: Request): Member | Fault {
  const member = findMember(group, request.memberId, request.instanceId)
  if ('errorCode' in member) return member
  const { memberEpoch: epoch, topicPartitions: owned } = request
  const ownsOnlyAssigned = (): boolean =>
    owned !== null && difference(owned, member.current.assignedPartitions).length === 0
  return heartbeatEpochFault('consumer', epoch, member.current, ownsOnlyAssigned) ?? member
}

function regexFault(group: ConsumerGroup, regex: string | null): Fault | undefined {
  if (regex === null || regex === '' || group.matchers.has(regex)) return undefined
  const matcher = topicMatcher(regex)
  if (typeof matcher !== 'string') return undefined
  const errorMessage = `SubscribedTopicRegex \`${regex}\` is not a valid regular expression: ${matcher}.`
  return { errorCode: errorCodes.INVALID_REGULAR_EXPRESSION, errorMessage }
}

function subscriptionOf({ request, clientId, clientHost }: Call, old: Subscription): Subscription {
  const { subscribedTopicNames: names, rebalanceTimeoutMs } = request
  return {
    instanceId: request.instanceId ?? old.instanceId,
    rackId: request.rackId ?? old.rackId,
    clientId,
    clientHost,
    subscribedTopicNames: names === null ? old.subscribedTopicNames : [...new Set(names)].sort(),
    subscribedTopicRegex: request.subscribedTopicRegex ?? old.subscribedTopicRegex,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? old.rebalanceTimeoutMs : rebalanceTimeoutMs,
    serverAssignor: request.serverAssignor ?? old.serverAssignor,
    classicMemberMetadata: null,
  }
}
