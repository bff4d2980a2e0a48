// What steps send. It goes to the task only when its step has succeeded and its topic would take it, and can be taken
// back until the state of its key is in the store.
import {
  type AnyTopic,
  checkedRecord,
  type ProducerRecord,
  type RawRecord as RawOutput,
  type RecordHeaders,
} from '@actorlog/client'
import type { RawRecord } from '../../cluster/plain-bytes.ts'
import type { TraceHeaders } from '../../cluster/tracing.ts'
import type { Task } from '../../engine/program/program.ts'
import { Destinations, type SizedRecord } from '../../handlers/destinations.ts'
import { Outputs } from '../../handlers/outputs.ts'
import type { Told } from '../../messages/tells.ts'
import { hashOf } from '../../state/byte-strings.ts'
import { CLOSED, encodeOrigin, ORIGIN, type Origin, OriginReader } from '../records/origin.ts'
import type { Queue } from '../records/steps.ts'
import type { ProcessorSettings } from '../settings.ts'
import { sourceName } from '../time/watermark.ts'

type Header = readonly [name: string, value: Uint8Array | null]

/** The late records of one source that a transaction drops. */
interface Dropped {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint
  count: number
}

/** Where the outputs of a step come from. */
export interface Cause {
  /** Undefined when a window closes, or a timer fires. */
  readonly raw: RawRecord | undefined
  readonly isClosing: boolean
  /** Its event time. */
  readonly time: number
}

const NEVER = Number.NEGATIVE_INFINITY
/** At most so much of a record is not its key, value and headers. */
const OVERHEAD_BYTES = 48
/** The two lengths of a header. */
const HEADER_BYTES = 10

/** One for each task. */
export class StepEffects {
  readonly destinations: Destinations
  /** Whether anything was sent to a topic, in this task or before. */
  hasSent: boolean
  /** As of the last `settle`, for the outputs of records and for those of windows. */
  #frontiers = { time: NEVER, closing: NEVER }
  readonly #settings: ProcessorSettings
  readonly #task: Task
  readonly #origins = new OriginReader()
  /** Of the step that is running. */
  #outputs: Outputs
  #own: SizedRecord | undefined
  #late: RawRecord | undefined
  /** Since the last `settle`; the records and their queues side by side. */
  #sent: RawOutput[] = []
  #queues: Queue[] = []
  #dropped: [queue: Queue, raw: RawRecord][] = []
  /** In this transaction. */
  readonly #reports = new Map<string, Dropped>()
  #last:
    | { raw: RawRecord | undefined; from: Origin | undefined; origin: Origin; headers: Header[] }
    | undefined

  constructor(settings: ProcessorSettings, task: Task, hasSent: boolean) {
    this.hasSent = hasSent
    this.destinations = new Destinations(task.client, task.signal)
    this.#settings = settings
    this.#task = task
    this.#outputs = new Outputs(task, this.destinations)
  }

  /** Between steps: whether a function has sent something after it returned. */
  get isPending(): boolean {
    return this.#outputs.records.length > 0 || this.#outputs.hasTells
  }

  send(
    topic: AnyTopic | string,
    record: ProducerRecord<unknown, unknown>,
    timestamp: number | undefined,
    trace: TraceHeaders | undefined,
  ): void {
    this.#outputs.add(topic, record, timestamp, trace)
  }

  tell(told: Told, message: string): void {
    this.#outputs.tell(told, message)
  }

  /** For the repartition topic. Throws if the record is too large, as one can be that its input had compressed. */
  sendOwn(topic: string, partition: number, value: Uint8Array, headers: RecordHeaders): void {
    const record = headers.size === 0 ? { partition, value } : { partition, value, headers }
    let sizeBytes = OVERHEAD_BYTES + value.length
    for (const [name, bytes] of headers) sizeBytes += HEADER_BYTES + sizeOf(name) + sizeOf(bytes)
    const sized = { topic, record, sizeBytes }
    this.destinations.check(sized)
    this.#own = sized
  }

  drop(late: RawRecord): void {
    this.#late = late
  }

  /** Undefined if `apply` can be called now. */
  prepare(): Promise<unknown> | undefined {
    return this.#outputs.prepare()
  }

