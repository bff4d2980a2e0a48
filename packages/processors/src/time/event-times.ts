// Where the event times of a task come from: its `timestamp` option, an earlier processor, or the record timestamps.

import type { AnyTopic, Client, FetchedRecord } from '@actorlog/client'
import { messageOf } from '@actorlog/runtime/actors'
import { warnOnce } from '@actorlog/stateful-engine/cluster'
import { CarriedTimes, warnOfEntities, warnOfIgnoredTime } from '../records/carried-time.ts'
import { type DecodedRecord, eventTimeOf } from '../records/decoding.ts'
import { type Origin, OriginReader } from '../records/origin.ts'
import { originalTimestampIn } from '../records/original-timestamp.ts'
import { placeOfRecord } from '../records/steps.ts'
import type { Writer } from '../records/writers.ts'
import type { ProcessorSettings } from '../settings.ts'
import type { Progress } from './progress.ts'

const NEVER = Number.NEGATIVE_INFINITY
/** As seconds, the years from 2001 to 2096. As ms, five weeks of 1970. */
const EPOCH_SECONDS = { min: 1e9, max: 4e9 }

/** One for each task. */
export class EventTimes {
  /** False in a processor that a release before 0.5.0 has begun. */
  readonly carries: boolean
  /** Whether the outputs tell later processors to go by their event time. */
  readonly marksOutputs: boolean
  /** The timestamp of the last handled record less its event time; NaN for as long as the two have been the same. */
  lagMs: number
  readonly #settings: ProcessorSettings
  readonly #client: Client
  readonly #carried: CarriedTimes
  readonly #origins: OriginReader
  /** The earlier processors that a warning has named. */
  readonly #ignored = new Set<string>()
  #isFirst = true
  #unreported: Origin | undefined
  /** The event time of the record that `lagMs` is from. */
  #lastTime: number

  constructor(settings: ProcessorSettings, client: Client, carries: boolean, stored: Progress) {
    this.carries = carries
    this.lagMs = stored.timeLagMs ?? Number.NaN
    this.#lastTime = stored.lastTime ?? NEVER
    this.#carried = new CarriedTimes(settings.takesAnyCarriedTime, carries, stored.marking)
    this.marksOutputs = carries || settings.takesAnyCarriedTime
    this.#origins = new OriginReader(settings.writers)
    this.#settings = settings
    this.#client = client
  }

  get stored(): Pick<Progress, 'carriesTime' | 'timeLagMs' | 'lastTime' | 'marking'> {
    const { marking } = this.#carried
    const names = marking.size === 0 ? undefined : [...marking]
    const lastTime = this.#lastTime === NEVER ? undefined : this.#lastTime
    return { carriesTime: this.carries, timeLagMs: this.lagMs, lastTime, marking: names }
  }

  /** Whether event time differs from the timestamps, so that it may be none that a topic would keep or accept. */
  get isOwn(): boolean {
    return this.#settings.steps.timestamp !== undefined || !Number.isNaN(this.lagMs)
  }

  originOf(raw: FetchedRecord): Origin | undefined {
    return this.#origins.read(raw)
  }

  unnamedWriterOf(raw: FetchedRecord): Writer | undefined {
    return this.#origins.unnamedWriterOf(raw, this.#settings.name)
  }

  /**
   * Gives a record the timestamp that it had in the processor before, since timers go by timestamps. Retention or a
   * named entity has given it another.
   */
  restamp(raw: FetchedRecord): void {
    const original = originalTimestampIn(raw.headers)
    if (original !== undefined) Object.assign(raw, { timestampMs: original })
    if (this.#settings.declaration.entities.length === 0) return
    const lineage = this.originOf(raw)?.lineage
    if (lineage && !lineage.isReplaced) Object.assign(raw, { timestampMs: lineage.timestamp })
  }

  reportEntities(): void {
    warnOfEntities(this.#client, this.#settings.name, this.#origins)
  }

  /** Throws if the time is invalid, and the processor needs it. Otherwise the time of the records `before` counts. */
  of(raw: FetchedRecord, record: DecodedRecord, before: number = NEVER): number {
    const { steps, usesTime, owner } = this.#settings
    try {
      const time = eventTimeOf(
        steps.timestamp ? steps.timestamp(record) : (this.#carriedBy(raw) ?? record.timestamp),
      )
      if (this.#isFirst) this.#checkUnit(raw, time)
      return time
    } catch (error) {
      if (usesTime) throw error
      if (steps.timestamp !== undefined)
        warnOnce(
          this.#client,
          `${owner} has no event time`,
          `'timestamp' of ${owner} has failed for ${placeOfRecord(raw)}: ${messageOf(error)}. For later processors, such a record has the event time of the records before it.`,
        )
      return steps.timestamp !== undefined && this.marksOutputs ? before : NEVER
    }
  }

  /** As `of`, for a record that was taken before. If it is invalid, its time comes before all others. */
  anew(topic: AnyTopic, raw: FetchedRecord, before?: number): number {
    this.restamp(raw)
    try {
      return this.of(raw, raw.decoded(topic), before)
    } catch {
      return NEVER
    }
  }

  /** A record is handled that may open a window or set a timer. */
  see(timestampMs: number, time: number): void {
    const lagMs = timestampMs - time
    if (lagMs === 0 && Number.isNaN(this.lagMs)) return
    if (!(timestampMs >= 0 && Number.isFinite(lagMs))) return
    this.lagMs = lagMs
    this.#lastTime = time
  }

  /** Timers go by the clock. In a backlog, that time would close the windows of later processors far too early. */
  ofTimer(at: number, frontier: number): number {
    if (Number.isNaN(this.lagMs) || !this.marksOutputs) return at
    // A record that overtakes a due timer can raise the lag that the timer's time was published with. No later
    // processor has passed that record's time. The published time would keep one wrong timestamp for all later timers.
    return Math.max(at - this.lagMs, frontier, this.#lastTime)
  }

  /** Call it once event time matters to the processor, or to the readers of its outputs. */
  reportIgnored(): void {
    const origin = this.#unreported
    if (origin === undefined) return
    this.#unreported = undefined
    this.#ignored.add(origin.processor)
    warnOfIgnoredTime({ client: this.#client, subject: this.#settings.owner }, origin)
  }

  /** Only a task's first record, since a test that counts from 0 may reach such times too. */
  #checkUnit(raw: FetchedRecord, time: number): void {
    const { usesTime, owner } = this.#settings
    this.#isFirst = false
    if (!usesTime || time < EPOCH_SECONDS.min || time > EPOCH_SECONDS.max) return
    warnOnce(
      this.#client,
      `${owner} counts seconds`,
      `${placeOfRecord(raw)} has the event time ${new Date(time).toISOString()}. If ${time} counts seconds, multiply it by 1000 in 'timestamp' of ${owner}.`,
    )
  }

  #carriedBy(raw: FetchedRecord): number | undefined {
    const origin = this.originOf(raw)
    const time = this.#carried.of(origin)
    if (time === undefined && this.#carried.ignores(origin) && !this.#ignored.has(origin.processor))
      this.#unreported = origin
    return time
  }
}
