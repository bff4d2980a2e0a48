// One member of a classic group. Soft state, except for what the record of each generation contains.

import type {
  DescribeGroupsResponseDescribedGroupMemberInput,
  JoinGroupRequestProtocol,
} from '@actorlog/protocol/client'
import type { GroupMetadataValueMemberMetadata } from '@actorlog/protocol/group'

/** A request that is answered later. */
export interface Parked<Waiter> {
  readonly waiter: Waiter
  readonly apiVersion: number
}

/** What a member declares about itself in JoinGroup. */
export interface Membership {
  readonly clientId: string
  readonly clientHost: string
  readonly rebalanceTimeoutMs: number
  readonly sessionTimeoutMs: number
  /** In the order of the member's preference. */
  readonly protocols: readonly JoinGroupRequestProtocol[]
}

export const NO_BYTES: Uint8Array = new Uint8Array(0)

/** One member: its declared properties, its assignment and its parked requests. */
export class ClassicMember<Waiter> {
  readonly id: string
  /** KIP-345; null for a dynamic member. */
  readonly instanceId: string | null
  membership: Membership
  assignment: Uint8Array = NO_BYTES
  /** Its JoinGroup, while the group waits for the others. */
  join: Parked<Waiter> | undefined
  /** Its SyncGroup, while the group waits for the leader. */
  sync: Parked<Waiter> | undefined
  /** The member does not know its id yet, so it cannot send heartbeats. */
  isNew = false
  /** When the session expires, and when its timer fires: heartbeats move only the former. */
  sessionDeadline = 0
  timerDueAt: number = Number.POSITIVE_INFINITY

  constructor(id: string, instanceId: string | null, membership: Membership) {
    this.id = id
    this.instanceId = instanceId
    this.membership = membership
  }

  /** A member with a parked request counts as alive, except a new one, which may have given up long ago. */
  get isExcused(): boolean {
    return !this.isNew && (this.join !== undefined || this.sync !== undefined)
  }

  /** The member's metadata for that protocol; empty if it does not support it. */
  metadata(protocol: string | null): Uint8Array {
    return this.membership.protocols.find(({ name }) => name === protocol)?.metadata ?? NO_BYTES
  }

  /** Whether these are exactly the member's current protocols. */
  matches(protocols: readonly JoinGroupRequestProtocol[]): boolean {
    const own = this.membership.protocols
    return (
      own.length === protocols.length &&
      own.every(({ name, metadata }, index) => {
        const other = protocols[index]
        return other !== undefined && name === other.name && areEqual(metadata, other.metadata)
      })
    )
  }

  describe(protocol: string | null): DescribeGroupsResponseDescribedGroupMemberInput {
    return {
      memberId: this.id,
      groupInstanceId: this.instanceId,
      clientId: this.membership.clientId,
      clientHost: this.membership.clientHost,
      memberMetadata: this.metadata(protocol),
      memberAssignment: this.assignment,
    }
  }

  /** The member's entry in the group's record. */
  record(protocol: string, assignment: Uint8Array): GroupMetadataValueMemberMetadata {
    return {
      memberId: this.id,
      groupInstanceId: this.instanceId,
      clientId: this.membership.clientId,
      clientHost: this.membership.clientHost,
      rebalanceTimeout: this.membership.rebalanceTimeoutMs,
      sessionTimeout: this.membership.sessionTimeoutMs,
      subscription: this.metadata(protocol),
      assignment,
    }
  }
}

/** Restores a member from a group's record. */
export function memberOfRecord<Waiter>(
  record: GroupMetadataValueMemberMetadata,
  protocol: string | null,
): ClassicMember<Waiter> {
  const member = new ClassicMember<Waiter>(record.memberId, record.groupInstanceId, {
    clientId: record.clientId,
    clientHost: record.clientHost,
    // Version 0 of the record had no rebalance timeout.
    rebalanceTimeoutMs:
      record.rebalanceTimeout === -1 ? record.sessionTimeout : record.rebalanceTimeout,
    sessionTimeoutMs: record.sessionTimeout,
    protocols: protocol === null ? [] : [{ name: protocol, metadata: record.subscription }],
  })
  member.assignment = record.assignment
  return member
}

function areEqual(left: Uint8Array, right: Uint8Array): boolean {
  return left.length === right.length && left.every((byte, index) => byte === right[index])
}
