// The options of a cluster, and the defaults for a first cluster on one machine.

import type { ListenerOptions } from '@actorlog/access'
import {
  type KafkaVersion,
  kafkaVersionProperties,
  type Timing,
  timingProperties,
} from '@actorlog/config'
import type { NameRules } from '@actorlog/io-interfaces'
import type { HistoryOptions } from './history/recorder.ts'
import type { Home } from './homes.ts'
import type { StoredMembership } from './membership/membership-file.ts'

/** Options for starting a cluster. */
export interface ClusterOptions {
  readonly brokers: number
  /** The number of dedicated controller nodes; 0 or left out: every broker is also a controller. */
  readonly controllers?: number
  /** The threads that each broker spreads its partitions over; left out: `ACTORLOG_THREADS_PER_BROKER`, or 1. */
  readonly threadsPerBroker?: number | undefined
  readonly host: string
  /** One port per broker; 0 chooses a free one. */
  readonly ports: readonly number[]
  /** With the first broker's ports; the first listener has `ports`. Left out: one PLAINTEXT listener on `host`. */
  readonly listeners?: readonly ListenerOptions[] | undefined
  /** The distance between the ports of two brokers; left out: 1. */
  readonly portStep?: number | undefined
  /** Ports that brokers had before and must have again, by id; they take precedence. */
  readonly portsById?: Readonly<Record<number, number>> | undefined
  /** The folder that holds each broker's data folder; undefined keeps everything in memory. */
  readonly folder: string | undefined
  /** The id of a new cluster; left out: a random id. */
  readonly clusterId?: string | undefined
  /** The brokers' data directories; left out: new folders named after their ids. */
  readonly homes?: readonly Home[]
  /** What adding and removing brokers has changed so far. */
  readonly membership?: StoredMembership
  /** What the disks of `homes` do to names; left out: they keep every name. */
  readonly diskNames?: NameRules | undefined
  /** Folders on other disks, for replicas only. */
  readonly moreFolders?: readonly string[]
  /** The brokers get them in turn, by id; left out: none. */
  readonly racks?: readonly string[]
  /** The history of the clients begins with the cluster. */
  readonly history?: HistoryOptions
  /** Left out: 'default'. */
  readonly timing?: Timing | undefined
  /** Left out: '4.3', or '4.4' for directories at the feature levels of that release. */
  readonly kafkaVersion?: KafkaVersion | undefined
  /** Kafka's broker settings, under Kafka's names. */
  readonly properties: Readonly<Record<string, string>>
}

/**
 * Kafka's defaults suit a large cluster. These let a cluster on one machine replicate what it can, and spare its first
 * consumer a delay. The settings of the timing override them, and `properties` override everything.
 */
export function effectiveProperties(
  options: Pick<ClusterOptions, 'brokers' | 'properties' | 'timing' | 'kafkaVersion'>,
): [string, string][] {
  const replicas = String(Math.min(3, options.brokers))
  const minInsync = String(Math.min(2, options.brokers))
  const defaults: Record<string, string> = {
    'default.replication.factor': replicas,
    'min.insync.replicas': minInsync,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
    'transaction.state.log.min.isr': minInsync,
    'share.coordinator.state.topic.replication.factor': replicas,
    'share.coordinator.state.topic.min.isr': minInsync,
    'group.initial.rebalance.delay.ms': '0',
    ...kafkaVersionProperties(options.kafkaVersion),
  }
  const ofTiming = timingProperties(options.timing ?? 'default', options.properties)
  return Object.entries({ ...defaults, ...ofTiming, ...options.properties })
}

/** Kafka's settings for syncing every write on its own, or those of a short interval together. */
export function syncProperties({
  fsync,
  properties,
}: { readonly fsync: 'os' | 'group' | 'always' } & Pick<ClusterOptions, 'properties'>): Readonly<
  Record<string, string>
> {
  if (fsync === 'always') return { 'log.flush.interval.messages': '1', ...properties }
  return fsync === 'group' ? { 'log.flush.interval.ms': '0', ...properties } : properties
}
