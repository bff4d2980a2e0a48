// The messages of the fetch room: whole Fetch requests, of consumers and of other brokers, and notifications from
// partitions that there is something to read.
import type { Uuid } from '@actorlog/bytes'
import type { FetchRequest, FetchResponseInput } from '@actorlog/protocol/client'
import type { FetchTarget, PartitionChange } from '@actorlog/replication'
import type { Block } from '@actorlog/runtime'
import type { PartitionFetched } from './partition-protocol.ts'
import type { ReplicaFetchProtocol } from './replica-fetch.protocol.ts'

/**
 * Takes over a block of the answer's records, just before the answer is given. The caller releases it once, even when
 * the answer never reaches it. False when the caller is gone. Without it, the records are copied.
 */
export type HoldBlock = (block: Block) => boolean

/** A leader's newest records, as a follower would read them from `baseOffset`. */
export interface PushedRecords {
  readonly baseOffset: number
  readonly found: PartitionFetched
}

/** How long a fetch waits with too few bytes, and how long with none. */
export interface FetchWaits {
  readonly maxWaitMs: number
  readonly emptyWaitMs: number
}

/** What one partition has for a Fetch that goes on waiting. */
export interface WaitingRecords {
  readonly target: FetchTarget
  readonly found: Pick<PartitionFetched, 'sizeBytes' | 'records'>
}

/** What the fetch room understands. */
export interface FetchProtocol extends ReplicaFetchProtocol {
  /** Answers immediately, or when there is enough data, at the latest after `maxWaitMs`. */
  fetch(message: {
    readonly request: FetchRequest
    readonly apiVersion: number
    readonly hold?: HoldBlock
    /** With `hold`: records of this size or more may be regions of files. */
    readonly regionBytesMin?: number | undefined
    /** Called for unknown partitions. */
    readonly reportError?: (errorCode: number, subject: string) => void
    /** Left out: the client may read every topic. */
    readonly isTopicAllowed?: ((name: string) => boolean) | undefined
    /** Called whenever the request waits for a `minBytes` above 1. */
    readonly belowMinimum?: ((reads: readonly WaitingRecords[]) => void) | undefined
    /** For a consumer, in place of the request's `maxWaitMs`. */
    readonly waits?: FetchWaits | undefined
  }): { readonly response: FetchResponseInput }
  /** The partition has more to read, or another leader, or is gone. */
  changed(message: {
    readonly topicId: Uuid
    readonly partition: number
    readonly change: PartitionChange
    /** Only with new records, for which a follower may be waiting. They are lent. */
    readonly pushed?: PushedRecords | undefined
  }): void
}
