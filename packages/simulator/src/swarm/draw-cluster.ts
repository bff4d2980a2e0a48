// The cluster and topics for a seed: sizes and settings that make rare events frequent.

import type { FaultBudget } from '@actorlog/chaos/faults'
import type { ClusterPlan, NetworkPlan, TopicPlan } from '@actorlog/chaos/plan'
import { pick } from '@actorlog/chaos/plan'
import type { Random } from '@actorlog/io-interfaces'

/** Three brokers are the most common size; one and five are where bugs have been found least. */
const SIZES = [1, 2, 3, 3, 3, 3, 3, 4, 5, 5]
const TOPIC_NAMES = ['orders', 'payments', 'clicks']
const PARTITIONS_MAX = 6
const UNCLEAN_RATE = 0.1

/** Values worth trying; settings that are not drawn keep their defaults. */
const PROPERTIES: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['replica.lag.time.max.ms', ['2000', '5000', '10000', '30000']],
  ['broker.session.timeout.ms', ['3000', '6000', '9000', '18000']],
  ['group.initial.rebalance.delay.ms', ['0', '500', '3000']],
  ['replica.fetch.wait.max.ms', ['200', '500', '1000']],
]
/** Frequent metadata snapshots, and a metadata log that deletes its beginning. */
const QUORUM_PROPERTIES: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['metadata.log.max.record.bytes.between.snapshots', ['500', '3000', '20000']],
  ['metadata.max.retention.bytes', ['1', '10000']],
  ['internal.metadata.log.segment.bytes', ['65536']],
]
/** Voters are kept in the log; one that returns without its disk rejoins them automatically. */
const VOTER_PROPERTIES: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['controller.quorum.bootstrap.servers', ['localhost:9093']],
  ['controller.quorum.auto.join.enable', ['true']],
]
/** Kafka's default of 50 partitions is a lot of logs for one or two groups: most runs get fewer. */
const GROUP_PROPERTIES: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['offsets.topic.num.partitions', ['1', '2', '3', '3', '3', '4', '5', '7', '10', '50']],
]
/** Fewer fetch sessions than readers, so that they evict each other. */
const SESSION_PROPERTIES: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['max.incremental.fetch.session.cache.slots', ['1', '2', '3', '5']],
]
/** Short timeouts: silent brokers are dropped soon, and rare events happen again and again. */
const HASTY_PROPERTIES: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['broker.session.timeout.ms', ['1500', '2500']],
  ['broker.heartbeat.interval.ms', ['300']],
  ['replica.lag.time.max.ms', ['1000', '2000']],
  ['replica.fetch.wait.max.ms', ['100', '250']],
]
/**
 * The defaults suit voters in one place, which drop a broker after a missed heartbeat: slow networks need longer
 * timeouts.
 */
