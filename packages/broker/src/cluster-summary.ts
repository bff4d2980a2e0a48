// Sums up what the brokers say about themselves and the cluster, for `status` and the metrics.

import type { KafkaVersion } from '@actorlog/config'
import { activeControllerOf } from '@actorlog/protocol'
import type { Cluster } from './cluster.ts'
import type { Counters } from './counters.ts'
import type { BrokerState } from './member.ts'
import type { BrokerFailure, RecentFailures } from './recent-failures.ts'
import { unenforcedWarnings } from './unenforced.ts'

/** A summary of the cluster's current state. */
export interface ClusterSummary {
  readonly clusterId: string
  /** -1: no active controller. */
  readonly controllerId: number
  readonly brokers: readonly {
    readonly id: number
    readonly host: string
    readonly port: number
    readonly state: BrokerState
    /** The number of partitions it leads. Like the other counts, it is null if no broker answers. */
    readonly leads: number | null
    readonly replicas: number | null
    /** Empty if the broker does not answer. */
    readonly counters: Counters
  }[]
  readonly topics: number | null
  readonly partitions: number | null
  readonly underReplicated: number | null
  /** Partitions without a leader, or with one that is down and that no controller can replace. */
  readonly offline: number | null
  /** Protection that the data directory asks for and does not get. */
  readonly warnings: readonly string[]
  /** The features that a new cluster has and this one does not; with its level if only a lower level is on. */
  readonly disabledFeatures: readonly string[]
  readonly failures: readonly BrokerFailure[]
  /** The release that clients see, unless it is 4.3. */
  readonly kafkaVersion?: KafkaVersion
}

/** Asks every broker that is up. */
export async function summaryOf(
  cluster: Cluster,
  failures: RecentFailures,
  kafkaVersion: KafkaVersion | undefined,
): Promise<ClusterSummary> {
  const [statuses, counters] = await Promise.all([
    cluster.statuses({ withoutReplicas: true }),
    cluster.counters(),
  ])
  // The broker with the highest metadata offset has the latest view.
  const newest = statuses.reduce<(typeof statuses)[number] | undefined>(
    (best, next) => (best === undefined || next.metadataOffset > best.metadataOffset ? next : best),
    undefined,
  )
  const brokers = cluster.brokers.map((broker) => {
    const own = statuses.find(({ brokerId }) => brokerId === broker.id)
    const leads = newest ? (newest.leads[broker.id] ?? 0) : null
    const replicas = own?.replicaCount ?? (newest ? (newest.assigned[broker.id] ?? 0) : null)
    return { ...broker, leads, replicas, counters: counters.get(broker.id) ?? {} }
  })
  const isDown = ({ state }: { readonly state: BrokerState }): boolean =>
    state !== 'running' && state !== 'starting'
  const down = [...brokers, ...cluster.controllers].filter(isDown)
  const controllerId = activeControllerOf([
    ...statuses.map(({ brokerId: nodeId, controllerId, metadataOffset }) => ({
      nodeId,
      controllerId,
      metadataOffset,
    })),
    ...down.map(({ id }) => ({ nodeId: id, controllerId: -1, metadataOffset: -1 })),
  ])
  const stranded = brokers.filter((it) => controllerId < 0 && isDown(it))
  return {
    clusterId: cluster.clusterId,
    controllerId,
    // Their partitions count as offline, although the metadata still names them as leaders.
    brokers: brokers.map((it) => (newest && stranded.includes(it) ? { ...it, leads: 0 } : it)),
    topics: newest?.topics ?? null,
    partitions: newest?.partitions ?? null,
    underReplicated: newest?.underReplicated ?? null,
    offline: newest ? stranded.reduce((sum, it) => sum + (it.leads ?? 0), newest.offline) : null,
    warnings: unenforcedWarnings(statuses, cluster.listeners),
    failures: failures.list(Date.now()),
    // Kafka 3.9 has none of the features that a directory may lack.
    disabledFeatures: kafkaVersion === '3.9' ? [] : (newest?.disabledFeatures ?? []),
    ...((kafkaVersion === '3.9' || kafkaVersion === '4.4') && { kafkaVersion }),
  }
}
