// What steps send. The usual record is written into the next commit at once; any other waits until its step has
// succeeded and its topic would take it. Both can be taken back until the state of their key is in the store.

import {
  type AnyTopic,
  checkedRecord,
  codec,
  encodeHeaders,
  encodeToText,
  type FetchedRecord,
  NO_HEADERS,
  type ProducerRecord,
  type RawRecord as RawOutput,
  type RecordHeaders,
  type RecordPart,
  sizeOfPart,
} from '@actorlog/client'
import { hashOf } from '@actorlog/io-node/byte-strings'
import type { TraceHeaders } from '@actorlog/stateful-engine/cluster'
import { BATCH_HEADER_BYTES, Destinations, Outputs } from '@actorlog/stateful-engine/handlers'
import type { Lineage, Told } from '@actorlog/stateful-engine/messages'
import type { Task } from '@actorlog/stateful-engine/program'
import { CLOSED, encodeOrigin, ORIGIN, type Origin } from '../records/origin.ts'
import { expiresSoon, isTimeHeader, ORIGINAL_TIMESTAMP } from '../records/original-timestamp.ts'
import type { Queue, Step } from '../records/steps.ts'
import type { ProcessorSettings, TableSettings } from '../settings.ts'
import { deadLettersOf } from '../store/internal-topics.ts'
import type { IncompleteLookup } from '../tables/incomplete-lookups.ts'
import type { EventTimes } from '../time/event-times.ts'
import type { Progress } from '../time/progress.ts'
import { letterOf } from './dead-letters.ts'
import { LateReports } from './late-reports.ts'

type Header = readonly [name: string, value: Uint8Array | null]

/** The headers that carry event time, for the outputs of one source and time. */
interface OriginHeader {
  readonly raw: FetchedRecord | undefined
  readonly from: Origin | undefined
  readonly origin: Origin
  /** The timestamp that the present has replaced. */
  readonly original: number | undefined
  readonly headers: readonly Header[]
  /** As a record's only headers. */
  readonly encoded: Uint8Array
}

/** The event time of an output, and whether the sender has given the output a timestamp that counts in its place. */
interface OutputTime {
  readonly time: number
  readonly isReplaced: boolean
}

/** Where the outputs of a step come from. */
export interface Cause {
  /** Undefined when a window closes, or a timer fires. */
  readonly raw: FetchedRecord | undefined
  readonly isClosing: boolean
  /** Its event time. */
  readonly time: number
}

const NEVER = Number.NEGATIVE_INFINITY
/** At most so much of a record is not its key, value and headers. */
const OVERHEAD_BYTES = 48
/** Half of a request. */
const BATCH_BYTES_MAX = 512 * 1024
/** The two lengths of a header. */
const HEADER_BYTES = 10
/** A later processor that reads a further topic learns of `unmatched` from the first such record. */
const TOPICS_MAX = 8

/** One for each task. */
export class StepEffects {
  readonly destinations: Destinations
  /** Whether anything was sent to a topic, in this task or before. */
  hasSent: boolean
  /** For a join with `unmatched`: the topics that this function has sent to, in this task or before. */
  readonly unmatchedTo: Set<string> | undefined
  /** The wall clock as it was last read. A reading for each record would cost too much. */
  now: number = NEVER
  /** As of the last `settle`, for the outputs of records and for those of windows. */
  #frontiers = { time: NEVER, closed: NEVER, isOvertaking: false }
  /** The event time of the last commit before this task. */
  readonly #storedFrontier: number
  readonly #settings: ProcessorSettings
  readonly #task: Task
  readonly #eventTimes: EventTimes
  /** Of the step that is running. */
  #outputs: Outputs
  /** The event time of each of its records, which in a join differs from pair to pair. */
  readonly #times: OutputTime[] = []
  /** What the running step has found late, or sent to actors. Each is called once nothing can take the step back. */
  #late: (() => void)[] = []
  /** The places of outputs that may be taken back: first those that have a queue, then the running step's. */
  readonly #places: number[] = []
  #placeCount = 0
  #queues: Queue[] = []
  /** The same for the steps since the last `settle`. */
  #unsettledLate: [queue: Queue, count: () => void][] = []
  readonly #reports: LateReports
  #last: OriginHeader | undefined

