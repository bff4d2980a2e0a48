// The bounded tables of the history and the facts.

/** The entries of one table. */
export const ENTRIES_MAX = 30_000

/** Keeps its first entries. */
export class Table<Entry, Key = string> {
  readonly #entries = new Map<Key, Entry>()
  isTruncated = false

  get(key: Key): Entry | undefined {
    return this.#entries.get(key)
  }

  /** Returns the entry, also if there is no room to keep it. */
  add(key: Key, entry: Entry): Entry {
    if (this.#entries.size < ENTRIES_MAX || this.#entries.has(key)) this.#entries.set(key, entry)
    else this.isTruncated = true
    return entry
  }

  delete(key: Key): void {
    this.#entries.delete(key)
  }

  values(): Entry[] {
    return [...this.#entries.values()]
  }
}

/** A set of names. */
export class Names extends Table<string> {
  note(name: string): void {
    if (this.get(name) === undefined) this.add(name, name)
  }
}

/** Keeps the entries that were set last. */
export class RecentMap<Entry> extends Map<string, Entry> {
  readonly #onDropped: ((entry: Entry) => void) | undefined

  constructor(onDropped?: (entry: Entry) => void) {
    super()
    this.#onDropped = onDropped
  }

  override set(key: string, entry: Entry): this {
    this.delete(key)
    if (this.size >= ENTRIES_MAX) this.#dropOldest()
    return super.set(key, entry)
  }

  /** Many at a time, because V8 finds a map's first entry only by passing all that were deleted before it. */
  #dropOldest(): void {
    for (const [key, entry] of this) {
      if (this.size <= ENTRIES_MAX * 0.9) return
      this.delete(key)
      this.#onDropped?.(entry)
    }
  }
}

/** A key of several texts, each of which may contain any character. */
export function keyOf(...parts: readonly unknown[]): string {
  return JSON.stringify(parts)
}
