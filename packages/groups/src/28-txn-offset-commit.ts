// TxnOffsetCommit: offsets that take effect when the producer's transaction commits. The caller has verified that this
// shard's partition is part of that transaction.
//   v2  leader epoch · v3  member, generation and static members · v6  topic ids

import { errorCodes } from '@actorlog/protocol'
import type {
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponseInput,
} from '@actorlog/protocol/client'
import { valueFault } from './08-offset-commit.ts'
import type { CallOf } from './call.ts'
import { type GroupRecord, offsetRecord } from './group-record.ts'
import { TXN_COMMIT_VERSION_WITH_TOPIC_IDS } from './member-epochs.ts'
import { memberFault } from './member-fault.ts'
import type { Shard } from './shard.ts'

type Topic = TxnOffsetCommitRequest['topics'][number]

/** The first version whose clients know COORDINATOR_LOAD_IN_PROGRESS (KAFKA-7296). */
const VERSION_WITH_LOADING = 2

export function txnOffsetCommit<W>(
  shard: Shard<W>,
  call: CallOf<'txnOffsetCommit'>,
  waiter: W,
): void {
  const { request, apiVersion } = call
  const { groupId: group, producerId, producerEpoch } = request
  // The broker has added the name to an id, but the topic may have been created again since.
  const exists = ({ name, topicId }: Topic, partition: number): boolean =>
    partition >= 0 &&
    partition < shard.topics.partitionCount(name) &&
    (apiVersion < TXN_COMMIT_VERSION_WITH_TOPIC_IDS || shard.topics.idOf(name) === topicId)
  const keys = request.topics.flatMap((topic) =>
    topic.partitions
      .map(({ partitionIndex: partition }) => ({ group, topic: topic.name, partition }))
      .filter(({ partition }) => exists(topic, partition)),
  )
  const { memberId, groupInstanceId: instanceId, generationIdOrMemberEpoch: epoch } = request
  const committer = { memberId, instanceId, epoch, apiVersion, isTransactional: true }
  const fault =
    shard.modernGroup(group)?.commitFault(shard, committer, keys) ?? classicFault(shard, call)
  const records: GroupRecord[] = []
  const topics = request.topics.map((topic) => ({
    ...identityOf(topic, apiVersion),
    partitions: topic.partitions.map(({ partitionIndex, ...committed }) => {
      const { name } = topic
      const topicId = shard.topics.idOf(name)
      const metadata = committed.committedMetadata ?? ''
      if (topicId === undefined || !exists(topic, partitionIndex)) {
        return { partitionIndex, errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION }
      }
      const errorCode = fault || valueFault(shard, committed)
      if (errorCode !== 0) return { partitionIndex, errorCode }
      const value = {
        offset: committed.committedOffset,
        leaderEpoch: committed.committedLeaderEpoch,
        metadata,
        commitTimestamp: shard.timestamp,
        expireTimestamp: -1,
        topicId,
      }
      records.push(offsetRecord({ group, topic: name, partition: partitionIndex }, value))
      return { partitionIndex, errorCode: 0 }
    }),
  }))
  if (records.length === 0) return shard.reply(waiter, { throttleTimeMs: 0, topics })
  shard.appendTransactional(records, { producerId, producerEpoch }, (writeError) => {
    const written = topics.map(({ partitions, ...identity }) => ({
      ...identity,
      partitions: partitions.map((it) => ({ ...it, errorCode: it.errorCode || writeError })),
    }))
    shard.reply(waiter, { throttleTimeMs: 0, topics: written })
  })
}

/** The response that gives every partition of the request the same error. */
export function txnOffsetCommitRefused(
  { topics }: TxnOffsetCommitRequest,
  apiVersion: number,
  refusal: number,
): TxnOffsetCommitResponseInput {
  const isUnknown =
    refusal === errorCodes.COORDINATOR_LOAD_IN_PROGRESS && apiVersion < VERSION_WITH_LOADING
  const errorCode = isUnknown ? errorCodes.COORDINATOR_NOT_AVAILABLE : refusal
  return {
    throttleTimeMs: 0,
    topics: topics.map((topic) => ({
      ...identityOf(topic, apiVersion),
      partitions: topic.partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }
}

function identityOf(
  { name, topicId }: Topic,
  apiVersion: number,
): Partial<Pick<Topic, 'name' | 'topicId'>> {
  return apiVersion < TXN_COMMIT_VERSION_WITH_TOPIC_IDS ? { name } : { topicId }
}

/** A producer need not name a member; one that does is fenced with it (KIP-447). */
function classicFault<W>(
  shard: Shard<W>,
  { request, apiVersion }: CallOf<'txnOffsetCommit'>,
): number {
  const { generationIdOrMemberEpoch: generation, memberId, groupInstanceId } = request
  const group = shard.group(request.groupId)
  if (group === undefined) {
    if (generation < 0) return 0
    // Offsets in an open transaction make it a group without members.
    if (shard.state.hasOpenTransaction(request.groupId)) return errorCodes.UNKNOWN_MEMBER_ID
    return apiVersion < TXN_COMMIT_VERSION_WITH_TOPIC_IDS
      ? errorCodes.ILLEGAL_GENERATION
      : errorCodes.GROUP_ID_NOT_FOUND
  }
  const isAnonymous = memberId === '' && groupInstanceId === null
  if (generation < 0 && (isAnonymous || group.state === 'Empty')) return 0
  const fault = memberFault(group, memberId, groupInstanceId)
  return fault || (generation === group.generation ? 0 : errorCodes.ILLEGAL_GENERATION)
}
