// What the shard needs of a group that is not classic: a consumer group (KIP-848), a share group (KIP-932) or a streams
// group (KIP-1071). All of their state is in records, so the shard can rebuild one at any time.
import type { Removal } from './effects.ts'
import type { GroupRecord, OffsetKey } from './group-record.ts'
import type { Shard } from './shard.ts'

/** Kafka's names, as reported by ListGroups. */
export type ModernGroupType = 'consumer' | 'share' | 'streams'

/** An error with the message that Kafka sends for it. */
export interface Fault {
  readonly errorCode: number
  readonly errorMessage: string
}

/** Decides about a member that has missed a deadline. */
export type OnTimeout = <W>(
  shard: Shard<W>,
  groupId: string,
  memberId: string,
  removal: Removal,
) => void

/** Who commits or fetches offsets. Without a member id and with a negative epoch, it is not a member. */
export interface Committer {
  readonly memberId: string
  readonly instanceId: string | null
  readonly epoch: number
  readonly apiVersion: number
  readonly isTransactional: boolean
}

/** A group whose members only send heartbeats. */
export interface ModernGroup {
  readonly type: ModernGroupType
  readonly id: string
  /** As reported by ListGroups; `Empty` if it has no members. */
  readonly state: string
  readonly protocolType: string
  /** Applies one of its records. When the group is rebuilt they come in any order, without tombstones. */
  replay(record: GroupRecord): void
  /** The group was rebuilt, after loading or after a failed write: starts the timers of its members. */
  start<W>(shard: Shard<W>): void
  /** The shard drops this object: cancels its timers, and answers the requests that wait in it. */
  stop<W>(shard: Shard<W>): void
  /** Whether this is a member without an instance id. */
  isDynamicMember(memberId: string): boolean
  /** Removes the member as if its session had expired. */
  expire<W>(shard: Shard<W>, memberId: string): void
  /** 0 if the client may commit offsets for these partitions, or the error for all of them. */
  commitFault<W>(shard: Shard<W>, committer: Committer, keys: readonly OffsetKey[]): number
  /** 0 if the client may fetch the group's offsets. */
  fetchFault(memberId: string | null, epoch: number): number
  /** Whether members may be consuming the topic, whose offsets must then stay. */
  mayRead(topic: string): boolean
}

/** Makes a group without any state, by type. */
export type ModernGroupTypes = { readonly [T in ModernGroupType]: (id: string) => ModernGroup }
