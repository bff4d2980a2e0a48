// One partition of an input: its fetched records, and the position that the next commit stores.
import { assert } from '@actorlog/assert'
import {
  ActorlogError,
  type Consumer,
  type FetchedRecord,
  type ProducerBatch,
  producerBatchesOf,
  type RecordReader,
  readUpTo,
  recordReaderOf,
  withProducerBatches,
  withRecordReader,
  withSharedFetches,
  withTopicId,
} from '@actorlog/client'
import { invalid } from '@actorlog/runtime/actors'
import { plainTopic, type RawRecord } from '../../cluster/plain-bytes.ts'
import { warn } from '../../cluster/thread-client.ts'
import { describeTopic, describeTopicInTurn, type TopicIdentity } from '../../cluster/topics.ts'
import type { FetchedPlace, Input, Program, Task } from '../program/program.ts'
import type { InputProgress, StoredInput } from '../store/read-changelog.ts'
import { InputEnd } from './input-end.ts'
import { inputPosition, isProcessed, partitionsChanged } from './input-position.ts'

/** What an input uses of its task. */
export interface InputHost
  extends Pick<Task, 'client' | 'partition' | 'signal' | 'changelog' | 'wake' | 'fail'> {
  readonly program: Program
  /** The number of partitions in use, if the program has fixed it. */
  readonly partitions: number | undefined
}

const PREFETCH_BYTES = 2 * 1024 * 1024
/** A request costs little beside so many records, and a wait for its turn would limit a backlog to 20 MB a second. */
const LARGE_FETCH_OFFSETS = 2000
/** Each idle partition costs a fetch for each wait, so with many the wait is longer. A record ends it at once. */
const WAIT = { msPerPartition: 10, msMin: 500, msMax: 10_000 }
/** Keeps the literal in `place` from being pretenured, as in `FetchedRecord`. */
const PLACE_TEMPLATE = { fetch: null, offset: 0 }

/** Fetches from its stored position on. */
export class TaskInput implements Input {
  readonly topic: TopicIdentity
  /** The records that were taken since the group was last sent the offset. */
  aheadOfGroup = 0
  /** The last fetch has left records at the broker. */
  isBehind = false
  readonly #host: InputHost
  readonly #consumer: Consumer<Uint8Array | null, Uint8Array | null>
  readonly #batches: AsyncIterator<{ readonly lag: bigint }>
  readonly #stored: StoredInput
  /** `offset`. It changes with each record, for which a bigint would cost too much. */
  #offset: number | undefined
  #leaderEpoch: number | undefined
  #next: FetchedRecord | undefined
  /** Of the fetch that has the next record. */
  #reader: RecordReader | undefined
  /** Set if that fetch begins before the position, with what was taken until then. */
  #taken: Parameters<typeof isProcessed>[1] | undefined
  /** Those of the records, the last first. */
  #producerBatches: ProducerBatch[] = []
  /** The consumer's position behind the fetched records; undefined until it is known. */
  #position: bigint | undefined
  /** The offset after the last batch that was fetched. */
  #fetchedTo: number | undefined
  /** The records before this offset were written before the topic was last checked. */
  #checkedTo = 0
  #isFetching = false
  #batchCount = 0
  /** The wait for the consumer to move on without a batch. */
  #awaited: { readonly offset: bigint; readonly canceled: AbortController } | undefined
  readonly #end: InputEnd

  /** Reports a position that is not simply the stored one. */
  static async open(host: InputHost, name: string, progress: InputProgress): Promise<TaskInput> {
    const { client, program, partition, changelog } = host
    const group = program.name
    const [described, firstOffsets] = await Promise.all([
      describeTopic(client, name),
      progress.input === undefined ? client.committedOffsets(group) : undefined,
    ])
    const input = { ...described, partitions: host.partitions ?? described.partitions }
    // They count only for copies of the topics: a deposed coordinator would answer with old offsets.
    const offsets =
      progress.input?.id === input.id
        ? []
        : (firstOffsets ?? (await client.committedOffsets(group)))
    const { from, isOfGroup, resetFrom, warning, stored } = inputPosition({
      group,
      owner: program.owner,
      hasState: program.hasState,
      input,
      changelog,
      offset: progress.offset === undefined ? undefined : BigInt(progress.offset),
      stored: progress.input,
      groupOffsets: new Map(
        offsets
          .filter((each) => each.partition === partition)
          .map((each) => [each.topic, each.offset]),
      ),
    })
    const isLossless = program.lossless?.includes(name) === true
    if (resetFrom !== undefined && isLossless) {
      throw invalid(
        `'${name}' was deleted and created again, so records that ${program.owner} had yet to process may be lost. To start again, use a new name.`,
      )
    }
    if (warning !== undefined) warn(warning)
    if (resetFrom !== undefined) {
      client.emit({
        type: 'offsetReset',
        reason: 'topic-recreated',
        message: `'${name}' was deleted and created again, so ${program.owner} reads partition ${partition} from its start, not from offset ${resetFrom}`,
        topic: name,
        partition,
        group,
        from: resetFrom,
        to: 0n,
      })
    }
    const skipped = isOfGroup === true ? (progress.aheadOfGroup ?? 0) : 0
    const first = from === 'earliest' ? from : await offsetAfter(host, name, from, skipped)
    const opened = new TaskInput(host, input, stored, first)
    if (partition >= input.partitions) return opened
    if (resetFrom !== undefined || isLossless) opened.#offset ??= 0
    void opened.#fetch()
    return opened
  }