  constructor(settings: ProcessorSettings, task: Task, eventTimes: EventTimes, stored: Progress) {
    this.hasSent = stored.hasSent === true
    this.#storedFrontier = Math.min(
      stored.streamTime ?? NEVER,
      stored.heldTime ?? Number.POSITIVE_INFINITY,
    )
    this.unmatchedTo = settings.steps.unmatched && new Set(stored.unmatchedTo)
    this.#eventTimes = eventTimes
    this.#reports = new LateReports(settings, task)
    this.destinations = new Destinations(task.client, task.signal)
    this.#settings = settings
    this.#task = task
    this.#outputs = new Outputs(task, this.destinations)
  }

  /** Between steps: whether a function has sent something after it returned. */
  get isPending(): boolean {
    return this.#outputs.records.length > 0 || this.#outputs.hasTells
  }

  /** The event time that later processors were last told of. */
  get frontier(): number {
    return this.#frontiers.time === NEVER ? this.#storedFrontier : this.#frontiers.time
  }

  readClock(): number {
    this.now = this.#task.client.doors.clock.timestamp()
    return this.now
  }

  /** For the running step: writes a key and value that their topic is known to take. If not, false: call `send`. */
  write(
    topic: AnyTopic | string,
    record: ProducerRecord<unknown, unknown>,
    timestamp: number | undefined,
    cause: Cause,
  ): boolean {
    if (timestamp === undefined || this.#outputs.records.length > 0 || !isKeyAndValue(record))
      return false
    const isNamed = typeof topic === 'string'
    const name = isNamed ? topic : topic?.name
    const limits = this.destinations.limitsOf(name)
    if (limits === undefined || !(isNamed || isReady(topic, this.#task.signal))) return false
    const key = encodeToText(isNamed ? codec.raw : topic.key, record.key ?? null)
    const value = encodeToText(isNamed ? codec.raw : topic.value, record.value ?? null)
    if (!isPart(key) || !isPart(value)) return false
    const keySize = sizeOfPart(key)
    const valueSize = sizeOfPart(value)
    const original = expiresSoon(this.now - timestamp, limits.retentionMs) ? timestamp : undefined
    const stamp = original === undefined ? timestamp : Math.floor(this.readClock())
    const { encoded } = this.#originOf(
      cause,
      cause.time,
      stamp,
      limits.hasAppendTime,
      false,
      original,
    )
    const sizeBytes = OVERHEAD_BYTES + encoded.length + keySize + valueSize
    if (sizeBytes + BATCH_HEADER_BYTES > limits.bytesMax) return false
    if ((key === null && limits.needsKey) || timestamp - this.now > limits.afterMsMax) return false
    const writer = this.#task.outputs.topic(name)
    writer.batchBytes = Math.min(limits.bytesMax, BATCH_BYTES_MAX)
    this.#add(writer.write(stamp, key, value, encoded, undefined, keySize, valueSize))
    this.#sentTo(name, cause)
    return true
  }

  send(
    topic: AnyTopic | string,
    record: ProducerRecord<unknown, unknown>,
    timestamp: number | undefined,
    trace: TraceHeaders | undefined,
    cause: Cause,
  ): void {
    this.#outputs.add(topic, record, timestamp, trace)
    const [, added] = this.#outputs.records.at(-1) ?? []
    const isReplaced = added?.timestamp !== timestamp
    this.#times[this.#outputs.records.length - 1] = { time: cause.time, isReplaced }
  }

  /** For a tell. A record without an event time gives its tells the time of the clock, as it does its outputs. */
  lineageOf(cause: Cause, given: number): Lineage {
    const toldAt = Math.floor(this.now)
    const timestamp = given >= 0 ? Math.floor(given) : toldAt
    const time = Number.isFinite(cause.time) ? cause.time : timestamp
    const { processor, partition, path } = this.#originOf(cause, time, time, false, false).origin
    return { processor, partition, path, time, timestamp, toldAt, kinds: [] }
  }

  tell(told: Told, message: string): void {
    this.#outputs.tell(told, message)
  }

  /** For the repartition topic. Throws if the record is too large, as one can be that its input had compressed. */
  sendOwn(topic: string, partition: number, value: Uint8Array, headers: RecordHeaders): void {
    const own =
      headers.size === 0 ? undefined : [...headers].map(([key, it]) => ({ key, value: it }))
    let sizeBytes = OVERHEAD_BYTES + value.length
    for (const { key, value } of own ?? [])
      sizeBytes += HEADER_BYTES + sizeOfPart(key) + (value?.length ?? 0)
    this.destinations.check({ topic, record: { partition, value }, sizeBytes })
    const { outputs } = this.#task
    const writer = outputs.topic(topic)
    const limits = this.destinations.limitsOf(topic)
    if (limits !== undefined) writer.batchBytes = Math.min(limits.bytesMax, BATCH_BYTES_MAX)
    outputs.now = limits === undefined ? this.readClock() : this.now
    this.#add(writer.write(undefined, null, value, own ?? NO_HEADERS, partition))
  }

  /** Makes a late record a dead letter. That topic must be prepared. */
  keepLate(late: FetchedRecord, headers: readonly [string, string][]): void {
    const topic = deadLettersOf(this.#settings)
    const checked = checkedRecord(topic, letterOf(late, headers))
    this.destinations.check({ topic, ...checked })
    this.#add(this.#task.send(topic, checked.record))
    const writer = this.#eventTimes.originOf(late)?.processor
    this.#late.push(() => this.#reports.countRecord(late, writer))
  }

  /** Calls `settled` once the running step has succeeded, and nothing can take it back. */
  whenSettled(settled: () => void): void {
    this.#late.push(settled)
  }

  lookedUpLate(table: TableSettings, { raw }: Cause): void {
    this.#late.push(() => this.#reports.countLookup(table, raw))
  }

  lookedUpIncomplete(lookup: IncompleteLookup): void {
    this.#late.push(() => this.#reports.countIncomplete(lookup))
  }

  /** Undefined if `apply` can be called now. */
  prepare(): Promise<unknown> | undefined {
    return this.isPending ? this.#outputs.prepare() : undefined
  }

  /** The step has succeeded, or a function has sent after it returned. Throws if a topic would refuse a record. */
  apply(step: Step | undefined, cause: Cause): void {
    if (this.isPending) this.#handOver(cause)
    const queues = this.#queues
    // Only a failure of a key with a state takes back what an earlier step has sent.
    if (step === undefined || step.kind === 'keyBy' || !this.#settings.isStateful)
      this.#placeCount = queues.length
    else while (queues.length < this.#placeCount) queues.push(step.queue)
    if (this.#late.length === 0) return
    for (const count of this.#late.splice(0)) this.#unsettledLate.push([step?.queue ?? null, count])
  }

  /** The step has failed. */
  discard(): void {
    for (const place of this.#places.slice(this.#queues.length, this.#placeCount))
      this.#task.outputs.withdraw(place)
    this.#placeCount = this.#queues.length
    this.#outputs = new Outputs(this.#task, this.destinations)
    this.#late = []
  }

  /** Takes back what the steps of these queues have done since the last `settle`. */
  rollBack(queues: ReadonlySet<Queue>): void {
    for (const [at, queue] of this.#queues.entries())
      if (queues.has(queue)) this.#task.outputs.withdraw(this.#places[at] ?? -1)
    this.#unsettledLate = this.#unsettledLate.filter(([queue]) => !queues.has(queue))
  }

  /** Between steps: nothing that was done so far will be taken back. */
  settle(): void {
    this.#placeCount = 0
    this.#queues = []
    for (const [, count] of this.#unsettledLate.splice(0)) count()
  }

  /** Before each commit, after `settle`. The times are those of `Frontier`, and the flag is that of `Origin`. */
  flush(time: number, closed: number, isOvertaking: boolean): void {
    this.#reports.clear()
    this.#frontiers = { time, closed, isOvertaking }
    this.#last = undefined
  }

  #add(place: number): void {
    this.#places[this.#placeCount++] = place
  }

  #sentTo(topic: string, { isClosing }: Cause): void {
    this.hasSent = true
    if (isClosing && (this.unmatchedTo?.size ?? TOPICS_MAX) < TOPICS_MAX)
      this.unmatchedTo?.add(topic)
  }

  #handOver(cause: Cause): void {
    for (const [at, [topic, sent]] of this.#outputs.records.splice(0).entries()) {
      const { time = cause.time, isReplaced = false } = this.#times[at] ?? {}
      const original = isReplaced ? undefined : this.#expiringTimestampOf(topic, sent)
      const record =
        original === undefined ? sent : { ...sent, timestamp: Math.floor(this.readClock()) }
      const mayChange = !isReplaced && this.destinations.mayReplaceTimestamps(topic)
      const origin = this.#originOf(cause, time, record.timestamp, mayChange, isReplaced, original)
      this.#add(this.#task.send(topic, this.#checked(topic, record, origin)))
      this.#sentTo(topic, cause)
    }
    for (const [inbox, record] of this.#outputs.takeTells())
      this.#add(this.#task.send(inbox, record))
  }

  /** Undefined unless the topic would soon delete the record. */
  #expiringTimestampOf(topic: string, { timestamp }: RawOutput): number | undefined {
    if (typeof timestamp !== 'number') return undefined
    const isExpiring = expiresSoon(this.now - timestamp, this.destinations.retentionMsOf(topic))
    return isExpiring ? timestamp : undefined
  }

  /** With the headers that carry event time. */
  #checked(topic: string, given: RawOutput, { headers, encoded }: OriginHeader): RawOutput {
    const { record, sizeBytes } = checkedRecord(topic, given)
    this.destinations.check({ topic, record, sizeBytes: encoded.length + HEADER_BYTES + sizeBytes })
    // Headers that are passed on have the origin of the input.
    const own: Header[] = Array.isArray(record.headers) ? record.headers : []
    return { ...record, headers: [...own.filter(([name]) => !isTimeHeader(name)), ...headers] }
  }

  /** `mayChange`: the broker may replace the timestamp, which then cannot stand for the time. */
  #originOf(
    { raw, isClosing }: Cause,
    given: number,
    timestamp: unknown,
    mayChange: boolean,
    isReplaced: boolean,
    original?: number,
  ): OriginHeader {
    const { marksOutputs } = this.#eventTimes
    const isTimestamp = Number(timestamp) === given && !(mayChange && marksOutputs)
    const time = isTimestamp || !Number.isFinite(given) ? undefined : given
    let mark: Origin['mark']
    if (time !== undefined) mark = isReplaced ? 'replaced' : marksOutputs ? 'carried' : undefined
    const from = raw && this.#eventTimes.originOf(raw)
    const last = this.#last
    const isSamePath =
      last !== undefined &&
      (last.origin.path === CLOSED) === isClosing &&
      last.raw?.partition === raw?.partition &&
      last.raw?.topic === raw?.topic &&
      last.from === from
    const isSameTime = last?.origin.time === time && last?.original === original
    if (isSamePath && isSameTime && last.origin.mark === mark) return last
    const origin = {
      processor: this.#settings.name,
      partition: this.#task.partition,
      path: isSamePath ? last.origin.path : isClosing ? CLOSED : pathOf(raw, from),
      frontier: isClosing ? this.#frontiers.closed : this.#frontiers.time,
      isOvertaking: this.#frontiers.isOvertaking,
      time,
      mark,
    }
    const headers: Header[] = [[ORIGIN, Buffer.from(encodeOrigin(origin))]]
    if (original !== undefined) headers.push([ORIGINAL_TIMESTAMP, Buffer.from(`${original}`)])
    const encoded = encodeHeaders(headers.map(([key, value]) => ({ key, value })))
    this.#last = { raw, from, origin, original, headers, encoded }
    return this.#last
  }
}

function pathOf(raw: FetchedRecord | undefined, from: Origin | undefined): string {
  const text = `${raw?.topic} ${raw?.partition} ${from?.processor} ${from?.partition} ${from?.path}`
  return (hashOf(text) >>> 0).toString(16)
}

/** Not a promise, and with no other field. */
function isKeyAndValue(record: ProducerRecord<unknown, unknown>): boolean {
  if (record?.constructor !== Object) return false
  for (const field in record) if (field !== 'key' && field !== 'value') return false
  return true
}

/** Whether both codecs can encode now. */
function isReady(topic: AnyTopic, signal: AbortSignal): boolean {
  return (
    topic.key.prepareEncode?.(signal) === undefined &&
    topic.value.prepareEncode?.(signal) === undefined
  )
}

function isPart(part: unknown): part is RecordPart {
  return typeof part === 'string' || part === null || part instanceof Uint8Array
}
