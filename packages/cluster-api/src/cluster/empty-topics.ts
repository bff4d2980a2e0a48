// Empties all topics by creating them anew. DeleteRecords would refuse compacted topics, and keep the offsets.

import type { Cluster as Brokers } from '@actorlog/broker'
import { ActorlogError, type Admin, type CallOptions, type NewTopic } from '@actorlog/client'
import { PARTITIONS_PER_REQUEST_MAX } from '@actorlog/metadata'

const TOPICS_AT_ONCE = 100
/** Well below the controller's limit for one request. */
const BATCH_CONFIG_CHARACTERS_MAX = 1024 * 1024
/** How often a topic is created, if other clients auto-create it each time it is gone. */
const ATTEMPTS_MAX = 10

/** Deletes `_schemas` for good, since the registry creates its own topic. */
export async function emptyTopics(
  brokers: Brokers,
  admin: Admin,
  call: CallOptions,
): Promise<void> {
  const all = (await admin.listTopics(call)).map(({ name }) => name)
  if (all.includes('_schemas')) await admin.deleteTopics(['_schemas'], call)
  const names = all.filter((name) => name !== '_schemas')
  const stored = await brokers.measures.storedSettings()
  // Describing a topic's settings costs almost as much as creating it, and most topics have none of their own.
  const isKnown = stored.length === brokers.brokers.length
  const configured = new Set(isKnown ? stored.flatMap(({ topics }) => topics) : names)
  // A caller that gives up must not leave a topic deleted.
  const { signal: _, ...uninterrupted } = call
  for (let at = 0; at < names.length; at += TOPICS_AT_ONCE) {
    const topics = await definitionsOf(
      admin,
      names.slice(at, at + TOPICS_AT_ONCE),
      configured,
      call,
    )
    for (const batch of batchesOf(topics)) await replaceTopics(admin, batch, uninterrupted)
  }
}

async function definitionsOf(
  admin: Admin,
  names: readonly string[],
  configured: ReadonlySet<string>,
  call: CallOptions,
): Promise<NewTopic[]> {
  const topics = await admin.describeTopics(names, { ...call, offsets: false })
  const definitions = topics.map(async ({ name, partitions }): Promise<NewTopic> => {
    const settings = configured.has(name)
      ? await admin.describeConfigs({ type: 'topic', name }, call)
      : []
    const own = settings.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
    const config = Object.fromEntries(own.map((each) => [each.name, each.value ?? '']))
    // A partition that is being moved has more replicas, and a new topic needs the same number in all.
    const count = partitions.reduce((least, it) => Math.min(least, it.replicas.length), Infinity)
    return { name, config, assignment: partitions.map(({ replicas }) => replicas.slice(0, count)) }
  })
  return await Promise.all(definitions)
}

/** The controller refuses too large a request as a whole, which would leave all its topics deleted. */
function* batchesOf(topics: readonly NewTopic[]): Generator<NewTopic[]> {
  let batch: NewTopic[] = []
  let [partitions, characters] = [0, 0]
  for (const topic of topics) {
    const ownPartitions = topic.assignment?.length ?? topic.partitions ?? 1
    const ownCharacters = JSON.stringify(topic.config ?? {}).length
    partitions += ownPartitions
    characters += ownCharacters
    if (partitions > PARTITIONS_PER_REQUEST_MAX || characters > BATCH_CONFIG_CHARACTERS_MAX) {
      yield batch
      batch = []
      partitions = ownPartitions
      characters = ownCharacters
    }
    batch.push(topic)
  }
  yield batch
}

async function replaceTopics(
  admin: Admin,
  topics: readonly NewTopic[],
  call: CallOptions,
): Promise<void> {
  let left = topics
  try {
    for (let attempt = 1; left.length > 0; attempt += 1) {
      const names = left.map(({ name }) => name)
      // If the deletion fails for one topic, it has still deleted the others.
      const [deletion] = await Promise.allSettled([admin.deleteTopics(names, call)])
      const ifNotExists = attempt < ATTEMPTS_MAX
      const created = await admin.createTopics(left, { ...call, ifNotExists })
      if (deletion.status === 'rejected') throw deletion.reason
      // A client has auto-created the others in between, with the brokers' defaults.
      left = left.filter(({ name }) => !created.some((it) => it.name === name))
    }
  } catch (error) {
    if (!(error instanceof ActorlogError)) throw error
    const subject = error.topic === undefined ? '' : `topic "${error.topic}": `
    throw new ActorlogError(error.code, `reset: ${subject}${error.message}`, {
      cause: error,
      hint: 'a topic may be missing or have other partitions; stop other clients, and create it again',
    })
  }
}
