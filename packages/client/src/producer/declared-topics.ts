// Creates the missing topic of a send as its `topic()` value says. A broker that creates it by itself, for a Metadata
// request, would give it the cluster's defaults.

import { errorCodes } from '@actorlog/protocol'
import { type Calls, callsFor } from '../admin/calls.ts'
import { describeConfigs } from '../admin/config-calls.ts'
import { createTopics } from '../admin/topic-calls.ts'
import { ActorlogError } from '../errors.ts'
import type { AnyTopic } from '../topic.ts'
import type { Cluster } from '../wire/cluster.ts'

const AUTO_CREATE = 'auto.create.topics.enable'

/** Whether the topic says how it is to be created. */
export function isDeclared({ partitions, replicas, config }: AnyTopic): boolean {
  return (partitions ?? replicas ?? config) !== undefined
}

/** Does nothing if the topic exists, or if the brokers let no send create a topic. */
export async function createIfMissing(
  cluster: Cluster,
  topic: AnyTopic,
  timeoutMs: number,
): Promise<void> {
  // Asked first: an application may have the right to write the topic, but not to create it.
  cluster.use(topic.name)
  await cluster.refresh(false, [topic.name])
  if (cluster.view.topic(topic.name) !== undefined) return
  if (cluster.missing(topic.name).errno !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION) return
  const calls = callsFor(cluster, { timeout: timeoutMs })
  if (await allowsAutoCreation(calls)) await createTopics(calls, [topic], { ifNotExists: true })
}

/** True without the right to read the setting: the right to create the topic then decides. */
async function allowsAutoCreation(calls: Calls): Promise<boolean> {
  const broker = { type: 'broker', name: String(calls.cluster.view.brokers[0]?.id) } as const
  try {
    const settings = await describeConfigs(calls, broker, [AUTO_CREATE])
    return settings.find(({ name }) => name === AUTO_CREATE)?.value !== 'false'
  } catch (error) {
    if (error instanceof ActorlogError && !error.retriable) return true
    throw error
  }
}
