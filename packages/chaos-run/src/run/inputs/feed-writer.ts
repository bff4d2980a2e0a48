// Writes the records of feeds to one partition: an idempotent producer that retries until each is stored or refused.

import { produceOf } from '@actorlog/chaos/clients'
import { errorCodes, errorOf } from '@actorlog/protocol'
import {
  addPartitionsToTxnApi,
  endTxnApi,
  initProducerIdApi,
  produceApi,
} from '@actorlog/protocol/client'
import { BatchBuilder, type RecordHeader } from '@actorlog/records'
import { partitionName, type TopicPartition } from '../../tap/events.ts'
import { digestOf } from '../../tap/record-summary.ts'
import type { RunnerContext } from '../runner/context.ts'
import { initTransactions } from '../runner/group-members.ts'
import type { HarnessClient } from '../runner/harness-client.ts'

/** Shorter than the session of a broker, so that a new leader is found as soon as there is one. */
const REQUEST_MS = 2_000
/** The default `retry.backoff.ms` of Kafka's producer. */
const RETRY_MS = 100
/** Well below the default of `message.max.bytes`. */
const BATCH_BYTES_MAX = 256 * 1024
/** More than a burst that repeats a key has. */
const RECENT_MAX = 500
/** The versions in which a client adds its partitions to a transaction itself. */
const TRANSACTION = { control: { apiVersion: 3 }, produce: { apiVersion: 9 } }
const STORED: readonly number[] = [errorCodes.NONE, errorCodes.DUPLICATE_SEQUENCE_NUMBER]
/** The partition has lost this producer's earlier batches. */
const FORGOTTEN: readonly number[] = [
  errorCodes.OUT_OF_ORDER_SEQUENCE_NUMBER,
  errorCodes.UNKNOWN_PRODUCER_ID,
]
/** The records themselves are wrong for the topic. */
const REFUSED: readonly number[] = [
  errorCodes.MESSAGE_TOO_LARGE,
  errorCodes.RECORD_LIST_TOO_LARGE,
  errorCodes.INVALID_RECORD,
  errorCodes.INVALID_TIMESTAMP,
]

/** A record on its way into a topic. */
export interface QueuedRecord {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly RecordHeader[]
  /** It is written in a transaction that is aborted. */
  readonly isAborted: boolean
  /** Once it is stored, unless it is aborted. */
  offset?: number
}

/** The queue of one partition. It has its own producer id, so that it can begin anew alone. */
export class FeedWriter {
  readonly place: TopicPartition
  /** Not acknowledged yet. */
  readonly records: QueuedRecord[] = []
  /** The keys of the last records that are stored, by offset. */
  readonly recentKeys: Map<number, number | undefined> = new Map()
  /** The name of the error, if a batch was refused for good. */
  refusal: string | undefined
  /** Behind the last ordinary record that is stored. */
  endOffset = 0
  readonly #context: RunnerContext
  readonly #client: HarnessClient
  #producer: { producerId: number; producerEpoch: number; baseSequence: number } | undefined
  #isWriting = false

  constructor(context: RunnerContext, client: HarnessClient, place: TopicPartition) {
    this.#context = context
    this.#client = client
    this.place = place
  }

