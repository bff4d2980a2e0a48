// Reads one page of a topic's records. The work is bounded by the page, never by the size of the topic.

import type { CallOptions, Client } from '@actorlog/client'
import type { RecordPage, RecordView } from '@actorlog/console'
import { partitionName } from '../../library/partitions/partition-name.ts'
import { larger, smaller } from '../../library/records/read-bounds.ts'
import { placesOf, whole } from '../../library/records/read-records.ts'
import type { RawConsumedRecord } from '../../library/records/record-line.ts'
import { type RecordPlace, recordAt } from '../../library/records/resend.ts'
import { count, plural } from '../../library/text/plural.ts'
import { type RecordQuery, sizeOf, TopicRead } from './topic-read.ts'

const RECORDS_MAX = 100
const PARTITIONS_MAX = 100
/** With a filter, over all partitions. */
const SCANNED_MAX = 20_000
const KEPT_BYTES_MAX = 16 * 1024 * 1024
const PARTITION_BYTES = 128 * 1024
const READ_MS = 3_000

type Call = CallOptions & { readonly timeout: number; readonly signal: AbortSignal }

/** `newest` reads the last records; all others read forward. */
export async function readPage(
  client: Client,
  query: RecordQuery,
  call: Call,
): Promise<RecordPage> {
  const { topic, partition: only } = query
  const all = await placesOf(client.admin, [topic], only === undefined ? undefined : [only], call)
  const read = new TopicRead(client, query, all.slice(0, PARTITIONS_MAX), call.signal)
  if (all.length > PARTITIONS_MAX)
    read.note(
      `Only the first ${PARTITIONS_MAX} of ${all.length} partitions: choose one to see it, or search all.`,
    )
  await read.lookUp(call)
  const available = read.left
  const isNewest = query.from === 'newest'
  const filled = available.filter(({ start, end }) => start < end).length
  const span = read.hasFilter ? Math.ceil(SCANNED_MAX / Math.max(1, filled)) : RECORDS_MAX
  if (isNewest) await skipToLast(client, read, span, call)
  const found = new Map(
    available.map(({ partition }) => [
      partition,
      { scanned: 0, records: [] as RawConsumedRecord[] },
    ]),
  )
  let [scanned, bytes] = [0, 0]
  const stop = new AbortController()
  const timer = setTimeout(() => stop.abort(), READ_MS)
  const endMs = performance.now() + READ_MS
  const isComplete = await read
    .run(stop.signal, PARTITION_BYTES, async (record) => {
      if (call.signal.aborted || (scanned > 0 && performance.now() > endMs)) return 'enough'
      const its = found.get(record.partition)
      scanned += 1
      read.next.set(record.partition, record.offset + 1n)
      // Counted in records, as markers and compaction leave offsets without one.
      if (its && ++its.scanned === span && !isNewest)
        read.bounds.ends.set(partitionName(record), record.offset + 1n)
      if (!(await read.matches(record))) return 'more'
      its?.records.push(whole(record))
      bytes += sizeOf(record)
      return bytes > KEPT_BYTES_MAX ? 'enough' : 'more'
    })
    .finally(() => clearTimeout(timer))
  if (!isComplete)
    read.note('The read reached its limit of time or size, so records may be missing.')
  if (read.unparsed.count > 0)
    read.note(`The filter could not parse ${plural(read.unparsed.count, 'record')}.`)
  const merged = mergedByTime(
    [...found.values()].map((it) => it.records),
    isNewest,
  )
  for (const [
    partition,
    {
      records: [left],
    },
  ] of isNewest ? [] : found)
    if (left) read.next.set(partition, left.offset)
  return {
    records: await read.viewsOf(merged),
    cursor: read.cursor,
    hasMore: available.some(({ partition, end }) => (read.next.get(partition) ?? end) < end),
    scanned,
    notes: read.notes,
  }
}

/** With all of its decoded parts, however long. */
export async function readOne(
  client: Client,
  query: Omit<RecordQuery, 'from' | 'filter'> & RecordPlace,
  call: Call,
): Promise<RecordView | undefined> {
  const read = new TopicRead(client, { ...query, from: query, filter: {} }, [], call.signal)
  return (await read.viewsOf([await recordAt(client, query, call)], Number.POSITIVE_INFINITY))[0]
}

/** Leaves the last `span` records of each partition to read. */
async function skipToLast(
  { admin }: Client,
  read: TopicRead,
  span: number,
  call: Call,
): Promise<void> {
  const longer = read.left.filter(({ start, end }) => end - start > span)
  const options = { ...call, isolation: read.isolation, onUnavailable: () => {} }
  // Without an answer, the page begins as far before the end as it is long.
  const found = await admin.listOffsets(longer, { last: span }, options).catch(() => [])
  for (const { partition, start, end } of longer) {
    const last = found.find((it) => it.partition === partition)?.offset ?? end
    const first = larger(start, smaller(last, end - BigInt(span)))
    read.next.set(partition, first)
    if (read.hasFilter && first > start)
      read.note(
        `Only the newest ${count(span)} records of each partition were searched, and no older ones.`,
      )
  }
}

/** Takes a page from the fronts or the backs of the lists, so that each partition stays in offset order. */
function mergedByTime(lists: RawConsumedRecord[][], isNewest: boolean): RawConsumedRecord[] {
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
