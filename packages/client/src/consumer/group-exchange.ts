// The metadata that members of a classic group exchange through the coordinator, which treats it as opaque.

import {
  decodeAssignment,
  decodeSubscribedTopics,
  encodeAssignment,
  encodeSubscription,
} from '@actorlog/protocol/consumer-protocol'
import type { TopicPartition } from './consumer.ts'

/** The oldest version suffices: these assignors do not use what later ones add (owned partitions, racks). */
const writtenVersion = 0

/** Encodes a member's subscription. */
export function subscriptionBytes(topics: readonly string[]): Uint8Array {
  return encodeSubscription({ topics, userData: null }, writtenVersion)
}

/** Decodes a subscription written by any client. */
export function subscribedTopics(bytes: Uint8Array): readonly string[] {
  return decodeSubscribedTopics(bytes)
}

/** Encodes a member's assignment. */
export function assignmentBytes(partitions: ReadonlyMap<string, readonly number[]>): Uint8Array {
  const assignedPartitions = [...partitions].map(([topic, its]) => ({ topic, partitions: its }))
  return encodeAssignment({ assignedPartitions, userData: null }, writtenVersion)
}

/** Decodes an assignment; empty bytes, for a member that the leader left out, are an empty assignment. */
export function assignedPartitions(bytes: Uint8Array): TopicPartition[] {
  if (bytes.length === 0) return []
  return decodeAssignment(bytes).assignedPartitions.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  )
}
