// One consumer group (KIP-848), as its records describe it. It makes no decisions.
//
//   a member or a topic changes ─▶ group epoch + 1     Assigning
//   the assignor runs           ─▶ assignment epoch    Reconciling
//   every member has its target ─▶ member epochs       Stable

import { sometimes } from '@actorlog/assert'
import type { Uuid } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type { Subscriber } from '../call.ts'
import { CONSUMER_PROTOCOL_TYPE } from '../classic-group.ts'
import type { GroupRecord, OffsetKey } from '../group-record.ts'
import { commitEpochFault, mayCommitAsNonMember } from '../member-epochs.ts'
import type { Committer, ModernGroup, OnTimeout } from '../modern-group.ts'
import type { Shard } from '../shard.ts'
import {
  assignmentEpochs,
  isClassic,
  type Member,
  MemberState,
  NO_SUBSCRIPTION,
  NOTHING_HELD,
} from './member.ts'
import type { TopicMatcher } from './regular-expression.ts'
import { cancelDelayTimer, cancelTimers, startTimers } from './timers.ts'

/** A new group has this epoch and an empty target for it, so a member never has epoch 0, which means "join". */
const FIRST_EPOCH = 1

/** A heartbeat that is not decided yet; see `handover.ts`. */
export interface DelayedHeartbeat {
  resume(): void
  refuse(errorCode: number): void
}

/** Members, epochs and the topics that regular expressions match. */
export class ConsumerGroup implements ModernGroup {
  readonly type = 'consumer'
  readonly protocolType: string = CONSUMER_PROTOCOL_TYPE
  readonly id: string
  readonly onTimeout: OnTimeout
  epoch: number = FIRST_EPOCH
  metadataHash = 0n
  assignmentEpoch: number = FIRST_EPOCH
  /** Wall-clock time of the last assignment; 0 if unknown. */
  assignmentTimestamp = 0
  readonly members: Map<string, Member> = new Map()
  /** The topics that each regular expression matches. */
  readonly resolved: Map<string, readonly string[]> = new Map()

  /** Soft state: the version of the cluster's topics that `metadataHash` and `resolved` were checked against. */
  topicsVersion: unknown
  /** Soft state: the compiled regular expressions. */
  readonly matchers: Map<string, TopicMatcher> = new Map()
  /** By regular expression: the client that last joined with it. Not stored. */
  readonly subscribers: Map<string, Subscriber> = new Map()
  /** Soft state: classic members that were told to rejoin, and whose time for it is running. */
  readonly rejoining: Set<string> = new Set()
  /** Soft state: by member id. */
  readonly delayed: Map<string, DelayedHeartbeat> = new Map()

  #subscribed: ReadonlySet<string> | undefined
  readonly #instances = new Map<string, string>()
  /** How many members hold each partition. A count does not depend on the order of the records. */
  readonly #holders = new Map<Uuid, Map<number, number>>()

  constructor(id: string, onTimeout: OnTimeout) {
    this.onTimeout = onTimeout
    this.id = id
  }

  get state(): 'Empty' | 'Assigning' | 'Reconciling' | 'Stable' {
    if (this.members.size === 0) return 'Empty'
    if (this.epoch > this.assignmentEpoch) return 'Assigning'
    for (const member of this.members.values()) if (!this.isReconciled(member)) return 'Reconciling'
    return 'Stable'
  }

  isReconciled({ current }: Member): boolean {
    return current.state === MemberState.stable && current.memberEpoch === this.assignmentEpoch
  }

  isHeld(topicId: Uuid, partition: number): boolean {
    return this.#holders.get(topicId)?.has(partition) ?? false
  }

  staticMember(instanceId: string): Member | undefined {
    const memberId = this.#instances.get(instanceId)
    return memberId === undefined ? undefined : this.members.get(memberId)
  }

  /** The topics that a member subscribes to, by name or by regular expression. */
  topicsOf({ subscription }: Member): readonly string[] {
    const matched = this.resolved.get(subscription.subscribedTopicRegex ?? '')
    return subscription.subscribedTopicNames.concat(matched ?? [])
  }

  subscribedTopics(): ReadonlySet<string> {
    this.#subscribed ??= new Set([...this.members.values()].flatMap((it) => this.topicsOf(it)))
    return this.#subscribed
  }

  mayRead(topic: string): boolean {
    return this.subscribedTopics().has(topic)
  }

