// StreamsGroupHeartbeat: the only request of a member of a streams group (KIP-1071). It joins with its topology,
// reports the tasks that it runs, returns those that it should run, and leaves. Null fields mean "as before".
//   v1  a recovery lag of 64 bits · the status for missing client tags
import { errorCodes } from '@actorlog/protocol'
import type { StreamsGroupHeartbeatRequest as Request } from '@actorlog/protocol/client'
import type { CallOf, StreamsHeartbeatResult } from './call.ts'
import { GroupChange } from './group-change.ts'
import { groupTombstone } from './group-record.ts'
import { heartbeatEpochFault, JOIN_EPOCH, STATIC_LEAVE_EPOCH } from './member-epochs.ts'
import type { Fault } from './modern-group.ts'
import type { Shard, WriteOutcome } from './shard.ts'
import { partitionsByEndpoint } from './streams/endpoints.ts'
import type { ConfiguredTopology } from './streams/internal-topics.ts'
import { type MemberMetadata, newStreamsMember, type StreamsMember } from './streams/member.ts'
import {
  delayFirstTarget,
  newStreamsGroup,
  removeStreamsMember,
  type StreamsChange,
  updateStreamsEpoch,
  updateStreamsTarget,
} from './streams/membership.ts'
import { reconcileTasks } from './streams/reconcile.ts'
import {
  leaveStatically,
  releasedMember,
  replaceStaticMember,
  staticSender,
} from './streams/static-members.ts'
import { type Status, StreamsStatus } from './streams/status.ts'
import { noStreamsGroup, type StreamsGroup, streamsGroupOf } from './streams/streams-group.ts'
import { NO_TASK_OFFSETS, updatedTaskOffsets } from './streams/task-offsets.ts'
import {
  areSameTasks,
  byRole,
  isSubset,
  NO_TASKS,
  ROLES,
  sortedTasks,
  type Tasks,
} from './streams/tasks.ts'
import { isSameTopology, type Topology } from './streams/topology.ts'

/** Keeps a status within the length of a string. */
const TAGS_LENGTH_MAX = 10_000

type Call = CallOf<'streamsGroupHeartbeat'>

/** A heartbeat that nothing refuses any more. */
interface Admitted {
  readonly group: StreamsGroup
  readonly member: StreamsMember
  /** `member` is a static one that has left, and the request is the join of its successor. */
  readonly isReplaced: boolean
  readonly topology: Topology
  readonly configured: ConfiguredTopology
}

/** The request has passed `streamsHeartbeatRequestFault`. */
export function streamsGroupHeartbeat<W>(shard: Shard<W>, call: Call, waiter: W): void {
  const answer =
    (result: StreamsHeartbeatResult): WriteOutcome =>
    (errorCode) =>
      shard.reply(waiter, errorCode === 0 ? result : streamsHeartbeatRefused({ errorCode }))
  const fault = (call.request.memberEpoch < JOIN_EPOCH ? leave : beat)(shard, call, answer)
  // An error may rest on a write that fails, such as the removal of the member.
  if (fault !== undefined) {
    shard.afterWritesOf(call.request.groupId, answer(streamsHeartbeatRefused(fault)))
  }
}

/** An error response. */
export function streamsHeartbeatRefused(
  fault: Partial<Fault> & Pick<Fault, 'errorCode'>,
): StreamsHeartbeatResult {
  return {
    throttleTimeMs: 0,
    memberId: '',
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    taskOffsetIntervalMs: 0,
    status: [],
    endpointInformationEpoch: 0,
    ...fault,
  }
}

