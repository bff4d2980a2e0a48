// A task's own partition of each input: its next record, decoded, and its stream time.
import { type AnyTopic, bytesToDecode, codec, type FetchedRecord } from '@actorlog/client'
import { warn } from '../../cluster/thread-client.ts'
import { describeTopic, partitionsOf } from '../../cluster/topics.ts'
import type { Input, Task } from '../../engine/program/program.ts'
import { latin1 } from '../../state/byte-strings.ts'
import { DeclaredInput, type SourceTimes } from '../declared/declared-input.ts'
import { GuessedWriters } from '../guessed/guessed-writers.ts'
import type { Origin } from '../records/origin.ts'
import { FetchedStep } from '../records/steps.ts'
import { sourceName } from '../records/watermark.ts'
import type { ProcessorSettings } from '../settings.ts'
import type { EventTimes } from './event-times.ts'
import type { Progress, StoredSource } from './progress.ts'
import { StreamTime } from './stream-time.ts'

/** The step of a source's next record. One that is not decoded is invalid; its time puts it before all others. */
export type Head = FetchedStep

const NEVER = Number.NEGATIVE_INFINITY

/** The ends of a task's sources by their names, with open transactions. With `keyBy` every partition is a source. */
export async function listSourceEnds(
  { client, partition, signal }: Task,
  { inputs, repartition }: ProcessorSettings,
  sources: readonly Source[],
): Promise<Map<string, bigint>> {
  let places = sources.map(({ topic }) => ({ topic: topic.name, partition }))
  if (repartition !== undefined) {
    const topics = inputs.map(({ name }) => describeTopic(client, name))
    places = (await Promise.all(topics)).flatMap(partitionsOf)
  }
  const ends = await client.admin.listOffsets(places, 'latest', { confirmLeaders: true, signal })
  return new Map(ends.map((end) => [sourceName(end.topic, end.partition), end.offset ?? 0n]))
}

/** One partition of one input. */
export class Source {
  readonly input: Input
  readonly topic: AnyTopic
  readonly name: string
  readonly streamTime: StreamTime
  /** Whether a codec may have to look something up before `decode`. */
  readonly looksUp: boolean
  /** The processors that its input names; undefined without `filledBy`. */
  readonly declared: DeclaredInput | undefined
  /** The other processors whose records it has had. */
  readonly guessed: GuessedWriters
  /** The stream time, as far as those processors have come. It never goes back. */
  time: number = NEVER
  head: Head | undefined
  /** The position at the previous check for idle sources. */
  checkedPosition: bigint | undefined
  readonly #settings: ProcessorSettings
  readonly #eventTimes: EventTimes
  #hasWarned = false

  constructor(
    settings: ProcessorSettings,
    place: { readonly task: Task; readonly input: Input; readonly topic: AnyTopic },
    eventTimes: EventTimes,
    { times, streamTime }: Progress,
  ) {
    this.#settings = settings
    this.#eventTimes = eventTimes
    this.input = place.input
    this.topic = place.topic
    this.looksUp = (place.topic.key.prepareDecode ?? place.topic.value.prepareDecode) !== undefined
    this.name = sourceName(place.topic.name, place.task.partition)
    const [, time = streamTime, jump, guessed = {}, declared] =
      times?.find(([name]) => name === place.topic.name) ?? []
    this.streamTime = new StreamTime(time ?? NEVER, jump ?? undefined, settings.checksJumps)
    this.guessed = new GuessedWriters(settings, place.task, place.input, guessed)
    const writers = settings.filledBy.get(place.topic.name)
    // Where the declaration is new, the windows have closed up to the watermark.
    const stored = declared ?? { time: streamTime ?? NEVER, writers: [] }
    this.declared = writers && new DeclaredInput(settings, { ...place, writers }, stored)
    this.update()
  }

  get stored(): StoredSource {
    const { time, jump = null } = this.streamTime
    const { topic, guessed, declared } = this
    if (declared !== undefined)
      return [topic.name, time, jump, guessed.stored, declared.times.stored]
    return guessed.all.length === 0
      ? [topic.name, time, jump]
      : [topic.name, time, jump, guessed.stored]
  }

