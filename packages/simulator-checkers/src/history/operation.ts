// One operation of one client, from its call to its end: what a history consists of. Plain data, one line of JSON each.
//
//   open ──▶ ok     it happened
//        ──▶ fail   it did not, and never will
//        ──▶ info   nobody knows: it may have happened, or happen later

import type { Json } from '@actorlog/chaos/plan'
import type {
  AcknowledgeOperation,
  AcquireOperation,
  DeadLettersOperation,
  ShareOffsetsOperation,
} from './share-operations.ts'
import type {
  CommittedReadOperation,
  InitOperation,
  TransactionOperation,
} from './transaction-operations.ts'

export type Outcome = 'open' | 'ok' | 'fail' | 'info'

/** The common fields. Times are virtual or real µs since the start. */
export interface Called {
  /** Its index in the history, in the order of the calls. */
  readonly index: number
  /** The client, by its number in the plan. */
  readonly client: number
  /** The workload, and the operation's number in it, by which plans leave operations out. */
  readonly workload: string
  readonly ordinal: number
  readonly calledAtUs: number
  outcome: Outcome
  /** Undefined while it is open. */
  endedAtUs: number | undefined
  /** Its rank among all ends of the history; -1 while it is open. */
  endedAs: number
  /** Kafka's name of the error, if there was one. */
  error: string | undefined
}

/** Records for one partition, sent as one batch. */
export interface SendOperation extends Called {
  readonly f: 'send'
  readonly topic: string
  readonly partition: number
  readonly acks: -1 | 0 | 1
  /** One session of an idempotent producer, such as `client-3/1`; undefined without idempotence. */
  readonly session: string | undefined
  /** Every value is unique in the run. */
  readonly values: readonly string[]
  /** The timestamp of its records, as the client set it: ms since 1970; -1 when it has not been built. */
  timestamp: number
  /** The offset of the first record; -1 when unknown. */
  baseOffset: number
  leaderEpoch: number
  /** After its acknowledgment it was sent again, perhaps with wrong sequence numbers, and may have been written. */
  isRepeated?: boolean
}

/** Records of one partition from one answer to a Fetch. */
export interface PollOperation extends Called {
  readonly f: 'poll'
  readonly topic: string
  readonly partition: number
  /** How the client got the partition. */
  readonly via: 'assign' | 'group'
  readonly isolation: 'uncommitted' | 'committed'
  readonly fromOffset: number
  /** The leader's, as far as the client knew. */
  readonly leaderEpoch: number
  /** A closer replica than the leader was asked (KIP-392). */
  readonly isOfFollower?: boolean
  /** The leader epoch in the request, for the broker to compare; -1 when the version has none. */
  askedEpoch: number
  /** The newest leader epoch of these records; -1 when there are none. */
  readEpoch: number
  offsets: readonly number[]
  values: readonly string[]
  /** Records whose bytes, key, headers or timestamp differ from what was sent for their value. */
  damaged: readonly number[]
  highWatermark: number
  lastStableOffset: number
  logStartOffset: number
}

/** A search for an offset. */
export interface ListOffsetsOperation extends Called {
  readonly f: 'listOffsets'
  readonly topic: string
  readonly partition: number
  readonly isolation: 'uncommitted' | 'committed'
  /** -1 latest, -2 earliest, -3 the record with the largest timestamp, or a timestamp. */
  readonly timestamp: number
  /** The leader's, from its answer or as far as the client knew. */
  leaderEpoch: number
  /** The leader epoch in the request, by which brokers fence stale clients. -1: none. */
  readonly askedEpoch: number
  /** The leader epoch in the response; -1 in versions without it, and for searches by timestamp. */
  saidEpoch: number
  offset: number
}

/** A request for the end offset of a leader epoch, by which clients detect truncation (KIP-320). */
export interface EpochEndOperation extends Called {
  readonly f: 'epochEnd'
  readonly topic: string
  readonly partition: number
  /** The epoch whose end is requested. */
  readonly epoch: number
  /** The current leader epoch in the request, by which brokers fence stale clients. */
  readonly askedEpoch: number
  /** The end offset of the largest epoch up to `epoch`. */
  offset: number
}

