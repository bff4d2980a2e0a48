// Counts what a broker's clients produce and fetch, by topic, and how long their requests take, by API.

import { recordsLength, type Uuid, ZERO_UUID } from '@actorlog/bytes'
import type { MetadataImage } from '@actorlog/metadata'
import { apiKeyOf } from '@actorlog/protocol'
import {
  type ProduceRequest,
  type ProduceResponseInput,
  produceApi,
} from '@actorlog/protocol/client/00-produce'
import { type FetchResponseInput, fetchApi } from '@actorlog/protocol/client/01-fetch'
import { RecordBatch } from '@actorlog/records'
import { type Histogram, quantile, Registry } from '@actorlog/telemetry'
import { type NamedTopic, topicOf } from '../api/topic-identity.ts'
import type { BrokerView } from '../view/broker-view.ts'
import type { Call } from './call.ts'

/** The quantiles of Kafka's own request metrics. */
const QUANTILES = [0.5, 0.75, 0.95, 0.98, 0.99, 0.999]

/** What clients have asked of one topic on one broker, since the broker's start. */
export interface TopicTraffic {
  messagesIn: number
  bytesIn: number
  bytesOut: number
  produceRequests: number
  failedProduceRequests: number
  fetchRequests: number
  failedFetchRequests: number
}

/** The requests of one API since the broker's start, from their arrival until they were answered. */
export interface RequestTimes {
  readonly api: string
  readonly count: number
  readonly quantiles: readonly (readonly [quantile: number, ms: number])[]
}

/** A broker's traffic, as plain data. */
export interface Traffic {
  readonly topics: readonly (Readonly<TopicTraffic> & { readonly topic: string })[]
  readonly requests: readonly RequestTimes[]
}

/** The meter of all connections of one broker. */
export class TrafficMeter {
  static readonly #meters = new WeakMap<BrokerView, TrafficMeter>()
  readonly #view: BrokerView
  /** By topic id, so that a topic that is made anew begins at 0. */
  readonly #topics = new Map<Uuid, TopicTraffic>()
  readonly #registry = new Registry()
  /** In microseconds, by API key. */
  readonly #times = new Map<number, Histogram>()

  private constructor(view: BrokerView) {
    this.#view = view
  }

  /** The meter of the broker that has this view. */
  static of(view: BrokerView): TrafficMeter {
    const meter = TrafficMeter.#meters.get(view) ?? new TrafficMeter(view)
    TrafficMeter.#meters.set(view, meter)
    return meter
  }

  /** Counts a call, while the memory of its request is still its own. `answer` is null for acks=0. */
  answered({ header: { apiKey }, request, arrivedAt }: Call, answer: unknown, now: number): void {
    let times = this.#times.get(apiKey)
    if (times === undefined) {
      times = this.#registry.summary({ name: 'request_time', help: '' }, { api: `${apiKey}` })
      this.#times.set(apiKey, times)
    }
    times.observe((now - arrivedAt) * 1000)
    // The key says which codec decoded the request and encodes the answer.
    if (apiKey === fetchApi.key) this.#fetched(answer as FetchResponseInput)
    else if (apiKey === produceApi.key) {
      this.#produced(request as ProduceRequest, answer as ProduceResponseInput | null)
    }
  }

  read(): Traffic {
    const { topics } = this.#view.image
    return {
      topics: [...this.#topics].flatMap(([id, traffic]) => {
        const topic = topics.get(id)?.name
        return topic === undefined ? [] : [{ topic, ...traffic }]
      }),
      requests: [...this.#times].map(([key, histogram]) => {
        const times = histogram.read()
        const quantiles = QUANTILES.map((q) => [q, quantile(times, q) / 1000] as const)
        return { api: apiKeyOf(key)?.name ?? `${key}`, count: times.count, quantiles }
      }),
    }
  }

  #produced({ topicData }: ProduceRequest, answer: ProduceResponseInput | null): void {
    for (const [at, data] of topicData.entries()) {
      const traffic = this.#trafficOf(data)
      if (traffic === undefined) continue
      // An answer keeps the order of its request, unless topics or partitions were refused before the handler.
      const isSame = (it: { name?: string | undefined; topicId?: Uuid | undefined }): boolean =>
        it.name === data.name && it.topicId === data.topicId
      const usual = answer?.responses[at]
      const results = (usual && isSame(usual) ? usual : undefined)?.partitionResponses
      for (const [place, { records }] of data.partitionData.entries()) {
        traffic.produceRequests += 1
        const isWritten = answer === null || results?.[place]?.errorCode === 0
        if (!isWritten || records === null) traffic.failedProduceRequests += 1
        else {
          traffic.bytesIn += records.length
          traffic.messagesIn += RecordBatch.recordCount(records, 0)
        }
      }
    }
  }

  #fetched({ responses }: FetchResponseInput): void {
    for (const { topic: name = '', topicId = ZERO_UUID, partitions } of responses) {
      const traffic = this.#trafficOf({ name, topicId })
      if (traffic === undefined) continue
      for (const { errorCode, records } of partitions) {
        traffic.fetchRequests += 1
        if (errorCode !== 0) traffic.failedFetchRequests += 1
        else if (records) traffic.bytesOut += recordsLength(records)
      }
    }
  }

  #trafficOf(named: NamedTopic): TopicTraffic | undefined {
    const { image } = this.#view
    const id = topicOf(image, named)?.id
    if (id === undefined) return undefined
    const known = this.#topics.get(id)
    if (known !== undefined) return known
    if (this.#topics.size >= 2 * image.topics.size) this.#forgetDeleted(image)
    const traffic = {
      messagesIn: 0,
      bytesIn: 0,
      bytesOut: 0,
      produceRequests: 0,
      failedProduceRequests: 0,
      fetchRequests: 0,
      failedFetchRequests: 0,
    }
    this.#topics.set(id, traffic)
    return traffic
  }

  #forgetDeleted(image: MetadataImage): void {
    for (const id of this.#topics.keys()) if (!image.topics.has(id)) this.#topics.delete(id)
  }
}
