// Finds out whether the leaders in the view have been replaced. A deposed leader goes on answering as if it led, but
// its successor is one of the replicas, and knows better.

import { type MetadataResponse, metadataApi } from '@actorlog/protocol/client'
import type { TopicPartition } from '../consumer/consumer.ts'
import type { BrokerLink } from './broker-link.ts'
import type { Cluster } from './cluster.ts'
import { staggerMs } from './first-answer.ts'

/** Those with an overdue response are not asked again, so that a silent broker does not delay every call. */
const silent = new WeakSet<BrokerLink>()

/** Moves the partitions, which must be in the view, to the newest leader that a replica names in time. */
export async function confirmLeaders(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
): Promise<void> {
  const replicas = partitions.flatMap(({ topic, partition }) => {
    const ids = cluster.view.topic(topic)?.partitions[partition]?.replicas ?? []
    return ids.length > 1 ? ids : []
  })
  const topics = [...new Set(partitions.map(({ topic }) => topic))].map((name) => ({ name }))
  const ask = async (link: BrokerLink, done: () => void): Promise<void> => {
    const cancel = cluster.doors.timer(staggerMs, () => {
      silent.add(link)
      done()
    })
    const request = { topics, allowAutoTopicCreation: false }
    // A broker that is down must not stop the call, and the other replicas learn of an election too.
    const response = await link.call(metadataApi, () => request).catch(() => undefined)
    cancel()
    silent.delete(link)
    if (response !== undefined) applyLeaders(cluster, response)
    done()
  }
  const links = [...new Set(replicas)].flatMap((id) => cluster.link(id, 'leaders') ?? [])
  await Promise.all(
    links.map((link) => silent.has(link) || new Promise<void>((done) => void ask(link, done))),
  )
}

/** Only leaders with a higher epoch: the rest of a response may be stale. */
function applyLeaders(cluster: Cluster, { topics }: MetadataResponse): void {
  for (const { name, topicId, partitions } of topics) {
    const known = name === null ? undefined : cluster.view.topic(name)
    if (known?.id !== topicId) continue
    for (const { partitionIndex, leaderId, leaderEpoch } of partitions)
      if (leaderEpoch > (known.partitions[partitionIndex]?.leaderEpoch ?? leaderEpoch))
        cluster.leaderMoved(known.name, partitionIndex, { leaderId, leaderEpoch })
  }
}