  /** The step has succeeded. Throws, and sends nothing, if a topic would refuse a record. */
  apply(queue: Queue, cause: Cause): void {
    const { records } = this.#outputs
    if (records.length > 0) {
      for (const each of records) each[1] = this.#checked(each[0], each[1], cause)
      for (const each of records) this.#hand(queue, each[0], each[1])
      // A length of 0 would free the array's memory for each record.
      while (records.pop() !== undefined);
      this.hasSent = true
    }
    if (this.#late !== undefined) this.#dropped.push([queue, this.#late])
    this.#late = undefined
    if (this.#outputs.hasTells)
      for (const [inbox, record] of this.#outputs.takeTells()) this.#hand(queue, inbox, record)
    if (this.#own !== undefined) this.#task.send(this.#own.topic, this.#own.record)
    this.#own = undefined
  }

  /** The step has failed. */
  discard(): void {
    this.#outputs = new Outputs(this.#task, this.destinations)
    this.#own = undefined
    this.#late = undefined
  }

  /** Takes back what the steps of these queues have done since the last `settle`. */
  rollBack(queues: ReadonlySet<Queue>): void {
    const withdrawn = this.#sent.filter((_, at) => queues.has(this.#queues[at] ?? null))
    if (withdrawn.length > 0) this.#task.withdraw(new Set(withdrawn))
    this.#dropped = this.#dropped.filter(([queue]) => !queues.has(queue))
  }

  /** Nothing that was done so far will be taken back. */
  settle(): void {
    this.#sent = []
    this.#queues = []
    for (const [, raw] of this.#dropped) this.#count(raw)
    this.#dropped = []
  }

  /** Before each commit, after `settle`. `open` is the time of the first open window. */
  flush(time: number, open: number): void {
    this.#reports.clear()
    this.#frontiers = { time, closing: Math.min(time, open) }
    this.#last = undefined
  }

  #hand(queue: Queue, topic: string, record: RawOutput): void {
    this.#task.send(topic, record)
    if (!this.#settings.isStateful) return
    this.#sent.push(record)
    this.#queues.push(queue)
  }

  /** With the header that carries event time. */
  #checked(topic: string, given: RawOutput, cause: Cause): RawOutput {
    const { key = null, value = null, timestamp, partition } = given
    const headers = this.#headersOf(cause, timestamp)
    const overhead = OVERHEAD_BYTES + ORIGIN.length + (headers[0]?.[1]?.length ?? 0)
    // The usual record has nothing that could be wrong, and a full check would cost more than its step.
    const isUsual = given.headers === undefined && partition === undefined
    if (
      isUsual &&
      typeof timestamp === 'number' &&
      timestamp >= 0 &&
      Number.isSafeInteger(timestamp)
    ) {
      const record = Object.assign(given, { headers })
      this.destinations.check({ topic, record, sizeBytes: overhead + sizeOf(key) + sizeOf(value) })
      return record
    }
    const { record, sizeBytes } = checkedRecord(topic, given)
    this.destinations.check({ topic, record, sizeBytes: overhead + sizeBytes })
    // Headers that are passed on have the origin of the input.
    const own: Header[] = Array.isArray(record.headers) ? record.headers : []
    return { ...record, headers: [...own.filter(([name]) => name !== ORIGIN), ...headers] }
  }

  #headersOf({ raw, isClosing, time: given }: Cause, timestamp: unknown): Header[] {
    const time = Number(timestamp) === given || !Number.isFinite(given) ? undefined : given
    const from = raw && this.#origins.read(raw.headers)
    const last = this.#last
    const isSamePath =
      last !== undefined &&
      (last.origin.path === CLOSED) === isClosing &&
      last.raw?.partition === raw?.partition &&
      last.raw?.topic === raw?.topic &&
      last.from === from
    if (isSamePath && last.origin.time === time) return last.headers
    const origin = {
      processor: this.#settings.name,
      partition: this.#task.partition,
      path: isSamePath ? last.origin.path : isClosing ? CLOSED : pathOf(raw, from),
      frontier: isClosing ? this.#frontiers.closing : this.#frontiers.time,
      time,
    }
    this.#last = { raw, from, origin, headers: [[ORIGIN, Buffer.from(encodeOrigin(origin))]] }
    return this.#last.headers
  }

  #count({ topic, partition, offset }: RawRecord): void {
    const name = sourceName(topic, partition)
    const known = this.#reports.get(name)
    if (known !== undefined) return void known.count++
    const dropped = { topic, partition, offset, count: 1 }
    this.#reports.set(name, dropped)
    // Not before, since the records are handled again if the commit fails.
    this.#task.afterCommit(() => this.#report(dropped))
  }

  #report(dropped: Dropped): void {
    const { topic, partition, offset, count } = dropped
    const { name: processor, owner } = this.#settings
    const message = `${owner} dropped ${count} late record${count === 1 ? '' : 's'} of ${topic}-${partition}, from offset ${offset} on; raise the window's grace, or take them with the function 'late'`
    this.#task.client.emit({ type: 'recordsLate', message, processor, ...dropped })
  }
}

function pathOf(raw: RawRecord | undefined, from: Origin | undefined): string {
  const text = `${raw?.topic} ${raw?.partition} ${from?.processor} ${from?.partition} ${from?.path}`
  return (hashOf(text) >>> 0).toString(16)
}

function sizeOf(part: string | Uint8Array | null): number {
  return typeof part === 'string' ? Buffer.byteLength(part) : (part?.length ?? 0)
}
