// Fetches all partitions of a table's topic. A table has no offsets of its own: each task reads it from the start.
import {
  ActorlogError,
  type Client,
  type ConsumedBatch,
  type Consumer,
  onAbort,
  type TopicPartition,
  withGapListener,
} from '@actorlog/client'
import { codeOf } from '@actorlog/runtime/actors'
import {
  describeTopic,
  partitionsOf,
  plainTopic,
  type TopicIdentity,
} from '@actorlog/stateful-engine/cluster'

type Bytes = Uint8Array | null
export type TableBatch = ConsumedBatch<Bytes, Bytes>

/** Where a read of a table ends. */
export interface TableEnds {
  /** By partition. */
  readonly offsets: readonly bigint[]
  /** With 'read_uncommitted', a read waits for the open transactions before the ends. */
  readonly isolation: 'read_committed' | 'read_uncommitted'
}

/** What a log needs of its table. */
export interface LogHost {
  readonly client: Client
  readonly signal: AbortSignal
  /** Takes the offsets from `from` up to `to`, of which the log lacks some, before their records come. */
  noteGap(partition: number, from: number, to: number): void
}

interface Opened {
  readonly topic: TopicIdentity
  readonly consumer: Consumer<Bytes, Bytes>
  readonly batches: AsyncIterator<TableBatch>
}

const PREFETCH_BYTES = 2 * 1024 * 1024
/** The leader may have been replaced since it named its end, so that is asked for again after this long. */
const RELIST_MS = 2000
/** An abort without a reason makes an error, which takes longer than a batch. */
const CANCELED = Symbol('canceled')

/** One for each table of a task. All methods need `open` first. */
export class TableLog {
  readonly #name: string
  readonly #host: LogHost
  /** By partition: the next offset. */
  #positions: bigint[] = []
  #opened: Opened | undefined
  #next: Promise<IteratorResult<TableBatch>> | undefined

  constructor(name: string, host: LogHost) {
    this.#name = name
    this.#host = host
  }

  get partitions(): TopicPartition[] {
    return this.#opened === undefined ? [] : partitionsOf(this.#opened.topic)
  }

  /** Starts to fetch, or checks that the topic is still the same. */
  async open(): Promise<void> {
    const topic = await describeTopic(this.#host.client, this.#name)
    this.#opened ??= this.#consume(topic)
    const { id, partitions } = this.#opened.topic
    if (topic.id === id && topic.partitions <= partitions) return
    const text = `the table '${topic.name}' was created again or has more partitions, so it is read anew`
    throw new ActorlogError('UNKNOWN_TOPIC_ID', text, { topic: topic.name })
  }

  /** Passes on nothing more until `restart`. */
  async stop(): Promise<void> {
    this.#next = undefined
    await this.#opened?.consumer.close()
  }

  /** After `stop`: fetches from the start again. */
  restart(): void {
    this.#positions = []
    this.#opened &&= this.#consume(this.#opened.topic)
  }

  async listEnds(isolation: TableEnds['isolation']): Promise<TableEnds> {
    const { client, signal } = this.#host
    const options = { isolation, confirmLeaders: true, signal } as const
    const offsets: bigint[] = []
    for (const each of await client.admin.listOffsets(this.partitions, 'latest', options))
      offsets[each.partition] = each.offset ?? 0n
    return { offsets, isolation }
  }

  /** The partitions that are not read to these ends. */
  behind({ offsets }: TableEnds): number[] {
    return offsets.flatMap((end, partition) =>
      (this.#positions[partition] ?? 0n) < end ? partition : [],
    )
  }

  /**
   * Passes on the next batch, or takes the transaction markers before the ends. False if neither has come for a while,
   * or before `limit` aborted.
   */
  async readOn(
    { offsets }: TableEnds,
    apply: (batch: TableBatch) => Promise<void>,
    limit: AbortSignal | undefined,
  ): Promise<boolean> {
    if (this.#opened === undefined) return false
    const { consumer, batches } = this.#opened
    const places = this.partitions.map((it) => ({ ...it, offset: offsets[it.partition] ?? 0n }))
    const canceled = new AbortController()
    const unlisten = onAbort(limit, () => canceled.abort(CANCELED))
    this.#next ??= batches.next()
    const reached = consumer
      .reach(places, { signal: canceled.signal, timeout: RELIST_MS })
      .catch((error: unknown) =>
        error === CANCELED || codeOf(error) === 'TIMED_OUT' ? undefined : Promise.reject(error),
      )
    const result = await Promise.race([this.#next, reached]).finally(() => {
      unlisten()
      canceled.abort(CANCELED)
    })
    if (result === undefined) return false
    if (Array.isArray(result)) {
      for (const { partition, offset } of result) this.#positions[partition] = offset
      return true
    }
    if (result.done === true) throw new ActorlogError('CLOSED', 'the client is closed')
    this.#next = undefined
    await apply(result.value)
    for (const place of places) this.#positions[place.partition] = consumer.position(place) ?? 0n
    return true
  }

  #consume(topic: TopicIdentity): Opened {
    const { client, signal, noteGap } = this.#host
    const consumer = client.consumer({
      topics: withGapListener(plainTopic(topic.name), noteGap),
      partitions: partitionsOf(topic).map(({ partition }) => partition),
      from: 'earliest',
      isolation: 'read_committed',
      // Going back would bring former values back; the next task reads the table anew.
      outOfRange: 'error',
      prefetchBytes: PREFETCH_BYTES,
      signal,
    })
    return { topic, consumer, batches: consumer.batches()[Symbol.asyncIterator]() }
  }
}
