// The requests of a group's member to its coordinator, in every version that brokers support.
import { errorCodes } from '@actorlog/protocol'
import type {
  HeartbeatRequestInput,
  JoinGroupRequestInput,
  SyncGroupRequestInput,
} from '@actorlog/protocol/client'
import { subscriptionTo } from './assignment.ts'

/** The group, and the workload that uses it. */
export interface GroupOptions {
  readonly workload: string
  readonly group: string
  readonly requestMs: number
}

/** The sender, as the coordinator knows it. */
export interface Identity {
  readonly generation: number
  readonly memberId: string
  readonly instance: string | undefined
}

/** The identity of a client outside any generation, which may commit offsets while the group has no members. */
export const NO_MEMBER: Identity = { generation: -1, memberId: '', instance: undefined }

export const PROTOCOL_TYPE = 'consumer'
/** The name of the assignment strategy. */
export const PROTOCOL = 'range'

/** After these errors, a client is no longer a member. */
export const LOST: ReadonlySet<number> = new Set([
  errorCodes.UNKNOWN_MEMBER_ID,
  errorCodes.ILLEGAL_GENERATION,
])

/** What a member joins a group with. */
export interface JoinOptions {
  readonly group: string
  readonly topics: readonly string[]
  readonly sessionMs: number
  readonly rebalanceMs: number
}

/** Joins, or rejoins. */
export function joinOf(
  { group, topics, sessionMs, rebalanceMs }: JoinOptions,
  memberId: string,
  instance: string | undefined,
): (version: number) => JoinGroupRequestInput {
  return (version) => ({
    groupId: group,
    sessionTimeoutMs: sessionMs,
    ...(version >= 1 ? { rebalanceTimeoutMs: rebalanceMs } : {}),
    memberId,
    ...(version >= 5 ? { groupInstanceId: instance ?? null } : {}),
    protocolType: PROTOCOL_TYPE,
    protocols: [{ name: PROTOCOL, metadata: subscriptionTo(topics) }],
  })
}

/** Keeps the membership alive. */
export function heartbeatOf(
  groupId: string,
  { generation: generationId, memberId, instance }: Identity,
): (version: number) => HeartbeatRequestInput {
  return (version) => ({
    groupId,
    generationId,
    memberId,
    ...(version >= 3 ? { groupInstanceId: instance ?? null } : {}),
  })
}

/** Requests the assignment; the leader sends everyone's along. */
export function syncOf(
  groupId: string,
  { generation: generationId, memberId, instance }: Identity,
  assignments: SyncGroupRequestInput['assignments'] = [],
): (version: number) => SyncGroupRequestInput {
  return (version) => ({
    groupId,
    generationId,
    memberId,
    ...(version >= 3 ? { groupInstanceId: instance ?? null } : {}),
    ...(version >= 5 ? { protocolType: PROTOCOL_TYPE, protocolName: PROTOCOL } : {}),
    assignments,
  })
}
