// Reads one page of a topic's records. The work is bounded by the page, never by the size of the topic.

import { type CallOptions, type Client, onAbort } from '@actorlog/client'
import type { RecordPage, RecordView } from '@actorlog/console'
import { partitionName } from '@actorlog/operations'
import type { RawConsumedRecord } from '@actorlog/operations/records'
import { type RecordPlace, recordAt, whole } from '@actorlog/operations/records'
import { plural } from '@actorlog/user-io/text'
import { newestRecords } from './newest-records.ts'
import {
  KEPT_BYTES_MAX,
  mergedByTime,
  PARTITION_BYTES,
  RECORDS_MAX,
  SCANNED_MAX,
} from './page-limits.ts'
import { findTopic } from './topic-id.ts'
import { type RecordQuery, sizeOf, TopicRead } from './topic-read.ts'

const PARTITIONS_MAX = 100
const READ_MS = 3_000

type Call = CallOptions & { readonly timeout: number; readonly signal: AbortSignal }

/** `newest` reads the last records, or the last before the offsets of `before`; all others read forward. */
export async function readPage(
  client: Client,
  query: RecordQuery & { readonly before?: Readonly<Record<string, bigint>> | undefined },
  call: Call,
): Promise<RecordPage> {
  const { topicId, places: all } = await findTopic(client.admin, query, call)
  const places = all.slice(0, PARTITIONS_MAX)
  const read = new TopicRead(client, { ...query, topicId }, places, call.signal)
  if (all.length > PARTITIONS_MAX)
    read.note(
      `Only the first ${PARTITIONS_MAX} of ${all.length} partitions: choose one to see it, or search all.`,
    )
  await read.lookUp(call)
  const available = read.left
  const stop = new AbortController()
  const timer = setTimeout(() => stop.abort(), READ_MS)
  const unlisten = onAbort(call.signal, () => stop.abort())
  const { records, isComplete, ...figures } = await (query.from === 'newest'
    ? newestRecords(read, query.before, stop.signal)
    : nextRecords(read, stop.signal)
  ).finally(() => {
    clearTimeout(timer)
    unlisten()
  })
  if (!isComplete)
    read.note('The read reached its limit of time or size, so records may be missing.')
  if (read.unparsed.count > 0)
    read.note(`The filter could not parse ${plural(read.unparsed.count, 'record')}.`)
  return {
    records: await read.viewsOf(records),
    cursor: read.cursor,
    hasMore: available.some(({ partition, end }) => (read.next.get(partition) ?? end) < end),
    ...figures,
    notes: read.notes,
    topicId,
  }
}

/** Reads forward, and leaves `read` at the first records that are not on the page. */
async function nextRecords(
  read: TopicRead,
  signal: AbortSignal,
): Promise<{ records: RawConsumedRecord[]; scanned: number; isComplete: boolean }> {
  const available = read.left
  const filled = available.filter(({ start, end }) => start < end).length
  const span = read.hasFilter ? Math.ceil(SCANNED_MAX / Math.max(1, filled)) : RECORDS_MAX
  const found = new Map(
    available.map(({ partition }) => [
      partition,
      { scanned: 0, records: [] as RawConsumedRecord[] },
    ]),
  )
  let [scanned, bytes] = [0, 0]
  const endMs = performance.now() + READ_MS
  const isComplete = await read.run(signal, PARTITION_BYTES, async (record) => {
    if (scanned > 0 && performance.now() > endMs) return 'enough'
    const its = found.get(record.partition)
    scanned += 1
    read.next.set(record.partition, record.offset + 1n)
    // Counted in records, as markers and compaction leave offsets without one.
    if (its && ++its.scanned === span)
      read.bounds.ends.set(partitionName(record), record.offset + 1n)
    if (!(await read.matches(record))) return 'more'
    its?.records.push(whole(record))
    bytes += sizeOf(record)
    return bytes > KEPT_BYTES_MAX ? 'enough' : 'more'
  })
  const lists = [...found.values()].map((it) => it.records)
  const records = mergedByTime(lists, false)
  for (const [left] of lists) if (left) read.next.set(left.partition, left.offset)
  return { records, scanned, isComplete }
}

/** With all of its decoded parts, however long. */
export async function readOne(
  client: Client,
  query: Omit<RecordQuery, 'from' | 'filter'> & RecordPlace,
  call: Call,
): Promise<RecordView | undefined> {
  const { topicId } = await findTopic(client.admin, { ...query, partition: undefined }, call)
  const read = new TopicRead(
    client,
    { ...query, topicId, from: query, filter: {}, keepsJsonText: true },
    [],
    call.signal,
  )
  return (await read.viewsOf([await recordAt(client, query, call)], Number.POSITIVE_INFINITY))[0]
}
