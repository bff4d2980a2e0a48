// Reads which producer has written each batch of a partition, and the markers that end transactions.

import { RecordBatch, readEndTransactionMarker, stepBatch } from '@actorlog/records'
import type { TopicPartition } from '../consumer/consumer.ts'
import { askLeaders } from '../wire/leader-calls.ts'
import type { Calls } from './calls.ts'
import { type FetchedSpan, fetchSpans } from './record-spans.ts'

/** How a transaction ends. */
export type MarkerType = 'abort' | 'commit'

/** A batch with the offsets from `from` to before `to`. */
export interface LogBatch {
  readonly producerId: number
  readonly producerEpoch: number
  readonly from: number
  readonly to: number
  readonly isTransactional: boolean
  /** 'emptied': compaction has kept only the header of the marker. */
  readonly marker: MarkerType | 'emptied' | undefined
}

/** What one Fetch has returned. `end` is the offset after all its batches. */
export interface FetchedBatches extends Partial<FetchedSpan> {
  readonly batches: readonly LogBatch[]
  readonly end: number
}

/** One Fetch, which returns its first batch whatever `bytesMax` is. */
export async function fetchBatches(
  { cluster, deadline }: Calls,
  place: TopicPartition & { readonly from: number; readonly bytesMax: number },
  isolation: 'read_committed' | 'read_uncommitted' = 'read_uncommitted',
): Promise<FetchedBatches> {
  const read = { ...place, to: Number.MAX_SAFE_INTEGER }
  const [span] = await askLeaders(cluster, [read], { deadline }, (link, asked) =>
    fetchSpans(link, asked, isolation),
  )
  const bytes = span?.bytes ?? new Uint8Array(0)
  const batches: LogBatch[] = []
  for (let at = 0, end = place.from; ;) {
    const size = stepBatch(bytes, at, bytes.length, RecordBatch.hasSafeIds)
    if (typeof size !== 'number') return { ...span, batches, end }
    end = Math.max(end, RecordBatch.nextOffset(bytes, at))
    batches.push({
      producerId: RecordBatch.producerId(bytes, at),
      producerEpoch: RecordBatch.producerEpoch(bytes, at),
      from: RecordBatch.baseOffset(bytes, at),
      to: end,
      isTransactional: RecordBatch.isTransactional(bytes, at),
      marker: markerAt(bytes, at),
    })
    at += size
  }
}

function markerAt(bytes: Uint8Array, at: number): LogBatch['marker'] {
  if (!RecordBatch.isControl(bytes, at)) return undefined
  return readEndTransactionMarker(bytes, at)?.type ?? 'emptied'
}
