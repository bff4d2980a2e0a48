// The first half of a round: maps every key of the dirty part to its last offset. Aborted data and markers are skipped.
// When the map is full it ends early, and the round covers only what was mapped.

import { RecordBatch, RecordCursor } from '@actorlog/records'
import { type LogPlace, OFFSET_INDEX_SUFFIX, offsetFileName } from '../format.ts'
import { OffsetIndex } from '../offset-index.ts'
import type { AbortedEntry } from '../transaction-index.ts'
import { nextWithin, recordBytesMax } from '../unreadable.ts'
import { CleanedTransactions } from './cleaned-transactions.ts'
import type { OffsetMap } from './offset-map.ts'
import { SealedBatches } from './sealed-batches.ts'
import type { GroupedSegment } from './segment-groups.ts'

/** What to map. */
export interface DirtyRange {
  /** From the segment of `firstDirtyOffset` on. */
  readonly segments: readonly GroupedSegment[]
  readonly firstDirtyOffset: number
  readonly aborted: readonly AbortedEntry[]
  readonly buffer: Uint8Array
}

/** Fills a map, a limited number of bytes at a time. */
export class DirtyKeys {
  readonly #place: LogPlace
  readonly #range: DirtyRange
  readonly #map: OffsetMap
  readonly #transactions: CleanedTransactions
  readonly #cursor = new RecordCursor()
  #index = 0
  /** Bytes processed of the current batch, after decompression. */
  #workedBytes = 0
  #batches: SealedBatches | undefined

  constructor(place: LogPlace, range: DirtyRange, map: OffsetMap) {
    this.#place = place
    this.#range = range
    this.#map = map
    this.#transactions = new CleanedTransactions(range.aborted, range.firstDirtyOffset)
  }

  /** Maps about `sizeBytes` bytes of the log; true once everything is mapped or the map is full. */
  step(sizeBytes: number): boolean {
    let left = sizeBytes
    while (left > 0) {
      const segment = this.#range.segments[this.#index]
      if (segment === undefined) return true
      this.#batches ??= this.#open(segment)
      if (this.#batches.next()) {
        this.#workedBytes = this.#batches.sizeBytes
        const fits = this.#take(this.#batches)
        left -= this.#workedBytes
        if (fits) continue
        this.close()
        return true
      }
      // Offsets without records, up to the next segment, are covered too.
      this.#map.latestOffset = segment.endOffset - 1
      this.close()
      this.#index++
    }
    return false
  }

  close(): void {
    this.#batches?.close()
    this.#batches = undefined
  }

  #open({ baseOffset, sizeBytes }: GroupedSegment): SealedBatches {
    const { buffer, firstDirtyOffset } = this.#range
    const startPosition =
      firstDirtyOffset <= baseOffset ? 0 : this.#positionBelow(baseOffset, firstDirtyOffset)
    return new SealedBatches(this.#place, { baseOffset, startPosition, sizeBytes }, buffer)
  }

  #positionBelow(baseOffset: number, offset: number): number {
    const { files, folder } = this.#place
    const path = `${folder}/${offsetFileName(baseOffset, OFFSET_INDEX_SUFFIX)}`
    const index = new OffsetIndex(files, path, baseOffset)
    try {
      return index.positionBelow(offset)
    } finally {
      index.file.close()
    }
  }

  /** False when the map is full. */
  #take({ bytes, at }: SealedBatches): boolean {
    const { firstDirtyOffset } = this.#range
    const lastOffset = RecordBatch.lastOffset(bytes, at)
    if (lastOffset < firstDirtyOffset) return true
    if (RecordBatch.isControl(bytes, at)) this.#transactions.isSpent(bytes, at)
    else if (!this.#transactions.isAborted(bytes, at) && !this.#putAll(bytes, at)) return false
    this.#map.latestOffset = lastOffset
    return true
  }

  #putAll(bytes: Uint8Array, at: number): boolean {
    const [cursor, map] = [this.#cursor, this.#map]
    cursor.open(bytes, at)
    if (RecordBatch.codecId(bytes, at) !== 0) this.#workedBytes = cursor.bytes.length
    const bytesMax = recordBytesMax(bytes, at, this.#place)
    while (nextWithin(cursor, bytesMax, this.#place.folder)) {
      const { offset, keyStart, keySizeBytes } = cursor
      if (keySizeBytes < 0 || offset < this.#range.firstDirtyOffset) continue
      if (!map.put(cursor.bytes, keyStart, keyStart + keySizeBytes, offset)) return false
    }
    return true
  }
}
