// How a broker's root and the roots of its further threads talk to each other.

import type { Uuid } from '@actorlog/bytes'
import type { ImagePatch } from '@actorlog/metadata'
import type { ActorRef } from '@actorlog/runtime'
import type { PackedHistogram } from '@actorlog/telemetry'
import type { BrokerReport } from './client-events.ts'
import type { CoordinatorProtocol } from './coordinator-protocol.ts'
import type { FetchProtocol } from './fetch-protocol.ts'
import type { GateProtocol } from './gate.protocol.ts'
import type { HostProtocol } from './host-protocol.ts'
import type { PartitionProtocol } from './partition-protocol.ts'
import type { Rooms } from './rooms.ts'

/** An actor has started, or without `ref` stopped. `key` is that of the view's table. */
export type RouteChange =
  | { readonly of: 'partition'; readonly key: string; readonly ref?: ActorRef<PartitionProtocol> }
  | {
      readonly of: 'coordinator'
      readonly key: string
      readonly ref?: ActorRef<CoordinatorProtocol>
    }

/** A data directory as the broker's root has found it, after locking it. */
export interface LockedDirectory {
  readonly directoryId: Uuid
  /** The broker last shut down cleanly here. */
  readonly isClean: boolean
}

/** A replica and its directory. */
export interface PlacedDirectory {
  readonly topicId: Uuid
  readonly index: number
  readonly directoryId: Uuid
}

/** One replica that the broker hosts. */
export interface HostedStatus {
  readonly topic: string
  readonly partition: number
  readonly logStartOffset: number
  readonly highWatermark: number
  readonly endOffset: number
  readonly sizeBytes: number
  readonly segments: number
}

/** The records of one topic that were copied from leaders, and served to followers. */
export interface ReplicationBytes {
  bytesIn: number
  bytesOut: number
}

/** What the replicas of one thread have counted since its start. */
export interface ThreadMeasures {
  readonly replication: readonly (Readonly<ReplicationBytes> & { readonly topic: string })[]
  /** Of the flushes that `flush.messages` and `flush.ms` demand: their times, and the records of each. */
  readonly flushMicroseconds: PackedHistogram
  readonly flushRecords: PackedHistogram
}

/** The replicas of one thread. */
export interface ThreadReplicas {
  readonly replicas: readonly HostedStatus[]
  readonly measures: ThreadMeasures
}

/** A thread's replicas follow an image. */
export interface Followed {
  /** After `begins`: a report for each log that needed recovery. */
  readonly recovered: readonly object[]
}

/** What a broker's root reports to its other threads, and they to it. */
export interface SharedReports {
  routesChanged(message: { readonly from: number; readonly changes: readonly RouteChange[] }): void
  /** The data directory at `path` has failed, and the broker runs on without it. */
  directoryLost(message: { readonly path: string; readonly reason: string }): void
}

/** What a broker's root hears from its other threads. */
export interface DataThreadReports extends SharedReports {
  /** A replica lies in a different directory than the metadata says. */
  placed(message: PlacedDirectory): void
  /** For those who watch the cluster. */
  event(message: { readonly event: Readonly<Record<string, unknown>> }): void
  clientEvent(message: { readonly event: BrokerReport }): void
}

/** What the root of a further thread understands. */
export interface DataThreadProtocol extends HostProtocol, SharedReports {
  /** The first message. */
  attach(message: {
    readonly node: ActorRef<DataThreadReports>
    readonly rooms: Rooms
    readonly hosts: readonly ActorRef<HostProtocol>[]
    /** In the order of `log.dirs`; undefined for one that has failed. */
    readonly directories: readonly (LockedDirectory | undefined)[]
  }): void
  /** The next image; with `begins`, replicas are opened from now on. Replies when all of them follow it. */
  follow(message: { readonly patch: ImagePatch; readonly begins: boolean }): Followed
  brokerChanged(message: { readonly brokerEpoch: number; readonly isStopping: boolean }): void
  peerChanged(message: {
    readonly brokerId: number
    readonly gate: ActorRef<GateProtocol> | undefined
    readonly fetch: ActorRef<FetchProtocol> | undefined
  }): void
  /** The thread sends `clientEvent` from now on. */
  beginHistory(message: object): void
  replicas(message: object): ThreadReplicas
  /** Flushes and closes the logs; replies with the directories in which nothing needs recovery. */
  close(message: object): { readonly cleanPaths: readonly string[] }
}
