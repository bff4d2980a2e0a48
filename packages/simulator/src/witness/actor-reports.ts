// The reports of actors, as the witness sees them.

import type { GroupRecord } from '@actorlog/groups'
import type { MetadataImage } from '@actorlog/metadata'
import type {
  ReplicaView,
  VoterView,
  WaitingReadView,
} from '@actorlog/simulator-checkers/invariants'
import type { ProducerView } from '@actorlog/storage'

/** An actor that reports its state. */
export interface Inspectable<Report extends object = object> {
  inspect(depth?: 'whole'): Report
}

/** A replica also reports its folder, and in a whole report its producers. */
export interface SeenReplica extends ReplicaView {
  readonly folder: string
  readonly waitingAppends: number
  readonly appendsDueAt: number
  readonly hasFailed?: boolean
  readonly lastEpoch?: number
  readonly producers?: readonly ProducerView[]
}

/** A voter also reports the committed metadata. */
export interface SeenVoter extends VoterView {
  readonly folder: string
  readonly image: MetadataImage
}

/** A shard of group coordination; a whole report has the records of its state. */
export interface SeenShard {
  readonly broker: number
  readonly partition: number
  readonly isActive: boolean
  readonly writesInFlight: number
  readonly records?: readonly GroupRecord[]
}

/** The fetch room; a whole report has the readers that should have everything. */
export interface SeenFetchRoom {
  readonly broker: number
  readonly clientFetches: number
  readonly endedSessions: number
  readonly waitingReads?: readonly Omit<WaitingReadView, 'broker'>[]
}

/** The acceptor of connections. */
export interface SeenAcceptor {
  readonly broker: number
  readonly connections: number
}
