// Says in which segments a sync may have failed, so that recovery writes only those again (`rewrite.ts`). The marker is
// written before a sync begins, since a process may be killed before it can record a failure. It is never synced
// itself: after a power failure, all that can be read is on the disk anyway.

import { FileError, readWhole } from '@actorlog/io-interfaces'
import { type LogPlace, offsetFileName } from './format.ts'
import type { Segment } from './segment.ts'

/** The file in a log's folder. It holds the base offset of the newest segment whose sync has begun. */
export const SYNC_MARKER: string = '.sync-begun'

const NONE = -1
const NO_SPACE: readonly string[] = ['ENOSPC', 'EDQUOT']

/** The marker of one log. */
export class SyncMarker {
  readonly #place: LogPlace
  #baseOffset = NONE

  /** `names` are the files in the log's folder. A marker that is not whole covers every segment. */
  constructor(place: LogPlace, names: readonly string[]) {
    this.#place = place
    if (!names.includes(SYNC_MARKER)) return
    const text = new TextDecoder().decode(readWhole(place.files, this.#path))
    this.#baseOffset = /^\d{20}$/.test(text) ? Number(text) : Number.POSITIVE_INFINITY
  }

  /** Whether a sync of the segment may have begun since the log was last closed. */
  covers(segment: Segment): boolean {
    return segment.baseOffset <= this.#baseOffset
  }

  /** Called before a sync of the segment begins. The marker is written at most once for each segment. */
  raise(segment: Segment): void {
    if (!this.covers(segment)) this.#set(segment.baseOffset)
  }

  /** Syncs the segment at once. A success leaves the marker as it was, so a kill then costs no more than before. */
  sync(segment: Segment): void {
    const before = this.#baseOffset
    this.raise(segment)
    segment.sync()
    this.#set(before)
  }

  /** All records are on the disk. */
  clear(): void {
    this.#set(NONE)
  }

  get #path(): string {
    return `${this.#place.folder}/${SYNC_MARKER}`
  }

  #set(baseOffset: number): void {
    if (baseOffset === this.#baseOffset) return
    const { files } = this.#place
    if (baseOffset === NONE) {
      if (files.exists(this.#path)) files.remove(this.#path)
      this.#baseOffset = NONE
      return
    }
    const file = files.open(this.#path, 'create')
    try {
      file.write(new TextEncoder().encode(offsetFileName(baseOffset, '')), 0)
      this.#baseOffset = baseOffset
    } catch (error) {
      if (!(error instanceof FileError && NO_SPACE.includes(error.code))) throw error
      // A sync needs no space, so a full disk must not prevent it. An empty marker covers every segment.
      file.truncate(0)
      this.#baseOffset = Number.POSITIVE_INFINITY
    } finally {
      file.close()
    }
  }
}
