// Admin calls for the data directories of one broker; only that broker can answer them.
import { alterReplicaLogDirsApi, describeLogDirsApi } from '@actorlog/protocol/client'
import { expectNone } from '../wire/refused.ts'
import type { LogDirectory, ReplicaMove } from './admin.ts'
import type { Calls } from './calls.ts'

/** A broker's data directories with their replicas. */
export async function describeDirectories(calls: Calls, broker: number): Promise<LogDirectory[]> {
  const answer = await calls.broker(broker, describeLogDirsApi, () => ({ topics: null }))
  expectNone(answer.errorCode, {})
  return answer.results.map(({ logDir, errorCode, totalBytes, usableBytes, topics }) => ({
    path: logDir,
    isOnline: errorCode === 0,
    totalBytes: Number(totalBytes),
    freeBytes: Number(usableBytes),
    replicas: topics.flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, partitionSize, offsetLag, isFutureKey }) => {
        const [sizeBytes, lag] = [Number(partitionSize), Number(offsetLag)]
        return { topic, partition, sizeBytes, lag, isOnItsWay: isFutureKey }
      }),
    ),
  }))
}

/** Moves replicas between a broker's directories; throws the first refusal after all moves were attempted. */
export async function moveReplicas(
  calls: Calls,
  broker: number,
  moves: readonly ReplicaMove[],
): Promise<void> {
  const dirs = Array.from(
    Map.groupBy(moves, ({ path }) => path),
    ([path, there]) => ({
      path,
      topics: Array.from(
        Map.groupBy(there, ({ topic }) => topic),
        ([name, its]) => {
          return { name, partitions: its.map(({ partition }) => partition) }
        },
      ),
    }),
  )
  const answer = await calls.broker(broker, alterReplicaLogDirsApi, () => ({ dirs }))
  for (const { topicName: topic, partitions } of answer.results) {
    for (const { partitionIndex: partition, errorCode } of partitions) {
      expectNone(errorCode, { topic, partition })
    }
  }
}
