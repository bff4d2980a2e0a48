// A task's own partition of each input: its next record, decoded, and its stream time.
import { type AnyTopic, bytesToDecode, codec, type FetchedRecord } from '@actorlog/client'
import { latin1 } from '@actorlog/io-node/byte-strings'
import { describeTopic, partitionsOf, warn } from '@actorlog/stateful-engine/cluster'
import type { Input, Task } from '@actorlog/stateful-engine/program'
import { DeclaredInput, type SourceTimes } from '../declared/declared-input.ts'
import type { Origin } from '../records/origin.ts'
import { FetchedStep } from '../records/steps.ts'
import { sourceName } from '../records/watermark.ts'
import { isNamed, unnamedWriterError, type Writer } from '../records/writers.ts'
import type { ProcessorSettings } from '../settings.ts'
import type { EventTimes } from './event-times.ts'
import type { Progress, StoredSource } from './progress.ts'
import { StreamTime } from './stream-time.ts'

/** The step of a source's next record. One that is not decoded is invalid; its time puts it before all others. */
export type Head = FetchedStep

const NEVER = Number.NEGATIVE_INFINITY
/** The clocks of sound machines may differ by so much, which is worth no warning. */
const LEAD_MS_UNNOTICED = 1000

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
  /** The processors that its input names; undefined without `filledBy` and `noWaitFor`. */
  readonly declared: DeclaredInput | undefined
  /** The first writer of its records that its input does not name. */
  unnamed: Writer | undefined
  /** The stream time, as far as those processors have come. It never goes back. */
  time: number = NEVER
  head: Head | undefined
  /** The position at the previous check for idle sources. */
  checkedPosition: bigint | undefined
  readonly #settings: ProcessorSettings
  readonly #task: Task
  readonly #eventTimes: EventTimes
  #hasWarned = false
  #isStopped = false

  constructor(
    settings: ProcessorSettings,
    place: { readonly task: Task; readonly input: Input; readonly topic: AnyTopic },
    eventTimes: EventTimes,
    { times, streamTime, unnamed }: Progress,
  ) {
    this.#settings = settings
    this.#task = place.task
    this.#eventTimes = eventTimes
    this.input = place.input
    this.topic = place.topic
    this.looksUp = (place.topic.key.prepareDecode ?? place.topic.value.prepareDecode) !== undefined
    this.name = sourceName(place.topic.name, place.task.partition)
    const [, time = streamTime, jump, guessed = {}, declared] =
      times?.find(([name]) => name === place.topic.name) ?? []
    const writers = settings.writers.get(place.topic.name)
    // Where guessed writers have held the windows open, their slower partitions may still have records to come.
    const wasHeld = writers === undefined && Object.keys(guessed).length > 0
    const ceiling = place.task.client.doors.clock.timestamp() + settings.leadMsMax
    this.streamTime = new StreamTime(
      (wasHeld ? streamTime : time) ?? NEVER,
      jump ?? undefined,
      ceiling,
    )
    if (unnamed?.topic === place.topic.name && !isNamed(unnamed, settings.name, writers))
      this.unnamed = unnamed
    // Where the declaration is new, the windows have closed up to the watermark.
    const stored = declared ?? { time: streamTime ?? NEVER, writers: [] }
    this.declared = writers && new DeclaredInput(settings, { ...place, writers }, stored)
    this.update()
  }

  get stored(): StoredSource {
    const { time, jump = null } = this.streamTime
    const { topic, declared } = this
    return declared ? [topic.name, time, jump, {}, declared.times.stored] : [topic.name, time, jump]
  }

  /** Whether a processor that writes to it has more to come, so that it is not idle. */
  get isWaiting(): boolean {
    return this.declared?.isWaiting === true
  }

  /** The highest time that it has had. Unlike `time`, it does not wait for named writers. */
  get reachedTime(): number {
    return Math.max(this.time, this.declared?.reachedWith(this.streamTime.time) ?? NEVER)
  }

  /** Whether the next record may be taken. If not, the task fails once the records before it are committed. */
  admits(raw: FetchedRecord): boolean {
    const unnamed = this.#eventTimes.unnamedWriterOf(raw)
    if (unnamed === undefined) return true
    const { name, writers, mustNameWriters } = this.#settings
    if (!mustNameWriters) this.unnamed ??= unnamed
    else if (!this.#isStopped) {
      this.#isStopped = true
      const error = unnamedWriterError(name, 'input', unnamed, writers.get(raw.topic))
      this.#task.afterCommit(() => this.#task.fail(error))
    }
    return !mustNameWriters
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
    if (time !== NEVER) this.declared?.see(raw, this.originOf(raw), time, this.streamTime.time)
    this.update()
  }

  /** Looks how far the processors before it have come. Returns whether that has changed anything. */
  follow(timesOf: (source: Source) => SourceTimes): boolean {
    const { declared, streamTime, time: before } = this
    if (declared === undefined) return false
    const hasChanged = declared.step(streamTime.time, timesOf(this))
    this.update()
    return hasChanged || this.time > before
  }

  /** After a change of the stream time. */
  update(): void {
    const time = this.declared?.times.time ?? this.streamTime.time
    if (time > this.time) this.time = time
  }

  /** The head counts as processed from now on. */
  take({ raw, time }: Head, now: number): void {
    this.input.take()
    this.head = undefined
    this.streamTime.took(time, now + this.#settings.leadMsMax)
    if (time > now + LEAD_MS_UNNOTICED && !this.#hasWarned) this.#warnIfUncounted(raw, time, now)
  }

  #warnIfUncounted(raw: FetchedRecord, time: number, now: number): void {
    const { usesTime, windowing, clockSkewMs, leadMsMax, owner } = this.#settings
    const isIgnored = usesTime && time > now + clockSkewMs && this.streamTime.jump !== undefined
    const isCut = windowing !== undefined && time > now + leadMsMax && time > this.streamTime.time
    if (!isIgnored && !isCut) return
    this.#hasWarned = true
    const effect = isIgnored
      ? `That is too far ahead of the clock, so it closes no window of ${owner}.`
      : `That is ahead of the clock, so it closes only those windows of ${owner} that the clock had passed. The others wait for a further record.`
    warn(
      `${raw.topic}-${raw.partition} has the event time ${new Date(time).toISOString()} at offset ${raw.offset}. ${effect} If such times are right, give the processor a 'maxClockSkew' that covers them. In a test, set the option 'now' of withSystem() after them.`,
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
