// What every actor of one broker may read: the cluster's image, this broker's settings and its other actors. Each
// thread of the broker has its own, which only that thread's root changes.

import type { Uuid } from '@actorlog/bytes'
import type { BrokerSettings, TopicConfig } from '@actorlog/config'
import type { MetadataImage } from '@actorlog/metadata'
import { type ActorRef, ThreadLocal } from '@actorlog/runtime'
import type { ControllerProtocol } from '../protocols/controller-protocol.ts'
import type { CoordinatedTopic, CoordinatorProtocols } from '../protocols/coordinators.ts'
import type { FetchProtocol } from '../protocols/fetch-protocol.ts'
import type { GateProtocol } from '../protocols/gate.protocol.ts'
import type { PartitionProtocol } from '../protocols/partition-protocol.ts'
import type { ProducerIdsProtocol } from '../protocols/producer-ids-protocol.ts'
import type { ShareFetchProtocol, SharePersisterProtocol } from '../protocols/share-protocols.ts'

/** The rooms that exist once per broker. */
export interface Rooms {
  readonly brokerApi: ActorRef<GateProtocol>
  readonly controller: ActorRef<ControllerProtocol>
  readonly fetch: ActorRef<FetchProtocol>
  readonly producerIds: ActorRef<ProducerIdsProtocol>
  readonly shareFetch: ActorRef<ShareFetchProtocol>
  readonly sharePersister: ActorRef<SharePersisterProtocol>
}

/** A replica's log as one directory keeps it. */
export interface KeptLog {
  readonly topic: string
  readonly partition: number
  readonly sizeBytes: number
  /** How far its end lags behind the high watermark; for a copy in progress, behind the original. */
  readonly lag: number
  /** Being copied here from another directory of this broker. */
  readonly isFuture: boolean
}

/** A data directory of this broker; sizes are -1 where the disk does not report them. */
export interface LogDir {
  readonly path: string
  readonly errorCode: number
  readonly totalBytes: number
  readonly freeBytes: number
  /** New partitions are not placed here. */
  readonly isCordoned?: boolean
  readonly logs: readonly KeptLog[]
}

/** Read by handlers and rooms. It may change between two messages, never during one. */
export interface BrokerView {
  readonly brokerId: number
  /** Of this incarnation; -1 until the controller has registered it. */
  readonly brokerEpoch: number
  readonly clusterId: string
  /** The newest committed metadata this broker knows. */
  readonly image: MetadataImage
  readonly settings: BrokerSettings
  /** The listener that clients connect to. */
  readonly listenerName: string
  readonly rooms: Rooms
  /** True once a shutdown was requested: coordinators then answer COORDINATOR_NOT_AVAILABLE. */
  readonly isStopping: boolean
  /** Monotonic and wall-clock time of this turn. */
  readonly now: number
  readonly timestamp: number
  /** A fresh random number in [0, 1). */
  draw(): number
  /** The effective settings of a topic: its overrides on top of the broker's; cached. */
  topicConfig(topicName: string): TopicConfig
  /** This broker's replica of a partition. */
  partition(topicId: Uuid, index: number): ActorRef<PartitionProtocol> | undefined
  /** What this broker keeps, directory by directory. Reads the disk: for administrators only. */
  logDirs(): readonly LogDir[]
  /** Moves the replica of a partition to another directory of this broker; returns the error. */
  moveReplica(at: { readonly topic: string; readonly partition: number }, path: string): number
  /** The coordinator of a partition of an internal topic, if this broker leads it. */
  coordinator<Topic extends CoordinatedTopic>(
    topic: Topic,
    index: number,
  ): ActorRef<CoordinatorProtocols[Topic]> | undefined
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
