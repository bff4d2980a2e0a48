// A task's copy of a table: takes the records of all partitions of its topic, so that any key can be looked up.

import { bytesToDecode, encodeToText, FetchedRecord, textDecoderOf } from '@actorlog/client'
import { bytesOf, isAscii, latin1, utf8Of } from '@actorlog/io-node/byte-strings'
import { invalid, messageOf } from '@actorlog/runtime/actors'
import { describeSettings, warnOnce } from '@actorlog/stateful-engine/cluster'
import type { Task } from '@actorlog/stateful-engine/program'
import { TableCheck } from '../keys/table-check.ts'
import { CarriedTimes, warnOfEntities, warnOfIgnoredTime } from '../records/carried-time.ts'
import { eventTimeOf, prepareDecode } from '../records/decoding.ts'
import { CLOSED, type Origin, OriginReader } from '../records/origin.ts'
import { originalTimestampIn } from '../records/original-timestamp.ts'
import { unnamedWriterError } from '../records/writers.ts'
import type { ProcessorSettings, TableSettings } from '../settings.ts'
import { FillOrder } from './fill-order.ts'
import {
  type IncompleteLookup,
  IncompleteLookups,
  type MissedFiller,
} from './incomplete-lookups.ts'
import { ReadExtent } from './read-extent.ts'
import { type CompactionRules, RemovedValues } from './removed-values.ts'
import { SkippedTimes } from './skipped-times.ts'
import { type TableBatch, type TableEnds, TableLog } from './table-log.ts'
import { type TableVersion, TableVersions, VERSION_BYTES } from './table-versions.ts'

const NEVER = Number.NEGATIVE_INFINITY
const LATER = Number.POSITIVE_INFINITY
const MIB = 1024 * 1024
const SIZE_BYTES_MAX = 512 * MIB
/** Former values are kept for blocked keys only up to this size, since a key may be blocked for ever. */
const BLOCKED_HISTORY_BYTES = 128 * MIB
/** With more than this in values that no record needs yet, the table is read only as far as the records need. */
const HISTORY_BYTES = 32 * MIB
/** Pruning visits each key that has a history, so it waits until this share of the history can go. */
const PRUNED_SHARE = 1 / 8
/** An event time that is so far behind its record's timestamp is no delay of the network. */
const OTHER_CLOCK_MS = 60_000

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
  readonly task: Task
  readonly settings: ProcessorSettings
  /** The latest time that the stored progress and windows may look up. */
  readonly latestTime: number
  /** As `EventTimes.marksOutputs`. */
  readonly takesCarriedTime: boolean
}

/** The step that makes a lookup. Its lookups count only if it succeeds. */
interface LookupStep {
  lookedUpIncomplete(lookup: IncompleteLookup): void
}

/** What one reading of the topic from its start has given. */
interface Copy {
  readonly versions: TableVersions
  readonly extent: ReadExtent
  readonly removed: RemovedValues
  /** Lookups before this time find all that was committed when `read` was last called. */
  completeBefore: number
  /** The size at which it is next searched for what no lookup needs. */
  sweepAtBytes: number
}

/** One table of one task. */
export class TableReader {
  readonly settings: TableSettings
  readonly log: TableLog
  readonly order: FillOrder = new FillOrder()
  /** Set while the table lacks what a filler may have had yet to write. */
  missedFiller: MissedFiller | undefined
  /** By named filler: the time of the first window that is open in it or before it, and that no lookup waits for. */
  readonly openWindows: Map<string, number> = new Map()
  /** Whether a filler has sent a record when a window closed. */
  hasWindowResults = false
  readonly #host: TableHost
  readonly #carried: CarriedTimes
  readonly #origins: OriginReader
  readonly #check: TableCheck
  readonly #incomplete: IncompleteLookups
  readonly #skipped: SkippedTimes
  readonly #warned = new Set<string>()
  #copy: Copy
  /** `new`: nothing is read yet. `outdated`: the copy has dropped values that a record needs after all. */
  #state: 'new' | 'reading' | 'outdated' = 'new'
  #compaction: Promise<CompactionRules> | undefined
  #earliest = LATER
  #hasCheckedRule = false
  /** Whether the time of any record differs from its timestamp. */
  #hasOwnTimes = false
  /** The latest time that was looked up. */
  #lookedUp = NEVER
  /** Only blocked keys need an earlier time. */
  #floor = NEVER
  /** The values before this time were dropped, although blocked keys needed them. */
  #droppedBefore = NEVER

