// Moves a log to another directory while it stays in use. Its files are copied a little at a time into what Kafka calls
// a future replica (a `-future` folder); once it has nearly caught up, the rest is copied in one go and the new folder
// replaces the old one:
//
//   step, step, … ─▶ complete: the copy is whole and durable ─▶ checkpoints of the new directory ─▶ moveIn
//
// A crash before `moveIn` leaves the old folder as it was. A crash during it may leave two identical folders, since two
// directories cannot change atomically: the metadata says which one counts.

import { assert, sometimes } from '@actorlog/assert'
import { type Files, folderOf } from '@actorlog/io-interfaces'
import { intactBytes } from '@actorlog/records'
import {
  LEADER_EPOCH_CHECKPOINT,
  LOG_SUFFIX,
  offsetFileName,
  PARTITION_METADATA,
  SEGMENT_SUFFIXES,
  SNAPSHOT_SUFFIX,
} from './format.ts'
import type { LogParts } from './log-parts.ts'
import type { LogWriter } from './log-writer.ts'
import type { Segment } from './segment.ts'
import { StorageError } from './storage-error.ts'

/** Default size of one copy step. */
const CHUNK_BYTES = 1 << 20
const NONE = new Uint8Array(0)

/** How much of one segment has been copied. */
interface Copy {
  /** The segment's `cuts` when the copy began: after another cut it is copied again. */
  readonly cuts: number
  logBytes: number
  hasIndexes: boolean
}

/** The final names of both folders. */
export interface Places {
  /** The partition's folder in its new directory. */
  readonly folder: string
  /** New name of the old folder, in the same directory. */
  readonly aside: string
}

/**
 * One move of one log. Throws FileError, whose path tells which directory failed; the log itself is unchanged.
 * Throws StorageError when the log cannot move because it is offline or damaged.
 */
export class Relocation {
  /** The `-future` folder. */
  readonly folder: string
  /** The new folder has replaced the old one. If `moveIn` fails after that, the log is offline until it is reopened. */
  hasMoved = false
  readonly #parts: LogParts
  readonly #writer: LogWriter
  /** Throws when the log is offline: bytes that it has counted may not be in its files. */
  readonly #check: () => void
  readonly #copies = new Map<Segment, Copy>()
  readonly #unsynced = new Set<string>()
  readonly #buffer = new Uint8Array(CHUNK_BYTES)
  #isComplete = false

  /** Creates the folder, empty but for the topic id. */
  constructor(parts: LogParts, writer: LogWriter, folder: string, check: () => void) {
    this.#parts = parts
    this.#writer = writer
    this.#check = check
    this.folder = folder
    this.#files.makeFolder(folder)
    this.#copyFile(PARTITION_METADATA)
  }

