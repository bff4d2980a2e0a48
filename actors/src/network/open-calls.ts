// The requests of one connection that are in flight. Not a Set: V8 replaces the table of a Set as entries come and go,
// and each discarded table would keep its requests alive until the next major garbage collection.
import type { Call } from './call.ts'

/** Calls in no particular order; each knows its position. */
export class OpenCalls {
  readonly #calls: Call[] = []

  get size(): number {
    return this.#calls.length
  }

  has(call: Call): boolean {
    return call.position >= 0
  }

  add(call: Call): void {
    call.position = this.#calls.push(call) - 1
  }

  delete(call: Call): void {
    const { position } = call
    if (position < 0) return
    call.position = -1
    const last = this.#calls.pop()
    if (last === undefined || last === call) return
    this.#calls[position] = last
    last.position = position
  }

  /** Removes and returns all of them. */
  takeAll(): readonly Call[] {
    for (const call of this.#calls) call.position = -1
    return this.#calls.splice(0)
  }
}