  /** Writes until the queue is empty. */
  async flush(): Promise<void> {
    if (this.#isWriting) return
    this.#isWriting = true
    const { waits } = this.#context
    while (this.records.length > 0 && !waits.isOver) {
      const [first] = this.records
      const count = await (first?.isAborted ? this.#writeAborted(first) : this.#writeBatch())
      this.records.splice(0, count)
      if (count === 0) await waits.sleep(RETRY_MS)
    }
    this.#isWriting = false
  }

  /** Resolves to the number of records that are done with. */
  async #writeBatch(): Promise<number> {
    const { caller, doors } = this.#client.parts
    this.#producer ??= await this.#newProducer()
    if (this.#producer === undefined) return 0
    const builder = new BatchBuilder()
    let [count, sizeBytes] = [0, 0]
    for (const { key, value, headers, isAborted } of this.records) {
      sizeBytes += (key?.length ?? 0) + (value?.length ?? 0)
      if (isAborted || (count > 0 && sizeBytes > BATCH_BYTES_MAX)) break
      builder.append(doors.clock.timestamp(), key, value, headers)
      count++
    }
    const options = { acks: -1, timeoutMs: REQUEST_MS }
    const body = produceOf(caller, this.place, options, builder.build(this.#producer))
    do {
      const leader = caller.leaderOf(this.place.topic, this.place.partition)
      const response = await this.#client.call(leader, produceApi, body, options)
      const result = response?.responses[0]?.partitionResponses[0]
      const code = result?.errorCode ?? errorCodes.NETWORK_EXCEPTION
      if (STORED.includes(code)) {
        this.#producer.baseSequence += count
        this.endOffset = Math.max(this.endOffset, result?.baseOffset ?? 0) + count
        for (const [at, record] of this.records.slice(0, count).entries()) {
          record.offset = this.endOffset - count + at
          this.recentKeys.set(record.offset, digestOf(record.key))
        }
        const excess = Math.max(0, this.recentKeys.size - RECENT_MAX)
        for (const offset of this.recentKeys.keys().take(excess)) this.recentKeys.delete(offset)
        this.#context.history.fed(this.place, this.endOffset)
        return count
      }
      if (REFUSED.includes(code)) {
        this.refusal = errorOf(code).name
        return count
      }
      if (FORGOTTEN.includes(code)) break
      caller.refresh()
    } while (await this.#context.waits.sleep(RETRY_MS))
    this.#producer = undefined
    return 0
  }

  /** After a failure it begins anew, which aborts what it has written so far. */
  async #writeAborted({ key, value, headers }: QueuedRecord): Promise<number> {
    const client = this.#client
    const { caller, doors } = client.parts
    const { topic, partition } = this.place
    const transactionalId = `actorlog-feed-${partitionName(this.place)}`
    const coordinator = { of: 'transaction', key: transactionalId } as const
    const init = await initTransactions(client, transactionalId)
    if (init?.errorCode !== errorCodes.NONE) return 0
    const { producerId, producerEpoch } = init
    const adding = {
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [{ name: topic, partitions: [partition] }],
    }
    const added = await client.call(
      coordinator,
      addPartitionsToTxnApi,
      () => adding,
      TRANSACTION.control,
    )
    const [ofTopic] = added?.resultsByTopicV3AndBelow ?? []
    if (ofTopic?.resultsByPartition[0]?.partitionErrorCode !== errorCodes.NONE) return 0
    const builder = new BatchBuilder()
    builder.append(doors.clock.timestamp(), key, value, headers)
    const batch = builder.build({ producerId, producerEpoch, baseSequence: 0, transactional: true })
    const plain = produceOf(caller, this.place, { acks: -1, timeoutMs: REQUEST_MS }, batch)
    const produced = await client.call(
      caller.leaderOf(topic, partition),
      produceApi,
      (version) => ({ ...plain(version), transactionalId }),
      TRANSACTION.produce,
    )
    const code =
      produced?.responses[0]?.partitionResponses[0]?.errorCode ?? errorCodes.NETWORK_EXCEPTION
    if (REFUSED.includes(code)) this.refusal = errorOf(code).name
    else if (code !== errorCodes.NONE) {
      caller.refresh()
      return 0
    }
    const ending = { transactionalId, producerId, producerEpoch, committed: false }
    const ended = await client.call(coordinator, endTxnApi, () => ending, TRANSACTION.control)
    return ended?.errorCode === errorCodes.NONE ? 1 : 0
  }

  async #newProducer(): Promise<
    { producerId: number; producerEpoch: number; baseSequence: number } | undefined
  > {
    const body = { transactionalId: null, transactionTimeoutMs: 60_000 }
    const broker = this.#client.parts.caller.anyBroker()
    const options = { timeoutMs: REQUEST_MS }
    const response = await this.#client.call(broker, initProducerIdApi, () => body, options)
    if (response?.errorCode !== errorCodes.NONE) return undefined
    return {
      producerId: response.producerId,
      producerEpoch: response.producerEpoch,
      baseSequence: 0,
    }
  }
}
