// Encodes what the user's code passes to `this.send`.
import {
  type AnyTopic,
  copyForEncoding,
  type ProducerRecord,
  type RawRecord as RawOutput,
  withoutPrefixHeaders,
} from '@actorlog/client'
import { invalid } from '@actorlog/runtime/actors'
import { type TraceHeaders, withTrace } from '../cluster/tracing.ts'
import type { Task } from '../engine/program/program.ts'

/** Records, each with its topic's name and the topic as it was given, until they are handed to a task. */
export class Outputs {
  readonly records: [topic: string, record: RawOutput, given: AnyTopic | string][] = []
  /** Complete the records whose codecs were not ready. */
  readonly #deferred: (() => Promise<void>)[] = []
  readonly #closed: AbortSignal

  constructor(closed: AbortSignal) {
    this.#closed = closed
  }

  /** Whether all records are encoded; otherwise await `complete`. */
  get isComplete(): boolean {
    return this.#deferred.length === 0
  }

  /** Encodes at once: the value may be a state that changes before the commit. */
  add(
    topic: AnyTopic | string,
    record: ProducerRecord<unknown, unknown>,
    defaultTimestamp?: number,
    trace?: TraceHeaders,
  ): void {
    const name = typeof topic === 'string' ? topic : topic?.name
    if (typeof name !== 'string' || typeof record !== 'object' || record === null)
      throw invalid('send() takes a topic and a record: this.send(topic, { key, value }).')
    const encoded = (
      part: 'key' | 'value',
      value: unknown = record[part] ?? null,
    ): string | Uint8Array | null => {
      const codec = typeof topic === 'string' ? undefined : topic[part]
      if (codec?.prepareEncode?.(this.#closed) !== undefined) {
        const copy = copyForEncoding(value)
        this.#deferred.push(async () => {
          await codec.prepareEncode?.(this.#closed)
          output[part] = encoded(part, copy)
        })
        return null
      }
      const bytes = typeof topic === 'string' ? value : topic[part].encode(value)
      if (bytes === null || typeof bytes === 'string') return bytes
      if (ArrayBuffer.isView(bytes))
        return new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength).slice()
      throw invalid(
        `A ${part} for '${name}' must be text or bytes. For other values, pass a topic with a codec.`,
      )
    }
    const timestamp = record.timestamp ?? defaultTimestamp
    // Field by field, since a copy with further fields is several times slower.
    const output: { -readonly [Field in keyof RawOutput]: RawOutput[Field] } = {
      key: encoded('key'),
      value: encoded('value'),
    }
    for (const field in record)
      if (field !== 'key' && field !== 'value')
        Reflect.set(output, field, Reflect.get(record, field))
    if (timestamp !== undefined) output.timestamp = timestamp
    if (output.headers && typeof topic !== 'string')
      output.headers = withoutPrefixHeaders(topic, output.headers)
    if (trace !== undefined) output.headers = withTrace(output.headers, trace)
    this.records.push([name, output, topic])
  }

  /** Resolves when all outputs are encoded. */
  async complete(): Promise<void> {
    for (const encode of this.#deferred) await encode()
    this.#deferred.length = 0
  }

  /** Hands the complete records over. */
  moveTo(task: Pick<Task, 'send'>): void {
    for (const [topic, record] of this.records) task.send(topic, record)
    this.records.length = 0
  }
}
