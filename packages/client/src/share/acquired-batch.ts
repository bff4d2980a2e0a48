// What one fetch acquired in one partition: the records to deliver, and the offsets that hold none.

import type { ShareFetchResponsePartitionData } from '@actorlog/protocol/client'
import { lookupAt, recordAt } from '../consumer/delivery.ts'
import { FetchedChunk } from '../consumer/fetched-chunk.ts'
import type { AnyTopic } from '../topic.ts'
import type { AcquiredRecord } from './share-consumer.ts'

/** A record whose key and value types are not known here. */
export type AnyAcquired = AcquiredRecord<unknown, unknown>

/** Consecutive offsets. */
export interface OffsetRange {
  readonly firstOffset: number
  readonly lastOffset: number
}

/** The contents of one partition of a response. */
export interface AcquiredBatch {
  readonly records: AnyAcquired[]
  /** Transaction markers, and records removed by compaction. */
  readonly gaps: OffsetRange[]
  /** Records that are corrupt, or that the topic's codec refuses; `error` is the first reason. */
  readonly unreadable: OffsetRange[]
  error: unknown
}

/** Reads the acquired records. The batches may hold others, which belong to other members. */
export function acquiredBatch(
  topic: AnyTopic,
  data: ShareFetchResponsePartitionData,
): AcquiredBatch {
  const batch: AcquiredBatch = { records: [], gaps: [], unreadable: [], error: undefined }
  const chunk = chunkOf(topic, data)
  let isCorrupt = false
  const next = (): number => {
    try {
      return chunk.next() ? chunk.offset : Number.POSITIVE_INFINITY
    } catch (error) {
      batch.error ??= error
      isCorrupt = true
      return Number.POSITIVE_INFINITY
    }
  }
  let offset = next()
  for (const { firstOffset, lastOffset, deliveryCount } of data.acquiredRecords) {
    let expected = firstOffset
    for (; offset <= lastOffset; offset = next()) {
      if (offset < firstOffset) continue
      if (offset > expected) batch.gaps.push({ firstOffset: expected, lastOffset: offset - 1 })
      expected = offset + 1
      try {
        batch.records.push(Object.assign(recordAt(topic, chunk), { deliveryCount }))
      } catch (error) {
        batch.error ??= error
        batch.unreadable.push({ firstOffset: offset, lastOffset: offset })
      }
    }
    const rest = isCorrupt ? batch.unreadable : batch.gaps
    if (expected <= lastOffset) rest.push({ firstOffset: expected, lastOffset })
  }
  return batch
}

/** Lets the topic's codecs look up what they need for these records. */
export async function prepareBatch(
  topic: AnyTopic,
  data: ShareFetchResponsePartitionData,
  signal: AbortSignal,
): Promise<void> {
  const chunk = chunkOf(topic, data)
  for (;;) {
    try {
      if (!chunk.next()) return
    } catch {
      // `acquiredBatch` meets the same corrupt record, and reports it.
      return
    }
    for (
      let lookup = lookupAt(topic, chunk, signal);
      lookup;
      lookup = lookupAt(topic, chunk, signal)
    )
      await lookup
  }
}

function chunkOf(topic: AnyTopic, data: ShareFetchResponsePartitionData): FetchedChunk {
  return new FetchedChunk({
    topic: topic.name,
    partition: data.partitionIndex,
    bytes: data.records,
    from: data.acquiredRecords[0]?.firstOffset ?? 0,
    end: -1,
    aborted: null,
  })
}
