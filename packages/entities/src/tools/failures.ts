// Where tools find the messages of a kind that have failed, and how they tell its entities to retry or skip them.

import type { Client, PartialOptions, TopicPartition } from '@actorlog/client'
import { latin1, recordPartOf, textIn } from '@actorlog/io-node/byte-strings'
import type { RawRecord } from '@actorlog/stateful-engine/cluster'
import { traceIn } from '@actorlog/stateful-engine/cluster'
import {
  type PartitionRead,
  readChangelog,
  readPartitions,
  readProgress,
} from '@actorlog/stateful-engine/engine'
import {
  type Command,
  encodeCommand,
  invocationIn,
  namesOf,
  partitionOf,
} from '@actorlog/stateful-engine/messages'
import type { Stored } from '@actorlog/stateful-engine/program'
import { decodeValue } from '@actorlog/stateful-engine/state'
import {
  availablePartitions,
  type BlockedMessage,
  type FailureSource,
  FailureTools,
} from '@actorlog/stateful-engine/tools'
import { readCommands } from '../store/inbox-commands.ts'
import {
  decodeParked,
  HELD,
  type Hold,
  numberIn,
  PARKED,
  SPILLED,
  spilledPrefix,
} from '../store/records.ts'
import { partitionCount } from './reading.ts'

/** One kind on a cluster, for the time of a call. */
interface KindAccess extends Pick<FailureSource, 'client' | 'partitions' | 'signal'> {
  readonly kind: string
}

/** They take the name of a kind. */
export const entityFailures: FailureTools = new FailureTools(async (client, kind, signal) => {
  const { group, inbox, deadLetters } = namesOf(kind)
  const partitions = await partitionCount(client, kind)
  return {
    client,
    signal,
    group,
    topic: deadLetters,
    partitions,
    idOf,
    partitionOf: (letter) => partitionOf(idOf(letter), partitions),
    detailsOf: ({ value }) => ({ args: invocationIn(value === null ? '' : latin1(value))?.args }),
    retryOf(letter) {
      const { key, value, headers } = letter
      const partition = partitionOf(idOf(letter), partitions)
      return { topic: inbox, record: { partition, key, value, headers: { ...traceIn(headers) } } }
    },
    blocked: (id, lookUp) => blockedMessages({ client, kind, partitions, signal }, id, lookUp),
    async order(command, blocked) {
      await using producer = client.producer()
      const commands = blocked.map(({ id, sequence }) => ({
        partition: partitionOf(id, partitions),
        key: id,
        value: recordPartOf(encodeCommand({ command, sequence })),
      }))
      await producer.sendAll(inbox, commands, { signal })
    },
  }
})

function idOf({ key }: RawRecord): string {
  return key === null ? '' : textIn(latin1(key))
}

async function blockedMessages(
  { client, kind, partitions, signal }: KindAccess,
  id: string | undefined,
  lookUp: PartialOptions | undefined,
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
    const blocked = withoutHeldRetries([...found.values()])
    if (lookUp === undefined || blocked.length === 0) return blocked
    const unread = { topic: inbox, partition: read.partition, from: BigInt(progress?.offset ?? 0) }
    const pending = await pendingCommands(client, unread, { signal, ...lookUp })
    return blocked.map((it) => ({
      ...it,
      pending: it.pending ?? pending.get(`${it.sequence} ${it.id}`),
    }))
  }
  const wanted = id === undefined ? partitions : [partitionOf(id, partitions)]
  const available = await availablePartitions(client, [topic], wanted, lookUp ?? {})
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

/** A held entity is listed once, by its hold, even if one of its spilled messages has failed attempts. */
function withoutHeldRetries(blocked: readonly BlockedMessage[]): BlockedMessage[] {
  const held = new Set(blocked.filter(({ status }) => status === 'held').map(({ id }) => id))
  return blocked.filter(({ status, id }) => status === 'held' || !held.has(id))
}

function blockedIn(key: string, value: string): BlockedMessage | undefined {
  if (key.startsWith(HELD)) {
    const { id, sequence, message, error, since, until } = decodeValue<Hold>(value)
    const times = { since, until: until ?? undefined }
    return { status: 'held', id, sequence, message, error, attempts: undefined, ...times }
  }
  // A due timer can run ahead of its entity's backlog, and fail, while it is still stored as a spilled message.
  const isParked = key.startsWith(PARKED)
  if (!isParked && !key.startsWith(SPILLED)) return undefined
  const [parked, envelope] = decodeParked(value)
  if (parked.attempts === 0) return undefined
  return {
    status: 'retrying',
    id: parked.id,
    sequence: numberIn(key, isParked ? PARKED : spilledPrefix(parked.id)),
    message: parked.failing?.message ?? invocationIn(envelope)?.message ?? '',
    error: parked.error ?? '',
    attempts: parked.attempts,
    since: parked.failing?.since,
    until: undefined,
    pending: parked.isSkipped ? 'skip' : undefined,
  }
}
