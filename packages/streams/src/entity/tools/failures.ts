// The messages of a kind that have failed, and a person's decision to retry or skip them. For tools, like `reading.ts`.
import type { CallOptions, Client, PartialOptions, TopicPartition } from '@actorlog/client'
import type { Stored } from '../../engine/program/program.ts'
import { readChangelog, readProgress } from '../../engine/store/read-changelog.ts'
import { type PartitionRead, readPartitions } from '../../engine/store/read-partitions.ts'
import { type Command, encodeCommand, invocationIn } from '../../messages/envelopes.ts'
import { readCommands } from '../../messages/inbox-commands.ts'
import { namesOf, partitionOf } from '../../messages/topics.ts'
import { recordPartOf } from '../../state/byte-strings.ts'
import { decodeValue } from '../../state/values.ts'
import { decodeParked, HELD, type Hold, numberIn, PARKED } from '../store/records.ts'
import { availablePartitions, lookUpOptions } from './availability.ts'
import {
  canReadDeadLetters,
  type DeadLetter,
  type DeadLetterChoice,
  type KindAccess,
  openCounts,
  openDeadLetters,
  settleDeadLetters,
} from './dead-letters.ts'
import { partitionCount, withinLimits } from './reading.ts'

/** The first message of an entity, which holds up its others. */
export interface BlockedMessage {
  /** It waits for other code, or for its next attempt. */
  readonly status: 'held' | 'retrying'
  readonly id: string
  /** Tells it from the entity's other messages. */
  readonly sequence: number
  readonly message: string
  readonly error: string
  /** Only if it is retrying. */
  readonly attempts: number | undefined
  /** Only if it is held: since when, and when it is given up, in ms since 1970. */
  readonly since: number | undefined
  readonly until: number | undefined
  /** What a person has ordered for it, and no process has carried out yet. */
  readonly pending?: Command['command'] | undefined
}

/** What has failed in a kind, and nobody has dealt with. */
export interface EntityFailures {
  readonly blocked: readonly BlockedMessage[]
  readonly deadLetters: readonly DeadLetter[]
  /** Also those beyond the `limit`. */
  readonly blockedCount: number
  readonly deadLetterCount: number
}

/** Without any field, everything of the kind. `offsets` chooses only dead letters. */
export interface FailureChoice extends DeadLetterChoice {
  /** Only blocked messages; a number means the one with this sequence. */
  readonly blocked?: true | number | undefined
}

/** The numbers of dead letters that were dealt with, and of blocked messages whose entities were told. */
export interface SettledFailures {
  readonly deadLetters: number
  readonly blocked: number
}

/**
 * Reads all dead letters, and the changelog's partitions that have blocked messages, with their unread inboxes. `limit`
 * cuts each list. `from` counts through the blocked messages, and on through the dead letters.
 */
export function listEntityFailures(
  client: Client,
  kind: string,
  options: PartialOptions & {
    readonly id?: string | undefined
    readonly from?: number
    readonly limit: number
  },
): Promise<EntityFailures> {
  const { id, from = 0, limit } = options
  return withinLimits(client, options, async (signal) => {
    const access = { client, kind, signal, partitions: await partitionCount(client, kind) }
    const lookUp = lookUpOptions(options, signal)
    const blocked = await blockedMessages(access, id, { lookUp, withPending: true })
    const { items, total } = (await canReadDeadLetters(access, lookUp))
      ? await openDeadLetters(access, { id }, { from: Math.max(0, from - blocked.length), limit })
      : { items: [], total: 0 }
    return {
      blocked: blocked.slice(from, from + limit),
      deadLetters: items,
      blockedCount: blocked.length,
      deadLetterCount: total,
    }
  })
}

/** For each of the kind's partitions, the dead letters that nobody has dealt with. Null if they cannot be read. */
export function countDeadLetters(
  client: Client,
  kind: string,
  options: PartialOptions = {},
): Promise<number[] | null> {
  return withinLimits(client, options, async (signal) => {
    const access = { client, kind, signal, partitions: await partitionCount(client, kind) }
    const canRead = await canReadDeadLetters(access, lookUpOptions(options, signal))
    return canRead ? await openCounts(access) : null
  })
}

/**
 * 'retry' sends each dead letter to its entity again, once, and has a blocked message attempted now. 'skip' takes a
 * dead letter off the list, and makes a blocked message one. The latter happens when a process runs the entity.
 */
