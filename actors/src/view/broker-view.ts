// What every actor of one broker may read: the cluster's image, this broker's settings and its other actors. Each
// thread of the broker has its own, which only that thread's root changes.

import type { Uuid } from '@actorlog/bytes'
import type { BrokerSettings, KafkaVersion, Timing, TopicConfig } from '@actorlog/config'
import type { MetadataImage } from '@actorlog/metadata'
import { type ActorRef, ThreadLocal } from '@actorlog/runtime'
import type { BrokerReport } from '../protocols/client-events.ts'
import type { CoordinatedTopic, CoordinatorProtocols } from '../protocols/coordinators.ts'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import type { HostProtocol } from '../protocols/host-protocol.ts'
import type { PartitionProtocol } from '../protocols/partition-protocol.ts'
import type { Rooms } from '../protocols/rooms.ts'
import type { BrokerAccess } from './broker-access.ts'
import type { BrokerThread } from './placement.ts'

/** Read by handlers and rooms. It may change between two messages, never during one. */
export interface BrokerView {
  readonly brokerId: number
  /** Of this incarnation; -1 until the controller has registered it. */
  readonly brokerEpoch: number
  readonly clusterId: string
  /** The newest committed metadata this broker knows. */
  readonly image: MetadataImage
  readonly settings: BrokerSettings
  readonly timing: Timing
  /** The release that clients see. Brokers speak the newest to each other, and store its formats. */
  readonly kafkaVersion: KafkaVersion
  /** The listener that clients connect to. */
  readonly listenerName: string
  readonly rooms: Rooms
  /** The authorizer and the quotas that follow from the image. */
  readonly access: BrokerAccess
  /** True once a shutdown was requested: coordinators then answer COORDINATOR_NOT_AVAILABLE. */
  readonly isStopping: boolean
  /** Monotonic and wall-clock time of this turn. */
  readonly now: number
  readonly timestamp: number
  /** A fresh random number in [0, 1). */
  draw(): number
  /** The effective settings of a topic: its overrides on top of the broker's; cached. */
  topicConfig(topicName: string): TopicConfig
  /** This broker's replica of a partition, on any of its threads. */
  partition(topicId: Uuid, index: number): ActorRef<PartitionProtocol> | undefined
  /** The paths of this broker's data directories. */
  readonly dataFolders: readonly string[]
  /** The thread that this view belongs to. */
  readonly thread: BrokerThread
  /** The root actor of each of the broker's threads, by index. */
  readonly hosts: readonly ActorRef<HostProtocol>[]
  /** The coordinator of a partition of an internal topic, if this broker leads it. */
  coordinator<Topic extends CoordinatedTopic>(
    topic: Topic,
    index: number,
  ): ActorRef<CoordinatorProtocols[Topic]> | undefined
  /** When other brokers began to go down, until they are back. The image may still list them as leaders. */
  readonly failedAt: ReadonlyMap<number, number>
  /** When this broker learned that an internal topic was created. Other brokers may learn of it later. */
  readonly createdAt: ReadonlyMap<string, number>
  /** Adds an event to the history, if the broker's owner keeps one. */
  readonly report?: ((event: BrokerReport) => void) | undefined
  /** Where another broker takes requests; undefined while it is down. */
  gate(brokerId: number): ActorRef<GateProtocol> | undefined
}

/** Where a broker, also this one, takes the requests in `handledApiKeys`; undefined while it is down. */
export function brokerApiOf(
  view: Pick<BrokerView, 'brokerId' | 'rooms' | 'gate'>,
  brokerId: number,
): ActorRef<GateProtocol> | undefined {
  return brokerId === view.brokerId ? view.rooms.brokerApi : view.gate(brokerId)
}

/** The view of the thread that an actor lives on. */
export const threadView: ThreadLocal<BrokerView> = new ThreadLocal('view of the broker')

/** Kafka's topic of groups and offsets. */
export const OFFSETS_TOPIC = '__consumer_offsets'
/** Kafka's topic of transactional ids. */
export const TRANSACTIONS_TOPIC = '__transaction_state'
/** Topics that clients read but may not write. */
export const INTERNAL_TOPICS: ReadonlySet<string> = new Set([
  OFFSETS_TOPIC,
  TRANSACTIONS_TOPIC,
  '__share_group_state',
])
