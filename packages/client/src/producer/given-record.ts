// Validates and encodes a caller's record. Anything malformed is rejected here: inside a batch it would fail the
// records beside it.

import { Buffer } from 'node:buffer'
import type { Millis } from '@actorlog/ports'
import { errorCodes } from '@actorlog/protocol'
import { BatchBuilder, type RecordHeader, type RecordPart, sizeOfPart } from '@actorlog/records'
import {
  type Codec,
  copyForEncoding,
  encodeToText,
  givesText,
  withoutPrefixHeaders,
} from '../codec.ts'
import { ActorlogError, detailOf } from '../errors.ts'
import type { HeadersInput } from '../record-headers.ts'
import { type TraceHeaders, withTrace } from '../telemetry/trace-headers.ts'
import { type AnyTopic, rawTopic } from '../topic.ts'
import { meantName, warnOfUnknownOptions } from '../unknown-options.ts'
import type { Delivery, OutgoingRecord } from './outgoing-batch.ts'
import type { ProducerRecord, RawRecord } from './producer.ts'

const noHeaders: readonly RecordHeader[] = []

const fieldNames = {
  key: true,
  value: true,
  partition: true,
  headers: true,
  timestamp: true,
} as const
/** A consumed record may be sent on as it is. */
const consumedNames = new Set(['topic', 'offset', 'leaderEpoch', 'rawTimestamp', 'deliveryCount'])
const oneRecord = "pass { value: 'text' }, and a key if there is one"
const manyRecords = 'use sendBatch(topic, records) or sendAll(topic, records) for several records'

/** The record as a batch takes it, with `defaultTimestamp` unless it has its own. */
export function outgoingOf(
  topic: AnyTopic,
  given: ProducerRecord<unknown, unknown> | undefined,
  delivery: Delivery,
  index: number,
  sentAt: Millis,
  defaultTimestamp: number,
  trace?: TraceHeaders,
): OutgoingRecord {
  expectRecord(given)
  const key = encoded(topic, 'key', given.key)
  const value = encoded(topic, 'value', given.value)
  const own = given.headers && withoutPrefixHeaders(topic, given.headers)
  const headers = headersOf(topic, trace === undefined ? own : withTrace(own, trace))
  const partition = partitionOf(given.partition)
  const timestamp = timestampOf(given.timestamp) ?? defaultTimestamp
  const keySize = sizeOfPart(key)
  const valueSize = sizeOfPart(value)
  const sizeBytes = sizeBound(keySize, valueSize, headers)
  return {
    key,
    keySize,
    value,
    valueSize,
    headers,
    timestamp,
    partition,
    sentAt,
    sizeBytes,
    delivery,
    index,
  }
}

type CheckedRecord = RawRecord & { readonly headers: readonly [string, Uint8Array | null][] }

/** Throws what `send` would for a malformed record. Returns it with headers of its own, and a bound of its size. */
export function checkedRecord(
  name: string,
  given: RawRecord,
): { readonly record: CheckedRecord; readonly sizeBytes: number } {
  const topic = rawTopic(name)
  expectRecord(given)
  const [key, value] = [encoded(topic, 'key', given.key), encoded(topic, 'value', given.value)]
  const headers = headersOf(topic, given.headers)
  const [partition, timestamp] = [partitionOf(given.partition), timestampOf(given.timestamp)]
  const record = {
    key: given.key ?? null,
    value: given.value ?? null,
    headers: headers.map((each): [string, Uint8Array | null] => [each.key, each.value]),
    ...(partition === undefined ? {} : { partition }),
    ...(timestamp === undefined ? {} : { timestamp }),
  }
  return { record, sizeBytes: sizeBound(sizeOfPart(key), sizeOfPart(value), headers) }
}

/** For a record that waits, while its caller may use the same arrays for the next. */
export function withOwnBytes(record: OutgoingRecord): OutgoingRecord {
  const own = (part: RecordPart): RecordPart => (isBytes(part) ? new Uint8Array(part) : part)
  const headers = record.headers.map(({ key, value }) => ({
    key,
    value: value && new Uint8Array(value),
  }))
  return { ...record, key: own(record.key), value: own(record.value), headers }
}

