// How far in time a table is read, and whether that is enough for now. A large table is read only a stretch ahead of
// its lookups, so that a backlog of old records finds the old values without all later ones being in memory. Pure.

/** A batch that is read, by the earliest time in it. */
interface Stretch {
  readonly time: number
  sizeBytes: number
}

const NEVER = Number.NEGATIVE_INFINITY
const LATER = Number.POSITIVE_INFINITY
/** Smaller batches are counted together. */
const STRETCH_BYTES = 256 * 1024

/** One for each reading of a table from its start. */
export class ReadExtent {
  /** The furthest that a record has been behind an earlier record of its partition. */
  disorderMs = 0
  /** Whether a processor has written a record. */
  isFilled = false
  readonly #historyMs: number | undefined
  /** By partition: the times of the last two records, and the highest time. */
  readonly #times: { last: number; beforeLast: number; highest: number }[] = []
  #stretches: Stretch[] = []
  #batch = { time: LATER, sizeBytes: 0 }

  constructor(historyMs: number | undefined) {
    this.#historyMs = historyMs
  }

  lastTimeIn(partition: number): number {
    return this.#times[partition]?.last ?? NEVER
  }

  see(partition: number, time: number, sizeBytes: number): void {
    this.#times[partition] ??= { last: NEVER, beforeLast: NEVER, highest: NEVER }
    const times = this.#times[partition]
    times.beforeLast = times.last
    times.last = time
    if (time >= times.highest) times.highest = time
    else this.disorderMs = Math.max(this.disorderMs, times.highest - time)
    const batch = this.#batch
    batch.time = Math.min(batch.time, time)
    batch.sizeBytes += sizeBytes
    if (batch.sizeBytes < STRETCH_BYTES) return
    this.#stretches.push(batch)
    this.#batch = { time: LATER, sizeBytes: 0 }
  }

  /**
   * The time before which these partitions have no further record, as far as their order so far tells. `isFull`: no
   * more fits into memory, so only `history` counts as disorder. One wrong timestamp does not move the time.
   */
  completeBefore(partitions: readonly number[], isFull: boolean): number {
    const times = partitions.map((partition) => {
      const { last = NEVER, beforeLast = NEVER } = this.#times[partition] ?? {}
      return Math.min(last, beforeLast)
    })
    return times.reduce((a, b) => Math.min(a, b), LATER) - this.#marginMs(isFull)
  }

  /** The size of the records that no lookup up to `time` needs yet. Earlier times are not asked for again. */
  bytesAfter(time: number): number {
    const needed = time + this.#marginMs(false)
    this.#stretches = this.#stretches.filter((it) => it.time > time)
    return this.#stretches.reduce((sum, it) => sum + (it.time > needed ? it.sizeBytes : 0), 0)
  }

  /** Only with `history` or a filler may the records of a table be out of order. */
  #marginMs(isFull: boolean): number {
    if (this.#historyMs === undefined) return this.isFilled && !isFull ? this.disorderMs : 0
    return isFull ? this.#historyMs : Math.max(this.#historyMs, this.disorderMs)
  }
}