  private constructor(
    host: InputHost,
    topic: TopicIdentity,
    stored: StoredInput,
    from: bigint | 'earliest',
  ) {
    this.topic = topic
    this.#offset = from === 'earliest' ? undefined : Number(from)
    this.#host = host
    this.#stored = stored
    this.#end = new InputEnd(host, this)
    this.#leaderEpoch = stored.leaderEpoch
    const isLossless = host.program.lossless?.includes(topic.name) === true
    const plain = withRecordReader(withTopicId(plainTopic(topic.name), topic.id))
    // Callers wait for each small commit, so the number of requests decides the rate.
    if (host.program.replies !== undefined) withSharedFetches(plain)
    this.#consumer = host.client.consumer({
      topics: host.program.trimmed?.includes(topic.name) ? withProducerBatches(plain) : plain,
      partitions: [host.partition],
      from: isLossless ? (this.offset ?? 0n) : from,
      outOfRange: isLossless ? 'error' : 'reset',
      isolation: 'read_committed',
      prefetchBytes: PREFETCH_BYTES,
      maxWait: Math.min(WAIT.msMax, Math.max(WAIT.msMin, topic.partitions * WAIT.msPerPartition)),
      signal: host.signal,
    })
    this.#batches = this.#consumer.batches()[Symbol.asyncIterator]()
  }

  get offset(): bigint | undefined {
    return this.#offset === undefined ? undefined : BigInt(this.#offset)
  }

  get progress(): InputProgress {
    const aheadOfGroup = this.aheadOfGroup || undefined
    return { offset: this.offset?.toString(), input: this.#storedNow(), aheadOfGroup }
  }

  get position(): bigint {
    return this.peek()?.offset ?? this.#position ?? this.offset ?? 0n
  }

  get producerBatch(): ProducerBatch | undefined {
    const batches = this.#producerBatches
    const offset = this.#next?.offsetNumber ?? Number.NaN
    for (let batch = batches.at(-1); batch !== undefined; batch = batches.at(-1)) {
      if (!(offset >= batch.baseOffset)) break
      if (offset < batch.nextOffset) return batch
      batches.pop()
    }
    return undefined
  }

  get place(): FetchedPlace {
    const fetch = this.#reader
    assert(fetch !== undefined, 'only a record that is fetched has a place')
    return { ...PLACE_TEMPLATE, fetch, offset: fetch.offset }
  }

  /** The offsets that are not taken yet, up to the committed `end`. Undefined if that or the position is unknown. */
  async lag(
    timeoutMs: number,
  ): Promise<{ readonly lag: number; readonly end: bigint } | undefined> {
    const { client, partition } = this.#host
    if (partition >= this.topic.partitions) return undefined
    const place = { topic: this.topic.name, partition }
    const options = { isolation: 'read_committed', timeout: timeoutMs } as const
    const [end] = await client.admin.listOffsets([place], 'latest', options).catch(() => [])
    const position = this.peek()?.offset ?? this.#consumer.position(place)
    if (end?.offset === undefined || position === undefined) return undefined
    return { lag: Math.max(0, Number(end.offset - position)), end: end.offset }
  }

  peek(): FetchedRecord | undefined {
    return this.#next
  }

  take(): FetchedRecord | undefined {
    const record = this.#next
    if (record === undefined) return undefined
    this.#leaderEpoch = record.leaderEpoch
    this.aheadOfGroup++
    this.#offset = record.offsetNumber + 1
    try {
      this.#next = this.#unprocessed(this.#reader?.next())
    } catch (error) {
      this.#next = undefined
      this.#position = this.offset
      // Not at once, so that the steps so far are committed.
      this.#host.client.doors.timer(0, () => this.#host.fail(error))
      return record
    }
    if (this.#next !== undefined) return record
    // Includes the transaction markers behind the last record, so that the group's lag can reach 0.
    this.#offset = Number(this.#position ?? this.#offset)
    void this.#fetch()
    return record
  }

  hasReached(offset: bigint): boolean {
    if (this.position >= offset) return true
    if (this.#isFetching) this.#awaitMove()
    return false
  }

  passMarkers(): void {
    if (!this.#isFetching) return
    if (this.position > (this.offset ?? 0n)) this.#offset = Number(this.position)
    this.#awaitMove()
  }

  hasReachedTime(timestamp: number): boolean {
    return this.#host.partition >= this.topic.partitions || this.#end.hasReachedTime(timestamp)
  }

  /** Markers and aborted records move the consumer's position without a batch. */
  #awaitMove(): void {
    const { partition } = this.#host
    const offset = this.position + 1n
    if (this.#awaited !== undefined && this.#awaited.offset <= offset) return
    this.#awaited?.canceled.abort()
    const canceled = new AbortController()
    const batchCount = this.#batchCount
    this.#awaited = { offset, canceled }
    const place = { topic: this.topic.name, partition, offset }
    this.#consumer.reach([place], { signal: canceled.signal }).then(
      ([done]) => {
        if (canceled.signal.aborted) return
        this.#awaited = undefined
        if (batchCount === this.#batchCount) this.#position = done?.offset
        this.#host.wake()
      },
      // The fetch reports the consumer's failure.
      () => {},
    )
  }

  #storedNow(): StoredInput {
    const leaderEpoch = this.#leaderEpoch
    return leaderEpoch === undefined ? this.#stored : { ...this.#stored, leaderEpoch }
  }

  #notePosition(): void {
    const { partition } = this.#host
    this.#position = this.#consumer.position({ topic: this.topic.name, partition })
  }

  /** This record, or the first after it that was not processed before. */
  #unprocessed(first: FetchedRecord | undefined): FetchedRecord | undefined {
    let record = first
    while (record && this.#taken && isProcessed(record, this.#taken)) record = this.#reader?.next()
    return record
  }

  async #fetch(): Promise<void> {
    this.#reader = undefined
    try {
      while (this.#next === undefined) {
        this.#isFetching = true
        const { done, value } = await this.#batches.next()
        this.#isFetching = false
        this.#batchCount++
        if (done === true) throw new ActorlogError('CLOSED', 'the client is closed')
        this.isBehind = value.lag > 0n
        const reader = recordReaderOf(value)
        const first = reader.offset
        // A fixed number of partitions needs no watching, and a new topic shows by its offsets.
        const follows = this.#fetchedTo !== undefined && first >= this.#fetchedTo
        // A backlog is checked once, or each of its fetches would cost two round trips.
        const isChecked = reader.topicId === this.topic.id && reader.endOffset <= this.#checkedTo
        if (!follows || (this.#host.partitions === undefined && !isChecked)) {
          await this.#checkTopic(reader.endOffset - first)
          this.#checkedTo = reader.endOffset + Number(value.lag)
        }
        this.#reader = reader
        this.#fetchedTo = reader.endOffset
        const repeats = first < (this.#offset ?? 0)
        this.#taken = repeats ? { offset: this.offset, input: this.#storedNow() } : undefined
        this.#next = this.#unprocessed(reader.current())
        this.#notePosition()
        this.#producerBatches = producerBatchesOf(value).toReversed()
        this.#host.wake()
      }
    } catch (error) {
      this.#host.fail(error)
    }
  }

  /** Records of a new topic, or of keys that new partitions have moved, must not meet the old position and state. */
  async #checkTopic(offsets: number): Promise<void> {
    const { client, program, partitions } = this.#host
    const { name, id, partitions: before } = this.topic
    const describe = offsets < LARGE_FETCH_OFFSETS ? describeTopicInTurn : describeTopic
    const now = await describe(client, name)
    if (program.hasState && (partitions ?? now.partitions) > before)
      throw partitionsChanged(program.owner, now, before)
    if (now.id === id) return
    const text = `'${name}' was deleted and created again, so the partition starts again`
    throw new ActorlogError('UNKNOWN_TOPIC_ID', text, { topic: name })
  }
}

/** The offset behind `count` committed records from `from` on. */
async function offsetAfter(
  { client, partition, signal }: InputHost,
  topic: string,
  from: bigint,
  count: number,
): Promise<bigint> {
  if (count === 0) return from
  const [last] = await client.admin.listOffsets([{ topic, partition }], 'latest', {
    confirmLeaders: true,
  })
  let [after, left] = [from, count]
  const each = ({ offset }: RawRecord): void => {
    if (left-- > 0) after = offset + 1n
  }
  await readUpTo(client, { topic, partition, from, end: last?.offset ?? from, signal, each })
  return after
}
