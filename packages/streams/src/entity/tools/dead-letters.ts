// The dead letters of a kind that nobody has dealt with, and dealing with each once.
//
//   entity.<kind>.dead-letters-done    key: <hash>/<n>    value: 'retry' or 'skip'
//
// The key names the n-th dead letter with this time and content, as a copy of the topics has other offsets. It is
// written in one transaction with the message that is sent again.

import { createHash } from 'node:crypto'
import {
  ActorlogError,
  type Client,
  type PartialOptions,
  type Producer,
  readUpTo,
  type Transaction,
} from '@actorlog/client'
import { doneLettersOf } from '@actorlog/client/library-topics'
import { exponentialBackoffMs } from '@actorlog/ports'
import { codeOf, invalid, messageOf } from '@actorlog/runtime/actors'
import { checkOwnTopic } from '../../cluster/own-topics.ts'
import type { RawRecord } from '../../cluster/plain-bytes.ts'
import { sleep } from '../../cluster/thread-client.ts'
import { SMALL_COMPACTED_SEGMENTS } from '../../cluster/topic-needs.ts'
import { findTopic, onceKnown, partitionsOf, type TopicIdentity } from '../../cluster/topics.ts'
import { traceIn } from '../../cluster/tracing.ts'
import { discard, transact } from '../../cluster/transactions.ts'
import { type Command, invocationIn } from '../../messages/envelopes.ts'
import { namesOf, partitionOf } from '../../messages/topics.ts'
import { latin1, textIn } from '../../state/byte-strings.ts'

/** A message that an entity has given up. */
export interface DeadLetter {
  /** In the topic of dead letters, which has one partition unless somebody else has created it. */
  readonly partition: number
  readonly offset: bigint
  readonly id: string
  /** When it was given up, in ms since 1970. */
  readonly at: number
  /** Empty, and `args` undefined, if the record was no message. */
  readonly message: string
  readonly args: readonly unknown[] | undefined
  readonly attempts: number
  readonly error: string
}

/** Without either field, all. */
export interface DeadLetterChoice {
  readonly id?: string | undefined
  readonly offsets?: readonly bigint[] | undefined
}

/** One kind on a cluster, for the time of a call. */
export interface KindAccess {
  readonly client: Client
  readonly kind: string
  /** The number that its ids are spread over. */
  readonly partitions: number
  readonly signal: AbortSignal
}

interface Chosen {
  readonly partition: number
  readonly offset: bigint
  readonly doneKey: string
  readonly bytes: number
}

const TRANSACTION_RECORDS_MAX = 1000
const TRANSACTION_BYTES_MAX = 2 * 1024 * 1024
/** Two calls at once fence each other, until one is done. */
const FENCINGS_MAX = 8
const FENCED_PAUSE_MS = 200

/** Whether the leaders of the dead letters and of their marks respond. Without `onUnavailable` that is assumed. */
export async function canReadDeadLetters(
  { client, kind }: KindAccess,
  lookUp: PartialOptions,
): Promise<boolean> {
  if (lookUp.onUnavailable === undefined) return true
  const names = [namesOf(kind).deadLetters, doneLettersOf(kind)]
  const topics = await Promise.all(names.map((name) => findTopic(client, name)))
  const places = topics.flatMap((topic) => (topic === undefined ? [] : partitionsOf(topic)))
  return (await client.admin.listOffsets(places, 'latest', lookUp)).length === places.length
}

/** The oldest first, from the `from`-th on; `total` counts all. */
export async function openDeadLetters(
  access: KindAccess,
  choice: DeadLetterChoice,
  { from, limit }: { readonly from: number; readonly limit: number },
): Promise<{ readonly total: number; readonly items: DeadLetter[] }> {
  const items: DeadLetter[] = []
  let total = 0
  await eachOpen(access, choice, (record) => {
    if (total++ >= from && items.length < limit) items.push(deadLetterIn(record))
  })
  return { total, items }
}

/** How many are left in each of the partitions that the ids are spread over. */
export async function openCounts(access: KindAccess): Promise<number[]> {
  const counts = Array.from({ length: access.partitions }, () => 0)
  await eachOpen(access, {}, (record) => {
    const partition = partitionOf(idIn(record), access.partitions)
    counts[partition] = (counts[partition] ?? 0) + 1
  })
  return counts
}

/** Resolves with their number. After a failure, a further call deals with just the rest. */
export async function settleDeadLetters(
  access: KindAccess,
  command: Command['command'],
  choice: DeadLetterChoice,
): Promise<number> {
  const { client, kind } = access
  // Without work there is no need for a topic, or to fence anybody.
  if ((await openDeadLetters(access, choice, { from: 0, limit: 0 })).total === 0) return 0
  const doneTopic = await checkOwnTopic(client, {
    name: doneLettersOf(kind),
    partitions: 1,
    needs: {
      keeps: 'latest',
      holds: 'the marks of dead letters that are done',
      tuning: SMALL_COMPACTED_SEGMENTS,
    },
  })
  // A message that fails again meanwhile is a new dead letter, which this call must leave alone.
  const ends = await endsOf(client, namesOf(kind).deadLetters)
  let count = 0
  for (let fencings = 0; ; fencings++) {
    const producer = client.producer({ transactionalId: `${namesOf(kind).group}/dead-letters` })
    try {
      // Before reading: what another call has begun is then committed or aborted, and it can begin no more.
      await producer.initTransactions({ signal: access.signal })
      const chosen: Chosen[] = []
      await eachOpen({ ...access, doneTopic }, choice, ({ partition, offset, value }, doneKey) => {
        if (offset < (ends.get(partition) ?? 0n))
          chosen.push({ partition, offset, doneKey, bytes: value?.length ?? 0 })
      })
      if (choice.offsets && new Set(chosen.map((it) => it.offset)).size < chosen.length)
        throw invalid('Several partitions have a dead letter at that offset. Name its id too.')
      for (const batch of batchesOf(chosen)) {
        await settle(access, producer, command, batch)
        count += batch.length
      }
      return count
    } catch (cause) {
      if (!isFenced(cause) || fencings === FENCINGS_MAX) throw stoppedError(cause, count)
    } finally {
      discard(producer)
    }
    const pauseMs = client.doors.random.next() * exponentialBackoffMs(FENCED_PAUSE_MS, fencings)
    await sleep(client.doors, pauseMs)
  }
}

