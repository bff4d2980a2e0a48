// Reads all partitions of a table's topic for one task, so that any key can be looked up. A table has no offsets of its
// own: each task reads it from the start.
import {
  ActorlogError,
  bytesToDecode,
  type Client,
  type ConsumedBatch,
  type Consumer,
  encodeToText,
  FetchedRecord,
  textDecoderOf,
} from '@actorlog/client'
import { codeOf, invalid, messageOf } from '@actorlog/runtime/actors'
import { describeSettings } from '../../cluster/own-topics.ts'
import { warnOnce } from '../../cluster/thread-client.ts'
import { describeTopic, partitionsOf, type TopicIdentity } from '../../cluster/topics.ts'
import { bytesOf, isAscii, latin1, utf8Of } from '../../state/byte-strings.ts'
import { TableCheck } from '../keys/table-check.ts'
import { CarriedTimes, warnOfIgnoredTime } from '../records/carried-time.ts'
import { eventTimeOf, prepareDecode } from '../records/decoding.ts'
import { CLOSED, type Origin, OriginReader } from '../records/origin.ts'
import type { KnownProcessor, TableSettings } from '../settings.ts'
import { TableVersions } from './table-versions.ts'

type Bytes = Uint8Array | null
type Batch = ConsumedBatch<Bytes, Bytes>

const MIB = 1024 * 1024
const SIZE_BYTES_MAX = 512 * MIB
/** With more than this in former values, the table is read only as far as the input's records need. */
const HISTORY_BYTES = 32 * MIB
const PREFETCH_BYTES = 2 * MIB
/** The leader may have been replaced since it named its end, so that is asked for again after this long. */
const RELIST_MS = 2000
/** Further processors count like any producer. */
const FILLERS_MAX = 32
/** Pruning visits each key that has a history, so it waits until this share of the history can go. */
const PRUNED_SHARE = 1 / 8
/** An event time that is so far behind its record's timestamp is no delay of the network. */
const OTHER_CLOCK_MS = 60_000
/** An abort without a reason makes an error, which takes longer than a batch. */
const CANCELED = Symbol('canceled')

/** The values of a topic by key, as of the current record's time. */
export interface Table<Key, Value> {
  /**
   * Returns the value of a key. It is undefined if the key has no record up to that time, or its last one is a
   * tombstone.
   */
  get(key: Key): Value | undefined
}

/** What a table needs of its task. */
export interface TableHost {
  readonly client: Client
  readonly signal: AbortSignal
  readonly owner: string
  /** As `EventTimes.marksOutputs`. */
  readonly takesCarriedTime: boolean
}

interface Opened {
  readonly topic: TopicIdentity
  readonly consumer: Consumer<Bytes, Bytes>
  readonly batches: AsyncIterator<Batch>
}

/** One table of one task. */
export class TableReader {
  /** Lookups before this time find all that was committed when `read` was last called. */
  completeBefore: number = Number.NEGATIVE_INFINITY
  readonly settings: TableSettings
  /** The processors that write to the table, by name. */
  readonly fillers: Map<string, KnownProcessor>
  /** The fillers whose first record came after a lookup that it may have been meant for. */
  readonly missedFillers: Set<string> = new Set()
  /** Whether a filler has sent a record when a window closed. */
  hasWindowResults = false
  isEmpty = true
  readonly #host: TableHost
  readonly #versions: TableVersions
  readonly #carried: CarriedTimes
  readonly #origins = new OriginReader()
  /** By partition: the next offset, and the time of the last record. */
  readonly #positions: bigint[] = []
  readonly #times: number[] = []
  readonly #check: TableCheck
  readonly #warned = new Set<string>()
  #earliest = Number.POSITIVE_INFINITY
  #hasCheckedRule = false
  /** Whether the time of any record differs from its timestamp. */
  #hasOwnTimes = false
  /** The latest time that was looked up, and when the table had last been read by then, by the wall clock. */
  #lookedUp = { time: Number.NEGATIVE_INFINITY, readAt: Number.NEGATIVE_INFINITY }
  #readAt = Number.NEGATIVE_INFINITY
  #opened: Opened | undefined
  #next: Promise<IteratorResult<Batch>> | undefined

