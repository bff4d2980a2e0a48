// One classic group: its members and its state.
//
//   Empty ─join─▶ PreparingRebalance ─all joined─▶ CompletingRebalance ─leader synced─▶ Stable
//     ▲                 │    ▲                            │                               │
//     └─── all left ────┘    └──────── a member joins, leaves or fails ───────────────────┘
//
// Dead, the final state, is a group that was deleted or unloaded.
import { assert } from '@actorlog/assert'
import { MalformedError } from '@actorlog/bytes'
import type { JoinGroupResponseMemberInput } from '@actorlog/protocol/client'
import { decodeSubscribedTopics } from '@actorlog/protocol/consumer-protocol'
import type { GroupMetadataValue } from '@actorlog/protocol/group'
import {
  type ClassicMember,
  type Membership,
  memberOfRecord,
  NO_BYTES,
  type Parked,
} from './classic-member.ts'

/** Kafka's names, as reported by DescribeGroups. */
export type GroupState = 'Empty' | 'PreparingRebalance' | 'CompletingRebalance' | 'Stable' | 'Dead'

/** The protocol type of consumers: the only one whose metadata the broker ever parses. */
export const CONSUMER_PROTOCOL_TYPE = 'consumer'

/** Members, pending ids, generation and state. It keeps these consistent, but makes no decisions. */
export class ClassicGroup<Waiter> {
  readonly type = 'classic'
  readonly id: string
  generation = 0
  protocolType: string | null = null
  /** The protocol of this generation; null while Empty. */
  protocol: string | null = null
  leaderId: string | null = null
  /** In order of arrival: if the leader leaves, the first with a parked JoinGroup takes over. */
  readonly members: Map<string, ClassicMember<Waiter>> = new Map()
  /** Member ids that were assigned but not used yet (KIP-394). */
  readonly pendingIds: Set<string> = new Set()
  /** Members of this generation that have not sent SyncGroup. */
  readonly unsynced: Set<string> = new Set()
  /** Subscribed topics of this generation of a consumer group; undefined when unknown. */
  topics: ReadonlySet<string> | undefined
  /** A member joined during the initial rebalance, which extends its delay. */
  memberAdded = false
  /** The leader's assignments of this generation are being written. */
  isWriting = false
  /** Wall-clock time of the last change of state; -1 if the record does not have it. */
  stateTimestamp: number
  #state: GroupState = 'Empty'
  #previous: GroupState = 'Dead'
  readonly #instances = new Map<string, string>()
  /** Number of members that support each protocol. */
  readonly #supportedProtocols = new Map<string, number>()
  #joinedCount = 0

  constructor(id: string, timestamp: number) {
    this.id = id
    this.stateTimestamp = timestamp
  }

  get state(): GroupState {
    return this.#state
  }

  /** A rebalance that began from Empty waits for its full delay, even if all members have joined. */
  get isInitialRebalance(): boolean {
    return this.#state === 'PreparingRebalance' && this.#previous === 'Empty'
  }

  get rebalanceTimeoutMs(): number {
    let longest = 0
    for (const { membership } of this.members.values()) {
      longest = Math.max(longest, membership.rebalanceTimeoutMs)
    }
    return longest
  }

  /** Members whose JoinGroup is parked. */
  get joinedCount(): number {
    return this.#joinedCount
  }

  get haveAllJoined(): boolean {
    return this.pendingIds.size === 0 && this.#joinedCount === this.members.size
  }

