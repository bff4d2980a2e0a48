// Admin calls for leadership: of the controller quorum, and of partitions.

import { errorCodes } from '@actorlog/protocol'
import {
  type DescribeQuorumResponse,
  describeQuorumApi,
  electLeadersApi,
} from '@actorlog/protocol/client'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { ActorlogError } from '../errors.ts'
import { expectNone, refused } from '../wire/refused.ts'
import type { ElectedPartition, QuorumDescription, QuorumReplica } from './admin.ts'
import type { Calls } from './calls.ts'

const brokerTimeoutMs = 30_000
const electionTypes = { preferred: 0, unclean: 1 }

/** The quorum as its leader reports it; retries while there is no leader. */
export async function describeQuorum(calls: Calls): Promise<QuorumDescription> {
  const request = () => ({
    topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
  })
  const found = quorumOf(await calls.any(describeQuorumApi, request, quorumOf))
  return {
    leaderId: found.leaderId,
    leaderEpoch: found.leaderEpoch,
    highWatermark: BigInt(found.highWatermark),
    voters: found.currentVoters.map(replicaOf),
    observers: found.observers.map(replicaOf),
  }
}

function quorumOf(answer: DescribeQuorumResponse) {
  expectNone(answer.errorCode, {}, answer.errorMessage)
  const found = answer.topics[0]?.partitions[0]
  if (found === undefined) {
    const asked = { topic: '__cluster_metadata', partition: 0 }
    throw refused(errorCodes.UNKNOWN_TOPIC_OR_PARTITION, asked)
  }
  const isLeaderless = found.errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER
  const message = isLeaderless ? 'the controller quorum has no leader' : found.errorMessage
  expectNone(found.errorCode, {}, message)
  return found
}

interface ReplicaState {
  readonly replicaId: number
  readonly logEndOffset: number
  readonly lastFetchTimestamp: number
  readonly lastCaughtUpTimestamp: number
}

function replicaOf(state: ReplicaState): QuorumReplica {
  const time = (timestamp: number) => (timestamp < 0 ? undefined : new Date(timestamp))
  return {
    replicaId: state.replicaId,
    logEndOffset: BigInt(state.logEndOffset),
    lastFetchedAt: time(state.lastFetchTimestamp),
    lastCaughtUpAt: time(state.lastCaughtUpTimestamp),
  }
}

/** Elects leaders; ELECTION_NOT_NEEDED is not an error. */
export async function electLeaders(
  calls: Calls,
  kind: 'preferred' | 'unclean',
  partitions: readonly TopicPartition[] | undefined,
): Promise<ElectedPartition[]> {
  const byTopic = partitions && Map.groupBy(partitions, ({ topic }) => topic)
  const request = () => ({
    electionType: electionTypes[kind],
    topicPartitions:
      byTopic === undefined
        ? null
        : [...byTopic].map(([topic, its]) => ({ topic, partitions: its.map((p) => p.partition) })),
    timeoutMs: brokerTimeoutMs,
  })
  const answer = await calls.controller(electLeadersApi, request, (it) => [it])
  expectNone(answer.errorCode, {})
  return answer.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
    partitionResult.map(({ partitionId: partition, errorCode, errorMessage }) => ({
      topic,
      partition,
      error: failureOf(errorCode, { topic, partition }, errorMessage),
      elected: errorCode === 0,
    })),
  )
}

function failureOf(
  errorCode: number,
  asked: TopicPartition,
  message: string | null,
): ActorlogError | undefined {
  const isFine = errorCode === 0 || errorCode === errorCodes.ELECTION_NOT_NEEDED
  return isFine ? undefined : refused(errorCode, asked, message)
}
