// What happens in a run with an application: its requests as brokers see them, and what the harness and the cluster do.

import type { Aim } from '@actorlog/chaos/plan'
import type { Peer } from '@actorlog/io-interfaces'
import type { StreamsGroupHeartbeatRequestTopology } from '@actorlog/protocol/client'
import type { LogRecord } from '@actorlog/records'

/** One partition of a topic. */
export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

/** `orders-0`. */
export function partitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}

/** The records of a produce request for one partition. Views into the request: valid only during the event. */
export interface ProducedBatch extends TopicPartition {
  /** -1: the producer is not idempotent. */
  readonly producerId: number
  readonly producerEpoch?: number
  /** The sequence number of the first record. */
  readonly sequence?: number
  readonly isTransactional: boolean
  readonly records: readonly LogRecord[]
}

/** The response for one partition of a produce request. */
export interface ProduceResult extends TopicPartition {
  readonly errorCode: number
  readonly baseOffset: number
  readonly isLogAppendTime: boolean
}

/** An offset in a partition. */
export interface PartitionOffset extends TopicPartition {
  readonly offset: number
}

/** What a consumer was told about a partition: its committed offset (-1: none), or an error. */
export interface Answer {
  readonly api: 'OffsetFetch' | 'Fetch'
  readonly errorCode: number
  readonly offset: number
}

/** A member of a consumer group. */
export interface GroupMember {
  readonly group: string
  readonly memberId: string
  readonly instanceId: string | null
  readonly groupType: 'classic' | 'consumer' | 'share' | 'streams'
  /** In a classic group: the name and the metadata of its first protocol. */
  readonly assignor?: string
  readonly subscription?: Uint8Array
  /** In a streams group. */
  readonly topology?: StreamsGroupHeartbeatRequestTopology | null
}

/** Whose connection it is, as far as that is known. */
export interface Origin {
  readonly instance?: number | undefined
  readonly peer?: Peer | undefined
  /** `actorlog/actors` has opened it for its own work. */
  readonly isOfLibrary?: boolean
}

/** An API, the version that was asked for, and those that are served. */
export interface RefusedVersion {
  readonly api: string
  readonly version: number
  readonly served: readonly [min: number, max: number] | undefined
}

/** A request or response; `request` is the same number for both. */
export type WireEvent = { readonly request: number } & (
  | {
      readonly type: 'produce'
      readonly broker: number
      readonly connection: number
      readonly acks: number
      readonly batches: readonly ProducedBatch[]
    }
  /** A request that was held back, and has reached no broker. */
  | { readonly type: 'produceDropped'; readonly batches: readonly ProducedBatch[] }
  | { readonly type: 'produced'; readonly results: readonly ProduceResult[] }
  /** A share consumer has no position: its offsets are -1. */
  | { readonly type: 'fetch'; readonly positions: readonly PartitionOffset[] }
  /** The offsets from `from` up to, but without, `to` were sent to the client. */
  | ({ readonly type: 'fetched'; readonly from: number; readonly to: number } & TopicPartition)
  | {
      readonly type: 'commit'
      readonly group: string
      readonly isTransactional: boolean
      readonly offsets: readonly PartitionOffset[]
      /** It names the generation or epoch of a member, by which the coordinator fences it. */
      readonly isOfMember?: boolean
      /** For how long the offsets are to be kept, instead of `offsets.retention.minutes`. */
      readonly retentionMs?: number | undefined
    }
  /** Of Fetch, only the errors. */
  | { readonly type: 'answered'; readonly answers: readonly (TopicPartition & Answer)[] }
  /** A share consumer has accepted or rejected the offsets from `from` up to, but without, `to`. */
  | {
      readonly type: 'acknowledge'
      readonly group: string
      readonly ranges: readonly (TopicPartition & { readonly from: number; readonly to: number })[]
    }
  | {
      readonly type: 'committed'
      readonly group: string
      readonly refused: readonly (TopicPartition & { readonly errorCode: number })[]
      readonly accepted: number
    }
  /** A fetch without `read_committed` has got records of a topic; `isTransactional`: some of a transaction. */
  | { readonly type: 'readUncommitted'; readonly topic: string; readonly isTransactional: boolean }
  /** A request in a version that no broker serves. */
  | ({ readonly type: 'versionRefused' } & RefusedVersion)
  | { readonly type: 'replicas'; readonly topic: string; readonly count: number }
  | { readonly type: 'listedLatest'; readonly offsets: readonly PartitionOffset[] }
  | { readonly type: 'joining' }
  | ({ readonly type: 'joined' } & GroupMember)
  | { readonly type: 'transactionalId'; readonly transactionalId: string }
  | { readonly type: 'endTransaction'; readonly isCommit: boolean }
  | { readonly type: 'topicsMissing'; readonly topics: readonly string[] }
  | { readonly type: 'allTopicsListed' }
  | { readonly type: 'topicsDeleted'; readonly topics: readonly string[] }
  /** Each request has this event too. */
  | { readonly type: 'other'; readonly apiKey?: number }
)

/** Something that the harness or the cluster did. */
export type RunEvent = PlainRunEvent & {
  /** Of several processes, the one that it is about: `instance 2`. */
  readonly subject?: string
}

type PlainRunEvent =
  /** `started` begins the next instance of the application, counted from 1. */
  | { readonly type: 'started'; readonly instance?: number }
  /** `baseline`: the first records are fed. `faults`: faults may begin. */
  | { readonly type: 'baseline' | 'faults' }
  /**
   * A step of the battery begins; without a name, the faults of the file that follow it. `backlog`: the application
   * has not caught up with so many inputs.
   */
  | { readonly type: 'step'; readonly name?: string; readonly backlog?: number }
  /** The harness's request at the end. `killed`: why the application was killed instead. */
  | { readonly type: 'stopped'; readonly killed?: string }
  /** `text` is a clause: `just after its commit`, `for 3 s`. `terminated`: the SIGTERM of a deployment. */
  | {
      readonly type: 'crashed' | 'paused' | 'terminated'
      readonly text: string
      readonly instance?: number
      readonly window?: Aim
      /** Since when its sends or calls had been held back. */
      readonly heldSinceMs?: number
      /** It was not killed, but ended by itself just before: `exited with code 1`. */
      readonly exit?: string
      /** It was stuck, and the user has accepted the finding with this name. */
      readonly accepted?: string
      readonly forMs?: number
    }
  /** It ended by itself. `text` is a clause: `exited with code 1`, `threw TypeError: …`. */
  | {
      readonly type: 'exited'
      readonly isFailure: boolean
      readonly text: string
      readonly output?: readonly string[]
      readonly instance?: number
      /** It is going to be started again. */
      readonly restarts?: boolean
    }
  /** `kind` is the fault's name. */
  | {
      readonly type: 'fault'
      readonly text: string
      readonly kind?: string
      /** Of `request-errors`: that of the request. */
      readonly api?: string
      readonly forMs?: number
    }
  /** `sinceMs`: the last fault ended earlier, and the application was waited for since then. */
  | { readonly type: 'healed'; readonly sinceMs?: number }
  | ({ readonly type: 'leader'; readonly leader: number; readonly epoch?: number } & TopicPartition)

/** An event with its time in ms since the start of the run. */
export type Timed<Event> = Event & { readonly atMs: number }

/** One line of a record's story. */
export interface Step {
  readonly atMs: number
  readonly text: string
  /** If it tells of a request that has failed: the name of the error, or `NOT_SENT` for a request that was due. */
  readonly failure?: { readonly api: string; readonly error: string }
}
