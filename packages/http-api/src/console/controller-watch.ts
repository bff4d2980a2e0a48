// Gives the timeline an event when the cluster loses its controller. Only a new controller reports itself, so the
// cluster is asked for a while after each fault.

import type { Cluster, ToldEvent } from '@actorlog/broker'
import type { EventHistory } from './event-history.ts'

const INTERVAL_MS = 1_000
/** With the default settings, a leader without a majority resigns well within this time. */
const WATCH_MS = 15_000

/** One for each console of a cluster of our own. */
export class ControllerWatch {
  readonly #cluster: Cluster
  readonly #history: EventHistory
  #timer: NodeJS.Timeout | undefined
  #until = 0
  #elections = 0
  #isLost = false

  constructor(cluster: Cluster, history: EventHistory) {
    this.#cluster = cluster
    this.#history = history
  }

  /** For each event of the cluster. */
  note({ type, detail }: ToldEvent): void {
    if (detail['event'] === 'controller') {
      this.#elections += 1
      this.#isLost = false
    }
    if (type !== 'fault' && (type !== 'broker' || detail['state'] === 'up')) return
    this.#until = performance.now() + WATCH_MS
    this.#timer ??= setTimeout(() => this.#poll(), INTERVAL_MS).unref()
  }

  /** As `cluster.status()`, and notes what it says of the controller. */
  async status(): ReturnType<Cluster['status']> {
    const elections = this.#elections
    const status = await this.#cluster.status()
    if (elections !== this.#elections) return status
    const isLost = status.controllerId < 0
    if (isLost && !this.#isLost)
      this.#history.add({
        type: 'election',
        timestamp: Date.now(),
        text: 'no controller',
        note: 'no leaders are elected until a majority of the voters agrees on one',
        detail: { event: 'noController' },
      })
    this.#isLost = isLost
    return status
  }

  close(): void {
    this.#until = 0
    clearTimeout(this.#timer)
  }

  async #poll(): Promise<void> {
    // A cluster that is stopping has no status.
    await this.status().catch(() => {})
    if (performance.now() < this.#until) this.#timer?.refresh()
    else this.#timer = undefined
  }
}
