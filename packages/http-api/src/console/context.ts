// The part of the console that exists from the start of a cluster: the history of its events. All else is loaded for
// the first request.

import type { Cluster } from '@actorlog/broker'
import type { OwnClient } from '@actorlog/listeners/clients'
import { ControllerWatch } from './controller-watch.ts'
import { EventHistory } from './event-history.ts'
import { type ExternalCluster, isExternal } from './external-cluster.ts'
import type { BrowserStore, KnownBrowsers } from './known-browsers.ts'
import type { ConsoleSession } from './session.ts'

/** How the console reaches and names its cluster. */
export interface ConsoleOptions {
  /** As in `--name`; a cluster of the library has none. */
  readonly name?: string | undefined
  /** The folder of the checkout that has started the cluster. */
  readonly checkout?: string | undefined
  /** What a client needs on a secured cluster. */
  readonly ownClient?: OwnClient | undefined
  /** Where the keys of browsers are kept. Left out: each start needs its own link. */
  readonly browsers?: BrowserStore | undefined
}

/** The console of one cluster. */
export class ConsoleContext {
  readonly cluster: Cluster | ExternalCluster
  readonly options: ConsoleOptions
  readonly history: EventHistory = new EventHistory()
  /** Undefined for an external cluster. */
  readonly controllerWatch: ControllerWatch | undefined
  readonly #unlisten: () => void
  #session: Promise<ConsoleSession> | undefined
  #browsers: Promise<KnownBrowsers> | undefined

  constructor(cluster: Cluster | ExternalCluster, options: ConsoleOptions = {}) {
    this.cluster = cluster
    this.options = options
    this.controllerWatch = isExternal(cluster)
      ? undefined
      : new ControllerWatch(cluster, this.history)
    this.#unlisten = isExternal(cluster)
      ? () => {}
      : cluster.onDescribedEvent((event) => {
          this.history.add(event)
          this.controllerWatch?.note(event)
        })
  }

  session(): Promise<ConsoleSession> {
    this.#session ??= import('./session.ts').then(({ ConsoleSession }) => new ConsoleSession(this))
    return this.#session
  }

  /** Undefined if this console remembers no browsers. */
  knownBrowsers(): Promise<KnownBrowsers> | undefined {
    const store = this.options.browsers
    if (store === undefined) return undefined
    this.#browsers ??= import('./known-browsers.ts').then((it) => new it.KnownBrowsers(store))
    return this.#browsers
  }

  async close(): Promise<void> {
    this.#unlisten()
    this.controllerWatch?.close()
    await (await this.#session)?.close()
  }
}
