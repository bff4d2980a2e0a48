// For a reader that works on a fetch for long. If all its records were made at once, most would outlive a garbage
// collection, and moving them costs more than making them.

import { assert } from '@actorlog/assert'
import type { AnyTopic, Topic } from '../topic.ts'
import type { ConsumedBatch, ConsumedRecord } from './consumer.ts'
import { transferred } from './encoded-record.ts'
import type { FetchedChunk } from './fetched-chunk.ts'
import { FetchedRecord } from './fetched-record.ts'

type Bytes = Uint8Array | null
type RawRecord = ConsumedRecord<Bytes, Bytes>

const APPENDED = { timestampType: 'LogAppendTime' } as const
const LIST_RECORDS = 256

const topics = new WeakSet<AnyTopic>()
const readers = new WeakMap<object, RecordReader>()

/** The records of one fetch, made one at a time. */
export class RecordReader {
  /** The offset after the last batch. */
  readonly endOffset: number
  /** The id by which the records were fetched; undefined if the broker fetches by name. */
  readonly topicId: string | undefined
  readonly #chunk: FetchedChunk

  constructor(chunk: FetchedChunk, topicId?: string) {
    this.topicId = topicId
    this.endOffset = chunk.endOffset()
    this.#chunk = chunk
  }

  /** That of the record that was made last. */
  get offset(): number {
    return this.#chunk.offset
  }

  /** That record again; at first the one that the consumed batch has. */
  current(): FetchedRecord {
    return fetchedAt(this.#chunk)
  }

  /** Undefined after the last. Throws for one that cannot be read. */
  next(): FetchedRecord | undefined {
    const chunk = this.#chunk
    if (chunk.next()) return fetchedAt(chunk)
    if (chunk.nextOffset < this.endOffset) throw transferred(chunk, chunk.nextOffset)
    return undefined
  }

  /** Makes records again that it has made before. The offsets ascend. */
  recordsAt(offsets: readonly number[]): FetchedRecord[] {
    const chunk = this.#chunk.again(offsets[0] ?? this.endOffset)
    return offsets.map((offset) => {
      chunk.skipTo(offset)
      if (chunk.next() && chunk.offset === offset) return fetchedAt(chunk)
      throw transferred(chunk, offset)
    })
  }
}

/** The chunk's current record. */
export function fetchedAt(chunk: FetchedChunk): FetchedRecord {
  const { topic, partition, offset, leaderEpoch, rawTimestamp, recordHeaders } = chunk
  const timestamp = rawTimestamp === undefined ? chunk.timestamp : Number.NaN
  const record = new FetchedRecord(topic, partition, offset, timestamp, leaderEpoch, recordHeaders)
  record.setKey(chunk.keyBytes, chunk.keyStart, chunk.keySizeBytes)
  record.setValue(chunk.valueBytes, chunk.valueStart, chunk.valueSizeBytes)
  if (chunk.isLogAppendTime) record.rare = APPENDED
  else if (rawTimestamp !== undefined) record.rare = { rawTimestamp }
  return record
}

/** The same topic, whose consumed batches hold only their first record. `recordReaderOf` has the others. */
export function withRecordReader<T extends Topic<Bytes, Bytes>>(topic: T): T {
  topics.add(topic)
  return topic
}

export function hasRecordReader(topic: AnyTopic): boolean {
  return topics.has(topic)
}

export function noteRecordReader(consumed: object, reader: RecordReader): void {
  readers.set(consumed, reader)
}

/** For a batch that a consumer has returned. */
export function recordReaderOf(consumed: object): RecordReader {
  const reader = readers.get(consumed)
  assert(reader !== undefined, 'the topic was given to withRecordReader')
  return reader
}

/** The records of any batch that a consumer has returned; in short lists if it has a reader. */
export function* recordListsOf(
  batch: ConsumedBatch<Bytes, Bytes>,
): Generator<readonly RawRecord[]> {
  const reader = readers.get(batch)
  if (reader === undefined) return yield batch.records
  let records = [...batch.records]
  for (let next = reader.next(); next !== undefined; next = reader.next()) {
    if (records.push(next.plain()) < LIST_RECORDS) continue
    yield records
    records = []
  }
  yield records
}
