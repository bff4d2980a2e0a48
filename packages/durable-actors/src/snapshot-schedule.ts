// When the next snapshot of an instance is due. Pure.
//
// A snapshot costs as much as the state is large. So by default it waits until the events since the last one take as
// many bytes as that did. Each event then pays a fixed share, and a recovery replays no more than the snapshot's size.
import { ENTRY_BYTES } from './records.ts'

/** The default of `snapshotEvery`, and the least distance between snapshots that are spaced by size. */
export const SNAPSHOT_EVERY = 100
/** A snapshot compares the state with what the one before gives, so a mistake in `apply` shows early. */
const UNSPACED_SNAPSHOTS = 2
/** A snapshot, a stop and a recovery apply the events since the last snapshot at once, which blocks the thread. */
const APPLY_MS_MAX = 250

/** One for each recovery. */
export class SnapshotSchedule {
  readonly #every: number
  #isSpacedBySize: boolean
  #sequence: number
  #markedSequence = 0
  #taken = 0
  /** What the events must still add before the next snapshot. */
  #bytesLeft = 0
  /** How long `apply` has taken for the events since the last one. */
  #applyMs = 0

  /** Without the sequence of a snapshot, one is due at the next change. */
  constructor(every: number, isSpacedBySize: boolean, sequence: number | undefined) {
    this.#every = every
    this.#isSpacedBySize = isSpacedBySize
    this.#sequence = sequence ?? -every
  }

  /** That of the last snapshot. */
  get sequence(): number {
    return this.#sequence
  }

  added(eventBytes: number): void {
    this.#bytesLeft -= eventBytes
  }

  applied(tookMs: number): void {
    this.#applyMs += tookMs
  }

  isDue(sequence: number): boolean {
    const mayWait = this.#bytesLeft > 0 && this.#applyMs < APPLY_MS_MAX
    return sequence - this.#sequence >= this.#every && !mayWait
  }

  /** Whether to store this sequence while a snapshot waits, so that a recovery notices the loss of the events. */
  takeMark(sequence: number): boolean {
    if (sequence - Math.max(this.#sequence, this.#markedSequence) < this.#every) return false
    this.#markedSequence = sequence
    return true
  }

  /** A snapshot that may be inexact ends the spacing, as only the next one shows whether that matters. */
  taken(sequence: number, stateBytes: number, mayBeInexact: boolean): void {
    this.#sequence = sequence
    this.#taken++
    this.#applyMs = 0
    const mayWait = this.#taken >= UNSPACED_SNAPSHOTS && stateBytes > this.#every * ENTRY_BYTES
    if (mayWait) this.#isSpacedBySize &&= !mayBeInexact
    this.#bytesLeft = mayWait && this.#isSpacedBySize ? stateBytes : 0
  }
}
