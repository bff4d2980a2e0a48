// The key under which maps hold a partition.
import type { Uuid } from '@actorlog/bytes'

/** The key of a partition on this broker. */
export function targetKey(topicId: Uuid | string, partition: number): string {
  return `${topicId}:${partition}`
}