  constructor(settings: TableSettings, host: TableHost, floor: number) {
    this.settings = settings
    this.#host = host
    this.fillers = new Map(settings.fillers.map((it) => [it.name, it]))
    this.#versions = new TableVersions(this.#keptFrom(floor), settings.historyMs !== undefined)
    this.#carried = new CarriedTimes(settings.takesAnyCarriedTime, host.takesCarriedTime)
    const has = (key: string, time: number): boolean => this.#versions.get(key, time) !== undefined
    this.#check = new TableCheck(settings.topic, host, has)
  }

  /** Whether the history reaches back to `time`, for a record whose source has come to `streamTime`. */
  hasHistoryAt(time: number, streamTime: number): boolean {
    return time >= Math.max(streamTime - (this.settings.historyMs ?? 0), this.#versions.floor)
  }

  /**
   * `time` counts only with `history`, and `timestampMs`, that of the current record, only for a warning. Decodes anew
   * each time, so that the caller may change the value.
   */
  get(key: unknown, time: number, streamTime: number, timestampMs: number): unknown {
    const { topic, historyMs } = this.settings
    if (streamTime > this.#lookedUp.time) this.#lookedUp.time = streamTime
    this.#lookedUp.readAt = this.#readAt
    if (key instanceof Promise)
      throw invalid('get() was given a promise as its key. Await it first.')
    const encoded = key === null || key === undefined ? null : encodeToText(topic.key, key)
    const stored = typeof encoded === 'string' ? utf8Of(encoded) : encoded && latin1(encoded)
    let value: string | undefined
    if (stored !== null && historyMs === undefined) value = this.#versions.get(stored, streamTime)
    else if (stored !== null)
      value = this.#versions.getWithin(stored, time, streamTime - (historyMs ?? 0))
    if (value !== undefined) {
      const read = isAscii(value) ? textDecoderOf(topic.value) : undefined
      return read === undefined ? topic.value.decode(bytesOf(value)) : read(value)
    }
    if (stored === null || this.#versions.lastTimeOf(stored) === undefined)
      this.#check.missed(key, streamTime)
    else if (this.#isOfOtherClock(stored, streamTime, timestampMs))
      this.#warn(
        "goes by the timestamps of its records, but the input has earlier event times. So a lookup has missed a value that was written before its record. Give the table, or the processor that fills it, a 'timestamp' function too; 'timestamp: () => 0' makes the values hold at all times.",
      )
    if (streamTime < this.#earliest && Number.isFinite(this.#earliest))
      this.#warn(
        "has only records that are later than the one being processed, so the lookup finds nothing. For values that hold at all times, give the table 'timestamp: () => 0'.",
      )
    return undefined
  }

  prune(floor: number): void {
    this.#versions.prune(this.#keptFrom(floor))
  }

  /**
   * Reads to the end of the committed records, or at least past `time`. One call at a time. `awaitsOpen`: it waits for
   * open transactions too, since a filler's group may show a commit before the table does.
   */
  async read(time: number, awaitsOpen: boolean): Promise<void> {
    let opened = await this.#open()
    let ends = await this.#listEnds(opened, awaitsOpen)
    for (;;) {
      const behind = ends.flatMap((end, partition) =>
        (this.#positions[partition] ?? 0n) < end
          ? [this.#times[partition] ?? Number.NEGATIVE_INFINITY]
          : [],
      )
      const reached = Math.min(...behind)
      // With `history`, records may be out of order, and the former values may always take that much.
      const isLarge =
        this.settings.historyMs === undefined && this.#versions.historyBytes > HISTORY_BYTES
      if (behind.length === 0 || (reached > time && isLarge)) {
        this.completeBefore = reached
        this.#readAt = this.#host.client.doors.clock.timestamp()
        return
      }
      if (await this.#readOn(opened, ends)) continue
      opened = await this.#open()
      ends = await this.#listEnds(opened, awaitsOpen)
    }
  }

  /** A table that is later as a whole has a warning of its own. */
  #isOfOtherClock(key: string, streamTime: number, timestampMs: number): boolean {
    const isBehind = timestampMs - streamTime > OTHER_CLOCK_MS && streamTime >= this.#earliest
    return isBehind && !this.#hasOwnTimes && this.#versions.get(key, timestampMs) !== undefined
  }

  #keptFrom(floor: number): number {
    const { historyMs } = this.settings
    if (historyMs === undefined) return floor
    const stepMs = historyMs * PRUNED_SHARE
    return Math.floor((floor - historyMs) / stepMs) * stepMs
  }

  /** A task that starts reads the table anew, and compaction must not have removed the history by then. */
  async #checkCompaction(): Promise<void> {
    const { topic, historyMs } = this.settings
    if (historyMs === undefined) return
    const described = await describeSettings(this.#host.client, topic.name)
    const setting = (name: string): string => described?.find((it) => it.name === name)?.value ?? ''
    if (!setting('cleanup.policy').includes('compact')) return
    if (Number(setting('min.compaction.lag.ms')) >= historyMs) return
    this.#warn(
      `has a 'history', but compaction may remove its former values earlier. Set min.compaction.lag.ms of the topic to at least ${historyMs}.`,
    )
  }

  async #open(): Promise<Opened> {
    const { client, signal } = this.#host
    const topic = await describeTopic(client, this.settings.topic.name)
    if (this.#opened === undefined) {
      await this.settings.topic.key.prepareEncode?.(signal)
      await this.#checkCompaction()
      const consumer = client.consumer({
        topics: topic.name,
        partitions: partitionsOf(topic).map(({ partition }) => partition),
        from: 'earliest',
        isolation: 'read_committed',
        // Going back would bring former values back; the next task reads the table anew.
        outOfRange: 'error',
        prefetchBytes: PREFETCH_BYTES,
        signal,
      })
      this.#opened = { topic, consumer, batches: consumer.batches()[Symbol.asyncIterator]() }
    }
    const { id, partitions } = this.#opened.topic
    if (topic.id === id && topic.partitions <= partitions) return this.#opened
    const text = `the table '${topic.name}' was created again or has more partitions, so it is read anew`
    throw new ActorlogError('UNKNOWN_TOPIC_ID', text, { topic: topic.name })
  }

  async #listEnds({ topic }: Opened, awaitsOpen: boolean): Promise<bigint[]> {
    const { client, signal } = this.#host
    const isolation = awaitsOpen ? 'read_uncommitted' : 'read_committed'
    const options = { isolation, confirmLeaders: true, signal } as const
    const ends: bigint[] = []
    for (const each of await client.admin.listOffsets(partitionsOf(topic), 'latest', options))
      ends[each.partition] = each.offset ?? 0n
    return ends
  }

  /** Takes the next batch, or the transaction markers before the ends. False if neither has come for a while. */
  async #readOn({ topic, consumer, batches }: Opened, ends: readonly bigint[]): Promise<boolean> {
    const places = partitionsOf(topic).map((it) => ({ ...it, offset: ends[it.partition] ?? 0n }))
    const canceled = new AbortController()
    this.#next ??= batches.next()
    const reached = consumer
      .reach(places, { signal: canceled.signal, timeout: RELIST_MS })
      .catch((error: unknown) =>
        codeOf(error) === 'TIMED_OUT' ? undefined : Promise.reject(error),
      )
    const result = await Promise.race([this.#next, reached]).finally(() => canceled.abort(CANCELED))
    if (result === undefined) return false
    if (Array.isArray(result)) {
      for (const { partition, offset } of result) this.#positions[partition] = offset
      return true
    }
    if (result.done === true) throw new ActorlogError('CLOSED', 'the client is closed')
    this.#next = undefined
    await this.#apply(result.value)
    for (const place of places) this.#positions[place.partition] = consumer.position(place) ?? 0n
    return true
  }

  async #apply({ records, partition }: Batch): Promise<void> {
    const { settings } = this
    for (const raw of records) {
      this.isEmpty = false
      const origin = this.#origins.read(raw.headers)
      if (raw.key === null) {
        this.#warn('has records without a key, which no lookup can find.')
        continue
      }
      const whole = bytesToDecode(settings.topic.key, raw.key, raw)
      const key = whole === raw.key ? raw.key : await this.#asLookedUp(whole)
      if (key === null) continue
      const lookup = raw.value && prepareDecode(settings.topic, raw, this.#host.signal)
      if (lookup) await lookup
      const stored = latin1(key)
      const ownTime = this.#timeOf(raw, origin)
      const time = ownTime ?? this.#timeAfter(partition, stored)
      this.#times[partition] = time
      this.#earliest = Math.min(this.#earliest, time)
      this.#hasOwnTimes ||= time !== raw.timestamp.getTime()
      if (origin !== undefined) this.#seeFiller(origin, time, raw.timestamp)
      const value = bytesToDecode(settings.topic.value, raw.value, raw)
      this.#check.read(key, value)
      if (value !== null && this.#versions.mayUndoDeletion(stored, time))
        this.#warn(
          "has a record that is further out of order than its 'history'. If its key was deleted later, the key is now back",
          `${raw.topic}-${partition} at offset ${raw.offset}`,
        )
      const version = { time, partition, value: value && latin1(value) }
      this.#versions.put(stored, ownTime === undefined ? { ...version, isUntimed: true } : version)
    }
    if (this.#versions.sizeBytes <= SIZE_BYTES_MAX) return
    throw invalid(
      `The table '${settings.topic.name}' of ${this.#host.owner} needs more than ${SIZE_BYTES_MAX / MIB} MiB of memory. Make it an input, and keep its values in the state.`,
    )
  }

  /** Undefined for a record without a valid time. If it cannot be decoded either, only the lookups of its key fail. */
  #timeOf(raw: Batch['records'][number], origin: Origin | undefined): number | undefined {
    const { settings } = this
    const isTombstone = raw.value === null
    try {
      if (settings.timestamp === undefined)
        return eventTimeOf(this.#carriedIn(origin) ?? raw.timestamp)
      // Released programs have functions that were never given a tombstone.
      if (isTombstone && settings.historyMs === undefined) return undefined
      const record = FetchedRecord.of(raw, raw.headers).decoded(settings.topic)
      return eventTimeOf(settings.timestamp(record))
    } catch (cause) {
      // It has no value to take a time from.
      if (isTombstone && settings.timestamp !== undefined) return this.#carried.of(origin)
      const place = `${raw.topic}-${raw.partition} at offset ${raw.offset}: ${messageOf(cause)}`
      this.#warn('has a record without a valid time, which gets that of the one before it', place)
      return undefined
    }
  }

  /** For a record without a time. With `history`, it would not replace a later version of its key. */
  #timeAfter(partition: number, key: string): number {
    const before = this.#times[partition] ?? Number.NEGATIVE_INFINITY
    if (this.settings.historyMs === undefined) return before
    return Math.max(before, this.#versions.lastTimeOf(key) ?? before)
  }

  #carriedIn(origin: Origin | undefined): number | undefined {
    if (!this.#hasCheckedRule && this.#carried.ignores(origin)) {
      this.#hasCheckedRule = true
      const { client, owner } = this.#host
      const subject = `the table '${this.settings.topic.name}' of ${owner}`
      warnOfIgnoredTime({ client, subject }, origin)
    }
    return this.#carried.of(origin)
  }

  /** The timestamp of an output tells about when the filler's input was written. */
  #seeFiller({ processor, path }: Origin, time: number, timestamp: Date): void {
    this.hasWindowResults ||= path === CLOSED
    if (this.fillers.has(processor) || this.fillers.size >= FILLERS_MAX) return
    this.fillers.set(processor, { name: processor, inputs: [] })
    const lookedUp = this.#lookedUp
    if (time <= lookedUp.time && timestamp.getTime() <= lookedUp.readAt)
      this.missedFillers.add(processor)
  }

  /** A key whose schema a header names has other bytes than the codec gives the key of a lookup. */
  async #asLookedUp(bytes: Uint8Array | null): Promise<Uint8Array | null> {
    const { key } = this.settings.topic
    await key.prepareDecode?.(bytes, this.#host.signal)
    try {
      return key.encode(key.decode(bytes))
    } catch (cause) {
      this.#warn(
        'has a key that does not fit its codec, which no lookup can find',
        messageOf(cause),
      )
      return null
    }
  }

  #warn(text: string, detail?: string): void {
    if (this.#warned.has(text)) return
    this.#warned.add(text)
    const message = `The table '${this.settings.topic.name}' of ${this.#host.owner} ${text}`
    warnOnce(this.#host.client, message, `${message}${detail ? `: ${detail}` : ''}`)
  }
}