const PATIENT_PROPERTIES = {
  'broker.session.timeout.ms': '9000',
  'controller.quorum.fetch.timeout.ms': '6000',
  'controller.quorum.election.timeout.ms': '3000',
}
/** Followers that fetch little at a time, or wait for more: none may be starved by that. */
const REPLICATION_PROPERTIES: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['replica.fetch.max.bytes', ['1000', '10000']],
  ['replica.fetch.response.max.bytes', ['2000', '20000']],
  ['replica.fetch.min.bytes', ['500', '5000']],
]
/** By default, most runs would end before the first checkpoint. */
const CHECKPOINT_PROPERTIES: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['log.flush.offset.checkpoint.interval.ms', ['200', '1000', '5000']],
  ['replica.high.watermark.checkpoint.interval.ms', ['200', '1000']],
]
/** Rebalances leaders within the run, so that a broker can lose the same partition twice. */
const LEADER_PROPERTIES: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['leader.imbalance.check.interval.seconds', ['1', '2', '5']],
]
const LEADER_RATE = 0.5
/** Bytes per second between the disks of a broker: without a limit, moving these small logs would take no time. */
const MOVE_PROPERTIES: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['replica.alter.log.dirs.io.max.bytes.per.second', ['1000', '5000', '30000']],
]
const MOVE_RATE = 0.7
/** Allows short sessions, so that silent members expire within the run. */
const SESSIONS = {
  'group.min.session.timeout.ms': '1000',
  'group.consumer.min.session.timeout.ms': '8000',
  'group.consumer.session.timeout.ms': '8000',
  'group.consumer.min.heartbeat.interval.ms': '1000',
  'group.consumer.heartbeat.interval.ms': '1000',
}
/** Few coordinators, so that faults meet them, and timeouts that are noticed within the run. */
const TRANSACTIONS = {
  'transaction.state.log.num.partitions': '3',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '1000',
}
/** Locks expire, and the share coordinators take snapshots and prune their logs, within the run. */
const SHARE_GROUPS = {
  'group.share.min.record.lock.duration.ms': '3000',
  'group.share.record.lock.duration.ms': '3000',
  'share.coordinator.state.topic.num.partitions': '3',
  'share.coordinator.snapshot.update.records.per.snapshot': '20',
  'share.coordinator.state.topic.prune.interval.ms': '4000',
  'share.coordinator.cold.partition.snapshot.interval.ms': '6000',
}
/** As `SESSIONS`, and each task with state has a standby copy. */
const STREAMS_GROUPS = {
  'group.streams.min.session.timeout.ms': '8000',
  'group.streams.session.timeout.ms': '8000',
  'group.streams.min.heartbeat.interval.ms': '1000',
  'group.streams.heartbeat.interval.ms': '1000',
  'group.streams.num.standby.replicas': '1',
}
/** By default, offsets expire at intervals of ten minutes, longer than most runs. */
const EXPIRY_PROPERTIES: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['offsets.retention.check.interval.ms', ['1000', '2000', '5000']],
]
const CONFIGS: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['flush.messages', ['1', '7', '100']],
  ['message.timestamp.type', ['CreateTime', 'LogAppendTime']],
  ['segment.bytes', ['1048576', '4194304']],
  ['internal.segment.bytes', ['2048', '16384', '131072']],
]
/** Index entries for each batch or every few batches, and answers that wait for the disk. */
const LATER_CONFIGS: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['index.interval.bytes', ['0', '200', '1000']],
  ['flush.ms', ['0', '50']],
]
/** With racks, readers may be sent to replicas in their own rack. */
const NEAREST_REPLICA = {
  'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
}
const NEAREST_RATE = 0.7
const SET_RATE = 0.35
/** The share of clusters with dedicated controllers. */
const APART_RATE = 0.15
/** The share of clusters whose brokers have a second disk. */
const SECOND_DISK_RATE = 0.25
/** Real brokers have processing times, and some are always behind. */
const MESSAGES_US = [0, 0, 10, 100, 300, 1_000]
const QUORUM_RATE = 0.6
const HASTY_RATE = 0.4
const APPETITE_RATE = 0.25
/** On slower networks sessions would time out without a fault: a heartbeat may travel in many pieces. */
const HASTY_DELAY_MS_MAX = 50

/** True when messages may take so long that timeouts for a single place are too short. */
export function isSlow({ delayMsMax }: NetworkPlan): boolean {
  return delayMsMax > HASTY_DELAY_MS_MAX
}

