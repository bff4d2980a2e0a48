// The events of the members that join, get partitions and leave on one connection. A removal has no request, so the
// group's coordinator reports it.
import { MalformedError, type Uuid } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type {
  DeleteGroupsResponseInput,
  FindCoordinatorRequest,
  JoinGroupRequest,
  JoinGroupResponseInput,
  LeaveGroupRequest,
  LeaveGroupResponseInput,
  SyncGroupRequest,
  SyncGroupResponseInput,
} from '@actorlog/protocol/client'
import { decodeAssignment, decodeSubscribedTopics } from '@actorlog/protocol/consumer-protocol'
import {
  type AssignedTopic,
  type ClientEventOf,
  shortened,
  shortMemberId,
} from '../../protocols/client-events.ts'
import { OpenRuns, type Reporter } from './reporter.ts'

/** Of one subscription. */
const TOPICS_MAX = 100
/** The leader of a classic group may write anything into an assignment. A longer one counts as unreadable. */
const ASSIGNED_MAX = 50_000
/** The value of `keyType` for a group. */
const GROUP_KEY = 0
const STATIC_LEAVE_EPOCH = -2
const INTERVAL_SETTING = 'group.consumer.heartbeat.interval.ms'

interface MemberRequest {
  readonly groupId: string
  readonly memberId: string
}

/** The heartbeat of a consumer group, a share group or a streams group. It has only the fields that have changed. */
interface EpochHeartbeat extends MemberRequest {
  readonly memberEpoch: number
  readonly rebalanceTimeoutMs?: number
  readonly instanceId?: string | null
  readonly subscribedTopicNames?: readonly string[] | null
  readonly subscribedTopicRegex?: string | null
}

interface EpochAnswer {
  readonly errorCode: number
  readonly memberId?: string | null
  readonly heartbeatIntervalMs?: number
  readonly assignment?: {
    readonly topicPartitions: readonly { topicId: Uuid; partitions: readonly number[] }[]
  } | null
}

/** Of one connection. */
export class MemberEvents {
  readonly #reporter: Reporter
  readonly #heartbeats: OpenRuns<ClientEventOf<'heartbeat'>>

  constructor(reporter: Reporter) {
    this.#reporter = reporter
    this.#heartbeats = new OpenRuns(reporter, 'batch')
  }

  seeking({ keyType, key, coordinatorKeys }: FindCoordinatorRequest): void {
    if (keyType !== GROUP_KEY) return
    for (const group of coordinatorKeys.length > 0 ? coordinatorKeys : [key])
      this.#reporter.addQuestion({ type: 'soughtGroup', group: shortened(group) })
  }

