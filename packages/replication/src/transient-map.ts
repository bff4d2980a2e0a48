// A long-lived map of short-lived values. V8 replaces the table of a Map as entries come and go, and each discarded
// table keeps its values alive until the next major garbage collection. Here it only keeps their emptied cells.

interface Cell<Value> {
  value: Value | undefined
}

/** The part of a Map that requests in flight need. */
export class TransientMap<Key, Value> {
  readonly #cells = new Map<Key, Cell<Value>>()

  get size(): number {
    return this.#cells.size
  }

  has(key: Key): boolean {
    return this.#cells.has(key)
  }

  get(key: Key): Value | undefined {
    return this.#cells.get(key)?.value
  }

  set(key: Key, value: Value): void {
    const cell = this.#cells.get(key)
    if (cell === undefined) this.#cells.set(key, { value })
    else cell.value = value
  }

  delete(key: Key): void {
    const cell = this.#cells.get(key)
    if (cell === undefined) return
    cell.value = undefined
    this.#cells.delete(key)
  }

  keys(): Iterable<Key> {
    return this.#cells.keys()
  }

  *values(): Iterable<Value> {
    for (const [, value] of this) yield value
  }

  *[Symbol.iterator](): Iterator<readonly [Key, Value]> {
    for (const [key, { value }] of this.#cells) if (value !== undefined) yield [key, value]
  }
}
