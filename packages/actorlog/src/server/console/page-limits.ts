// How much a page of records holds, and which records get onto it.

import type { RawConsumedRecord } from '../../library/records/record-line.ts'

export const RECORDS_MAX = 100
/** With a filter, over all partitions. */
export const SCANNED_MAX = 20_000
export const KEPT_BYTES_MAX: number = 16 * 1024 * 1024
export const PARTITION_BYTES: number = 128 * 1024

/** Takes a page from the fronts or the backs of the lists, so that each partition stays in offset order. */
export function mergedByTime(lists: RawConsumedRecord[][], isNewest: boolean): RawConsumedRecord[] {
  const rankOf = (list: RawConsumedRecord[]): number =>
    (list.at(isNewest ? -1 : 0)?.timestamp.getTime() || 0) * (isNewest ? -1 : 1)
  const page: RawConsumedRecord[] = []
  while (page.length < RECORDS_MAX) {
    const [best] = lists.filter(({ length }) => length > 0).sort((a, b) => rankOf(a) - rankOf(b))
    const record = isNewest ? best?.pop() : best?.shift()
    if (record === undefined) break
    page.push(record)
  }
  return isNewest ? page.reverse() : page
}
