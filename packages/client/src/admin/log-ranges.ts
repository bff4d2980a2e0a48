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
  const ends = await leaderOffsets(cluster, partitions, { ...query, timestamp: latestTimestamp })
  // A log that ends at 0 starts there too.
  const used = ends.filter((end) => end.offset > 0)
  const starts = await leaderOffsets(cluster, used, { ...query, timestamp: earliestTimestamp })
  const logStarts = new Map(starts.map((it) => [placeOf(it), it.offset]))
  return ends.flatMap((end) => {
    const start = end.offset > 0 ? logStarts.get(placeOf(end)) : 0
    // Records may be written and deleted between the two requests.
    return start === undefined ? [] : new RecordCount(end, start, Math.max(start, end.offset))
  })
}
