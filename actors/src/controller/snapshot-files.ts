// The snapshots of the metadata log on this replica's disk: written as `.part`, renamed once they are durable, read in
// pieces, removed when the log start has passed them.
import { MalformedError } from '@actorlog/bytes'
import {
  type File,
  type FileError,
  type Files,
  folderOf,
  readWhole,
  tryFiles,
} from '@actorlog/io-interfaces'
import {
  compareSnapshots,
  isSameSnapshot,
  type KeptSnapshot,
  parseSnapshotFileName,
  partialFileName,
  type QuorumVoters,
  readSnapshot,
  readSnapshotHeader,
  type SnapshotContents,
  type SnapshotHeader,
  type SnapshotId,
  snapshotFileName,
} from '@actorlog/raft'

/** A header with the voters of a large quorum is smaller than this. */
const HEADER_BYTES_MAX = 64 * 1024

/** A snapshot that was read, and its bytes. */
export interface LoadedSnapshot {
  readonly id: SnapshotId
  readonly contents: SnapshotContents
  readonly bytes: Uint8Array
}

/** All snapshots in the folder of the log. Every call may throw FileError. */
export class SnapshotFiles {
  readonly #files: Files
  readonly #folder: string
  /** In the order of the log. */
  #kept: KeptSnapshot[] = []
  /** The voters in the newest snapshot that was there at the start, even in that of an empty log. */
  readonly voters: QuorumVoters | undefined

  /** Removes unfinished snapshots of the previous run. */
  constructor(files: Files, folder: string) {
    this.#files = files
    this.#folder = folder
    if (!files.exists(folder)) return
    let newest: SnapshotId | undefined
    for (const name of files.list(folder).files) {
      const file = parseSnapshotFileName(name)
      if (file === undefined) continue
      if (!file.isWhole) files.remove(`${folder}/${name}`)
      else if (file.id.endOffset > 0) this.#note(file.id)
      if (!file.isWhole || (newest && compareSnapshots(newest, file.id) > 0)) continue
      newest = file.id
    }
    this.voters = newest && this.#headerOf(newest).header?.voters
  }

  get kept(): readonly KeptSnapshot[] {
    return this.#kept
  }

  get earliest(): SnapshotId | undefined {
    return this.#kept[0]?.id
  }

  get latest(): SnapshotId | undefined {
    return this.#kept.at(-1)?.id
  }

  sizeBytes(id: SnapshotId): number | undefined {
    return this.#kept.find((kept) => isSameSnapshot(kept.id, id))?.sizeBytes
  }

  /**
   * The newest intact snapshot. A damaged one is hidden but not deleted: the disk may have misread it, and the log is
   * of no use without it.
   */
  load(): LoadedSnapshot | undefined {
    for (let { latest: id } = this; id !== undefined; id = this.latest) {
      const bytes = readWhole(this.#files, this.#pathOf(id))
      try {
        if (bytes !== undefined) return { id, contents: readSnapshot(bytes), bytes }
      } catch (error) {
        if (!(error instanceof MalformedError)) throw error
      }
      this.#forget(id)
    }
    return undefined
  }

  /** Returns less than `maxBytes` at the end of the file. */
  read(id: SnapshotId, position: number, maxBytes: number): Uint8Array {
    const file = this.#files.open(this.#pathOf(id), 'read')
    try {
      const target = new Uint8Array(Math.min(maxBytes, file.size() - position))
      return target.subarray(0, file.read(target, position))
    } finally {
      file.close()
    }
  }

  /** Starts a new snapshot. */
  begin(id: SnapshotId, by: 'taken' | 'fetched'): SnapshotDraft {
    const partial = `${this.#folder}/${partialFileName(id, by)}`
    return new SnapshotDraft(this.#files, partial, this.#pathOf(id), () => this.#note(id))
  }

  /** The log now begins at `first`: removes all earlier snapshots. */
  removeBefore(first: SnapshotId): void {
    for (const { id } of [...this.#kept]) if (compareSnapshots(id, first) < 0) this.#remove(id)
  }

  #note(id: SnapshotId): void {
    const { sizeBytes, header } = this.#headerOf(id)
    const others = this.#kept.filter((kept) => !isSameSnapshot(kept.id, id))
    this.#kept = [...others, { id, sizeBytes, lastTimestamp: header?.lastTimestamp ?? 0 }]
    this.#kept.sort((a, b) => compareSnapshots(a.id, b.id))
  }

  #headerOf(id: SnapshotId): { readonly sizeBytes: number; readonly header?: SnapshotHeader } {
    const file = this.#files.open(this.#pathOf(id), 'read')
    let sizeBytes = 0
    try {
      sizeBytes = file.size()
      const head = new Uint8Array(Math.min(sizeBytes, HEADER_BYTES_MAX))
      file.read(head, 0)
      return { sizeBytes, header: readSnapshotHeader(head) }
    } catch (error) {
      // `load` will run into the same damage, and handles it.
      if (!(error instanceof MalformedError)) throw error
      return { sizeBytes }
    } finally {
      file.close()
    }
  }

  #forget(id: SnapshotId): void {
    this.#kept = this.#kept.filter((kept) => kept.id !== id)
  }

  #remove(id: SnapshotId): void {
    this.#forget(id)
    this.#files.remove(this.#pathOf(id))
  }

  #pathOf(id: SnapshotId): string {
    return `${this.#folder}/${snapshotFileName(id)}`
  }
}

/** A snapshot that is being written. */
export class SnapshotDraft {
  readonly #files: Files
  readonly #partial: string
  readonly #path: string
  readonly #kept: () => void
  readonly #file: File
  #sizeBytes = 0

  constructor(files: Files, partial: string, path: string, kept: () => void) {
    this.#files = files
    this.#partial = partial
    this.#path = path
    this.#kept = kept
    this.#file = files.open(partial, 'create')
    this.#file.truncate(0)
  }

  write(bytes: Uint8Array): void {
    this.#file.write(bytes, this.#sizeBytes)
    this.#sizeBytes += bytes.length
  }

  /** Durable under its name when it returns. */
  keep(): void {
    this.#file.sync()
    this.#file.close()
    this.#files.rename(this.#partial, this.#path)
    this.#files.syncFolder(folderOf(this.#path))
    this.#kept()
  }

  /** The same in the background; `done` is called when the snapshot is in place, or with the reason why not. */
  keepInBackground(done: (error: FileError | undefined) => void): void {
    this.#file.close()
    this.#files.syncInBackground([this.#partial], (error) => {
      if (error !== undefined) return done(error)
      try {
        this.#files.rename(this.#partial, this.#path)
      } catch (failure) {
        return done(failure as FileError)
      }
      this.#files.syncInBackground([folderOf(this.#path)], (failure) => {
        if (failure === undefined) tryFiles(this.#kept, done)
        else done(failure)
      })
    })
  }

  /** Discards the draft. */
  giveUp(): void {
    this.#file.close()
    if (this.#files.exists(this.#partial)) this.#files.remove(this.#partial)
  }
}
