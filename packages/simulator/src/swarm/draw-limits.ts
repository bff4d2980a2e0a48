// Settings at the ends of their ranges, where a comparison or a timer is most likely to be wrong. A cluster keeps its
// promises with each of them; an end at which none could, such as a session of 1 ms, is left out.

import type { ClusterPlan } from '@actorlog/chaos/plan'
import { pick } from '@actorlog/chaos/plan'
import type { Random } from '@actorlog/io-interfaces'
import { isSlow } from './draw-cluster.ts'

const INT_MAX = '2147483647'
const LONG_MAX = '9223372036854775807'
/** The share of clusters that get any, and of these settings in such a cluster. */
const CLUSTER_RATE = 0.15
const SETTING_RATE = 0.3
/** With these, followers fetch without a pause, and only the network's delay bounds the events of a run. */
const NEVER_WAITING = ['replica.fetch.min.bytes', 'replica.fetch.wait.max.ms']
/** Nor do they wait if this is 0: as in Kafka, a leader waits for no more bytes than its response may have. */
const RESPONSE_BYTES = 'replica.fetch.response.max.bytes'
/** If this is 0, a follower gets one batch in a round trip, as in Kafka. On a slow network it never catches up. */
const PARTITION_BYTES = 'replica.fetch.max.bytes'
const ONE_BATCH_DELAY_MS_MAX = 5
const PACED = { delayMsMin: 5, delayMsMax: 15 }
/** Without a session each such fetch is a message to every partition, and slower brokers would do nothing else. */
const PACED_MESSAGE_US_MAX = 100

/** By the name of a broker setting. */
export const SETTING_LIMITS: Readonly<Record<string, readonly string[]>> = {
  'replica.fetch.min.bytes': ['-2147483648', '0'],
  'replica.fetch.wait.max.ms': ['0'],
  'replica.fetch.max.bytes': ['0', INT_MAX],
  'replica.fetch.response.max.bytes': ['0', INT_MAX],
  'replica.fetch.backoff.ms': ['0'],
  'fetch.max.bytes': ['1024', INT_MAX],
  'max.incremental.fetch.session.cache.slots': ['0', INT_MAX],
  'message.max.bytes': [INT_MAX],
  'socket.request.max.bytes': [INT_MAX],
  'connections.max.idle.ms': ['-1', LONG_MAX],
  'log.flush.interval.messages': ['1', LONG_MAX],
  'log.flush.interval.ms': ['0', LONG_MAX],
  'log.flush.offset.checkpoint.interval.ms': [INT_MAX],
  'log.index.interval.bytes': ['0', INT_MAX],
  'log.roll.ms': [LONG_MAX],
  'log.segment.bytes': ['1048576', INT_MAX],
  'replica.high.watermark.checkpoint.interval.ms': [LONG_MAX],
  'leader.imbalance.check.interval.seconds': ['1', LONG_MAX],
  'metadata.log.max.record.bytes.between.snapshots': ['1', LONG_MAX],
  'metadata.max.retention.bytes': ['-1', '0', LONG_MAX],
  'offsets.load.buffer.size': ['1', INT_MAX],
  'offsets.retention.check.interval.ms': [LONG_MAX],
  'offsets.retention.minutes': [INT_MAX],
  'transaction.state.log.load.buffer.size': ['1', INT_MAX],
  'transaction.max.timeout.ms': [INT_MAX],
  'group.max.session.timeout.ms': [INT_MAX],
}

/** The cluster, or now and then one with some of its settings at a limit. */
export function drawLimits(random: Random, cluster: ClusterPlan): ClusterPlan {
  if (random.next() >= CLUSTER_RATE || isSlow(cluster.network)) return cluster
  const drawn = Object.entries(SETTING_LIMITS).flatMap(([name, values]) =>
    random.next() < SETTING_RATE ? [[name, pick(values, random)] as const] : [],
  )
  const neverWaits = drawn.some(
    ([name, value]) => NEVER_WAITING.includes(name) || (name === RESPONSE_BYTES && value === '0'),
  )
  const isTooSlow = neverWaits && (cluster.messageUs ?? 0) > PACED_MESSAGE_US_MAX
  const getsOneBatch = drawn.some(([name, value]) => name === PARTITION_BYTES && value === '0')
  const delayMsMax = Math.min(cluster.network.delayMsMax, ONE_BATCH_DELAY_MS_MAX)
  const network = getsOneBatch ? { ...cluster.network, delayMsMax } : cluster.network
  return {
    ...cluster,
    ...(isTooSlow && { messageUs: PACED_MESSAGE_US_MAX }),
    properties: { ...cluster.properties, ...Object.fromEntries(drawn) },
    network: neverWaits ? { ...cluster.network, ...PACED } : network,
  }
}
