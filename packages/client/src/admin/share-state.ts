// Reads which offsets a share group has finished. Its coordinator reports only how many, and that number cannot tell a
// marker that no member has fetched from a record that is still being worked on.

import { findCoordinatorApi, readShareGroupStateApi } from '@actorlog/protocol/client'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { Deadline } from '../deadline.ts'
import { ActorlogError } from '../errors.ts'
import type { Cluster } from '../wire/cluster.ts'
import type { OffsetRun } from './record-spans.ts'

const shareKeyType = 2
/** Acknowledged and archived. */
const finishedStates = [2, 4]
/** With any other epoch, the read would fence the partition's leader. */
const noLeaderEpoch = -1

/** The finished offsets; undefined if they cannot be read, as without the right to cluster actions. */
export async function finishedRuns(
  cluster: Cluster,
  group: string,
  { topic, partition }: TopicPartition,
  deadline: Deadline,
): Promise<OffsetRun[] | undefined> {
  const topicId = cluster.view.topic(topic)?.id
  if (topicId === undefined || deadline.isOver) return undefined
  const read = async (): Promise<OffsetRun[] | undefined> => {
    const coordinatorKeys = [`${group}:${topicId}:${partition}`]
    const found = await cluster
      .anyLink()
      .call(findCoordinatorApi, () => ({ keyType: shareKeyType, coordinatorKeys }))
    const topics = [{ topicId, partitions: [{ partition, leaderEpoch: noLeaderEpoch }] }]
    const link = cluster.link(found.coordinators[0]?.nodeId ?? -1)
    const response = await link?.call(readShareGroupStateApi, () => ({ groupId: group, topics }))
    const state = response?.results[0]?.partitions[0]
    if (state?.errorCode !== 0) return undefined
    const runs = state.stateBatches
      .filter(({ deliveryState }) => finishedStates.includes(deliveryState))
      .map(({ firstOffset, lastOffset }) => ({
        from: Math.max(firstOffset, state.startOffset),
        to: lastOffset + 1,
      }))
    return [{ from: 0, to: state.startOffset }, ...runs].filter(({ from, to }) => from < to)
  }
  try {
    return await deadline.race(read)
  } catch (error) {
    if (error instanceof ActorlogError) return undefined
    throw error
  }
}
