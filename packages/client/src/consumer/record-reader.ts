// For a reader that works on a fetch for long. If all its records were made at once, most would outlive a garbage
// collection, and moving them costs more than making them.

import { assert } from '@actorlog/assert'
import { errorCodes } from '@actorlog/protocol'
import { ActorlogError } from '../errors.ts'
import type { AnyTopic, Topic } from '../topic.ts'
import type { ConsumedBatch, ConsumedRecord, TopicPartition } from './consumer.ts'
import type { FetchedChunk } from './fetched-chunk.ts'

type Bytes = Uint8Array | null
type RawRecord = ConsumedRecord<Bytes, Bytes>
type RecordAt = (chunk: FetchedChunk) => ConsumedRecord<unknown, unknown>

const LIST_RECORDS = 256

const topics = new WeakSet<AnyTopic>()
const readers = new WeakMap<object, RecordReader>()

/** The records of one fetch, made one at a time. */
export class RecordReader {
  /** The offset after the last batch. */
  readonly endOffset: number
  readonly #chunk: FetchedChunk
  readonly #recordAt: (chunk: FetchedChunk) => RawRecord

  constructor(chunk: FetchedChunk, recordAt: RecordAt) {
    this.endOffset = chunk.endOffset()
    this.#chunk = chunk
    // `withRecordReader` takes only topics whose codecs give bytes.
    this.#recordAt = recordAt as (chunk: FetchedChunk) => RawRecord
  }

  /** That of the record that was made last. */
  get offset(): number {
    return this.#chunk.offset
  }

  /** Undefined after the last. Throws for one that cannot be read. */
  next(): RawRecord | undefined {
    const chunk = this.#chunk
    if (chunk.next()) return this.#recordAt(chunk)
    if (chunk.nextOffset < this.endOffset) throw transferred(chunk, chunk.nextOffset)
    return undefined
  }

  /** Makes records again that it has made before. The offsets ascend. */
  recordsAt(offsets: readonly number[]): RawRecord[] {
    const chunk = this.#chunk.again(offsets[0] ?? this.endOffset)
    return offsets.map((offset) => {
      chunk.skipTo(offset)
      if (chunk.next() && chunk.offset === offset) return this.#recordAt(chunk)
      throw transferred(chunk, offset)
    })
  }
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
    if (records.push(next) < LIST_RECORDS) continue
    yield records
    records = []
  }
  yield records
}

export function transferred({ topic, partition }: TopicPartition, offset: number): ActorlogError {
  const message = `${topic}-${partition} near offset ${offset}: the record's memory was transferred`
  const hint = 'records share an ArrayBuffer: transfer a copy, such as value.slice()'
  const errno = errorCodes.CORRUPT_MESSAGE
  return new ActorlogError('CORRUPT_MESSAGE', message, { errno, topic, partition, hint })
}
