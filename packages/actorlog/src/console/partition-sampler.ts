// Measures throughput from the growth of high watermarks, and latency from requests to leaders. It writes no records.

import type { Admin, TopicListing } from '@actorlog/client'
import { partitionName } from '../partitions/partition-name.ts'
import { availableOffsets, type LedPartition, partitionsOf } from './offsets.ts'
import { Series } from './series.ts'

const INTERVAL_MS = 1_000
/** Keeps the share of the brokers' time the same however many partitions there are. */
const INTERVAL_MS_PER_PARTITION = 3
/** Longer than a broker's session, so that a sample spans a whole failover. */
const PROBE_TIMEOUT_MS = 15_000

/** The rates and response times of a cluster's partitions. */
export class PartitionSampler {
  readonly throughput: Series = new Series()
  readonly latency: Series = new Series()
  #topics: readonly TopicListing[] = []
  #ends = new Map<string, { offset: bigint; at: number }>()
  #byBroker = new Map<number, number>()
  #byTopic = new Map<string, number>()
  #probed: readonly LedPartition[] = []

  /** As last seen; still known when no broker responds. */
  get topics(): readonly TopicListing[] {
    return this.#topics
  }

  rateOfBroker(id: number): number {
    return this.#byBroker.get(id) ?? 0
  }

  rateOfTopic(name: string): number {
    return this.#byTopic.get(name) ?? 0
  }

  async measureThroughput(admin: Admin, signal: AbortSignal): Promise<number> {
    const call = { signal, timeout: PROBE_TIMEOUT_MS }
    this.#topics = await admin.listTopics(call)
    const names = this.#topics.map(({ name }) => name)
    const described = await admin.describeTopics(names, { ...call, offsets: false })
    const partitions = described.flatMap(partitionsOf)
    this.#probed = [...new Map(partitions.map((each) => [each.leader, each])).values()]
    const at = Date.now()
    const offsets = await availableOffsets(admin, partitions, 'latest', signal)
    const before = this.#ends
    this.#ends = new Map()
    this.#byBroker = new Map()
    this.#byTopic = new Map()
    let total = 0
    for (const each of partitions) {
      const name = partitionName(each)
      const [offset, last] = [offsets.get(name), before.get(name)]
      if (offset === undefined) continue
      this.#ends.set(name, { offset, at })
      if (last === undefined || offset < last.offset || at <= last.at) continue
      const rate = (Number(offset - last.offset) * 1000) / (at - last.at)
      this.#byBroker.set(each.leader, this.rateOfBroker(each.leader) + rate)
      this.#byTopic.set(each.topic, this.rateOfTopic(each.topic) + rate)
      total += rate
    }
    if (before.size > 0 || partitions.length === 0) this.throughput.add(at, total)
    return Math.max(INTERVAL_MS, partitions.length * INTERVAL_MS_PER_PARTITION)
  }

  /**
   * The time until one partition of every leader has responded, retries included: what a client waits in a failover.
   */
  async measureLatency(admin: Admin, signal: AbortSignal): Promise<number> {
    if (this.#probed.length === 0) return INTERVAL_MS
    const [at, begun] = [Date.now(), performance.now()]
    try {
      await admin.listOffsets(this.#probed, 'latest', { signal, timeout: PROBE_TIMEOUT_MS })
    } catch (error) {
      // Its topic was deleted, which says nothing about the brokers.
      const names = new Set(this.#topics.map(({ name }) => name))
      if (!this.#probed.every(({ topic }) => names.has(topic))) throw error
    }
    this.latency.add(at, performance.now() - begun)
    return INTERVAL_MS / 2
  }
}
