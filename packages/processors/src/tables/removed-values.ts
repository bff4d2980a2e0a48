// Tells whether the value that a lookup needs may have been removed from the table's topic. Pure.
//
// The evidence is offsets that the log lacks. It does not say which keys they had, so the answer is never certain.
// But compaction removes a record only for a later one of its key, and then all earlier ones too. That rules out most
// keys that simply had no value yet.

/** What the topic's settings say about compaction. */
export interface CompactionRules {
  /** A younger record has replaced none: min.compaction.lag.ms. */
  readonly lagMs: number
  /** A younger tombstone is still there: delete.retention.ms. */
  readonly tombstoneMs: number
}

/** A record of the table, as it is read. */
export interface ReadRecord {
  readonly partition: number
  readonly offset: number
  readonly time: number
  /** By its timestamp. */
  readonly ageMs: number
  /** Where the partition ended when the record was fetched. */
  readonly logEnd: number
}

/** The versions of a key around the time of a lookup. */
export interface Neighbours {
  readonly before: { readonly time: number } | undefined
  readonly after: { readonly time: number; readonly partition: number } | undefined
}

/** What the gaps of one partition may have held. */
interface Loss {
  /** The time of the record before the first gap. */
  from: number
  /** The latest time of a record that may have replaced one in a gap. */
  replacedUpTo: number
  /** Such a record lies before this offset. */
  logEnd: number
  /** The latest time of a tombstone that may have been in a gap. */
  deletedUpTo: number
  /** Versions up to this time were read before a pause, so compaction may have run since. */
  readEarlierUpTo: number
}

interface Partition {
  nextOffset: number
  lastTime: number
  /** `lastTime` when the present read began. */
  resumedAt: number
  /** Ranges that lack offsets, and are not passed yet. Transaction markers and aborted records are no gaps. */
  readonly gaps: { readonly from: number; readonly to: number }[]
  loss: Loss | undefined
}

const NEVER = Number.NEGATIVE_INFINITY

/** One for each reading of a table from its start. */
export class RemovedValues {
  /** Unknown rules rule nothing out. */
  rules: CompactionRules = { lagMs: 0, tombstoneMs: 0 }
  /** Whether a gap was noted, so that the rules matter. */
  hasGaps = false
  readonly #partitions: Partition[] = []
  /** Whether a partition has lost its first records, to retention or `deleteRecords`. */
  #isTruncated = false

  noteStart(partition: number, offset: number): void {
    this.#partitionOf(partition).nextOffset = offset
    this.#isTruncated ||= offset > 0
  }

  /** Some of the offsets from `from` up to `to` are not in the log. */
  noteGap(partition: number, from: number, to: number): void {
    const { gaps } = this.#partitionOf(partition)
    this.hasGaps = true
    gaps.push({ from, to })
  }

  /** A read begins, after a pause. */
  resume(): void {
    for (const each of this.#partitions) if (each !== undefined) each.resumedAt = each.lastTime
  }

  see({ partition: number, offset, time, ageMs, logEnd }: ReadRecord): void {
    const partition = this.#partitionOf(number)
    const { gaps, nextOffset, lastTime, resumedAt } = partition
    const passed = gaps.findIndex(({ to }) => to > nextOffset)
    gaps.splice(0, passed < 0 ? gaps.length : passed)
    const followsGap = offset > nextOffset && (gaps[0]?.from ?? offset) < offset
    partition.nextOffset = offset + 1
    partition.lastTime = time
    if (followsGap) {
      const before = partition.loss
      const tombstoneTime = time - Math.max(0, this.rules.tombstoneMs - ageMs)
      partition.loss = {
        from: Math.min(before?.from ?? lastTime, lastTime),
        replacedUpTo: before?.replacedUpTo ?? NEVER,
        logEnd,
        deletedUpTo: Math.max(before?.deletedUpTo ?? NEVER, tombstoneTime),
        readEarlierUpTo: Math.max(before?.readEarlierUpTo ?? NEVER, resumedAt),
      }
    }
    const { loss } = partition
    if (loss === undefined || offset >= loss.logEnd) return
    // The lag may have been raised since the gap was made.
    if (followsGap || ageMs >= this.rules.lagMs)
      loss.replacedUpTo = Math.max(loss.replacedUpTo, time)
  }

  /** False if no lookup can lack a value. */
  get hasLosses(): boolean {
    return this.hasGaps || this.#isTruncated
  }

  /** What may have removed the key's value at `time`. Records are out of order by up to `disorderMs`. */
  causeAt(
    time: number,
    { before, after }: Neighbours,
    disorderMs: number,
  ): 'compaction' | 'retention' | undefined {
    const hadGap = (loss: Loss | undefined): loss is Loss =>
      loss !== undefined && loss.from <= time + disorderMs
    const loss = after && this.#partitions[after.partition]?.loss
    if (after !== undefined && hadGap(loss) && after.time <= loss.replacedUpTo)
      if (before === undefined || before.time <= loss.readEarlierUpTo) return 'compaction'
    if (before !== undefined) return undefined
    if (this.#partitions.some((it) => hadGap(it?.loss) && time < it.loss.deletedUpTo))
      return 'compaction'
    return this.#isTruncated ? 'retention' : undefined
  }

  #partitionOf(partition: number): Partition {
    const times = { lastTime: NEVER, resumedAt: NEVER }
    this.#partitions[partition] ??= { nextOffset: 0, ...times, gaps: [], loss: undefined }
    return this.#partitions[partition]
  }
}
