// What a replica understands. Offsets, epochs and error codes are Kafka's. Messages and replies are plain data, as
// they may cross threads; the `records` of a message are valid until it is handled, or while their block is retained.

import type { PartitionImage } from '@actorlog/metadata'
import type { RecordError } from '@actorlog/records'
import type { FollowerBroker, SegmentOffsets, SegmentQuery } from '@actorlog/replication'
import type { AbortedTransaction, LentRegion, LogRegion, ProducerView } from '@actorlog/storage'
import type { CleaningAnswer, CleaningOrder } from './cleaning-protocol.ts'

/** Records for the leader, and when they count as written. */
export interface AppendRequest {
  readonly records: Uint8Array | null
  /** -1: all in-sync replicas; 1: the leader; 0: no answer is awaited. */
  readonly acks: number
  readonly timeoutMs: number
  readonly zstdAllowed: boolean
  /** Coordinators write control batches and internal topics; clients may not. */
  readonly origin: 'client' | 'coordinator'
  readonly transaction?: /** Unless its transaction is open here, the batch waits until the coordinator has confirmed it (KIP-890). */
    | { readonly type: 'verify'; readonly transactionalId: string; readonly verifyOnly: boolean }
    | { readonly type: 'marker'; readonly raisesEpoch: boolean }
}

/** What became of one append; offsets are -1 when nothing was written. */
export interface AppendAnswer {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly recordErrors: readonly RecordError[]
  /** Of the batch; -1 when nothing was appended. */
  readonly baseOffset: number
  /** The offset after the batch. */
  readonly endOffset: number
  /** The log had the batch already: its producer has sent it again. */
  readonly isDuplicate?: boolean
  readonly logAppendTimeMs: number
  readonly logStartOffset: number
  /** With NOT_LEADER_OR_FOLLOWER: the leader, as far as this replica knows. */
  readonly leaderId: number
  readonly leaderEpoch: number
}

/** One read: consumers see records below the high watermark (or last stable offset), followers all of them. */
export interface PartitionFetch {
  /** -1 for consumers. */
  readonly replicaId: number
  readonly brokerEpoch: number
  readonly currentLeaderEpoch: number
  readonly fetchOffset: number
  readonly lastFetchedEpoch: number
  readonly logStartOffset: number
  readonly maxBytes: number
  readonly minOneBatch: boolean
  /** With fewer bytes than this, the reader waits and is notified when there is more. Default 1. */
  readonly minBytes?: number
  /** The reader is also notified when there is more after it was given the last records. */
  readonly watchesEnd?: boolean
  readonly readCommitted: boolean
  /** The reader is a share partition, so the notification goes to the actor of those. */
  readonly isShareFetch?: boolean
  /** The consumer's rack, "" for none; only consumers that state it may read from a follower (KIP-392). */
  readonly rack?: string | undefined
  /** The reader accepts lent records; without it, they are copied to the heap. */
  readonly borrows?: boolean
  /** The reader is on the first thread, and takes records of this size or more as a region. */
  readonly regionBytesMin?: number | undefined
}

/** The result of one read of one partition; -1 stands for unknown. */
export interface PartitionFetched {
  readonly errorCode: number
  readonly highWatermark: number
  readonly lastStableOffset: number
  readonly logStartOffset: number
  /** Epoch -1 when the logs agree. */
  readonly divergingEpoch: { readonly epoch: number; readonly endOffset: number }
  readonly leaderId: number
  readonly leaderEpoch: number
  /** For a reader that `watchesEnd`: the offset after the records, if they are the last that it may see; else -1. */
  readonly caughtUpOffset: number
  readonly abortedTransactions: readonly AbortedTransaction[] | null
  /** The broker to read from instead, in which case there are no records here; -1: none. */
  readonly preferredReadReplica: number
  /** There are records, but the reader's limits admit none. */
  readonly isWithheld: boolean
  /** More records follow in the next segment, which takes a read of its own. */
  readonly endsSegment: boolean
  /** The read has returned records, and has left further records behind. */
  readonly isAtLimit: boolean
  readonly records: readonly Uint8Array[]
  /** In place of `records`, from a replica on the first thread. The reader releases it. */
  readonly region?: LogRegion | undefined
  /** In place of `records`, from a replica on a further thread. */
  readonly lentRegion?: LentRegion | undefined
  /** The offset after the region's records, for the history. */
  readonly regionEnd?: number | undefined
  readonly sizeBytes: number
  /** The records are valid only until this reply is handled, or while their blocks are retained. */
  readonly isLent?: boolean
}

