// Turns the brokers' own counters into rates of records and quantiles of the produce time. It sends no Kafka request,
// and its cost does not grow with the number of partitions.

import type { BrokerMeasures } from '@actorlog/broker'
import {
  type HistogramSnapshot,
  mergeHistograms,
  type PackedHistogram,
  quantile,
  unpack,
} from '@actorlog/telemetry'
import { Series } from './series.ts'

const INTERVAL_MS = 1_000
/** Keeps the share of the brokers' time the same however many topics there are. */
const INTERVAL_MS_PER_TOPIC = 0.5
/** After a longer break, as when the tab was hidden, the difference would blur it into one sample. */
const INTERVALS_MAX = 5

interface Counted {
  readonly at: number
  readonly brokerEpoch: number
  readonly records: ReadonlyMap<string, number>
  readonly produceTimes: PackedHistogram | undefined
}

/** The traffic of a cluster over time. */
export class TrafficSampler {
  readonly throughput: Series = new Series()
  /** Milliseconds; an interval without a produce request has no sample. */
  readonly produceMedian: Series = new Series()
  readonly produceP99: Series = new Series()
  readonly #counted = new Map<number, Counted>()
  #byBroker = new Map<number, number>()
  #byTopic = new Map<string, number>()
  #intervalMs = INTERVAL_MS
  #hasPair = false
  #at = Number.NEGATIVE_INFINITY

  /** A rate needs two recent samples; until then the rates are 0. */
  get hasRates(): boolean {
    return this.#hasPair && Date.now() - this.#at <= INTERVALS_MAX * this.#intervalMs
  }

  rateOfBroker(id: number): number {
    return this.#byBroker.get(id) ?? 0
  }

  rateOfTopic(name: string): number {
    return this.#byTopic.get(name) ?? 0
  }

  /** Takes the counters of the running brokers; returns the milliseconds until the next are due. */
  add(
    brokers: readonly Pick<BrokerMeasures, 'brokerId' | 'brokerEpoch' | 'traffic'>[],
    at: number,
  ): number {
    const isFirst = at - this.#at > INTERVALS_MAX * this.#intervalMs
    if (isFirst) this.#counted.clear()
    this.#at = at
    this.#hasPair = !isFirst
    this.#byBroker = new Map()
    this.#byTopic = new Map()
    const times: HistogramSnapshot[] = []
    let [total, topics] = [0, 0]
    for (const { brokerId, brokerEpoch, traffic } of brokers) {
      const records = new Map(traffic.topics.map((it) => [it.topic, it.messagesIn]))
      const produceTimes = traffic.requests.find((it) => it.request === 'Produce')?.total
      const before = this.#counted.get(brokerId)
      this.#counted.set(brokerId, { at, brokerEpoch, records, produceTimes })
      topics += records.size
      if (before?.brokerEpoch !== brokerEpoch || at <= before.at) continue
      if (produceTimes !== undefined) times.push(unpack(produceTimes, before.produceTimes))
      for (const [topic, count] of records) {
        const earlier = before.records.get(topic) ?? 0
        // A count that went back belongs to a topic that was created again.
        const rate = ((count < earlier ? count : count - earlier) * 1000) / (at - before.at)
        this.#byBroker.set(brokerId, this.rateOfBroker(brokerId) + rate)
        this.#byTopic.set(topic, this.rateOfTopic(topic) + rate)
        total += rate
      }
    }
    if (!isFirst) this.throughput.add(at, total)
    const all = mergeHistograms(times)
    if (all.count > 0) {
      this.produceMedian.add(at, quantile(all, 0.5) / 1000)
      this.produceP99.add(at, quantile(all, 0.99) / 1000)
    }
    this.#intervalMs = Math.max(INTERVAL_MS, topics * INTERVAL_MS_PER_TOPIC)
    return this.#intervalMs
  }
}
