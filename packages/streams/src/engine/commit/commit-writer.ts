// Writes the commits of one task. A small one that has no output but replies needs no transaction:
//
//   append        one batch to the changelog, with a copy of the replies ──▶ the replies
//   transaction   the changelog, the outputs and the group's offsets
//
// After any failure of an append, a transaction writes the same again, which changes nothing if the batch was stored.
// The next owner sends the replies that it finds in the changelog, and a caller takes only the first reply to a call.
import {
  appenderOf,
  type Client,
  type Producer,
  type RawRecord as RawOutput,
  type TransactionOffset,
} from '@actorlog/client'
import { invalid, messageOf } from '@actorlog/runtime/actors'
import { unlessDeleted } from '../../cluster/deleted-topics.ts'
import { warn } from '../../cluster/thread-client.ts'
import type { TopicIdentity } from '../../cluster/topics.ts'
import { type Transacted, transact } from '../../cluster/transactions.ts'
import type { Program, Task } from '../program/program.ts'
import type { Change } from '../store/partition-store.ts'
import type { Progress } from '../store/read-changelog.ts'
import { remembersProducers } from './producer-expiry.ts'
import { checkNotRefused, noteRefusal } from './refusals.ts'
import { changelogRecords, write } from './write-records.ts'

/** Beyond this a transaction costs little beside its records. */
const APPEND_BYTES_MAX = 128 * 1024
/** A reply of this size is taken to fit any topic. */
const SMALL_REPLY_BYTES = 4096
const REPLY_TIMEOUT_MS = 2000

/** What takes effect together. */
export interface Commit {
  readonly changes: readonly Change[]
  readonly progress: Progress
  /** By topic. */
  readonly outputs: ReadonlyMap<string, readonly RawOutput[]>
  /** Undefined if the group gets them later. */
  readonly offsets: readonly TransactionOffset[] | undefined
  readonly sizeBytes: number
}

/** What a writer uses of its task. */
export interface CommitHost extends Pick<Task, 'client' | 'partition' | 'progress' | 'send'> {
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
  readonly #host: CommitHost
  readonly #producer: Producer
  /** An append cannot be taken back if its reply is refused, so a larger one is first tried in a transaction. */
  #replyBytesMax = SMALL_REPLY_BYTES

  constructor(host: CommitHost, producer: Producer, progressOffset: bigint) {
    this.progressOffset = progressOffset
    this.#host = host
    this.#producer = producer
  }

  /** Adds the replies that the last owner may not have sent to the first commit. */
  start(): void {
    const host = this.#host
    const { client, program, partition } = host
    if (program.replies === undefined) return
    // So that the answer is there for the second commit.
    remembersProducers(client)
    const { replies = [] }: Progress = host.progress ?? {}
    this.hasStoredReplies = replies.length > 0
    for (const [key, value] of replies) {
      const record = { partition, key: bytesIn(key), value: bytesIn(value) }
      try {
        checkNotRefused(client, program.replies, bytesOf(record))
        host.send(program.replies, record)
      } catch (error) {
        warn(`A call to ${program.owner} was handled, but gets no reply. ${messageOf(error)}`)
      }
    }
  }

  /** Never rejects. */
  async write(commit: Commit): Promise<Transacted<bigint>> {
    const replies = commit.outputs.get(this.#host.program.replies ?? '') ?? []
    const replyBytes = replies.reduce((most, reply) => Math.max(most, bytesOf(reply)), 0)
    const fits =
      commit.offsets === undefined &&
      commit.outputs.size === Math.min(1, replies.length) &&
      commit.sizeBytes <= APPEND_BYTES_MAX &&
      replyBytes <= this.#replyBytesMax
    const appended = fits ? await this.#append(commit, replies) : undefined
    const isAppended = appended?.outcome === 'committed'
    const written =
      isAppended || appended?.outcome === 'not-written' ? appended : await this.#transact(commit)
    if (written.outcome !== 'committed')
      return appended === undefined ? written : { ...written, outcome: 'unknown' }
    this.progressOffset = written.result
    this.hasStoredReplies = isAppended && replies.length > 0
    this.#replyBytesMax = Math.max(this.#replyBytesMax, replyBytes)
    return written
  }

  /** Undefined if nothing was tried. */
  async #append(
    { changes, progress }: Commit,
    replies: readonly RawOutput[],
  ): Promise<Transacted<bigint> | undefined> {
    const { client, program, partition, changelog } = this.#host
    const appender = appenderOf(this.#producer)
    if (appender === undefined || program.replies === undefined || !remembersProducers(client))
      return undefined
    const copies = replies.map(({ key, value }) => [base64Of(key), base64Of(value)] as const)
    const stored = copies.length === 0 ? progress : { ...progress, replies: copies }
    const records = changelogRecords(partition, changes, stored)
    try {
      const place = { topic: changelog.name, partition }
      const result = await appender.append(place, changelog.id, records)
      if (!this.#follows(result, records)) return { outcome: 'not-written', error: this.#lost() }
      if (replies.length > 0) await replyProducerOf(client).sendBatch(program.replies, replies)
      return { outcome: 'committed', result }
    } catch (error) {
      return { outcome: 'unknown', error }
    }
  }

  async #transact({
    changes,
    progress,
    outputs,
    offsets = [],
  }: Commit): Promise<Transacted<bigint>> {
    const { client, program, partition, changelog } = this.#host
    const records = changelogRecords(partition, changes, progress)
    const topics = () => [changelog, ...[...outputs.keys()].map((name) => ({ name }))]
    const written = await transact(this.#producer, async (transaction) => {
      const writes = Promise.all([
        write(transaction, program.changelog, records),
        transaction.sendOffsets({ group: program.name, offsets }),
        ...[...outputs].map(([topic, its]) => write(transaction, topic, its)),
      ])
      const [offset] = await unlessDeleted(client, topics, program.owner, writes)
      // A retried send may be acknowledged without its offset.
      if (offset < 0n) return this.progressOffset
      if (this.#follows(offset, records)) return offset
      throw this.#lost()
    })
    if (written.outcome !== 'committed') {
      noteRefusal(client, written.error, (topic) =>
        topic === program.changelog ? records : (outputs.get(topic) ?? []),
      )
    }
    return written
  }

  /** A new topic of that name begins at 0. */
  #follows(lastOffset: bigint, records: readonly RawOutput[]): boolean {
    return lastOffset - BigInt(records.length) >= this.progressOffset
  }

  #lost(): Error {
    const { changelog, owner } = this.#host.program
    return invalid(`'${changelog}' was deleted, or has lost records, while ${owner} ran.`)
  }
}

function replyProducerOf(client: Client): Producer {
  const producer =
    replyProducers.get(client) ??
    client.producer({
      deliveryTimeout: REPLY_TIMEOUT_MS,
      allowAutoTopicCreation: false,
    })
  replyProducers.set(client, producer)
  return producer
}

function bytesOf({ key, value }: RawOutput): number {
  return Buffer.byteLength(key ?? '') + Buffer.byteLength(value ?? '')
}

function base64Of(part: RawOutput['key']): string {
  return Buffer.from(part ?? '').toString('base64')
}

function bytesIn(base64: string): Uint8Array {
  return Buffer.from(base64, 'base64')
}
