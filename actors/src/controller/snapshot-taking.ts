// Takes snapshots of the committed state from time to time: one batch per step, so that nothing else has to wait. An
// image never changes, so there is no hurry.
import type { BrokerSettings } from '@actorlog/config'
import { FileError } from '@actorlog/io-interfaces'
import { type MetadataImage, snapshotBatches } from '@actorlog/metadata'
import { snapshotBytes } from '@actorlog/raft'
import type { MetadataLog } from './metadata-log.ts'
import type { SnapshotDraft } from './snapshot-files.ts'

/** How long to leave a disk alone after a failed snapshot: the log has everything. */
const RETRY_MS = 60_000

/** How writing a snapshot ended. */
export interface SnapshotKept {
  readonly error: FileError | undefined
}

interface Writing {
  readonly draft: SnapshotDraft
  readonly pieces: Iterator<Uint8Array>
  /** Bytes of the log since the snapshot before. */
  readonly writtenBytes: number
  /** All pieces are written, and the file is being synced. */
  isEnding: boolean
}

/** Decides when a snapshot is due, and writes it. */
export class SnapshotTaking {
  readonly #log: MetadataLog
  readonly #settings: BrokerSettings
  readonly #kept: (how: SnapshotKept) => unknown
  /** When the last snapshot was started, or else this replica. */
  #begunAt: number
  #notBefore = 0
  #writing: Writing | undefined

  constructor(
    log: MetadataLog,
    settings: BrokerSettings,
    now: number,
    kept: (how: SnapshotKept) => unknown,
  ) {
    this.#log = log
    this.#settings = settings
    this.#begunAt = now
    this.#kept = kept
  }

  /** When the next step is due, as long as `image` is the newest. */
  dueAt(image: MetadataImage): number {
    if (this.#writing !== undefined) return this.#writing.isEnding ? Number.POSITIVE_INFINITY : 0
    const hasNews = image.endOffset > (this.#log.latestSnapshot?.endOffset ?? 0)
    if (!hasNews) return Number.POSITIVE_INFINITY
    const bytes = this.#settings.number('metadata.log.max.record.bytes.between.snapshots')
    if (this.#log.writtenBytes >= bytes) return this.#notBefore
    const intervalMs = this.#settings.number('metadata.log.max.snapshot.interval.ms')
    const isEver = intervalMs > 0
    return isEver ? Math.max(this.#notBefore, this.#begunAt + intervalMs) : Number.POSITIVE_INFINITY
  }

  /** Starts a snapshot of `image` if one is due, and writes the next piece of the one in progress. */
  step(image: MetadataImage, now: number): void {
    if (this.dueAt(image) > now) return
    try {
      this.#writing ??= this.#begin(image, now)
      const { draft, pieces } = this.#writing
      const piece = pieces.next()
      if (piece.done !== true) return draft.write(piece.value)
      this.#writing.isEnding = true
      draft.keepInBackground((error) => this.#ended(error, now))
    } catch (error) {
      if (!(error instanceof FileError)) throw error
      this.#ended(error, now)
    }
  }

  /** The leader has sent a newer snapshot. */
  giveUp(): void {
    if (this.#writing?.isEnding !== false) return
    this.#writing.draft.giveUp()
    this.#writing = undefined
  }

  #begin(image: MetadataImage, now: number): Writing {
    const { endOffset, epoch } = image
    const id = { endOffset, epoch }
    const lastTimestamp = this.#log.timestampBefore(endOffset)
    const batches = snapshotBatches(image, lastTimestamp)
    const draft = this.#log.beginSnapshot(id)
    this.#begunAt = now
    const { writtenBytes } = this.#log
    this.#log.writtenBytes = 0
    const voters = this.#log.votersBefore(endOffset)
    const pieces = snapshotBytes(id, { lastTimestamp, voters }, batches)
    return { draft, pieces, writtenBytes, isEnding: false }
  }

  #ended(error: FileError | undefined, now: number): void {
    if (error !== undefined) {
      this.#notBefore = now + RETRY_MS
      if (this.#writing !== undefined) this.#drop(this.#writing)
    }
    this.#writing = undefined
    this.#kept({ error })
  }

  /** Undoes the start: a partial file only takes up space on a disk that may be full. */
  #drop({ draft, writtenBytes }: Writing): void {
    this.#log.writtenBytes += writtenBytes
    try {
      draft.giveUp()
    } catch (error) {
      if (!(error instanceof FileError)) throw error
    }
  }
}
