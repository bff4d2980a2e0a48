// A cluster as tests want it: reachable for any client, with their topics in place.

import { awaitMetadata, type History } from '@actorlog/broker'
import { ActorlogError, type AnyTopic, type NewTopic } from '@actorlog/client'
import { notesOf, outcomeOf, testHistoryText, testText } from '@actorlog/cluster-history/facts'
import { Cluster } from '../cluster/cluster.ts'
import type { ClusterOptions } from '../cluster/cluster-options.ts'
import { appendTo } from './failed-test.ts'

/** The options of `Cluster.start`, where `port` defaults to 'auto', and the topics to create. */
export interface TestClusterOptions extends ClusterOptions {
  /** They exist when a test begins. */
  readonly topics?: readonly (AnyTopic | NewTopic | string)[]
  /** How much of its history a failed test gets. The default is 'end'. */
  readonly history?: 'end' | 'all' | 'none'
}

/** Starts a cluster and creates its topics. */
export async function startTestCluster(options: TestClusterOptions): Promise<Cluster> {
  const { topics: _, history = 'end', ...rest } = options
  if (history !== 'end' && history !== 'all' && history !== 'none')
    throw new ActorlogError(
      'INVALID_ARGUMENT',
      `history must be 'end', 'all' or 'none', not '${history}'`,
    )
  const cluster = await Cluster.start({ port: 'auto', ...rest })
  try {
    await createTopics(cluster, options)
  } catch (error) {
    await cluster.close()
    throw error
  }
  return cluster
}

/** Creates the topics of `options` that are missing. */
export async function createTopics(cluster: Cluster, options: TestClusterOptions): Promise<void> {
  const topics = [options.topics ?? []]
    .flat()
    .map((name) => (typeof name === 'string' ? { name } : name))
  if (topics.length === 0) return
  await cluster.admin.createTopics(topics, { ifNotExists: true })
  // With the timing 'kafka', the response comes before all brokers know of the topics.
  await awaitMetadata(cluster.ownBrokers)
}

const REAL_TIMERS = timers()

function timers(): unknown[] {
  return [setImmediate, setTimeout, queueMicrotask]
}

/** A test that does not use its cluster may fake the timers, and then no broker would answer. */
export function hasRealTimers(): boolean {
  return timers().every((timer, at) => timer === REAL_TIMERS[at])
}

const REAL_NOW = Date.now

export function hasRealClock(): boolean {
  return Date.now === REAL_NOW
}

/** A spy on `Date.now` does not see this call. */
export function realNow(): number {
  return REAL_NOW()
}

/** As many lines as the option `history` asks for. `span` completes "history of". */
export function historyText(
  events: History,
  { history = 'end' }: TestClusterOptions,
  span?: string,
): string {
  const howToSeeAll = history === 'end' ? "; the option history: 'all' shows all" : undefined
  return history === 'none' ? '' : testHistoryText(events, howToSeeAll, span)
}

/** For the report of a failed test. It loads no module, because the test may have mocked modules by then. */
export async function reportSinceMark(
  cluster: Cluster,
  options: TestClusterOptions,
  ofSetUp = '',
): Promise<string> {
  if (!hasRealTimers()) return ''
  const notes = await notesOf(cluster.ownBrokers).read('mark')
  const lines = historyText(notes.history, options)
  return [testText(outcomeOf(notes, 'first')), ofSetUp, lines].filter(Boolean).join('\n')
}

/**
 * The body of one test with a cluster of its own, for any runner and for concurrent tests:
 * `test('name', withCluster({ brokers: 3 }, async (cluster) => { … }))`.
 *
 * @example
 * ```ts
 * const body = withCluster({ topics: ['orders'] }, async (cluster) => {
 *   await cluster.producer().send('orders', { value: 'paid' })
 * })
 * ```
 */
export function withCluster(
  options: TestClusterOptions,
  body: (cluster: Cluster) => unknown,
): () => Promise<void> {
  if (typeof body !== 'function')
    throw new TypeError('call withCluster(options, (cluster) => { … })')
  return async () => {
    const cluster = await startTestCluster(options)
    try {
      await notesOf(cluster.ownBrokers).mark()
      await body(cluster)
    } catch (error) {
      const text = await reportSinceMark(cluster, options)
      if (text !== '') appendTo(error, text)
      throw error
    } finally {
      await cluster.close()
    }
  }
}
