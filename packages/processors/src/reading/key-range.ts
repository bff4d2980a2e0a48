// The states of the first keys from a given one on, as many as fit into a limit. It is fed a whole changelog partition
// in any order of keys, and gives up its last keys whenever it is full. Pure.
import type { Stored } from '@actorlog/stateful-engine/program'

/** A key with its states by id: one, or one for each window. */
export interface KeyStates {
  readonly key: string | null
  readonly slots: readonly (readonly [id: string, stored: Stored])[]
}

/** About what V8 needs for a state, beside its text. */
const ENTRY_BYTES = 160
/** The part of the limit that stays in use after keys are given up. */
const KEPT_SHARE = 0.8

/** Keys are named by their position, which is `positionOf` the id of any of their states. '' is the first. */
export class KeyRange {
  /** The position of the first key that was given up, where the next range begins. Undefined if there is none. */
  next: string | undefined
  /** An estimate of the memory in use. */
  sizeBytes = 0
  readonly #from: string
  readonly #sizeBytesMax: number
  readonly #byId = new Map<string, Stored>()
  #fullAtBytes: number

  constructor(from: string, sizeBytesMax: number) {
    this.#from = from
    this.#sizeBytesMax = sizeBytesMax
    this.#fullAtBytes = sizeBytesMax
  }

  covers(id: string): boolean {
    const position = positionOf(id)
    return position >= this.#from && (this.next === undefined || position < this.next)
  }

  /** Takes a record of the changelog whose id it covers. */
  apply(id: string, stored: Stored | null): void {
    this.sizeBytes += sizeOf(id, stored) - sizeOf(id, this.#byId.get(id))
    if (stored === null) this.#byId.delete(id)
    else this.#byId.set(id, stored)
    if (this.sizeBytes > this.#fullAtBytes) this.#giveUpLastKeys()
  }

  /** In the order of their bytes. It empties the range, which may still be referred to while the next one fills. */
  *takeKeys(): Generator<KeyStates> {
    let slots: [string, Stored][] = []
    const ids = this.#sortedIds().reverse()
    for (let id = ids.pop(); id !== undefined; id = ids.pop()) {
      const stored = this.#byId.get(id)
      this.#byId.delete(id)
      if (stored !== undefined) slots.push([id, stored])
      const position = positionOf(id)
      const following = ids.at(-1)
      if (following !== undefined && positionOf(following) === position) continue
      yield { key: position === '' ? null : position.slice(1), slots }
      slots = []
    }
  }

  #giveUpLastKeys(): void {
    let keptBytes = 0
    let last: string | undefined
    for (const id of this.#sortedIds()) {
      const position = positionOf(id)
      // The windows of a key stay together.
      if (position === last || keptBytes < KEPT_SHARE * this.#sizeBytesMax) {
        keptBytes += sizeOf(id, this.#byId.get(id))
        last = position
        continue
      }
      if (this.next === undefined || position < this.next) this.next = position
      this.#byId.delete(id)
    }
    this.sizeBytes = keptBytes
    // One key alone may exceed the limit, and must not be sorted again for each of its windows.
    this.#fullAtBytes = Math.max(this.#sizeBytesMax, keptBytes / KEPT_SHARE)
  }

  #sortedIds(): string[] {
    return [...this.#byId.keys()].sort(byPosition)
  }
}

/** The id without its window: a colon and the key, or nothing for the key null. */
function positionOf(id: string): string {
  const colon = id.indexOf(':')
  return colon < 0 ? '' : id.slice(colon)
}

/** Compares in place, since a copy of each position would take much of the limit again. */
function byPosition(a: string, b: string): number {
  let [atA, atB] = [a.indexOf(':'), b.indexOf(':')]
  if (atA < 0 || atB < 0) return Math.min(atA, 0) - Math.min(atB, 0)
  for (; atA < a.length && atB < b.length; atA++, atB++) {
    const difference = a.charCodeAt(atA) - b.charCodeAt(atB)
    if (difference !== 0) return difference
  }
  return a.length - atA - (b.length - atB)
}

function sizeOf(id: string, stored: Stored | null | undefined): number {
  return stored ? ENTRY_BYTES + id.length + stored.value.length : 0
}
