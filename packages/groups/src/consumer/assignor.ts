// What the assignors of consumer groups take and return.
import type { Uuid } from '@actorlog/bytes'
import type { Partitions } from './partitions.ts'

/** A member as an assignor sees it. */
export interface Subscriber {
  readonly id: string
  readonly instanceId: string | null
  readonly topicIds: ReadonlySet<Uuid>
  /** Its previous target, which may name partitions that no longer exist. */
  readonly previous: Partitions
}

/** Gives each partition of the topics to exactly one member that subscribes to it; returns the targets by member id. */
export type Assignor = (
  members: readonly Subscriber[],
  partitionCounts: ReadonlyMap<Uuid, number>,
) => Map<string, Partitions>
