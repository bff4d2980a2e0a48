// The records of one decision about a consumer group. Each applies to the group at once, so that the next step of the
// decision sees it; all are written as one batch, in an order that Apache Kafka can replay.
import { assert } from '@actorlog/assert'
import type { GroupRecord } from '../group-record.ts'
import type { Shard, WriteOutcome } from '../shard.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { Current, Member, Subscription } from './member.ts'
import type { Partitions } from './partitions.ts'

/** A change of one group. Nothing may be refused once it has a record. */
export class Change<W> {
  readonly shard: Shard<W>
  readonly group: ConsumerGroup
  readonly records: GroupRecord[] = []
  /** Called before the outcome if the write fails. */
  onFailure: (() => void) | undefined

  constructor(shard: Shard<W>, group: ConsumerGroup) {
    this.shard = shard
    this.group = group
  }

  member(memberId: string): Member {
    const member = this.group.members.get(memberId)
    assert(member !== undefined, 'a change is about members of its group')
    return member
  }

  add(record: GroupRecord): void {
    this.records.push(record)
    this.group.replay(record)
  }

  setEpoch(epoch: number, metadataHash: bigint): void {
    const key = { groupId: this.group.id }
    this.add({ type: 'consumerGroupMetadata', key, value: { epoch, metadataHash } })
  }

  setAssignmentEpoch(assignmentEpoch: number, assignmentTimestamp: number): void {
    const key = { groupId: this.group.id }
    const value = { assignmentEpoch, assignmentTimestamp }
    this.add({ type: 'consumerGroupTargetAssignmentMetadata', key, value })
  }

  setResolved(regularExpression: string, topics: readonly string[] | null): void {
    const key = { groupId: this.group.id, regularExpression }
    // Version 0 is older than all metadata, so Apache Kafka would resolve the expression again.
    const value = topics === null ? null : { topics, version: 0, timestamp: this.shard.timestamp }
    this.add({ type: 'consumerGroupRegularExpression', key, value })
  }

  setSubscription(memberId: string, value: Subscription | null): void {
    this.add({ type: 'consumerGroupMemberMetadata', key: this.#key(memberId), value })
  }

  setTarget(memberId: string, topicPartitions: Partitions | null): void {
    const value = topicPartitions === null ? null : { topicPartitions }
    this.add({ type: 'consumerGroupTargetAssignmentMember', key: this.#key(memberId), value })
  }

  setCurrent(memberId: string, value: Current | null): void {
    this.add({ type: 'consumerGroupCurrentMemberAssignment', key: this.#key(memberId), value })
  }

  addMember({ id, subscription, target, current }: Member): void {
    this.setSubscription(id, subscription)
    this.setTarget(id, target)
    this.setCurrent(id, current)
  }

  removeMember(memberId: string): void {
    this.setCurrent(memberId, null)
    this.setTarget(memberId, null)
    this.setSubscription(memberId, null)
  }

  /** `outcome` is called when the group's state, with or without a change, is replicated. */
  write(outcome: WriteOutcome): void {
    if (this.records.length === 0) {
      this.shard.afterWritesOf(this.group.id, outcome)
      return
    }
    this.shard.append(this.records, (errorCode) => {
      if (errorCode !== 0) this.onFailure?.()
      outcome(errorCode)
    })
  }

  #key(memberId: string): { readonly groupId: string; readonly memberId: string } {
    return { groupId: this.group.id, memberId }
  }
}
