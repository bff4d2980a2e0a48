// The response to a Fetch: the partitions with news, topic by topic.
import { type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { errorCodes } from '@actorlog/protocol'
import type { FetchResponseInput, FetchResponsePartitionDataInput } from '@actorlog/protocol/client'
import type { FetchSession } from '@actorlog/replication'
import type { PartitionFetched } from '../protocols/partition-protocol.ts'
import type {
  ReplicaFetchedPartition,
  ReplicaFetchedTopic,
} from '../protocols/replica-fetch.protocol.ts'
import type { BrokerView } from '../view/broker-view.ts'
import { endpointById } from '../view/endpoints.ts'
import type { PartitionRead } from './fetch-plan.ts'

/** The first version that names the current leader (KIP-951). */
const HINTS_SINCE = 16

/** The session and version that the response is for. */
export interface Asker {
  readonly session: FetchSession
  readonly isIncremental: boolean
  readonly apiVersion: number
}

/** The two offsets are not encoded. They tell the history what was sent, which a session's request does not. */
export interface PartitionAnswer extends FetchResponsePartitionDataInput {
  readonly fetchOffset?: number
  readonly regionEnd?: number | undefined
}

interface TopicAnswer {
  readonly topic: string
  readonly topicId: Uuid
  readonly partitions: FetchResponsePartitionDataInput[]
}

/** The response without its session id. Marks what it contains as known to the session's client. */
export function fetchAnswerOf(
  reads: readonly PartitionRead[],
  { session, isIncremental, apiVersion }: Asker,
  view: BrokerView,
): Omit<FetchResponseInput, 'sessionId'> {
  const topics = new Map<Uuid | string, TopicAnswer>()
  const elsewhere = new Set<number>()
  for (const { target, found } of reads) {
    const isNews = session.told(target, found)
    if (isIncremental && !isNews) continue
    const { topicId, topicName, want } = target
    const key = topicId === ZERO_UUID ? topicName : topicId
    let answer = topics.get(key)
    if (answer === undefined) {
      answer = { topic: topicName, topicId, partitions: [] }
      topics.set(key, answer)
    }
    const isElsewhere = ELSEWHERE.has(found.errorCode) && apiVersion >= HINTS_SINCE
    if (isElsewhere) elsewhere.add(found.leaderId)
    answer.partitions.push(partitionAnswerOf(want, found, isElsewhere))
  }
  return {
    throttleTimeMs: 0,
    errorCode: errorCodes.NONE,
    responses: [...topics.values()],
    nodeEndpoints: [...elsewhere].flatMap((id) => endpointById(view, id) ?? []),
  }
}

/** The same for a follower in this process, which learns of other leaders from the metadata. */
export function replicaAnswerOf(
  reads: readonly PartitionRead[],
  { session, isIncremental }: Omit<Asker, 'apiVersion'>,
): ReplicaFetchedTopic[] {
  const topics: ReplicaFetchedTopic[] = []
  let partitions: ReplicaFetchedPartition[] = []
  let lastTopicId: Uuid | undefined
  for (const { target, found } of reads) {
    const isNews = session.told(target, found)
    if (isIncremental && !isNews) continue
    const { topicId, want } = target
    if (topicId !== lastTopicId) {
      if (lastTopicId !== undefined) partitions = []
      lastTopicId = topicId
      topics.push({ topicId, partitions })
    }
    partitions.push({
      partition: want.partition,
      errorCode: found.errorCode,
      highWatermark: found.highWatermark,
      logStartOffset: found.logStartOffset,
      divergingEpoch: found.divergingEpoch.endOffset >= 0 ? found.divergingEpoch : AGREES,
      records: found.sizeBytes > 0 ? found.records : NO_RECORDS,
    })
  }
  return topics
}

const AGREES = { epoch: -1, endOffset: -1 }
const NO_RECORDS: readonly Uint8Array[] = []

const ELSEWHERE: ReadonlySet<number> = new Set([
  errorCodes.NOT_LEADER_OR_FOLLOWER,
  errorCodes.FENCED_LEADER_EPOCH,
])

function partitionAnswerOf(
  { partition: partitionIndex, fetchOffset }: PartitionRead['target']['want'],
  found: PartitionFetched,
  isElsewhere: boolean,
): PartitionAnswer {
  const { errorCode, divergingEpoch, leaderId, leaderEpoch } = found
  return {
    partitionIndex,
    errorCode,
    highWatermark: found.highWatermark,
    lastStableOffset: found.lastStableOffset,
    logStartOffset: found.logStartOffset,
    divergingEpoch: divergingEpoch.endOffset >= 0 ? divergingEpoch : undefined,
    currentLeader: isElsewhere ? { leaderId, leaderEpoch } : undefined,
    abortedTransactions: found.abortedTransactions,
    preferredReadReplica: found.preferredReadReplica,
    records: found.region === undefined ? found.records : [found.region],
    fetchOffset,
    regionEnd: found.regionEnd,
  }
}
