// Reads the newest records before given offsets. A log can only be read forward, so this goes back in growing steps.

import type { RecordPage } from '@actorlog/console'
import type { RawConsumedRecord } from '@actorlog/operations/records'
import { larger, smaller, whole } from '@actorlog/operations/records'
import { count } from '@actorlog/user-io/text'
import {
  KEPT_BYTES_MAX,
  mergedByTime,
  oldestTimeOnPage,
  PARTITION_BYTES,
  RECORDS_MAX,
  SCANNED_MAX,
} from './page-limits.ts'
import { sizeOf, type TopicRead } from './topic-read.ts'

/** In offsets: a record and its transaction's marker. So even a slow read of large records has something to show. */
const FIRST_STEP = 2n
const STEP_GROWTH = 8n

/** What is known of the end of one partition. */
interface Tail {
  readonly partition: number
  readonly start: bigint
  readonly end: bigint
  /** `records` has every match from this offset to the end. */
  from: bigint
  records: RawConsumedRecord[]
  scanned: number
  /** Records before `from` were read and not kept, so no further step is taken. */
  isCut: boolean
}

/** The records of a page, and where the older page ends. */
export interface NewestRecords extends Pick<RecordPage, 'scanned' | 'before' | 'hasOlder'> {
  readonly records: RawConsumedRecord[]
  /** False: a limit of time or size has made the page shorter. */
  readonly isComplete: boolean
}

/** Each partition's part of the page has no gap, and reaches up to `before` or the end of the log. */
export async function newestRecords(
  read: TopicRead,
  before: Readonly<Record<string, bigint>> | undefined,
  signal: AbortSignal,
): Promise<NewestRecords> {
  const tails = read.left.map(({ partition, start, end: logEnd }): Tail => {
    const end = larger(start, smaller(logEnd, before?.[partition] ?? logEnd))
    return { partition, start, end, from: end, records: [], scanned: 0, isCut: false }
  })
  const filled = tails.filter(({ start, end }) => start < end).length
  const scannedMax = read.hasFilter ? Math.ceil(SCANNED_MAX / Math.max(1, filled)) : Infinity
  let isInTime = true
  for (let step = FIRST_STEP; isInTime; step *= STEP_GROWTH) {
    const canGrow = (it: Tail): boolean =>
      !it.isCut && it.from > it.start && it.scanned < scannedMax
    let short = tooShort(tails).filter(canGrow)
    if (short.length === 0)
      short = await withNewerBefore(read, tails, tails.filter(canGrow), signal)
    if (short.length === 0) break
    const stepOf = ({ scanned }: Tail): bigint =>
      read.hasFilter ? smaller(step, BigInt(scannedMax - scanned)) : step
    isInTime = await stepBack(read, tails, short, stepOf, signal)
  }
  const unfinished = tooShort(tails)
  const unsearched = unfinished.filter((it) => it.scanned >= scannedMax)
  if (unsearched.length > 0)
    read.note(
      `Only the newest ${count(scannedMax)} records of each partition were searched, and no older ones.`,
    )
  const records = mergedByTime(
    tails.map((it) => it.records),
    true,
  )
  // A partition of which nothing could be read is left to the read that follows new records.
  const known = tails.filter(
    (it) => before !== undefined || it.from < it.end || it.from === it.start,
  )
  for (const { partition, end } of known) read.next.set(partition, end)
  return {
    records,
    isComplete: unfinished.length === unsearched.length,
    scanned: tails.reduce((sum, it) => sum + it.scanned, 0),
    hasOlder: known.some((it) => it.records.length > 0 || it.from > it.start),
    before: Object.fromEntries(
      known.map(({ partition, records: left, from }) => {
        const newestLeft = left.at(-1)
        return [partition, String(newestLeft ? newestLeft.offset + 1n : from)]
      }),
    ),
  }
}

/** The tails that a page would use up, although their partitions go further back. */
function tooShort(tails: readonly Tail[]): Tail[] {
  const left = tails.map((it) => [...it.records])
  mergedByTime(left, true)
  return tails.filter((it, at) => it.from > it.start && left[at]?.length === 0)
}

/** Those of `some` with an unread record whose time belongs on the page, behind which earlier times follow. */
async function withNewerBefore(
  read: TopicRead,
  all: readonly Tail[],
  some: readonly Tail[],
  signal: AbortSignal,
): Promise<Tail[]> {
  const oldest = oldestTimeOnPage(all.map((it) => it.records))
  if (oldest === undefined || some.length === 0) return []
  const firsts = await read.firstOffsetsAfter(oldest, some, signal)
  return some.filter(({ partition, from }) => (firsts.get(partition) ?? from) < from)
}

/** Reads the offsets before each of the `short` tails; resolves to whether there was time for all. */
async function stepBack(
  read: TopicRead,
  all: readonly Tail[],
  short: readonly Tail[],
  stepOf: (tail: Tail) => bigint,
  signal: AbortSignal,
): Promise<boolean> {
  const steps = new Map(
    short.map((tail) => {
      const { partition, from: end } = tail
      const start = larger(tail.start, end - stepOf(tail))
      const records: RawConsumedRecord[] = []
      return [partition, { tail, partition, start, end, from: start, next: start, records }]
    }),
  )
  let bytes = all.flatMap((it) => it.records).reduce((sum, it) => sum + sizeOf(it), 0)
  const isInTime = await read.runSpans(
    [...steps.values()],
    signal,
    PARTITION_BYTES,
    async (record) => {
      const step = steps.get(record.partition)
      if (step === undefined) return 'more'
      const { tail, records } = step
      if (await read.matches(record)) {
        records.push(whole(record))
        bytes += sizeOf(record)
      }
      tail.scanned += 1
      step.next = record.offset + 1n
      // One more than a page tells whether there is an older page. One record always stays, so that paging gets on.
      const kept = (): number => records.length + tail.records.length
      while (kept() > RECORDS_MAX + 1 || (bytes > KEPT_BYTES_MAX && kept() > 1)) {
        const oldest = records.shift()
        if (oldest === undefined) break
        bytes -= sizeOf(oldest)
        step.from = oldest.offset + 1n
        tail.isCut = true
      }
      return signal.aborted ? 'enough' : 'more'
    },
  )
  for (const { tail, from, next, end, records } of steps.values()) {
    if (!isInTime && next < end) continue
    tail.records = [...records, ...tail.records]
    tail.from = from
  }
  return isInTime
}
