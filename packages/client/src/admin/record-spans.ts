// Finds out which offsets of a partition hold records. Transaction markers, aborted records and compaction leave
// offsets without one, and no request but Fetch tells where.

import { errorCodes } from '@actorlog/protocol'
import { fetchApi } from '@actorlog/protocol/client'
import { placeOf } from '../consumer/assigned.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import { lastVersionWithNames } from '../consumer/fetch-exchange.ts'
import { type AbortedTransaction, FetchedChunk } from '../consumer/fetched-chunk.ts'
import type { BrokerLink } from '../wire/broker-link.ts'
import type { LeaderAnswer } from '../wire/leader-calls.ts'

/** The most bytes that one read takes of a partition, unless its first batch is larger. */
export const readBytesMax: number = 1024 * 1024
const responseBytesMax = 8 * 1024 * 1024

/** The offsets from `from` to before `to`. */
export interface OffsetRun {
  readonly from: number
  to: number
}

/** A part of a partition to read. */
export interface SpanRead extends TopicPartition, OffsetRun {
  readonly bytesMax: number
}

/** What was read: it may end early, and is empty if the response had no room for it. */
export interface RecordSpan extends TopicPartition, OffsetRun {
  /** The offsets that hold records, in order. */
  readonly runs: readonly OffsetRun[]
  readonly lastStableOffset: number
  readonly sizeBytes: number
}

/** The batches that a read has returned. */
export interface FetchedSpan extends SpanRead {
  readonly bytes: Uint8Array
  /** Null for a read of uncommitted records. */
  readonly aborted: readonly AbortedTransaction[] | null
  readonly lastStableOffset: number
}

/** As `fetchSpans`, with the offsets that hold records. */
export async function readSpans(
  link: BrokerLink,
  reads: readonly SpanRead[],
  isolation: 'read_committed' | 'read_uncommitted',
): Promise<LeaderAnswer<RecordSpan>[]> {
  return (await fetchSpans(link, reads, isolation)).map(({ bytes, aborted, ...span }) => {
    const chunk = new FetchedChunk({ ...span, bytes, aborted, end: span.to })
    const runs = runsIn(chunk)
    return { ...span, to: Math.min(span.to, chunk.nextOffset), runs, sizeBytes: bytes.length }
  })
}

/** One Fetch from the partitions' leader, which does not wait. */
export async function fetchSpans(
  link: BrokerLink,
  reads: readonly SpanRead[],
  isolation: 'read_committed' | 'read_uncommitted',
): Promise<LeaderAnswer<FetchedSpan>[]> {
  const isCommitted = isolation === 'read_committed'
  const request = () => ({
    maxWaitMs: 0,
    minBytes: 0,
    maxBytes: responseBytesMax,
    isolationLevel: isCommitted ? 1 : 0,
    topics: [...Map.groupBy(reads, ({ topic }) => topic)].map(([topic, its]) => ({
      topic,
      partitions: its.map(({ partition, from, bytesMax }) => {
        return { partition, fetchOffset: from, partitionMaxBytes: bytesMax }
      }),
    })),
  })
  const response = await link.call(fetchApi, request, { maxVersion: lastVersionWithNames })
  const asked = new Map(reads.map((read) => [placeOf(read), read]))
  return response.responses.flatMap(({ topic, partitions }) =>
    partitions.flatMap((data) => {
      const { partitionIndex: partition, errorCode, lastStableOffset } = data
      const read = asked.get(placeOf({ topic, partition }))
      if (read === undefined) return []
      const { from, to, bytesMax } = read
      const bytes = (errorCode === errorCodes.NONE ? data.records : null) ?? new Uint8Array(0)
      const aborted = isCommitted ? (data.abortedTransactions ?? []) : null
      return { topic, partition, errorCode, from, to, bytesMax, bytes, aborted, lastStableOffset }
    }),
  )
}

/** The number of offsets in the runs. */
export function sizeOf(runs: readonly OffsetRun[]): number {
  return runs.reduce((sum, { from, to }) => sum + to - from, 0)
}

function runsIn(chunk: FetchedChunk): OffsetRun[] {
  const runs: OffsetRun[] = []
  chunk.forEachRange((from, rangeEnd) => {
    const [last, to] = [runs.at(-1), Math.min(rangeEnd, chunk.end)]
    if (from >= to) return
    if (last?.to === from) last.to = to
    else runs.push({ from, to })
  })
  return runs
}
