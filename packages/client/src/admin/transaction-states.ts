// Finds out which records belong to an aborted or an open transaction. A fetch names the aborted ones only before the
// last stable offset. Behind that, a transaction has ended if its producer's next marker is in the log.

import type { PartitionPosition } from '../consumer/consumer.ts'
import type { TransactionStates } from './admin.ts'
import type { Calls } from './calls.ts'
import { type LogBatch as Batch, fetchBatches } from './log-batches.ts'
import { readBytesMax } from './record-spans.ts'
import { describeProducers } from './transaction-calls.ts'

const firstReadBytes = 64 * 1024

/** For the offsets of one fetch from `offset` on. */
export async function transactionStates(
  calls: Calls,
  { topic, partition, offset }: PartitionPosition,
): Promise<TransactionStates> {
  const fetch = async (from: number, isStable: boolean, bytesMax = firstReadBytes) => {
    const isolation = isStable ? 'read_committed' : 'read_uncommitted'
    const span = await fetchBatches(calls, { topic, partition, from, bytesMax }, isolation)
    const batches = span.batches.filter((it) => it.isTransactional)
    return { ...span, batches, hasBatches: span.end > from }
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
    for (let span = first; undecided.length > 0 && span.hasBatches;) {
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
