// A consumer's lag as a metric. The leaders are asked for the ends: one that is paused or stuck fetches no new ones.

import { Deadline } from '../deadline.ts'
import { GAUGE_TIMEOUT_MS, type PartitionGauges } from '../telemetry/metrics.ts'
import type { Cluster } from '../wire/cluster.ts'
import { latestTimestamp, leaderOffsets, type OffsetQuery } from '../wire/leader-offsets.ts'
import type { PartitionFlow } from './partition-flow.ts'

/** Leaves out the partitions whose position or end is unknown. */
export async function lagGauges(
  cluster: Cluster,
  flows: readonly PartitionFlow[],
  group: string | undefined,
  isolation: NonNullable<OffsetQuery['isolation']>,
): Promise<PartitionGauges[]> {
  const deadline = new Deadline(cluster.doors, {}, GAUGE_TIMEOUT_MS)
  const query = { timestamp: latestTimestamp, isolation, deadline }
  // By leader, so that one that is away hides no other's partitions.
  const byLeader = Map.groupBy(flows, (it) => cluster.view.leader(it.topic, it.partition))
  const answers = await Promise.all(
    [...byLeader.values()].map((its) => leaderOffsets(cluster, its, query).catch(() => [])),
  )
  const ends = new Map(answers.flat().map((it) => [`${it.partition}/${it.topic}`, it.offset]))
  return flows.flatMap(({ topic, partition, position, doneOffset }) => {
    const end = ends.get(`${partition}/${topic}`) ?? -1
    if (end < 0 || position === undefined) return []
    return { group, topic, partition, values: { lag: Math.max(0, end - (doneOffset ?? position)) } }
  })
}
