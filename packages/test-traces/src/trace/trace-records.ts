// Reads the keys and values for `exec --trace-records`, from a cluster that is about to end.
import type { Cluster as Brokers, HistoryEventOf } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import { EXEC_CLIENT_ID, groupBy, sum } from '@actorlog/cluster-history/facts'
import type { Bytes, DecodedView, RecordView, TraceRecord } from '@actorlog/console'
import { findTopic, PARTITION_BYTES, sizeOf, TopicRead } from '@actorlog/http-api/console'
import { type OwnClient, ownConnection } from '@actorlog/listeners/clients'
import type { RawConsumedRecord } from '@actorlog/operations/records'
import { whole } from '@actorlog/operations/records'
import type { RegistryConnection } from '@actorlog/schema-registry/client'
import { someOf } from '@actorlog/user-io/text'
import { type KeptRecords, RECORDS_MAX } from './kept-records.ts'

/** Of a key or a value. A multiple of four, so that it cuts base64 between bytes. */
const CHARACTERS_MAX = 1_000
const READ_MS = 15_000
const TOPICS_AT_ONCE = 8
/** Whole records are held until they have this size, and are then decoded and cut together. */
const HELD_BYTES_MAX = 2 * 1024 * 1024

type Written = HistoryEventOf<'written'>

/** A cluster, and how to get into it. */
export interface RecordSource {
  readonly brokers: Brokers
  /** Left out: the cluster has only its plain listener. */
  readonly ownClient: OwnClient | undefined
  readonly registry?: RegistryConnection | undefined
  /** Ends the read early. */
  readonly signal?: AbortSignal | undefined
}

interface Reading {
  readonly client: Client
  readonly registry: RegistryConnection | undefined
  readonly signal: AbortSignal
  /** How many offsets of each run of writes are read, half of them from each end. */
  readonly share: number
  readonly records: TraceRecord[]
  readonly notes: Set<string>
}

/** Never throws: the notes say what was not read. */
export async function readTraceRecords(source: RecordSource): Promise<KeptRecords> {
  const { brokers, ownClient = { listener: 'PLAINTEXT' }, registry } = source
  const { events } = await brokers.history.events('run')
  const deleted = new Set(events.flatMap((it) => (it.kind === 'topic-deleted' ? it.topicId : [])))
  const all = events.filter((it) => it.kind === 'written')
  const writes = all.filter(({ topicId }) => !deleted.has(topicId))
  const gone = new Set(all.flatMap(({ topic, topicId }) => (deleted.has(topicId) ? topic : [])))
  const records: TraceRecord[] = []
  const notes = new Set<string>()
  if (gone.size > 0) notes.add(`the records of deleted topics are missing: ${someOf([...gone])}`)
  if (writes.length === 0) return { records, notes: [...notes] }
  const timeout = AbortSignal.timeout(READ_MS)
  const signal = AbortSignal.any([timeout, source.signal ?? []].flat())
  const queue = [...groupBy(writes, (it) => [it.topicId]).values()]
  const noteFailure = (error: unknown): void => {
    const why = timeout.aborted
      ? `the read took more than ${READ_MS / 1_000} s, as it does while a fault lasts`
      : error
    notes.add(`some records were not read: ${why}`)
  }
  try {
    const [servers, options] = ownConnection(ownClient, brokers.listeners)
    await using client = await Client.connect(servers, {
      ...options,
      clientId: EXEC_CLIENT_ID,
      signal,
    })
    const reading = { client, registry, signal, share: shareOf(writes), records, notes }
    const work = async (): Promise<void> => {
      for (let next = queue.pop(); next !== undefined; next = queue.pop())
        await readTopic(reading, next).catch(noteFailure)
    }
    await Promise.all(Array.from({ length: TOPICS_AT_ONCE }, work))
  } catch (error) {
    noteFailure(error)
  }
  return { records, notes: [...notes] }
}

/** Every run gets the same share, so that one test with many records leaves room for the other tests. */
function shareOf(writes: readonly Written[]): number {
  const totalWith = (share: number): number =>
    sum(writes, (it) => Math.min(share, it.lastOffset - it.firstOffset + 1))
  let share = RECORDS_MAX
  while (share > 1 && totalWith(share) > RECORDS_MAX) share = Math.floor(share / 2)
  return share
}

async function readTopic(
  { client, registry, signal, share, records, notes }: Reading,
  writes: readonly [Written, ...Written[]],
): Promise<void> {
  const [{ topic, topicId }] = writes
  const call = { signal, timeout: READ_MS }
  const wanted = new Map<number, Set<number>>()
  for (const { partition, firstOffset, lastOffset } of writes) {
    const offsets = wanted.get(partition) ?? new Set()
    wanted.set(partition, offsets)
    for (let n = 0; n < Math.min(share, lastOffset - firstOffset + 1); n++)
      offsets.add(n % 2 === 0 ? firstOffset + n / 2 : lastOffset - (n - 1) / 2)
  }
  const { places } = await findTopic(client.admin, { topic, topicId }, call)
  const query = { topic, topicId, registry, from: 'oldest', filter: {} } as const
  const written = places.filter(({ partition }) => wanted.has(partition))
  const read = new TopicRead(client, query, written, signal)
  await read.lookUp(call)
  const spans = read.left.map(({ partition, start, end }) => {
    const offsets = [...(wanted.get(partition) ?? [])]
    return {
      partition,
      start: BigInt(Math.max(Number(start), Math.min(...offsets))),
      end: BigInt(Math.min(Number(end), Math.max(...offsets) + 1)),
    }
  })
  const held: RawConsumedRecord[] = []
  let heldBytes = 0
  const keepHeld = async (): Promise<'more'> => {
    heldBytes = 0
    for (const view of await read.viewsOf(held.splice(0))) records.push(traceRecord(view))
    return 'more'
  }
  const isComplete = await read.runSpans(spans, signal, PARTITION_BYTES, (record) => {
    if (!wanted.get(record.partition)?.has(Number(record.offset))) return 'more'
    held.push(whole(record))
    heldBytes += sizeOf(record)
    return heldBytes > HELD_BYTES_MAX ? keepHeld() : 'more'
  })
  await keepHeld()
  for (const note of read.notes) notes.add(note)
  if (!isComplete) signal.throwIfAborted()
}

function traceRecord(view: RecordView): TraceRecord {
  const { topicId, partition, offset, transaction } = view
  const [key, value] = [shown(view.key, view.decodedKey), shown(view.value, view.decodedValue)]
  return {
    ...{ topicId, partition, offset: Number(offset), key: cut(key), value: cut(value) },
    ...(transaction && { transaction }),
    isCut: [key, value].some((it) => textOf(it).length > CHARACTERS_MAX),
  }
}

function shown(bytes: Bytes, decoded: DecodedView | undefined): Bytes {
  return decoded !== undefined && 'json' in decoded ? decoded.json : bytes
}

function textOf(bytes: Bytes): string {
  return typeof bytes === 'string' ? bytes : (bytes?.base64 ?? '')
}

function cut(bytes: Bytes): Bytes {
  if (bytes === null) return null
  // A copy, because V8's slice of a string keeps the whole string alive.
  const start = Buffer.from(textOf(bytes).slice(0, CHARACTERS_MAX)).toString()
  return typeof bytes === 'string' ? start : { base64: start }
}