/** A record whose codecs are not ready. */
export interface DeferredRecord extends OutgoingRecord {
  readonly deferred: NonNullable<OutgoingRecord['deferred']>
  /** Call it once they are. */
  encode(): OutgoingRecord
}

/** As `outgoingOf`, but a key or value whose codec looks something up is only copied. */
export const deferredOf: (...call: Parameters<typeof outgoingOf>) => DeferredRecord = (
  topic,
  ...rest
) => {
  const copies = new Map<'key' | 'value', unknown>()
  const copying = (part: 'key' | 'value'): Codec<unknown, unknown> => {
    if (topic[part]?.prepareEncode === undefined) return topic[part]
    const encode = (value: unknown): null => {
      copies.set(part, copyForEncoding(value))
      return null
    }
    return { ...topic[part], encode }
  }
  const codecs = { key: copying('key'), value: copying('value') }
  const record = withOwnBytes(outgoingOf({ ...topic, ...codecs }, ...rest))
  const encode = (): OutgoingRecord => {
    const [key = null, value = null] = (['key', 'value'] as const).map((part) =>
      copies.has(part) ? encoded(topic, part, copies.get(part)) : record[part],
    )
    const [keySize, valueSize] = [sizeOfPart(key), sizeOfPart(value)]
    const sizeBytes = sizeBound(keySize, valueSize, record.headers)
    return { ...record, key, keySize, value, valueSize, sizeBytes }
  }
  return { ...record, deferred: { result: undefined }, encode }
}

/** The error of one record of a `sendBatch`, which names that record. */
export function invalidAt(index: number, error: unknown): unknown {
  if (!(error instanceof ActorlogError)) return error
  return new ActorlogError(error.code, `records[${index}]: ${error.message}`, detailOf(error))
}

/** Throws unless `sendBatch` can take it. */
export function expectArray(given: unknown, lengthMax: number): void {
  if (!Array.isArray(given)) {
    const hint = "pass [{ value: 'text' }]; sendAll takes other iterables, and send one record"
    throw invalid(`records must be an array, not ${kind(given)}`, hint)
  }
  if (given.length <= lengthMax) return
  const message = `sendBatch takes at most ${lengthMax} records, not ${given.length}`
  throw invalid(message, 'use sendAll, which takes any number')
}

/** Throws unless this is a topic's name or the result of `topic()`. */
export function expectTopic(given: AnyTopic | string): void {
  if (typeof given === 'string' || typeof given?.value?.encode === 'function') return
  if (typeof given?.name === 'string' && given.value === undefined) {
    const hint = `describe it as topic('${given.name}', { key: codec.string, value: codec.json() })`
    throw invalid(`the topic '${given.name}' has no codec for its values`, hint)
  }
  throw invalid(
    `a topic must be a name or the result of topic(), not ${kind(given)}`,
    "call send('orders', { value: 'text' })",
  )
}

/** Throws unless `sendAll` can iterate over it. */
export function expectRecords(given: unknown): void {
  const isObject = typeof given === 'object' && given !== null
  if (isObject && (Symbol.iterator in given || Symbol.asyncIterator in given)) return
  throw invalid(
    `records must be an array or another iterable, not ${kind(given)}`,
    "pass [{ value: 'text' }], or use send for one record",
  )
}

/**
 * Throws unless this is a record. Anything else has no `value`, and so would be stored as a tombstone: a list, bytes, a
 * promise, or the application's own object.
 */
function expectRecord(given: unknown): asserts given is object {
  if (typeof given !== 'object' || given === null) {
    throw invalid(`a record must be an object, not ${kind(given)}`, oneRecord)
  }
  const hasValue = 'value' in given
  const tag = hasValue ? 'Object' : Object.prototype.toString.call(given).slice(8, -1)
  if (tag !== 'Object') {
    const hint = tag === 'Array' || tag === 'Set' ? manyRecords : oneRecord
    throw invalid(`a record must be an object with a value, not of type ${tag}`, hint)
  }
  for (const name in given) {
    if (name === 'value' || name === 'key' || Object.hasOwn(fieldNames, name)) continue
    if (!hasValue) throw withoutValue(name)
    if (!consumedNames.has(name)) warnOfUnknownOptions('a record', { [name]: true }, fieldNames)
  }
}

