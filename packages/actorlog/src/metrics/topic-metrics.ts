// Metrics of topics and groups, as a client sees them, under the names of kafka_exporter, kafka-lag-exporter and
// Strimzi's JMX rules.

import type { Admin, TopicDescription } from '@actorlog/client'
import { partitionName } from '../partitions/partition-name.ts'
import type { LagClock } from './lag-clock.ts'
import type { Samples } from './samples.ts'

/** A paused broker must not hold up the scrape. */
const call = { timeout: 2000 }

/** Resolves to the topics that the client may describe. */
export async function addTopicMetrics(
  samples: Samples,
  admin: Admin,
  clock: LagClock,
): Promise<ReadonlySet<string>> {
  const names = (await admin.listTopics({ ...call, internal: true })).map(({ name }) => name)
  const topics = await admin
    .describeTopics(names, call)
    .catch(() => admin.describeTopics(names, { ...call, offsets: false }))
  const minimums = await Promise.all(names.map((name) => minimumOf(admin, name)))
  const ends = new Map<string, bigint>()
  for (const [at, topic] of topics.entries()) {
    addTopic(samples, topic, minimums[at] ?? 1)
    for (const { partition, highWatermark } of topic.partitions) {
      if (highWatermark !== undefined)
        ends.set(partitionName({ topic: topic.name, partition }), highWatermark)
    }
  }
  clock.record(ends, Date.now())
  return new Set(names)
}

async function minimumOf(admin: Admin, name: string): Promise<number | undefined> {
  const settings = await admin.describeConfigs({ type: 'topic', name }, call).catch(() => [])
  const value = settings.find((setting) => setting.name === 'min.insync.replicas')?.value
  return value ? Number(value) : undefined
}

function addTopic(
  samples: Samples,
  { name: topic, partitions }: TopicDescription,
  minimum: number,
): void {
  samples.add('kafka_topic_partitions', 'Partitions of the topic.', { topic }, partitions.length)
  for (const {
    partition,
    leader,
    replicas,
    isr,
    offlineReplicas,
    logStartOffset,
    highWatermark,
  } of partitions) {
    const add = (name: string, help: string, value: number | bigint | boolean | undefined): void =>
      samples.add(`kafka_${name}`, help, { topic, partition }, value)
    const isBehind = isr.length < replicas.length
    const needed = Math.min(minimum, replicas.length)
    add('topic_partition_current_offset', 'The high watermark.', highWatermark)
    add('topic_partition_oldest_offset', 'The log start offset.', logStartOffset)
    add('topic_partition_in_sync_replica', 'Replicas in sync.', isr.length)
    add('topic_partition_replicas', 'Replicas assigned.', replicas.length)
    add('topic_partition_leader', "The leader's id; -1 if there is none.", leader)
    add(
      'topic_partition_leader_is_preferred',
      '1 if the first replica leads.',
      leader === replicas[0],
    )
    add('topic_partition_under_replicated_partition', '1 if a replica is not in sync.', isBehind)
    add(
      'cluster_partition_atminisr',
      '1 if one more lost replica stops writes.',
      isr.length === needed,
    )
    add(
      'cluster_partition_underminisr',
      '1 if too few replicas are in sync for acks=all.',
      isr.length < needed,
    )
    const ofBroker = (broker: number, name: string, help: string, value: boolean): void =>
      samples.add(`kafka_server_replicamanager_${name}`, help, { broker }, value)
    for (const broker of replicas) {
      const leads = broker === leader
      ofBroker(
        broker,
        'offlinereplicacount',
        'Replicas that are offline.',
        offlineReplicas.includes(broker),
      )
      ofBroker(
        broker,
        'underreplicatedpartitions',
        'Led partitions with a replica out of sync.',
        leads && isBehind,
      )
      ofBroker(
        broker,
        'atminisrpartitioncount',
        'Led partitions at min.insync.replicas.',
        leads && isr.length === needed,
      )
      ofBroker(
        broker,
        'underminisrpartitioncount',
        'Led partitions below min.insync.replicas.',
        leads && isr.length < needed,
      )
    }
  }
}

export async function addGroupMetrics(
  samples: Samples,
  admin: Admin,
  clock: LagClock,
): Promise<void> {
  const names = (await admin.listGroups(call)).map(({ group }) => group)
  // One group without a coordinator, or deleted meanwhile, must not hide the others.
  const described = await Promise.all(
    names.map((name) => admin.describeGroups([name], call).catch(() => [])),
  )
  for (const { group, members, offsets } of described.flat()) {
    samples.add(
      'kafka_consumergroup_members',
      'Members of the group.',
      { consumergroup: group },
      members.length,
    )
    for (const { topic, partition, committed, lag } of offsets) {
      const [exporter, lagExporter] = [
        { consumergroup: group, topic, partition },
        { group, topic, partition },
      ]
      const seconds =
        committed === undefined
          ? undefined
          : clock.secondsBehind(partitionName(exporter), committed, Date.now())
      samples.add(
        'kafka_consumergroup_current_offset',
        'The committed offset.',
        exporter,
        committed,
      )
      samples.add('kafka_consumergroup_lag', 'Records after the committed offset.', exporter, lag)
      samples.add(
        'kafka_consumergroup_lag_sum',
        'The lag in all partitions of a topic.',
        { consumergroup: group, topic },
        lag,
      )
      samples.add(
        'kafka_consumergroup_group_lag',
        'Records after the committed offset.',
        lagExporter,
        lag,
      )
      samples.add(
        'kafka_consumergroup_group_lag_seconds',
        'For how long scrapes have seen the next record wait.',
        lagExporter,
        seconds,
      )
    }
  }
}
