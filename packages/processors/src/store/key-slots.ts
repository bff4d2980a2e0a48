// The slots of each key of a session window or a join, in the order of their windows. Pure.
//
// Most keys have a slot or two, which are in an array. A key with more gets a tree, so that no step walks them all.
import sortedBtree from 'sorted-btree'
import type { Slot, TimeWindow } from '../records/windows.ts'

/** A slot of a processor that has windows. */
export interface WindowSlot extends Slot {
  readonly window: TimeWindow
}

/** What orders slots. */
type Position = Pick<WindowSlot, 'window' | 'part'>
type Tree = InstanceType<typeof sortedBtree.default<Position, WindowSlot>>

interface Trees {
  readonly all: Tree
  /** For the records of a join's topic: all slots but those that are known to hold no partner. */
  readonly byTopic: Map<string, Tree>
}

const ARRAY_SLOTS_MAX = 8
const NONE: readonly WindowSlot[] = []
const EARLIEST = Number.NEGATIVE_INFINITY

/** Of a join's slots with one start, those that were extended have the earlier records. */
function compare(a: Position, b: Position): number {
  return a.window.start - b.window.start || b.window.end - a.window.end || a.part - b.part
}

export function hasWindow(slot: Slot): slot is WindowSlot {
  return slot.window !== undefined
}

/** An index of slots; their states are elsewhere. */
export class KeySlots {
  readonly #byKey = new Map<string | null, WindowSlot[] | Trees>()

  /** Also for a slot that it has, when the state changes: that may hold partners now. */
  add(slot: WindowSlot): void {
    const slots = this.#byKey.get(slot.key)
    if (slots === undefined) return void this.#byKey.set(slot.key, [slot])
    if (!Array.isArray(slots)) {
      for (const tree of [slots.all, ...slots.byTopic.values()]) tree.set(slot, slot)
      return
    }
    if (slots.some(({ id }) => id === slot.id)) return
    const sorted = slots.toSpliced(slots.findLastIndex((it) => compare(it, slot) < 0) + 1, 0, slot)
    if (sorted.length <= ARRAY_SLOTS_MAX) return void this.#byKey.set(slot.key, sorted)
    const entries = sorted.map((it): [Position, WindowSlot] => [it, it])
    const all = new sortedBtree.default(entries, compare)
    this.#byKey.set(slot.key, { all, byTopic: new Map() })
  }

  remove(slot: WindowSlot): void {
    const slots = this.#byKey.get(slot.key)
    if (slots === undefined) return
    if (Array.isArray(slots)) {
      const others = slots.filter(({ id }) => id !== slot.id)
      if (others.length === 0) this.#byKey.delete(slot.key)
      else this.#byKey.set(slot.key, others)
      return
    }
    for (const tree of [slots.all, ...slots.byTopic.values()]) tree.delete(slot)
    if (slots.all.size === 0) this.#byKey.delete(slot.key)
  }

  /**
   * The last slots that start by `time`, as far back as `isNear` holds, oldest first. With a `topic`, it may leave out
   * those for which `skip` was called.
   */
  upTo(
    key: string | null,
    time: number,
    isNear: (window: TimeWindow) => boolean,
    topic?: string,
  ): readonly WindowSlot[] {
    const slots = this.#byKey.get(key)
    if (slots === undefined) return NONE
    if (Array.isArray(slots))
      return slots.filter(({ window }) => window.start <= time && isNear(window))
    const tree = topic === undefined ? slots.all : treeOf(slots, topic)
    const near: WindowSlot[] = []
    for (const [, slot] of tree.entriesReversed(behind(time))) {
      if (!isNear(slot.window)) break
      near.push(slot)
    }
    return near.reverse()
  }

  /** The slot holds no partner for a record of this topic, until it is added again. */
  skip(slot: WindowSlot, topic: string): void {
    const slots = this.#byKey.get(slot.key)
    if (slots !== undefined && !Array.isArray(slots)) slots.byTopic.get(topic)?.delete(slot)
  }

  /** Of the slots that have this key and window, the one with the earliest or the latest records. */
  partOf(key: string | null, window: TimeWindow, which: 'first' | 'last'): WindowSlot | undefined {
    const slots = this.#byKey.get(key)
    if (slots === undefined) return undefined
    const isPart = (it: WindowSlot): boolean =>
      it.window.start === window.start && it.window.end === window.end
    if (Array.isArray(slots)) return which === 'first' ? slots.find(isPart) : slots.findLast(isPart)
    const [, slot] =
      (which === 'first'
        ? slots.all.nextHigherPair({ window, part: EARLIEST })
        : slots.all.nextLowerPair({ window, part: -EARLIEST })) ?? []
    return slot && isPart(slot) ? slot : undefined
  }
}

/** After all slots that start at this time. */
function behind(start: number): Position {
  return { window: { start, end: EARLIEST }, part: 0 }
}

function treeOf({ all, byTopic }: Trees, topic: string): Tree {
  const tree = byTopic.get(topic) ?? all.clone()
  byTopic.set(topic, tree)
  return tree
}
