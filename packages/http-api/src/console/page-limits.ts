// How much a page of records holds, and which records get onto it.

import type { RawConsumedRecord } from '@actorlog/operations/records'

export const RECORDS_MAX = 100
/** With a filter, over all partitions. */
export const SCANNED_MAX = 20_000
export const KEPT_BYTES_MAX: number = 16 * 1024 * 1024
export const PARTITION_BYTES: number = 128 * 1024

/** Takes a page from the fronts or the backs of the lists, so that each partition stays in offset order. */
export function mergedByTime(lists: RawConsumedRecord[][], isNewest: boolean): RawConsumedRecord[] {
  const times = new Map(lists.map((list) => [list, isNewest ? writtenTimesOf(list) : []]))
  const rankOf = (list: RawConsumedRecord[]): number =>
    isNewest ? -(times.get(list)?.[list.length - 1] ?? 0) : timeOf(list[0])
  const page: RawConsumedRecord[] = []
  while (page.length < RECORDS_MAX) {
    const [best] = lists.filter(({ length }) => length > 0).sort((a, b) => rankOf(a) - rankOf(b))
    const record = isNewest ? best?.pop() : best?.shift()
    if (record === undefined) break
    page.push(record)
  }
  return isNewest ? page.reverse() : page
}

/**
 * For ordering a partition's records among those of others. A record was written after those before it, whatever its
 * timestamp says. A timestamp in the future says nothing about the records behind it.
 */
function writtenTimesOf(records: readonly RawConsumedRecord[]): number[] {
  const now = Date.now()
  let latest = 0
  return records.map(timeOf).map((time) => {
    if (time <= now) latest = Math.max(latest, time)
    return Math.max(latest, time)
  })
}

/** No record on the page that `mergedByTime` takes from the backs is older. Undefined if that page is not full. */
export function oldestTimeOnPage(lists: readonly RawConsumedRecord[][]): number | undefined {
  return lists
    .flatMap(writtenTimesOf)
    .sort((a, b) => b - a)
    .at(RECORDS_MAX - 1)
}

function timeOf(record: RawConsumedRecord | undefined): number {
  return record?.timestamp.getTime() || 0
}
