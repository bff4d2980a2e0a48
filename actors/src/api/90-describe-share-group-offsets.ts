// DescribeShareGroupOffsets: where share groups stand. Version notes: v1 the lag (KIP-1226).
//
//   the group's shard: which partitions ─▶ share coordinators: start offsets ─▶ leaders: end offsets

import { type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { topicByName } from '@actorlog/metadata'
import { errorCodes } from '@actorlog/protocol'
import type { ListOffsetsResponse } from '@actorlog/protocol/client'
import {
  type DescribeShareGroupOffsetsRequestGroup,
  type DescribeShareGroupOffsetsResponseInput,
  type DescribeShareGroupOffsetsResponsePartitionInput,
  describeShareGroupOffsetsApi,
} from '@actorlog/protocol/client'
import {
  isUnavailable,
  type StateCall,
  type StateResult,
  stateResult,
} from '@actorlog/share-groups'
import { gateAnswer, gateRequest } from '../protocols/gate-request.ts'
import { PERSIST_ASK_MS } from '../protocols/share-protocols.ts'
import { type BrokerView, brokerApiOf } from '../view/broker-view.ts'
import { type ApiHandler, askAll, handler, type Outcome, roomAsk } from './api.ts'
import { byShard, shardAsk } from './group-shards.ts'
import { limitRepeats } from './repeats.ts'
import { type RequestError, shareFeatureError } from './share-groups.ts'

const LATEST_TIMESTAMP = -1
const LEADER_TIMEOUT_MS = 5_000
const NO_STATE: StateResult = { ...stateResult(errorCodes.NONE), startOffset: -1 }

type Response = DescribeShareGroupOffsetsResponseInput

/** One group of the request, with the partitions to describe. */
interface Group extends RequestError {
  readonly groupId: string
  readonly topics: readonly {
    readonly topicName: string
    readonly topicId: Uuid
    readonly partitions: readonly { readonly partitionIndex: number }[]
  }[]
}

export const describeShareGroupOffsetsHandler: ApiHandler = handler({
  api: describeShareGroupOffsetsApi,
  scatter(request, view, caller) {
    const error = shareFeatureError(view)
    if (error !== undefined) {
      const groups = request.groups.map(({ groupId }) => ({ groupId, topics: [], ...error }))
      return { answer: { throttleTimeMs: 0, groups } }
    }
    const asked = limitRepeats(request.groups, ({ groupId }) => groupId)
    const whole = asked.filter(({ topics }) => topics === null)
    const { shards, errorOf } = byShard(view, whole, ({ groupId }) => groupId)
    const asks = shards.map(({ shard, items }) =>
      shardAsk(shard, 'describeShareGroupOffsets', { groups: items }, caller),
    )
    return askAll(asks, (replies) => {
      const found = new Map(
        replies.flatMap((reply) => reply?.response.groups ?? []).map((it) => [it.groupId, it]),
      )
      const groups = asked.map((group): Group => {
        const { groupId } = group
        if (group.topics !== null) return namedPartitions(group, view)
        const {
          topics = [],
          errorCode = errorOf.get(groupId) ?? errorCodes.COORDINATOR_NOT_AVAILABLE,
        } = found.get(groupId) ?? {}
        return { groupId, topics, errorCode }
      })
      return withStartOffsets(groups, view)
    })
  },
})

function namedPartitions(
  { groupId, topics }: DescribeShareGroupOffsetsRequestGroup,
  view: BrokerView,
): Group {
  const named = (topics ?? []).map(({ topicName, partitions }) => ({
    topicName,
    topicId: topicByName(view.image, topicName)?.id ?? ZERO_UUID,
    partitions: partitions.map((partitionIndex) => ({ partitionIndex })),
  }))
  return { groupId, topics: named, errorCode: errorCodes.NONE }
}

function withStartOffsets(groups: readonly Group[], view: BrokerView): Outcome<Response> {
  const calls = new Map<object, StateCall>()
  for (const { groupId, topics } of groups) {
    for (const { topicId, partitions } of topics) {
      for (const it of partitions) {
        const exists = view.image.topics.get(topicId)?.partitions[it.partitionIndex] !== undefined
        if (exists)
          calls.set(it, { api: 'summary', groupId, topicId, partition: it.partitionIndex })
      }
    }
  }
  const ask = roomAsk(
    view.rooms.sharePersister,
    { type: 'persist', calls: [...calls.values()] },
    PERSIST_ASK_MS,
  )
  return askAll(calls.size === 0 ? [] : [ask], ([reply]) => {
    const lost = stateResult(errorCodes.COORDINATOR_NOT_AVAILABLE)
    const states = new Map(Array.from(calls.keys(), (it, at) => [it, reply?.results[at] ?? lost]))
    const started = [...calls]
      .filter(([it]) => hasLag(states.get(it) ?? NO_STATE))
      .map(([, call]) => call)
    return askEndOffsets(started, view, (ends) => ({
      throttleTimeMs: 0,
      groups: groups.map((group) => ({
        ...group,
        topics: group.topics.map((topic) => ({
          ...topic,
          partitions: topic.partitions.map((it) => {
            const end = ends.get(`${topic.topicName}:${it.partitionIndex}`)
            return described(it.partitionIndex, states.get(it) ?? NO_STATE, end)
          }),
        })),
      })),
    }))
  })
}

interface EndOffset {
  readonly errorCode: number
  readonly offset: number
}

/** Asks each leader once; `respond` gets the ends by `topic:partition`. */
function askEndOffsets(
  partitions: readonly StateCall[],
  view: BrokerView,
  respond: (ends: ReadonlyMap<string, EndOffset>) => Response,
): Outcome<Response> {
  const byLeader = new Map<number, Map<string, Set<number>>>()
  for (const { topicId, partition } of partitions) {
    const topic = view.image.topics.get(topicId)
    const leader = topic?.partitions[partition]?.leader
    if (topic === undefined || leader === undefined) continue
    const topics = byLeader.get(leader) ?? new Map<string, Set<number>>()
    byLeader.set(
      leader,
      topics.set(topic.name, (topics.get(topic.name) ?? new Set<number>()).add(partition)),
    )
  }
  const asks = [...byLeader].flatMap(([leader, byName]) => {
    const topics = Array.from(byName, ([name, indexes]) => ({
      name,
      partitions: Array.from(indexes, (partitionIndex) => ({
        partitionIndex,
        timestamp: LATEST_TIMESTAMP,
      })),
    }))
    const broker = brokerApiOf(view, leader)
    const request = gateRequest('listOffsets', view.brokerId, {
      replicaId: -1,
      isolationLevel: 0,
      topics,
    })
    return broker === undefined ? [] : [roomAsk(broker, request, LEADER_TIMEOUT_MS)]
  })
  return askAll(asks, (replies) => {
    const ends = new Map<string, EndOffset>()
    for (const reply of replies) {
      if (reply?.errorCode !== errorCodes.NONE) continue
      for (const { name, partitions } of (
        gateAnswer('listOffsets', reply.parts) as ListOffsetsResponse
      ).topics) {
        for (const it of partitions) ends.set(`${name}:${it.partitionIndex}`, it)
      }
    }
    return { answer: respond(ends) }
  })
}

function hasLag({ errorCode, startOffset, deliveryCompleteCount }: StateResult): boolean {
  return errorCode === errorCodes.NONE && startOffset !== -1 && deliveryCompleteCount !== -1
}

function described(
  partitionIndex: number,
  state: StateResult,
  end: EndOffset | undefined,
): DescribeShareGroupOffsetsResponsePartitionInput {
  const { startOffset, leaderEpoch, deliveryCompleteCount } = state
  const unknown = {
    partitionIndex,
    startOffset: -1,
    leaderEpoch: 0,
    lag: -1,
    errorCode: errorCodes.NONE,
  }
  // Kafka reports no error here, which would make an unreachable state look like none.
  if (isUnavailable(state)) return { ...unknown, errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE }
  if (state.errorCode !== errorCodes.NONE) return unknown
  const known = { ...unknown, startOffset, leaderEpoch }
  if (!hasLag(state)) return known
  if (end?.errorCode !== errorCodes.NONE)
    return { ...known, errorCode: end?.errorCode ?? errorCodes.LEADER_NOT_AVAILABLE }
  return { ...known, lag: Math.max(0, end.offset - startOffset - deliveryCompleteCount) }
}