export function drawCluster(random: Random, brokers?: number): ClusterPlan {
  const count = brokers ?? pick(SIZES, random)
  const hasRacks = random.below(3) === 0
  const racks = hasRacks ? Array.from({ length: count }, (_, at) => `rack-${(at % 3) + 1}`) : []
  const properties = drawSettings(PROPERTIES, random)
  const network = drawNetwork(random)
  // Drawn last, so that everything above stays as it was for known seeds.
  Object.assign(properties, drawSettings(QUORUM_PROPERTIES, random, QUORUM_RATE))
  Object.assign(properties, drawSettings(VOTER_PROPERTIES, random, QUORUM_RATE))
  const areApart = random.next() < APART_RATE
  const disks = random.next() < SECOND_DISK_RATE ? { disks: 2 } : {}
  Object.assign(properties, drawSettings(GROUP_PROPERTIES, random, 1))
  if (random.next() < HASTY_RATE && !isSlow(network))
    Object.assign(properties, drawSettings(HASTY_PROPERTIES, random, 1))
  if (isSlow(network)) Object.assign(properties, PATIENT_PROPERTIES)
  Object.assign(properties, drawSettings(SESSION_PROPERTIES, random))
  const messageUs = pick(MESSAGES_US, random)
  const appetite = drawSettings(REPLICATION_PROPERTIES, random, APPETITE_RATE)
  // Waiting for more than the limit allows would return a little data after each timeout, and never catch up.
  if (Object.keys(appetite).length > 1) delete appetite['replica.fetch.min.bytes']
  if (!isSlow(network)) Object.assign(properties, appetite)
  Object.assign(properties, drawSettings(CHECKPOINT_PROPERTIES, random))
  if (random.next() < NEAREST_RATE && hasRacks) Object.assign(properties, NEAREST_REPLICA)
  Object.assign(properties, drawSettings(LEADER_PROPERTIES, random, LEADER_RATE))
  if (disks.disks !== undefined)
    Object.assign(properties, drawSettings(MOVE_PROPERTIES, random, MOVE_RATE))
  Object.assign(properties, SESSIONS, TRANSACTIONS, drawSettings(EXPIRY_PROPERTIES, random))
  Object.assign(properties, SHARE_GROUPS, STREAMS_GROUPS)
  const pace = messageUs > 0 ? { messageUs } : {}
  const cluster = { brokers: count, ...disks, ...pace, properties, racks, network }
  return areApart ? { ...cluster, controllers: 3 } : cluster
}

export function drawTopics(
  random: Random,
  brokers: number,
  budgets: readonly FaultBudget[],
): readonly TopicPlan[] {
  const count = 1 + random.below(TOPIC_NAMES.length)
  const topics = TOPIC_NAMES.slice(0, count).map((name) => {
    const replicas = random.below(4) === 0 ? 1 + random.below(brokers) : Math.min(3, brokers)
    const inSyncMin = Math.max(1, replicas - 1 - (random.below(5) === 0 ? 1 : 0))
    const isUnclean = random.next() < UNCLEAN_RATE && budgets.includes('unclean')
    const partitions = 1 + random.below(PARTITIONS_MAX)
    const config = {
      'min.insync.replicas': String(inSyncMin),
      ...(isUnclean ? { 'unclean.leader.election.enable': 'true' } : {}),
      ...drawSettings(CONFIGS, random),
    }
    return { name, partitions, replicas, config }
  })
  return topics.map((topic) => {
    return { ...topic, config: { ...topic.config, ...drawSettings(LATER_CONFIGS, random) } }
  })
}

function drawNetwork(random: Random): NetworkPlan {
  const delayMsMin = pick([0.05, 0.2, 1, 5], random)
  return {
    delayMsMin,
    delayMsMax: Number((delayMsMin * pick([1, 3, 10, 40], random)).toPrecision(3)),
    slowRate: pick([0, 0, 0.001, 0.02], random),
    // Rare, since each piece is an event, and fault N16 slices streams too.
    segmentBytesMax: pick([0, 0, 0, 0, 0, 64, 1460, 1460], random),
  }
}

function drawSettings(
  from: readonly (readonly [name: string, values: readonly string[]])[],
  random: Random,
  rate = SET_RATE,
): Record<string, string> {
  const settings: Record<string, string> = {}
  for (const [name, values] of from) {
    // Always makes both draws, so that setting one does not change the next.
    const [isSet, value] = [random.next() < rate, pick(values, random)]
    if (isSet) settings[name] = value
  }
  return settings
}
