// Everything that is due at some time, earliest first: timers, deadlines, and other things that one clock drives. A
// binary heap whose entries know their position, so that deadlines, most of which are canceled, can be removed
// cheaply. All entries have the same class: this code runs for every ask and should stay monomorphic.
import type { Millis } from './clock.ts'

/** An entry that is due at some time. Of two that are due at the same time, the one added first comes first. */
export class Due<What> {
  dueAt: Millis
  /** Assigned by the heap. */
  sequence = 0
  /** The position in the heap; -1 while it is not in one. */
  place = -1
  readonly what: What

  constructor(dueAt: Millis, what: What) {
    this.dueAt = dueAt
    this.what = what
  }
}

/** The entries, ordered by due time. */
export class TimerHeap<What> {
  readonly #entries: Due<What>[] = []
  #sequence = 0

  get count(): number {
    return this.#entries.length
  }

  /** When the earliest entry is due; Infinity if there is none. */
  get nextDueAt(): Millis {
    return this.#entries[0]?.dueAt ?? Number.POSITIVE_INFINITY
  }

  add(entry: Due<What>): void {
    entry.sequence = this.#sequence++
    this.#entries.push(entry)
    rise(this.#entries, entry, this.#entries.length - 1)
  }

  /** Removes an entry, which must be in the heap. */
  remove(entry: Due<What>): void {
    const { place } = entry
    entry.place = -1
    const last = this.#entries.pop() as Due<What>
    if (last !== entry) settle(this.#entries, last, place)
  }

  /** Removes and returns the earliest entry that is due at `now`; undefined if there is none. */
  take(now: Millis): What | undefined {
    const first = this.#entries[0]
    if (first === undefined || first.dueAt > now) return undefined
    this.remove(first)
    return first.what
  }

  clear(): void {
    for (const entry of this.#entries) entry.place = -1
    this.#entries.length = 0
  }
}

type Entries = Due<unknown>[]

/** Moves an entry from a free position to where it belongs. */
function settle(entries: Entries, entry: Due<unknown>, place: number): void {
  if (place > 0 && isBefore(entry, entries[(place - 1) >> 1] as Due<unknown>))
    rise(entries, entry, place)
  else sink(entries, entry, place)
}

function rise(entries: Entries, entry: Due<unknown>, from: number): void {
  let place = from
  while (place > 0) {
    const above = (place - 1) >> 1
    const parent = entries[above] as Due<unknown>
    if (!isBefore(entry, parent)) break
    entries[place] = parent
    parent.place = place
    place = above
  }
  entries[place] = entry
  entry.place = place
}

function sink(entries: Entries, entry: Due<unknown>, from: number): void {
  const count = entries.length
  let place = from
  for (;;) {
    let below = place * 2 + 1
    if (below >= count) break
    const other = entries[below + 1]
    if (other !== undefined && isBefore(other, entries[below] as Due<unknown>)) below++
    const child = entries[below] as Due<unknown>
    if (!isBefore(child, entry)) break
    entries[place] = child
    child.place = place
    place = below
  }
  entries[place] = entry
  entry.place = place
}

function isBefore(a: Due<unknown>, b: Due<unknown>): boolean {
  return a.dueAt < b.dueAt || (a.dueAt === b.dueAt && a.sequence < b.sequence)
}
