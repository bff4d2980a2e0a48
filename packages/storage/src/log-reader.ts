// Finds the bytes for a fetch. Positions near the end and of sequential readers are cached; all others cost one search
// in the offset index and a short scan.

import { firstBytes } from '@actorlog/bytes'
import { RecordBatch, stepBatch } from '@actorlog/records'
import type { LogPlace } from './format.ts'
import type { LogParts } from './log-parts.ts'
import type { LentRegion, RegionEvents, RegionPlace } from './log-region.ts'
import type { LogSlice, ReadOptions, SliceRead, SliceRegion } from './log-types.ts'
import type { LogWriter } from './log-writer.ts'
import { RecentReads } from './recent-batches.ts'
import type { BatchHeader, Segment } from './segment.ts'
import { StorageError } from './storage-error.ts'

/** Reads one log. */
export class LogReader {
  readonly recent: RecentReads = new RecentReads()
  readonly #parts: LogParts
  readonly #writer: LogWriter
  /** Takes the log offline; returns the error to throw. */
  readonly failed: (error: unknown) => unknown

  constructor(parts: LogParts, writer: LogWriter, failed: (error: unknown) => unknown) {
    this.#parts = parts
    this.#writer = writer
    this.failed = failed
  }

  /** Batches from the one that holds `offset` up to the bound; `offset` lies in the log. */
  read(offset: number, options: ReadOptions): LogSlice {
    const { segments } = this.#parts
    const bound = Math.min(options.upTo, this.#writer.endOffset)
    for (let index = segments.indexOf(offset); index < segments.count; index++) {
      const segment = segments.at(index)
      if (offset >= bound || segment.baseOffset >= bound) break
      const isLast = index === segments.count - 1
      const segmentEnd = isLast ? this.#writer.endOffset : segments.at(index + 1).baseOffset
      const start = this.#positionOf(segment, offset)
      const end = bound >= segmentEnd ? segment.sizeBytes : this.#positionOf(segment, bound)
      if (start >= end) {
        // Compaction may have left nothing at or after the offset in this segment.
        if (start === segment.sizeBytes || segment.batchSizeAt(start) > 0) continue
        throw new StorageError('CORRUPT', this.place.folder)
      }
      const mayExceed = options.minOneBatch === true && end - start > options.maxBytes
      const first = mayExceed ? segment.headerAt(start) : undefined
      const sizeBytes = Math.min(end - start, Math.max(options.maxBytes, first?.sizeBytes ?? 0))
      // Unlike a scan, the writer cannot be misled by damage.
      const isEndKnown = isLast && (bound === segmentEnd || this.#writer.recent.find(bound) === end)
      return new Slice(this, segment, {
        endOffset: isEndKnown && sizeBytes === end - start ? bound : undefined,
        first,
        offset,
        position: start,
        sizeBytes,
        holdsBatch: options.minOneBatch === true || sizeBytes === end - start,
      })
    }
    return {
      position: 0,
      sizeBytes: 0,
      segmentBaseOffset: offset,
      readInto: () => nothing(offset),
      region: () => undefined,
      lend: () => undefined,
    }
  }

  get place(): LogPlace {
    return this.#parts.place
  }

  /** Position of the batch that holds `offset`, or of the first one after it. */
  #positionOf(segment: Segment, offset: number): number {
    const isActive = segment === this.#parts.segments.active
    const newest = isActive ? this.#writer.recent.find(offset) : undefined
    if (newest !== undefined) return newest
    return this.recent.find(segment.baseOffset, offset) ?? segment.positionOf(offset)
  }
}

interface SlicePlace {
  /** Given if the slice is known to end with a whole batch, below this offset. */
  readonly endOffset: number | undefined
  /** Given if it has been read. */
  readonly first: BatchHeader | undefined
  readonly offset: number
  readonly position: number
  readonly sizeBytes: number
  /** The slice holds at least one whole batch, whatever the reader's limit. */
  readonly holdsBatch: boolean
}

type WholeBatches = SliceRegion<Omit<RegionPlace, 'file'>>

class Slice implements LogSlice {
  readonly position: number
  readonly sizeBytes: number
  readonly #reader: LogReader
  readonly #segment: Segment
  readonly #offset: number
  readonly #endOffset: number | undefined
  readonly #first: BatchHeader | undefined
  readonly #holdsBatch: boolean

  constructor(reader: LogReader, segment: Segment, place: SlicePlace) {
    const { offset, position, sizeBytes, holdsBatch } = place
    this.#reader = reader
    this.#segment = segment
    this.#offset = offset
    this.#endOffset = place.endOffset
    this.#first = place.first
    this.#holdsBatch = holdsBatch
    this.position = position
    this.sizeBytes = sizeBytes
  }

  get segmentBaseOffset(): number {
    return this.#segment.baseOffset
  }

