// One share group (KIP-932), as its records describe it: members, their assignments, and the partitions that have
// state at the share coordinator. It makes no decisions.
import type { Uuid } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type {
  ShareGroupMemberMetadataValue,
  ShareGroupStatePartitionMetadataValue,
} from '@actorlog/protocol/group'
import type { GroupRecord } from '../group-record.ts'
import type { ModernGroup, OnTimeout } from '../modern-group.ts'
import { type Shard, sessionKey } from '../shard.ts'

/** A new group has this epoch, so a member never has epoch 0, which means "join". */
const FIRST_EPOCH = 1

/** Partitions by topic id. */
export type Assignment = readonly {
  readonly topicId: Uuid
  readonly partitions: readonly number[]
}[]

/** A member: what it subscribes to, what the assignor gave it, and what it was told. */
export interface ShareMember {
  readonly id: string
  readonly subscription: ShareGroupMemberMetadataValue
  readonly target: Assignment
  readonly memberEpoch: number
  readonly previousMemberEpoch: number
  readonly assignedPartitions: Assignment
}

export const NO_STATE_PARTITIONS: ShareGroupStatePartitionMetadataValue = {
  initializingTopics: [],
  initializedTopics: [],
  deletingTopics: [],
}

/** A member before its first record. */
export function newMember(id: string): ShareMember {
  const subscription = { rackId: null, clientId: '', clientHost: '', subscribedTopicNames: [] }
  return {
    id,
    subscription,
    target: [],
    memberEpoch: 0,
    previousMemberEpoch: -1,
    assignedPartitions: [],
  }
}

/** Members and epochs. */
export class ShareGroup implements ModernGroup {
  readonly type = 'share'
  readonly protocolType = 'share'
  readonly id: string
  epoch: number = FIRST_EPOCH
  metadataHash = 0n
  assignmentEpoch: number = FIRST_EPOCH
  /** Wall-clock time of the last assignment; 0 if unknown. */
  assignmentTimestamp = 0
  statePartitions: ShareGroupStatePartitionMetadataValue = NO_STATE_PARTITIONS
  readonly members: Map<string, ShareMember> = new Map()
  /** Soft state: the version of the cluster's topics for which nothing was left to do. Any record resets it. */
  settledVersion: unknown
  readonly #onTimeout: OnTimeout

  constructor(id: string, onTimeout: OnTimeout) {
    this.id = id
    this.#onTimeout = onTimeout
  }

  get state(): 'Empty' | 'Stable' {
    return this.members.size === 0 ? 'Empty' : 'Stable'
  }

  replay({ type, key, value }: GroupRecord): void {
    this.settledVersion = undefined
    if (type === 'shareGroupMetadata' && value !== null) {
      this.epoch = value.epoch
      this.metadataHash = value.metadataHash
    } else if (type === 'shareGroupTargetAssignmentMetadata' && value !== null) {
      this.assignmentEpoch = value.assignmentEpoch
      this.assignmentTimestamp = value.assignmentTimestamp
    } else if (type === 'shareGroupStatePartitionMetadata') {
      this.statePartitions = value ?? NO_STATE_PARTITIONS
    } else if (type === 'shareGroupMemberMetadata') {
      if (value === null) this.members.delete(key.memberId)
      else this.#update(key.memberId, { subscription: value })
    } else if (type === 'shareGroupTargetAssignmentMember' && value !== null) {
      this.#update(key.memberId, { target: value.topicPartitions })
    } else if (type === 'shareGroupCurrentMemberAssignment' && value !== null) {
      const { memberEpoch, previousMemberEpoch, assignedPartitions } = value
      this.#update(key.memberId, { memberEpoch, previousMemberEpoch, assignedPartitions })
    }
  }

  isDynamicMember(memberId: string): boolean {
    return this.members.has(memberId)
  }

  expire<W>(shard: Shard<W>, memberId: string): void {
    this.#onTimeout(shard, this.id, memberId, { cause: 'disconnected' })
  }

  start<W>(shard: Shard<W>): void {
    for (const memberId of this.members.keys()) this.renewSession(shard, memberId)
  }

  stop<W>(shard: Shard<W>): void {
    for (const memberId of this.members.keys()) shard.cancelTimer(sessionKey(this, memberId))
  }

  renewSession<W>(shard: Shard<W>, memberId: string): void {
    const timeoutMs = shard.settings.groupConfig(this.id).shareSessionTimeoutMs
    shard.startTimer(sessionKey(this, memberId), timeoutMs, () =>
      this.#onTimeout(shard, this.id, memberId, { cause: 'session-timeout', timeoutMs }),
    )
  }

  /** A share group has no committed offsets. */
  commitFault(): number {
    return errorCodes.GROUP_ID_NOT_FOUND
  }

  /** As for a missing group, the response says that nothing is committed. */
  fetchFault(): number {
    return errorCodes.NONE
  }

  mayRead(): boolean {
    return false
  }

  #update(id: string, changes: Partial<ShareMember>): void {
    this.members.set(id, { ...(this.members.get(id) ?? newMember(id)), ...changes })
  }
}

/** An error of a share group's API. */
export interface ShareGroupError {
  readonly errorCode: number
  readonly errorMessage?: string | undefined
}

/** The share group of that name; undefined if there is none, or a group of another type. */
export function shareGroupOf<W>(shard: Shard<W>, groupId: string): ShareGroup | undefined {
  const group = shard.modernGroup(groupId)
  return group instanceof ShareGroup ? group : undefined
}

/** The error for a name that a group of another type has; undefined if it is free, or a share group's. */
export function otherTypeError<W>(shard: Shard<W>, groupId: string): ShareGroupError | undefined {
  const type = (shard.modernGroup(groupId) ?? shard.group(groupId))?.type
  if (type === undefined || type === 'share') return undefined
  return {
    errorCode: errorCodes.GROUP_ID_NOT_FOUND,
    errorMessage: `Group ${groupId} is not a share group.`,
  }
}

/** The error for a name that is not a share group's. */
export function notFoundError<W>(
  shard: Shard<W>,
  groupId: string,
  noun = 'Group',
): ShareGroupError {
  const errorMessage = `${noun} ${groupId} not found.`
  return (
    otherTypeError(shard, groupId) ?? { errorCode: errorCodes.GROUP_ID_NOT_FOUND, errorMessage }
  )
}

/** The error for a share group with members. */
export function nonEmptyError<W>(shard: Shard<W>, groupId: string): ShareGroupError | undefined {
  if (shareGroupOf(shard, groupId)?.state !== 'Stable') return undefined
  return { errorCode: errorCodes.NON_EMPTY_GROUP, errorMessage: 'The group is not empty.' }
}
