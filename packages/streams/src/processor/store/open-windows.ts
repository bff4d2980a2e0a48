// The windows that have a state, in the order in which they close. Pure.
import { limitOf, type Slot, type TimeWindow, timeOf, type Windowing } from '../records/windows.ts'

/** The session that a record belongs to, and the open ones that it replaces, oldest first. */
export interface Session {
  readonly window: TimeWindow
  readonly merged: readonly Slot[]
}

const NONE: readonly Slot[] = []

/** An index of slots; their states are elsewhere. */
export class OpenWindows {
  readonly #windowing: Windowing
  /** Then by `#nameOf`. */
  readonly #byLimit = new Map<number, Map<string | null, Slot>>()
  /** Ascending, from `#first` on. A limit whose slots were removed stays until its time. */
  readonly #limits: number[] = []
  #first = 0
  /** Kept, since a new iterator would step over all removed entries again. */
  #closing: Iterator<Slot, undefined> | undefined
  readonly #sessions = new Map<string | null, readonly Slot[]>()
  /** The slots of blocked keys that would have closed. They are in no other index but `#sessions`. */
  readonly #overdue = new Map<string | null, Map<string, Slot>>()

  constructor(windowing: Windowing) {
    this.#windowing = windowing
  }

  /** The time of the window that closes first, apart from those that are overdue; infinite without one. */
  get firstTime(): number {
    for (let at = this.#first; at < this.#limits.length; at++) {
      const limit = this.#limits[at] ?? 0
      if (this.#byLimit.has(limit)) return timeOf(this.#windowing, limit)
    }
    return Number.POSITIVE_INFINITY
  }

  add(slot: Slot): void {
    if (slot.window === undefined || this.#overdue.get(slot.key)?.has(slot.id)) return
    const limit = limitOf(this.#windowing, slot.window)
    let slots = this.#byLimit.get(limit)
    if (slots === undefined) {
      slots = new Map()
      this.#byLimit.set(limit, slots)
      this.#insert(limit)
    } else if (slots.has(this.#nameOf(slot))) return
    slots.set(this.#nameOf(slot), slot)
    this.#addSession(slot)
  }

  /** The slot of a key in a tumbling or hopping window, if it is in the index. That spares making its id again. */
  slotIn(key: string | null, { end }: TimeWindow): Slot | undefined {
    return this.#byLimit.get(end)?.get(key)
  }

  /** Keeps a slot that has closed until its key is ready for that. */
  setOverdue(slot: Slot): void {
    this.remove(slot)
    this.#overdue.set(slot.key, (this.#overdue.get(slot.key) ?? new Map()).set(slot.id, slot))
    this.#addSession(slot)
  }

  /** The overdue slot of a key that closes first, if it does by `closedUpTo`. */
  firstOverdue(key: string | null, closedUpTo: number): Slot | undefined {
    let first: Slot | undefined
    let earliest = Number.POSITIVE_INFINITY
    for (const slot of this.#overdue.get(key)?.values() ?? NONE) {
      const limit = slot.window === undefined ? earliest : limitOf(this.#windowing, slot.window)
      if (limit < earliest) [first, earliest] = [slot, limit]
    }
    return earliest <= closedUpTo ? first : undefined
  }

  /** Only of sessions and joins. */
  slotsOf(key: string | null): readonly Slot[] {
    return this.#sessions.get(key) ?? NONE
  }

  remove(slot: Slot): void {
    const { id, key, window } = slot
    if (window === undefined) return
    const limit = limitOf(this.#windowing, window)
    const slots = this.#byLimit.get(limit)
    if (slots?.delete(this.#nameOf(slot)) && slots.size === 0) this.#byLimit.delete(limit)
    const overdue = this.#overdue.get(key)
    if (overdue?.delete(id) && overdue.size === 0) this.#overdue.delete(key)
    const others = this.#sessions.get(key)?.filter((each) => each.id !== id)
    if (others?.length === 0) this.#sessions.delete(key)
    else if (others !== undefined) this.#sessions.set(key, others)
  }

  /** Removes the slot that closes first, if no time from `closedUpTo` on can belong to it. */
  takeClosed(closedUpTo: number): Slot | undefined {
    for (;;) {
      const limit = this.#limits[this.#first]
      if (limit === undefined || limit > closedUpTo) return undefined
      this.#closing ??= this.#byLimit.get(limit)?.values()
      const slot = this.#closing?.next().value
      if (slot !== undefined) {
        this.remove(slot)
        return slot
      }
      this.#closing = undefined
      if (2 * ++this.#first < this.#limits.length) continue
      this.#limits.splice(0, this.#first)
      this.#first = 0
    }
  }

  /** Changes nothing. */
  sessionAt(key: string | null, time: number, gapMs: number): Session {
    let [start, end] = [time, time]
    const merged: Slot[] = []
    for (const slot of this.#sessions.get(key) ?? NONE) {
      const { window } = slot
      if (window === undefined || window.start - gapMs > time || window.end + gapMs < time) continue
      // Sessions are more than the gap apart, so a time joins at most two.
      if (window.end < end && merged.length > 0) merged.unshift(slot)
      else merged.push(slot)
      start = Math.min(start, window.start)
      end = Math.max(end, window.end)
    }
    return { window: { start, end }, merged }
  }

  /** Of tumbling or hopping windows, a key has only one with each limit. */
  #nameOf({ id, key }: Slot): string | null {
    return 'gapMs' in this.#windowing ? id : key
  }

  #addSession(slot: Slot): void {
    if ('gapMs' in this.#windowing) this.#sessions.set(slot.key, [...this.slotsOf(slot.key), slot])
  }

  #insert(limit: number): void {
    const limits = this.#limits
    let [low, high] = [this.#first, limits.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((limits[middle] ?? limit) < limit) low = middle + 1
      else high = middle
    }
    // A key that is rolled back brings back windows that had closed.
    if (low === this.#first) this.#closing = undefined
    if (limits[low] !== limit) limits.splice(low, 0, limit)
  }
}
