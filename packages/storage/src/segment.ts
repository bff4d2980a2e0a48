// One segment: a run of batches in one `.log` file, and the three indexes beside it. Batches are first
// counted and indexed (`add`), then written, many at once. Files of old segments are opened on demand.

import { assert } from '@actorlog/assert'
import { type File, syncPath } from '@actorlog/io-interfaces'
import { RecordBatch } from '@actorlog/records'
import { BatchScanner, LOOKUP_BUFFER_BYTES } from './batch-scanner.ts'
import type { EntryFile } from './entry-file.ts'
import {
  LOG_SUFFIX,
  type LogPlace,
  OFFSET_INDEX_SUFFIX,
  offsetFileName,
  RELATIVE_OFFSET_MAX,
  TIME_INDEX_SUFFIX,
  TRANSACTION_INDEX_SUFFIX,
} from './format.ts'
import { type LentRegion, LogRegion, type RegionEvents, type RegionPlace } from './log-region.ts'
import { OffsetIndex } from './offset-index.ts'
import type { PendingSync } from './pending-sync.ts'
import { TimeIndex } from './time-index.ts'
import { TransactionIndex } from './transaction-index.ts'

/** Shared by all lookups on this thread: no lookup keeps it past its call. */
const lookupBuffer = new Uint8Array(LOOKUP_BUFFER_BYTES)
const headerBuffer = lookupBuffer.subarray(0, RecordBatch.HEADER_BYTES)

/** The indexes that every segment has. */
const INDEX_SUFFIXES = [OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX] as const

/** What a reader needs of a batch's header. */
export interface BatchHeader {
  readonly sizeBytes: number
  readonly baseOffset: number
  readonly lastOffset: number
}

/** A part of a log, from `baseOffset` up to the next segment's. */
export class Segment {
  readonly baseOffset: number
  readonly #place: LogPlace
  /** Wall clock; for existing segments, the time of the open. The previous segment was sealed at that time. */
  readonly createdAt: number
  /** Counts cuts of the log file: a copy made before the latest one is stale. */
  cuts = 0
  /** The positions of batches that recovery has read, but that may be only in the page cache: see `rewrite.ts`. */
  unproven: { readonly start: number; readonly end: number } | undefined
  #file: File | undefined
  /** Those that read `#file`. */
  #regions: Set<LogRegion> | undefined
  #offsetIndex: OffsetIndex | undefined
  #timeIndex: TimeIndex | undefined
  #transactionIndex: TransactionIndex | undefined
  /** Bytes added; up to `#writtenBytes` they are in the file, up to `#syncedBytes` durable. */
  #sizeBytes: number
  #writtenBytes: number
  #syncedBytes = 0
  /** The log file was created or cut since it was last synced. */
  #logDirty = false
  /** The suffixes of the indexes that have changed, besides those whose open files say so. */
  #unsyncedIndexes: Set<string> | undefined
  /** The time index ends with the newest record, as `finish` leaves it. */
  #isFinished = true
  #bytesSinceEntry = 0
  /** After an open, undefined until first needed: finding it reads the time index and the log. */
  #maxTimestamp: number | undefined
  #offsetOfMaxTimestamp = -1
  /** Undefined until read. */
  #firstTimestamp: number | undefined

  private constructor(place: LogPlace, baseOffset: number, createdAt: number, sizeBytes: number) {
    this.#place = place
    this.baseOffset = baseOffset
    this.createdAt = createdAt
    this.#sizeBytes = sizeBytes
    this.#writtenBytes = sizeBytes
  }

  /** A new, empty segment; existing files with its names are leftovers and are emptied. */
  static create(place: LogPlace, baseOffset: number, timestamp: number): Segment {
    const segment = new Segment(place, baseOffset, timestamp, 0)
    segment.#open().truncate(0)
    segment.#logDirty = true
    segment.#emptyIndexes()
    return segment
  }