  /** Whether a processor that writes to it has more to come, so that it is not idle. */
  get isWaiting(): boolean {
    return this.guessed.isWaiting || this.declared?.isWaiting === true
  }

  /** How far `time` will come without a further record for the processors that write to it. */
  get reachableTime(): number {
    return Math.min(this.streamTime.time, this.guessed.reachableTime)
  }

  /** The highest time that it has had. Unlike `time`, it does not wait for named writers. */
  get reachedTime(): number {
    return Math.max(this.time, this.declared?.reachedWith(this.streamTime.time) ?? NEVER)
  }

  /** The codecs must be prepared for the record. */
  decode(raw: FetchedRecord): void {
    this.#eventTimes.restamp(raw)
    try {
      const record = raw.decoded(this.topic)
      const { streamTime } = this
      const before = streamTime.time === NEVER ? streamTime.jump : streamTime.time
      const time = this.#eventTimes.of(raw, record, before)
      this.#setHead(raw, this.#keyOf(raw, record.key), record, time)
    } catch {
      this.leaveEncoded(raw)
    }
  }

  /** The record's step decodes it, and so fails with the error, or finds that it has passed. */
  leaveEncoded(raw: FetchedRecord): void {
    this.#setHead(raw, this.#keyOf(raw, undefined), undefined, NEVER)
  }

  originOf(raw: FetchedRecord): Origin | undefined {
    return this.#eventTimes.originOf(raw)
  }

  /** The stream time has seen the next record. Doing so again changes nothing. */
  see(raw: FetchedRecord, time: number): void {
    const origin = this.originOf(raw)
    const isNamed = time !== NEVER && this.declared?.see(raw, origin, time, this.streamTime.time)
    if (origin !== undefined && time !== NEVER && isNamed !== true)
      this.guessed.see(origin, raw.timestampMs, time, this.time)
    this.update()
  }

  /** Looks how far the processors before it have come. Returns whether that has changed anything. */
  follow(timesOf: (source: Source) => SourceTimes): boolean {
    const { declared, guessed, streamTime, time: before } = this
    if (declared === undefined && guessed.all.length === 0) return false
    const hasChanged = declared?.step(streamTime.time, timesOf(this)) === true
    const hasGuessed = guessed.step(Math.max(streamTime.time, declared?.times.time ?? NEVER))
    this.update()
    return hasChanged || hasGuessed || this.time > before
  }

  /** After a change of the stream time. */
  update(): void {
    const { declared, guessed } = this
    const time = guessed.cap(declared?.times.time ?? guessed.raise(this.streamTime.time))
    if (time > this.time) this.time = time
  }

  /** The head counts as processed from now on. `latest` is the latest believable time. */
  take({ raw, time }: Head, latest: number): void {
    this.input.take()
    this.head = undefined
    this.streamTime.took(time)
    if (time <= latest || this.#hasWarned || !this.#settings.usesTime) return
    const { checksJumps, owner } = this.#settings
    if (checksJumps && (this.streamTime.jump === undefined || this.streamTime.time === NEVER))
      return
    this.#hasWarned = true
    const effect = checksJumps
      ? `'maxClockSkew' ahead of the clock, so it closes no window of ${owner}`
      : `an hour ahead of the clock, and closes all earlier windows of ${owner} in that partition. If such a time can be a mistake, set 'maxClockSkew'`
    warn(
      `${raw.topic}-${raw.partition} has the event time ${new Date(time).toISOString()} at offset ${raw.offset}. That is more than ${effect}.`,
    )
  }

  #setHead(raw: FetchedRecord, key: Head['key'], decoded: Head['decoded'], time: number): void {
    const kind = this.#settings.repartition === undefined ? 'record' : 'keyBy'
    this.head = new FetchedStep(kind, key, raw, time, decoded)
  }

  /** A character per byte. */
  #keyOf(raw: FetchedRecord, decodedKey: unknown): string | null {
    // Text with as many characters as bytes is ASCII.
    const isText = this.topic.key === codec.string && typeof decodedKey === 'string'
    if (isText && decodedKey.length === raw.keySizeBytes) return decodedKey
    const bytes = bytesToDecode(this.topic.key, raw.key, raw)
    return bytes && latin1(bytes)
  }
}