  /** Bytes of the log that are not copied yet. */
  get missingBytes(): number {
    let missing = 0
    for (const segment of this.#parts.segments) {
      missing += segment.sizeBytes - (this.#known(segment)?.logBytes ?? 0)
    }
    return missing
  }

  /** The log is copied up to here, rounded down to a segment boundary. */
  get endOffset(): number {
    for (const segment of this.#parts.segments) {
      if ((this.#known(segment)?.logBytes ?? 0) < segment.sizeBytes) return segment.baseOffset
    }
    return this.#writer.endOffset
  }

  /** Copies some more; false when nothing is left for now. */
  step(sizeBytes: number = CHUNK_BYTES): boolean {
    this.#check()
    const { segments } = this.#parts
    for (const segment of segments) {
      const copy = this.#copyOf(segment)
      if (copy.logBytes < segment.sizeBytes) {
        this.#copyLog(segment, copy, Math.min(sizeBytes, CHUNK_BYTES))
        return true
      }
      if (copy.hasIndexes || segment === segments.active) continue
      this.#copyIndexes(segment)
      copy.hasIndexes = true
      return true
    }
    return false
  }

  /** Files that `complete` would have to sync: the caller may sync them in the background. */
  takeUnsynced(): readonly string[] {
    const paths = [...this.#unsynced]
    this.#unsynced.clear()
    return paths
  }

  /** Copies the rest. When it returns, the folder holds the whole log and is durable. */
  complete(): void {
    const { epochs, segments } = this.#parts
    while (this.step());
    this.#copyIndexes(segments.active)
    this.#writer.revision++
    epochs.save(this.#writer.endOffset)
    const { folder } = this.#parts.place
    const others = this.#files.list(folder).files.filter((name) => name.endsWith(SNAPSHOT_SUFFIX))
    others.push(PARTITION_METADATA, LEADER_EPOCH_CHECKPOINT)
    for (const name of others) this.#copyFile(name)
    this.#removeAllBut(new Set([...others, ...this.#namesOfSegments()]))
    for (const path of this.takeUnsynced()) this.#sync(path)
    this.#files.syncFolder(this.folder)
    this.#isComplete = true
  }

  /** Switches the log to its new directory. Nothing may have been appended since `complete`. */
  moveIn({ folder, aside }: Places): void {
    assert(this.#isComplete && this.missingBytes === 0, 'a log moves as a whole')
    const { cleanPoint, dropped, names, place, segments, snapshots } = this.#parts
    const { folder: old } = place
    for (const segment of segments) segment.release()
    this.#files.rename(this.folder, folder)
    try {
      this.#files.syncFolder(folderOf(folder))
      this.#files.rename(old, aside)
    } catch (error) {
      // Two copies must not coexist while one of them grows: the old one stays, even if its disk fails.
      this.#files.rename(folder, this.folder)
      // Otherwise a power loss brings the copy back under the replica's name, without the records appended from now on.
      this.#files.syncFolder(folderOf(folder))
      throw error
    }
    this.hasMoved = true
    // Until this is durable, a power loss may bring the old folder back, which must not lack anything then.
    this.#files.syncFolder(folderOf(aside))
    place.folder = folder
    for (const segment of segments) segment.markSynced()
    for (const { synced } of [...snapshots.pendingSyncs(), ...names.pendingSyncs(folder)]) synced()
    this.#parts.isIdentitySynced = true
    this.#parts.syncMarker.clear()
    this.#writer.recoveryPoint = this.#writer.endOffset
    dropped.forget()
    cleanPoint.endRound()
    sometimes('log.relocated')
  }

  get #files(): Files {
    return this.#parts.place.files
  }

  #known(segment: Segment): Copy | undefined {
    const copy = this.#copies.get(segment)
    return copy?.cuts === segment.cuts ? copy : undefined
  }

  #copyOf(segment: Segment): Copy {
    let copy = this.#known(segment)
    if (copy === undefined) {
      copy = { cuts: segment.cuts, logBytes: 0, hasIndexes: false }
      this.#copies.set(segment, copy)
    }
    return copy
  }

  /**
   * Copies whole batches, at least one. The log may be sound although a read of it is not, so a damaged copy must not
   * replace it.
   */
  #copyLog(segment: Segment, copy: Copy, sizeBytes: number): void {
    const wantedBytes = Math.max(sizeBytes, segment.batchSizeAt(copy.logBytes))
    const length = Math.min(wantedBytes, segment.sizeBytes - copy.logBytes)
    const buffer = length > this.#buffer.length ? new Uint8Array(length) : this.#buffer
    const read = segment.read(buffer.subarray(0, length), copy.logBytes)
    const batches = buffer.subarray(0, intactBytes(buffer, read))
    if (batches.length === 0) throw new StorageError('CORRUPT', this.#parts.place.folder)
    const name = offsetFileName(segment.baseOffset, LOG_SUFFIX)
    this.#write(name, batches, copy.logBytes)
    copy.logBytes += batches.length
    copy.hasIndexes = false
  }

  /** Copies whole index files, and cuts whatever an earlier file of the same name left after their end. */
  #copyIndexes(segment: Segment): void {
    if (segment.sizeBytes === 0)
      this.#write(offsetFileName(segment.baseOffset, LOG_SUFFIX), NONE, 0)
    // The last entries may still be in memory.
    segment.close()
    for (const name of namesOf(segment)) if (!name.endsWith(LOG_SUFFIX)) this.#copyFile(name)
  }

  #copyFile(name: string): void {
    const { folder } = this.#parts.place
    if (!this.#files.exists(`${folder}/${name}`)) return
    const file = this.#files.open(`${folder}/${name}`, 'read')
    try {
      let at = 0
      do {
        const read = file.read(this.#buffer, at)
        this.#write(name, this.#buffer.subarray(0, read), at)
        at += read
      } while (at < file.size())
    } finally {
      file.close()
    }
  }

  /** Writes at `position`, and cuts the file after it. */
  #write(name: string, bytes: Uint8Array, position: number): void {
    const path = `${this.folder}/${name}`
    const file = this.#files.open(path, 'create')
    this.#unsynced.add(path)
    try {
      if (file.size() > position) file.truncate(position)
      if (bytes.length > 0) file.write(bytes, position)
    } finally {
      file.close()
    }
  }

  #sync(path: string): void {
    if (!this.#files.exists(path)) return
    const file = this.#files.open(path, 'update')
    try {
      file.sync()
    } finally {
      file.close()
    }
  }

  #namesOfSegments(): string[] {
    return [...this.#parts.segments].flatMap(namesOf)
  }

  /** Removes copies of segments that the log has since lost to retention or truncation. */
  #removeAllBut(names: ReadonlySet<string>): void {
    const { folder } = this.#parts.place
    for (const name of this.#files.list(this.folder).files) {
      const isThere = names.has(name) && this.#files.exists(`${folder}/${name}`)
      if (!isThere) this.#files.remove(`${this.folder}/${name}`)
    }
  }
}

function namesOf({ baseOffset }: Segment): string[] {
  return SEGMENT_SUFFIXES.map((suffix) => offsetFileName(baseOffset, suffix))
}