  joining(request: JoinGroupRequest): void {
    const { groupInstanceId, protocolType, reason, protocols } = request
    const isConsumer = protocolType === 'consumer'
    this.#reporter.add('step', {
      type: 'joining',
      ...memberOf(request),
      protocol: isConsumer ? 'classic' : 'other',
      sessionTimeoutMs: request.sessionTimeoutMs,
      rebalanceTimeoutMs: request.rebalanceTimeoutMs,
      instanceId: groupInstanceId && shortened(groupInstanceId),
      reason: reason ? shortened(reason) : undefined,
    })
    const [first] = protocols
    if (isConsumer)
      this.#subscribed(request, (first && decoded(decodeSubscribedTopics, first.metadata)) ?? null)
  }

  joined(request: JoinGroupRequest, { errorCode, memberId }: JoinGroupResponseInput): void {
    const fields = { ...memberOf(request), newMemberId: shortMemberId(memberId), errorCode }
    this.#reporter.add('step', { type: 'joinAnswered', ...fields })
  }

  synced(request: SyncGroupRequest, { errorCode, assignment }: SyncGroupResponseInput): void {
    if (errorCode !== 0) return
    const isEmpty = assignment.length === 0
    this.#assigned(
      request,
      isEmpty ? [] : decoded(decodeAssignment, assignment)?.assignedPartitions,
    )
  }

  beat(request: MemberRequest, { errorCode }: { readonly errorCode: number }): void {
    if (errorCode !== 0 && errorCode !== errorCodes.REBALANCE_IN_PROGRESS) return
    const member = memberOf(request)
    if (this.#heartbeats.touch(member.memberId)) return
    const event = this.#reporter.add('background', { type: 'heartbeat', ...member })
    this.#heartbeats.set(member.memberId, event)
  }

  epochBeat(
    protocol: 'consumer' | 'share' | 'streams',
    request: EpochHeartbeat,
    answer: EpochAnswer,
  ): void {
    if (answer.errorCode !== 0) return
    const { groupId, memberEpoch, subscribedTopicNames, subscribedTopicRegex } = request
    const member = { groupId, memberId: answer.memberId || request.memberId }
    const instanceId = request.instanceId ? shortened(request.instanceId) : null
    const fields = { ...memberOf(member), instanceId, reason: undefined }
    if (memberEpoch < 0)
      return void this.#reporter.add('step', {
        type: 'left',
        ...fields,
        isTemporary: memberEpoch === STATIC_LEAVE_EPOCH,
      })
    if (memberEpoch === 0) {
      const heartbeatIntervalMs =
        protocol === 'consumer' ? this.#defaultInterval(answer) : undefined
      this.#reporter.add('step', {
        type: 'joining',
        ...fields,
        protocol,
        heartbeatIntervalMs,
        rebalanceTimeoutMs: request.rebalanceTimeoutMs,
      })
    } else this.beat(member, answer)
    if (subscribedTopicNames || typeof subscribedTopicRegex === 'string')
      this.#subscribed(member, subscribedTopicNames ?? undefined, subscribedTopicRegex ?? undefined)
    const assignment = answer.assignment?.topicPartitions.flatMap(({ topicId, partitions }) => {
      const topic = this.#reporter.topic(undefined, topicId)?.name
      return topic === undefined ? [] : [{ topic, partitions }]
    })
    if (assignment !== undefined || memberEpoch === 0) this.#assigned(member, assignment)
  }

  left(request: LeaveGroupRequest, { errorCode, members: results }: LeaveGroupResponseInput): void {
    if (errorCode !== 0) return
    const { groupId, members } = request
    // Before version 3, a request is about one member.
    const only = { memberId: request.memberId, groupInstanceId: null, reason: null }
    for (const [at, leaver] of (members.length > 0 ? members : [only]).entries()) {
      if (results?.[at]?.errorCode) continue
      const { memberId, groupInstanceId, reason } = leaver
      this.#reporter.add('step', {
        type: 'left',
        ...memberOf({ groupId, memberId }),
        instanceId: groupInstanceId && shortened(groupInstanceId),
        reason: reason ? shortened(reason) : undefined,
      })
    }
  }

  groupsDeleted({ results }: DeleteGroupsResponseInput): void {
    for (const { groupId, errorCode } of results) {
      if (errorCode === 0)
        this.#reporter.add('step', { type: 'groupDeleted', group: shortened(groupId) })
    }
  }

  #subscribed(
    member: MemberRequest,
    names: readonly string[] | null | undefined,
    regex?: string,
  ): void {
    const topics = names && (names.length <= TOPICS_MAX ? names.map(shortened) : null)
    const fields = { ...memberOf(member), topics, pattern: regex && shortened(regex) }
    this.#reporter.add('background', { type: 'subscribed', ...fields }, topics?.length)
  }

  #assigned(member: MemberRequest, given: readonly AssignedTopic[] | undefined): void {
    const count = given?.reduce((sum, { partitions }) => sum + partitions.length, 0) ?? 0
    const assignment = (count > ASSIGNED_MAX ? undefined : given)?.flatMap(
      ({ topic, partitions }) =>
        partitions.length === 0 ? [] : [{ topic: shortened(topic), partitions }],
    )
    const fields = { ...memberOf(member), assignment }
    this.#reporter.add('step', { type: 'assigned', ...fields }, assignment && count)
  }

  /** An interval that the user has given would stay with any timing. */
  #defaultInterval({ heartbeatIntervalMs }: EpochAnswer): number | undefined {
    const { settings } = this.#reporter.view
    const isGiven = settings.given(INTERVAL_SETTING) !== undefined
    const isDefault = !isGiven && heartbeatIntervalMs === settings.number(INTERVAL_SETTING)
    return isDefault ? heartbeatIntervalMs : undefined
  }
}

function memberOf({ groupId, memberId }: MemberRequest): { group: string; memberId: string } {
  return { group: shortened(groupId), memberId: shortMemberId(memberId) }
}

/** Undefined: the client has sent other bytes than those of the consumer protocol. */
function decoded<Value>(
  decode: (bytes: Uint8Array) => Value,
  bytes: Uint8Array,
): Value | undefined {
  try {
    return decode(bytes)
  } catch (error) {
    if (error instanceof MalformedError) return undefined
    throw error
  }
}
