// Admin calls for share groups: their members, start offsets and lag.

import { errorCodes } from '@actorlog/protocol'
import { shareGroupDescribeApi } from '@actorlog/protocol/client/77-share-group-describe'
import { describeShareGroupOffsetsApi } from '@actorlog/protocol/client/90-describe-share-group-offsets'
import { alterShareGroupOffsetsApi } from '@actorlog/protocol/client/91-alter-share-group-offsets'
import { deleteShareGroupOffsetsApi } from '@actorlog/protocol/client/92-delete-share-group-offsets'
import type { TopicPartition } from '../consumer/consumer.ts'
import { ActorlogError } from '../errors.ts'
import { groupBy } from '../group-by.ts'
import { expectNone } from '../wire/refused.ts'
import type { GroupDescription, GroupPosition } from './admin.ts'
import type { Calls } from './calls.ts'

/** A share group's progress in one partition; -1 for what is not known. */
export interface ShareGroupOffset extends TopicPartition {
  readonly startOffset: number
  readonly lag: number
}

/** Describes a share group without its offsets; undefined if it is not one. */
export async function asShareGroup(
  calls: Calls,
  group: string,
): Promise<
  Pick<GroupDescription, 'type' | 'state' | 'protocolType' | 'protocol' | 'members'> | undefined
> {
  try {
    const request = () => ({ groupIds: [group], includeAuthorizedOperations: false })
    const { groups } = await calls.coordinator(group, shareGroupDescribeApi, request, {
      codeOf: (response) => response.groups[0]?.errorCode ?? 0,
    })
    const [found] = groups
    if (found === undefined) return undefined
    expectNone(found.errorCode, { group }, found.errorMessage)
    const members = found.members.map(({ memberId, clientId, clientHost, assignment }) => ({
      memberId,
      groupInstanceId: null,
      clientId,
      clientHost,
      assignment: assignment.topicPartitions.flatMap(({ topicName, partitions }) =>
        partitions.map((partition) => ({ topic: topicName, partition })),
      ),
    }))
    return {
      type: 'share',
      state: found.groupState,
      protocolType: 'share',
      protocol: found.assignorName,
      members,
    }
  } catch (error) {
    const errno = error instanceof ActorlogError ? error.errno : undefined
    if (errno === errorCodes.GROUP_ID_NOT_FOUND || errno === errorCodes.UNSUPPORTED_VERSION)
      return undefined
    throw error
  }
}

/** The offsets of all partitions that the group has state for. */
export async function shareGroupOffsets(calls: Calls, group: string): Promise<ShareGroupOffset[]> {
  const request = () => ({ groups: [{ groupId: group, topics: null }] })
  const { groups } = await calls.coordinator(group, describeShareGroupOffsetsApi, request, {
    codeOf: (response) => response.groups[0]?.errorCode ?? 0,
  })
  return groups.flatMap(({ errorCode, errorMessage, topics }) => {
    expectNone(errorCode, { group }, errorMessage)
    return topics.flatMap(({ topicName: topic, partitions }) =>
      partitions.map(({ partitionIndex: partition, errorCode, startOffset, lag }) => {
        return {
          topic,
          partition,
          startOffset: errorCode === errorCodes.NONE ? startOffset : -1,
          lag,
        }
      }),
    )
  })
}

/** Sets start offsets, and forgets the deliveries in those partitions. */
export async function alterShareGroupOffsets(
  calls: Calls,
  group: string,
  offsets: readonly GroupPosition[],
): Promise<void> {
  const negative = offsets.find(({ offset }) => !(offset >= 0))
  if (negative !== undefined)
    throw new ActorlogError('INVALID_ARGUMENT', `invalid offset ${negative.offset}`)
  await calls.find(offsets)
  const topics = Array.from(
    groupBy(offsets, (it) => it.topic),
    ([topicName, its]) => ({
      topicName,
      partitions: its.map((it) => ({
        partitionIndex: it.partition,
        startOffset: Number(it.offset),
      })),
    }),
  )
  const response = await calls.coordinator(
    group,
    alterShareGroupOffsetsApi,
    () => ({ groupId: group, topics }),
    {
      codeOf: ({ errorCode }) => errorCode,
    },
  )
  expectNone(response.errorCode, { group }, response.errorMessage)
  for (const { topicName: topic, partitions } of response.responses) {
    for (const it of partitions)
      expectNone(it.errorCode, { topic, partition: it.partitionIndex }, it.errorMessage)
  }
}

/** Forgets everything about these topics, so that share.auto.offset.reset applies again. */
export async function deleteShareGroupOffsets(
  calls: Calls,
  group: string,
  topics: readonly string[],
): Promise<void> {
  const request = () => ({ groupId: group, topics: topics.map((topicName) => ({ topicName })) })
  const response = await calls.coordinator(group, deleteShareGroupOffsetsApi, request, {
    codeOf: ({ errorCode }) => errorCode,
  })
  expectNone(response.errorCode, { group }, response.errorMessage)
  for (const it of response.responses)
    expectNone(it.errorCode, { topic: it.topicName }, it.errorMessage)
}