function beat<W>(
  shard: Shard<W>,
  call: Call,
  answer: (result: StreamsHeartbeatResult) => WriteOutcome,
): Fault | undefined {
  const { request } = call
  const { groupId, memberId } = request
  const admitted = admit(shard, request)
  if ('errorCode' in admitted) return admitted
  const { group, configured } = admitted
  const isKafka44 = shard.settings.kafkaVersion === '4.4'
  const change = new GroupChange(shard, group)
  const before = admitted.isReplaced
    ? replaceStaticMember(change, admitted.member, memberId)
    : admitted.member
  const metadata = metadataOf(call, before.metadata, isKafka44)
  const isChanged = recordMember(change, { ...admitted, member: before }, metadata, request)
  const hasOffsets = (request.taskOffsets ?? request.taskEndOffsets) !== null
  const offsets = updatedTaskOffsets(group.taskOffsets.get(memberId) ?? NO_TASK_OFFSETS, request)
  if (hasOffsets) group.taskOffsets.set(memberId, offsets)
  updateStreamsEpoch(change, configured, isChanged)
  const delay = updateStreamsTarget(change, configured)
  const owned = ownedTasks(request)
  const member = group.members.get(memberId) ?? before
  const current = reconcileTasks(group, member, owned, isKafka44)
  if (current !== member.current) {
    const key = { groupId, memberId }
    change.add({ type: 'streamsGroupCurrentMemberAssignment', key, value: current })
    group.resetRebalanceTimer(shard, { ...member, current })
  }
  group.renewSession(shard, memberId)
  // The outcome is called only after this function has returned, unless there is nothing to write.
  const isWriting = change.records.length > 0
  if (isWriting) change.write((errorCode) => reply(errorCode))

  // The shard builds its own object for a new group from the records, and soft state belongs there.
  const kept = streamsGroupOf(shard, groupId) ?? group
  if (hasOffsets) kept.taskOffsets.set(memberId, offsets)
  if (request.shutdownApplication) kept.shutdownRequestedBy ??= memberId
  const hasOtherTasks = !areSameTasks(before.current, current)
  const isNews = request.memberEpoch === JOIN_EPOCH || hasOtherTasks
  const hasEndpoint = metadata.userEndpoint !== null
  const isEndpointNews = isKafka44
    ? endpointText(before.metadata) !== endpointText(metadata) || (hasOtherTasks && hasEndpoint)
    : isNews && hasEndpoint
  if (isEndpointNews) group.endpointEpoch += 1
  const config = shard.settings.groupConfig(groupId)
  // Kafka sends tasks only once. A member whose response was lost would never learn of them, so they are sent again.
  const isSent = isNews || (owned !== null && !areSameTasks(owned, current))
  const reply = answer({
    ...streamsHeartbeatRefused({ errorCode: 0 }),
    memberId,
    memberEpoch: current.memberEpoch,
    heartbeatIntervalMs: config.streamsHeartbeatIntervalMs,
    taskOffsetIntervalMs: config.streamsTaskOffsetIntervalMs,
    ...(call.apiVersion >= 1 && {
      acceptableRecoveryLag: Math.min(config.streamsAcceptableRecoveryLag, Number.MAX_SAFE_INTEGER),
    }),
    status: [
      staleTopology(admitted, member),
      delay,
      configured.notReady,
      shutdown(kept),
      call.apiVersion >= 1
        ? missingTags(config.streamsRackAwareAssignmentTags, metadata)
        : undefined,
    ].filter((status) => status !== undefined),
    ...(isSent ? sortedTasks(current) : {}),
    endpointInformationEpoch: kept.endpointEpoch,
    partitionsByUserEndpoint:
      request.endpointInformationEpoch === group.endpointEpoch
        ? null
        : partitionsByEndpoint(group, configured, shard.topics),
    topicsToCreate: configured.topicsToCreate,
  })
  if (!isWriting) change.write(reply)
  return undefined
}

function leave<W>(
  shard: Shard<W>,
  { request }: Call,
  answer: (result: StreamsHeartbeatResult) => WriteOutcome,
): Fault | undefined {
  const { groupId, memberId, memberEpoch } = request
  const group = streamsGroupOf(shard, groupId)
  if (group === undefined) return noStreamsGroup(shard, groupId)
  // The request counts even if the member's session has expired.
  if (request.shutdownApplication && group.members.size > 0) group.shutdownRequestedBy ??= memberId
  const member = namedMember(group, request)
  if ('errorCode' in member) return member
  const left = { ...streamsHeartbeatRefused({ errorCode: 0 }), memberId, memberEpoch }
  const change = new GroupChange(shard, group)
  if (memberEpoch === STATIC_LEAVE_EPOCH) {
    leaveStatically(change, member)
    change.write(answer(left))
  } else removeStreamsMember(change, memberId, answer(left))
  return undefined
}

