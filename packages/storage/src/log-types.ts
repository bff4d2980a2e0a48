// What goes into a log and what comes out of it, as plain data. Offsets are record offsets, positions and sizes are
// bytes, timestamps are wall-clock milliseconds. A log measures no durations, so it needs no monotonic clock.

import type { LentRegion, LogRegion, RegionEvents } from './log-region.ts'
import type { FolderChanges } from './pending-sync.ts'
import type { DropReason } from './retention.ts'

/** How a log rolls, indexes and expires; named after Kafka's topic configuration. */
export interface LogConfig {
  /** `segment.bytes`: a segment never grows beyond it. */
  readonly segmentBytes: number
  /** `segment.ms` (for compacted topics the smaller of it and `max.compaction.lag.ms`). */
  readonly segmentMs: number
  /** A segment may roll up to this much earlier than `segmentMs`. */
  readonly rollJitterMs: number
  /** A random number in [0, 1) from which each segment derives its share of the jitter; by default all of it. */
  readonly rollDraw?: number
  /** `segment.index.bytes`: maximum size of one offset index or time index. */
  readonly segmentIndexBytes: number
  /** `index.interval.bytes`: bytes of log between two index entries. */
  readonly indexIntervalBytes: number
  /** `producer.id.expiration.ms`: how long an idle producer is remembered. */
  readonly producerIdExpirationMs: number
  /** `max.decompressed.message.bytes`: searches by time and compaction fail at a larger compressed record. */
  readonly inflatedRecordBytesMax?: number
}

/** Options of `Log.open`; offsets come from the checkpoint files of the data directory. */
export interface LogOptions {
  /** The partition's folder; created when missing. */
  readonly folder: string
  /** Whether the folder exists; looked up when left out. */
  readonly isThere?: boolean
  /** Written to `partition.metadata` if that is missing, otherwise compared with it. */
  readonly topicId?: string
  readonly config: LogConfig
  /** Everything below it is durable, indexes of whole segments included; 0 when unknown. */
  readonly recoveryPoint?: number
  /** The first readable offset; 0 when unknown. */
  readonly logStartOffset?: number
  /**
   * The log was never compacted, so it has no gaps: the metadata log, and topics with the delete policy only. A gap
   * beyond the recovery point then means that a power failure lost unsynced segments, and the log ends there. Set it
   * only with a recovery point from the checkpoint: without one, recovery would also stop at old gaps.
   */
  readonly isContiguous?: boolean
  /** No gaps within segments either: only the quorum writes this log, so a gap there comes from a misdirected write. */
  readonly isGapless?: boolean
  /** From `cleaner-offset-checkpoint`: how far compaction has come. */
  readonly firstDirtyOffset?: number
  /** True only if the clean-shutdown marker was there: the files are then trusted. */
  readonly cleanShutdown?: boolean
  /**
   * For a caller that syncs the active segment itself: the offset from which such a sync may have failed. The records
   * from there on are written again. By default the log knows this from its own syncs.
   */
  readonly rewriteFrom?: number
  /** Shared by the logs of one data directory, so that one sync of it serves all new folders. */
  readonly parentNames?: FolderChanges
  /** Wall-clock time of the open. */
  readonly timestamp: number
}

/** What opening a log involved. */
export interface OpenReport {
  /** Segments whose batches were all checked. */
  readonly segmentsScanned: number
  /** Bytes of torn or corrupt batches that were truncated. */
  readonly bytesCut: number
  /** Segments that were dropped because they followed a cut. */
  readonly segmentsDropped: number
  /** Segments whose indexes were rebuilt. */
  readonly indexesRebuilt: number
  /** Leftovers (`.deleted`, `.cleaned`, `.swap`, index without log) that were removed or finished. */
  readonly leftoversRemoved: number
  /** Batches read again to rebuild the producer state. */
  readonly batchesReplayed: number
}

/** Origin of an append. The checks differ: clients send data, coordinators also send markers. */
export type AppendOrigin = 'client' | 'coordinator' | 'raft'

/** Options of a leader's append. */
export interface AppendOptions {
  /** Stamped into each batch. */
  readonly leaderEpoch: number
  /** Wall-clock time of the append. */
  readonly timestamp: number
  /** `client` when left out. */
  readonly origin?: AppendOrigin
  /** Transaction version 2 and up: a marker must raise the producer epoch (KIP-890). */
  readonly markersRaiseEpoch?: boolean
}

