// Writes the commits of one task. A small one that has no output but replies needs no transaction:
//
//   append        one batch to the changelog (see `stored-replies.ts`) ──▶ the replies (see `local-replies.ts`)
//   transaction   the changelog, the outputs and the group's offsets
//
// After any failure of an append, a transaction writes the same again, which changes nothing if the batch was stored.

import {
  appenderOf,
  type Client,
  type Producer,
  type RecordWriter,
  readUpTo,
  sendWritten,
  type TopicPartition,
  type TransactionOffset,
} from '@actorlog/client'
import { exponentialBackoffMs } from '@actorlog/io-interfaces'
import { deletedError, unlessDeleted } from '../../cluster/deleted-topics.ts'
import { sleep } from '../../cluster/thread-client.ts'
import type { TopicIdentity } from '../../cluster/topics.ts'
import { type Transacted, transact } from '../../cluster/transactions.ts'
import type { Program, Reply, Task } from '../program/program.ts'
import type { Change } from '../store/partition-store.ts'
import type { Progress } from '../store/read-changelog.ts'
import { changelogRecords } from './changelog-records.ts'
import { LocalReplies } from './local-replies.ts'
import { remembersProducers } from './producer-expiry.ts'
import { noteRefusal } from './refusals.ts'
import { bytesOfRecord, storedReplies } from './stored-replies.ts'

/** Beyond this a transaction costs little beside its records. */
const APPEND_BYTES_MAX = 128 * 1024
/** A reply of this size is taken to fit any topic. */
const SMALL_REPLY_BYTES = 4096
/** A request of an append is given up after this time, and twice that of the last commit. Replies get two. */
const REQUEST_MS = 1000
const REQUEST_MS_MAX = 15_000
/** Only five batches are on their way at once, so on a slow link they are larger. One that is refused is split. */
const SLOW_LINK = { commitMs: 100, batchBytes: 512 * 1024 }
/** How often the changelog is asked for the marker of the last transaction. */
const MARKER_LOOKS = 8

/** What takes effect together. */
export interface Commit {
  readonly changes: readonly Change[]
  readonly progress: Progress
  readonly outputs: RecordWriter
  readonly replies: readonly Reply[]
  /** Undefined if the group gets them later. */
  readonly offsets: readonly TransactionOffset[] | undefined
  readonly sizeBytes: number
}

/** What a writer uses of its task. */
export interface CommitHost extends Pick<Task, 'client' | 'partition'> {
  readonly program: Program
  readonly changelog: TopicIdentity
}

/** All partitions share one, and so its requests. The client closes it. */
const replyProducers = new WeakMap<Client, Producer>()

/** One commit at a time. */
export class CommitWriter {
  /** That of the last progress in the changelog. */
  progressOffset: bigint
  /** Whether that progress holds replies, which a next owner would send again. */
  hasStoredReplies = false
  /** Whether that commit was no transaction. */
  wasAppended = false
  readonly #host: CommitHost
  readonly #producer: Producer
  readonly #local: LocalReplies
  /** An append cannot be taken back if its reply is refused, so a larger one is first tried in a transaction. */
  #replyBytesMax = SMALL_REPLY_BYTES
  /** How long the last commit took. */
  #lastMs = 0
  /** Of the progress in the last transaction; undefined if the broker has not told it. */
  #writtenOffset: bigint | undefined

  constructor(host: CommitHost, producer: Producer, progressOffset: bigint) {
    this.progressOffset = progressOffset
    this.#host = host
    this.#producer = producer
    this.#local = new LocalReplies(host.client, host.program.replies ?? '')
    // So that the answer is there for the second commit.
    if (host.program.replies !== undefined) remembersProducers(host.client)
  }

  /** Never rejects. */
  async write(commit: Commit): Promise<Transacted<bigint>> {
    const { replies } = commit
    const { clock } = this.#host.client.doors
    const beganAt = clock.now()
    const replyBytes = replies.reduce((most, it) => Math.max(most, bytesOfRecord(it.record)), 0)
    const fits =
      commit.offsets === undefined &&
      commit.outputs.count === 0 &&
      commit.sizeBytes <= APPEND_BYTES_MAX &&
      replyBytes <= this.#replyBytesMax
    const appended = fits ? await this.#append(commit) : undefined
    const isAppended = appended?.outcome === 'committed'
    const written =
      isAppended || appended?.outcome === 'not-written' ? appended : await this.#transact(commit)
    if (written.outcome !== 'committed')
      return appended === undefined ? written : { ...written, outcome: 'unknown' }
    if (!isAppended) this.#local.sent(replies)
    this.#lastMs = clock.now() - beganAt
    this.progressOffset = written.result
    this.hasStoredReplies = isAppended && replies.length > 0
    this.wasAppended = isAppended
    this.#replyBytesMax = Math.max(this.#replyBytesMax, replyBytes)
    return written
  }

