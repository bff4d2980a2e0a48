// Whole batches of a segment that a response sends later, from the file. Before the segment is cut or its file closed,
// its regions are read into memory. So a region yields the bytes that were chosen or none, and keeps no file open.
//
// As in Apache Kafka, the broker does not look at the batches in the middle of a region. A consumer finds damage there
// by its own checks.

import { type File, FileError, type FileLoan, type FileRegion } from '@actorlog/io-interfaces'
import { RecordBatch } from '@actorlog/records'

/** What one change of a segment copies, while its thread serves nobody. */
const DETACHED_BYTES_MAX = 64 * 1024 * 1024

/** Of one file. Beyond it the oldest is read into memory, which also forgets one whose reply was lost on its way. */
const REGIONS_MAX = 1024

/** What the owner of a log learns of its regions. */
export interface RegionEvents {
  /** These bytes were sent without a copy. */
  transferred(sizeBytes: number): void
  /** A region could not be read; `code` is that of a StorageError. */
  failed(code: string): void
}

/** Where a region lies. */
export interface RegionPlace {
  readonly file: Pick<File, 'read' | 'transferTo'>
  readonly position: number
  readonly length: number
  /** Of its first batch. */
  readonly baseOffset: number
}

/** A region for another thread to send; plain data. Its segment keeps nothing of it. */
export interface LentRegion extends Omit<RegionPlace, 'file'> {
  readonly loan: FileLoan
}

/** Regions that overlap, and the part of their file that they cover. */
interface Span {
  readonly start: number
  end: number
  readonly regions: LogRegion[]
}

/** Held once by whoever has chosen it, and readable until its last holder has released it. */
export class LogRegion implements FileRegion {
  readonly length: number
  readonly #place: RegionPlace
  readonly #events: RegionEvents
  /** The regions that are still in the segment's file; this one removes itself. */
  readonly #attached: Set<LogRegion>
  /** Undefined after a failure, and after the last release. */
  #source: 'file' | Uint8Array | undefined = 'file'
  #holders = 1

  /** Reads regions of one file into memory, each byte once: the file is about to change. */
  static detach(regions: Iterable<LogRegion>): void {
    const spans: Span[] = []
    let leftBytes = DETACHED_BYTES_MAX
    for (const region of [...regions].sort((a, b) => a.#place.position - b.#place.position)) {
      const { position, length } = region.#place
      const last = spans.at(-1)
      const span = last !== undefined && position < last.end ? last : undefined
      const addedBytes = Math.max(0, position + length - (span?.end ?? position))
      // Its connection is closed, and the consumer fetches again.
      if (addedBytes > leftBytes) {
        region.#leaveFile(undefined)
        continue
      }
      leftBytes -= addedBytes
      if (span === undefined)
        spans.push({ start: position, end: position + length, regions: [region] })
      else {
        span.end += addedBytes
        span.regions.push(region)
      }
    }
    for (const { start, end, regions } of spans) {
      const copy = new Uint8Array(end - start)
      let readTo = start
      for (const region of regions) {
        const { position, length } = region.#place
        const from = Math.max(position, readTo)
        const unread = copy.subarray(from - start, position + length - start)
        if (unread.length > 0 && !region.read(unread, from - position)) continue
        readTo = Math.max(readTo, position + length)
        region.#leaveFile(copy.subarray(position - start, position + length - start))
      }
    }
  }

  constructor(place: RegionPlace, attached: Set<LogRegion>, events: RegionEvents) {
    const [oldest] = attached.size >= REGIONS_MAX ? attached : []
    if (oldest !== undefined) LogRegion.detach([oldest])
    this.length = place.length
    this.#place = place
    this.#events = events
    this.#attached = attached.add(this)
  }

  read(target: Uint8Array, from: number): boolean {
    const source = this.#source
    if (source === undefined) return false
    if (source !== 'file') {
      target.set(source.subarray(from, from + target.length))
      return true
    }
    const code = this.#readFile(target, from)
    if (code === undefined) return true
    this.#leaveFile(undefined)
    this.#events.failed(code)
    return false
  }

  transferTo(socket: number, from: number): number {
    if (this.#source !== 'file') return 0
    const { file, position } = this.#place
    const count = file.transferTo?.(socket, position + from, this.length - from) ?? 0
    this.#events.transferred(count)
    return count
  }

  retain(): void {
    this.#holders++
  }

  release(): void {
    if (--this.#holders === 0) this.#leaveFile(undefined)
  }

  #leaveFile(source: Uint8Array | undefined): void {
    this.#source = source
    this.#attached.delete(this)
  }

  /** Returns the code of a failure. */
  #readFile(target: Uint8Array, from: number): string | undefined {
    const { file, position, baseOffset } = this.#place
    try {
      if (file.read(target, position + from) < target.length) return 'CORRUPT'
    } catch (error) {
      if (error instanceof FileError) return error.code
      throw error
    }
    // A misdirected read may return valid batches from elsewhere.
    const hasHeader = from === 0 && target.length >= RecordBatch.HEADER_BYTES
    return hasHeader && RecordBatch.baseOffset(target, 0) !== baseOffset ? 'CORRUPT' : undefined
  }
}
