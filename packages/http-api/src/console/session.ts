// What the console's routes share: a client of the cluster, and measurements that run only while a page asks for them.

import { setTimeout } from 'node:timers/promises'
import { Client, type TopicListing } from '@actorlog/client'
import type { Overview } from '@actorlog/console'
import { ownConnection } from '@actorlog/listeners/clients'
import type { Liveness } from '@actorlog/operations'
import type { ConsoleContext } from './context.ts'
import { isExternal } from './external-cluster.ts'
import { externalSummary, type Summary } from './external-summary.ts'
import { GroupSampler } from './group-sampler.ts'
import { LentClients } from './lent-clients.ts'
import { RecentWrites } from './recent-writes.ts'
import { TrafficSampler } from './traffic-sampler.ts'

/** Measuring stops this long after the last request. */
const IDLE_MS = 5_000
const RETRY_MS = 1_000
const TOPICS_INTERVAL_MS = 2_000
/** Short, so that the client turns to another broker when one is paused. */
const REQUEST_TIMEOUT_MS = 3_000
const CALL_TIMEOUT_MS = 8_000

/** One measurement; resolves to the milliseconds until the next. */
type Measure = (signal: AbortSignal) => Promise<number>

/** Made for the first request of a console. */
export class ConsoleSession {
  readonly traffic: TrafficSampler = new TrafficSampler()
  readonly groups: GroupSampler
  readonly ownClients: LentClients = new LentClients(() => this.#connect())
  readonly writes: RecentWrites = new RecentWrites()
  /** The number of those that run. */
  searches = 0
  readonly #context: ConsoleContext
  readonly #closed = new AbortController()
  readonly #measures: readonly Measure[]
  readonly #running = new Set<Measure>()
  #client: Promise<Client> | undefined
  #topics: { listed: readonly TopicListing[]; counts?: string } = { listed: [] }
  #askedAt = 0
  #status: { value: Promise<Summary>; events: number; until: number } | undefined

  constructor(context: ConsoleContext) {
    this.#context = context
    this.groups = new GroupSampler(context.history)
    const { cluster } = context
    const groups: Measure = async (signal) => this.groups.measure(await this.#shared(), signal)
    this.#measures = isExternal(cluster)
      ? [groups]
      : [
          async () => this.traffic.add(await cluster.measures.brokers('traffic'), Date.now()),
          (signal) => this.#listTopics(signal),
          groups,
        ]
  }

  /** As last seen; still known when no broker responds. */
  get topics(): readonly TopicListing[] {
    return this.#topics.listed
  }

  /** The shared client, and the options for the calls of one request. */
  async use(
    signal: AbortSignal,
  ): Promise<{ client: Client; call: { signal: AbortSignal; timeout: number } }> {
    return { client: await this.#shared(), call: { signal, timeout: CALL_TIMEOUT_MS } }
  }

  async #connect(): Promise<Client> {
    this.#closed.signal.throwIfAborted()
    const { cluster, options } = this.#context
    const common = {
      clientId: 'actorlog-console',
      // A page shows the offsets that it has read; the cluster's terminal is not the place for them.
      onEvent: () => {},
      signal: this.#closed.signal,
      timeout: CALL_TIMEOUT_MS,
    }
    if (isExternal(cluster)) return await cluster.connect(common)
    const own = options.ownClient && ownConnection(options.ownClient, cluster.listeners)
    const addresses = cluster.brokers.map(({ host, port }) => ({ host, port }))
    return await Client.connect(own?.[0] ?? addresses, {
      isTraced: false,
      ...own?.[1],
      ...common,
      requestTimeout: REQUEST_TIMEOUT_MS,
    })
  }

  /** Every page polls this, which keeps the measurements running. */
  async overview(): Promise<Overview> {
    this.#askedAt = performance.now()
    for (const measure of this.#measures) void this.#repeat(measure)
    const { brokers, controllerId, topics, partitions, underReplicated, offline } =
      await this.#recentStatus()
    const { cluster, options } = this.#context
    return {
      name: options.name,
      checkout: options.checkout,
      ...(isExternal(cluster) && { externalFlags: cluster.flags }),
      ...{ controllerId, topics, partitions, underReplicated, offline },
      brokers: brokers.map(({ id, host, port, state, leads, replicas }) => ({
        ...{ id, host, port, state, leads, replicas },
        recordsPerSecond: state === 'running' ? this.traffic.rateOfBroker(id) : 0,
      })),
      hasRates: this.traffic.hasRates,
      throughput: this.traffic.throughput.list(),
    }
  }

  /** As `livenessOf`, from what the overview knows already. */
  async liveness(): Promise<Liveness> {
    const { brokers, controllerId } = await this.#recentStatus()
    const silent = brokers.filter(({ state }) => state !== 'running' && state !== 'starting')
    return { hasController: controllerId >= 0, silent: silent.map(({ id }) => id) }
  }

  async close(): Promise<void> {
    this.#closed.abort()
    const client = await this.#client?.catch(() => undefined)
    await Promise.all([client?.close(), this.ownClients.close()])
  }

  #shared(): Promise<Client> {
    this.#client ??= this.#connect().catch((error: unknown) => {
      this.#client = undefined
      throw error
    })
    return this.#client
  }

  /** A list has every partition, so it is only fetched when their number has changed. */
  async #listTopics(signal: AbortSignal): Promise<number> {
    const { topics, partitions } = await this.#recentStatus()
    const counts = `${topics} ${partitions}`
    if (counts !== this.#topics.counts) {
      const { client, call } = await this.use(signal)
      this.#topics = { listed: await client.admin.listTopics(call), counts }
    }
    return TOPICS_INTERVAL_MS
  }

  /** A status visits every replica, so a large cluster is asked less often, unless something has happened. */
  #recentStatus(): Promise<Summary> {
    const { cluster, history, controllerWatch } = this.#context
    const known = this.#status
    if (known?.events === history.count && performance.now() < known.until) return known.value
    const value: Promise<Summary> =
      controllerWatch?.status() ??
      this.use(this.#closed.signal).then(({ client, call }) => externalSummary(client.admin, call))
    const next = { value, events: history.count, until: Infinity }
    this.#status = next
    next.value.then(
      ({ partitions }) => {
        next.until =
          performance.now() + (partitions ?? 0) / 4 + (isExternal(cluster) ? TOPICS_INTERVAL_MS : 0)
      },
      () => {
        next.until = 0
      },
    )
    return next.value
  }

  async #repeat(measure: Measure): Promise<void> {
    if (this.#running.has(measure)) return
    this.#running.add(measure)
    const { signal } = this.#closed
    while (!signal.aborted && performance.now() - this.#askedAt < IDLE_MS) {
      // A broken cluster refuses measurements; the charts show that as a gap.
      const pauseMs = await measure(signal).catch(() => RETRY_MS)
      await setTimeout(pauseMs, undefined, { signal, ref: false }).catch(() => {})
    }
    this.#running.delete(measure)
  }
}