  /** The same in a new folder, where there are no leftovers. */
  static createFirst(place: LogPlace, baseOffset: number, timestamp: number): Segment {
    const segment = new Segment(place, baseOffset, timestamp, 0)
    segment.#open()
    segment.#logDirty = true
    for (const suffix of INDEX_SUFFIXES) place.files.open(segment.#pathOf(suffix), 'create').close()
    segment.#countNone()
    return segment
  }

  /** A segment whose `.log` file exists. */
  static open(place: LogPlace, baseOffset: number, timestamp: number): Segment {
    const file = place.files.open(pathOf(place, baseOffset, LOG_SUFFIX), 'update')
    const segment = new Segment(place, baseOffset, timestamp, file.size())
    file.close()
    return segment
  }

  get sizeBytes(): number {
    return this.#sizeBytes
  }

  /** Whether the log file has another size than our own writes have given it. */
  get isChangedByOthers(): boolean {
    return this.#open().size() !== this.#writtenBytes
  }

  get logPath(): string {
    return this.#pathOf(LOG_SUFFIX)
  }

  get unsyncedBytes(): number {
    return this.#sizeBytes - this.#syncedBytes
  }

  get offsetIndex(): OffsetIndex {
    this.#offsetIndex ??= new OffsetIndex(
      this.#place.files,
      this.#pathOf(OFFSET_INDEX_SUFFIX),
      this.baseOffset,
    )
    return this.#offsetIndex
  }