async function settle(
  { client, kind, partitions, signal }: KindAccess,
  producer: Producer,
  command: Command['command'],
  batch: readonly Chosen[],
): Promise<void> {
  const { inbox, deadLetters: topic } = namesOf(kind)
  const offsets = new Set(batch.map(({ offset }) => offset))
  const letters: RawRecord[] = []
  if (command === 'retry') {
    const [from = 0n, last = 0n] = [batch[0]?.offset, batch.at(-1)?.offset]
    const each = (it: RawRecord): void => void (offsets.has(it.offset) && letters.push(it))
    const partition = batch[0]?.partition ?? 0
    await readUpTo(client, { topic, partition, from, end: last + 1n, signal, each })
    if (letters.length < batch.length)
      throw new ActorlogError('OFFSET_OUT_OF_RANGE', `records of ${topic} were deleted meanwhile`)
  }
  const messages = letters.map((record) => ({
    partition: partitionOf(idIn(record), partitions),
    key: record.key,
    value: record.value,
    headers: { ...traceIn(record.headers) },
  }))
  const marks = batch.map(({ doneKey }) => ({ partition: 0, key: doneKey, value: command }))
  signal.throwIfAborted()
  const written = await transact(producer, (transaction: Transaction) =>
    Promise.all([
      transaction.sendAll(inbox, messages),
      transaction.sendAll(doneLettersOf(kind), marks),
    ]),
  )
  if (written.outcome !== 'committed') throw written.error
}

async function eachOpen(
  { client, kind, signal, doneTopic }: KindAccess & { readonly doneTopic?: TopicIdentity },
  { id, offsets }: DeadLetterChoice,
  each: (record: RawRecord, doneKey: string) => void,
): Promise<void> {
  const readAll = async (topic: string, take: (record: RawRecord) => void): Promise<void> => {
    // Once it is known to exist, a broker that has not learnt of it must not make its marks look absent.
    const known = topic === doneTopic?.name ? doneTopic : undefined
    for (const [partition, end] of await endsOf(client, topic, known))
      await readUpTo(client, { topic, partition, from: 0n, end, signal, each: take })
  }
  const done = new Set<string>()
  await readAll(doneLettersOf(kind), ({ key }) => void (key && done.add(latin1(key))))
  const wanted = offsets && new Set(offsets)
  const counts = new Map<string, number>()
  await readAll(namesOf(kind).deadLetters, (record) => {
    if (id !== undefined && idIn(record) !== id) return
    const hash = createHash('sha256')
      .update(JSON.stringify([record.timestamp.getTime(), idIn(record)]))
      .update(record.value ?? '')
      .digest()
      .toString('base64url', 0, 15)
    const count = counts.get(hash) ?? 0
    counts.set(hash, count + 1)
    const doneKey = `${hash}/${count}`
    if (!done.has(doneKey) && wanted?.has(record.offset) !== false) each(record, doneKey)
  })
}

function* batchesOf(chosen: readonly Chosen[]): Generator<Chosen[]> {
  let batch: Chosen[] = []
  let bytes = 0
  for (const [at, each] of chosen.entries()) {
    bytes += each.bytes
    const isFull = batch.push(each) === TRANSACTION_RECORDS_MAX || bytes >= TRANSACTION_BYTES_MAX
    if (!isFull && chosen[at + 1]?.partition === each.partition) continue
    yield batch
    batch = []
    bytes = 0
  }
}

function deadLetterIn(record: RawRecord): DeadLetter {
  const { partition, offset, timestamp, value, headers } = record
  return {
    partition,
    offset,
    id: idIn(record),
    at: timestamp.getTime(),
    message: headers.get('dead-letter.message') ?? '',
    args: invocationIn(value === null ? '' : latin1(value))?.args,
    attempts: Number(headers.get('dead-letter.attempts')) || 0,
    error: headers.get('dead-letter.error') ?? '',
  }
}

function idIn({ key }: RawRecord): string {
  return key === null ? '' : textIn(latin1(key))
}

/** By partition; none without the topic. Not the last stable offsets: a commit is acknowledged before its markers. */
async function endsOf(
  client: Client,
  name: string,
  known?: TopicIdentity,
): Promise<Map<number, bigint>> {
  const topic = known ?? (await findTopic(client, name))
  if (topic === undefined) return new Map()
  const ends = await onceKnown(client, () =>
    client.admin.listOffsets(partitionsOf(topic), 'latest', { confirmLeaders: true }),
  )
  return new Map(ends.map(({ partition, offset }) => [partition, offset ?? 0n]))
}

function isFenced(error: unknown): boolean {
  if (['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'].includes(codeOf(error) ?? '')) return true
  return error instanceof Error && isFenced(error.cause)
}

function stoppedError(cause: unknown, count: number): unknown {
  if (!(cause instanceof ActorlogError)) return cause
  const hint = `at least ${count} dead letters were dealt with; repeat the call for the rest, as none is taken twice`
  return new ActorlogError(cause.code, messageOf(cause), { cause, hint })
}
