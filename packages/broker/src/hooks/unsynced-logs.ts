// Remembers where the unsynced end of each log segment begins, so that a power failure can take it away. Segments are
// only appended to; the other files of a log are rebuilt from them, or synced when they are written.
import type { PowerLoss } from '@actorlog/fault-effects'
import { type File, FileError, type Files, type Random } from '@actorlog/io-interfaces'

const SECTOR_BYTES = 512
const PAGE_BYTES = 4096

/** The first position that was written since the last sync; Infinity if there is none. */
export interface Unsynced {
  from: number
}

/** The segments of one disk. A segment whose folder is renamed counts as synced. */
export class UnsyncedLogs {
  readonly #folders = new Map<string, Map<string, Unsynced>>()

  /** The record for a file that is being opened; its writer keeps it up to date. */
  of(path: string): Unsynced {
    const fresh = { from: Number.POSITIVE_INFINITY }
    if (!path.endsWith('.log')) return fresh
    const folder = this.#folders.get(folderOf(path)) ?? new Map<string, Unsynced>()
    this.#folders.set(folderOf(path), folder)
    if (!folder.has(path)) folder.set(path, fresh)
    return folder.get(path) ?? fresh
  }

  synced(path: string): void {
    const known = this.#folders.get(folderOf(path))?.get(path)
    if (known !== undefined) known.from = Number.POSITIVE_INFINITY
  }

  /** The file or folder was removed, renamed or replaced. */
  forget(path: string): void {
    this.#folders.delete(path)
    this.#folders.get(folderOf(path))?.delete(path)
  }

  /** Changes the files as a power failure would have. */
  lose(files: Files, keeps: PowerLoss, random: Random): void {
    for (const [path, { from }] of [...this.#folders.values()].flatMap((folder) => [...folder])) {
      if (from === Number.POSITIVE_INFINITY) continue
      try {
        const file = files.open(path, 'update')
        loseEnd(file, from, keeps, random)
        file.close()
      } catch (error) {
        // A file that is gone, or on a failing disk, stays as it is.
        if (!(error instanceof FileError)) throw error
      }
    }
  }
}

function loseEnd(file: File, from: number, keeps: PowerLoss, random: Random): void {
  const size = file.size()
  if (from >= size) return
  const at = keeps === 'nothing' ? from : from + random.below(size - from)
  if (keeps === 'nothing' || keeps === 'prefix') {
    file.truncate(at)
    return
  }
  // A torn write ends in a sector of garbage; of writes out of order, later pages have arrived.
  const length = Math.min(size - at, keeps === 'torn' ? SECTOR_BYTES : PAGE_BYTES)
  file.write(keeps === 'torn' ? random.bytes(length) : new Uint8Array(length), at)
  if (keeps === 'torn') file.truncate(at + length)
}

function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'))
}