  get timeIndex(): TimeIndex {
    this.#timeIndex ??= new TimeIndex(
      this.#place.files,
      this.#pathOf(TIME_INDEX_SUFFIX),
      this.baseOffset,
    )
    return this.#timeIndex
  }

  get transactionIndex(): TransactionIndex {
    this.#transactionIndex ??= new TransactionIndex(
      this.#place.files,
      this.#pathOf(TRANSACTION_INDEX_SUFFIX),
      this.baseOffset,
    )
    return this.#transactionIndex
  }

  /** Largest timestamp of a record here; -1 when there is none. */
  get maxTimestamp(): number {
    if (this.#maxTimestamp === undefined) this.#readMaxTimestamp()
    return this.#maxTimestamp as number
  }

  /** The same, or the log file's modification time if no record has a timestamp: retention measures age from it. */
  get largestTimestamp(): number {
    const { maxTimestamp } = this
    return maxTimestamp >= 0 ? maxTimestamp : this.modifiedAt
  }

  /** The wall-clock time of the last write to its log file. */
  get modifiedAt(): number {
    return this.#place.files.modifiedAt(this.#pathOf(LOG_SUFFIX))
  }

  /** Last offset of the first batch that has `maxTimestamp`. */
  get offsetOfMaxTimestamp(): number {
    if (this.#maxTimestamp === undefined) this.#readMaxTimestamp()
    return this.#offsetOfMaxTimestamp
  }

  /** Timestamp of the first batch, from which `segment.ms` counts; -1 without one. */
  get firstTimestamp(): number {
    if (this.#firstTimestamp === undefined) {
      const scanner = this.#lookup(0)
      const isThere = scanner.next()
      this.#firstTimestamp = isThere ? RecordBatch.maxTimestamp(scanner.bytes, scanner.at) : -1
    }
    return this.#firstTimestamp
  }

  /** Whether the batch at `at` must go into a new segment; `timestamp` is the wall clock. */
  mustRollBefore(bytes: Uint8Array, at: number, timestamp: number): boolean {
    const { segmentBytes, segmentMs, segmentIndexBytes } = this.#place.config
    if (RecordBatch.lastOffset(bytes, at) - this.baseOffset > RELATIVE_OFFSET_MAX) return true
    if (this.#sizeBytes === 0) return false
    if (this.#sizeBytes > segmentBytes - RecordBatch.sizeBytes(bytes, at)) return true
    const age = this.#age(RecordBatch.maxTimestamp(bytes, at), timestamp)
    if (age > segmentMs - this.#rollJitterMs()) return true
    return this.offsetIndex.isFull(segmentIndexBytes) || this.timeIndex.isFull(segmentIndexBytes)
  }

  /** Counts and indexes the batch at `at`: one entry per `index.interval.bytes`, never for the first batch. */
  add(bytes: Uint8Array, at: number): void {
    const sizeBytes = RecordBatch.sizeBytes(bytes, at)
    const lastOffset = RecordBatch.lastOffset(bytes, at)
    const maxTimestamp = RecordBatch.maxTimestamp(bytes, at)
    assert(
      lastOffset - this.baseOffset <= RELATIVE_OFFSET_MAX,
      'a segment spans 31 bits of offsets',
    )
    if (maxTimestamp > this.maxTimestamp) {
      this.#maxTimestamp = maxTimestamp
      this.#offsetOfMaxTimestamp = lastOffset
    }
    if (this.#sizeBytes === 0) this.#firstTimestamp = maxTimestamp
    if (this.#bytesSinceEntry > this.#place.config.indexIntervalBytes) {
      this.offsetIndex.append(lastOffset, this.#sizeBytes)
      this.timeIndex.appendIfLarger(this.maxTimestamp, this.#offsetOfMaxTimestamp)
      this.#bytesSinceEntry = 0
    }
    this.#isFinished = false
    this.#bytesSinceEntry += sizeBytes
    this.#sizeBytes += sizeBytes
  }

  /** Writes the bytes of the batches that were added since the last write. */
  write(parts: readonly Uint8Array[]): void {
    const first = parts[0]
    if (first === undefined) return
    if (parts.length === 1) this.#open().write(first, this.#writtenBytes)
    else this.#open().writeAll(parts, this.#writtenBytes)
    for (const part of parts) this.#writtenBytes += part.length
    assert(this.#writtenBytes === this.#sizeBytes, 'what is counted is written')
  }

  /** Writes batches that the file holds already, so that the next sync takes them to the disk. */
  overwrite(batches: Uint8Array, position: number): void {
    this.#open().write(batches, position)
    this.#logDirty = true
  }

  /** The batches that were just added came from the file, and need no write. */
  written(): void {
    this.#writtenBytes = this.#sizeBytes
  }

  read(target: Uint8Array, position: number): number {
    return this.#open().read(target, position)
  }

  /** Whether these bytes can be sent from the file; they are then in the page cache. */
  prefetch(position: number, length: number): boolean {
    return this.#open().prefetch?.(position, length) ?? false
  }

  region(
    { position, length, baseOffset }: Omit<RegionPlace, 'file'>,
    events: RegionEvents,
  ): LogRegion {
    this.#regions ??= new Set()
    const place = { file: this.#open(), position, length, baseOffset }
    return new LogRegion(place, this.#regions, events)
  }

  /** Undefined if its files cannot be lent. */
  lend({ position, length, baseOffset }: Omit<RegionPlace, 'file'>): LentRegion | undefined {
    const loan = this.#open().lend?.()
    return loan && { loan, position, length, baseOffset }
  }

  /** A walk over the headers from `start` on, valid until the next lookup on this thread. */
  headersFrom(start: number): BatchScanner {
    return this.#lookup(start)
  }

  /** A walk over the batches in [start, end) of the file. */
  scan(start: number, end: number, buffer: Uint8Array): BatchScanner {
    return new BatchScanner(this.#open(), { start, end, buffer })
  }

  /**
   * Position of the batch that holds `offset`, or of the first one after it; the size when there is none. A scan
   * cannot get past a corrupt batch, so it returns that batch's position instead.
   */
  positionOf(offset: number): number {
    const scanner = this.#lookup(this.offsetIndex.positionBelow(offset))
    while (scanner.next()) {
      if (RecordBatch.lastOffset(scanner.bytes, scanner.at) >= offset) break
    }
    return Math.min(scanner.position, this.#sizeBytes)
  }

  /** Bytes of the batch at `position`, which must be the start of one; 0 when it is corrupt. */
  batchSizeAt(position: number): number {
    return this.headerAt(position)?.sizeBytes ?? 0
  }

  /** Of the batch at `position`, which must be the start of one; undefined when it is corrupt. */
  headerAt(position: number): BatchHeader | undefined {
    const scanner = this.scan(position, this.#writtenBytes, headerBuffer)
    if (!scanner.next()) return undefined
    const { bytes, at, sizeBytes } = scanner
    const baseOffset = RecordBatch.baseOffset(bytes, at)
    return { sizeBytes, baseOffset, lastOffset: RecordBatch.lastOffset(bytes, at) }
  }

  /**
   * Base offset of the batch at `position`, which must be the start of one that holds an offset at or beyond `least`;
   * -1 when it is corrupt, or a different batch.
   */
  baseOffsetAt(position: number, least = 0): number {
    const header = this.headerAt(position)
    return header === undefined || header.lastOffset < least ? -1 : header.baseOffset
  }

  /** The offset after the last batch, and whether the file ends with a whole one; scans from the last index entry. */
  findEnd(): { endOffset: number; whole: boolean } {
    // Thousands of partitions may be empty, and all are opened at every start.
    if (this.#sizeBytes === 0) {
      return { endOffset: this.baseOffset, whole: this.offsetIndex.file.count === 0 }
    }
    const start = this.offsetIndex.lastPosition()
    const scanner = this.#lookup(start)
    let endOffset = this.baseOffset
    while (scanner.next()) endOffset = RecordBatch.nextOffset(scanner.bytes, scanner.at)
    const indexFits = start < this.#sizeBytes || start === 0
    return { endOffset, whole: indexFits && scanner.fault === undefined }
  }

  /** Truncates at `position`, the start of the first batch that holds an offset at or beyond `offset`. */
  truncateTo(offset: number, position: number): void {
    if (position < this.#sizeBytes) this.cutTo(position)
    this.offsetIndex.truncateTo(offset)
    this.timeIndex.truncateTo(offset)
    this.transactionIndex.truncateTo(offset)
    this.#maxTimestamp = undefined
    this.#firstTimestamp = undefined
    this.#bytesSinceEntry = 0
    this.#isFinished = false
  }

  /** Cuts the log file; the caller takes care of the indexes. */
  cutTo(position: number): void {
    this.#detachRegions()
    this.#open().truncate(position)
    this.cuts++
    this.#sizeBytes = position
    this.#writtenBytes = position
    this.#syncedBytes = Math.min(this.#syncedBytes, position)
    const { start = position, end = position } = this.unproven ?? {}
    this.unproven = start < position ? { start, end: Math.min(end, position) } : undefined
    this.#logDirty = true
  }

  /**
   * Empties the indexes and forgets all batches, before a scan of the file adds them again. No file counts as durable
   * afterwards: a killed process may have written or cut any of them without a sync.
   */
  reset(): void {
    this.#emptyIndexes()
    this.#logDirty = true
    this.#unsyncedIndexes = new Set(INDEX_SUFFIXES)
  }

  #emptyIndexes(): void {
    // Old indexes may be damaged in any way, so they are not read.
    this.#closeIndexes()
    for (const suffix of INDEX_SUFFIXES) {
      const file = this.#place.files.open(this.#pathOf(suffix), 'create')
      if (file.size() > 0) this.#markUnsynced(suffix)
      file.truncate(0)
      file.close()
    }
    const path = this.#pathOf(TRANSACTION_INDEX_SUFFIX)
    if (this.#place.files.exists(path)) this.#place.files.remove(path)
    this.cuts++
    this.#countNone()
  }

  #countNone(): void {
    this.#sizeBytes = 0
    this.#syncedBytes = 0
    this.#bytesSinceEntry = 0
    this.#maxTimestamp = -1
    this.#offsetOfMaxTimestamp = this.baseOffset
    this.#firstTimestamp = undefined
  }

  /** Seals the segment: a final time index entry saves a later open the scan for the newest record. */
  finish(): void {
    if (this.#isFinished) return
    if (this.maxTimestamp >= 0) {
      this.timeIndex.appendIfLarger(this.maxTimestamp, this.#offsetOfMaxTimestamp)
    }
    this.#isFinished = true
  }

  /** Makes the log file durable, but for its unproven batches. */
  sync(): void {
    for (const { synced } of this.pendingSyncs()) {
      this.#open().sync()
      synced()
    }
  }

  /** Syncs `path` through the open descriptor if it is the log file; false for any other path. */
  syncIfAt(path: string): boolean {
    if (path !== this.logPath) return false
    this.#open().sync()
    return true
  }

  /** Makes the indexes durable. */
  syncIndexes(): void {
    for (const { path, synced } of this.pendingIndexSyncs()) {
      syncPath(this.#place.files, path)
      synced()
    }
  }

  /** The log file, if it has changed. It must not be cut before `synced` is called. */
  pendingSyncs(): PendingSync[] {
    if (!this.#logDirty && this.unsyncedBytes === 0) return []
    const sizeBytes = this.#sizeBytes
    const synced = (): void => {
      this.#syncedBytes = sizeBytes
      this.#logDirty = false
    }
    return [{ path: this.#pathOf(LOG_SUFFIX), synced }]
  }

  /**
   * Writes out the indexes that have changed. Only for a segment that takes no more batches: recovery rebuilds the
   * indexes of the active one.
   */
  pendingIndexSyncs(): PendingSync[] {
    this.#noteIndexChanges()
    return Array.from(this.#unsyncedIndexes ?? [], (suffix) => {
      this.#indexFile(suffix).complete()
      const synced = (): void => void this.#unsyncedIndexes?.delete(suffix)
      return { path: this.#pathOf(suffix), synced }
    })
  }

  /** Marks all files as durable, as they were before the open. */
  markSynced(): void {
    this.#syncedBytes = this.#sizeBytes
    this.#logDirty = false
    this.#unsyncedIndexes = undefined
    this.unproven = undefined
  }

  /** Closes the file descriptors; any use opens them again. */
  close(): void {
    this.#offsetIndex?.file.writeOut()
    this.#timeIndex?.file.writeOut()
    this.#transactionIndex?.file.writeOut()
    this.release()
  }

  /** The same without a last write: for a log that has been flushed, has failed, or is about to be deleted. */
  release(): void {
    this.#detachRegions()
    this.#file?.close()
    this.#file = undefined
    this.#closeIndexes()
  }

  /** The golden ratio spreads the jitter of successive segments evenly. */
  #rollJitterMs(): number {
    const { rollDraw, rollJitterMs } = this.#place.config
    if (rollDraw === undefined || rollJitterMs === 0) return rollJitterMs
    return Math.floor(((rollDraw + this.baseOffset * 0.618_033_988_75) % 1) * rollJitterMs)
  }

  #pathOf(suffix: string): string {
    return pathOf(this.#place, this.baseOffset, suffix)
  }

  #detachRegions(): void {
    if (this.#regions !== undefined) LogRegion.detach(this.#regions)
  }

  #indexFile(suffix: string): EntryFile {
    if (suffix === OFFSET_INDEX_SUFFIX) return this.offsetIndex.file
    return suffix === TIME_INDEX_SUFFIX ? this.timeIndex.file : this.transactionIndex.file
  }

  #noteIndexChanges(): void {
    const note = (suffix: string, file: EntryFile | undefined): void => {
      if (file?.hasChanged !== true) return
      file.hasChanged = false
      this.#markUnsynced(suffix)
    }
    note(OFFSET_INDEX_SUFFIX, this.#offsetIndex?.file)
    note(TIME_INDEX_SUFFIX, this.#timeIndex?.file)
    note(TRANSACTION_INDEX_SUFFIX, this.#transactionIndex?.file)
  }

  #markUnsynced(suffix: string): void {
    this.#unsyncedIndexes ??= new Set()
    this.#unsyncedIndexes.add(suffix)
  }

  #closeIndexes(): void {
    this.#noteIndexChanges()
    this.#offsetIndex?.file.close()
    this.#timeIndex?.file.close()
    this.#transactionIndex?.file.close()
    this.#offsetIndex = undefined
    this.#timeIndex = undefined
    this.#transactionIndex = undefined
  }

  #open(): File {
    this.#file ??= this.#place.files.open(this.#pathOf(LOG_SUFFIX), 'create')
    return this.#file
  }

  #lookup(start: number): BatchScanner {
    return this.scan(start, this.#writtenBytes, lookupBuffer)
  }

  #age(maxTimestamp: number, timestamp: number): number {
    const { firstTimestamp } = this
    return firstTimestamp < 0 ? timestamp - this.createdAt : maxTimestamp - firstTimestamp
  }

  /** Taken from the last time index entry, or from a newer batch after it. */
  #readMaxTimestamp(): void {
    let { timestamp, offset } = this.timeIndex.last
    const scanner = this.#lookup(this.offsetIndex.positionBelow(offset))
    while (scanner.next()) {
      const newer = RecordBatch.maxTimestamp(scanner.bytes, scanner.at)
      if (newer > timestamp) {
        timestamp = newer
        offset = RecordBatch.lastOffset(scanner.bytes, scanner.at)
      }
    }
    this.#maxTimestamp = timestamp
    this.#offsetOfMaxTimestamp = offset
  }
}

function pathOf(place: LogPlace, baseOffset: number, suffix: string): string {
  return `${place.folder}/${offsetFileName(baseOffset, suffix)}${place.nameSuffix}`
}
