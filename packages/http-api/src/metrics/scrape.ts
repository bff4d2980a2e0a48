// Scrapes a cluster. Groups and entities are read by a client that stays connected; the brokers report all else.

import { Client, type GroupDescription } from '@actorlog/client'
import { faultsOf } from '@actorlog/fault-injector'
import { ownConnection } from '@actorlog/listeners/clients'
import { WHOLE_LAG } from '@actorlog/operations/groups'
import {
  describeEntityKind,
  type EntityKindDescription,
  listEntityKinds,
} from '@actorlog/stateful-system'
import { addActorMetrics, addFaultMetrics } from './actor-metrics.ts'
import { addBrokerMetrics, addClusterMetrics, addQuorumMetrics } from './broker-metrics.ts'
import type { MetricsContext } from './context.ts'
import { addEntityMetrics } from './entity-metrics.ts'
import { addGroupMetrics } from './group-metrics.ts'
import { LagClock } from './lag-clock.ts'
import { type Reading, withLogs } from './reading.ts'
import { addRedpandaMetrics } from './redpanda-metrics.ts'
import { RequestMetrics } from './request-metrics.ts'
import { Samples } from './samples.ts'
import { addTopicMetrics } from './topic-metrics.ts'

/** A paused broker must not hold up the scrape. */
const call = { timeout: 2000 }
/** A broker gets half of it. A busy machine should not lose groups. */
const DESCRIBE_MS = 4000
const DESCRIBE_MS_PER_GROUP = 10

/** Answers the scrapes of one cluster. Concurrent ones share one reading. */
export class Scraper {
  readonly #context: MetricsContext
  readonly #lag = new LagClock()
  readonly #requests = new RequestMetrics()
  readonly #closed = new AbortController()
  #client: Client | undefined
  #reading: Promise<Reading> | undefined

  constructor(context: MetricsContext) {
    this.#context = context
  }

  /** In Prometheus' text format, without the metrics that begin with these prefixes. */
  async metrics(without: readonly string[]): Promise<Response> {
    const { cluster, failovers } = this.#context
    const reading = await this.#shared()
    const samples = new Samples(without)
    addClusterMetrics(samples, reading)
    addQuorumMetrics(samples, reading)
    addBrokerMetrics(samples, reading)
    this.#requests.add(samples, reading)
    addActorMetrics(samples, reading)
    addFaultMetrics(samples, faultsOf(cluster).list(), failovers)
    addTopicMetrics(samples, reading)
    addGroupMetrics(samples, reading, this.#lag)
    addEntityMetrics(samples, reading)
    return await samples.response()
  }

  /** The smaller set under Redpanda's names. */
  async publicMetrics(): Promise<Response> {
    const samples = new Samples()
    addRedpandaMetrics(samples, await this.#shared())
    return await samples.response()
  }

  async close(): Promise<void> {
    this.#closed.abort()
    await Promise.allSettled([this.#reading])
    await this.#client?.close()
  }

  #shared(): Promise<Reading> {
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined
    })
    return this.#reading
  }

  async #read(): Promise<Reading> {
    const { cluster } = this.#context
    const { measures } = cluster
    // First, so that no group seems to be ahead of the end of its partition.
    const { groups, areAllGroups } = await this.#groups()
    const { entityKinds, areAllKinds } = await this.#entityKinds()
    const [status, brokers, voters, threads] = await Promise.all([
      cluster.status(),
      measures.brokers('replicas'),
      measures.voters(),
      measures.threads(),
    ])
    const [newest] = brokers.toSorted((a, b) => b.metadataOffset - a.metadataOffset)
    const known = newest && (await measures.topics(newest.brokerId))
    const topics = withLogs(known ?? [], brokers)
    const areAllLogs = topics.every(({ partitions, logs }) => partitions.every((_, at) => logs[at]))
    const isComplete = areAllGroups && areAllKinds && areAllLogs && known !== undefined
    return {
      at: Date.now(),
      status,
      brokers,
      voters,
      threads,
      topics,
      groups,
      entityKinds,
      areAllGroups,
      isComplete,
    }
  }

  async #groups(): Promise<{ groups: GroupDescription[]; areAllGroups: boolean }> {
    const options = { timeout: DESCRIBE_MS, signal: this.#closed.signal }
    let areAllListed = true
    const onUnavailable = (): void => {
      areAllListed = false
    }
    try {
      this.#client ??= await this.#connect()
      const { admin } = this.#client
      const listed = await admin.listGroups({ ...options, onUnavailable })
      // One group without a coordinator, or deleted meanwhile, must not hide the others: `areAllGroups` tells of it.
      const groups = await admin.describeGroups(
        listed.map(({ group }) => group),
        {
          ...options,
          ...WHOLE_LAG,
          timeout: DESCRIBE_MS + listed.length * DESCRIBE_MS_PER_GROUP,
          onError: () => {},
          onUnavailable: () => {},
        },
      )
      return { groups, areAllGroups: areAllListed && groups.length === listed.length }
    } catch {
      // A broken cluster needs the other metrics most. The next scrape starts from the brokers of its time.
      await this.#client?.close()
      this.#client = undefined
      return { groups: [], areAllGroups: false }
    }
  }

  async #entityKinds(): Promise<{ entityKinds: EntityKindDescription[]; areAllKinds: boolean }> {
    const client = this.#client
    const options = { timeout: DESCRIBE_MS, signal: this.#closed.signal }
    // As for groups, what cannot be read is left out, and `areAllKinds` tells of it.
    const names = client && (await listEntityKinds(client, options).catch(() => undefined))
    if (client === undefined || names === undefined) return { entityKinds: [], areAllKinds: false }
    const partial = { ...options, timeout: 2 * DESCRIBE_MS, onUnavailable: () => {} }
    const all = await Promise.allSettled(names.map((it) => describeEntityKind(client, it, partial)))
    const entityKinds = all.flatMap((it) => (it.status === 'fulfilled' ? it.value : []))
    const known = entityKinds.filter(({ backlog }) => backlog !== null)
    return { entityKinds, areAllKinds: known.length === names.length }
  }

  #connect(): Promise<Client> {
    const { cluster, ownClient } = this.#context
    const own = ownClient && ownConnection(ownClient, cluster.listeners)
    const options = { ...own?.[1], ...call, clientId: 'actorlog-metrics' }
    return Client.connect(own?.[0] ?? cluster.brokers, { ...options, signal: this.#closed.signal })
  }
}
