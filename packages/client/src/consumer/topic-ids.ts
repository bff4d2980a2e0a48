// Finds out which topic an offset belongs to, so that the offset skips no records of a later topic of that name.
// The first fetch response shows the id too, but a pause, `minBytes` or an absent leader can put that off for long.
// The view alone cannot tell: it may still hold a topic that was deleted before the offset was taken.

import { ZERO_UUID } from '@actorlog/bytes'
import { metadataApi } from '@actorlog/protocol/client/03-metadata'
import { Deadline } from '../deadline.ts'
import type { AnyTopic } from '../topic.ts'
import type { BrokerLink } from '../wire/broker-link.ts'
import type { Cluster } from '../wire/cluster.ts'
import type { TopicPartition } from './consumer.ts'
import type { PartitionFlow } from './partition-flow.ts'

/** By name. It lacks the topics that have no id. */
export type TopicIds = ReadonlyMap<string, string>

const declared = new WeakMap<AnyTopic, string>()

/**
 * The same topic, for a consumer whose offsets in `from` and `seek` belong to this id. It marks the object, so no other
 * consumer may get that object.
 */
export function withTopicId<T extends AnyTopic>(topic: T, id: string): T {
  if (id !== ZERO_UUID) declared.set(topic, id)
  return topic
}

/**
 * Sends a request for offsets, which names its topics, behind one for their ids. A broker answers a connection in
 * order, so no id is of a later topic than its offsets.
 */
export async function askWithTopicIds<Answer>(
  cluster: Cluster,
  link: BrokerLink,
  partitions: readonly TopicPartition[],
  ask: () => Promise<Answer>,
): Promise<[Answer, TopicIds]> {
  const { view } = cluster
  const names = [...new Set(partitions.map(({ topic }) => topic))].filter(
    (name) => view.topic(name)?.hasId !== false,
  )
  const ids = new Map<string, string>()
  if (names.length === 0) return [await ask(), ids]
  // For a broker that lacks the topic: a coordinator drops the offsets only some time after a deletion.
  for (const name of names) {
    const known = view.topic(name)
    if (known !== undefined) ids.set(name, known.id)
  }
  const request = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false }
  const [{ topics }, answer] = await Promise.all([link.call(metadataApi, () => request), ask()])
  for (const { name, topicId } of topics)
    if (name !== null && topicId !== ZERO_UUID) ids.set(name, topicId)
  // A commit takes an id that differs from the view's for that of a deleted topic.
  const stale = names.filter((name) => (view.topic(name)?.id ?? ids.get(name)) !== ids.get(name))
  if (stale.length > 0) await cluster.refresh(false, stale)
  return [answer, ids]
}

/** Starts flows at offsets that the application gives. These belong to the topic that has the name at the time. */
export class GivenOffsets {
  readonly #cluster: Cluster
  readonly #typed: (name: string) => AnyTopic
  /** The flows that wait for the next lookup, each with the round in which it got its offset. */
  #waiting = new Map<PartitionFlow, number>()
  #lookups: Promise<void> = Promise.resolve()

  constructor(cluster: Cluster, typed: (name: string) => AnyTopic) {
    this.#cluster = cluster
    this.#typed = typed
  }

  begin(flow: PartitionFlow, offset: number): void {
    flow.begin(offset, -1, declared.get(this.#typed(flow.topic)))
    // Offset 0 skips nothing in any topic.
    if (offset === 0 || flow.topicId !== undefined) return
    if (this.#cluster.view.topic(flow.topic)?.hasId === false) return
    if (this.#waiting.size === 0) this.#lookups = this.#lookups.then(() => this.#lookUp())
    this.#waiting.set(flow, flow.round)
  }

  async #lookUp(): Promise<void> {
    const cluster = this.#cluster
    const rounds = this.#waiting
    this.#waiting = new Map()
    const names = [...new Set(Array.from(rounds.keys(), ({ topic }) => topic))]
    const { doors, closeSignal: signal, requestTimeoutMs } = cluster
    try {
      for (const name of names) cluster.use(name)
      await cluster.refreshWithin(new Deadline(doors, { signal }, requestTimeoutMs), names)
    } catch {
      // No broker responds. The fetcher reports that, and its first response shows the id.
      return
    }
    for (const [flow, round] of rounds) {
      const topic = cluster.view.topic(flow.topic)
      if (flow.round === round && topic?.hasId === true) flow.topicId ??= topic.id
    }
  }
}
