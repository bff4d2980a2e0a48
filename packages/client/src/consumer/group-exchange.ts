// The metadata that members of a classic group exchange through the coordinator, which treats it as opaque.

import {
  decodeAssignment,
  decodeSubscribedTopics,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from '@actorlog/protocol/consumer-protocol'
import type { Subscriber } from './assignors.ts'
import type { TopicPartition } from './consumer.ts'

/** The oldest version suffices, except for the owned partitions and their generation. */
const writtenVersion = 0
const versionWithGeneration = 2

/** Encodes a member's subscription. */
export function subscriptionBytes(
  topics: readonly string[],
  userData: Uint8Array | null = null,
): Uint8Array {
  return encodeSubscription({ topics, userData }, writtenVersion)
}

/** Encodes the subscription of a member that keeps its partitions during a rebalance. */
export function cooperativeBytes(
  topics: readonly string[],
  owned: readonly TopicPartition[],
  generationId: number,
  userData: Uint8Array | null = null,
): Uint8Array {
  const ownedPartitions = [...Map.groupBy(owned, ({ topic }) => topic)].map(([topic, its]) => ({
    topic,
    partitions: its.map(({ partition }) => partition),
  }))
  const subscription = { topics, userData, ownedPartitions, generationId }
  return encodeSubscription(subscription, versionWithGeneration)
}

/** What a member with the assignor cooperative-sticky has kept. */
export function ownedIn(bytes: Uint8Array): Pick<Subscriber, 'owned' | 'generation'> {
  const { ownedPartitions, generationId: generation } = decodeSubscription(bytes)
  const owned = ownedPartitions.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  )
  return { owned, generation }
}

/** Decodes a subscription written by any client. */
export function subscribedTopics(bytes: Uint8Array): readonly string[] {
  return decodeSubscribedTopics(bytes)
}

/** Undefined if a subscription has no user data, or cannot be decoded, as while its group rebalances. */
export function userDataIn(bytes: Uint8Array): Uint8Array | undefined {
  try {
    return decodeSubscription(bytes).userData ?? undefined
  } catch {
    return undefined
  }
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
