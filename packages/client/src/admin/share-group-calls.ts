// Admin calls that change the start offsets of share groups.

import { alterShareGroupOffsetsApi, deleteShareGroupOffsetsApi } from '@actorlog/protocol/client'
import { ActorlogError } from '../errors.ts'
import { expectNone } from '../wire/refused.ts'
import type { GroupPosition } from './admin.ts'
import type { Calls } from './calls.ts'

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
    Map.groupBy(offsets, (it) => it.topic),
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
