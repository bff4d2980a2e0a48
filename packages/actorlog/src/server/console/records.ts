// Reads one page of a topic's records. The work is bounded by the page, never by the size of the topic.

import type { CallOptions, Client } from '@actorlog/client'
import type { DecodedView, RecordPage, RecordView } from '@actorlog/console'
import type { RegistryConnection } from '@actorlog/schema-registry/client'
import {
  type Decoded,
  type DecodedParts,
  decodedJson,
  type PlainParts,
  RecordDecoder,
} from '@actorlog/schema-registry/record-decoder'
import { Unavailable } from '../../library/operations/unavailable.ts'
import { noPartition } from '../../library/partitions/no-partition.ts'
import { partitionName } from '../../library/partitions/partition-name.ts'
import { toJson } from '../../library/records/bytes-text.ts'
import { larger, smaller } from '../../library/records/read-bounds.ts'
import { type Range, readRanges } from '../../library/records/read-ranges.ts'
import {
  type FilterOptions,
  filteredParts,
  recordFilter,
} from '../../library/records/record-filter.ts'
import type { RawConsumedRecord } from '../../library/records/record-line.ts'
import { plural } from '../../library/text/plural.ts'
import { availableOffsets, type LedPartition, partitionsOf } from './offsets.ts'

const RECORDS_MAX = 100
const PARTITIONS_MAX = 100
/** With a filter, over all partitions. */
const SCANNED_MAX = 20_000
const KEPT_BYTES_MAX = 16 * 1024 * 1024
/** For decoding what a filter searches, and again for the page. */
const DECODING_MS = 3_000
/** A little more than the page shows. */
const DECODED_CHARACTERS_MAX = 64_000

/** Which records to read. */
export interface RecordQuery {
  readonly topic: string
  readonly registry?: RegistryConnection | undefined
  readonly plain?: PlainParts
  readonly partition?: number | undefined
  /** `newest` reads the last records; all others read forward. */
  readonly from: 'newest' | 'oldest' | { offset: bigint } | { timestamp: number }
  /** From the page before: nothing earlier is read. */
  readonly cursor?: Readonly<Record<string, bigint>> | undefined
  /** Globs only: an expression would be code from a request. */
  readonly filter: Omit<FilterOptions, 'where'>
}

export async function readRecords(
  client: Client,
  query: RecordQuery,
  call: CallOptions,
  signal: AbortSignal,
): Promise<RecordPage> {
  const { filterKey, filterValue, filterHeader } = query.filter
  const unparsed = new Set<RawConsumedRecord>()
  const filter = recordFilter(
    {
      ...(filterKey === undefined ? {} : { filterKey }),
      ...(filterValue === undefined ? {} : { filterValue }),
      ...(filterHeader === undefined ? {} : { filterHeader }),
    },
    () => {},
    (record) => void unparsed.add(record),
  )
  const isNewest = query.from === 'newest'
  const unavailable = new Unavailable()
  const partial = { ...call, onUnavailable: unavailable.add }
  const { available, notes } = await availableRanges(client, query, partial)
  if (unavailable.text !== undefined) notes.push(`Records are missing from ${unavailable.text}.`)
  const filled = available.filter(({ start, end }) => start < end).length
  const span = BigInt(filter ? Math.ceil(SCANNED_MAX / Math.max(1, filled)) : RECORDS_MAX)
  // Markers and compaction leave offsets without a record, so a page may begin further back than its size.
  const longer = available.filter(({ start, end }) => isNewest && end - start > span)
  const lastStarts = await availableOffsets(
    client.admin,
    longer,
    { last: Number(span) },
    partial,
  ).catch(
    // The page then begins as far before the end as it is long.
    () => new Map<string, bigint>(),
  )
  const ranges = available.map(({ partition, start, end }) => {
    if (end - start <= span) return { partition, start, end }
    if (!isNewest) return { partition, start, end: start + span }
    const last = lastStarts.get(partitionName({ topic: query.topic, partition })) ?? end
    return { partition, start: larger(start, smaller(last, end - span)), end }
  })
  const found = new Map(
    ranges.map(({ partition }): [number, RawConsumedRecord[]] => [partition, []]),
  )
  const next = new Map(ranges.map(({ partition, start }) => [partition, start]))
  let [scanned, bytes] = [0, 0]
  const decoder = new RecordDecoder({
    registry: async () => query.registry,
    plain: query.plain,
    timeoutMs: DECODING_MS,
    signal,
    failed: (why) => void notes.push(`Records are not decoded: ${why}`),
  })
  const parts = filteredParts(query.filter)
  let endMs = performance.now() + DECODING_MS
  const isComplete = await readRanges(client, query.topic, ranges, signal, async (record) => {
    if (parts.length > 0 && scanned > 0 && performance.now() > endMs) return 'enough'
    scanned += 1
    next.set(record.partition, record.offset + 1n)
    if (filter?.(record, await decoder.decode(record, parts)) === false) return 'more'
    found.get(record.partition)?.push(record)
    bytes += (record.key?.length ?? 0) + (record.value?.length ?? 0)
    return bytes > KEPT_BYTES_MAX ? 'enough' : 'more'
  })
  if (isComplete) for (const { partition, end } of ranges) next.set(partition, end)
  else notes.push('The read reached its limit of time or size, so records may be missing.')
  const merged = mergedByTime([...found.values()], isNewest)
  if (!isNewest) {
    for (const [partition, [left]] of found) if (left) next.set(partition, left.offset)
  }
  const cursor = [...Object.entries(query.cursor ?? {}), ...next]
  if (unparsed.size > 0)
    notes.push(`The filter could not parse ${plural(unparsed.size, 'record')}.`)
  endMs = performance.now() + DECODING_MS
  const records: RecordView[] = []
  for (const record of merged) {
    const isLate = performance.now() > endMs
    const late = 'Decoding reached its limit of time, so some records are shown as bytes.'
    if (isLate && !notes.includes(late)) notes.push(late)
    records.push(viewOf(record, isLate ? {} : await decoder.decode(record)))
  }
  return {
    records,
    cursor: Object.fromEntries(cursor.map(([partition, offset]) => [partition, String(offset)])),
    hasMore: available.some(({ partition, end }) => (next.get(partition) ?? end) < end),
    scanned,
    notes,
  }
}