/** A commit of a group's offset. `mark` is unique, and returned by reads. */
export interface CommitOperation extends Called {
  readonly f: 'commit'
  readonly group: string
  readonly member: string
  readonly generation: number
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly mark: string
}

/** A read of a group's offset; -1 when there is none. */
export interface CommittedOperation extends Called {
  readonly f: 'committed'
  readonly group: string
  readonly topic: string
  readonly partition: number
  offset: number
  mark: string
}

/**
 * A member owns its partitions from the end of this operation until a `revoked` or the next `assigned`. The call is
 * when the member starts to join, the end is the answer to SyncGroup: generations are ordered by that.
 */
export interface AssignedOperation extends Called {
  readonly f: 'assigned' | 'revoked'
  readonly group: string
  readonly member: string
  readonly generation: number
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[]
  /** In a consumer or streams group: `partitions` are added or removed, and `generation` is the member's own epoch. */
  readonly isIncremental?: true
}

/** A request by which a member only claims to belong to a generation of its group. */
export interface ClaimOperation extends Called {
  readonly f: 'claim'
  readonly api:
    | 'JoinGroup'
    | 'Heartbeat'
    | 'SyncGroup'
    | 'ConsumerGroupHeartbeat'
    | 'StreamsGroupHeartbeat'
  readonly group: string
  readonly member: string
  readonly generation: number
  /** In a JoinGroup: how long the group waits for the member's SyncGroup, which never comes. */
  readonly patienceMs?: number
  /** In a consumer or streams group: what the member owns. */
  readonly partitions?: AssignedOperation['partitions']
  /** In a streams group: the member's process, and its standby tasks. */
  readonly process?: string
  readonly standby?: AssignedOperation['partitions']
}

/** One answer to a Metadata request. */
export interface MetadataOperation extends Called {
  readonly f: 'metadata'
  /** The broker that answered. */
  broker: number
  partitions: readonly {
    readonly topic: string
    readonly topicId: string
    readonly partition: number
    readonly leader: number
    readonly leaderEpoch: number
    readonly replicas: readonly number[]
    readonly isr: readonly number[]
  }[]
}

/** A request of an administrator. */
export interface AdminOperation extends Called {
  readonly f: 'admin'
  readonly api: string
  readonly request: Json
  answer: Json
}

/** A topic's own settings, from a broker that knows this very topic. */
export interface SettingsOperation extends Called {
  readonly f: 'settings'
  /** The topic: Kafka's term for anything with settings. */
  readonly resource: string
  /** The settings that it was created with. */
  readonly madeWith: Readonly<Record<string, string>>
  values: Readonly<Record<string, string | null>>
}

/** The time between the beginning and the end of a fault. */
export interface FaultOperation extends Called {
  readonly f: 'fault'
  readonly fault: string
  readonly kind: string
  readonly where: string
}

/** Any operation. */
export type Operation =
  | SendOperation
  | PollOperation
  | ListOffsetsOperation
  | EpochEndOperation
  | CommitOperation
  | CommittedOperation
  | AssignedOperation
  | ClaimOperation
  | AcquireOperation
  | AcknowledgeOperation
  | ShareOffsetsOperation
  | DeadLettersOperation
  | MetadataOperation
  | AdminOperation
  | SettingsOperation
  | InitOperation
  | TransactionOperation
  | CommittedReadOperation
  | FaultOperation

/** The fields that the caller provides: the history adds the rest, or the end does. */
export type Call<Kind extends Operation> = Omit<
  Kind,
  'index' | 'calledAtUs' | 'outcome' | 'endedAtUs' | 'endedAs' | 'error'
>

/** The group whose coordinator has to answer. */
export function groupOf(one: Operation): string | undefined {
  if (one.f !== 'admin') return 'group' in one ? one.group : undefined
  return (one.request as { readonly group?: string } | null)?.group
}
