// Counts what a broker's clients produce and fetch, by topic, and how long their requests take, by API.

import { recordsLength, type Uuid, ZERO_UUID } from '@actorlog/bytes'
import { type MetadataImage, topicByName } from '@actorlog/metadata'
import { apiKeyOf } from '@actorlog/protocol'
import {
  type FetchResponseInput,
  fetchApi,
  type ProduceRequest,
  type ProduceResponseInput,
  produceApi,
} from '@actorlog/protocol/client'
import { RecordBatch } from '@actorlog/records'
import type { BaseContext } from '@actorlog/runtime'
import type { BrokerView } from '../view/broker-view.ts'
import { type RequestMeasures, RequestTimes } from '../view/request-times.ts'
import { ThreadMeter, TopicCounters } from '../view/thread-meter.ts'
import type { Call } from './call.ts'
import type { ClientEventQueue } from './events/client-event-queue.ts'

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

/** A broker's traffic, as plain data. */
export interface Traffic {
  readonly topics: readonly (Readonly<TopicTraffic> & { readonly topic: string })[]
  readonly requests: readonly RequestMeasures[]
  /** The part of `bytesOut` that was sent without a copy. */
  readonly sendfileBytes: number
  /** Open connections of the listeners that have had any. */
  readonly connections: readonly (readonly [listener: string, count: number])[]
}

/** The meter of all connections of one broker, on whichever listener. */
export class TrafficMeter {
  static readonly #meters = new WeakMap<ThreadMeter, TrafficMeter>()
  readonly #thread: ThreadMeter
  readonly #topics = new TopicCounters<TopicTraffic>(() => ({
    messagesIn: 0,
    bytesIn: 0,
    bytesOut: 0,
    produceRequests: 0,
    failedProduceRequests: 0,
    fetchRequests: 0,
    failedFetchRequests: 0,
  }))
  /** By API key. */
  readonly #times = new Map<number, RequestTimes>()
  readonly #connections = new Map<string, number>()
  /** Only if the broker's owner keeps a history. */
  clientEvents: ClientEventQueue | undefined

  private constructor(thread: ThreadMeter) {
    this.#thread = thread
  }

  /** The meter of the broker on whose first thread the actor lives. */
  static of(context: BaseContext): TrafficMeter {
    const thread = ThreadMeter.of(context)
    const meter = TrafficMeter.#meters.get(thread) ?? new TrafficMeter(thread)
    TrafficMeter.#meters.set(thread, meter)
    return meter
  }

  connected(listener: string, change: 1 | -1): void {
    this.#connections.set(listener, (this.#connections.get(listener) ?? 0) + change)
  }

  timesOf(apiKey: number): RequestTimes {
    const known = this.#times.get(apiKey)
    if (known !== undefined) return known
    const name = apiKey === fetchApi.key ? 'FetchConsumer' : apiKeyOf(apiKey)?.name
    const times = new RequestTimes(name ?? `${apiKey}`)
    this.#times.set(apiKey, times)
    return times
  }

  /** A small request lies in memory that the next socket read reuses, so its batches can only be read now. */
  arrived(call: Call): void {
    if (call.header.apiKey !== produceApi.key) return
    call.recordCounts = []
    for (const { partitionData } of (call.request as ProduceRequest).topicData) {
      for (const { records } of partitionData) {
        const hasHeader = records !== null && records.length >= RecordBatch.HEADER_BYTES
        call.recordCounts.push(hasHeader ? RecordBatch.recordCount(records, 0) : 0)
      }
    }
  }

  /** Counts a call. `answer` is null for acks=0. */
  answered(call: Call, answer: unknown, view: BrokerView): void {
    const { apiKey } = call.header
    // The key says which codec decoded the request and encodes the answer.
    if (apiKey === fetchApi.key) this.#fetched(answer as FetchResponseInput, view.image)
    else if (apiKey === produceApi.key) {
      this.#produced(call, answer as ProduceResponseInput | null, view.image)
    }
  }

  read(image: MetadataImage): Traffic {
    const requests = [...this.#times.values(), this.#thread.followerFetches]
    return {
      topics: this.#topics.read(image),
      requests: requests.map((times) => times.read()),
      sendfileBytes: this.#thread.sendfileBytes,
      connections: [...this.#connections],
    }
  }

  #produced(
    { request, recordCounts }: Call,
    answer: ProduceResponseInput | null,
    image: MetadataImage,
  ): void {
    let at = 0
    let end = 0
    for (const data of (request as ProduceRequest).topicData) {
      const first = end
      end += data.partitionData.length
      // An answer keeps the order of its request, unless topics or partitions were refused before the handler.
      const usual = answer?.responses[at++]
      const traffic = this.#trafficOf(image, data.name, data.topicId)
      if (traffic === undefined) continue
      const isSame = usual?.name === data.name && usual.topicId === data.topicId
      const results = isSame ? usual.partitionResponses : undefined
      let place = 0
      for (const { records } of data.partitionData) {
        traffic.produceRequests += 1
        const isWritten = answer === null || results?.[place]?.errorCode === 0
        if (!isWritten || records === null) traffic.failedProduceRequests += 1
        else {
          traffic.bytesIn += records.length
          traffic.messagesIn += recordCounts?.[first + place] ?? 0
        }
        place++
      }
    }
  }

  #fetched({ responses }: FetchResponseInput, image: MetadataImage): void {
    for (const { topic = '', topicId = ZERO_UUID, partitions } of responses) {
      const traffic = this.#trafficOf(image, topic, topicId)
      if (traffic === undefined) continue
      for (const { errorCode, records } of partitions) {
        traffic.fetchRequests += 1
        if (errorCode !== 0) traffic.failedFetchRequests += 1
        else if (records) traffic.bytesOut += recordsLength(records)
      }
    }
  }

  #trafficOf(image: MetadataImage, name: string, topicId: Uuid): TopicTraffic | undefined {
    const topic = topicId === ZERO_UUID ? topicByName(image, name) : image.topics.get(topicId)
    return topic && this.#topics.of(topic.id, image)
  }
}