  /** Call `prune` before the first read. */
  constructor(settings: TableSettings, host: TableHost) {
    const { client, signal } = host.task
    this.settings = settings
    this.#host = host
    this.#origins = new OriginReader(new Map([[settings.topic.name, settings.writers]]))
    this.#copy = this.#emptyCopy(NEVER)
    this.#skipped = new SkippedTimes(host.latestTime)
    this.log = new TableLog(settings.topic.name, {
      client,
      signal,
      noteGap: (partition, from, to) => this.#copy.removed.noteGap(partition, from, to),
    })
    this.#carried = new CarriedTimes(settings.takesAnyCarriedTime, host.takesCarriedTime)
    const has = (key: string, time: number): boolean => this.#versions.get(key, time) !== undefined
    this.#check = new TableCheck(settings.topic, { client, owner: host.settings.owner }, has)
    this.#incomplete = new IncompleteLookups(host.settings, settings.topic.name)
  }

  /** Whether steps may look up `time`. They may do so at any moment once it has said so. Otherwise `read` is needed. */
  covers(time: number): boolean {
    if (this.#skipped.has(time)) {
      this.#skipped.keep(time)
      this.#state = 'outdated'
    }
    if (this.#state !== 'reading' || time >= this.#copy.completeBefore) return false
    this.#skipped.allow(time)
    return true
  }

  /** Whether the history reaches back to `time`, for a record whose source has come to `streamTime`. */
  hasHistoryAt(time: number, streamTime: number): boolean {
    return time >= Math.max(streamTime - (this.settings.historyMs ?? 0), this.#versions.floor)
  }

  /**
   * `time` counts only with `history`, and `timestampMs`, that of the current record, only for a warning. Decodes anew
   * each time, so that the caller may change the value.
   */
  get(
    key: unknown,
    time: number,
    streamTime: number,
    timestampMs: number,
    step: LookupStep,
  ): unknown {
    const { topic, historyMs } = this.settings
    if (streamTime > this.#lookedUp) this.#lookedUp = streamTime
    if (key instanceof Promise)
      throw invalid('get() was given a promise as its key. Await it first.')
    const encoded = key === null || key === undefined ? null : encodeToText(topic.key, key)
    const stored = typeof encoded === 'string' ? utf8Of(encoded) : encoded && latin1(encoded)
    if (stored !== null && streamTime < this.#droppedBefore)
      this.#expectKept(stored, historyMs === undefined ? streamTime : time)
    if (this.missedFiller !== undefined)
      step.lookedUpIncomplete(this.#incomplete.unawaited(this.missedFiller))
    else if (this.openWindows.size > 0)
      this.#checkOpenWindows(historyMs === undefined ? streamTime : time)
    if (stored !== null && this.#copy.removed.hasLosses)
      this.#checkRemoved(stored, time, streamTime, step)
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

  /** Waiting could last for ever, since only a further record may close such a window. */
  #checkOpenWindows(time: number): void {
    if (this.settings.timestamp !== undefined) return
    for (const [filler, open] of this.openWindows)
      if (open <= time)
        this.#warn(
          `was looked up while an earlier window was still open in the processor '${filler}' or before it, so lookups may lack that window's result. A window closes only after a later record. To find each total at once, send it from 'process'.`,
        )
  }

  /** No lookup needs a time before `floor`, except those of blocked keys, which need `blockedFloor`. */
  prune(floor: number, blockedFloor: number): void {
    this.#floor = floor
    this.#versions.prune(this.#keptFrom(Math.min(floor, blockedFloor)))
    this.#limitBlockedHistory()
  }

  #limitBlockedHistory(): void {
    const floor = this.#keptFrom(this.#floor)
    if (this.#versions.historyBytes <= BLOCKED_HISTORY_BYTES || this.#versions.floor >= floor)
      return
    this.#versions.prune(floor)
    this.#droppedBefore = this.#floor
    // Only the first failure of a blocked key is reported.
    this.#warn(
      `keeps no more than ${BLOCKED_HISTORY_BYTES / MIB} MiB of former values for keys that are blocked, so their lookups of dropped values fail. Give the processor 'retry: { attempts }', so that such records become dead letters.`,
    )
  }

  /** A key that has not changed since `time` still has the right value. */
  #expectKept(key: string, time: number): void {
    if (this.#versions.around(key, time).before !== undefined) return
    throw new Error(
      `The table '${this.settings.topic.name}' has dropped the value of that time, while the record was blocked.`,
    )
  }

  /** Lists the ends for a read, and meanwhile checks that the topic is still the same. The first call opens the log. */
  async checked(list: () => Promise<TableEnds>): Promise<TableEnds> {
    if (this.#state !== 'new') return (await Promise.all([this.log.open(), list()]))[1]
    const { topic, historyMs } = this.settings
    await this.log.open()
    const [ends] = await Promise.all([
      list(),
      this.#noteStarts(),
      topic.key.prepareEncode?.(this.#host.task.signal),
      historyMs !== undefined && this.#compactionRules(),
    ])
    this.#state = 'reading'
    return ends
  }

  /**
   * Reads to the ends, or at least past `time`. One call at a time. It resolves with false if `limit` aborts before
   * that.
   */
  async read(time: number, listed: TableEnds, limit?: AbortSignal): Promise<boolean> {
    const { log } = this
    this.#copy.removed.resume()
    for (let ends = listed; ;) {
      if (this.#state === 'outdated') await this.#startOver()
      const behind = log.behind(ends)
      const completeBefore = this.#completeIfEnough(behind, time)
      if (completeBefore !== undefined) {
        this.#copy.completeBefore = completeBefore
        return true
      }
      if (limit?.aborted) return false
      this.#shrinkIfLarge(behind, time)
      if ((await log.readOn(ends, (batch) => this.#apply(batch), limit)) || limit?.aborted) continue
      await log.open()
      ends = await log.listEnds(ends.isolation)
    }
  }

  get #versions(): TableVersions {
    return this.#copy.versions
  }

  #emptyCopy(floor: number): Copy {
    const { historyMs } = this.settings
    return {
      versions: new TableVersions(floor, historyMs !== undefined),
      extent: new ReadExtent(historyMs),
      removed: new RemovedValues(),
      completeBefore: NEVER,
      sweepAtBytes: HISTORY_BYTES,
    }
  }

  async #startOver(): Promise<void> {
    await this.log.stop()
    this.#copy = this.#emptyCopy(this.#versions.floor)
    this.#state = 'reading'
    this.#applySkipped()
    this.log.restart()
    await this.#noteStarts()
  }

  async #noteStarts(): Promise<void> {
    const { client, signal } = this.#host.task
    const starts = await client.admin.listOffsets(this.log.partitions, 'earliest', { signal })
    for (const { partition, offset = 0n } of starts)
      this.#copy.removed.noteStart(partition, Number(offset))
  }

  /** The time before which the copy is complete, if the reading may pause here; `behind` are unfinished partitions. */
  #completeIfEnough(behind: readonly number[], time: number): number | undefined {
    const { versions, extent } = this.#copy
    const needed = Math.max(time, this.#skipped.latest)
    const spareBytes = Math.min(versions.historyBytes, extent.bytesAfter(needed))
    if (behind.length === 0) return LATER
    const isFull = versions.sizeBytes > SIZE_BYTES_MAX - HISTORY_BYTES
    if (spareBytes <= HISTORY_BYTES && !isFull) return undefined
    const completeBefore = extent.completeBefore(behind, isFull)
    return completeBefore > needed ? completeBefore : undefined
  }

  /** Commits prune the table, but there is none while a record waits for a long read. */
  #shrinkIfLarge(behind: readonly number[], time: number): void {
    this.#limitBlockedHistory()
    const { versions, extent, sweepAtBytes } = this.#copy
    // Half of that size may be values that are read ahead.
    const isLarge = versions.historyBytes > 2 * HISTORY_BYTES
    if (isLarge && this.#skipped.skipTo(time, versions.floor)) this.#applySkipped()
    else if (versions.sizeBytes < sweepAtBytes) return
    versions.sweep(extent.completeBefore(behind, false))
    this.#copy.sweepAtBytes = versions.sizeBytes + HISTORY_BYTES
  }

  /** A window looks up its own last time, which may be later than that of any of its records. */
  #applySkipped(): void {
    const { span } = this.#skipped
    const { windowing } = this.#host.settings
    if (span === undefined) return
    const windowMs = windowing && ('gapMs' in windowing ? windowing.gapMs : windowing.sizeMs)
    const after = span.after + (windowMs ?? 0)
    this.#versions.skip({ after, before: this.#keptFrom(span.before) })
  }

  /** A lookup that the history does not reach has a report of its own. */
  #checkRemoved(key: string, ownTime: number, streamTime: number, step: LookupStep): void {
    const { versions, extent, removed } = this.#copy
    const { historyMs, timestamp } = this.settings
    if (historyMs !== undefined && !this.hasHistoryAt(ownTime, streamTime)) return
    const time = historyMs === undefined ? Math.max(streamTime, versions.floor) : ownTime
    // Times from a payload need not follow the order of the log at all.
    const disorderMs = timestamp === undefined ? extent.disorderMs : LATER
    const cause = removed.causeAt(time, versions.around(key, time), disorderMs)
    if (cause !== undefined) step.lookedUpIncomplete(this.#incomplete.removed(cause, key, time))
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

  #compactionRules(): Promise<CompactionRules> {
    this.#compaction ??= this.#describeCompaction()
    return this.#compaction
  }

  /** A task that starts reads the table anew, and compaction must not have removed the history by then. */
  async #describeCompaction(): Promise<CompactionRules> {
    const { topic, historyMs = 0 } = this.settings
    const described = await describeSettings(this.#host.task.client, topic.name)
    const setting = (name: string): string => described?.find((it) => it.name === name)?.value ?? ''
    const lagMs = Number(setting('min.compaction.lag.ms'))
    if (setting('cleanup.policy').includes('compact') && lagMs < historyMs)
      this.#warn(
        `has a 'history', but compaction may remove its former values earlier. Set min.compaction.lag.ms of the topic to at least ${historyMs}.`,
      )
    return { lagMs, tombstoneMs: Number(setting('delete.retention.ms')) }
  }

  async #apply({ records, partition, lag }: TableBatch): Promise<void> {
    const { settings } = this
    const { client, signal } = this.#host.task
    const { name: reader } = this.#host.settings
    const { versions, extent, removed, completeBefore } = this.#copy
    if (removed.hasGaps) removed.rules = await this.#compactionRules()
    const now = client.doors.clock.timestamp()
    const logEnd = Number((records.at(-1)?.offset ?? 0n) + 1n + lag)
    for (const raw of records) {
      const unnamed = this.#origins.unnamedWriterOf(raw, reader)
      if (unnamed !== undefined)
        throw unnamedWriterError(reader, 'tables', unnamed, settings.writers)
      const origin = this.#origins.read(raw)
      if (this.#origins.unfollowed.size > 0) warnOfEntities(client, reader, this.#origins)
      if (raw.key === null) {
        this.#warn('has records without a key, which no lookup can find.')
        continue
      }
      const whole = bytesToDecode(settings.topic.key, raw.key, raw)
      const key = whole === raw.key ? raw.key : await this.#asLookedUp(whole)
      if (key === null) continue
      const lookup = raw.value && prepareDecode(settings.topic, raw, signal)
      if (lookup) await lookup
      const stored = latin1(key)
      const timestampMs = originalTimestampIn(raw.headers) ?? raw.timestamp.getTime()
      const ownTime = this.#timeOf(raw, timestampMs, origin)
      // Without `filledBy`, the record that was written last counts, whoever has written it.
      const filled = settings.fillers.length > 0 ? origin : undefined
      const time = ownTime ?? this.#timeAfter(partition, stored, filled)
      const mayGoByTime = settings.historyMs !== undefined || filled !== undefined
      extent.isFilled ||= filled !== undefined
      const ageMs = now - raw.timestamp.getTime()
      removed.see({ partition, offset: Number(raw.offset), time, ageMs, logEnd })
      extent.see(partition, time, VERSION_BYTES + key.length + (raw.value?.length ?? 0))
      if (mayGoByTime && completeBefore < LATER) this.#checkOrder(raw, time)
      this.#earliest = Math.min(this.#earliest, time)
      this.#hasOwnTimes ||= time !== timestampMs
      this.hasWindowResults ||= origin?.path === CLOSED
      const value = bytesToDecode(settings.topic.value, raw.value, raw)
      this.#check.read(key, value)
      if (mayGoByTime && value !== null && versions.mayUndoDeletion(stored, time))
        this.#warn(
          `has a record that is ${this.#tooLate}. If its key was deleted later, the key is now back`,
          `${raw.topic}-${partition} at offset ${raw.offset}`,
        )
      let version: TableVersion = { time, partition, value: value && latin1(value) }
      if (ownTime === undefined) version = { ...version, isUntimed: true }
      else if (filled !== undefined && settings.historyMs === undefined)
        version = { time, partition, value: version.value, route: this.order.routeOf(filled) }
      versions.put(stored, version, this.#outlasts)
    }
    if (versions.sizeBytes <= SIZE_BYTES_MAX) return
    throw invalid(
      `The table '${settings.topic.name}' of ${this.#host.settings.owner} needs more than ${SIZE_BYTES_MAX / MIB} MiB of memory. Make it an input, and keep its values in the state.`,
    )
  }

  readonly #outlasts = (later: TableVersion, { route }: TableVersion): boolean => {
    const order = this.order.between(later.route, route)
    if (order === 'unknown')
      this.#warn(
        `has got the changes of a key out of time order from the processor '${route?.processor}', so a lookup may find the value of another time. If each value stands for itself, as a price does, give the table a 'history'. If it includes the values before it, as a running total does, give the table 'timestamp: () => 0'.`,
      )
    return order === 'time'
  }

  get #tooLate(): string {
    return this.settings.historyMs === undefined
      ? "out of order, and the table has no 'history'"
      : "further out of order than its 'history'"
  }

  /** For a record that was in the log when the reading paused before it. */
  #checkOrder(raw: TableBatch['records'][number], time: number): void {
    if (time > this.#lookedUp || time >= this.#copy.completeBefore) return
    this.#warn(
      `is too large to be read at once, and has a record that is ${this.#tooLate}. Earlier lookups may have missed it`,
      `${raw.topic}-${raw.partition} at offset ${raw.offset}`,
    )
  }

