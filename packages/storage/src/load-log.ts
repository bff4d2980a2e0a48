// Opens the files of one log: removes leftovers, checks segments as far as necessary, and reads or rebuilds the state
// in memory (end offset, epochs, producers). After a clean shutdown nothing is scanned.

import { sometimes } from '@actorlog/assert'
import type { Files } from '@actorlog/io-interfaces'
import { CleanPoint } from './compaction/clean-point.ts'
import { DroppedSegments } from './dropped-segments.ts'
import {
  LEADER_EPOCH_CHECKPOINT,
  LOG_SUFFIX,
  type LogPlace,
  OFFSET_INDEX_SUFFIX,
  offsetFileName,
  parseOffsetFileName,
  TRANSACTION_INDEX_SUFFIX,
} from './format.ts'
import { LeaderEpochs } from './leader-epochs.ts'
import { sweepLeftovers } from './leftovers.ts'
import type { LogParts } from './log-parts.ts'
import type { LogOptions, OpenReport } from './log-types.ts'
import { ensureTopicId, writeTopicId } from './partition-metadata.ts'
import { FolderChanges } from './pending-sync.ts'
import { ProducerSnapshots } from './producer-snapshot.ts'
import { ProducerState } from './producer-state.ts'
import {
  type RecoveredSegment,
  rebuildProducers,
  recoverSegment,
  relearnEpochs,
} from './recovery.ts'
import { Segment } from './segment.ts'
import { SegmentList } from './segment-list.ts'
import { SyncMarker } from './sync-marker.ts'

/** A log as loaded from its files. */
export interface LoadedLog {
  readonly parts: LogParts
  readonly endOffset: number
  readonly logStartOffset: number
  readonly recoveryPoint: number
  readonly report: OpenReport
}

type Report = { -readonly [Name in keyof OpenReport]: OpenReport[Name] }

/** Opens a log; a missing folder is created. */
export function loadLog(files: Files, options: LogOptions): LoadedLog {
  const { config, folder, timestamp } = options
  const place: LogPlace = { files, folder, config, nameSuffix: '' }
  // Thousands of logs are opened in a row: each system call counts.
  const isNew = !(options.isThere ?? files.exists(folder))
  const { parentNames = new FolderChanges({ isSynced: false }) } = options
  if (isNew) {
    files.makeFolder(folder)
    parentNames.add()
  }
  const { topicId } = options
  if (topicId !== undefined && isNew) writeTopicId(files, folder, topicId)
  const hasNewId = isNew || (topicId !== undefined && !ensureTopicId(files, folder, topicId))
  const found = isNew ? [] : files.list(folder).files
  const leftoversRemoved = sweepLeftovers(place, found, timestamp)
  const names = leftoversRemoved === 0 ? found : files.list(folder).files
  // After a kill, whatever can be read may still be only in the page cache.
  const isSynced = options.cleanShutdown === true && !hasNewId
  const parts: LogParts = {
    place,
    segments: new SegmentList(),
    epochs: names.includes(LEADER_EPOCH_CHECKPOINT)
      ? LeaderEpochs.load(place)
      : new LeaderEpochs(place),
    producers: new ProducerState(),
    snapshots: new ProducerSnapshots(place, names),
    dropped: new DroppedSegments(place),
    cleanPoint: new CleanPoint(options.firstDirtyOffset),
    syncMarker: new SyncMarker(place, names),
    names: new FolderChanges({ isSynced: isSynced && leftoversRemoved === 0 }),
    parentNames,
    isIdentitySynced: isSynced,
  }
  return new LogLoader(parts, options, names).load(leftoversRemoved)
}

