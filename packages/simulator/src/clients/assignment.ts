// How the leader of a group assigns partitions: topic by topic, round-robin, to members in the order of their ids.

import type { JoinGroupResponse } from '@actorlog/protocol/client'
import {
  decodeAssignment,
  encodeAssignment,
  encodeSubscription,
} from '@actorlog/protocol/consumer-protocol'
import type { Place } from './place.ts'

/** The oldest version: later ones add fields that this assignor does not use. */
const VERSION = 0

/** The subscription of a member. */
export function subscriptionTo(topics: readonly string[]): Uint8Array {
  return encodeSubscription({ topics, userData: null }, VERSION)
}

/** The assignment of each member. */
export function shareOut(
  members: JoinGroupResponse['members'],
  counts: ReadonlyMap<string, number>,
): { readonly memberId: string; readonly assignment: Uint8Array }[] {
  const ids = members.map(({ memberId }) => memberId).sort()
  return ids.map((memberId, nth) => {
    const assignedPartitions = [...counts].map(([topic, count]) => ({
      topic,
      partitions: range(count).filter((partition) => partition % ids.length === nth),
    }))
    const assignment = encodeAssignment({ assignedPartitions, userData: null }, VERSION)
    return { memberId, assignment }
  })
}

/** The partitions of an assignment; empty bytes stand for none. */
export function placesIn(assignment: Uint8Array): readonly Place[] {
  if (assignment.length === 0) return []
  return decodeAssignment(assignment).assignedPartitions.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  )
}

function range(count: number): number[] {
  return Array.from({ length: count }, (_, at) => at)
}
