// What simulated clients do to topics.
import { ZERO_UUID } from '@actorlog/bytes'
import {
  createPartitionsApi,
  createTopicsApi,
  deleteRecordsApi,
  deleteTopicsApi,
  listOffsetsApi,
  metadataApi,
} from '@actorlog/protocol/client'
import { range } from './account.ts'
import type { Caller, Place } from './caller.ts'

export const PARTITIONS = 2
const timeoutMs = 30_000
/** A broker may learn of a change only after the response. */
const SPREAD_MS = 600

/** Without `config`, the topic is auto-created. */
export async function createTopic(
  caller: Caller,
  topic: string,
  isAgain: boolean,
  config?: Record<string, string>,
): Promise<Place[]> {
  const { account, now, sleep } = caller.setting
  const from = now()
  const isAutoCreated = config === undefined
  if (config !== undefined) {
    const configs = Object.entries(config).map(([name, value]) => ({ name, value }))
    const topics = [
      { name: topic, numPartitions: -1, replicationFactor: -1, assignments: [], configs },
    ]
    for (const validateOnly of [true, false])
      await caller.call('any', createTopicsApi, caller.setting.pick([4, 7]), {
        topics,
        timeoutMs,
        validateOnly,
      })
  }
  const request = { topics: [{ name: topic }], allowAutoTopicCreation: isAutoCreated }
  const { response, to } = await caller.call('any', metadataApi, 12, request)
  const topicId = response.topics[0]?.topicId ?? ''
  const { client } = caller
  account.must(
    { from, to },
    {
      kind: 'topic-created',
      client,
      topic,
      topicId,
      partitionCount: PARTITIONS,
      isAutoCreated,
      isAgain,
    },
  )
  await sleep(caller.setting.pick([0, SPREAD_MS]))
  return range(0, PARTITIONS - 1).map((partition) => ({ topic, topicId, partition }))
}

export async function deleteTopic(caller: Caller, { topic, topicId }: Place): Promise<void> {
  const { account, now, sleep, pick } = caller.setting
  const topics = pick([true, false])
    ? [{ name: topic, topicId: ZERO_UUID }]
    : [{ name: null, topicId }]
  const { from } = await caller.call('any', deleteTopicsApi, 6, { topics, timeoutMs })
  await sleep(SPREAD_MS)
  account.must(
    { from, to: now() },
    { kind: 'topic-deleted', client: caller.client, topic, topicId },
  )
}

export async function addPartition(caller: Caller, { topic }: Place): Promise<void> {
  const topics = [{ name: topic, count: PARTITIONS + 1, assignments: null }]
  const { from, to } = await caller.call('any', createPartitionsApi, 2, {
    topics,
    timeoutMs,
    validateOnly: false,
  })
  caller.setting.account.must(
    { from, to: to + SPREAD_MS },
    { kind: 'partitions-added', client: caller.client, topic, partitionCount: PARTITIONS + 1 },
  )
}

export async function offsetAt(
  caller: Caller,
  place: Place,
  edge: 'start' | 'end',
): Promise<number> {
  const partitions = [{ partitionIndex: place.partition, timestamp: edge === 'end' ? -1 : -2 }]
  const answer = await caller.call(place, listOffsetsApi, 5, {
    replicaId: -1,
    topics: [{ name: place.topic, partitions }],
  })
  const offset = Number(answer.response.topics[0]?.partitions[0]?.offset)
  const lookup = { kind: 'looked-up', client: caller.client, query: edge }
  caller.setting.account.may(answer, { ...lookup, ...place, offset })
  return offset
}

export async function deleteRecords(caller: Caller, place: Place): Promise<void> {
  const { account, pick } = caller.setting
  const start = await offsetAt(caller, place, 'start')
  const offset = pick(range(start, await offsetAt(caller, place, 'end')))
  const topics = [{ name: place.topic, partitions: [{ partitionIndex: place.partition, offset }] }]
  const answer = await caller.call(place, deleteRecordsApi, 1, { topics, timeoutMs })
  for (const it of range(start, offset - 1))
    account.must(answer, {
      kind: 'records-deleted',
      client: caller.client,
      ...place,
      offset: it,
      cause: 'request',
      isEarly: false,
    })
}
