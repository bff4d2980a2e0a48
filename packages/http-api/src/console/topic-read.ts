// What a page of records and a search have in common: their bounds, their filter, and the records as pages show them.

import {
  type CallOptions,
  type Client,
  type Consumer,
  FetchedRecord,
  type TopicPartition,
} from '@actorlog/client'
import type { DecodedView, RecordView } from '@actorlog/console'
import { partitionName } from '@actorlog/operations'
import type { OffsetRange, Take } from '@actorlog/operations/records'
import {
  exactTimestamp,
  type FilterOptions,
  type Format,
  type Formats,
  filteredParts,
  larger,
  PartitionBounds,
  type RawConsumedRecord,
  type Reading,
  type RecordFilter,
  readersOf,
  readRecords,
  recordFilter,
  toJson,
  transactionMarks,
  Unparsed,
} from '@actorlog/operations/records'
import type { RegistryConnection } from '@actorlog/schema-registry/client'
import {
  type Decoded,
  type DecodedParts,
  decodedText,
  type Part,
  type PlainParts,
  RecordDecoder,
  storedJson,
} from '@actorlog/schema-registry/record-decoder'
import { someOf } from '@actorlog/user-io/text'
import type { NamedTopic } from './topic-id.ts'

/** For a schema's lookup, and again for decoding a page. */
const STEP_MS = 3_000
const STATES_MS = 6_000
/** A little more than the page shows. */
const DECODED_CHARACTERS_MAX = 64_000

/** Which records to read. */
export interface RecordQuery extends Formats, NamedTopic {
  readonly registry?: RegistryConnection | undefined
  readonly plain?: PlainParts
  readonly keepsJsonText?: boolean
  readonly partition?: number | undefined
  readonly from: 'newest' | 'oldest' | { offset: bigint } | { timestamp: number }
  readonly readCommitted?: boolean | undefined
  /** From the page before: nothing earlier is read. */
  readonly cursor?: Readonly<Record<string, bigint>> | undefined
  /** No expression, which would be code from a request. */
  readonly filter: Omit<FilterOptions, 'where'>
}

/** One read of a topic. */
export class TopicRead {
  readonly bounds: PartitionBounds
  readonly hasFilter: boolean
  readonly unparsed: Unparsed = new Unparsed()
  readonly isolation: Reading['isolation']
  /** By partition, the first offset that has not been dealt with. */
  readonly next: Map<number, bigint> = new Map()
  readonly #client: Client
  readonly #query: RecordQuery
  readonly #places: readonly TopicPartition[]
  readonly #signal: AbortSignal
  readonly #range: OffsetRange
  readonly #notes = new Set<string>()
  readonly #filter: RecordFilter | undefined
  readonly #parts: readonly Part[]
  readonly #decoder: RecordDecoder
  #consumer: Pick<Consumer<unknown, unknown>, 'position'> | undefined

