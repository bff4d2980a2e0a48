// Topics that keep the newest record of each key, in clusters that compact during the run; the topic of groups is
// compacted too.

import type { ClusterPlan, TopicPlan } from '@actorlog/chaos/plan'
import { pick } from '@actorlog/chaos/plan'
import type { Random } from '@actorlog/io-interfaces'
import type { RandomKey } from '@actorlog/runtime'

/** The share of clusters with compaction, and of their topics that use it. */
const CLUSTER_RATE = 0.3
const TOPIC_RATE = 0.7
const POLICIES = ['compact', 'compact', 'compact', 'compact,delete']
/** The active segment is never compacted, so there must be several. */
const SEGMENT_BYTES = ['1024', '4096', '16384']
const DIRTY_RATIOS = ['0', '0.1', '0.5']
const DELETE_DELAYS_MS = ['0', '1000', '60000']
/** Mostly longer than the largest clock error in a run, so that tombstones are kept. */
const DELETE_RETENTIONS_MS = ['2592000000', '2592000000', '2592000000', '1000', '0']
/** The share of topics with expiring tombstones that get one replica: a follower that is down may miss a tombstone. */
const ALONE_RATE = 0.5
const BACKOFFS_MS = ['100', '500', '3000']
const OFFSETS_SEGMENT_BYTES = ['2048', '16384', '104857600']
/** The share of those clusters whose cleaners have memory for only a few keys: a round ends when it is full. */
const FORGETFUL_RATE = 0.4
/** The least memory for a cleaner, and the load factors that give 4, 8 and 13 keys. */
const MEMORY_BYTES = '1048577'
const LOAD_FACTORS = ['0.0001', '0.0002', '0.0003']

/** Enables compaction for some topics in some clusters. Each draws from its own random stream. */
export function drawCompaction(
  key: RandomKey,
  cluster: ClusterPlan,
  topics: readonly TopicPlan[],
): { readonly cluster: ClusterPlan; readonly topics: readonly TopicPlan[] } {
  const random = key.stream()
  if (random.next() >= CLUSTER_RATE) return { cluster, topics }
  const properties = {
    ...cluster.properties,
    'log.initial.task.delay.ms': '0',
    'log.cleaner.backoff.ms': pick(BACKOFFS_MS, random),
    'offsets.topic.segment.bytes': pick(OFFSETS_SEGMENT_BYTES, random),
    ...drawMemory(key.child('memory').stream()),
  }
  return {
    cluster: { ...cluster, properties },
    topics: topics.map((topic) => compacted(key.child(topic.name), topic)),
  }
}

function drawMemory(random: Random): Readonly<Record<string, string>> {
  if (random.next() >= FORGETFUL_RATE) return {}
  return {
    'log.cleaner.dedupe.buffer.size': MEMORY_BYTES,
    'log.cleaner.io.buffer.load.factor': pick(LOAD_FACTORS, random),
  }
}

function compacted(key: RandomKey, topic: TopicPlan): TopicPlan {
  const random = key.stream()
  if (random.next() >= TOPIC_RATE) return topic
  const config = {
    ...topic.config,
    'cleanup.policy': pick(POLICIES, random),
    'internal.segment.bytes': pick(SEGMENT_BYTES, random),
    'min.cleanable.dirty.ratio': pick(DIRTY_RATIOS, random),
    'file.delete.delay.ms': pick(DELETE_DELAYS_MS, random),
    'delete.retention.ms': pick(DELETE_RETENTIONS_MS, random),
  }
  const isForgotten = config['delete.retention.ms'] !== DELETE_RETENTIONS_MS[0]
  if (!isForgotten || random.next() >= ALONE_RATE) return { ...topic, config }
  return { ...topic, replicas: 1, config: { ...config, 'min.insync.replicas': '1' } }
}
