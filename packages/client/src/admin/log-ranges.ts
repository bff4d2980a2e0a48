// Looks up where the logs of partitions start and end.

import { placeOf } from '../consumer/assigned.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { Deadline } from '../deadline.ts'
import type { Cluster } from '../wire/cluster.ts'
import { earliestTimestamp, latestTimestamp, leaderOffsets } from '../wire/leader-offsets.ts'
import { RecordCount } from './record-counts.ts'

/** Leaves out the partitions that have no leader. */
export async function logRanges(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  deadline: Deadline,
): Promise<RecordCount[]> {
  const query = { deadline, skipLeaderless: true }
  const [starts, ends] = await Promise.all([
    leaderOffsets(cluster, partitions, { ...query, timestamp: earliestTimestamp }),
    leaderOffsets(cluster, partitions, { ...query, timestamp: latestTimestamp }),
  ])
  const logStarts = new Map(starts.map((it) => [placeOf(it), it.offset]))
  return ends.flatMap((end) => {
    const start = logStarts.get(placeOf(end))
    return start === undefined ? [] : new RecordCount(end, start, end.offset)
  })
}