  constructor(
    client: Client,
    query: RecordQuery,
    places: readonly TopicPartition[],
    signal: AbortSignal,
  ) {
    this.#client = client
    this.#query = query
    this.#places = places
    this.#signal = signal
    this.#range = rangeOf(query)
    this.isolation = query.readCommitted ? 'read_committed' : 'read_uncommitted'
    this.bounds = new PartitionBounds(places, {
      range: this.#range,
      exits: true,
      isolation: this.isolation,
    })
    this.#filter = recordFilter(query.filter, this.note, this.unparsed)
    this.hasFilter = this.#filter !== undefined
    this.#parts = filteredParts(query.filter)
    this.#decoder = new RecordDecoder({
      registry: async () => query.registry,
      plain: query.plain,
      keepsJsonText: query.keepsJsonText,
      readers: readersOf(query),
      timeoutMs: STEP_MS,
      signal,
      failed: (why) => this.note(`Records are not decoded: ${why}`),
    })
  }

  /** Says what was left out, and why. */
  readonly note = (text: string): void => void this.#notes.add(text)

  get notes(): string[] {
    return [...this.#notes]
  }

  get cursor(): Record<string, string> {
    const all = [...Object.entries(this.#query.cursor ?? {}), ...this.next]
    return Object.fromEntries(all.map(([partition, offset]) => [partition, String(offset)]))
  }

  /** The partitions whose leaders have responded, with the offsets that are left to read. */
  get left(): (TopicPartition & { name: string; start: bigint; end: bigint })[] {
    return [...this.next].map(([partition, start]) => {
      const place = { topic: this.#query.topic, partition }
      const name = partitionName(place)
      return { ...place, name, start, end: larger(start, this.bounds.ends.get(name) ?? start) }
    })
  }

  /** Grows while the read advances, also through offsets without a record for it. */
  get fetched(): bigint {
    return this.#places.reduce((sum, it) => sum + (this.#consumer?.position(it) ?? 0n), 0n)
  }

  async lookUp(call: CallOptions & { readonly timeout: number }): Promise<void> {
    const { bounds } = this
    const { admin } = this.#client
    const moved: string[] = []
    await bounds.lookUp(
      admin,
      call.timeout + 4 * this.#places.length,
      (it) => moved.push(it),
      this.#signal,
    )
    if (moved.length > 0)
      this.note(`${moved[0]}${moved.length > 1 ? `; likewise in ${moved.length - 1} more` : ''}.`)
    if (bounds.missing !== undefined) this.note(`Records are missing from ${bounds.missing}.`)
    for (const place of this.#places) {
      const start = bounds.starts.get(partitionName(place))
      if (start === undefined) continue
      const resumed = this.#query.cursor?.[place.partition] ?? start
      const isGone =
        resumed > (bounds.ends.get(partitionName(place)) ?? 0n) && !this.#query.readCommitted
      if (resumed < start) this.note('Some records were deleted before they were read.')
      if (isGone && resumed > start)
        this.note('A log is shorter than before, so it is read from its start.')
      this.next.set(place.partition, isGone ? start : larger(start, resumed))
    }
    if (!this.#query.readCommitted) return
    const [all, stable] = await Promise.all(
      (['read_uncommitted', 'read_committed'] as const).map((isolation) =>
        admin.listOffsets(this.left, 'latest', { ...call, isolation, onUnavailable: () => {} }),
      ),
    )
    const ends = new Map(all?.map((it) => [it.partition, it.offset ?? 0n]))
    const held = stable?.filter((it) => (it.offset ?? 0n) < (ends.get(it.partition) ?? 0n)) ?? []
    if (held.length > 0)
      this.note(
        `A transaction is open in ${someOf(held.map(partitionName))}: all records from its first on are left out.`,
      )
  }

  /** By partition, the first offset with a later timestamp. A partition whose leader does not tell is left out. */
  async firstOffsetsAfter(
    timestamp: number,
    partitions: readonly { readonly partition: number }[],
    signal: AbortSignal,
  ): Promise<Map<number, bigint | undefined>> {
    const places = partitions.map(({ partition }) => ({ topic: this.#query.topic, partition }))
    const unknown = (): [] => {
      this.note('Records whose timestamps are out of order may be on an older page.')
      return []
    }
    const call = { signal, timeout: STEP_MS, onUnavailable: unknown }
    const found = await this.#client.admin
      .listOffsets(places, new Date(timestamp + 1), call)
      .catch(unknown)
    return new Map(found.map(({ partition, offset }) => [partition, offset]))
  }

  /** Reads what is left; resolves to whether all of that was read. */
  async run(signal: AbortSignal, partitionBytes: number, take: Take): Promise<boolean> {
    const isComplete = await this.runSpans(this.left, signal, partitionBytes, take)
    if (isComplete) for (const { partition, end } of this.left) this.next.set(partition, end)
    return isComplete
  }

  /** Reads these offsets, and makes them the bounds; resolves to whether all were read. */
  async runSpans(
    spans: readonly { readonly partition: number; readonly start: bigint; readonly end: bigint }[],
    signal: AbortSignal,
    partitionBytes: number,
    take: Take,
  ): Promise<boolean> {
    const { bounds, isolation } = this
    const filled = spans.filter(({ start, end }) => start < end)
    if (filled.length === 0) return true
    bounds.starts.clear()
    bounds.ends.clear()
    for (const { partition, start, end } of filled) {
      const name = partitionName({ topic: this.#query.topic, partition })
      bounds.starts.set(name, start)
      bounds.ends.set(name, end)
    }
    const { isComplete } = await readRecords(
      this.#client,
      {
        ...{ topics: [this.#query.topic], partitions: filled.map((it) => it.partition) },
        ...{ range: this.#range, exits: true, isolation, bounds, giveUpAt: 0, signal },
        consumer: { maxWait: 50, partitionBytes },
        warn: this.note,
        onConsumer: (it) => {
          this.#consumer = it
        },
      },
      take,
    )
    return isComplete
  }

  /** A promise only while a schema is looked up. */
  matches(record: RawConsumedRecord): boolean | Promise<boolean> {
    const filter = this.#filter
    if (filter === undefined) return true
    const decoded = this.#decoder.decode(record, this.#parts)
    return decoded instanceof Promise
      ? decoded.then((it) => filter(record, it))
      : filter(record, decoded)
  }

  /** `charactersMax` cuts off the JSON of a decoded part. */
  async viewsOf(
    records: readonly RawConsumedRecord[],
    charactersMax: number = DECODED_CHARACTERS_MAX,
  ): Promise<RecordView[]> {
    const states = this.#query.readCommitted
      ? []
      : await statesOf(this.#client, records, this.#signal)
    const endMs = performance.now() + STEP_MS
    const views: RecordView[] = []
    for (const [at, record] of records.entries()) {
      const isLate = performance.now() > endMs
      if (isLate)
        this.note('Decoding reached its limit of time, so some records are shown as bytes.')
      const { key, value }: DecodedParts = isLate ? {} : await this.#decoder.decode(record)
      const { topic, partition, offset } = record
      const transaction = states[at]
      views.push({
        ...{ topic, partition, offset, timestamp: exactTimestamp(record) },
        key: toJson(record.key),
        value: toJson(record.value),
        ...(key && { decodedKey: decodedView(key, this.#query.keyFormat, charactersMax) }),
        ...(value && { decodedValue: decodedView(value, this.#query.valueFormat, charactersMax) }),
        headers: [...record.headers].map(([key, value]) => ({ key, value: toJson(value) })),
        ...(transaction && { transaction }),
        topicId: this.#query.topicId,
      })
    }
    return views
  }
}

/** The `transaction` of each record. */
export async function statesOf(
  { admin }: Client,
  records: readonly Pick<RawConsumedRecord, 'topic' | 'partition' | 'offset'>[],
  signal: AbortSignal,
): Promise<RecordView['transaction'][]> {
  const markOf = transactionMarks(admin, { signal, timeout: STATES_MS })
  // A partition's records take turns, as one lookup serves several; after a failure the others are not tried.
  const turns = new Map<number, Promise<RecordView['transaction']>>()
  return await Promise.all(
    records.map((record) => {
      const turn = Promise.resolve(turns.get(record.partition))
        .then((before) => (before === 'unknown' ? before : markOf(record)))
        .catch(() => 'unknown' as const)
      turns.set(record.partition, turn)
      return turn
    }),
  )
}

export function sizeOf(record: RawConsumedRecord): number {
  const { headers } = record
  let size =
    record instanceof FetchedRecord
      ? record.keySizeBytes + record.valueSizeBytes + 2
      : (record.key?.length ?? 0) + (record.value?.length ?? 0)
  if (headers.size > 0) for (const [, bytes] of headers) size += bytes?.length ?? 0
  return size
}

function rangeOf({ from }: RecordQuery): OffsetRange {
  if (typeof from === 'string') return { from: { kind: 'start', plus: 0 } }
  return { from: 'offset' in from ? { kind: 'offset', ...from } : { kind: 'time', ...from } }
}

function decodedView(
  decoded: Decoded,
  format: Format | undefined,
  charactersMax: number,
): DecodedView {
  if ('error' in decoded) return decoded
  const json = format === undefined ? storedJson(decoded) : decodedText(decoded)
  return {
    schemaId: decoded.id,
    message: decoded.message,
    format,
    json: json.slice(0, charactersMax),
  }
}
