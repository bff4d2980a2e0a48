// The links between the nodes of a simulation: their latency, each drawn from its own random stream, and the order of
// deliveries.
import type { Random } from '@actorlog/io-interfaces'
import type { RandomKey } from '../random/keyed-random.ts'
import { OrderedRoute } from './arrivals.ts'

/** One directed link; both lanes preserve their order. */
interface Link {
  readonly random: Random
  lanes: Readonly<Record<'data' | 'control', OrderedRoute>>
}

/** All links, created on first use. Their random streams survive restarts, their order does not. */
export class NodeLinks {
  readonly #randomKey: RandomKey
  readonly #links = new Map<string, Map<string, Link>>()

  constructor(randomKey: RandomKey) {
    this.#randomKey = randomKey.child('link')
  }

  /** A node starts: messages sent from now on need not wait for those of its previous incarnation. */
  begin(node: string): void {
    for (const [from, links] of this.#links)
      for (const [to, link] of links) if (from === node || to === node) link.lanes = newLanes()
  }

  between(from: string, to: string): Link {
    let links = this.#links.get(from)
    if (links === undefined) {
      links = new Map()
      this.#links.set(from, links)
    }
    const known = links.get(to)
    if (known !== undefined) return known
    const random = this.#randomKey.child(`${from} ${to}`).stream()
    const link = { random, lanes: newLanes() }
    links.set(to, link)
    return link
  }
}

function newLanes(): Link['lanes'] {
  return { data: new OrderedRoute(), control: new OrderedRoute() }
}
