// Builds one Fetch request for one broker from positions, and matches its answer to them. Topics are identified by
// name up to version 12, by id from 13 on.

import type { Uuid } from '@actorlog/bytes'
import type {
  FetchRequestInput,
  FetchResponse,
  FetchResponsePartitionData,
} from '@actorlog/protocol/client'
import type { ClusterView } from '../wire/cluster-view.ts'
import { placeOf } from './assigned.ts'
import type { PartitionFlow } from './partition-flow.ts'

const firstVersionWithIds = 13
/** The last version with topic names, for clusters without topic ids. */
export const lastVersionWithNames = 12
/** Of a request that neither has a session nor opens one. */
export const noSession: Omit<FetchContent, 'asked'> = {
  sessionId: 0,
  sessionEpoch: -1,
  forgotten: [],
}

/** Limits of a fetch: its size, and how long a broker may hold it. */
export interface FetchOptions {
  readonly maxWaitMs: number
  readonly minBytes: number
  readonly maxBytes: number
  readonly partitionBytes: number
  readonly isolation: 'read_committed' | 'read_uncommitted'
}

/** A requested position; its answer counts only if the flow has not moved since. */
export interface Asked {
  readonly flow: PartitionFlow
  readonly round: number
  readonly offset: number
  /** As the view had them. */
  readonly topicId: Uuid
  readonly leaderEpoch: number
}

/** The positions that a request names, and those that its session is to drop. */
export interface FetchContent {
  readonly sessionId: number
  readonly sessionEpoch: number
  readonly asked: readonly Asked[]
  readonly forgotten: readonly Asked[]
}

/** The Fetch request with this content. */
export function fetchRequest(
  { sessionId, sessionEpoch, asked, forgotten }: FetchContent,
  options: FetchOptions & { readonly version: number },
): FetchRequestInput {
  const { version } = options
  const byTopic = <Item>(all: readonly Asked[], itemOf: (each: Asked) => Item) =>
    [...Map.groupBy(all, (each) => each.flow.topic)].map(([topic, its]) => ({
      ...(version < firstVersionWithIds ? { topic } : { topicId: (its[0] as Asked).topicId }),
      partitions: its.map(itemOf),
    }))
  const forgottenTopicsData = byTopic(forgotten, ({ flow }) => flow.partition)
  return {
    maxWaitMs: options.maxWaitMs,
    minBytes: options.minBytes,
    maxBytes: options.maxBytes,
    isolationLevel: options.isolation === 'read_committed' ? 1 : 0,
    ...(version >= 7 ? { sessionId, sessionEpoch, forgottenTopicsData } : {}),
    topics: byTopic(asked, ({ flow, offset, leaderEpoch }) => ({
      partition: flow.partition,
      ...(version >= 9 ? { currentLeaderEpoch: leaderEpoch } : {}),
      fetchOffset: offset,
      partitionMaxBytes: options.partitionBytes,
    })),
  }
}

/**
 * The answers by position, with the topic's id if there is one. Skips partitions that were not requested, and stale
 * answers.
 */
export function* answersOf(
  byPlace: ReadonlyMap<string, Asked>,
  answer: FetchResponse,
  view: ClusterView,
): Generator<[Asked, FetchResponsePartitionData, Uuid]> {
  for (const topic of answer.responses) {
    const name = topic.topic === '' ? view.nameOf(topic.topicId) : topic.topic
    if (name === undefined) continue
    for (const data of topic.partitions) {
      const place = byPlace.get(placeOf({ topic: name, partition: data.partitionIndex }))
      if (place === undefined) continue
      const { flow, round, offset } = place
      // The previous leader may answer after the new one has been asked.
      if (round === flow.round && offset === flow.fetchOffset) yield [place, data, topic.topicId]
    }
  }
}

/** The bytes of the records for these positions. A shared response has others too. */
export function recordBytesOf(...args: Parameters<typeof answersOf>): number {
  let bytes = 0
  for (const [, { records }] of answersOf(...args)) bytes += records?.length ?? 0
  return bytes
}

/**
 * The positions that a session's response leaves out: the broker accepts them, and has no news of them. This goes by
 * topic id, as the view may no longer know the name of an id that the broker refuses.
 */
export function acceptedInSilence(asked: readonly Asked[], { responses }: FetchResponse): Asked[] {
  const named = new Set(
    responses.flatMap(({ topicId, partitions }) =>
      partitions.map(({ partitionIndex }) => `${topicId}/${partitionIndex}`),
    ),
  )
  const isLeftOut = ({ flow, topicId }: Asked): boolean =>
    !named.has(`${topicId}/${flow.partition}`)
  return asked.filter(isLeftOut)
}
