// Follows the logs of a cluster with read_committed consumers.

import { type FinalLog, FinalLogs, type LogSource } from '@actorlog/chaos-run'
import type { Stores } from '@actorlog/chaos-run/stores'
import type { Consumer } from '@actorlog/client'
import { messageOf, type RunContext } from './run-context.ts'

/** For a healed cluster in this process; what is not read by then is reported as unknown. */
const READ_MS = 30_000

interface Followed {
  readonly consumer: Pick<Consumer<unknown, unknown>, 'position' | 'reach' | 'close'>
  readonly logs: readonly FinalLog[]
}

/** Keeps `logs` up to date. Its consumers end at `close`, or with the cluster. */
export class LogReader implements LogSource {
  readonly logs: FinalLogs
  readonly #context: RunContext
  /** Reads may overlap, so a topic is entered before its consumer exists. Two consumers would double its records. */
  readonly #topics = new Map<string, Promise<Followed>>()
  readonly #stores: Stores

  constructor(context: RunContext, stores: Stores) {
    this.#stores = stores
    this.#context = context
    this.logs = new FinalLogs(context.history.bys, context.history.decode)
  }

  async read(given: Iterable<string>, isFinal: boolean): Promise<FinalLogs> {
    const { cluster, signal, schemas } = this.#context
    const topics = new Set(given)
    // First, so that the record of each row that is read has had its chance to be read too.
    await this.#stores.copyTo(this.logs, isFinal)
    if (topics.size === 0) return this.logs
    const existing = new Set((await cluster.admin.listTopics({ signal })).map(({ name }) => name))
    const isolation = isFinal ? 'read_uncommitted' : 'read_committed'
    for (const topic of topics) {
      if (!existing.has(topic)) continue
      const { consumer, logs } = await this.#followed(topic)
      const places = logs.map(({ partition }) => ({ topic, partition }))
      const ends = await cluster.admin.listOffsets(places, 'latest', {
        isolation,
        signal,
        confirmLeaders: true,
      })
      for (const { partition, offset = 0n } of ends) {
        const log = this.logs.of({ topic, partition })
        if (log === undefined) continue
        log.endOffset = Number(offset)
        const isRead = await consumer
          .reach([{ topic, partition, offset }], { timeout: READ_MS, signal })
          // A failure to read is reported where the records are copied.
          .then(Boolean, () => false)
        const position = Number(consumer.position(log) ?? log.startOffset)
        if (isFinal && !isRead && position < log.endOffset)
          log.unknownFrom = Math.min(log.unknownFrom, position)
      }
    }
    await schemas.settled()
    return this.logs
  }

  async close(): Promise<void> {
    const all = await Promise.allSettled(this.#topics.values())
    await Promise.all(all.map((each) => each.status === 'fulfilled' && each.value.consumer.close()))
  }

  #followed(topic: string): Promise<Followed> {
    const followed =
      this.#topics.get(topic) ??
      this.#follow(topic).catch((error: unknown) => {
        this.#topics.delete(topic)
        throw error
      })
    this.#topics.set(topic, followed)
    return followed
  }

  async #follow(topic: string): Promise<Followed> {
    const { cluster, signal, warn } = this.#context
    const [described] = await cluster.admin.describeTopics([topic], { offsets: true, signal })
    const config = await cluster.admin.describeConfigs({ type: 'topic', name: topic }, { signal })
    const policy = config.find(({ name }) => name === 'cleanup.policy')?.value ?? ''
    const logs = (described?.partitions ?? []).map(({ partition, logStartOffset = 0n }) =>
      this.logs.open({
        topic,
        partition,
        startOffset: Number(logStartOffset),
        endOffset: 0,
        isCompacted: policy.includes('compact'),
      }),
    )
    const consumer = cluster.consumer({
      topics: topic,
      from: 'earliest',
      isolation: 'read_committed',
      maxWait: 100,
    })
    const copy = async (): Promise<void> => {
      for await (const { partition, records } of consumer.batches()) {
        const log = this.logs.of({ topic, partition })
        if (log === undefined) continue
        for (const { offset, timestamp, key, value, headers } of records) {
          this.logs.add(log, {
            offset: Number(offset),
            timestamp: timestamp.getTime(),
            key,
            value,
            headers: [...headers].map(([name, bytes]) => ({ key: name, value: bytes })),
          })
        }
      }
    }
    copy().catch((error: unknown) => {
      if (!signal.aborted) warn(`cannot read ${topic}: ${messageOf(error)}`)
    })
    return { consumer, logs }
  }
}
