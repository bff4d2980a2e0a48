// Turns a caller's records into what a batch takes. Anything malformed is refused here: inside a batch it would fail
// the records beside it.

import { Buffer } from 'node:buffer'
import type { Millis } from '@actorlog/io-interfaces'
import { messageOf } from '@actorlog/io-node/errors'
import {
  encodeHeaders,
  type HeaderPart,
  type HeadersPart,
  type RecordPart,
  sizeOfPart,
} from '@actorlog/records'
import { encodeToText, givesText, withoutPrefixHeaders } from '../codec.ts'
import { type TraceHeaders, withTrace } from '../telemetry/trace-headers.ts'
import { type AnyTopic, rawTopic } from '../topic.ts'
import {
  expectBytes,
  expectRecord,
  headersOf,
  NO_HEADERS,
  partitionOf,
  refused,
  timestampOf,
} from './given-record.ts'
import { type Delivery, type OutgoingRecord, sizeBound } from './outgoing-batch.ts'
import type { ProducerRecord, RawRecord } from './producer.ts'

/** What the records of one call share. */
export interface SendCall {
  readonly delivery: Delivery
  readonly sentAt: Millis
  /** Of the records that have none of their own. */
  readonly timestamp: number
  readonly trace: TraceHeaders | undefined
}

/** For records whose outcome is reported elsewhere. Those without a timestamp get -1. */
export const NO_CALL: SendCall = {
  delivery: { delivered() {}, failed() {} },
  sentAt: 0,
  timestamp: -1,
  trace: undefined,
}

/** If a record has the same text headers as the one before, their encoded bytes are used again. */
export class RepeatedHeaders {
  #last: readonly HeaderPart[] = NO_HEADERS
  #encoded: Uint8Array | undefined

  of(headers: readonly HeaderPart[]): HeadersPart {
    const last = this.#last
    // Bytes may have been changed in place.
    const isSame = ({ key, value }: HeaderPart, at: number): boolean =>
      typeof value === 'string' && value === last[at]?.value && key === last[at].key
    if (headers.length === last.length && headers.every(isSame)) {
      this.#encoded ??= encodeHeaders(headers)
      return this.#encoded
    }
    this.#last = headers
    this.#encoded = undefined
    return headers
  }
}

/** Encodes the records of one call. It is itself the record that was encoded last, so no object is made for each. */
export class RecordEncoder implements OutgoingRecord {
  key: RecordPart = null
  keySize = -1
  value: RecordPart = null
  valueSize = -1
  headers: HeadersPart = NO_HEADERS
  timestamp: number
  partition: number | undefined = undefined
  sizeBytes = 0
  index = 0
  readonly sentAt: Millis
  readonly delivery: Delivery
  readonly #topic: AnyTopic
  readonly #call: SendCall
  readonly #repeated: RepeatedHeaders

  constructor(topic: AnyTopic, call: SendCall, repeated: RepeatedHeaders) {
    this.timestamp = call.timestamp
    this.sentAt = call.sentAt
    this.delivery = call.delivery
    this.#topic = topic
    this.#call = call
    this.#repeated = repeated
  }

  /** The result is valid until the next call, and may refer to the caller's bytes. */
  encode(given: ProducerRecord<unknown, unknown> | undefined, index: number): OutgoingRecord {
    expectRecord(given)
    const topic = this.#topic
    const { trace, timestamp } = this.#call
    this.key = encodePart(topic, 'key', given.key)
    this.value = encodePart(topic, 'value', given.value)
    const own = given.headers && withoutPrefixHeaders(topic, given.headers)
    const headers = headersOf(topic, trace === undefined ? own : withTrace(own, trace))
    this.headers = headers.length === 0 ? NO_HEADERS : this.#repeated.of(headers)
    this.partition = partitionOf(given.partition)
    this.timestamp = timestampOf(given.timestamp) ?? timestamp
    this.keySize = sizeOfPart(this.key)
    this.valueSize = sizeOfPart(this.value)
    this.sizeBytes = sizeBound(this.keySize, this.valueSize, this.headers)
    this.index = index
    return this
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
  const key = encodePart(topic, 'key', given.key)
  const value = encodePart(topic, 'value', given.value)
  const headers = headersOf(topic, given.headers)
  const [partition, timestamp] = [partitionOf(given.partition), timestampOf(given.timestamp)]
  const record = {
    key,
    value,
    headers: headers.map(({ key, value }): [string, Uint8Array | null] => [
      key,
      typeof value === 'string' ? Buffer.from(value) : value,
    ]),
    ...(partition === undefined ? {} : { partition }),
    ...(timestamp === undefined ? {} : { timestamp }),
  }
  return { record, sizeBytes: sizeBound(sizeOfPart(key), sizeOfPart(value), headers) }
}

/** For a record that waits. With `ownsBytes`, its caller may use the same arrays for the next. */
export function copyOfRecord(record: OutgoingRecord, ownsBytes: boolean): OutgoingRecord {
  const { key, keySize, value, valueSize, headers, timestamp, partition } = record
  const { sentAt, sizeBytes, delivery, index } = record
  const hasOwnHeaders = !ownsBytes || headers.length === 0 || headers instanceof Uint8Array
  return {
    key: ownsBytes ? copyOfPart(key) : key,
    keySize,
    value: ownsBytes ? copyOfPart(value) : value,
    valueSize,
    headers: hasOwnHeaders
      ? headers
      : headers.map((each) => ({ key: each.key, value: copyOfPart(each.value) })),
    timestamp,
    partition,
    sentAt,
    sizeBytes,
    delivery,
    index,
  }
}

function copyOfPart(part: RecordPart): RecordPart {
  return part === null || typeof part === 'string' ? part : new Uint8Array(part)
}

/** A key or value, encoded by its codec. */
export function encodePart(topic: AnyTopic, part: 'key' | 'value', given: unknown): RecordPart {
  const codec = part === 'key' ? topic.key : topic.value
  let encoded: unknown
  try {
    encoded = encodeToText(codec, given ?? null)
  } catch (cause) {
    throw refused(topic, part, messageOf(cause), cause)
  }
  if ((typeof encoded === 'string' && givesText(codec)) || encoded === null) return encoded
  return expectBytes(topic, part, encoded)
}
