// Keeps track of the brokers that faults hold down or paused. A broker that runs again, whoever brought it back, is no
// longer theirs: their healing leaves it alone, and a fault that holds no broker any more has ended.

import type { Cluster, ClusterEvent } from '@actorlog/broker'
import type { Removal } from '@actorlog/chaos/world'

/** The kinds that stop each of their brokers once, and then only wait to be healed. */
const AT_ONCE = ['kill', 'stop', 'pause', 'power-failure']
const LATER = ['correlated-crash', 'crash-at-write', 'torn-write', 'out-of-order']

/** What one fault does to one broker. */
export interface Hold {
  readonly broker: number
  readonly kind: string
  hasFired: boolean
  /** Called once, when the broker is no longer the fault's. */
  readonly released: () => void
}

/** Whether a restart, or a resume, of its brokers heals a fault of this kind. */
export function isHolding(kind: string): boolean {
  return AT_ONCE.includes(kind) || LATER.includes(kind)
}

/** The holds of one cluster. */
export class BrokerHolds {
  readonly #holds = new Set<Hold>()

  constructor(cluster: Cluster) {
    cluster.onEvent((event) => this.#note(event))
  }

  add(hold: Hold): Removal {
    this.#holds.add(hold)
    return () => this.#holds.delete(hold)
  }

  /** Takes the broker from the faults that have stopped it. */
  release(broker: unknown, isMeant: (hold: Hold) => boolean = isStopped): void {
    for (const hold of this.#holds) {
      if (hold.broker !== broker || !isMeant(hold)) continue
      this.#holds.delete(hold)
      hold.released()
    }
  }

  #note({ event, broker, state, fault }: ClusterEvent): void {
    if (event === 'broker' && (state === 'running' || state === 'removed')) this.release(broker)
    else if ((event === 'broker' && state === 'killed') || fault === 'resume')
      this.release(broker, (it) => it.kind === 'pause')
  }
}

/** A fault that still waits for its moment stays armed through a restart. */
function isStopped({ kind, hasFired }: Hold): boolean {
  return hasFired || AT_ONCE.includes(kind)
}