/** Why a batch was refused, by Kafka's names of error codes. Nothing of the batch was written. */
export type AppendRefusal =
  | 'INVALID_PRODUCER_EPOCH'
  | 'INVALID_RECORD'
  | 'INVALID_TXN_STATE'
  | 'OUT_OF_ORDER_SEQUENCE_NUMBER'
  | 'RECORD_LIST_TOO_LARGE'
  | 'TRANSACTION_COORDINATOR_FENCED'

/** Result for one batch. A duplicate is not written again: it reports the offsets of the original. */
export type AppendResult =
  | {
      readonly error?: undefined
      readonly baseOffset: number
      readonly lastOffset: number
      /** The batch's largest timestamp; for a duplicate, that of the original. */
      readonly maxTimestamp: number
      readonly duplicate: boolean
    }
  | { readonly error: AppendRefusal }

/** Batches in one piece, or in several that follow one another. */
export type BatchBytes = Uint8Array | readonly Uint8Array[]

/** Options of a follower's append. */
export interface FollowerAppendOptions {
  /** The follower's leader epoch: batches of a later epoch are dropped (KAFKA-18723). */
  readonly leaderEpochLimit: number
  /** Wall-clock time of the append. */
  readonly timestamp: number
  /** False if the checksums were already verified; true when left out. */
  readonly checkCrc?: boolean
}

/** What a follower appended: everything before the first batch that was refused. */
export interface FollowerAppendResult {
  readonly batches: number
  readonly sizeBytes: number
  /** Why the rest was not appended. `later-epoch` and `torn` are normal; the others are the leader's fault. */
  readonly stopped?: 'corrupt' | 'later-epoch' | 'offset-below-end' | 'torn'
}

/** How much a read may return. */
export interface ReadOptions {
  readonly maxBytes: number
  /** Exclusive bound on the batches returned: high watermark, last stable offset, … */
  readonly upTo: number
  /** Returns the first batch however large it is (KIP-74). */
  readonly minOneBatch?: boolean
}

/** Whole batches from one segment. Valid until the log is next changed by anything but an append. */
export interface LogSlice {
  /** Position in the segment of the batch that holds the requested offset. */
  readonly position: number
  /** At most this many bytes; 0 when there is nothing below the bound. */
  readonly sizeBytes: number
  /** Base offset of the segment. */
  readonly segmentBaseOffset: number
  /** Fills `target` with whole batches; returns their size, and the offset after the last one. */
  readInto(target: Uint8Array): SliceRead
  /**
   * The same batches as a region, which stays valid whatever happens to the log. Undefined if they must be read
   * instead: the file cannot be sent, or something is wrong that `readInto` reports.
   */
  region(events: RegionEvents): SliceRegion | undefined
  /** The same for another thread, which gives it to its `BorrowedRegions`. */
  lend(): SliceRegion<LentRegion> | undefined
}

/** A region and its end. The recipient of a `LogRegion` releases it. */
export interface SliceRegion<Region = LogRegion> {
  readonly region: Region
  /** The offset after its last record; -1 if that is not known. */
  readonly endOffset: number
  /** The same by the last headers alone, also behind a gap. No checksum covers it, so it serves only for reports. */
  readonly nextOffset: number
}

/** Result of a read. */
export interface SliceRead {
  readonly sizeBytes: number
  readonly endOffset: number
}

/** An epoch and the offset after its last record; `epoch` -1 and `endOffset` -1 when unknown. */
export interface EpochEndOffset {
  readonly epoch: number
  readonly endOffset: number
}

/** A read_committed reader skips this producer's data from `firstOffset` on, up to its abort marker. */
export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

/** One record, as the answer to a search by time. */
export interface TimestampedOffset {
  readonly timestamp: number
  readonly offset: number
  readonly leaderEpoch: number
}

/** One segment, as tools, retention and metrics see it. */
export interface SegmentView {
  readonly baseOffset: number
  /** Base offset of the next segment, or the log's end. */
  readonly endOffset: number
  readonly sizeBytes: number
  /** Largest record timestamp, or -1. */
  readonly maxTimestamp: number
}

/** Segments that retention dropped. */
export interface Retained {
  /** Why each one was dropped, oldest first. */
  readonly reasons: readonly DropReason[]
  readonly sizeBytes: number
}

/** What is not yet known to be durable. */
export interface Unflushed {
  readonly records: number
  readonly sizeBytes: number
}

/** State of one producer; -1 stands for none. */
export interface ProducerView {
  readonly producerId: number
  readonly producerEpoch: number
  readonly lastSequence: number
  /** Of its newest batch, like the next. */
  readonly firstOffset: number
  readonly lastOffset: number
  readonly lastTimestamp: number
  readonly coordinatorEpoch: number
  readonly transactionStartOffset: number
}
