// A first-in-first-out queue in a circular array that doubles when full. Its users must bound their items.

const FIRST_SLOTS = 16

/** A queue of any items except undefined. */
export class Fifo<Item> {
  #slots: (Item | undefined)[] = new Array(FIRST_SLOTS).fill(undefined)
  #head = 0
  #count = 0

  get count(): number {
    return this.#count
  }

  get first(): Item | undefined {
    return this.#slots[this.#head]
  }

  *[Symbol.iterator](): Iterator<Item> {
    for (let index = 0; index < this.#count; index++)
      yield this.#slots[(this.#head + index) & (this.#slots.length - 1)] as Item
  }

  find(isWanted: (item: Item) => boolean): Item | undefined {
    return this.#slots.find((item) => item !== undefined && isWanted(item))
  }

  push(item: Item): void {
    if (this.#count === this.#slots.length) this.#grow()
    this.#slots[(this.#head + this.#count++) & (this.#slots.length - 1)] = item
  }

  shift(): Item | undefined {
    if (this.#count === 0) return undefined
    const item = this.#slots[this.#head]
    this.#slots[this.#head] = undefined
    this.#head = (this.#head + 1) & (this.#slots.length - 1)
    this.#count--
    return item
  }

  /** Removes the item `index` places after the first one; the others keep their order. */
  removeAt(index: number): Item | undefined {
    const mask = this.#slots.length - 1
    const item = this.#slots[(this.#head + index) & mask]
    for (let i = index; i > 0; i--)
      this.#slots[(this.#head + i) & mask] = this.#slots[(this.#head + i - 1) & mask]
    this.shift()
    return item
  }

  clear(): void {
    while (this.#count > 0) this.shift()
  }

  #grow(): void {
    const old = this.#slots
    const slots: (Item | undefined)[] = new Array(old.length * 2).fill(undefined)
    for (let i = 0; i < old.length; i++) slots[i] = old[(this.#head + i) & (old.length - 1)]
    this.#slots = slots
    this.#head = 0
  }
}
