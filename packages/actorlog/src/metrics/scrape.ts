// One scrape of a cluster. Nothing is measured for it in between, but the brokers' traffic.

import { Client } from '@actorlog/client'
import type { RunningCluster } from '../running-cluster.ts'
import { addActorMetrics, addBrokerMetrics, addClusterMetrics } from './broker-metrics.ts'
import { LagClock } from './lag-clock.ts'
import { Samples } from './samples.ts'
import { addGroupMetrics, addTopicMetrics } from './topic-metrics.ts'

const CONNECT_MS = 2000

const states = new WeakMap<
  RunningCluster,
  { clock: LagClock; running?: Promise<Samples> | undefined }
>()

/** The metrics in Prometheus' text format. Concurrent requests share one scrape. */
export async function scrape(cluster: RunningCluster): Promise<Response> {
  const state = states.get(cluster) ?? { clock: new LagClock() }
  states.set(cluster, state)
  state.running ??= collect(cluster, state.clock).finally(() => {
    state.running = undefined
  })
  return await (await state.running).response()
}

async function collect(cluster: RunningCluster, clock: LagClock): Promise<Samples> {
  const samples = new Samples()
  const [status, measures, topics] = await Promise.all([
    cluster.status(),
    cluster.measures(),
    addClientMetrics(samples, cluster, clock),
    addActorMetrics(samples, cluster),
  ])
  addClusterMetrics(samples, status)
  addBrokerMetrics(samples, measures, topics)
  return samples
}

/** The route needs no token, so it shows the names that a client without credentials may see, and no others. */
async function addClientMetrics(
  samples: Samples,
  { brokers }: RunningCluster,
  clock: LagClock,
): Promise<ReadonlySet<string>> {
  let topics: ReadonlySet<string> = new Set()
  let client: Client | undefined
  let isComplete = true
  try {
    client = await Client.connect(brokers, { clientId: 'actorlog-metrics', timeout: CONNECT_MS })
    topics = await addTopicMetrics(samples, client.admin, clock)
    await addGroupMetrics(samples, client.admin, clock)
  } catch {
    // A broken cluster is when the other metrics are needed most.
    isComplete = false
  } finally {
    await client?.close()
  }
  samples.add(
    'actorlog_scrape_complete',
    '0 if topics or groups could not be read.',
    {},
    isComplete,
  )
  return topics
}