/** One opening of one log. */
class LogLoader {
  readonly #parts: LogParts
  readonly #options: LogOptions
  readonly #names: ReadonlySet<string>
  readonly #recoveryPoint: number
  readonly #clean: boolean
  /**
   * The epoch checkpoint covers the whole log. It does not if deleted records are back because the broker died before
   * it wrote the log start checkpoint: their epochs must then be read from the batches.
   */
  #knowsEpochs = true
  readonly #report: Report = {
    segmentsScanned: 0,
    bytesCut: 0,
    segmentsDropped: 0,
    indexesRebuilt: 0,
    leftoversRemoved: 0,
    batchesReplayed: 0,
  }

  constructor(parts: LogParts, options: LogOptions, names: readonly string[]) {
    this.#parts = parts
    this.#options = options
    this.#names = new Set(names)
    this.#recoveryPoint = options.recoveryPoint ?? 0
    this.#clean = options.cleanShutdown ?? false
  }

  load(leftoversRemoved: number): LoadedLog {
    const { epochs, segments, snapshots } = this.#parts
    const { timestamp } = this.#options
    this.#report.leftoversRemoved = leftoversRemoved
    for (const name of this.#names) {
      const file = parseOffsetFileName(name)
      if (file?.suffix !== LOG_SUFFIX) continue
      segments.push(Segment.open(this.#parts.place, file.offset, timestamp))
    }
    const start = this.#options.logStartOffset ?? 0
    this.#knowsEpochs = epochs.covers(start) || epochs.covers(Math.max(start, this.#firstOffset()))
    const known = this.#knowsEpochs ? [] : epochs.relearn()
    let endOffset = this.#recover()
    epochs.complete(known)
    if (endOffset === undefined || endOffset < start) endOffset = this.#restartAt(start)
    const logStartOffset = Math.max(start, segments.first.baseOffset)
    epochs.truncateFromEnd(endOffset)
    epochs.truncateFromStart(logStartOffset)
    epochs.save(endOffset)
    this.#finishProducers(endOffset)
    // A shutdown does not sync a log without records.
    if (endOffset === 0) this.#parts.isIdentitySynced = false
    if (endOffset === 0 || this.#report.segmentsScanned > 0) this.#parts.names.add()
    const bases = new Set(Array.from(segments, (segment) => segment.baseOffset))
    const { newest } = snapshots
    snapshots.removeWhere((offset) => !bases.has(offset) && offset !== newest)
    // Whatever replaces the records lost in a crash is dirty.
    this.#parts.cleanPoint.cutTo(endOffset)
    const recoveryPoint = this.#clean ? endOffset : Math.min(this.#recoveryPoint, endOffset)
    return { parts: this.#parts, endOffset, logStartOffset, recoveryPoint, report: this.#report }
  }

  /** Offset of the first record; compaction may have removed earlier ones. */
  #firstOffset(): number {
    for (const segment of this.#parts.segments)
      if (segment.sizeBytes > 0) return Math.max(segment.baseOffset, segment.baseOffsetAt(0))
    return 0
  }

  /** Recovers the segments that need it, and returns where the log ends; undefined without segments. */
  #recover(): number | undefined {
    const { segments } = this.#parts
    const firstUntrusted = this.#clean ? segments.count : segments.indexOf(this.#recoveryPoint)
    let endOffset: number | undefined
    for (let index = 0; index < segments.count; index++) {
      const segment = segments.at(index)
      if (endOffset !== undefined && this.#isForeign(segment, endOffset)) {
        this.#dropFrom(index)
        break
      }
      endOffset = undefined
      if (index < firstUntrusted && this.#hasIndexes(segment)) {
        segment.markSynced()
        if (!this.#knowsEpochs && segment.sizeBytes > 0) relearnEpochs(this.#parts, segment)
        if (index < segments.count - 1) continue
        const end = segment.findEnd()
        endOffset = end.endOffset
        if (end.whole) continue
      }
      const recovered = this.#recoverSegment(segment)
      endOffset = recovered.endOffset
      if (recovered.bytesToCut > 0) {
        // In this order: a cut below later segments would leave a gap. And the cut must be durable, or old bytes
        // could reappear behind the batches that replace them.
        this.#dropFrom(index + 1)
        segment.cutTo(segment.sizeBytes)
        this.#parts.syncMarker.sync(segment)
        this.#report.bytesCut += recovered.bytesToCut
        sometimes('recovery.tornTail')
      }
    }
    return endOffset
  }

  /** Whether a segment cannot follow one that was checked and ends at `endOffset`. */
  #isForeign({ baseOffset }: Segment, endOffset: number): boolean {
    // It overlaps the previous segment: a remnant of an earlier incarnation of this log.
    if (baseOffset < endOffset) return true
    return baseOffset > endOffset && this.#options.isContiguous === true
  }

  #hasIndexes(segment: Segment): boolean {
    const { baseOffset } = segment
    if (!this.#names.has(offsetFileName(baseOffset, OFFSET_INDEX_SUFFIX))) return false
    if (!this.#names.has(offsetFileName(baseOffset, TRANSACTION_INDEX_SUFFIX))) return true
    return segment.transactionIndex.isSane(baseOffset)
  }

  #recoverSegment(segment: Segment): RecoveredSegment {
    const { producers, snapshots, syncMarker } = this.#parts
    const isFirst = this.#report.segmentsScanned === 0
    if (this.#clean) sometimes('recovery.indexRebuilt')
    else if (segment.sizeBytes > 0) sometimes('recovery.unclean')
    // After an unclean shutdown, snapshots beyond the recovery point may not be durable.
    if (isFirst && !this.#clean) {
      snapshots.removeWhere((offset) => offset > segment.baseOffset)
      snapshots.rewriteFrom(segment.baseOffset)
    }
    if (isFirst || producers.endOffset !== segment.baseOffset) this.#rebuild(segment.baseOffset)
    const mayHaveFailed = !this.#clean && syncMarker.covers(segment)
    const known = mayHaveFailed ? this.#recoveryPoint : Number.POSITIVE_INFINITY
    const { isGapless = false, rewriteFrom = known } = this.#options
    const recovered = recoverSegment(this.#parts, segment, { isGapless, rewriteFrom })
    snapshots.write(recovered.endOffset, producers.count, producers.entries())
    this.#report.segmentsScanned++
    this.#report.indexesRebuilt++
    return recovered
  }

  #rebuild(endOffset: number): void {
    const replayed = rebuildProducers(this.#parts, endOffset, this.#options)
    this.#report.batchesReplayed += replayed
  }

  #dropFrom(index: number): void {
    const dropped = this.#parts.segments.splice(index)
    this.#parts.dropped.addNewestFirst(dropped, this.#options.timestamp)
    this.#report.segmentsDropped += dropped.length
    const { files, folder } = this.#parts.place
    if (dropped.length > 0) files.syncFolder(folder)
  }

  /** The log is new, or lies wholly below its start offset: it restarts, empty, at `offset`. */
  #restartAt(offset: number): number {
    const { epochs, place, producers, segments, snapshots } = this.#parts
    this.#dropFrom(0)
    epochs.clear()
    snapshots.removeWhere(() => true)
    producers.clear(offset)
    this.#parts.names.add()
    this.#parts.isIdentitySynced = false
    const create = this.#names.size === 0 ? Segment.createFirst : Segment.create
    segments.push(create(place, offset, this.#options.timestamp))
    return offset
  }

  #finishProducers(endOffset: number): void {
    const { producers, snapshots } = this.#parts
    const { batchesReplayed } = this.#report
    const recovered = this.#report.segmentsScanned > 0 && producers.endOffset === endOffset
    if ((snapshots.newest ?? 0) > endOffset) this.#parts.names.add()
    snapshots.removeWhere((offset) => offset > endOffset)
    if (!recovered) this.#rebuild(endOffset)
    if (this.#report.batchesReplayed === batchesReplayed && !recovered) return
    snapshots.write(endOffset, producers.count, producers.entries())
  }
}
