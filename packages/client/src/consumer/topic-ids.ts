// Finds out which topic an offset belongs to, so that the offset skips no records of a later topic of that name.
// The first fetch response shows the id too, but a pause, `minBytes` or an absent leader can put that off for long.
// The view alone cannot tell: it may still hold a topic that was deleted before the offset was taken.

import { ZERO_UUID } from '@actorlog/bytes'
import { metadataApi } from '@actorlog/protocol/client'
import type { AnyTopic } from '../topic.ts'
import type { BrokerLink } from '../wire/broker-link.ts'
import type { Cluster } from '../wire/cluster.ts'
import type { TopicPartition } from './consumer.ts'

/** By name. It lacks the topics that have no id. */
export type TopicIds = ReadonlyMap<string, string>

const declared = new WeakMap<AnyTopic, string>()

/**
 * The same topic, for a consumer whose offsets in `from` and `seek` belong to this id. It marks the object, so no other
 * consumer may get that object.
 */
export function withTopicId<T extends AnyTopic>(topic: T, id: string): T {
  if (id !== ZERO_UUID) declared.set(topic, id)
  return topic
}

/** Undefined unless the topic was given to `withTopicId`. */
export function topicIdOf(topic: AnyTopic): string | undefined {
  return declared.get(topic)
}

/**
 * The ids that one broker has for these topics. Requests for offsets name no id, so this request goes right before
 * them, to the same broker. If a topic is replaced between the two, the consumer starts again and skips nothing.
 */
export async function topicIdsFrom(
  cluster: Cluster,
  link: BrokerLink,
  partitions: readonly TopicPartition[],
): Promise<TopicIds> {
  const { view } = cluster
  const names = [...new Set(partitions.map(({ topic }) => topic))].filter(
    (name) => view.topic(name)?.hasId !== false,
  )
  if (names.length === 0) return new Map()
  const before = names.flatMap((name) => view.topic(name) ?? [])
  const request = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false }
  const { topics } = await link.call(metadataApi, () => request)
  const ids = new Map<string, string>()
  for (const { name, topicId } of topics)
    if (name !== null && topicId !== ZERO_UUID) ids.set(name, topicId)
  const stale = before.filter(({ name, id }) => id !== ids.get(name))
  if (stale.length === 0) return ids
  // A commit takes an id that differs from the view's for that of a deleted topic.
  const staleNames = stale.map(({ name }) => name)
  // The ids hold even if the refresh fails. It is then repeated, as a paused consumer would not cause another.
  await cluster.refresh(false, staleNames).catch(() => cluster.seekLeaders())
  // A broker that lacks a topic may lag. If not, the topic is deleted, and a coordinator may still have its offsets.
  for (const { name, id } of stale) if (!ids.has(name)) ids.set(name, view.topic(name)?.id ?? id)
  return ids
}