export function settleEntityFailures(
  client: Client,
  kind: string,
  command: Command['command'],
  choice: FailureChoice,
  options: CallOptions = {},
): Promise<SettledFailures> {
  return withinLimits(client, options, async (signal) => {
    const access = { client, kind, signal, partitions: await partitionCount(client, kind) }
    // Looked up first, and told last: neither half may act on what the other has caused.
    const found = choice.offsets === undefined ? await blockedMessages(access, choice.id) : []
    const blocked = found.filter(
      ({ sequence }) => typeof choice.blocked !== 'number' || sequence === choice.blocked,
    )
    const deadLetters =
      choice.blocked === undefined ? await settleDeadLetters(access, command, choice) : 0
    if (blocked.length > 0) {
      await using producer = client.producer()
      const commands = blocked.map(({ id, sequence }) => ({
        partition: partitionOf(id, access.partitions),
        key: id,
        value: recordPartOf(encodeCommand({ command, sequence })),
      }))
      await producer.sendAll(namesOf(kind).inbox, commands, { signal })
    }
    return { deadLetters, blocked: blocked.length }
  })
}

async function blockedMessages(
  { client, kind, partitions, signal }: KindAccess,
  id: string | undefined,
  { lookUp = {}, withPending = false }: { lookUp?: PartialOptions; withPending?: boolean } = {},
): Promise<BlockedMessage[]> {
  const { changelog: topic, inbox } = namesOf(kind)
  const readBlocked = async (read: PartitionRead): Promise<BlockedMessage[]> => {
    const place = { topic, partition: read.partition }
    const progress = await readProgress(client, place, read.signal)
    const { waiting, held, isRetrying, nextRetryAt } = progress ?? {}
    // Mere backlog is no reason to read a whole partition. The first release with entities has no `nextRetryAt`.
    if (!waiting || (!held && !isRetrying && nextRetryAt === null)) return []
    const found = new Map<string, BlockedMessage>()
    const each = (key: string, stored: Stored | null): void => {
      const blocked = stored === null ? undefined : blockedIn(key, stored.value)
      if (blocked === undefined) found.delete(key)
      else if (blocked.id === (id ?? blocked.id)) found.set(key, blocked)
    }
    await readChangelog(client, place, 0n, each, read.signal)
    const blocked = [...found.values()]
    if (!withPending || blocked.length === 0) return blocked
    const unread = { topic: inbox, partition: read.partition, from: BigInt(progress?.offset ?? 0) }
    const pending = await pendingCommands(client, unread, { signal, ...lookUp })
    return blocked.map((it) => ({
      ...it,
      pending: it.pending ?? pending.get(`${it.sequence} ${it.id}`),
    }))
  }
  const wanted = id === undefined ? partitions : [partitionOf(id, partitions)]
  const available = await availablePartitions(client, [topic], wanted, lookUp)
  const lists: BlockedMessage[][] = []
  for await (const list of readPartitions(available, signal, readBlocked)) lists.push(list)
  return lists.flat()
}

/** By `<sequence> <id>`. No retry takes a skip back. */
async function pendingCommands(
  client: Client,
  { from, ...place }: TopicPartition & { readonly from: bigint },
  lookUp: PartialOptions,
): Promise<Map<string, Command['command']>> {
  const pending = new Map<string, Command['command']>()
  const [last] = await client.admin.listOffsets([place], 'latest', lookUp)
  if (last?.offset === undefined) return pending
  const range = { ...place, from, end: last.offset, signal: lookUp.signal }
  for (const [, id, { command, sequence }] of await readCommands(client, range))
    if (pending.get(`${sequence} ${id}`) !== 'skip') pending.set(`${sequence} ${id}`, command)
  return pending
}

function blockedIn(key: string, value: string): BlockedMessage | undefined {
  if (key.startsWith(HELD)) {
    const { id, sequence, message, error, since, until } = decodeValue<Hold>(value)
    const times = { since, until: until ?? undefined }
    return { status: 'held', id, sequence, message, error, attempts: undefined, ...times }
  }
  if (!key.startsWith(PARKED)) return undefined
  const [parked, envelope] = decodeParked(value)
  if (parked.attempts === 0) return undefined
  return {
    status: 'retrying',
    id: parked.id,
    sequence: numberIn(key, PARKED),
    message: parked.failing?.message ?? invocationIn(envelope)?.message ?? '',
    error: parked.error ?? '',
    attempts: parked.attempts,
    since: undefined,
    until: undefined,
    pending: parked.isSkipped ? 'skip' : undefined,
  }
}
