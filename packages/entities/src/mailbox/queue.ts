// First in, first out, in two lists so that taking an item moves no other. Pure.

/** A queue without a limit of its own. */
export class Queue<Item> {
  #next: Item[] = []
  #later: Item[] = []

  get length(): number {
    return this.#next.length + this.#later.length
  }

  push(item: Item): void {
    this.#later.push(item)
  }

  unshift(item: Item): void {
    this.#next.push(item)
  }

  shift(): Item | undefined {
    if (this.#next.length === 0 && this.#later.length > 0)
      [this.#next, this.#later] = [this.#later.reverse(), this.#next]
    return this.#next.pop()
  }
}
