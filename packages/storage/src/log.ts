// The only entry point to one partition's log: append, read, truncate, flush, close. Its files have Kafka's format,
// so a Kafka broker could take them over. One owner; every call is synchronous.

import { assert } from '@actorlog/assert'
import { FileError, type Files, syncPath } from '@actorlog/io-interfaces'
import { LogCompaction } from './compaction/log-compaction.ts'
import { type LoadedLog, loadLog } from './load-log.ts'
import { LogBounds } from './log-bounds.ts'
import { LogCuts } from './log-cuts.ts'
import {
  closeSteps,
  type FlushSteps,
  flushOf,
  flushSteps,
  type LogFlush,
  nameSteps,
} from './log-flush.ts'
import type { LogParts } from './log-parts.ts'
import { LogReader } from './log-reader.ts'
import type {
  AbortedTransaction,
  AppendOptions,
  AppendResult,
  BatchBytes,
  EpochEndOffset,
  FollowerAppendOptions,
  FollowerAppendResult,
  LogConfig,
  LogOptions,
  LogSlice,
  OpenReport,
  ProducerView,
  ReadOptions,
  Retained,
  SegmentView,
  TimestampedOffset,
  Unflushed,
} from './log-types.ts'
import { LogWriter } from './log-writer.ts'
import { Relocation } from './relocation.ts'
import type { RetentionRules } from './retention.ts'
import { nextToRewrite, rewriteBatches } from './rewrite.ts'
import { findFirstSince, findNewest } from './search-by-time.ts'
import { StorageError, toStorageError } from './storage-error.ts'

/** An open log, and what opening it involved. */
export interface OpenedLog {
  readonly log: Log
  readonly report: OpenReport
}

/**
 * One partition's log. Every method may throw StorageError; unless the code is `CORRUPT`, the log is then offline
 * until it is reopened and recovered. All logs of a process should share one `Files` made by `limitOpenFiles`.
 */
export class Log {
  /** Compaction of this log. */
  readonly compaction: LogCompaction
  readonly #parts: LogParts
  readonly #writer: LogWriter
  readonly #reader: LogReader
  readonly #bounds: LogBounds
  readonly #cuts: LogCuts
  #state: 'open' | 'offline' | 'closed' = 'open'

  private constructor({ parts, logStartOffset, endOffset, recoveryPoint }: LoadedLog) {
    this.#parts = parts
    this.#writer = new LogWriter({ parts, endOffset, recoveryPoint })
    this.#reader = new LogReader(parts, this.#writer, (error) => this.#failed(error))
    this.#bounds = new LogBounds(parts, this.#writer, logStartOffset)
    this.#cuts = new LogCuts(parts, this.#writer, this.#reader, this.#bounds)
    this.compaction = new LogCompaction(this, {
      parts,
      writer: this.#writer,
      reader: this.#reader,
      perform: (work) => this.#perform(work),
    })
  }

  /** Opens a log, or creates it; recovers it unless the last shutdown was clean. */
  static open(files: Files, options: LogOptions): OpenedLog {
    try {
      const loaded = loadLog(files, options)
      return { log: new Log(loaded), report: loaded.report }
    } catch (error) {
      throw toStorageError(error, options.folder)
    }
  }

  get folder(): string {
    return this.#parts.place.folder
  }

  /** The offset of the next record. */
  get endOffset(): number {
    return this.#writer.endOffset
  }

  /** The first readable offset. */
  get logStartOffset(): number {
    return this.#bounds.logStartOffset
  }

  /** Everything below it is durable. */
  get recoveryPoint(): number {
    return this.#writer.recoveryPoint
  }

  get highWatermark(): number {
    return this.#bounds.highWatermark
  }

  /** Values are clamped to the range from the log start to the log end. */
  set highWatermark(offset: number) {
    this.#bounds.highWatermark = offset
  }

  /** First offset of the earliest transaction that is open, or whose marker is not below the high watermark. */
  get firstUnstableOffset(): number | undefined {
    return this.#bounds.firstUnstableOffset
  }

  /** read_committed consumers read up to here. */
  get lastStableOffset(): number {
    return this.#bounds.lastStableOffset
  }

