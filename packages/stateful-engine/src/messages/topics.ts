// The topics and the consumer group of a kind of entity, and the partition of an id.

import { partitionOfKey } from '@actorlog/bytes'
import type { Client } from '@actorlog/client'
import { type KindNames, kindOfInbox, kindNames as namesOf } from '@actorlog/client/library-topics'
import { checkOwnTopic, ensureOwnTopic } from '../cluster/own-topics.ts'
import { BATCH_BYTES, SMALL_COMPACTED_SEGMENTS, type TopicNeeds } from '../cluster/topic-needs.ts'
import { optionsFor, type TopicOptions } from '../cluster/topic-options.ts'
import { findTopic, type TopicIdentity } from '../cluster/topics.ts'

export { kindOfInbox, namesOf }

/** What a caller knows of a kind. */
export interface Kind {
  readonly name: string
  /** For topics that do not exist yet. */
  readonly partitions: number
  readonly messages: readonly string[]
  /** Those whose handlers are read-only. */
  readonly reads: readonly string[]
  /** Those that no code of the user's sends or handles one by one. They make no span. */
  readonly untraced?: readonly string[]
  /** For topics that do not exist yet, whichever process creates them. */
  readonly topics?: TopicOptions
}

interface PreparedKind {
  readonly partitions: number
  /** The id of the topic of the replies. */
  readonly repliesId: string
}

type Role = Exclude<keyof KindNames, 'group'>

/** Only whole segments are deleted. */
const SMALL_SEGMENTS = { 'segment.bytes': 16 * 1024 * 1024 }
const REPLIES_KEPT_MS = 600_000
/** The limit on values leaves room for all that we add to them, whatever the inbox takes. */
const SIZE = { batchBytes: BATCH_BYTES }
const NEEDS: Readonly<Record<Role, TopicNeeds>> = {
  changelog: { ...SIZE, keeps: 'latest', holds: 'states', tuning: SMALL_COMPACTED_SEGMENTS },
  inbox: {
    ...SIZE,
    keeps: 'all',
    holds: 'messages',
    // So that the order of messages and timers does not depend on the senders' clocks.
    tuning: { ...SMALL_SEGMENTS, 'message.timestamp.type': 'LogAppendTime' },
  },
  replies: {
    ...SIZE,
    keeps: 'recent',
    holds: 'replies',
    tuning: { ...SMALL_SEGMENTS, 'retention.ms': REPLIES_KEPT_MS, 'segment.ms': REPLIES_KEPT_MS },
  },
  deadLetters: { ...SIZE, keeps: 'all', holds: 'dead letters', tuning: SMALL_SEGMENTS },
}

/** The kind of a workflow is its name with this before it. */
export const WORKFLOW_PREFIX = 'workflow.'

export function partitionOf(id: string, partitions: number): number {
  return partitionOfKey(Buffer.from(id), partitions)
}

/** Creates the topics that are missing. Resolves with the number of partitions that the ids are spread over. */
export async function prepareKind(client: Client, kind: Kind): Promise<number> {
  return (await prepareForCalls(client, kind)).partitions
}

/** Like `prepareKind`, for a process that reads the replies. */
export function prepareForCalls(client: Client, kind: Kind): Promise<PreparedKind> {
  return prepare(client, kind, ensureOwnTopic)
}

/** Like `prepareKind`, for a process that runs the kind: it checks the topics' settings too. */
export async function checkKind(client: Client, kind: Kind): Promise<number> {
  return (await prepare(client, kind, checkOwnTopic)).partitions
}

async function prepare(
  client: Client,
  kind: Kind,
  ensure: typeof ensureOwnTopic,
): Promise<PreparedKind> {
  const names = namesOf(kind.name)
  const prepared = (role: Role, partitions: number): Promise<TopicIdentity> => {
    const own = { name: names[role], partitions, needs: NEEDS[role] }
    return ensure(client, { ...own, ...optionsFor(kind.topics, role) })
  }
  // A topic that was deleted comes back with the partitions of the others, whatever the definition says by now.
  const found = await Promise.all(
    [names.changelog, names.inbox, names.replies].map((name) => findTopic(client, name)),
  )
  const counts = found.flatMap((topic) => topic?.partitions ?? [])
  const used = counts.length === 0 ? kind.partitions : Math.min(...counts)
  // First and alone: of two processes that name different numbers, one decides.
  const partitions = Math.min((await prepared('changelog', used)).partitions, ...counts)
  const [inbox, replies] = await Promise.all([
    prepared('inbox', partitions),
    prepared('replies', partitions),
    prepared('deadLetters', 1),
  ])
  // So partitions that are added to some of the topics move no id.
  return {
    partitions: Math.min(partitions, inbox.partitions, replies.partitions),
    repliesId: replies.id,
  }
}