/** Makes all checks, and changes nothing. */
function admit<W>(shard: Shard<W>, request: Request): Admitted | Fault {
  const group = groupOf(shard, request)
  if ('errorCode' in group) return group
  const { memberId, instanceId, memberEpoch } = request
  const isJoin = memberEpoch === JOIN_EPOCH
  const released =
    isJoin && instanceId !== null ? releasedMember(group, memberId, instanceId) : undefined
  const member = released ?? (isJoin ? joiner(shard, group, request) : sender(group, request))
  if ('errorCode' in member) return member
  const declared = request.topology
  const topology = group.topology ?? declared
  // Members without a topology cannot come from a coordinator's own records; one that rejoins brings it.
  if (topology === null) return unknownMember(request)
  if (
    declared !== null &&
    declared.epoch >= topology.epoch &&
    !isSameTopology(topology, declared)
  ) {
    return invalidRequest('Topology updates are not supported yet.')
  }
  const configured = group.configured(topology, shard.topics)
  if ('errorCode' in configured) return configured
  return (
    unknownTask(configured, ownedTasks(request)) ?? {
      group,
      member,
      isReplaced: released !== undefined,
      topology,
      configured,
    }
  )
}

/** A join creates the group, also in place of a classic one without members. */
function groupOf<W>(shard: Shard<W>, { groupId, memberEpoch }: Request): StreamsGroup | Fault {
  const group = streamsGroupOf(shard, groupId)
  if (group !== undefined) return group
  const isFree =
    shard.modernGroup(groupId) === undefined && (shard.group(groupId)?.state ?? 'Empty') === 'Empty'
  return isFree && memberEpoch === JOIN_EPOCH
    ? newStreamsGroup(groupId)
    : noStreamsGroup(shard, groupId, 'Streams group')
}

function joiner<W>(
  shard: Shard<W>,
  group: StreamsGroup,
  { memberId }: Request,
): StreamsMember | Fault {
  const known = group.members.get(memberId)
  if (known !== undefined) return known
  const { streamsMembersMax } = shard.settings
  if (group.members.size < streamsMembersMax) return newStreamsMember(memberId)
  const errorMessage = `The streams group has reached its maximum capacity of ${streamsMembersMax} members.`
  return { errorCode: errorCodes.GROUP_MAX_SIZE_REACHED, errorMessage }
}

function namedMember(group: StreamsGroup, request: Request): StreamsMember | Fault {
  const { memberId, instanceId } = request
  if (instanceId !== null) return staticSender(group, memberId, instanceId)
  return group.members.get(memberId) ?? unknownMember(request)
}

/** The member of a heartbeat, if its epoch is valid. */
function sender(group: StreamsGroup, request: Request): StreamsMember | Fault {
  const member = namedMember(group, request)
  if ('errorCode' in member) return member
  const owned = ownedTasks(request)
  const ownsOnlyAssigned = (): boolean => owned !== null && isSubset(owned, member.current)
  const { memberEpoch } = request
  return heartbeatEpochFault('streams', memberEpoch, member.current, ownsOnlyAssigned) ?? member
}

/** Records a new group, and what a new or known member declares; true if that needs a new epoch. */
function recordMember<W>(
  change: StreamsChange<W>,
  { member, topology }: Admitted,
  value: MemberMetadata,
  { instanceId }: Request,
): boolean {
  const { group, shard } = change
  const classic = shard.group(group.id)
  if (classic !== undefined) {
    change.add(groupTombstone(group.id))
    shard.removeGroup(classic)
  }
  if (group.members.size === 0) delayFirstTarget(shard, group)
  const isNew = !group.members.has(member.id)
  const isChanged = isNew || metadataText(value) !== metadataText(member.metadata)
  const key = { groupId: group.id, memberId: member.id }
  if (isChanged) change.add({ type: 'streamsGroupMemberMetadata', key, value })
  if (isNew) change.add({ type: 'streamsGroupTargetAssignmentMember', key, value: NO_TASKS })
  if (group.topology === undefined) {
    change.add({ type: 'streamsGroupTopology', key: { groupId: group.id }, value: topology })
  }
  // A static member that comes back on another host must not move any task.
  if (instanceId === null || isNew) return isChanged
  return assignorText(value) !== assignorText(member.metadata)
}

