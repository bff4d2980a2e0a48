// Where an epoch ends in the current leader's log: anything read beyond that offset was never committed.

import { offsetForLeaderEpochApi } from '@actorlog/protocol/client'
import type { BrokerLink } from '../wire/broker-link.ts'
import { placeOf } from './assigned.ts'
import type { TopicPartition } from './consumer.ts'

/** The epoch whose end is sought, and that of the leader which is asked. */
export interface EpochQuery extends TopicPartition {
  readonly leaderEpoch: number
  readonly currentLeaderEpoch: number
}

/** `endOffset` is -1 if the leader does not know the epoch. */
export interface EpochEnd {
  readonly errorCode: number
  readonly endOffset: number
}

/** Asks one leader; the answers are by partition. */
export async function endsOfEpochs(
  link: BrokerLink,
  queries: readonly EpochQuery[],
): Promise<Map<string, EpochEnd>> {
  const answer = await link.call(offsetForLeaderEpochApi, (version) => ({
    ...(version >= 3 ? { replicaId: -1 } : {}),
    topics: [...Map.groupBy(queries, ({ topic }) => topic)].map(([topic, its]) => ({
      topic,
      partitions: its.map(({ partition, currentLeaderEpoch, leaderEpoch }) => {
        return { partition, currentLeaderEpoch, leaderEpoch }
      }),
    })),
  }))
  return new Map(
    answer.topics.flatMap(({ topic, partitions }) =>
      partitions.map((end) => [placeOf({ topic, partition: end.partition }), end] as const),
    ),
  )
}