  /** The latest leader epoch, whether or not it has written anything. */
  get latestEpoch(): number | undefined {
    return this.#parts.epochs.latest
  }

  get sizeBytes(): number {
    return this.#parts.segments.sizeBytes
  }

  get segmentCount(): number {
    return this.#parts.segments.count
  }

  /** What a power failure could lose. */
  get unflushed(): Unflushed {
    const sizeBytes = this.#parts.segments.unsyncedBytesFrom(this.recoveryPoint)
    return { records: this.endOffset - this.recoveryPoint, sizeBytes }
  }

  /** Takes effect with the next append. */
  set config(config: LogConfig) {
    this.#parts.place.config = config
  }

  /**
   * Assigns offsets, patches base offset and epoch in place, and writes the view. The batch's header and
   * checksum have been validated; the view is not kept.
   */
  append(batch: Uint8Array, options: AppendOptions): AppendResult {
    this.#check()
    try {
      const result = this.#writer.lead(batch, options)
      this.#writer.writeOut()
      return result
    } catch (error) {
      throw this.#failed(error)
    }
  }

  /** The same for several batches, in one write. Each is accepted or refused independently. */
  appendAll(batches: readonly Uint8Array[], options: AppendOptions): AppendResult[] {
    return this.#perform(() => {
      const results: AppendResult[] = []
      for (const batch of batches) results.push(this.#writer.lead(batch, options))
      this.#writer.writeOut()
      return results
    })
  }

  /** Appends a leader's bytes unchanged, in one write: whole batches, and perhaps a partial one at the end. */
  appendAsFollower(bytes: BatchBytes, options: FollowerAppendOptions): FollowerAppendResult {
    return this.#perform(() => this.#writer.follow(bytes, options))
  }

  /** Undefined when `offset` lies outside of [logStartOffset, endOffset]. */
  read(offset: number, options: ReadOptions): LogSlice | undefined {
    this.#check()
    if (offset < this.logStartOffset || offset > this.endOffset) return undefined
    try {
      return this.#reader.read(offset, options)
    } catch (error) {
      throw this.#failed(error)
    }
  }

  /** Aborted transactions that overlap [fromOffset, toOffset); may include more than needed. */
  abortedTransactions(range: { fromOffset: number; toOffset: number }): AbortedTransaction[] {
    return this.#perform(() => this.#parts.segments.abortedIn(range))
  }

  /** The first record with this timestamp or a later one; it may lie beyond the high watermark. */
  offsetForTimestamp(timestamp: number): TimestampedOffset | undefined {
    const { logStartOffset } = this
    return this.#perform(() => findFirstSince(this.#parts, { timestamp, logStartOffset }))
  }

  /** Throws CHANGED_BY_ANOTHER_PROCESS, and goes offline, unless the newest segment ends where this log has left it. */
  expectUnchanged(): void {
    this.#perform(() => {
      const { isChangedByOthers } = this.#parts.segments.active
      if (isChangedByOthers) throw new StorageError('CHANGED_BY_ANOTHER_PROCESS', this.folder)
    })
  }

  /** The first record with the largest timestamp; may lie below the log start, in a batch that straddles it. */
  offsetOfMaxTimestamp(): TimestampedOffset | undefined {
    return this.#perform(() => findNewest(this.#parts))
  }

  /** The largest known epoch that is at most `epoch`, and its end offset; -1 and -1 when there is none. */
  endOffsetForEpoch(epoch: number): EpochEndOffset {
    return this.#parts.epochs.endOffsetFor(epoch, this.endOffset)
  }

  /** The epoch of the leader that wrote the record at `offset`. */
  epochAt(offset: number): number | undefined {
    return this.#parts.epochs.epochAt(offset)
  }

  /** Starts a leader epoch at the current end, whether or not it ever writes (KIP-101). */
  beginEpoch(epoch: number): void {
    const { epochs } = this.#parts
    assert(epoch >= (epochs.latest ?? -1), 'leader epochs grow', { epoch, latest: epochs.latest })
    this.#perform(() => epochs.assign(epoch, this.endOffset))
  }

  /**
   * Drops every batch that holds an offset at or beyond `offset`; returns the new end offset. If the recovery
   * point moved back, the caller must checkpoint it before appending: recovery trusts everything below it. Damage below
   * `offset` also drops all records after it; throws CORRUPT instead if any of them is below `keepTo`.
   */
  truncateTo(offset: number, options: { timestamp: number; keepTo?: number }): number {
    return this.#perform(() => this.#cuts.truncateTo(offset, options))
  }

  /** Drops everything and restarts the empty log at `offset`. The caller must checkpoint as after `truncateTo`. */
  truncateFullyAndStartAt(offset: number, moment: { timestamp: number }): void {
    this.#perform(() => this.#cuts.restartAt(offset, moment))
  }

  /** Raises the first readable offset: DeleteRecords, the leader's log start. Bytes stay until `retain`. */
  advanceLogStart(offset: number): void {
    this.#perform(() => this.#cuts.advanceStart(offset))
  }

  /**
   * Drops the oldest segments that have expired or lie below the log start, but nothing that is not yet replicated.
   * Their files are renamed, and stay until `removeDropped`.
   */
  retain(rules: RetentionRules, moment: { timestamp: number }): Retained {
    return this.#perform(() => this.#cuts.retain(rules, moment))
  }

  /** Makes everything below `upTo` (by default the end) durable, and advances the recovery point. */
  flush(upTo: number = this.endOffset): void {
    if (upTo > this.recoveryPoint) this.#flushNow(flushSteps(this.#parts, this.#writer, upTo))
  }

  /** The same up to the present end, for a caller that performs the syncs. The log stays in use meanwhile. */
  beginFlush(): LogFlush {
    return this.#begin(flushSteps(this.#parts, this.#writer, this.endOffset))
  }

  /** Syncs a path that the flush in progress has named, and blocks meanwhile. Throws FileError, for the flush. */
  syncNow(path: string): void {
    const { place, segments } = this.#parts
    if (!segments.active.syncIfAt(path)) syncPath(place.files, path)
  }

  /**
   * After an unclean shutdown, writes some of the batches again whose sync may have failed.
   * Returns their size: 0 when none is left, or while a flush runs, which does the same first.
   */
  rewriteUnproven(): number {
    if (this.#writer.flushingTo !== undefined) return 0
    const segment = nextToRewrite(this.#parts, this.recoveryPoint, this.endOffset)
    return segment === undefined ? 0 : this.#perform(() => rewriteBatches(this.#parts, segment))
  }

  /** Makes the names of all segments durable, for callers that sync the active segment themselves. */
  syncNames(): void {
    this.#flushNow(nameSteps(this.#parts, this.#writer))
  }

  /**
   * Flushes the oldest unflushed segment that was sealed by `timestamp`; false when there is none. The kernel writes
   * dirty pages back in the background, so some time after a roll this costs little.
   */
  flushSealed(timestamp: number): boolean {
    if (this.#writer.flushingTo !== undefined) return false
    const end = this.#parts.segments.endOfSealed(this.recoveryPoint, timestamp)
    if (end !== undefined) this.flush(end)
    return end !== undefined
  }

  /** Rolls a new segment, unless the active one is empty. */
  roll(timestamp: number): void {
    if (this.#parts.segments.active.sizeBytes === 0) return
    this.#perform(() => this.#writer.roll(this.endOffset, timestamp))
  }

  /** Oldest first; the last one is active. */
  segments(): SegmentView[] {
    const { segments } = this.#parts
    return this.#perform(() =>
      Array.from(segments, ({ baseOffset, sizeBytes, maxTimestamp }, index) => {
        const isLast = index === segments.count - 1
        const endOffset = isLast ? this.endOffset : segments.at(index + 1).baseOffset
        return { baseOffset, endOffset, sizeBytes, maxTimestamp }
      }),
    )
  }

  /** When each segment was last written, oldest first. It costs a call to the file system for each. */
  segmentTimes(): { readonly baseOffset: number; readonly modifiedAt: number }[] {
    return this.#perform(() =>
      Array.from(this.#parts.segments, ({ baseOffset, modifiedAt }) => ({
        baseOffset,
        modifiedAt,
      })),
    )
  }

  /** Whether `offset` lies in an earlier segment than `later`, which may not be written yet. */
  isBeforeSegmentOf(later: number, offset: number): boolean {
    const { segments } = this.#parts
    if (offset >= segments.active.baseOffset) return false
    return segments.indexOf(offset) < segments.indexOf(later)
  }

  /** The producer's epoch, and where its open transaction starts or -1; undefined if it is not known. */
  producer(
    producerId: number,
  ): { readonly epoch: number; readonly transactionStartOffset: number } | undefined {
    return this.#parts.producers.entry(producerId)
  }

  /** The state of each known producer. */
  producers(): ProducerView[] {
    return this.#parts.producers.views()
  }

  /** Forgets producers idle for `producerIdExpirationMs`. */
  expireProducers(timestamp: number): void {
    const { place, producers } = this.#parts
    producers.expire(timestamp, place.config.producerIdExpirationMs)
  }

  /** Number of files that belong to dropped segments and are not yet removed. */
  get droppedFiles(): number {
    return this.#parts.dropped.fileCount
  }

  /** Removes up to `count` files that were dropped by `timestamp`; returns how many are left. */
  removeDropped(count: number, timestamp: number = Number.POSITIVE_INFINITY): number {
    return this.#perform(() => this.#parts.dropped.remove(count, timestamp))
  }

  /** Flushes and closes all files; once every log has done so the clean-shutdown marker may be written. With `keeps`
   *  false nothing is flushed: the folder is about to be removed. */
  close(keeps = true): void {
    if (this.#state === 'open' && keeps) this.#flushNow(this.#closeSteps())
    else this.#release()
  }

  /** The same for a caller that performs the syncs. Nothing else may use the log from now on. */
  beginClose(): LogFlush {
    return this.#begin(this.#closeSteps())
  }

  /** The folder was renamed. Later work must happen there: a new log may take the old name. */
  followTo(folder: string): void {
    const { dropped, place, segments } = this.#parts
    for (const segment of segments) segment.release()
    dropped.forget()
    this.#writer.revision++
    place.folder = folder
  }

  /** Begins a move to another log directory, in which `folder` is new. */
  relocateTo(folder: string): Relocation {
    this.#check()
    return new Relocation(this.#parts, this.#writer, folder, () => this.#check())
  }

  *#closeSteps(): FlushSteps {
    yield* closeSteps(this.#parts, this.#writer)
    this.#release()
  }

  #begin(steps: FlushSteps): LogFlush {
    this.#check()
    // The sync in flight may have failed already, and a second sync of the same file would not say so.
    assert(this.#writer.flushingTo === undefined, 'a log has one flush at a time')
    const flush = flushOf(this.#writer, steps)
    return { next: (error) => this.#perform(() => flush.next(error)) }
  }

  #flushNow(steps: FlushSteps): void {
    const flush = this.#begin(steps)
    const { files } = this.#parts.place
    for (let paths = flush.next(); paths !== undefined; paths = flush.next()) {
      for (const path of paths) this.#perform(() => syncPath(files, path))
    }
  }

  #release(): void {
    if (this.#state === 'open') this.#state = 'closed'
    for (const segment of this.#parts.segments) {
      try {
        segment.release()
      } catch (error) {
        // Everything worth keeping is synced, and the descriptor is released even when close fails.
        if (!(error instanceof FileError)) throw error
      }
    }
  }

  #check(): void {
    if (this.#state !== 'open') throw new StorageError('OFFLINE', this.folder)
  }

  #perform<Result>(work: () => Result): Result {
    this.#check()
    try {
      return work()
    } catch (error) {
      throw this.#failed(error)
    }
  }

  /**
   * After a failure memory and disk may disagree, and only recovery reconciles them. Corrupt data fails only the read
   * that hits it.
   */
  #failed(error: unknown): unknown {
    if (!(error instanceof StorageError && error.isOfOneBatch)) this.#state = 'offline'
    return toStorageError(error, this.folder)
  }
}
