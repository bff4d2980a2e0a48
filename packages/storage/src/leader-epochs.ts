// The start offset of each leader epoch, which tells a diverged follower where to truncate (KIP-101). Kept in
// `leader-epoch-checkpoint`; epochs and start offsets both ascend. Epochs learned from batches beyond the recovery
// point are written before that point advances: until then, recovery learns them again from the same batches. An epoch
// without records is not written at all: every start drops it, and an election alone must not cost a sync.

import { assert, sometimes } from '@actorlog/assert'
import type { Files } from '@actorlog/io-interfaces'
import { draftCheckpoint, parseCount, readCheckpoint, writeCheckpoint } from './checkpoint.ts'
import { LEADER_EPOCH_CHECKPOINT, type LogPlace } from './format.ts'
import type { EpochEndOffset } from './log-types.ts'
import type { PendingSync } from './pending-sync.ts'
import { StorageError } from './storage-error.ts'

/** A leader epoch and its first offset. */
export interface EpochStart {
  readonly epoch: number
  readonly startOffset: number
}

/** A new checkpoint under a temporary name; `synced` renames it. */
export interface EpochsDraft extends PendingSync {
  /** The rename is durable. */
  readonly folderSynced: () => void
}

const UNKNOWN: EpochEndOffset = { epoch: -1, endOffset: -1 }

/** The epochs of one log. Changes are in memory until `save`. */
export class LeaderEpochs {
  readonly #place: LogPlace
  #starts: EpochStart[]
  /** What the file is known to hold durably; undefined while it is being replaced. */
  #saved: readonly EpochStart[] | undefined = []

  /** For a log without the file. */
  constructor(place: LogPlace) {
    this.#place = place
    this.#starts = []
  }

  get #path(): string {
    return `${this.#place.folder}/${LEADER_EPOCH_CHECKPOINT}`
  }

  /** Reads the file. If it is missing or damaged, the epochs are learned again from the log's batches. */
  static load(place: LogPlace): LeaderEpochs {
    const epochs = new LeaderEpochs(place)
    epochs.#starts = readStarts(place.files, epochs.#path) ?? []
    epochs.#saved = [...epochs.#starts]
    return epochs
  }

  get latest(): number | undefined {
    return this.#starts.at(-1)?.epoch
  }

  /** Whether the epochs of the record at `offset` and of all later ones are known. */
  covers(offset: number): boolean {
    const [first] = this.#starts
    return first !== undefined && first.startOffset <= offset
  }

  /** Clears the epochs, to learn them from the batches; returns the old ones, which `complete` takes afterwards. */
  relearn(): readonly EpochStart[] {
    const known = this.#starts
    this.clear()
    return known
  }

  /** Merges `known` back in after `relearn`: some of its epochs have no batches left. */
  complete(known: readonly EpochStart[]): void {
    const [first, last] = [known[0], known.at(-1)]
    if (first === undefined || last === undefined) return
    const learned = this.#starts
    this.#starts = [
      ...learned.filter(({ epoch }) => epoch < first.epoch),
      learned.find(({ epoch }) => epoch === first.epoch) ?? first,
      ...known.slice(1),
      ...learned.filter(({ epoch }) => epoch > last.epoch),
    ]
  }

  /** `epoch` starts at `startOffset`. Conflicting entries belong to leaders that wrote nothing, and are removed. */
  assign(epoch: number, startOffset: number): void {
    assert(epoch >= 0 && startOffset >= 0, 'epochs and offsets begin at 0', { epoch, startOffset })
    const last = this.#starts.at(-1)
    if (last?.epoch === epoch && last.startOffset <= startOffset) return
    if (last !== undefined && last.startOffset >= startOffset) sometimes('leaderEpochs.rewrite')
    while ((this.#starts.at(-1)?.epoch ?? -1) >= epoch) this.#starts.pop()
    while ((this.#starts.at(-1)?.startOffset ?? -1) >= startOffset) this.#starts.pop()
    this.#starts.push({ epoch, startOffset })
  }

  /** The epoch of the record at `offset`; undefined when unknown. */
  epochAt(offset: number): number | undefined {
    return this.#starts.findLast(({ startOffset }) => startOffset <= offset)?.epoch
  }

  /** The largest known epoch that is at most `epoch`, and the offset after its last record. */
  endOffsetFor(epoch: number, logEndOffset: number): EpochEndOffset {
    const latest = this.latest
    if (epoch < 0 || latest === undefined || epoch > latest) return UNKNOWN
    if (epoch === latest) return { epoch, endOffset: logEndOffset }
    const later = this.#starts.findIndex((start) => start.epoch > epoch)
    const endOffset = (this.#starts[later] as EpochStart).startOffset
    return { epoch: this.#starts[later - 1]?.epoch ?? epoch, endOffset }
  }

  /** Drops epochs that start at or beyond `offset`, the log's new end. */
  truncateFromEnd(offset: number): void {
    const count = this.#starts.findIndex(({ startOffset }) => startOffset >= offset)
    if (count === -1) return
    this.#starts.length = count
  }

  /** Drops epochs that end below `offset`, the log's new start; the epoch that covers it now begins there. */
  truncateFromStart(offset: number): void {
    const covering = this.#starts.findLastIndex(({ startOffset }) => startOffset <= offset)
    const start = this.#starts[covering]
    if (start === undefined || (covering === 0 && start.startOffset === offset)) return
    this.#starts = [
      { epoch: start.epoch, startOffset: offset },
      ...this.#starts.slice(covering + 1),
    ]
  }

  clear(): void {
    this.#starts = []
  }

  /** Makes the epochs of the records below `endOffset` durable. */
  save(endOffset: number): void {
    const starts = this.#unsaved(endOffset)
    if (starts === undefined) return
    writeCheckpoint(this.#place.files, this.#path, rowsOf(starts))
    this.#saved = starts
  }

  /** Begins the same for a caller that performs the syncs; undefined if the file is current. */
  draft(endOffset: number): EpochsDraft | undefined {
    const starts = this.#unsaved(endOffset)
    if (starts === undefined) return undefined
    const { files } = this.#place
    const path = draftCheckpoint(files, this.#path, rowsOf(starts))
    this.#saved = undefined
    const folderSynced = (): void => {
      this.#saved = starts
    }
    return { path, synced: () => files.rename(path, this.#path), folderSynced }
  }

  /** The epochs that belong into the file; undefined if it holds them. */
  #unsaved(endOffset: number): readonly EpochStart[] | undefined {
    const starts = this.#starts.filter(({ startOffset }) => startOffset < endOffset)
    const isSaved =
      this.#saved?.length === starts.length &&
      this.#saved.every(
        ({ epoch, startOffset }, at) =>
          starts[at]?.epoch === epoch && starts[at].startOffset === startOffset,
      )
    return isSaved ? undefined : starts
  }
}

function rowsOf(starts: readonly EpochStart[]): string[] {
  return starts.map(({ epoch, startOffset }) => `${epoch} ${startOffset}`)
}

/** Undefined when the file is damaged. */
function readStarts(files: Files, path: string): EpochStart[] | undefined {
  try {
    return readCheckpoint(files, path, 2).map(([epoch, startOffset]) => ({
      epoch: parseCount(path, epoch),
      startOffset: parseCount(path, startOffset),
    }))
  } catch (error) {
    if (!(error instanceof StorageError)) throw error
    sometimes('leaderEpochs.damaged')
    return undefined
  }
}
