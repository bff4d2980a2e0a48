// Admin calls for records: deleting old ones.

import { deleteRecordsApi } from '@actorlog/protocol/client'
import { askLeaders } from '../wire/leader-calls.ts'
import type { LogStart, RecordDeletion } from './admin.ts'
import type { Calls } from './calls.ts'

/** Kafka's offset for "up to the high watermark". */
const everything = -1n
/** How long the broker may wait for all replicas; shorter than the call's timeout, to leave time for the answer. */
const brokerTimeoutMs = 10_000

/** Advances log start offsets. */
export async function deleteRecords(
  calls: Calls,
  deletions: readonly RecordDeletion[],
): Promise<LogStart[]> {
  const { cluster, deadline } = calls
  await calls.find(deletions)
  // A broker answers only after its followers' next fetch, and reads nothing more from the connection until then.
  const options = { deadline, lane: 'delete-records' }
  const found = await askLeaders(cluster, deletions, options, async (link, asked) => {
    const answer = await link.call(deleteRecordsApi, () => ({
      topics: [...Map.groupBy(asked, (each) => each.topic)].map(([name, its]) => ({
        name,
        partitions: its.map(({ partition, before = everything }) => {
          return { partitionIndex: partition, offset: Number(before) }
        }),
      })),
      timeoutMs: brokerTimeoutMs,
    }))
    return answer.topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, errorCode, lowWatermark }) => {
        return { topic, partition, errorCode, lowWatermark }
      }),
    )
  })
  return found.map(({ topic, partition, lowWatermark }) => {
    return { topic, partition, logStartOffset: BigInt(lowWatermark) }
  })
}
