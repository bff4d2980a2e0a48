// Proves how a transaction has ended whose marker is missing in a partition. Undefined means that there is no proof.
//
// With KIP-890 a transaction has an epoch of its own, and its end takes the next. So an id and an epoch name it.

import type { Calls } from '../admin/calls.ts'
import { fetchBatches, type LogBatch, type MarkerType } from '../admin/log-batches.ts'
import { readBytesMax } from '../admin/record-spans.ts'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { ProducerIdentity } from '../producer/outgoing-batch.ts'
import { earliestTimestamp, latestTimestamp, leaderOffsets } from '../wire/leader-offsets.ts'

/** The end of a log is searched first, and then eight times as much, up to a limit. */
const searchedOffsets = { first: 1024, growth: 8, max: 512 * 1024 }

const outcomes: Readonly<Record<string, MarkerType>> = {
  PrepareCommit: 'commit',
  CompleteCommit: 'commit',
  PrepareAbort: 'abort',
  CompleteAbort: 'abort',
}

/** What a coordinator has of a transactional id. */
export interface CoordinatorState extends ProducerIdentity {
  readonly state: string
}

/** A coordinator remembers only the last transaction, until the next InitProducerId. */
export function outcomeAtCoordinator(
  { producerId, producerEpoch }: ProducerIdentity,
  known: CoordinatorState | undefined,
  hasEpochPerTransaction: boolean,
): MarkerType | undefined {
  if (known?.producerId !== producerId) return undefined
  const outcome = outcomes[known.state]
  if (hasEpochPerTransaction) return known.producerEpoch === producerEpoch + 1 ? outcome : undefined
  // Transactions share an epoch here, up to the first abort. So the open records may be of a commit before that abort.
  return known.producerEpoch === producerEpoch && outcome === 'commit' ? outcome : undefined
}

/**
 * From the batches of a partition that each commit of the producer writes to, and no other transactional id. Only for
 * KIP-890.
 */
export function outcomeInBatches(
  { producerId, producerEpoch }: ProducerIdentity,
  batches: readonly LogBatch[],
): MarkerType | undefined {
  const isItsRecords = (it: LogBatch): boolean =>
    it.producerId === producerId &&
    it.producerEpoch === producerEpoch &&
    it.isTransactional &&
    it.marker === undefined
  let hasRecords = false
  // Whether the log is older than the transaction, which one that was created again is not.
  let isOlder = false
  // Whether compaction has removed nothing since a time before the transaction.
  let isWhole = true
  let nextOffset = 0
  for (const [at, batch] of batches.entries()) {
    isWhole &&= batch.from === nextOffset
    nextOffset = batch.to
    const { marker } = batch
    if (batch.producerId !== producerId) continue
    isOlder ||= batch.producerEpoch <= producerEpoch
    if (batch.producerEpoch < producerEpoch) isWhole = true
    else if (marker === undefined) hasRecords ||= isItsRecords(batch)
    else if (!hasRecords && batch.producerEpoch === producerEpoch) continue
    else if (marker === 'emptied') return undefined
    // The producer's next marker has decided those records, whichever transaction it was written for. More records
    // of the epoch are from before KIP-890, when transactions shared one.
    else if (hasRecords) return batches.slice(at).some(isItsRecords) ? undefined : marker
    else if (isOlder && isWhole) return 'abort'
    else
      return batch.producerEpoch === producerEpoch + 1 && marker === 'commit' ? marker : undefined
  }
  return undefined
}

/** As `outcomeInBatches`, from the newest part of that partition. */
export async function outcomeInLog(
  calls: Calls,
  place: TopicPartition,
  transaction: ProducerIdentity,
): Promise<MarkerType | undefined> {
  const offsetAt = async (timestamp: number): Promise<number> => {
    const [found] = await leaderOffsets(calls.cluster, [place], { ...calls, timestamp })
    return found?.offset ?? 0
  }
  const [start, end] = await Promise.all([offsetAt(earliestTimestamp), offsetAt(latestTimestamp)])
  const { first, growth, max } = searchedOffsets
  for (let count = first; count <= max; count *= growth) {
    const batches: LogBatch[] = []
    for (let from = Math.max(start, end - count); from < end;) {
      const fetched = await fetchBatches(calls, { ...place, from, bytesMax: readBytesMax })
      if (fetched.batches.length === 0) break
      for (const batch of fetched.batches) batches.push(batch)
      from = fetched.end
    }
    const outcome = outcomeInBatches(transaction, batches)
    if (outcome !== undefined || end - count <= start) return outcome
  }
  return undefined
}
