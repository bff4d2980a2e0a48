// Looks up offsets by timestamp, or at an end of the log, at each partition's leader.

import { listOffsetsApi } from '@actorlog/protocol/client'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { BrokerLink } from './broker-link.ts'
import type { Cluster } from './cluster.ts'
import { askLeaders, type LeaderAnswer, type LeaderOptions } from './leader-calls.ts'

/** Kafka's special timestamps for the ends of the log. */
export const latestTimestamp = -1
export const earliestTimestamp = -2

const consumerReplicaId = -1
const debuggingReplicaId = -2

/** A leader's answer for one partition. `offset` -1: no record matches. */
export interface LeaderOffset extends TopicPartition {
  readonly offset: number
  readonly timestamp: number
  readonly leaderEpoch: number
}

/** What to look up. */
interface Sought {
  readonly timestamp: number
  /** 'unreplicated' also counts the records above the high watermark. */
  readonly isolation?: 'read_committed' | 'read_uncommitted' | 'unreplicated'
}

/** What to look up, and for how long. */
export interface OffsetQuery extends LeaderOptions, Sought {}

/** Asks all leaders; fails with the first error that is not retriable, or with the latest when time runs out. */
export function leaderOffsets(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  query: OffsetQuery,
): Promise<LeaderOffset[]> {
  return askLeaders(cluster, partitions, query, (link, asked) => offsetsFrom(link, asked, query))
}

/** Asks one broker, without retries. */
export async function offsetsFrom(
  link: BrokerLink,
  partitions: readonly TopicPartition[],
  { timestamp, isolation }: Sought,
): Promise<LeaderAnswer<LeaderOffset>[]> {
  const isolationLevel = isolation === 'read_committed' ? 1 : 0
  const answer = await link.call(listOffsetsApi, (version) => ({
    replicaId: isolation === 'unreplicated' ? debuggingReplicaId : consumerReplicaId,
    ...(version >= 2 ? { isolationLevel } : {}),
    topics: [...Map.groupBy(partitions, (each) => each.topic)].map(([name, its]) => ({
      name,
      partitions: its.map(({ partition }) => ({ partitionIndex: partition, timestamp })),
    })),
  }))
  const found: LeaderAnswer<LeaderOffset>[] = []
  for (const { name: topic, partitions: its } of answer.topics) {
    for (const { partitionIndex: partition, errorCode, offset, timestamp, leaderEpoch } of its)
      found.push({ topic, partition, errorCode, offset, timestamp, leaderEpoch })
  }
  return found
}
