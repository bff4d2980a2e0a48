// How large a burst must be to hold the patterns of a trial. No record is left out or changed for them.

import { partitionOfKey } from '@actorlog/bytes'
import { type Feed, feedRecord } from '../../facts/feed.ts'

/** A burst grows up to so many records for its partitions. Keys that reach only few would never give each a batch. */
const SPREAD_MAX = 20
/** A feed with more keys repeats none within a burst. */
const KEYS_MAX = 200
/** A longer backlog would keep the application from the records of the next trial. */
const BURST_MS_MAX = 30_000

/** Whether so many records can be fed at once to an application that takes `spanMs` for one. */
export function fitsBurst(size: number, spanMs: number): boolean {
  return size <= SPREAD_MAX || size * spanMs <= BURST_MS_MAX
}

/** How many records in a row it takes to repeat a key; undefined if the feed repeats none within a burst. */
export function keyCycleOf({ keys, perKey }: Feed): number | undefined {
  return keys === undefined ? perKey : keys <= KEYS_MAX ? keys + 1 : undefined
}

/** The records after step `made`, at least `least`, that give one of the instances several batches. */
export function batchesSize(
  feed: Feed,
  made: number,
  partitions: number,
  least: number,
  instances = 1,
): number {
  const counts = new Map<number, number>()
  const hasBatches = (): boolean =>
    counts.size >= Math.min(instances + 1, partitions) &&
    counts.values().every((count) => count > 1)
  let size = 0
  while (size < least || (size < SPREAD_MAX && !hasBatches())) {
    const key = Buffer.from(feedRecord(feed, made + ++size, 0).key)
    const partition = partitionOfKey(key, Math.max(1, partitions))
    counts.set(partition, (counts.get(partition) ?? 0) + 1)
  }
  return size
}
