// Sets of partitions by topic id, as assignments are made of.
import type { Uuid } from '@actorlog/bytes'

/** The partitions of one topic, as requests and records list them. */
export interface TopicPartitions {
  readonly topicId: Uuid
  readonly partitions: readonly number[]
}

/** A set of partitions; no topic is listed without partitions, or twice. */
export type Partitions = readonly TopicPartitions[]

/** Tests membership in constant time. */
export function lookupOf(set: Partitions): (topicId: Uuid, partition: number) => boolean {
  const byTopic = new Map<Uuid, Set<number>>()
  for (const { topicId, partitions } of set) {
    const known = byTopic.get(topicId) ?? new Set()
    for (const partition of partitions) known.add(partition)
    byTopic.set(topicId, known)
  }
  return (topicId, partition) => byTopic.get(topicId)?.has(partition) ?? false
}

export function filter(
  set: Partitions,
  isKept: (topicId: Uuid, partition: number) => boolean,
): Partitions {
  return set
    .map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.filter((partition) => isKept(topicId, partition)),
    }))
    .filter(({ partitions }) => partitions.length > 0)
}

export function intersection(left: Partitions, right: Partitions): Partitions {
  return filter(left, lookupOf(right))
}

export function difference(left: Partitions, right: Partitions): Partitions {
  const isInRight = lookupOf(right)
  return filter(left, (topicId, partition) => !isInRight(topicId, partition))
}

/** The partitions of each topic are sorted. */
export function union(left: Partitions, right: Partitions): Partitions {
  const byTopic = new Map<Uuid, readonly number[]>()
  for (const { topicId, partitions } of [...left, ...right]) {
    if (partitions.length > 0) byTopic.set(topicId, partitions.concat(byTopic.get(topicId) ?? []))
  }
  return Array.from(byTopic, ([topicId, partitions]) => ({
    topicId,
    partitions: [...new Set(partitions)].sort((one, other) => one - other),
  }))
}

export function areSame(left: Partitions, right: Partitions): boolean {
  if (left === right) return true
  return difference(left, right).length === 0 && difference(right, left).length === 0
}