  /** As in `Task`. A reader of committed records gets the transaction's progress only if it was committed. */
  async wasCommitted(): Promise<boolean> {
    const { client, changelog, partition } = this.#host
    const from = this.#writtenOffset
    if (from === undefined) throw new Error('the broker has not told where its records are')
    let isFound = false
    const each = ({ offset }: { readonly offset: bigint }): void => {
      isFound ||= offset === from
    }
    const { name: topic, id: topicId } = changelog
    await readUpTo(client, { topic, topicId, partition, from, end: from + 1n, each })
    return isFound
  }

  get #requestMs(): number {
    return Math.min(REQUEST_MS_MAX, Math.ceil(REQUEST_MS + 2 * this.#lastMs))
  }

  /** Undefined if nothing was tried. */
  async #append(commit: Commit): Promise<Transacted<bigint> | undefined> {
    const { client, program, partition, changelog } = this.#host
    const appender = appenderOf(this.#producer)
    if (appender === undefined || program.replies === undefined || !remembersProducers(client))
      return undefined
    // Before any pause, as the next steps change what a request depends on.
    const stored = storedReplies(commit.replies, client.doors.clock.timestamp())
    const place = { topic: changelog.name, partition }
    if (stored === undefined || !(this.wasAppended || (await this.#hasMarker(place))))
      return undefined
    const records = changelogRecords(commit.changes, { ...commit.progress, ...stored })
    try {
      const result = await appender.append(place, changelog.id, records, this.#requestMs)
      if (!this.#follows(result, records.length))
        return { outcome: 'not-written', error: this.#lost() }
      const replies = this.#local.deliver(commit.replies)
      const options = { timeout: 2 * this.#requestMs }
      if (replies.length > 0)
        await replyProducerOf(client).sendBatch(program.replies, replies, options)
      return { outcome: 'committed', result }
    } catch (error) {
      return { outcome: 'unknown', error }
    }
  }

  /** A commit is acknowledged before its markers are written. Until then Kafka refuses an append, and logs an error. */
  async #hasMarker(place: TopicPartition): Promise<boolean> {
    const { admin, doors } = this.#host.client
    const options = { isolation: 'read_committed', timeout: this.#requestMs } as const
    for (let looks = 0; looks < MARKER_LOOKS; looks++) {
      // The transaction that is made instead reports what is wrong with the cluster.
      const [stable] = await admin.listOffsets([place], 'latest', options).catch(() => [])
      if (stable?.offset === undefined) break
      if (stable.offset > this.progressOffset) return true
      await sleep(doors, exponentialBackoffMs(1, looks))
    }
    return false
  }

  async #transact({
    changes,
    progress,
    outputs,
    replies,
    offsets = [],
  }: Commit): Promise<Transacted<bigint>> {
    const { client, program, partition, changelog } = this.#host
    outputs.now = client.doors.clock.timestamp()
    for (const { record } of replies) outputs.topic(program.replies ?? '').add(record)
    const others = outputs.topics.filter((name) => name !== program.changelog)
    const records = changelogRecords(changes, progress)
    const writer = outputs.topic(program.changelog)
    if (this.#lastMs >= SLOW_LINK.commitMs) writer.batchBytes = SLOW_LINK.batchBytes
    for (const { key, value, headers } of records)
      writer.write(undefined, key, value, headers, partition)
    const count = records.length
    const topics = () => [changelog, ...others.map((name) => ({ name }))]
    const written = await transact(this.#producer, async (transaction) => {
      const writes = Promise.all([
        sendWritten(transaction, outputs, program.changelog),
        transaction.sendOffsets({ group: program.name, offsets }),
        ...others.map((topic) => sendWritten(transaction, outputs, topic)),
      ])
      const [{ offset = -1n } = {}] = await unlessDeleted(client, topics, program.owner, writes)
      // A retried send may be acknowledged without its offset.
      this.#writtenOffset = offset < 0n ? undefined : offset
      if (offset < 0n) return this.progressOffset
      if (this.#follows(offset, count)) return offset
      throw this.#lost()
    })
    if (written.outcome !== 'committed') noteRefusal(client, written.error, outputs)
    return written
  }

  /** A new topic of that name begins at 0. */
  #follows(lastOffset: bigint, count: number): boolean {
    return lastOffset - BigInt(count) >= this.progressOffset
  }

  #lost(): Error {
    const { changelog, owner } = this.#host.program
    return deletedError(changelog, owner)
  }
}

function replyProducerOf(client: Client): Producer {
  const producer =
    replyProducers.get(client) ??
    client.producer({
      deliveryTimeout: 2 * REQUEST_MS_MAX,
      allowAutoTopicCreation: false,
    })
  replyProducers.set(client, producer)
  return producer
}
