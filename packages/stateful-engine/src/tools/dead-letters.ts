// The dead letters of a kind of entity or of a processor that nobody has dealt with, and dealing with each once.
//
//   <topic of the dead letters>-done    key: <hash>/<n>    value: 'retry' or 'skip'
//
// The key names the n-th dead letter with this time and content, as a copy of the topics has other offsets. It is
// written in one transaction with the message that is sent again.

import { createHash } from 'node:crypto'
import {
  ActorlogError,
  type Client,
  type PartialOptions,
  type Producer,
  type RawRecord as RawOutput,
  readUpTo,
  type Transaction,
} from '@actorlog/client'
import { doneLettersOf } from '@actorlog/client/library-topics'
import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import { latin1 } from '@actorlog/io-node/byte-strings'
import { codeOf, invalid, messageOf } from '@actorlog/runtime/actors'
import { checkOwnTopic } from '../cluster/own-topics.ts'
import type { RawRecord } from '../cluster/plain-bytes.ts'
import { sleep } from '../cluster/thread-client.ts'
import { SMALL_COMPACTED_SEGMENTS } from '../cluster/topic-needs.ts'
import { findTopic, onceKnown, partitionsOf, type TopicIdentity } from '../cluster/topics.ts'
import { discard, transact } from '../cluster/transactions.ts'
import type { Command } from '../messages/envelopes.ts'

/** A message that an entity has given up, or a step that a processor has. */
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
  /** For a processor: the record, window or timer that it is for. */
  readonly place?: string | undefined
  readonly attempts: number
  readonly error: string
}

/** Without either field, all. */
export interface DeadLetterChoice {
  readonly id?: string | undefined
  readonly offsets?: readonly bigint[] | undefined
}

/** The dead letters of one program on a cluster, for the time of a call. */
export interface DeadLetterSource {
  readonly client: Client
  readonly signal: AbortSignal
  /** The name of the program's group, which begins its transactional ids. */
  readonly group: string
  readonly topic: string
  /** The number of partitions that `partitionOf` spreads the letters over. */
  readonly partitions: number
  idOf(letter: RawRecord): string
  partitionOf(letter: RawRecord): number
  detailsOf(letter: RawRecord): Pick<DeadLetter, 'args' | 'place'>
  /** The record that has the letter handled again. */
  retryOf(letter: RawRecord): { readonly topic: string; readonly record: RawOutput }
  /** Resolves with a function that says why a letter must not be retried. Without it, all can be. */
  findObstacles?(): Promise<(letter: RawRecord) => string | undefined>
}

/** What has become of the dead letters that were chosen. */
export interface SettledDeadLetters {
  readonly deadLetters: number
  /** Set if some stay on the list since they must not be retried. `reason` is that of the first. */
  readonly kept?: { readonly count: number; readonly reason: string }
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
  { client, topic }: DeadLetterSource,
  lookUp: PartialOptions,
): Promise<boolean> {
  if (lookUp.onUnavailable === undefined) return true
  const names = [topic, doneLettersOf(topic)]
  const topics = await Promise.all(names.map((name) => findTopic(client, name)))
  const places = topics.flatMap((topic) => (topic === undefined ? [] : partitionsOf(topic)))
  return (await client.admin.listOffsets(places, 'latest', lookUp)).length === places.length
}

/** The oldest first, from the `from`-th on; `total` counts all. */
export async function openDeadLetters(
  source: DeadLetterSource,
  choice: DeadLetterChoice,
  { from, limit }: { readonly from: number; readonly limit: number },
): Promise<{ readonly total: number; readonly items: DeadLetter[] }> {
  const items: DeadLetter[] = []
  let total = 0
  await eachOpen(source, choice, (record) => {
    if (total++ >= from && items.length < limit) items.push(deadLetterIn(source, record))
  })
  return { total, items }
}

/** How many are left in each of the partitions that the ids are spread over. */
export async function openCounts(source: DeadLetterSource): Promise<number[]> {
  const counts = Array.from({ length: source.partitions }, () => 0)
  await eachOpen(source, {}, (record) => {
    const partition = source.partitionOf(record)
    counts[partition] = (counts[partition] ?? 0) + 1
  })
  return counts
}

