// Searches a topic, and reports as it goes. It holds few matches, and reads no faster than they are taken.

import { setImmediate } from 'node:timers/promises'
import { type CallOptions, type Client, onAbort } from '@actorlog/client'
import type { SearchUpdate } from '@actorlog/console'
import { exactTimestamp, type RawConsumedRecord, whole } from '@actorlog/operations/records'
import { someOf } from '@actorlog/user-io/text'
import { findTopic } from './topic-id.ts'
import { type RecordQuery, sizeOf, TopicRead } from './topic-read.ts'

const MATCHES_MAX = 100
const PENDING_MAX = 4 * MATCHES_MAX
const PENDING_BYTES_MAX = 4 * 1024 * 1024
const PARTITION_BYTES = 1024 * 1024
const UPDATE_MS = 200
/** The thread also serves the other pages, so it is given back this often. */
const TURN_MS = 10
const CHECKED_BYTES = 64 * 1024
const STALL_MS = 10_000

/** Where a record stands among the matches, which are ordered by time. */
interface Rank {
  readonly timestamp: number
  readonly partition: number
  readonly offset: bigint
}

interface SearchQuery extends RecordQuery {
  /** Only records before that one match. */
  readonly olderThan?: Rank | undefined
  /** For an export: every match is sent, in the order of reading. */
  readonly all?: boolean | undefined
}

type Send = (update: SearchUpdate) => Promise<void>

/**
 * Looks up the bounds, and returns the search. From `newest` it reads the whole topic, and each update has its newest
 * matches. Otherwise it has all, and ends after a page of them.
 */
export async function prepareSearch(
  client: Client,
  query: SearchQuery,
  call: CallOptions & { readonly timeout: number; readonly signal: AbortSignal },
): Promise<(send: Send) => Promise<void>> {
  const { topicId, places } = await findTopic(client.admin, query, call)
  const read = new TopicRead(client, { ...query, topicId }, places, call.signal)
  await read.lookUp(call)
  return (send) => search(read, { ...query, topicId }, call.signal, send)
}

async function search(
  read: TopicRead,
  { from, olderThan, topicId, all }: SearchQuery,
  signal: AbortSignal,
  send: Send,
): Promise<void> {
  const hasPages = from !== 'newest' && !all
  const offsetsLeft = (): number =>
    read.left.reduce((sum, { start, end }) => sum + Number(end - start), 0)
  const offsets = offsetsLeft()
  const stop = new AbortController()
  let pending: RawConsumedRecord[] = []
  let [scanned, matched, pendingBytes, uncheckedBytes] = [0, 0, 0, 0]
  let activeAt = performance.now()
  let sending: Promise<void> | undefined
  const update = async (state: SearchUpdate['state']): Promise<void> => {
    const records = (all ? pending : newestOf(pending)).map(whole)
    pending = []
    pendingBytes = 0
    const figures = {
      state,
      scanned,
      matched,
      offsets,
      offsetsLeft: offsetsLeft(),
      cursor: read.cursor,
    }
    await send({
      ...figures,
      partitions: read.next.size,
      unparsed: read.unparsed.count,
      records: await read.viewsOf(records),
      notes: read.notes,
      topicId,
    })
  }
  const flush = (): Promise<void> => {
    sending ??= update('searching').finally(() => {
      sending = undefined
    })
    return sending
  }
  const isDue = (): boolean => pendingBytes > PENDING_BYTES_MAX || pending.length >= PENDING_MAX
  const pause = async (): Promise<'more'> => {
    while (isDue()) await flush()
    await setImmediate()
    activeAt = performance.now()
    return 'more'
  }
  const note = (
    record: RawConsumedRecord,
    isMatch: boolean,
  ): 'enough' | 'more' | Promise<'more'> => {
    const size = sizeOf(record)
    scanned += 1
    read.next.set(record.partition, record.offset + 1n)
    if (isMatch && (olderThan === undefined || byRank(rankOf(record), olderThan) < 0)) {
      matched += 1
      pendingBytes += size
      if (pending.push(record) >= PENDING_MAX && !all) {
        pending = newestOf(pending)
        pendingBytes = pending.reduce((sum, it) => sum + sizeOf(it), 0)
      }
      if (matched === MATCHES_MAX && hasPages) return 'enough'
    }
    uncheckedBytes += size + 100
    if (uncheckedBytes < CHECKED_BYTES) return 'more'
    uncheckedBytes = 0
    return performance.now() - activeAt > TURN_MS || isDue() ? pause() : 'more'
  }
  let last = { progress: 0n, at: activeAt }
  const timer = setInterval(() => {
    const progress = BigInt(scanned) + read.fetched
    if (progress !== last.progress || sending !== undefined)
      last = { progress, at: performance.now() }
    if (performance.now() - last.at > STALL_MS) stop.abort()
    flush().catch(() => stop.abort())
  }, UPDATE_MS)
  const unlisten = onAbort(signal, () => stop.abort())
  try {
    await flush()
    await read.run(stop.signal, PARTITION_BYTES, (record) => {
      const isMatch = read.matches(record)
      return isMatch instanceof Promise
        ? isMatch.then((it) => note(record, it))
        : note(record, isMatch)
    })
  } finally {
    clearInterval(timer)
    unlisten()
    await sending
  }
  const unread = read.left.filter(({ start, end }) => start < end).map(({ name }) => name)
  const isFull = matched === MATCHES_MAX && hasPages
  if (unread.length > 0 && !isFull)
    read.note(
      `The rest of ${someOf(unread)} was not searched: no record has come for ${STALL_MS / 1000} s.`,
    )
  if (unread.length > 0) await update(isFull ? 'full' : 'stopped')
  else await update(read.bounds.missing === undefined ? 'complete' : 'partial')
}

/** The newest page of them, oldest first. */
function newestOf(records: RawConsumedRecord[]): RawConsumedRecord[] {
  return records
    .map((record) => ({ record, rank: rankOf(record) }))
    .sort((a, b) => byRank(a.rank, b.rank))
    .slice(-MATCHES_MAX)
    .map(({ record }) => record)
}

function rankOf(record: RawConsumedRecord): Rank {
  const timestamp = Number(exactTimestamp(record))
  return { timestamp, partition: record.partition, offset: record.offset }
}

function byRank(a: Rank, b: Rank): number {
  return a.timestamp - b.timestamp || a.partition - b.partition || Number(a.offset - b.offset)
}
