// Sums up any Kafka cluster from its metadata, as a cluster of our own does from its brokers.

import type { Admin, CallOptions } from '@actorlog/client'
import type { BrokerView, Overview } from '@actorlog/console'
import { allTopics } from '@actorlog/operations/topics'

/** The overview without what is measured. */
export type Summary = Omit<Overview, 'name' | 'hasRates' | 'brokers' | 'throughput'> & {
  readonly brokers: readonly Omit<BrokerView, 'recordsPerSecond'>[]
}

/** Metadata lists only the brokers that run. */
export async function externalSummary(admin: Admin, call: CallOptions): Promise<Summary> {
  const { controllerId, brokers } = await admin.describeCluster(call)
  const topics = await allTopics(admin, call)
  const partitions = topics.flatMap((it) => it.partitions)
  return {
    controllerId,
    brokers: brokers.map(({ id, host, port }) => ({
      ...{ id, host, port, state: 'running' },
      leads: partitions.filter(({ leader }) => leader === id).length,
      replicas: partitions.filter(({ replicas }) => replicas.includes(id)).length,
    })),
    topics: topics.length,
    partitions: partitions.length,
    underReplicated: partitions.filter((it) => it.isr.length < it.replicas.length).length,
    offline: partitions.filter(({ leader }) => leader < 0).length,
  }
}