  readInto(target: Uint8Array): SliceRead {
    const length = Math.min(target.length, this.sizeBytes)
    const end = this.#fill(firstBytes(target, length))
    let at = 0
    let endOffset = -1
    for (;;) {
      const step = stepBatch(target, at, end)
      // Whole batches are served first: only a read that starts at the damage fails.
      if (at > 0 && typeof step !== 'number') break
      if (step === 'end' && !this.#mustHoldBatch(length)) break
      if (
        typeof step !== 'number' ||
        (at === 0 &&
          this.#isOfElsewhere(RecordBatch.baseOffset(target, 0), RecordBatch.lastOffset(target, 0)))
      )
        throw new StorageError('CORRUPT', this.#reader.place.folder)
      endOffset = RecordBatch.nextOffset(target, at)
      at += step
    }
    if (at > 0) this.#reader.recent.add(this.segmentBaseOffset, endOffset, this.position + at)
    return { sizeBytes: at, endOffset }
  }

  region(events: RegionEvents): SliceRegion | undefined {
    return this.#asRegion((place) => this.#segment.region(place, events))
  }

  lend(): SliceRegion<LentRegion> | undefined {
    return this.#asRegion((place) => this.#segment.lend(place))
  }

  #asRegion<Region>(
    make: (place: WholeBatches['region']) => Region | undefined,
  ): SliceRegion<Region> | undefined {
    try {
      const found = this.#wholeBatches()
      if (found === undefined) return undefined
      const region = make(found.region)
      return region && { region, endOffset: found.endOffset, nextOffset: found.nextOffset }
    } catch (error) {
      throw this.#reader.failed(error)
    }
  }

  /** Reads only the first header and the last few. As in Kafka, damage between them is sent as it is. */
  #wholeBatches(): WholeBatches | undefined {
    const segment = this.#segment
    const { position, sizeBytes } = this
    if (!segment.prefetch(position, sizeBytes)) return undefined
    const first = this.#first ?? segment.headerAt(position)
    if (first === undefined || first.sizeBytes > sizeBytes) return undefined
    const { baseOffset, lastOffset } = first
    if (this.#isOfElsewhere(baseOffset, lastOffset)) return undefined
    const limit = position + sizeBytes
    const end =
      this.#endOffset === undefined
        ? endOfBatches(segment, { position, lastOffset }, limit)
        : { position: limit, offset: this.#endOffset, nextOffset: this.#endOffset }
    if (end === undefined || end.position === position) return undefined
    if (end.offset !== undefined)
      this.#reader.recent.add(this.segmentBaseOffset, end.offset, end.position)
    const region = { position, length: end.position - position, baseOffset }
    return { region, endOffset: end.offset ?? -1, nextOffset: end.nextOffset }
  }

  /** A corrupt length may exceed the slice: the read must fail, as an empty result would look like the log's end. */
  #mustHoldBatch(length: number): boolean {
    return this.#holdsBatch && length === this.sizeBytes
  }

  /** A misdirected read may return valid batches from elsewhere, which must be neither served nor cached. */
  #isOfElsewhere(baseOffset: number, lastOffset: number): boolean {
    if (lastOffset < this.#offset) return true
    // After compaction this may be an ordinary gap, so a second read decides.
    return baseOffset > this.#offset && this.#segment.baseOffsetAt(this.position) !== baseOffset
  }

  #fill(target: Uint8Array): number {
    try {
      return this.#segment.read(target, this.position)
    } catch (error) {
      throw this.#reader.failed(error)
    }
  }
}

/**
 * Where the whole batches below `limit` end, from the `first` one on; undefined at damage. The offset there is
 * given only if the batches follow each other without a gap, which rules out a misdirected read.
 */
function endOfBatches(
  segment: Segment,
  first: { readonly position: number; readonly lastOffset: number },
  limit: number,
):
  | { readonly position: number; readonly offset: number | undefined; readonly nextOffset: number }
  | undefined {
  const entry = segment.offsetIndex.entryBefore(limit)
  const known = entry !== undefined && entry.position > first.position ? entry : first
  const scanner = segment.headersFrom(known.position)
  if (!scanner.next()) return undefined
  const isKnown = RecordBatch.lastOffset(scanner.bytes, scanner.at) === known.lastOffset
  let offset = isKnown ? RecordBatch.baseOffset(scanner.bytes, scanner.at) : undefined
  let nextOffset = RecordBatch.baseOffset(scanner.bytes, scanner.at)
  do {
    const { bytes, at, position, sizeBytes } = scanner
    if (position + sizeBytes > limit) return { position, offset, nextOffset }
    nextOffset = RecordBatch.nextOffset(bytes, at)
    const follows = RecordBatch.baseOffset(bytes, at) === offset
    offset = follows ? nextOffset : undefined
    if (position + sizeBytes === limit) return { position: limit, offset, nextOffset }
  } while (scanner.next())
  return undefined
}

function nothing(endOffset: number): SliceRead {
  return { sizeBytes: 0, endOffset }
}
