// The records and tells of one attempt. They go to the task only if it succeeds, and their topics would take them.
import {
  type AnyTopic,
  checkedRecord,
  copyForEncoding,
  encodeToText,
  type ProducerRecord,
  type RawRecord as RawOutput,
  type TraceHeaders,
  withoutPrefixHeaders,
  withTrace,
} from '@actorlog/client'
import { invalid } from '@actorlog/runtime/actors'
import { checkNotRefused, hasRefusals } from '../engine/commit/refusals.ts'
import type { Task } from '../engine/program/program.ts'
import { type Lineage, ORIGIN } from '../messages/lineage.ts'
import { callStart } from '../messages/operations.ts'
import { inboxRecordOf, type Told } from '../messages/tells.ts'
import type { Destinations } from './destinations.ts'

type Output = { -readonly [Field in keyof RawOutput]: RawOutput[Field] }

/** Everything is encoded at once: a value may be a state that changes before the commit. */
export class Outputs {
  /** Each with its topic's name, and the topic as it was given. */
  readonly records: [topic: string, record: RawOutput, given: AnyTopic | string][] = []
  readonly #tells: Told[] = []
  /** Complete the records whose codecs were not ready. */
  readonly #deferred: (() => Promise<void>)[] = []
  readonly #task: Pick<Task, 'client' | 'signal' | 'telemetry'>
  readonly #destinations: Destinations

  constructor(task: Pick<Task, 'client' | 'signal' | 'telemetry'>, destinations: Destinations) {
    this.#task = task
    this.#destinations = destinations
  }

  get hasTells(): boolean {
    return this.#tells.length > 0
  }

  tell(given: Told, message: string): void {
    const { client, telemetry } = this.#task
    const operation = telemetry?.begin(
      callStart('create', 'tell', given.target, message, given.trace),
    )
    operation?.end()
    const told = operation ? { ...given, trace: operation.trace ?? given.trace } : given
    if (hasRefusals(client)) {
      const [inbox, record] = inboxRecordOf(told, 0)
      checkNotRefused(client, inbox, checkedRecord(inbox, record).sizeBytes)
    }
    this.#tells.push(told)
  }

  add(
    topic: AnyTopic | string,
    record: ProducerRecord<unknown, unknown>,
    defaultTimestamp?: number,
    parent?: TraceHeaders,
    lineage?: Lineage,
  ): void {
    const name = typeof topic === 'string' ? topic : topic?.name
    if (typeof name !== 'string' || typeof record !== 'object' || record === null)
      throw invalid('send() takes a topic and a record: this.send(topic, { key, value }).')
    if (record instanceof Promise || record.headers instanceof Promise)
      throw invalid('send() was given a promise as its record or headers. Await it first.')
    if (record.value === undefined && 'value' in record)
      throw invalid(
        'send() was given a record whose value is undefined. A tombstone has value: null.',
      )
    const timestamp = record.timestamp ?? defaultTimestamp
    // Field by field, since a copy with further fields is several times slower.
    const output: Output = { key: null, value: null }
    this.#encode(output, topic, 'key', record.key ?? null)
    this.#encode(output, topic, 'value', record.value ?? null)
    for (const field in record)
      if (field !== 'key' && field !== 'value')
        Reflect.set(output, field, Reflect.get(record, field))
    if (timestamp !== undefined) output.timestamp = timestamp
    if (output.headers && typeof topic !== 'string')
      output.headers = withoutPrefixHeaders(topic, output.headers)
    if ((record.headers ?? record.timestamp ?? record.partition) !== undefined)
      takeFields(name, output)
    if (lineage !== undefined) addLineage(output, lineage)
    const operation = this.#task.telemetry?.begin({
      type: 'create',
      name: 'send',
      topic: name,
      key: record.key,
      isTombstone: (record.value ?? null) === null,
      trace: parent,
    })
    operation?.end()
    const trace = operation?.trace ?? parent
    if (trace !== undefined) output.headers = withTrace(output.headers, trace)
    this.records.push([name, output, topic])
  }

  /** Undefined if all is encoded, and the topics are known. */
  prepare(): Promise<unknown> | undefined {
    let waits = this.#deferred.length === 0 ? undefined : new Set([this.#encodeDeferred()])
    for (const [, , topic] of this.records) {
      const lookup = this.#destinations.prepareTopic(topic)
      if (lookup !== undefined) waits = (waits ?? new Set()).add(lookup)
    }
    for (const { target } of this.#tells) {
      const lookup = this.#destinations.prepareKind(target.kind)
      if (lookup !== undefined) waits = (waits ?? new Set()).add(lookup)
    }
    return waits && Promise.all(waits)
  }

  /** After `prepare`: removes the tells, and returns the arguments of `Task.send` for each. */
  takeTells(): [topic: string, record: RawOutput][] {
    return this.#tells.splice(0).map((told) => {
      const { kind, id } = told.target
      return inboxRecordOf(told, this.#destinations.partitionOf(kind.name, id))
    })
  }

  #encode(output: Output, topic: AnyTopic | string, part: 'key' | 'value', value: unknown): void {
    const codec = typeof topic === 'string' ? undefined : topic[part]
    if (codec?.prepareEncode?.(this.#task.signal) !== undefined)
      return this.#defer(output, topic, part, copyForEncoding(value))
    const bytes = typeof topic === 'string' ? value : encodeToText(topic[part], value)
    if (bytes === null || typeof bytes === 'string') output[part] = bytes
    else if (ArrayBuffer.isView(bytes))
      output[part] = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength).slice()
    else {
      throw invalid(
        `A ${part} for '${typeof topic === 'string' ? topic : topic.name}' must be text or bytes. For other values, pass a topic with a codec.`,
      )
    }
  }

  #defer(output: Output, topic: AnyTopic | string, part: 'key' | 'value', copy: unknown): void {
    this.#deferred.push(async () => {
      if (typeof topic !== 'string') await topic[part].prepareEncode?.(this.#task.signal)
      this.#encode(output, topic, part, copy)
    })
  }

  async #encodeDeferred(): Promise<void> {
    for (const encode of this.#deferred) await encode()
    this.#deferred.length = 0
  }
}

/** After `takeFields`. An origin that the handler has passed on by itself stays. */
function addLineage(output: Output, lineage: Lineage): void {
  const own: [string, Uint8Array | null][] = Array.isArray(output.headers) ? output.headers : []
  if (own.some(([name]) => name === ORIGIN)) return
  const sent = output.timestamp === undefined ? lineage : { ...lineage, isReplaced: true }
  output.headers = [...own, [ORIGIN, Buffer.from(JSON.stringify(sent))]]
}

/** Throws for a malformed field, and replaces the headers and the Date, which the caller may use again. */
function takeFields(topic: string, output: Output): void {
  const { headers, timestamp } = checkedRecord(topic, output).record
  output.headers = headers.map(([name, value]) => [name, value && new Uint8Array(value)] as const)
  if (timestamp !== undefined) output.timestamp = timestamp
}
