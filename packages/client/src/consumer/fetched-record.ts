// What a `RecordReader` gives: a record of bytes that makes its bigint, Date and views only for who asks for them.

import type { RecordHeaders } from '../record-headers.ts'
import type { AnyTopic } from '../topic.ts'
import type { ConsumedRecord } from './consumer.ts'
import {
  copiedHeaders,
  decodeKey,
  decodeValue,
  type EncodedRecord,
  transferred,
} from './encoded-record.ts'

type RawRecord = ConsumedRecord<Uint8Array | null, Uint8Array | null>
/** The fields that few records have. */
type RareFields = Pick<RawRecord, 'timestampType' | 'rawTimestamp'>

const NO_BYTES = new Uint8Array(0)

/**
 * The literal of a record spreads this first, so that V8 copies it and does not pretenure the records. See "Object
 * literals on a record's path" in the architecture.
 */
const RECORD_TEMPLATE = {
  topic: null,
  partition: null,
  offset: null,
  timestamp: null,
  key: null,
  value: null,
  headers: null,
  leaderEpoch: null,
}

/** Spreading it copies no getter: use `plain`. Its maker sets the ranges of a key and value that are not null. */
export class FetchedRecord implements EncodedRecord {
  readonly topic: string
  readonly partition: number
  readonly offsetNumber: number
  /** NaN if no Date can hold it. */
  readonly timestampMs: number
  readonly leaderEpoch: number
  readonly headers: RecordHeaders
  keyBytes: Uint8Array = NO_BYTES
  keyStart = 0
  keySizeBytes = -1
  valueBytes: Uint8Array = NO_BYTES
  valueStart = 0
  valueSizeBytes = -1
  rare: RareFields | undefined = undefined

  /** Reverses `plain`. */
  static of(plain: Omit<RawRecord, 'headers'>, headers: RecordHeaders): FetchedRecord {
    const { topic, partition, offset, timestamp, leaderEpoch, key, value } = plain
    const { timestampType, rawTimestamp } = plain
    const record = new FetchedRecord(
      topic,
      partition,
      Number(offset),
      timestamp.getTime(),
      leaderEpoch,
      headers,
    )
    if (key !== null) record.setKey(key, 0, key.length)
    if (value !== null) record.setValue(value, 0, value.length)
    if (timestampType !== undefined) record.rare = { timestampType }
    else if (rawTimestamp !== undefined) record.rare = { rawTimestamp }
    return record
  }

  constructor(
    topic: string,
    partition: number,
    offset: number,
    timestampMs: number,
    leaderEpoch: number,
    headers: RecordHeaders,
  ) {
    this.topic = topic
    this.partition = partition
    this.offsetNumber = offset
    this.timestampMs = timestampMs
    this.leaderEpoch = leaderEpoch
    this.headers = headers
  }

  get offset(): bigint {
    return BigInt(this.offsetNumber)
  }

  get timestamp(): Date {
    return new Date(this.timestampMs)
  }

  get key(): Uint8Array | null {
    return this.#view(this.keyBytes, this.keyStart, this.keySizeBytes)
  }

  get value(): Uint8Array | null {
    return this.#view(this.valueBytes, this.valueStart, this.valueSizeBytes)
  }

  setKey(bytes: Uint8Array, start: number, sizeBytes: number): void {
    this.keyBytes = bytes
    this.keyStart = start
    this.keySizeBytes = sizeBytes
  }

  setValue(bytes: Uint8Array, start: number, sizeBytes: number): void {
    this.valueBytes = bytes
    this.valueStart = start
    this.valueSizeBytes = sizeBytes
  }

  /** As a consumer of bytes gets it. */
  plain(): RawRecord {
    return this.#with(this.key, this.value, this.headers)
  }

  /** As a consumer of that topic gets it, but with no bytes of this one. Throws what its codecs throw. */
  decoded({ key, value }: Pick<AnyTopic, 'key' | 'value'>): ConsumedRecord<unknown, unknown> {
    return this.#with(
      decodeKey(key, this),
      decodeValue(value, this, true),
      copiedHeaders(this.headers),
    )
  }

  #with<K, V>(key: K, value: V, headers: RecordHeaders): ConsumedRecord<K, V> {
    const { topic, partition, offset, timestamp, leaderEpoch, rare } = this
    const record = {
      ...RECORD_TEMPLATE,
      topic,
      partition,
      offset,
      timestamp,
      key,
      value,
      headers,
      leaderEpoch,
    }
    return rare === undefined ? record : Object.assign(record, rare)
  }

  #view(bytes: Uint8Array, start: number, size: number): Uint8Array | null {
    if (size < 0) return null
    if (start + size > bytes.length) throw transferred(this, this.offsetNumber)
    return size === bytes.length ? bytes : bytes.subarray(start, start + size)
  }
}
