// A task's own partition of each input: its next record, decoded, and its stream time.
import { type AnyTopic, bytesToDecode, codec, type FetchedRecord } from '@actorlog/client'
import { warn } from '../../cluster/thread-client.ts'
import { describeTopic, partitionsOf } from '../../cluster/topics.ts'
import type { Input, Task } from '../../engine/program/program.ts'
import { latin1 } from '../../state/byte-strings.ts'
import type { Origin } from '../records/origin.ts'
import { FetchedStep } from '../records/steps.ts'
import type { ProcessorSettings } from '../settings.ts'
import type { EventTimes } from './event-times.ts'
import type { Progress, StoredSource } from './progress.ts'
import { StreamTime } from './stream-time.ts'
import { Upstream } from './upstream.ts'
import type { StoredUpstream } from './upstream-time.ts'
import { sourceName } from './watermark.ts'

/** The step of a source's next record. One that is not decoded is invalid; its time puts it before all others. */
export type Head = FetchedStep

const NEVER = Number.NEGATIVE_INFINITY
/** The records of further processors count like those of any producer. */
const UPSTREAM_MAX = 32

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
  /** The processors whose records it has had. */
  readonly upstream: Upstream[] = []
  /** The stream time, as far as those processors have come. It never goes back. */
  time: number = NEVER
  head: Head | undefined
  /** The position at the previous check for idle sources. */
  checkedPosition: bigint | undefined
  readonly #settings: ProcessorSettings
  readonly #task: Task
  readonly #eventTimes: EventTimes
  #hasWarned = false

  constructor(
    settings: ProcessorSettings,
    place: { readonly task: Task; readonly input: Input; readonly topic: AnyTopic },
    eventTimes: EventTimes,
    { times, streamTime }: Progress,
  ) {
    this.#settings = settings
    this.#task = place.task
    this.#eventTimes = eventTimes
    this.input = place.input
    this.topic = place.topic
    this.looksUp = (place.topic.key.prepareDecode ?? place.topic.value.prepareDecode) !== undefined
    this.name = sourceName(place.topic.name, place.task.partition)
    const [, time = streamTime, jump, upstream = {}] =
      times?.find(([name]) => name === place.topic.name) ?? []
    this.streamTime = new StreamTime(time ?? NEVER, jump ?? undefined, settings.checksJumps)
    for (const [name, stored] of Object.entries(upstream)) this.#add(name, stored)
    this.update()
  }

  get stored(): StoredSource {
    const { time, jump = null } = this.streamTime
    if (this.upstream.length === 0) return [this.topic.name, time, jump]
    const upstream = this.upstream.map(({ name, times }) => [name, times.stored])
    return [this.topic.name, time, jump, Object.fromEntries(upstream)]
  }

  /** Whether a processor that writes to it has more to come, so that it is not idle. */
  get isWaiting(): boolean {
    return this.upstream.some(({ times, isCircular }) => times.isWaiting && !isCircular)
  }

  /** How far `time` will come without a further record for the processors that write to it. */
  get reachableTime(): number {
    return Math.min(this.streamTime.time, ...this.upstream.map(({ times }) => times.reachable))
  }

  /** The codecs must be prepared for the record. */
  decode(raw: FetchedRecord): void {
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
    if (origin !== undefined && time !== NEVER) {
      const upstream =
        this.upstream.find(({ name }) => name === origin.processor) ??
        this.#add(origin.processor, { time: this.time, hasWindows: false })
      upstream?.times.see(origin, origin.time ?? raw.timestampMs, time)
      upstream?.hurry()
    }
    this.update()
  }

  /** Looks how far the processors before it have come. Returns whether that has changed anything. */
  follow(): boolean {
    let hasChanged = false
    for (const upstream of this.upstream)
      hasChanged = upstream.step(this.streamTime.time) || hasChanged
    const before = this.time
    if (this.upstream.length > 0) this.update()
    return hasChanged || this.time > before
  }

  /** After a change of the stream time. */
  update(): void {
    let time = this.streamTime.time
    for (const { times } of this.upstream) time = Math.max(time, times.floor)
    for (const { times, isCircular } of this.upstream)
      if (!isCircular) time = Math.min(time, times.time)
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

  #add(name: string, stored: StoredUpstream): Upstream | undefined {
    if (this.upstream.length === UPSTREAM_MAX) return undefined
    const upstream = new Upstream(
      this.#settings,
      { task: this.#task, input: this.input, name, writers: this.upstream },
      stored,
    )
    this.upstream.push(upstream)
    return upstream
  }
}
