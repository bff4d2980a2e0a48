// Admin calls for the placement of partitions.
import {
  alterPartitionReassignmentsApi,
  listPartitionReassignmentsApi,
} from '@actorlog/protocol/client'
import { expectNone } from '../wire/refused.ts'
import type { PartitionReassignment, PartitionTarget } from './admin.ts'
import type { Calls } from './calls.ts'

/** The controller's share of the call's timeout. */
const controllerTimeoutMs = 30_000

/** Starts or cancels reassignments; throws the first refusal after all were attempted. */
export async function reassignPartitions(
  calls: Calls,
  targets: readonly PartitionTarget[],
): Promise<void> {
  const topics = [...Map.groupBy(targets, ({ topic }) => topic)].map(([name, its]) => {
    const partitions = its.map(({ partition, replicas }) => {
      return { partitionIndex: partition, replicas }
    })
    return { name, partitions }
  })
  const answer = await calls.controller(
    alterPartitionReassignmentsApi,
    () => ({ timeoutMs: controllerTimeoutMs, topics }),
    (it) => [it],
  )
  expectNone(answer.errorCode, {}, answer.errorMessage)
  for (const { name: topic, partitions } of answer.responses) {
    for (const { partitionIndex: partition, errorCode, errorMessage } of partitions) {
      expectNone(errorCode, { topic, partition }, errorMessage)
    }
  }
}

/** Reassignments in progress. */
export async function listReassignments(calls: Calls): Promise<PartitionReassignment[]> {
  const answer = await calls.controller(
    listPartitionReassignmentsApi,
    () => ({ timeoutMs: controllerTimeoutMs, topics: null }),
    (it) => [it],
  )
  expectNone(answer.errorCode, {}, answer.errorMessage)
  return answer.topics.flatMap(({ name: topic, partitions }) =>
    partitions.map(({ partitionIndex: partition, replicas, addingReplicas, removingReplicas }) => {
      return { topic, partition, replicas, addingReplicas, removingReplicas }
    }),
  )
}
