// Finds out which partitions a tool can read now, so that one without a leader hides only its own keys.
import type { Client, PartialOptions, TopicPartition } from '@actorlog/client'
import { durationMs } from '@actorlog/client/duration'

/** The options of a look-up that must leave time for the reading. */
export function lookUpOptions(
  { timeout, onUnavailable }: PartialOptions,
  signal: AbortSignal,
): PartialOptions {
  if (timeout === undefined || onUnavailable === undefined) return { signal, onUnavailable }
  return { signal, onUnavailable, timeout: Math.ceil(durationMs(timeout) / 2) }
}

/** Those of the partitions whose leaders respond in each of the topics. Without `onUnavailable`, all. */
export async function availablePartitions(
  client: Client,
  topics: readonly string[],
  partitions: number | readonly number[],
  options: PartialOptions,
): Promise<readonly number[]> {
  const numbers = typeof partitions === 'number' ? [...Array(partitions).keys()] : partitions
  if (options.onUnavailable === undefined) return numbers
  const places = topics.flatMap((topic) => numbers.map((partition) => ({ topic, partition })))
  const found: TopicPartition[] = await client.admin.listOffsets(places, 'latest', options)
  return numbers.filter((n) => found.filter((it) => it.partition === n).length === topics.length)
}
