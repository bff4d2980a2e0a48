// One round over one log, in small steps: map the keys of the dirty part, then rewrite group after group. It reads
// sealed segments and writes new files beside them; the log's owner swaps each new segment in.
//
//   step ─▶ step ─▶ … ─▶ written ─▶ (synced) ─▶ swapped by the log ─▶ step ─▶ … ─▶ done

import { CLEANED_SUFFIX, type LogPlace, offsetFileName, SEGMENT_SUFFIXES } from '../format.ts'
import type { AbortedEntry } from '../transaction-index.ts'
import { BatchFilter, type FilterCounts, type LastRecord } from './batch-filter.ts'
import { CleanedTransactions } from './cleaned-transactions.ts'
import { DirtyKeys } from './dirty-keys.ts'
import { OffsetMap, type OffsetMapSize, SLOT_BYTES } from './offset-map.ts'
import { type GroupedSegment, groupSegments } from './segment-groups.ts'
import { type RewriteBuffers, SegmentRewrite } from './segment-rewrite.ts'

/** What a round needs to know about its log, as of the start of the round. */
export interface CompactionPlan {
  readonly place: LogPlace
  /** All sealed segments below `firstUncleanableOffset`, clean ones too: old values in them may be superseded. */
  readonly segments: readonly GroupedSegment[]
  readonly firstDirtyOffset: number
  readonly firstUncleanableOffset: number
  /** Aborted transactions whose markers are in these segments or after them. */
  readonly aborted: readonly AbortedEntry[]
  readonly producers: ReadonlyMap<number, LastRecord>
  /** Whether none of the segments has been cut since. */
  readonly isIntact: () => boolean
}

/** Resources and settings of a round. */
export interface CompactionOptions {
  readonly map: OffsetMapSize
  readonly buffers: RewriteBuffers
  readonly deleteRetentionMs: number
  /** Wall clock. */
  readonly timestamp: number
}

/** A new segment, complete under names that end in `.cleaned`. */
export interface CleanedSegment {
  /** The segments that it replaces; it has the base offset of the first. */
  readonly replaces: readonly GroupedSegment[]
  /** To be made durable before the swap. */
  readonly paths: readonly string[]
}

/** Result of a step. */
export type CompactionStep =
  | { readonly type: 'busy' }
  | { readonly type: 'written'; readonly segment: CleanedSegment }
  /** Everything below `endOffset` is clean. */
  | { readonly type: 'done'; readonly endOffset: number }

const BUSY: CompactionStep = { type: 'busy' }

/** One round. Abandon it when a step throws or the log refuses a segment: the log stays as it is. */
export class Compaction {
  readonly #plan: CompactionPlan
  readonly #options: CompactionOptions
  readonly #map: OffsetMap
  readonly #keys: DirtyKeys
  #filter: BatchFilter | undefined
  #groups: GroupedSegment[][] = []
  /** The group whose new files may still have their `.cleaned` names. */
  #latest: readonly GroupedSegment[] | undefined
  #rewrite: SegmentRewrite | undefined
  bytesRead = 0
  bytesKept = 0

  constructor(plan: CompactionPlan, options: CompactionOptions) {
    const { segments, firstDirtyOffset, firstUncleanableOffset, aborted } = plan
    this.#plan = plan
    this.#options = options
    this.#map = new OffsetMap(mapSize(options.map, firstUncleanableOffset - firstDirtyOffset))
    const dirty = segments.filter(({ endOffset }) => endOffset > firstDirtyOffset)
    const range = { segments: dirty, firstDirtyOffset, aborted, buffer: options.buffers.read }
    this.#keys = new DirtyKeys(plan.place, range, this.#map)
  }

  /** The log's folder. */
  get folder(): string {
    return this.#plan.place.folder
  }

  /** The log's `max.decompressed.message.bytes`. */
  get inflatedRecordBytesMax(): number {
    return this.#plan.place.config.inflatedRecordBytesMax ?? Number.POSITIVE_INFINITY
  }

  /** Whether the log is unchanged: if it was cut, a failed read does not mean corruption. */
  get isIntact(): boolean {
    return this.#plan.isIntact()
  }

  get counts(): FilterCounts {
    return this.#filter?.counts ?? { recordsRead: 0, recordsKept: 0, recordsInvalid: 0 }
  }

  /** Works on about `sizeBytes` bytes of the log. Throws StorageError or FileError. */
  step(sizeBytes: number): CompactionStep {
    if (this.#filter === undefined) {
      if (this.#keys.step(sizeBytes)) this.#beginRewriting()
      return BUSY
    }
    const group = this.#groups[0]
    if (group === undefined) return { type: 'done', endOffset: this.#map.latestOffset + 1 }
    this.#latest = group
    this.#rewrite ??= new SegmentRewrite(this.#plan.place, group, this.#filter, this.#options)
    if (!this.#rewrite.step(sizeBytes)) return BUSY
    this.bytesRead += group.reduce((sum, segment) => sum + segment.sizeBytes, 0)
    this.bytesKept += this.#rewrite.keptBytes
    this.#rewrite = undefined
    this.#groups.shift()
    return { type: 'written', segment: { replaces: group, paths: this.#pathsOf(group) } }
  }

  /** Ends the round: closes open files, and removes output that was not swapped in. */
  close(): void {
    this.#keys.close()
    this.#rewrite?.close()
    if (this.#latest === undefined) return
    for (const path of this.#pathsOf(this.#latest)) this.#plan.place.files.remove(path)
  }

  #beginRewriting(): void {
    const { place, segments, aborted } = this.#plan
    const endOffset = this.#map.latestOffset + 1
    this.#groups = groupSegments(
      segments.filter(({ baseOffset }) => baseOffset < endOffset),
      place.config,
    )
    const startOffset = segments[0]?.baseOffset ?? 0
    this.#filter = new BatchFilter({
      ...this.#plan,
      ...this.#options,
      map: this.#map,
      transactions: new CleanedTransactions(aborted, startOffset),
    })
  }

  #pathsOf(group: readonly GroupedSegment[]): string[] {
    const { files, folder } = this.#plan.place
    const { baseOffset } = group[0] as GroupedSegment
    return SEGMENT_SUFFIXES.map(
      (suffix) => `${folder}/${offsetFileName(baseOffset, suffix)}${CLEANED_SUFFIX}`,
    ).filter((path) => files.exists(path))
  }
}

/** Limits the slots to the number of possible keys: there are no more keys than offsets. */
function mapSize({ memoryBytes, loadFactor }: OffsetMapSize, offsets: number): OffsetMapSize {
  const enough = (Math.ceil(offsets / loadFactor) + 2) * SLOT_BYTES
  return { memoryBytes: Math.min(memoryBytes, enough), loadFactor }
}
