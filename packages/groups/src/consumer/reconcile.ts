// Moves one member a step towards its target. A member first gives up what it loses, and only then gets the next epoch;
// it gets a partition only when no other member holds it. So no partition ever has two owners.
import { sometimes } from '@actorlog/assert'
import type { Uuid } from '@actorlog/bytes'
import { assignmentEpochs, type Current, MemberState, withEpochs } from './member.ts'
import { areSame, difference, filter, intersection, type Partitions, union } from './partitions.ts'

/** What a member should hold, and what the others hold. */
export interface Goal {
  readonly epoch: number
  readonly partitions: Partitions
  /** Whether any member of the group holds the partition, or has yet to give it up. */
  isHeld(topicId: Uuid, partition: number): boolean
}

/** The member's next state; the same object if nothing changes. `owned` is what it reports, null for "as before". */
export function reconcile(current: Current, goal: Goal, owned: Partitions | null): Current {
  const { assignedPartitions: assigned, partitionsPendingRevocation: pending } = current
  const owns = (set: Partitions): boolean =>
    set.length > 0 && (owned === null || intersection(set, owned).length > 0)
  if (owns(pending)) return current
  const epochOf = assignmentEpochs(current)
  const held = (set: Partitions): Current['assignedPartitions'] =>
    withEpochs(set, (topicId, partition) => epochOf(topicId, partition) ?? goal.epoch)
  const kept = intersection(assigned, goal.partitions)
  const lost = difference(assigned, goal.partitions)
  if (owns(lost)) {
    sometimes('consumerGroup.revoking')
    return {
      memberEpoch: current.memberEpoch,
      previousMemberEpoch: current.memberEpoch,
      state: MemberState.unrevoked,
      assignedPartitions: held(kept),
      partitionsPendingRevocation: held(lost),
    }
  }
  const missing = difference(goal.partitions, kept)
  const unreleased = difference(filter(missing, goal.isHeld), pending)
  const next = union(kept, difference(missing, unreleased))
  const state = unreleased.length > 0 ? MemberState.unreleased : MemberState.stable
  const isSameEpoch = goal.epoch === current.memberEpoch
  if (isSameEpoch && state === current.state && areSame(next, assigned)) return current
  return {
    memberEpoch: goal.epoch,
    previousMemberEpoch: current.memberEpoch,
    state,
    assignedPartitions: held(next),
    partitionsPendingRevocation: [],
  }
}