/** A follower has requested the `caughtUpOffset` of a read in this leader epoch: it has everything below. */
export type FollowerProgress = Pick<
  PartitionFetch,
  'replicaId' | 'brokerEpoch' | 'currentLeaderEpoch' | 'fetchOffset' | 'logStartOffset'
>

/** A search for an offset: by time, or one of ListOffsets' special timestamps. */
export interface OffsetQuery {
  /** Of ListOffsets: the special timestamps and errors depend on it. */
  readonly apiVersion: number
  readonly timestamp: number
  readonly currentLeaderEpoch: number
  readonly readCommitted: boolean
  /** -1 for consumers; -2 for debugging readers, who may ask any replica. */
  readonly replicaId: number
}

/** The record that was looked for; offset and timestamp are -1 when there is none. */
export interface OffsetAnswer {
  readonly errorCode: number
  readonly timestamp: number
  readonly offset: number
  readonly leaderEpoch: number
}

/** Everything below `offset` is deleted; -1 for everything that is replicated. */
export interface DeletionRequest {
  readonly offset: number
  readonly timeoutMs: number
}

/** The lowest log start of all live replicas; -1 when nothing was deleted. */
export interface RecordsDeleted {
  readonly errorCode: number
  readonly lowWatermark: number
}

/** What a follower's fetcher brings from the leader. */
export interface LeaderNews {
  readonly errorCode: number
  /** This replica's epoch when the fetch was sent, and where its log ended then. */
  readonly leaderEpoch: number
  readonly asked: { readonly fetchOffset: number; readonly lastFetchedEpoch: number }
  readonly highWatermark: number
  readonly logStartOffset: number
  readonly divergingEpoch: { readonly epoch: number; readonly endOffset: number }
  /** Views in order, each of whole batches; only the last one may end in a partial batch. */
  readonly records: readonly Uint8Array[]
  /** They lie in the leader's own memory, which has checked them: their CRCs are not checked again. */
  readonly isLent?: boolean
}

/** Where a follower continues to fetch; with an error, all other fields are meaningless. */
export interface FetchPosition {
  readonly errorCode: number
  readonly leaderEpoch: number
  readonly fetchOffset: number
  readonly lastFetchedEpoch: number
  readonly logStartOffset: number
  readonly highWatermark: number
}

/** What a partition understands. A message that returns something is an ask; the rest are tells. */
export interface PartitionProtocol {
  append(message: AppendRequest): AppendAnswer
  fetch(message: PartitionFetch): PartitionFetched
  /** In place of a `fetch` that would find nothing. */
  acknowledge(message: FollowerProgress): void
  findOffset(message: OffsetQuery): OffsetAnswer
  /** For ListOffsets v0. */
  segmentOffsets(message: SegmentQuery): SegmentOffsets
  endOffsetForEpoch(message: {
    readonly currentLeaderEpoch: number
    readonly leaderEpoch: number
  }): { readonly errorCode: number; readonly leaderEpoch: number; readonly endOffset: number }
  /** Answered when all live replicas have done it. */
  deleteRecords(message: DeletionRequest): RecordsDeleted
  /** The idempotent and transactional producers that write here. Any replica knows them. */
  producers(message: object): {
    readonly errorCode: number
    readonly producers: readonly ProducerView[]
  }
  /** The leader's answer for this follower; the reply says where to continue. */
  follow(message: LeaderNews): FetchPosition
  /** Where this follower continues to fetch. */
  position(message: object): FetchPosition
  /** New metadata: lead, follow, or wait for a leader. */
  metadataChanged(message: {
    readonly partition: PartitionImage
    readonly topicConfigChanged: boolean
  }): void
  /** The metadata of a broker has changed: its replica may have become eligible for the in-sync set, or ineligible. */
  brokerChanged(message: FollowerBroker): void
  /** Applies the topic's retention, and expires idle producers if asked to. */
  retain(message: { readonly expiresProducers: boolean; readonly countsFromArrival?: boolean }): {
    readonly logStartOffset: number
  }
  /** Its part in the compaction of its log; only from its own thread. */
  clean(message: CleaningOrder): CleaningAnswer
  /** Stops serving: the topic is gone, or the disk has failed. Pending requests fail with the error. */
  remove(message: { readonly errorCode: number }): void
  /** Serves nothing more, and replies when it has given up its log, which the caller then closes. */
  close(message: object): { readonly endOffset: number; readonly highWatermark: number }
}