  /** Undefined for a record without a valid time. If it cannot be decoded either, only the lookups of its key fail. */
  #timeOf(
    raw: TableBatch['records'][number],
    timestampMs: number,
    origin: Origin | undefined,
  ): number | undefined {
    const { settings } = this
    const isTombstone = raw.value === null
    try {
      if (settings.timestamp === undefined)
        return eventTimeOf(this.#carriedIn(origin) ?? timestampMs)
      // Released programs have functions that were never given a tombstone.
      if (isTombstone && settings.historyMs === undefined) return undefined
      const record = Object.assign(FetchedRecord.of(raw, raw.headers), { timestampMs }).decoded(
        settings.topic,
      )
      return eventTimeOf(settings.timestamp(record))
    } catch (cause) {
      // It has no value to take a time from.
      if (isTombstone && settings.timestamp !== undefined) return this.#carried.of(origin)
      const place = `${raw.topic}-${raw.partition} at offset ${raw.offset}: ${messageOf(cause)}`
      this.#warn('has a record without a valid time, which gets that of the one before it', place)
      return undefined
    }
  }

  /** For a record without a time. Ordered by time, it would not replace a later version of its key. */
  #timeAfter(partition: number, key: string, origin: Origin | undefined): number {
    const before = this.#copy.extent.lastTimeIn(partition)
    if (this.settings.historyMs === undefined && origin === undefined) return before
    return Math.max(before, this.#versions.lastTimeOf(key) ?? before)
  }

  #carriedIn(origin: Origin | undefined): number | undefined {
    if (!this.#hasCheckedRule && this.#carried.ignores(origin)) {
      this.#hasCheckedRule = true
      const { client } = this.#host.task
      const { owner } = this.#host.settings
      const subject = `the table '${this.settings.topic.name}' of ${owner}`
      warnOfIgnoredTime({ client, subject }, origin)
    }
    return this.#carried.of(origin)
  }

  /** A key whose schema a header names has other bytes than the codec gives the key of a lookup. */
  async #asLookedUp(bytes: Uint8Array | null): Promise<Uint8Array | null> {
    const { key } = this.settings.topic
    await key.prepareDecode?.(bytes, this.#host.task.signal)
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
    const message = `The table '${this.settings.topic.name}' of ${this.#host.settings.owner} ${text}`
    warnOnce(this.#host.task.client, message, `${message}${detail ? `: ${detail}` : ''}`)
  }
}
