// All that one scrape has read of a cluster, before it is given the names of any exporter.

import type { BrokerMeasures, ClusterSummary, Measures } from '@actorlog/broker'
import type { GroupDescription } from '@actorlog/client'
import type { EntityKindDescription } from '@actorlog/stateful-system'

type Measured<Name extends keyof Measures> = NonNullable<Awaited<ReturnType<Measures[Name]>>>
type Replica = BrokerMeasures['replicas'][number]

/** A topic, with the log of each partition's leader. */
export type TopicReading = Measured<'topics'>[number] & {
  /** By partition; empty where no leader has answered. */
  readonly logs: readonly (Replica | undefined)[]
}

/** A cluster at the time of a scrape. Brokers that are down are only in `status`. */
export interface Reading {
  readonly at: number
  readonly status: ClusterSummary
  readonly brokers: readonly BrokerMeasures[]
  readonly voters: Measured<'voters'>
  readonly threads: Measured<'threads'>
  readonly topics: readonly TopicReading[]
  readonly groups: readonly GroupDescription[]
  readonly entityKinds: readonly EntityKindDescription[]
  readonly areAllGroups: boolean
  /** Nothing is missing of the topics, offsets, groups and entities. */
  readonly isComplete: boolean
}

/** Adds to each partition the log that its leader has reported. */
export function withLogs(
  topics: Measured<'topics'>,
  brokers: readonly BrokerMeasures[],
): TopicReading[] {
  const byName = new Map(
    topics.map((topic) => [topic.name, { ...topic, logs: [] as (Replica | undefined)[] }]),
  )
  for (const { brokerId, replicas } of brokers) {
    for (const replica of replicas) {
      const topic = byName.get(replica.topic)
      if (topic?.partitions[replica.partition]?.leader === brokerId)
        topic.logs[replica.partition] = replica
    }
  }
  return [...byName.values()]
}