  replay({ type, key, value }: GroupRecord): void {
    if (type === 'consumerGroupMetadata' && value !== null) {
      this.epoch = value.epoch
      this.metadataHash = value.metadataHash
    } else if (type === 'consumerGroupTargetAssignmentMetadata' && value !== null) {
      this.assignmentEpoch = value.assignmentEpoch
      this.assignmentTimestamp = value.assignmentTimestamp
    } else if (type === 'consumerGroupRegularExpression') {
      this.#subscribed = undefined
      if (value === null) this.resolved.delete(key.regularExpression)
      else this.resolved.set(key.regularExpression, value.topics)
    } else if (type === 'consumerGroupMemberMetadata') {
      this.#subscribed = undefined
      if (value === null) this.#remove(key.memberId)
      else this.#update(key.memberId, { subscription: value })
    } else if (type === 'consumerGroupTargetAssignmentMember') {
      if (value === null && !this.members.has(key.memberId)) return
      this.#update(key.memberId, { target: value?.topicPartitions ?? [] })
    } else if (type === 'consumerGroupCurrentMemberAssignment') {
      if (value === null && !this.members.has(key.memberId)) return
      this.#update(key.memberId, { current: value ?? NOTHING_HELD })
    }
  }

  isDynamicMember(memberId: string): boolean {
    return this.members.get(memberId)?.subscription.instanceId === null
  }

  expire<W>(shard: Shard<W>, memberId: string): void {
    this.onTimeout(shard, this.id, memberId, { cause: 'disconnected' })
  }

  start<W>(shard: Shard<W>): void {
    for (const member of this.members.values()) startTimers(shard, this, member)
  }

  stop<W>(shard: Shard<W>): void {
    for (const memberId of this.members.keys()) cancelTimers(shard, this.id, memberId)
    for (const [memberId, heartbeat] of this.delayed) {
      cancelDelayTimer(shard, this.id, memberId)
      heartbeat.refuse(errorCodes.NOT_COORDINATOR)
    }
    this.delayed.clear()
  }

  commitFault<W>(shard: Shard<W>, committer: Committer, keys: readonly OffsetKey[]): number {
    if (mayCommitAsNonMember(committer, this.members.size)) return 0
    const member = this.members.get(committer.memberId)
    if (member === undefined) return errorCodes.UNKNOWN_MEMBER_ID
    const { current } = member
    if (isClassic(member)) {
      return committer.epoch === current.memberEpoch ? 0 : errorCodes.ILLEGAL_GENERATION
    }
    const fault = commitEpochFault(committer, current.memberEpoch, () => {
      const epochOf = assignmentEpochs(current)
      return keys.map(({ topic, partition }) => {
        const topicId = shard.topics.idOf(topic)
        return topicId === undefined ? undefined : epochOf(topicId, partition)
      })
    })
    if (fault !== 0 && fault !== errorCodes.UNSUPPORTED_VERSION)
      sometimes('consumerGroup.staleCommit')
    return fault
  }

  fetchFault(memberId: string | null, epoch: number): number {
    if (memberId === null && epoch < 0) return 0
    const member = this.members.get(memberId ?? '')
    if (member === undefined) return errorCodes.UNKNOWN_MEMBER_ID
    if (epoch === member.current.memberEpoch) return 0
    return isClassic(member) ? errorCodes.ILLEGAL_GENERATION : errorCodes.STALE_MEMBER_EPOCH
  }

  #update(id: string, changes: Partial<Member>): void {
    const old = this.members.get(id)
    const blank = { id, subscription: NO_SUBSCRIPTION, target: [], current: NOTHING_HELD }
    const member: Member = { ...(old ?? blank), ...changes }
    if (old !== undefined) this.#index(old, -1)
    this.#index(member, 1)
    this.members.set(id, member)
  }

  #remove(id: string): void {
    const member = this.members.get(id)
    if (member !== undefined) this.#index(member, -1)
    this.members.delete(id)
    this.rejoining.delete(id)
  }

  #index({ id, subscription: { instanceId }, current }: Member, by: 1 | -1): void {
    if (instanceId !== null && by === 1) this.#instances.set(instanceId, id)
    else if (instanceId !== null && this.#instances.get(instanceId) === id) {
      this.#instances.delete(instanceId)
    }
    for (const held of [...current.assignedPartitions, ...current.partitionsPendingRevocation]) {
      const holders = this.#holders.get(held.topicId) ?? new Map<number, number>()
      for (const partition of held.partitions) {
        const count = (holders.get(partition) ?? 0) + by
        if (count === 0) holders.delete(partition)
        else holders.set(partition, count)
      }
      if (holders.size === 0) this.#holders.delete(held.topicId)
      else this.#holders.set(held.topicId, holders)
    }
  }
}

/** The consumer group of that name; undefined if there is none, or a group of another type. */
export function consumerGroupOf<W>(shard: Shard<W>, groupId: string): ConsumerGroup | undefined {
  const group = shard.modernGroup(groupId)
  return group instanceof ConsumerGroup ? group : undefined
}
