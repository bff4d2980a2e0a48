// The pending asks of one thread. An ask's number leads directly to its place in a table, so asking and answering need
// no lookup and allocate only the entry, which is pooled.
import { Due } from '@actorlog/io-interfaces'
import type { AnyRef } from '../actor.ts'
import { ASKS_MAX } from '../refs.ts'
import type { Cell } from './cell.ts'

/** The most open asks per thread. */
export const OPEN_ASKS_MAX: number = 2 ** 17
const FIRST_PLACES = 64

/** One pending ask. */
export class OpenAsk {
  readonly task = 'ask'
  /** Its deadline, in the timer heap. */
  readonly due: Due<OpenAsk> = new Due(0, this)
  ask = 0
  target: AnyRef = 0 as AnyRef
  // Kind and method of the ask, which identify the reply's codec.
  method = 0
  // undefined while the entry is in the pool.
  asker: Cell | undefined
  /** The asker's life that asked; an answer to a former one is stale. */
  life = 0
  /** The asker's own message that receives the answer. */
  answer = ''
  carry: unknown
}

/** Open asks by number. */
export class OpenAsks {
  readonly #first: number
  #next = 0
  #count = 0
  #places: (OpenAsk | undefined)[] = new Array(FIRST_PLACES).fill(undefined)
  readonly #pool: OpenAsk[] = []

  constructor(thread: number) {
    this.#first = thread * ASKS_MAX
  }

  get count(): number {
    return this.#count
  }

  /** Returns an entry with a new number, for the caller to fill; undefined if too many are open. */
  open(): OpenAsk | undefined {
    if (this.#count >= OPEN_ASKS_MAX) return undefined
    if (this.#count * 2 >= this.#places.length) this.#grow()
    const mask = this.#places.length - 1
    // At most half of the places are in use, so a free one is near.
    while (this.#places[this.#next & mask] !== undefined) this.#next = (this.#next + 1) % ASKS_MAX
    const entry = this.#pool.pop() ?? new OpenAsk()
    entry.ask = this.#first + this.#next
    this.#places[this.#next & mask] = entry
    this.#next = (this.#next + 1) % ASKS_MAX
    this.#count++
    return entry
  }

  /** Closes the ask with this number; undefined if it is no longer open. */
  take(ask: number): OpenAsk | undefined {
    const at = (ask >>> 0) & (this.#places.length - 1)
    const entry = this.#places[at]
    if (entry === undefined || entry.ask !== ask) return undefined
    this.#places[at] = undefined
    this.#count--
    return entry
  }

  /** Returns an entry to the pool. */
  recycle(entry: OpenAsk): void {
    entry.asker = undefined
    entry.carry = undefined
    if (this.#pool.length < FIRST_PLACES * 16) this.#pool.push(entry)
  }

  /** The open asks in the order they were asked. */
  all(): OpenAsk[] {
    const open = this.#places.filter((entry) => entry !== undefined)
    return open.sort((a, b) => a.due.sequence - b.due.sequence)
  }

  #grow(): void {
    const old = this.#places
    const size = old.length * 2
    // Numbers that differ modulo the old size also differ modulo the doubled one, so no two entries collide.
    const places: (OpenAsk | undefined)[] = new Array(size).fill(undefined)
    for (const entry of old) if (entry !== undefined) places[(entry.ask >>> 0) & (size - 1)] = entry
    this.#places = places
  }
}
