// Creates and identifies the topics that hold the state of actors and processors.
import {
  ActorlogError,
  type Client,
  type NewTopic,
  type TopicDescription,
  type TopicPartition,
} from '@actorlog/client'
import { codeOf } from '@actorlog/runtime/actors'
import { createTopic, type WantedSetting } from './create-topic.ts'
import { sleep } from './thread-client.ts'

const KNOWN_WITHIN_MS = 10_000
const RETRY_MS = 50
/** Each lookup goes to another broker, which may learn of a new topic this much later than the one before. */
const LAG_MS = 2000
const BROKERS_ASKED = 3
const UNKNOWN = 'UNKNOWN_TOPIC_OR_PARTITION'
const TURN_MS = 50

/** For each client: when its last turn was, by the monotonic clock, and the wait for the next. */
const turns = new WeakMap<Client, { at: number; next: Promise<void> | undefined }>()

/** What a stored position depends on: offsets belong to an id, and the partition of a key to a partition count. */
export interface TopicIdentity {
  readonly name: string
  readonly id: string
  readonly partitions: number
}

/** A topic that exists, and whether this call has created it. */
export interface EnsuredTopic extends TopicIdentity {
  readonly replicas: number
  readonly isNew: boolean
}

/** Creates a topic unless it exists, with those of the `wanted` settings that the brokers accept. */
export async function ensureTopic(
  client: Client,
  topic: NewTopic,
  wanted: readonly WantedSetting[] = [],
): Promise<EnsuredTopic> {
  const describe = async (): Promise<Omit<EnsuredTopic, 'isNew'>> => {
    const { id, partitions } = await withPartitions(client, topic.name)
    const replicas = Math.min(...partitions.map((each) => each.replicas.length))
    return { name: topic.name, id, partitions: partitions.length, replicas }
  }
  const found = await unlessMissing(describe())
  if (found !== undefined) return { ...found, isNew: false }
  const isNew = await createTopic(client, topic, wanted)
  return { ...(await onceKnown(client, describe)), isNew }
}

/** For a topic that was found or created before. Rejects if it stays unknown. */
export function describeTopic(client: Client, name: string): Promise<TopicIdentity> {
  return onceKnown(client, () => identify(client, name), UNKNOWN, LAG_MS)
}

/**
 * For a topic that a user names, whose partitions may just have been added: takes the highest count of several brokers.
 * Rejects at once if none of them knows it.
 */
export async function describeGivenTopic(client: Client, name: string): Promise<TopicIdentity> {
  let found: TopicIdentity | undefined
  let missing: unknown
  for (let asked = 0; asked < BROKERS_ASKED; asked++) {
    try {
      const it = await identify(client, name)
      if (it.id !== found?.id || it.partitions > found.partitions) found = it
    } catch (error) {
      if (codeOf(error) !== UNKNOWN) throw error
      missing = error
    }
  }
  if (found === undefined) throw missing
  return found
}

async function identify(client: Client, name: string): Promise<TopicIdentity> {
  const { id, partitions } = await withPartitions(client, name)
  return { name, id, partitions: partitions.length }
}

/** For what is asked again and again, as with each fetch: all callers of a client share one request in `TURN_MS`. */
export async function describeTopicInTurn(client: Client, name: string): Promise<TopicIdentity> {
  const { doors } = client
  const turn = turns.get(client) ?? { at: Number.NEGATIVE_INFINITY, next: undefined }
  turns.set(client, turn)
  const waitMs = turn.at + TURN_MS - doors.clock.now()
  if (waitMs > 0) {
    turn.next ??= sleep(doors, waitMs)
    await turn.next
  }
  turn.at = doors.clock.now()
  turn.next = undefined
  return describeTopic(client, name)
}

/** A broker with stale metadata may name a topic without its partitions. That count must never be used or stored. */
function withPartitions(client: Client, name: string): Promise<TopicDescription> {
  const describe = async (): Promise<TopicDescription> => {
    const [topic] = await client.admin.describeTopics([name], { offsets: false })
    if (topic !== undefined && topic.partitions.length > 0) return topic
    const text = `the brokers name no partition of '${name}'`
    throw new ActorlogError('LEADER_NOT_AVAILABLE', text, { topic: name, retriable: true })
  }
  return onceKnown(client, describe, 'LEADER_NOT_AVAILABLE')
}

/** Undefined if the topic does not exist. That is usual, so further brokers are asked, but none is waited for. */
export async function findTopic(client: Client, name: string): Promise<TopicIdentity | undefined> {
  for (let asked = 1; ; asked++) {
    const found = await unlessMissing(identify(client, name))
    if (found !== undefined || asked === BROKERS_ASKED) return found
  }
}

function unlessMissing<Found>(lookUp: Promise<Found>): Promise<Found | undefined> {
  return lookUp.catch((error: unknown) => {
    if (codeOf(error) === UNKNOWN) return undefined
    throw error
  })
}

/** The numbers of a topic's partitions, each with the topic's name. */
export function partitionsOf({ name, partitions }: TopicIdentity): TopicPartition[] {
  return Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition }))
}

/** Repeats a call about a topic that exists, as a broker learns of a new one a moment after its creation. */
export async function onceKnown<Result>(
  { doors }: Client,
  call: () => Promise<Result>,
  notYet: string = UNKNOWN,
  withinMs: number = KNOWN_WITHIN_MS,
): Promise<Result> {
  const endsAt = doors.clock.now() + withinMs
  for (;;) {
    try {
      return await call()
    } catch (error) {
      if (codeOf(error) !== notYet || doors.clock.now() > endsAt) throw error
    }
    await sleep(doors, RETRY_MS)
  }
}