function withoutValue(name: string): ActorlogError {
  const message = `a record has the unknown field ${JSON.stringify(name.slice(0, 100))} and no value`
  if (name === 'messages' || name === 'records') return invalid(message, manyRecords)
  const meant = meantName(name, Object.keys(fieldNames))
  const hint = meant === undefined ? oneRecord : `did you mean '${meant}'?`
  return invalid(message, `${hint}; a tombstone has value: null`)
}

function invalid(message: string, hint?: string): ActorlogError {
  const detail = hint === undefined ? {} : { hint }
  return new ActorlogError('INVALID_ARGUMENT', message, { ...detail, outcome: 'not-written' })
}

/** The key or value, encoded by the topic's codec. */
function encoded(topic: AnyTopic, part: 'key' | 'value', given: unknown): RecordPart {
  const codec = part === 'key' ? topic.key : topic.value
  let bytes: unknown
  try {
    bytes = encodeToText(codec, given ?? null)
  } catch (cause) {
    throw refused(topic, part, cause instanceof Error ? cause.message : String(cause), cause)
  }
  if ((typeof bytes === 'string' && givesText(codec)) || bytes === null) return bytes
  if (isBytes(bytes)) return expectAttached(topic, part, bytes)
  throw refused(topic, part, `expected a string or bytes, received ${kind(bytes)}`)
}

/** Copying an array whose memory was transferred throws, which must not happen among the records of other calls. */
function expectAttached(topic: AnyTopic, part: string, bytes: Uint8Array): Uint8Array {
  try {
    if (bytes.length === 0) bytes.at(0)
    return bytes
  } catch (cause) {
    throw refused(topic, part, 'its memory was transferred', cause)
  }
}

function headersOf(
  topic: AnyTopic,
  given: HeadersInput | null | undefined,
): readonly RecordHeader[] {
  if (given === undefined || given === null) return noHeaders
  const expected = 'expected { name: value } or [name, value] pairs'
  if (typeof given !== 'object') throw refused(topic, 'headers', expected)
  const pairs = Symbol.iterator in given ? [...given] : Object.entries(given)
  return pairs.map((pair) => {
    // A string would be taken apart into its first two characters.
    if (!Array.isArray(pair)) throw refused(topic, 'headers', expected)
    const [key, value] = pair
    const bytes: unknown = typeof value === 'string' ? Buffer.from(value) : value
    if (typeof key === 'string' && (bytes === null || isBytes(bytes))) return { key, value: bytes }
    const received = Array.isArray(value)
      ? 'a list; to repeat a name, pass [name, value] pairs'
      : kind(value)
    throw refused(topic, `header ${key}`, `expected a string or bytes, received ${received}`)
  })
}

/** An upper bound on the record's size in a batch. */
function sizeBound(keySize: number, valueSize: number, headers: readonly RecordHeader[]): number {
  let size = 0
  for (const { key, value } of headers) size += 10 + key.length * 3 + (value?.length ?? 0)
  return BatchBuilder.recordSizeBound(Math.max(0, keySize), Math.max(0, valueSize), size)
}

function timestampOf(given: Date | number | null | undefined): number | undefined {
  if (given === null) return undefined
  const timestamp = typeof given === 'object' ? given.getTime() : given
  if (timestamp === undefined) return undefined
  if (timestamp >= 0 && timestamp <= Number.MAX_SAFE_INTEGER) return timestamp
  throw invalid(`invalid record timestamp ${timestamp}`)
}

/** Undefined: the producer chooses the partition. */
function partitionOf(given: number | null | undefined): number | undefined {
  if (given === undefined || given === null) return undefined
  if (Number.isInteger(given) && given >= 0) return given
  throw invalid(`a partition must be an integer of at least 0, not ${given}`)
}

/** Also accepts arrays from another realm, as test runners create them. */
function isBytes(value: unknown): value is Uint8Array {
  return (
    value instanceof Uint8Array || Object.prototype.toString.call(value) === '[object Uint8Array]'
  )
}

function kind(value: unknown): string {
  return value === null ? 'null' : typeof value
}

function refused(topic: AnyTopic, part: string, why: string, cause?: unknown): ActorlogError {
  const detail = { errno: errorCodes.INVALID_RECORD, topic: topic.name, cause }
  return new ActorlogError('INVALID_RECORD', `${topic.name} ${part}: ${why}`, {
    ...detail,
    outcome: 'not-written',
  })
}