/** All that the query could read, in the partitions whose leaders respond. */
async function availableRanges(
  { admin }: Client,
  { topic, partition: only, from, cursor }: RecordQuery,
  call: Parameters<typeof availableOffsets>[3],
): Promise<{ available: (Range & LedPartition)[]; notes: string[] }> {
  const all = (await admin.describeTopics([topic], { ...call, offsets: false })).flatMap(
    partitionsOf,
  )
  if (only !== undefined && only >= all.length) throw noPartition(topic, only, all.length)
  const chosen = only === undefined ? all.slice(0, PARTITIONS_MAX) : all.slice(only, only + 1)
  const at = typeof from === 'object' && 'timestamp' in from ? new Date(from.timestamp) : 'earliest'
  const [starts, ends] = await Promise.all([
    availableOffsets(admin, chosen, at, call),
    availableOffsets(admin, chosen, 'latest', call),
  ])
  const available = chosen.flatMap((each) => {
    const name = partitionName(each)
    const end = ends.get(name)
    if (end === undefined || !starts.has(name)) return []
    const first = starts.get(name) ?? end
    const asked = typeof from === 'object' && 'offset' in from ? from.offset : first
    const wanted = cursor?.[each.partition] ?? asked
    return [{ ...each, start: larger(wanted, first), end }]
  })
  const notes: string[] = []
  if (only === undefined && all.length > chosen.length)
    notes.push(`Only the first ${chosen.length} of ${all.length} partitions: choose one to see it.`)
  return { available, notes }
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

function decodedView(decoded: Decoded): DecodedView {
  if ('error' in decoded) return decoded
  return {
    schemaId: decoded.id,
    message: decoded.message,
    json: decodedJson(decoded).slice(0, DECODED_CHARACTERS_MAX),
  }
}

function viewOf(record: RawConsumedRecord, { key, value }: DecodedParts): RecordView {
  const { topic, partition, offset } = record
  return {
    ...{ topic, partition, offset },
    timestamp: record.rawTimestamp ?? record.timestamp.getTime(),
    key: toJson(record.key),
    value: toJson(record.value),
    ...(key && { decodedKey: decodedView(key) }),
    ...(value && { decodedValue: decodedView(value) }),
    headers: [...record.headers].map(([key, value]) => ({ key, value: toJson(value) })),
  }
}
