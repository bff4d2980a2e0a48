// The records of `<name>-repartition`, which carry an input's records to the partition of their new key, and tell every
// partition how far each source has come. Pure.
//
//   both kinds  int8 kind, string topic, int32 partition, int64 offset, float64 stream time
//   a report    int8 1 if the source waits for another processor; earlier releases neither write nor read it
//   a record    float64 event time, float64 timestamp, int32 leader epoch, string new key, bytes key, bytes value
//
// All is in the value, and the headers are the input record's. Without a key, a compacted topic refuses them.
import { assert } from '@actorlog/assert'
import { Reader, stringSize, Writer } from '@actorlog/bytes'
import { FetchedRecord, type TopicPartition } from '@actorlog/client'

/** What `keyBy` may return. */
export type RepartitionKey = string | number

/** A source has sent all of its records before `offset`. */
export interface SourceReport {
  readonly topic: string
  readonly partition: number
  readonly offset: bigint
  readonly streamTime: number
  /** It must not be taken for idle. */
  readonly isWaiting: boolean
}

/** A record of an input, with its new key. */
export interface Repartitioned {
  readonly raw: FetchedRecord
  /** From `keyText`. */
  readonly key: string
  readonly time: number
  /** That of its source, with this record. */
  readonly streamTime: number
}

/** The first three fields, which the records of a source share. */
interface Prefix extends TopicPartition {
  readonly kind: number
  readonly bytes: Uint8Array
}

const REPORT = 1
const RECORD = 2
const COMMON_BYTES = 8 + 8
const RECORD_BYTES = 8 + 8 + 4 + 4 + 4
const scratch = new Uint8Array(16 * 1024)
const KEY_LENGTH_MAX = 1000
/** Needs no escape in JSON. */
const PLAIN = /^[\w .:/@-]*$/

/** A key as JSON in ASCII, so that it is its own byte string, and a number differs from its digits as text. */
export function keyText(key: unknown): string {
  const isText = typeof key === 'string'
  if (isText ? key.length > KEY_LENGTH_MAX : !Number.isFinite(key)) {
    const given = isText ? `a string of ${key.length} characters` : describe(key)
    throw new TypeError(
      `the key of 'keyBy' is ${given}, not a finite number or a string of up to ${KEY_LENGTH_MAX} characters${typeof key === 'bigint' ? ', so return String(key)' : ''}`,
    )
  }
  if (isText && PLAIN.test(key)) return `"${key}"`
  return JSON.stringify(key).replace(/[\u0080-\uffff]/g, escaped)
}

/** Reverses `keyText`. */
export function keyIn(text: string): RepartitionKey {
  return text.startsWith('"') && !text.includes('\\') ? text.slice(1, -1) : JSON.parse(text)
}

export function encodeReport(report: SourceReport): Uint8Array {
  const prefix = prefixOf(REPORT, report)
  const bytes = new Uint8Array(prefix.bytes.length + COMMON_BYTES + 1)
  begin(bytes, prefix, Number(report.offset), report.streamTime).int8(Number(report.isWaiting))
  return bytes
}

/** Encodes records. What they share with the one before is not encoded again. */
export class RepartitionWriter {
  #last: Prefix | undefined

  /** The bytes are valid until the next call. */
  encode({ raw, key, time, streamTime }: Repartitioned): Uint8Array {
    if (this.#last?.topic !== raw.topic || this.#last.partition !== raw.partition)
      this.#last = prefixOf(RECORD, raw)
    const ownBytes = Math.max(0, raw.keySizeBytes) + Math.max(0, raw.valueSizeBytes)
    const size = this.#last.bytes.length + COMMON_BYTES + RECORD_BYTES + stringSize(key) + ownBytes
    const bytes = size <= scratch.length ? scratch.subarray(0, size) : new Uint8Array(size)
    const writer = begin(bytes, this.#last, raw.offsetNumber, streamTime)
    writer.float64(time)
    writer.float64(raw.timestampMs)
    writer.int32(raw.leaderEpoch)
    writer.string(key)
    writer.nullableBytes(raw.key)
    writer.nullableBytes(raw.value)
    return bytes
  }
}

/** Decodes both kinds. What they share with the one before is not decoded again. */
export class RepartitionReader {
  #last: Prefix | undefined

  /** Throws for bytes that no processor has written. */
  decode(carrier: FetchedRecord): SourceReport | Repartitioned {
    const { valueBytes: bytes, valueStart, headers } = carrier
    const end = valueStart + Math.max(0, carrier.valueSizeBytes)
    if (this.#last === undefined || !startsWith(bytes, valueStart, end, this.#last.bytes))
      this.#last = prefixIn(bytes.subarray(valueStart, end))
    const { kind, topic, partition } = this.#last
    const start = valueStart + this.#last.bytes.length
    const reader = new Reader(bytes, start, end)
    const offset = reader.int64()
    const streamTime = reader.float64()
    if (kind === REPORT) {
      const isWaiting = reader.remaining > 0 && reader.int8() === 1
      return { topic, partition, offset: BigInt(offset), streamTime, isWaiting }
    }
    const time = reader.float64()
    const timestamp = reader.float64()
    const raw = new FetchedRecord(topic, partition, offset, timestamp, reader.int32(), headers)
    const key = reader.string()
    raw.setKey(bytes, start + reader.position + 4, skipBytes(reader))
    raw.setValue(bytes, start + reader.position + 4, skipBytes(reader))
    return { raw, key, time, streamTime }
  }
}

/** The input's record in one that has been decoded as such before. */
export function carriedRecord(carrier: FetchedRecord): FetchedRecord {
  const carried = new RepartitionReader().decode(carrier)
  assert('raw' in carried, 'a step is made for a record, not for a report')
  return carried.raw
}

function prefixOf(kind: number, { topic, partition }: TopicPartition): Prefix {
  const writer = new Writer(new Uint8Array(1 + stringSize(topic) + 4))
  writer.int8(kind)
  writer.string(topic)
  writer.int32(partition)
  return { kind, topic, partition, bytes: writer.bytes }
}

function prefixIn(bytes: Uint8Array): Prefix {
  const reader = new Reader(bytes)
  const kind = reader.int8()
  if (kind !== REPORT && kind !== RECORD) reader.fail('it was not written by the processor')
  const [topic, partition] = [reader.string(), reader.int32()]
  return { kind, topic, partition, bytes: Uint8Array.from(bytes.subarray(0, reader.position)) }
}

function startsWith(bytes: Uint8Array, start: number, end: number, prefix: Uint8Array): boolean {
  if (end - start < prefix.length) return false
  for (let at = prefix.length - 1; at >= 0; at--) if (bytes[start + at] !== prefix[at]) return false
  return true
}

/** Returns the size of the field; -1 for null. */
function skipBytes(reader: Reader): number {
  const size = reader.int32()
  if (size < -1 || size > reader.remaining) reader.fail('a key or value is cut off')
  if (size > 0) reader.skipTo(reader.position + size)
  return size
}

function begin(bytes: Uint8Array, prefix: Prefix, offset: number, streamTime: number): Writer {
  bytes.set(prefix.bytes)
  const writer = new Writer(bytes, prefix.bytes.length)
  writer.int64(offset)
  writer.float64(streamTime)
  return writer
}

function escaped(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}

function describe(key: unknown): string {
  return key === null || key === undefined || typeof key === 'number'
    ? `${key}`
    : `of type ${typeof key}`
}
