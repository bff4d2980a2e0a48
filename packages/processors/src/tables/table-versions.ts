// The values of a table, by key and time. The records of a task come from sources that are at different times, so a
// key keeps the values that it had since the task's watermark. Keys and values have a character per byte. Pure.
import type { Route } from './fill-order.ts'
import type { TimeSpan } from './skipped-times.ts'

/** One record of a table's topic. */
export interface TableVersion {
  readonly time: number
  readonly partition: number
  /** Null for a tombstone. */
  readonly value: string | null
  /** The record has no time of its own, so only its place in the partition says what it comes before and after. */
  readonly isUntimed?: boolean
  /** Of a processor's record, in a table without `history`. */
  readonly route?: Route
}

/** About what V8 needs for a version, beside its text. */
export const VERSION_BYTES = 150

/** One table of one task. */
export class TableVersions {
  /** An estimate of the memory in use. */
  sizeBytes = 0
  /** The part of it that is not the last value of a key. */
  historyBytes = 0
  /** In ascending order of time, and never empty. */
  readonly #keys = new Map<string, TableVersion[]>()
  /** The keys with several versions, or with a tombstone. */
  readonly #prunable = new Set<string>()
  readonly #isOrderedByTime: boolean
  #floor: number
  /** No lookup needs a time in it either. */
  #skipped: TimeSpan | undefined
  /** The time of the latest tombstone that is forgotten. */
  #deletedUpTo = Number.NEGATIVE_INFINITY

  /**
   * No lookup needs a time before `floor`. With `isOrderedByTime`, a record that is out of order is put before the
   * later versions of its key, as in a versioned store of Kafka Streams. Otherwise it replaces them.
   */
  constructor(floor: number, isOrderedByTime = false) {
    this.#floor = floor
    this.#isOrderedByTime = isOrderedByTime
  }

  get floor(): number {
    return this.#floor
  }

  /** Undefined if the key has no version at any time. */
  lastTimeOf(key: string): number | undefined {
    return this.#keys.get(key)?.at(-1)?.time
  }

  /** Whether a version that is ordered by time could bring back a key that a later tombstone has deleted. */
  mayUndoDeletion(key: string, time: number): boolean {
    if (time >= this.#deletedUpTo) return false
    return countUpTo(this.#keys.get(key) ?? [], Math.max(this.#floor, this.#deletedUpTo)) === 0
  }

  /** Takes the records of each partition in their order. `outlasts` can keep a later version from being replaced. */
  put(
    key: string,
    version: TableVersion,
    outlasts?: (later: TableVersion, version: TableVersion) => boolean,
  ): void {
    const versions = this.#keys.get(key)
    this.sizeBytes += sizeOf(key, version)
    if (versions === undefined) {
      this.#keys.set(key, [version])
      if (version.value === null) this.#prunable.add(key)
      return
    }
    const lastBefore = sizeOf(key, versions.at(-1))
    // In a partition the later record wins. A key that has moved to another one is ordered by time.
    const later = versions.splice(countUpTo(versions, version.time))
    versions.push(version)
    let droppedBytes = 0
    for (const each of later) {
      if (
        each.partition === version.partition &&
        (each.isUntimed === true || !(this.#isOrderedByTime || outlasts?.(each, version)))
      )
        droppedBytes += sizeOf(key, each)
      else versions.push(each)
    }
    this.sizeBytes -= droppedBytes
    this.historyBytes +=
      sizeOf(key, version) - droppedBytes + lastBefore - sizeOf(key, versions.at(-1))
    this.#dropUnneeded(key, versions)
    if (versions.length > 1 || version.value === null) this.#prunable.add(key)
  }

  /** The value of the key's last record up to a time; undefined without one, or after a tombstone. */
  get(key: string, time: number): string | undefined {
    const versions = this.#keys.get(key)
    return versions?.[countUpTo(versions, Math.max(time, this.#floor)) - 1]?.value ?? undefined
  }

  /** As `get`, but undefined if the key has changed after `time` and up to `horizon`, whatever is still kept. */
  getWithin(key: string, time: number, horizon: number): string | undefined {
    const versions = this.#keys.get(key)
    const version = versions?.[countUpTo(versions, Math.max(time, horizon, this.#floor)) - 1]
    return version === undefined || version.time > time ? undefined : (version.value ?? undefined)
  }

  /** The key's last version up to a time, and its first one after that. */
  around(
    key: string,
    time: number,
  ): { before: TableVersion | undefined; after: TableVersion | undefined } {
    const versions = this.#keys.get(key) ?? []
    const count = countUpTo(versions, time)
    return { before: versions[count - 1], after: versions[count] }
  }

  /** Forgets what only a lookup before `floor` could find. */
  prune(floor: number): void {
    if (floor <= this.#floor) return
    this.#floor = floor
    this.sweep(floor)
  }

  /** No lookup needs a time in this span, which replaces an earlier one. `put` and `sweep` drop those values. */
  skip(span: TimeSpan): void {
    this.#skipped = span
  }

  /** Drops what no lookup can find, and the keys that were deleted up to a time before which no record will come. */
  sweep(deletedUpTo: number): void {
    for (const key of this.#prunable) {
      const versions = this.#keys.get(key) ?? []
      this.#dropUnneeded(key, versions)
      const [only] = versions
      if (only === undefined || versions.length > 1) continue
      if (only.value === null) {
        if (only.time > deletedUpTo) continue
        this.#keys.delete(key)
        this.#deletedUpTo = Math.max(this.#deletedUpTo, only.time)
        this.sizeBytes -= sizeOf(key, only)
      }
      this.#prunable.delete(key)
    }
  }

  #dropUnneeded(key: string, versions: TableVersion[]): void {
    const skipped = this.#skipped
    this.#drop(key, versions, 0, this.#floor)
    if (skipped) this.#drop(key, versions, countUpTo(versions, skipped.after), skipped.before)
  }

  /** Drops the versions from the index `first` on that are replaced by `time`. */
  #drop(key: string, versions: TableVersion[], first: number, time: number): void {
    const count = countUpTo(versions, time) - 1 - first
    if (count <= 0) return
    for (const dropped of versions.splice(first, count)) {
      this.sizeBytes -= sizeOf(key, dropped)
      this.historyBytes -= sizeOf(key, dropped)
    }
  }
}

function sizeOf(key: string, version: TableVersion | undefined): number {
  return VERSION_BYTES + key.length + (version?.value?.length ?? 0)
}

/** How many versions are not later than the time. */
function countUpTo(versions: readonly TableVersion[], time: number): number {
  let [low, high] = [0, versions.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((versions[middle]?.time ?? time) <= time) low = middle + 1
    else high = middle
  }
  return low
}
