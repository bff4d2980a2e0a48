// The model's requests to Kafka, in the versions and with the retries of kafkajs.
import { partitionOfKey } from '@actorlog/bytes'
import type { Api } from '@actorlog/protocol'
import { fetchApi, listOffsetsApi, produceApi } from '@actorlog/protocol/client'
import { BatchBuilder, forEachBatch, readRecords } from '@actorlog/records'
import { type CallEnd, type ClientParts, produceOf } from '@actorlog/simulator/clients'
import type { ModelProcess } from './model-process.ts'

export const REQUEST_MS = 30_000
export const RETRY_MS = 100
const SEND_RETRIES = { count: 5, firstMs: 300 }
const FETCH = { replicaId: -1, maxWaitMs: 400, minBytes: 1, maxBytes: 1_000_000, isolationLevel: 1 }

/** The value of every record and request. */
export interface Order {
  readonly id: string
  readonly amount: number
  readonly type?: string
}

/** An order at its place in a log. */
export interface Fetched {
  readonly order: Order
  readonly key: string
  readonly offset: number
}

/** Undefined if no response came. */
export function responseOf<Response>(end: CallEnd<Response>): Response | undefined {
  return 'response' in end ? end.response : undefined
}

function textOf(bytes: Uint8Array | null): string {
  return Buffer.from(bytes ?? []).toString()
}

/** One set of connections. */
export class ModelClient {
  readonly parts: ClientParts
  readonly #process: ModelProcess

  constructor(process: ModelProcess) {
    this.#process = process
    this.parts = process.connect()
  }

  async partitionCountOf(topic: string): Promise<number> {
    const { caller } = this.parts
    while (caller.partitionCountOf(topic) === 0) {
      caller.refresh()
      await this.#process.sleep(RETRY_MS / 10)
    }
    return caller.partitionCountOf(topic)
  }

  /** Throws when its retries are used up. */
  async send(
    topic: string,
    order: Order,
    record: { readonly key: string | null; readonly value: unknown } = {
      key: order.id,
      value: order,
    },
  ): Promise<void> {
    const { caller, doors } = this.parts
    const key = record.key === null ? null : Buffer.from(record.key)
    const partition = partitionOfKey(
      key ?? Buffer.from(order.id),
      await this.partitionCountOf(topic),
    )
    const builder = new BatchBuilder()
    builder.append(doors.clock.timestamp(), key, Buffer.from(JSON.stringify(record.value)), [])
    const options = { acks: -1, timeoutMs: REQUEST_MS }
    const body = produceOf(caller, { topic, partition }, options, builder.build())
    for (let retries = 0; ; retries++) {
      const response = await this.#call(caller.leaderOf(topic, partition), produceApi, body, 7)
      if (response?.responses[0]?.partitionResponses[0]?.errorCode === 0) return
      if (retries === SEND_RETRIES.count) throw new Error(`${order.id} could not be sent`)
      await this.#process.sleep(SEND_RETRIES.firstMs * 2 ** retries)
      caller.refresh()
      await this.#process.sleep(RETRY_MS / 10)
    }
  }

  /** The records from an offset on; undefined after an error. */
  async fetch(topic: string, partition: number, from: number): Promise<Fetched[] | undefined> {
    const { caller } = this.parts
    const partitions = [{ partition, fetchOffset: from, partitionMaxBytes: FETCH.maxBytes }]
    const body = { ...FETCH, topics: [{ topic, partitions }] }
    const response = await this.#call(caller.leaderOf(topic, partition), fetchApi, () => body, 11)
    const result = response?.responses[0]?.partitions[0]
    if (result?.errorCode !== 0) {
      caller.refresh()
      return void (await this.#process.sleep(RETRY_MS))
    }
    const bytes = result.records ?? new Uint8Array(0)
    const fetched: Fetched[] = []
    forEachBatch(bytes, 0, bytes.length, (at) => {
      for (const { offset, key, value } of readRecords(bytes, at).records)
        if (offset >= from)
          fetched.push({ offset, key: textOf(key), order: JSON.parse(textOf(value)) })
    })
    return fetched
  }

  /** The offset that the next record of a partition gets. */
  async endOf(topic: string, partition: number): Promise<number> {
    const { caller } = this.parts
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, timestamp: -1 }] }]
    const body = { replicaId: -1, isolationLevel: 1, topics }
    for (; ; await this.#process.sleep(RETRY_MS)) {
      const response = await this.#call(
        caller.leaderOf(topic, partition),
        listOffsetsApi,
        () => body,
        3,
      )
      const result = response?.topics[0]?.partitions[0]
      if (result?.errorCode === 0) return result.offset
      caller.refresh()
    }
  }

  #call<Q, QI, R, RI>(
    broker: number,
    api: Api<Q, QI, R, RI>,
    body: (version: number) => QI,
    apiVersion: number,
  ): Promise<R | undefined> {
    const options = { timeoutMs: REQUEST_MS, apiVersion }
    return this.#process.event((done) =>
      this.parts.caller.call(broker, api, body, options, (end) => done(responseOf(end))),
    )
  }
}
