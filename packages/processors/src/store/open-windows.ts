// The windows that have a state, in the order in which they close. Pure.
import sortedBtree from 'sorted-btree'
import { limitOf, type Slot, type TimeWindow, timeOf, type Windowing } from '../records/windows.ts'
import { hasWindow, KeySlots, type WindowSlot } from './key-slots.ts'

/** The session that a record belongs to, and the open ones that it replaces, oldest first. */
export interface Session {
  readonly window: TimeWindow
  readonly merged: readonly Slot[]
}

type SlotSet = InstanceType<typeof sortedBtree.default<WindowSlot, undefined>>

/** An index of slots; their states are elsewhere. */
export class OpenWindows {
  /** Filled only for sessions and joins. */
  readonly byKey: KeySlots = new KeySlots()
  readonly #windowing: Windowing
  readonly #hasGap: boolean
  /** Then by `#nameOf`. */
  readonly #byLimit = new Map<number, Map<string | null, WindowSlot>>()
  /** Ascending, from `#first` on. A limit whose slots were removed stays until its time. */
  readonly #limits: number[] = []
  #first = 0
  /** Kept, since a new iterator would step over all removed entries again. */
  #closing: Iterator<WindowSlot, undefined> | undefined
  /** The slots of blocked keys that would have closed, in that order. They are in no other index but `byKey`. */
  readonly #overdue = new Map<string | null, SlotSet>()

  constructor(windowing: Windowing) {
    this.#windowing = windowing
    this.#hasGap = 'gapMs' in windowing
  }

  /** The time of the window that closes first, apart from those that are overdue; infinite without one. */
  get firstTime(): number {
    for (let at = this.#first; at < this.#limits.length; at++) {
      const limit = this.#limits[at] ?? 0
      if (this.#byLimit.has(limit)) return timeOf(this.#windowing, limit)
    }
    return Number.POSITIVE_INFINITY
  }

  /** No window has a later time. */
  get lastTime(): number {
    return timeOf(this.#windowing, this.#limits.at(-1) ?? Number.NEGATIVE_INFINITY)
  }

  add(slot: Slot): void {
    if (!hasWindow(slot)) return
    if (this.#hasGap) this.byKey.add(slot)
    if (this.#overdue.get(slot.key)?.has(slot)) return
    const limit = limitOf(this.#windowing, slot.window)
    let slots = this.#byLimit.get(limit)
    if (slots === undefined) {
      slots = new Map()
      this.#byLimit.set(limit, slots)
      this.#insert(limit)
    } else if (slots.has(this.#nameOf(slot))) return
    slots.set(this.#nameOf(slot), slot)
  }

  /** The slot of a key in a tumbling or hopping window, if it is in the index. That spares making its id again. */
  slotIn(key: string | null, { end }: TimeWindow): Slot | undefined {
    return this.#byLimit.get(end)?.get(key)
  }

  /** Keeps a slot that has closed until its key is ready for that. */
  setOverdue(slot: Slot): void {
    if (!hasWindow(slot)) return
    this.remove(slot)
    const overdue: SlotSet = this.#overdue.get(slot.key) ?? new sortedBtree.default([], byEnd)
    overdue.set(slot, undefined)
    this.#overdue.set(slot.key, overdue)
    if (this.#hasGap) this.byKey.add(slot)
  }

  /** The overdue slot of a key that closes first, if it does by `closedUpTo`. */
  firstOverdue(key: string | null, closedUpTo: number): Slot | undefined {
    const first = this.#overdue.get(key)?.minKey()
    return first && limitOf(this.#windowing, first.window) <= closedUpTo ? first : undefined
  }

  remove(slot: Slot): void {
    if (!hasWindow(slot)) return
    const limit = limitOf(this.#windowing, slot.window)
    const slots = this.#byLimit.get(limit)
    if (slots?.delete(this.#nameOf(slot)) && slots.size === 0) this.#byLimit.delete(limit)
    const overdue = this.#overdue.get(slot.key)
    if (overdue?.delete(slot) && overdue.size === 0) this.#overdue.delete(slot.key)
    if (this.#hasGap) this.byKey.remove(slot)
  }

  /** Removes the slot that closes first, if no time from `closedUpTo` on can belong to it. */
  takeClosed(closedUpTo: number): Slot | undefined {
    for (;;) {
      const limit = this.#limits[this.#first]
      if (limit === undefined || limit > closedUpTo) return undefined
      this.#closing ??= this.#byLimit.get(limit)?.values()
      const next = this.#closing?.next().value
      if (next !== undefined) {
        const slot = next.part === 0 ? next : this.#firstPart(next, limit)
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
    // Sessions are more than the gap apart, so a time joins at most two.
    const merged = this.byKey.upTo(key, time + gapMs, ({ end }) => end + gapMs >= time)
    const start = Math.min(time, merged[0]?.window.start ?? time)
    const end = Math.max(time, merged.at(-1)?.window.end ?? time)
    return { window: { start, end }, merged }
  }

  /** The parts of a join's slot close in their order, although one that closes record by record is added again. */
  #firstPart(next: WindowSlot, limit: number): WindowSlot {
    const slots = this.#byLimit.get(limit)
    const first = this.byKey.partOf(next.key, next.window, 'first')
    if (first === undefined || first.id === next.id || !slots?.has(first.id)) return next
    // The iterator has passed it.
    slots.delete(next.id)
    slots.set(next.id, next)
    return first
  }

  /** Of tumbling or hopping windows, a key has only one with each limit. */
  #nameOf({ id, key }: Slot): string | null {
    return this.#hasGap ? id : key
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

/** The order in which the slots of one key close. */
function byEnd(a: WindowSlot, b: WindowSlot): number {
  return a.window.end - b.window.end || a.window.start - b.window.start || a.part - b.part
}
