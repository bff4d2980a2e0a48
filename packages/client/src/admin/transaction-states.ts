// Finds out which records belong to an aborted or an open transaction. A fetch names the aborted ones only before the
// last stable offset. Behind that, a transaction has ended if its producer's next marker is in the log.

import { RecordBatch, stepBatch } from '@actorlog/records'
import type { PartitionPosition } from '../consumer/consumer.ts'
import { isAbortMarker } from '../consumer/fetched-chunk.ts'
import { askLeaders } from '../wire/leader-calls.ts'
import type { TransactionStates } from './admin.ts'
import type { Calls } from './calls.ts'
import { type FetchedSpan, fetchSpans, readBytesMax } from './record-spans.ts'
import { describeProducers } from './transaction-calls.ts'

const firstReadBytes = 64 * 1024

/** A batch of a transaction, or the marker that ends one. */
interface Batch {
  readonly producerId: number
  readonly from: number
  readonly to: number
  readonly marker: 'abort' | 'commit' | undefined
}

/** For the offsets of one fetch from `offset` on. */
export async function transactionStates(
  calls: Calls,
  { topic, partition, offset }: PartitionPosition,
): Promise<TransactionStates> {
  const fetch = async (from: number, isStable: boolean, bytesMax = firstReadBytes) => {
    const read = { topic, partition, from, to: Number.MAX_SAFE_INTEGER, bytesMax }
    const [span] = await askLeaders(calls.cluster, [read], calls, (link, asked) =>
      fetchSpans(link, asked, isStable ? 'read_committed' : 'read_uncommitted'),
    )
    return { ...span, ...batchesIn(span, from) }
  }
  await calls.find([{ topic, partition }])
  const stable = await fetch(Number(offset), true)
  const isStable = offset < (stable.lastStableOffset ?? 0)
  const first = isStable ? stable : await fetch(Number(offset), false)
  const runs: TransactionStates['runs'][number][] = []
  const mark = ({ from, to }: Batch, state: 'aborted' | 'open'): void => {
    runs.push({ from: BigInt(from), to: BigInt(to), state })
  }
  let undecided = first.batches.filter(({ marker }) => marker === undefined)
  if (isStable) {
    let aborted = stable.aborted ?? []
    for (const batch of first.batches) {
      const isIts = (it: (typeof aborted)[number]): boolean =>
        it.producerId === batch.producerId && it.firstOffset < batch.to
      if (batch.marker !== undefined) aborted = aborted.filter((it) => !isIts(it))
      else if (aborted.some(isIts)) mark(batch, 'aborted')
    }
  } else if (undecided.length > 0) {
    // Without this, an open transaction would be read to the end of the log in search of its marker.
    const producers = await describeProducers(calls, [{ topic, partition }]).catch(() => [])
    const starts = new Map(
      producers.map((it) => [Number(it.producerId), it.transactionStartOffset]),
    )
    const isOpen = (it: Batch): boolean => (starts.get(it.producerId) ?? it.to) < it.to
    const open = undecided.filter(isOpen)
    undecided = undecided.filter((it) => !isOpen(it))
    for (let span = first; undecided.length > 0 && span.hasBatches; ) {
      for (const { marker, producerId, from } of span.batches) {
        if (marker === undefined) continue
        const hasEnded = (it: Batch): boolean => it.producerId === producerId && it.from < from
        if (marker === 'abort') for (const it of undecided.filter(hasEnded)) mark(it, 'aborted')
        undecided = undecided.filter((it) => !hasEnded(it))
      }
      if (undecided.length > 0) span = await fetch(span.end, false, readBytesMax)
    }
    for (const batch of [...open, ...undecided]) mark(batch, 'open')
  }
  return { from: offset, to: BigInt(first.end), runs }
}

/** Those of transactions; `end` is the offset after all. */
function batchesIn(
  span: FetchedSpan | undefined,
  start: number,
): { batches: Batch[]; end: number; hasBatches: boolean } {
  const bytes = span?.bytes ?? new Uint8Array(0)
  const batches: Batch[] = []
  for (let at = 0, to = start; ; ) {
    const size = stepBatch(bytes, at, bytes.length, RecordBatch.hasSafeIds)
    if (typeof size !== 'number') return { batches, end: to, hasBatches: to > start }
    to = Math.max(to, RecordBatch.nextOffset(bytes, at))
    if (RecordBatch.isTransactional(bytes, at)) {
      const isMarker = RecordBatch.isControl(bytes, at)
      batches.push({
        producerId: RecordBatch.producerId(bytes, at),
        from: RecordBatch.baseOffset(bytes, at),
        to,
        marker: isMarker ? (isAbortMarker(bytes, at) ? 'abort' : 'commit') : undefined,
      })
    }
    at += size
  }
}