function metadataOf(
  { request, clientId, clientHost }: Call,
  old: MemberMetadata,
  isKafka44: boolean,
): MemberMetadata {
  const isEndpointReset = isKafka44 && request.memberEpoch === JOIN_EPOCH
  const { rebalanceTimeoutMs } = request
  const tags = new Map((request.clientTags ?? old.clientTags).map((tag) => [tag.key, tag]))
  return {
    instanceId: request.instanceId ?? old.instanceId,
    rackId: request.rackId ?? old.rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs: rebalanceTimeoutMs === -1 ? old.rebalanceTimeoutMs : rebalanceTimeoutMs,
    topologyEpoch: request.topology?.epoch ?? old.topologyEpoch,
    processId: request.processId ?? old.processId,
    userEndpoint: request.userEndpoint ?? (isEndpointReset ? null : old.userEndpoint),
    clientTags: [...tags.values()].sort((one, other) => (one.key < other.key ? -1 : 1)),
  }
}

function metadataText(it: MemberMetadata): string {
  const client = JSON.stringify([it.instanceId, it.clientId, it.clientHost, it.rebalanceTimeoutMs])
  return `${client} ${endpointText(it)} ${assignorText(it)}`
}

function endpointText({ userEndpoint }: MemberMetadata): string {
  return JSON.stringify([userEndpoint?.host, userEndpoint?.port])
}

/** What an assignment may depend on. */
function assignorText({ rackId, topologyEpoch, processId, clientTags }: MemberMetadata): string {
  return JSON.stringify([
    rackId,
    topologyEpoch,
    processId,
    clientTags.map(({ key, value }) => [key, value]),
  ])
}

/** A valid request reports all roles or none. */
function ownedTasks(request: Request): Tasks | null {
  return request.activeTasks === null ? null : byRole((role) => request[role] ?? [])
}

function unknownTask(
  { notReady, subtopologies }: ConfiguredTopology,
  owned: Tasks | null,
): Fault | undefined {
  if (notReady !== undefined || owned === null) return undefined
  for (const { subtopologyId, partitions } of ROLES.flatMap((role) => owned[role])) {
    const count = subtopologies.get(subtopologyId)?.taskCount
    if (count === undefined) {
      return invalidRequest(`Subtopology ${subtopologyId} does not exist in the topology.`)
    }
    const invalid = partitions.find((partition) => partition < 0 || partition >= count)
    if (invalid !== undefined) {
      return invalidRequest(
        `Task ${invalid} for subtopology ${subtopologyId} is invalid. Number of tasks for this subtopology: ${count}`,
      )
    }
  }
  return undefined
}

function staleTopology({ topology }: Admitted, { metadata }: StreamsMember): Status | undefined {
  if (metadata.topologyEpoch >= topology.epoch) return undefined
  const statusDetail = `The member's topology epoch ${metadata.topologyEpoch} is behind the group's topology epoch ${topology.epoch}.`
  return { statusCode: StreamsStatus.staleTopology, statusDetail }
}

function shutdown({ shutdownRequestedBy }: StreamsGroup): Status | undefined {
  if (shutdownRequestedBy === undefined) return undefined
  const statusDetail = `Streams group member ${shutdownRequestedBy} encountered a fatal error and requested a shutdown for the entire application.`
  return { statusCode: StreamsStatus.shutdownApplication, statusDetail }
}

function missingTags(
  required: readonly string[],
  { clientTags }: MemberMetadata,
): Status | undefined {
  const missing = required.filter((tag) => !clientTags.some(({ key }) => key === tag))
  if (missing.length === 0) return undefined
  const shown = missing.join(', ').slice(0, TAGS_LENGTH_MAX)
  const statusDetail = `Missing required client tags for rack-aware standby assignment: [${shown}]. Configure them via 'client.tag.<tagKey>' in your Streams config.`
  return { statusCode: StreamsStatus.missingClientTags, statusDetail }
}

function unknownMember({ groupId, memberId }: Request): Fault {
  const errorMessage = `Member ${memberId} is not a member of group ${groupId}.`
  return { errorCode: errorCodes.UNKNOWN_MEMBER_ID, errorMessage }
}

function invalidRequest(errorMessage: string): Fault {
  return { errorCode: errorCodes.INVALID_REQUEST, errorMessage }
}
