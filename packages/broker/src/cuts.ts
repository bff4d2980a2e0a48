// The cuts between brokers and their removal. Links are cut for whole nodes, in both directions.
import { assert } from '@actorlog/assert'
import type { BrokenLinks } from './host.ts'

type Pair = readonly [node: string, other: string]

/** The cuts of one cluster. */
export class Cuts {
  readonly #links: BrokenLinks | undefined
  #pairs: readonly Pair[] = []

  constructor(links: BrokenLinks | undefined) {
    this.#links = links
  }

  /** Drops everything that two nodes send each other. */
  async cut(...pair: Pair): Promise<void> {
    assert(this.#links !== undefined, 'links of this system cannot be cut')
    this.#pairs = [...this.#pairs, pair]
    await this.#set(pair, { cut: true })
  }

  /** Removes the cuts between two nodes. */
  async mend(...nodes: Pair): Promise<void> {
    await this.#mend(this.#pairs.filter((pair) => pair.every((node) => nodes.includes(node))))
  }

  /** Removes the cuts between a node and all others. */
  async mendAround(node: string): Promise<void> {
    await this.#mend(this.#pairs.filter((pair) => pair.includes(node)))
  }

  async mendAll(): Promise<void> {
    await this.#mend(this.#pairs)
  }

  async #mend(mended: readonly Pair[]): Promise<void> {
    this.#pairs = this.#pairs.filter((pair) => !mended.includes(pair))
    for (const pair of mended) await this.#set(pair, undefined)
  }

  async #set([a, b]: Pair, faults: { readonly cut: boolean } | undefined): Promise<void> {
    await this.#links?.set(a, b, faults)
    await this.#links?.set(b, a, faults)
  }
}
