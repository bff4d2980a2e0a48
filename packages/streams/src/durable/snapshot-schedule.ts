// When the next snapshot of an instance is due. Pure.
//
// A snapshot costs as much as the state is large. So by default it waits until the events since the last one take as
// many bytes as that did. Each event then pays a fixed share, and a recovery replays no more than the snapshot's size.
import { ENTRY_BYTES } from './records.ts'

/** The default of `snapshotEvery`, and the least distance between snapshots that are spaced by size. */
export const SNAPSHOT_EVERY = 100
/** A snapshot compares the state with what the one before gives, so a mistake in `apply` shows early. */
const UNSPACED_SNAPSHOTS = 2

/** One for each recovery. */
export class SnapshotSchedule {
  readonly #every: number
  #isSpacedBySize: boolean
  #sequence: number
  #taken = 0
  /** What the events must still add before the next snapshot. */
  #bytesLeft = 0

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

  isDue(sequence: number): boolean {
    return sequence - this.#sequence >= this.#every && this.#bytesLeft <= 0
  }

  /** `holdsConstant` is called only if the next snapshot would wait for more than the least number of events. */
  taken(sequence: number, stateBytes: number, holdsConstant: () => boolean): void {
    this.#sequence = sequence
    this.#taken++
    const mayWait = this.#taken >= UNSPACED_SNAPSHOTS && stateBytes > this.#every * ENTRY_BYTES
    if (mayWait) this.#isSpacedBySize &&= !holdsConstant()
    this.#bytesLeft = mayWait && this.#isSpacedBySize ? stateBytes : 0
  }
}