/** After a failure, a further call deals with just the rest. */
export async function settleDeadLetters(
  source: DeadLetterSource,
  command: Command['command'],
  choice: DeadLetterChoice,
): Promise<SettledDeadLetters> {
  const { client, group, topic } = source
  // Without work there is no need for a topic, or to fence anybody.
  const { total } = await openDeadLetters(source, choice, { from: 0, limit: 0 })
  if (total === 0) return { deadLetters: 0 }
  const obstacleOf = command === 'retry' ? await source.findObstacles?.() : undefined
  const doneTopic = await checkOwnTopic(client, {
    name: doneLettersOf(topic),
    partitions: 1,
    needs: {
      keeps: 'latest',
      holds: 'the marks of dead letters that are done',
      tuning: SMALL_COMPACTED_SEGMENTS,
    },
  })
  // A message that fails again meanwhile is a new dead letter, which this call must leave alone.
  const ends = await endsOf(client, topic)
  let count = 0
  for (let fencings = 0; ; fencings++) {
    const producer = client.producer({
      transactionalId: `${group}/dead-letters`,
      allowExpiredTimestamps: true,
    })
    try {
      // Before reading: what another call has begun is then committed or aborted, and it can begin no more.
      await producer.initTransactions({ signal: source.signal })
      const chosen: Chosen[] = []
      let kept: SettledDeadLetters['kept']
      await eachOpen({ ...source, doneTopic }, choice, (letter, doneKey) => {
        const { partition, offset, value } = letter
        if (offset >= (ends.get(partition) ?? 0n)) return
        const reason = obstacleOf?.(letter)
        if (reason === undefined)
          chosen.push({ partition, offset, doneKey, bytes: value?.length ?? 0 })
        else kept = { count: (kept?.count ?? 0) + 1, reason: kept?.reason ?? reason }
      })
      if (choice.offsets && new Set(chosen.map((it) => it.offset)).size < chosen.length)
        throw invalid('Several partitions have a dead letter at that offset. Name its id too.')
      for (const batch of batchesOf(chosen)) {
        await settle(source, producer, command, batch)
        count += batch.length
      }
      return kept === undefined ? { deadLetters: count } : { deadLetters: count, kept }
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
  source: DeadLetterSource,
  producer: Producer,
  command: Command['command'],
  batch: readonly Chosen[],
): Promise<void> {
  const { client, topic, signal } = source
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
  const retries = letters.map((letter) => source.retryOf(letter))
  const recordsFor = (name: string): RawOutput[] =>
    retries.filter((it) => it.topic === name).map(({ record }) => record)
  const targets = [...new Set(retries.map((it) => it.topic))]
  const marks = batch.map(({ doneKey }) => ({ partition: 0, key: doneKey, value: command }))
  signal.throwIfAborted()
  const written = await transact(producer, (transaction: Transaction) =>
    Promise.all([
      ...targets.map((name) => transaction.sendAll(name, recordsFor(name))),
      transaction.sendAll(doneLettersOf(topic), marks),
    ]),
  )
  if (written.outcome !== 'committed') throw written.error
}

async function eachOpen(
  source: DeadLetterSource & { readonly doneTopic?: TopicIdentity },
  { id, offsets }: DeadLetterChoice,
  each: (record: RawRecord, doneKey: string) => void,
): Promise<void> {
  const { client, signal, doneTopic } = source
  const readAll = async (topic: string, take: (record: RawRecord) => void): Promise<void> => {
    // Once it is known to exist, a broker that has not learnt of it must not make its marks look absent.
    const known = topic === doneTopic?.name ? doneTopic : undefined
    for (const [partition, end] of await endsOf(client, topic, known))
      await readUpTo(client, { topic, partition, from: 0n, end, signal, each: take })
  }
  const done = new Set<string>()
  await readAll(doneLettersOf(source.topic), ({ key }) => void (key && done.add(latin1(key))))
  const wanted = offsets && new Set(offsets)
  const counts = new Map<string, number>()
  await readAll(source.topic, (record) => {
    if (id !== undefined && source.idOf(record) !== id) return
    const hash = createHash('sha256')
      .update(JSON.stringify([record.timestamp.getTime(), source.idOf(record)]))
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

function deadLetterIn(source: DeadLetterSource, record: RawRecord): DeadLetter {
  const { partition, offset, timestamp, headers } = record
  return {
    partition,
    offset,
    id: source.idOf(record),
    at: timestamp.getTime(),
    message: headers.get('dead-letter.message') ?? '',
    ...source.detailsOf(record),
    attempts: Number(headers.get('dead-letter.attempts')) || 0,
    error: headers.get('dead-letter.error') ?? '',
  }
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
