// Metrics of topics and partitions, under the names of kafka_exporter and Strimzi's JMX rules.

import type { Reading } from './reading.ts'
import type { Samples } from './samples.ts'

const REPLICAS = 'kafka_server_replicamanager'

const brokerGauges = [
  ['offline', `${REPLICAS}_offlinereplicacount`, 'Replicas that are offline.'],
  ['behind', `${REPLICAS}_underreplicatedpartitions`, 'Led partitions with a replica out of sync.'],
  ['atMinimum', `${REPLICAS}_atminisrpartitioncount`, 'Led partitions at min.insync.replicas.'],
  [
    'belowMinimum',
    `${REPLICAS}_underminisrpartitioncount`,
    'Led partitions below min.insync.replicas.',
  ],
] as const

export function addTopicMetrics(samples: Samples, reading: Reading): void {
  const { status, topics } = reading
  // As in Kafka, a broker that is down reports nothing.
  const brokers = new Map(
    reading.brokers.map(({ brokerId }) => [
      brokerId,
      { offline: 0, behind: 0, atMinimum: 0, belowMinimum: 0 },
    ]),
  )
  for (const { name: topic, partitions, minInsyncReplicas, logs } of topics) {
    samples.add('kafka_topic_partitions', 'Partitions of the topic.', { topic }, partitions.length)
    for (const [partition, { leader, replicas, inSync, offline }] of partitions.entries()) {
      const labels = { topic, partition }
      const add = (name: string, help: string, value: number | boolean | undefined): void =>
        samples.add(name, help, labels, value)
      const isBehind = inSync < replicas.length
      const needed = Math.min(minInsyncReplicas, replicas.length)
      const log = logs[partition]
      add('kafka_topic_partition_current_offset', 'The high watermark.', log?.highWatermark)
      add('kafka_topic_partition_oldest_offset', 'The log start offset.', log?.logStartOffset)
      add('kafka_topic_partition_in_sync_replica', 'Replicas in sync.', inSync)
      add('kafka_topic_partition_replicas', 'Replicas assigned.', replicas.length)
      add('kafka_topic_partition_leader', "The leader's id; -1 if there is none.", leader)
      add(
        'kafka_topic_partition_leader_is_preferred',
        '1 if the first replica leads.',
        leader === replicas[0],
      )
      add(
        'kafka_topic_partition_under_replicated_partition',
        '1 if a replica is not in sync.',
        isBehind,
      )
      add(
        'kafka_cluster_partition_atminisr',
        '1 if one more lost replica stops writes.',
        inSync === needed,
      )
      add(
        'kafka_cluster_partition_underminisr',
        '1 if too few replicas are in sync for acks=all.',
        inSync < needed,
      )
      for (const id of offline) {
        const counts = brokers.get(id)
        if (counts !== undefined) counts.offline++
      }
      const counts = brokers.get(leader)
      if (counts === undefined) continue
      if (isBehind) counts.behind++
      if (inSync === needed) counts.atMinimum++
      if (inSync < needed) counts.belowMinimum++
    }
  }
  // No broker has told of the topics.
  if (status.topics === null) return
  for (const [broker, counts] of brokers) {
    for (const [field, name, help] of brokerGauges)
      samples.add(name, help, { broker }, counts[field])
  }
}
