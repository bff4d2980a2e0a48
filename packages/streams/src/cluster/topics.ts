// Creates the topics that hold the state of actors and processors.
import type { Client, NewTopic } from '@actorlog/client'
import { codeOf } from '@actorlog/runtime/actors'

const REPLICAS_MAX = 3

/** A topic that keeps the latest record of each key. Only closed segments are compacted, so they are small. */
export const COMPACTED: NonNullable<NewTopic['config']> = {
  'cleanup.policy': 'compact',
  'segment.bytes': 64 * 1024 * 1024,
}

/** Creates a topic unless it exists, by default with up to three replicas; resolves with its number of partitions. */
export async function ensureTopic(client: Client, topic: NewTopic): Promise<number> {
  try {
    return await partitionsOf(client, topic.name)
  } catch (error) {
    if (codeOf(error) !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error
  }
  const { brokers } = await client.admin.describeCluster()
  const replicas = topic.replicas ?? Math.min(REPLICAS_MAX, brokers.length)
  const [created] = await client.admin.createTopics({ ...topic, replicas }, { ifNotExists: true })
  return created?.partitions ?? onceKnown(() => partitionsOf(client, topic.name))
}

export async function partitionsOf(client: Client, name: string): Promise<number> {
  const [topic] = await client.admin.describeTopics([name], { offsets: false })
  return topic?.partitions.length ?? 0
}

const KNOWN_WITHIN_MS = 10_000
const RETRY_MS = 50

/** Repeats a call about a topic that exists, as a broker learns of a new one a moment after its creation. */
export async function onceKnown<Result>(call: () => Promise<Result>): Promise<Result> {
  const endsAt = performance.now() + KNOWN_WITHIN_MS
  for (;;) {
    try {
      return await call()
    } catch (error) {
      if (codeOf(error) !== 'UNKNOWN_TOPIC_OR_PARTITION' || performance.now() > endsAt) throw error
    }
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS))
  }
}
