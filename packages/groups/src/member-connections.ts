// With the timing 'fast', removes a member soon after its client has closed all of its connections, instead of after
// its session timeout. The connections of a member are those on which it has sent a request with its member id.
//
//   connected ──the client closes the last──▶ leaving ──a second──▶ removed, as if its session had expired
//       ▲ │                                      │
//       │ └──the cluster ends one──▶ excused     │
//       └────────── any request ─────────┴───────┘
//
// All of this is soft state. A member that a new coordinator has not heard from keeps its whole session.

import { sometimes } from '@actorlog/assert'
import type { GroupCall } from './call.ts'
import { afterDepartures, completeIfAllJoined, removeMember } from './rebalance.ts'
import type { Shard } from './shard.ts'

/** Time for a living client to come back: kafka-go, for one, opens a new connection for each generation. */
export const DISCONNECTED_GRACE_MS = 1_000
/** A timer that is this late shows that the coordinator has not run for much of that time. */
const LATE_MS = 500
/** How often members that have left are forgotten, and the shard notices whether it has stood still. */
const SWEEP_MS = 1_000
/** A sweep that is this late shows a pause or a breakpoint, during which clients may have timed out. */
const STANDSTILL_MS = 2_000
/** A client closes its connection after a timeout or an error of its coordinator, and is back with a heartbeat. */
const AFTER_TROUBLE_MS = 2_000
const SWEEP_KEY = 'sweep connections'

/** Who has ended a connection. 'cluster' stands for the broker, an injected fault, or a network that has failed. */
export type ClosedBy = 'client' | 'cluster'

interface WatchedMember {
  readonly groupId: string
  readonly memberId: string
  readonly connectionIds: Set<number>
  state: 'connected' | 'leaving' | 'excused'
}

/** The connections of the dynamic members of one shard. */
export class MemberConnections<Waiter> {
  readonly #shard: Shard<Waiter>
  readonly #members = new Map<string, WatchedMember>()
  readonly #byConnection = new Map<number, Set<WatchedMember>>()
  /** Infinity while no member is watched. */
  #sweepAt = Number.POSITIVE_INFINITY
  #troubleAt = Number.NEGATIVE_INFINITY

  constructor(shard: Shard<Waiter>) {
    this.#shard = shard
  }

  /** Called after the call was decided, so that a member which has just joined is one. */
  heard(call: GroupCall): void {
    const { connectionId } = call
    const sender = connectionId === undefined ? undefined : senderOf(call)
    if (connectionId === undefined || sender === undefined) return
    if (!isDynamicMember(this.#shard, sender)) return
    const key = keyOf(sender)
    const member: WatchedMember = this.#members.get(key) ?? {
      ...sender,
      connectionIds: new Set(),
      state: 'connected',
    }
    if (member.state === 'leaving') this.#shard.cancelTimer(key)
    member.state = 'connected'
    member.connectionIds.add(connectionId)
    this.#members.set(key, member)
    const members = this.#byConnection.get(connectionId) ?? new Set()
    this.#byConnection.set(connectionId, members.add(member))
    if (this.#sweepAt === Number.POSITIVE_INFINITY) this.#sweepLater()
  }

  closed(connectionId: number, closedBy: ClosedBy): void {
    this.#noticeStandstill()
    const isOwnChoice =
      closedBy === 'client' && this.#shard.now - this.#troubleAt > AFTER_TROUBLE_MS
    for (const member of this.#byConnection.get(connectionId) ?? []) {
      member.connectionIds.delete(connectionId)
      if (!isOwnChoice) member.state = 'excused'
      else if (member.state === 'connected' && member.connectionIds.size === 0) {
        member.state = 'leaving'
        this.#awaitReturn(member)
      }
    }
    this.#byConnection.delete(connectionId)
  }

  /** The coordinator has failed its clients. */
  troubled(): void {
    this.#troubleAt = this.#shard.now
  }

  /** A member cannot come back while its coordinator stands still, so a late timer begins the wait anew. */
  #awaitReturn(member: WatchedMember): void {
    const dueAt = this.#shard.now + DISCONNECTED_GRACE_MS
    this.#shard.startTimer(keyOf(member), DISCONNECTED_GRACE_MS, () => {
      if (this.#shard.now - dueAt > LATE_MS) this.#awaitReturn(member)
      else this.#remove(member)
    })
  }

  #remove(member: WatchedMember): void {
    this.#members.delete(keyOf(member))
    if (!isDynamicMember(this.#shard, member)) return
    sometimes('group.disconnectedRemoved')
    expireMember(this.#shard, member)
  }

  #noticeStandstill(): void {
    if (this.#shard.now - this.#sweepAt > STANDSTILL_MS) this.troubled()
  }

  #sweepLater(): void {
    this.#sweepAt = this.#shard.now + SWEEP_MS
    this.#shard.startTimer(SWEEP_KEY, SWEEP_MS, () => this.#sweep())
  }

  #sweep(): void {
    this.#noticeStandstill()
    for (const [key, member] of this.#members) {
      if (isDynamicMember(this.#shard, member)) continue
      this.#members.delete(key)
      this.#shard.cancelTimer(key)
      for (const connectionId of member.connectionIds) {
        const members = this.#byConnection.get(connectionId)
        members?.delete(member)
        if (members?.size === 0) this.#byConnection.delete(connectionId)
      }
    }
    if (this.#members.size > 0) this.#sweepLater()
    else this.#sweepAt = Number.POSITIVE_INFINITY
  }
}

interface MemberName {
  readonly groupId: string
  readonly memberId: string
}

/**
 * The member that has sent the call itself. LeaveGroup may come from an administrator, and TxnOffsetCommit comes on the
 * connection of a producer.
 */
function senderOf(call: GroupCall): MemberName | undefined {
  switch (call.api) {
    case 'joinGroup': {
      const { groupId, memberId } = call.request
      return { groupId, memberId: memberId || `${call.clientId}-${call.newMemberUuid}` }
    }
    case 'syncGroup':
    case 'heartbeat':
    case 'offsetCommit':
    case 'consumerGroupHeartbeat':
    case 'shareGroupHeartbeat':
    case 'streamsGroupHeartbeat':
      return { groupId: call.request.groupId, memberId: call.request.memberId }
    default:
      return undefined
  }
}

/** An id that was handed out and not used yet counts too, because a rebalance waits for it. */
function isDynamicMember<W>(shard: Shard<W>, { groupId, memberId }: MemberName): boolean {
  const modern = shard.modernGroup(groupId)
  if (modern !== undefined) return modern.isDynamicMember(memberId)
  const group = shard.group(groupId)
  if (group === undefined) return false
  return group.pendingIds.has(memberId) || group.members.get(memberId)?.instanceId === null
}

function expireMember<W>(shard: Shard<W>, { groupId, memberId }: MemberName): void {
  const modern = shard.modernGroup(groupId)
  if (modern !== undefined) return modern.expire(shard, memberId)
  const group = shard.group(groupId)
  if (group === undefined) return
  const member = group.members.get(memberId)
  if (member === undefined) {
    shard.cancelSession(group, memberId)
    group.remove(memberId)
    completeIfAllJoined(shard, group)
  } else {
    shard.reportRemoval(groupId, memberId, { cause: 'disconnected' })
    removeMember(shard, group, member)
    afterDepartures(shard, group)
  }
}

/** Also the key of the member's timer. The length makes it unambiguous, since ids may contain any character. */
function keyOf({ groupId, memberId }: MemberName): string {
  return `disconnected ${groupId.length} ${groupId} ${memberId}`
}
