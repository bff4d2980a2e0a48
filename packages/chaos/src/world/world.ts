// Everything that a fault can control. The simulator is one world, a cluster on threads another: faults, workloads and
// targets depend on neither.
import type { Healable } from '@actorlog/fault-effects'
import type { Random } from '@actorlog/io-interfaces'
import type { Calls } from './calls.ts'
import type { Clocks } from './clocks.ts'
import type { ClusterView } from './cluster-view.ts'
import type { Disks } from './disks.ts'
import type { Hook, Removal } from './hook.ts'
import type { Network } from './network.ts'
import type { Processes } from './processes.ts'

/** Controls actors and the order of events. */
export interface Scheduling {
  /** Actors of this kind on this broker receive nothing until removed. */
  stallActors(broker: number, kind: string): Removal
  /** Among events due at the same time, those of these brokers come last. */
  postpone(brokers: readonly number[]): Removal
}

/** Clients of the workloads, by id. */
export interface Clients {
  /** Kills it without notice, with its connections; after `forMs` a new one takes its place. */
  crash(client: number, forMs: number): boolean
  /** Freezes it for this time, after which it continues as if no time had passed. */
  pause(client: number, forMs: number): boolean
}

/** What becomes of a request to the schema registry. */
export type RegistryFate =
  ({ readonly type: 'delay'; readonly ms: number } & Healable) | { readonly type: 'refuse' }

/** A transaction marker that a coordinator is about to send. */
export interface Marker {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly committed: boolean
  readonly topic: string
  readonly partition: number
  /** -1 if the partition has none. */
  readonly leader: number
}

/** An environment in which faults can be caused on purpose. */
export interface World {
  /** Ms since the start. */
  readonly nowMs: number
  /** Runs `due` once after `ms`, unless removed. */
  later(ms: number, due: () => void): Removal
  /** The random stream for this key: it has the same values in each run of the seed, whatever else is drawn. */
  random(key: string): Random
  readonly cluster: ClusterView
  readonly processes: Processes
  readonly network: Network
  readonly disks: Disks
  readonly clocks: Clocks
  readonly calls: Calls
  readonly scheduling: Scheduling
  readonly clients: Clients
  /** Requests such as `GET /subjects`; only a live cluster has them. */
  readonly registryRequests?: Hook<string, RegistryFate>
  /** A rule that returns true has the marker skipped; only a simulation has this. */
  readonly markers?: Hook<Marker, true>
  /** Sends an administrator's request; its answer is recorded in the history. */
  administer(request: AdminRequest): void
}

/** The requests that an administrator may send during a run. */
export type AdminRequest =
  | { readonly type: 'electLeaders'; readonly topic: string; readonly partition: number }
  | {
      readonly type: 'alterConfig'
      readonly topic: string
      readonly values: Readonly<Record<string, string | null>>
    }
  | {
      /** Temporary: restoring `usual` must succeed, whatever gets lost. */
      readonly type: 'changeSetting'
      readonly topic: string
      readonly name: string
      readonly value: string
      readonly usual: string
    }
  | { readonly type: 'createPartitions'; readonly topic: string; readonly count: number }
  | {
      readonly type: 'createTopic'
      readonly topic: string
      readonly partitions: number
      readonly replicas: number
      /** Its own settings. */
      readonly config?: Readonly<Record<string, string>>
    }
  | {
      /** To another directory of the same broker. */
      readonly type: 'moveReplica'
      readonly topic: string
      readonly partition: number
      readonly broker: number
      readonly path: string
    }
  | {
      /** To these brokers; null cancels the reassignment. */
      readonly type: 'reassign'
      readonly topic: string
      readonly partition: number
      readonly replicas: readonly number[] | null
    }
  /** By id if there is one, so that a late request cannot delete a later topic of the same name. */
  | { readonly type: 'deleteTopic'; readonly topic: string; readonly topicId?: string }
  /** For replicas that are out of sync; null removes the limit. */
  | { readonly type: 'throttle'; readonly topic: string; readonly bytesPerSecond: number | null }
  /** Removes it from the cluster until it registers again. */
  | { readonly type: 'unregisterBroker'; readonly broker: number }
  /** Removes a controller from the quorum's voters, or adds it again. */
  | { readonly type: 'removeVoter' | 'addVoter'; readonly voter: number }