  enter(state: GroupState, timestamp: number): void {
    assert(this.#state !== 'Dead', 'nothing leads out of Dead')
    this.#previous = this.#state
    this.#state = state
    this.stateTimestamp = timestamp
  }

  /** The current member id of a static instance. */
  idOfInstance(instanceId: string): string | undefined {
    return this.#instances.get(instanceId)
  }

  add(member: ClassicMember<Waiter>): void {
    assert(!this.members.has(member.id), 'a member is added once')
    if (member.instanceId !== null) this.#instances.set(member.instanceId, member.id)
    this.members.set(member.id, member)
    this.#countProtocols(member, 1)
    this.pendingIds.delete(member.id)
    this.leaderId ??= member.id
  }

  /** Removes a member or a pending id; if it was the leader, the first remaining member takes over. */
  remove(memberId: string): void {
    const member = this.members.get(memberId)
    if (member !== undefined) {
      assert(member.join === undefined, 'a member is answered before it goes')
      if (member.instanceId !== null) this.#instances.delete(member.instanceId)
      this.#countProtocols(member, -1)
    }
    this.members.delete(memberId)
    this.pendingIds.delete(memberId)
    this.unsynced.delete(memberId)
    if (this.leaderId === memberId) this.leaderId = this.members.keys().next().value ?? null
  }

  /** Replaces a member: a static instance got a new id, or its old one back. */
  replace(oldId: string, member: ClassicMember<Waiter>): void {
    const isLeader = this.leaderId === oldId
    this.remove(oldId)
    this.add(member)
    if (isLeader) this.leaderId = member.id
  }

  /** Updates what a member has declared about itself. */
  update(member: ClassicMember<Waiter>, membership: Membership): void {
    this.#countProtocols(member, -1)
    member.membership = membership
    this.#countProtocols(member, 1)
  }

  /** Parks a JoinGroup; returns the one that it replaces. */
  parkJoin(member: ClassicMember<Waiter>, join: Parked<Waiter>): Parked<Waiter> | undefined {
    const earlier = this.unparkJoin(member)
    member.join = join
    this.#joinedCount += 1
    return earlier
  }

  unparkJoin(member: ClassicMember<Waiter>): Parked<Waiter> | undefined {
    const { join } = member
    if (join === undefined) return undefined
    member.join = undefined
    this.#joinedCount -= 1
    return join
  }

  /** Whether a new member with these protocols would have one in common with all others. */
  accepts(protocolType: string, protocols: readonly { readonly name: string }[]): boolean {
    if (this.#state === 'Empty') return protocolType !== '' && protocols.length > 0
    return (
      this.protocolType === protocolType &&
      protocols.some(({ name }) => this.#isSupportedByAll(name))
    )
  }

  /** Keeps the leader if it has rejoined, else elects the first member that has. False if none has. */
  electLeader(): boolean {
    const leader = this.leaderId === null ? undefined : this.members.get(this.leaderId)
    if (leader?.join !== undefined) return true
    for (const member of this.members.values()) {
      if (member.join === undefined) continue
      this.leaderId = member.id
      return true
    }
    return false
  }

  /** Each member votes for its first protocol that all support. Most votes win; earlier votes break a tie. */
  chooseProtocol(): string {
    const votes = new Map<string, number>()
    for (const { membership } of this.members.values()) {
      const vote = membership.protocols.find(({ name }) => this.#isSupportedByAll(name))
      assert(vote !== undefined, 'the members of a group have a protocol in common')
      votes.set(vote.name, (votes.get(vote.name) ?? 0) + 1)
    }
    let chosen: string | undefined
    for (const [name, count] of votes) {
      if (chosen === undefined || count > (votes.get(chosen) ?? 0)) chosen = name
    }
    assert(chosen !== undefined, 'a group with members chooses a protocol')
    return chosen
  }

  /** Starts the next generation, which is empty if no members are left. */
  beginGeneration(timestamp: number): void {
    this.generation += 1
    this.protocol = this.members.size === 0 ? null : this.chooseProtocol()
    this.topics = this.#readTopics()
    this.unsynced.clear()
    this.isWriting = false
    this.memberAdded = false
    this.enter(this.members.size === 0 ? 'Empty' : 'CompletingRebalance', timestamp)
  }

  /** The members and their metadata, as sent to the leader for the assignment. */
  joined(): readonly JoinGroupResponseMemberInput[] {
    return Array.from(this.members.values(), (member) => ({
      memberId: member.id,
      groupInstanceId: member.instanceId,
      metadata: member.metadata(this.protocol),
    }))
  }

  /** Whether members may be consuming the topic, whose offsets must then stay. Unknown subscriptions match any. */
  mayRead(topic: string): boolean {
    return this.topics?.has(topic) ?? this.protocolType === CONSUMER_PROTOCOL_TYPE
  }

  /** The group's record, with these assignments. */
  record(assignmentOf: (member: ClassicMember<Waiter>) => Uint8Array): GroupMetadataValue {
    const { protocol } = this
    return {
      protocolType: this.protocolType ?? '',
      generation: this.generation,
      protocol,
      leader: this.leaderId,
      currentStateTimestamp: this.stateTimestamp,
      members:
        protocol === null
          ? []
          : Array.from(this.members.values(), (member) =>
              member.record(protocol, assignmentOf(member)),
            ),
    }
  }

  /** Restores the state from a record: a completed generation, or an empty group. */
  restore(record: GroupMetadataValue): void {
    this.generation = record.generation
    this.protocolType = record.protocolType === '' ? null : record.protocolType
    this.protocol = record.protocol
    for (const member of record.members) this.add(memberOfRecord(member, record.protocol))
    this.leaderId = record.leader
    this.topics = this.#readTopics()
    if (record.members.length > 0) this.enter('Stable', record.currentStateTimestamp)
    this.stateTimestamp = record.currentStateTimestamp
  }

  #isSupportedByAll(protocol: string): boolean {
    return (this.#supportedProtocols.get(protocol) ?? 0) === this.members.size
  }

  #countProtocols(member: ClassicMember<Waiter>, by: 1 | -1): void {
    for (const name of new Set(member.membership.protocols.map((protocol) => protocol.name))) {
      const count = (this.#supportedProtocols.get(name) ?? 0) + by
      if (count === 0) this.#supportedProtocols.delete(name)
      else this.#supportedProtocols.set(name, count)
    }
  }

  #readTopics(): ReadonlySet<string> | undefined {
    if (this.protocolType !== CONSUMER_PROTOCOL_TYPE) return undefined
    const topics = new Set<string>()
    try {
      for (const member of this.members.values()) {
        for (const topic of decodeSubscribedTopics(member.metadata(this.protocol)))
          topics.add(topic)
      }
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error
      return undefined // What a client calls a subscription is its own affair.
    }
    return topics
  }
}

/** The assignment of each member from a SyncGroup; members that the leader omitted get an empty one. */
export function assignmentIn(
  assignments: readonly { readonly memberId: string; readonly assignment: Uint8Array }[],
): (member: { readonly id: string }) => Uint8Array {
  const byMember = new Map(assignments.map(({ memberId, assignment }) => [memberId, assignment]))
  return ({ id }) => byMember.get(id) ?? NO_BYTES
}
