// The part of the metrics that exists from the start of a cluster: the times of its failovers. All else is loaded for
// the first scrape.

import type { Cluster } from '@actorlog/broker'
import type { OwnClient } from '@actorlog/listeners/clients'
import { FailoverClock } from './failover-clock.ts'
import type { Scraper } from './scrape.ts'

/** The metrics of one cluster. */
export class MetricsContext {
  readonly cluster: Cluster
  /** What a client needs on a secured cluster. */
  readonly ownClient: OwnClient | undefined
  readonly failovers: FailoverClock = new FailoverClock()
  readonly #unlisten: () => void
  #scraper: Promise<Scraper> | undefined

  constructor(cluster: Cluster, ownClient: OwnClient | undefined) {
    this.cluster = cluster
    this.ownClient = ownClient
    this.#unlisten = cluster.onDescribedEvent((event) => this.failovers.note(event))
  }

  scraper(): Promise<Scraper> {
    this.#scraper ??= import('./scrape.ts').then(({ Scraper }) => new Scraper(this))
    return this.#scraper
  }

  async close(): Promise<void> {
    this.#unlisten()
    await (await this.#scraper)?.close()
  }
}
