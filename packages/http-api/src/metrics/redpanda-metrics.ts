// The figures that Redpanda's public metrics also have, under its names and labels.

import { mergeHistograms, unpack } from '@actorlog/telemetry'
import type { Reading } from './reading.ts'
import { REQUEST_BUCKETS } from './request-metrics.ts'
import { type Samples, sumsBy } from './samples.ts'

const requests = [
  ['produce', 'Produce', 'bytesIn'],
  ['consume', 'FetchConsumer', 'bytesOut'],
] as const

export function addRedpandaMetrics(samples: Samples, reading: Reading): void {
  const { status, brokers, topics, groups } = reading
  const ofTopic = (name: string) => ({ redpanda_namespace: 'kafka', redpanda_topic: name })
  samples.add('redpanda_cluster_brokers', 'Brokers of the cluster.', {}, status.brokers.length)
  samples.add(
    'redpanda_cluster_unavailable_partitions',
    'Partitions without a leader.',
    {},
    status.offline,
  )
  for (const { name, partitions, logs } of topics) {
    const topic = ofTopic(name)
    const epochs = partitions.reduce((sum, { leaderEpoch }) => sum + leaderEpoch, 0)
    samples.add('redpanda_kafka_partitions', 'Partitions of the topic.', topic, partitions.length)
    samples.add(
      'redpanda_kafka_replicas',
      'Its replication factor.',
      topic,
      partitions[0]?.replicas.length,
    )
    samples.add('redpanda_raft_leadership_changes', 'The sum of its leader epochs.', topic, epochs)
    for (const [at, { replicas, inSync }] of partitions.entries()) {
      const labels = { ...topic, redpanda_partition: at }
      samples.add(
        'redpanda_kafka_max_offset',
        'The high watermark.',
        labels,
        logs[at]?.highWatermark,
      )
      samples.add(
        'redpanda_kafka_under_replicated_replicas',
        'Replicas out of sync.',
        labels,
        replicas.length - inSync,
      )
    }
  }
  for (const [redpanda_request, api, field] of requests) {
    const counts = brokers.flatMap(({ traffic }) => traffic.topics)
    for (const [name, bytes] of sumsBy(
      counts,
      (it) => it.topic,
      (it) => it[field],
    )) {
      const labels = { ...ofTopic(name), redpanda_request }
      samples.add(
        'redpanda_kafka_request_bytes_total',
        'Bytes produced or consumed.',
        labels,
        bytes,
      )
    }
    const times = brokers.flatMap(({ traffic }) =>
      traffic.requests.filter((it) => it.request === api),
    )
    samples.addHistogram(
      'redpanda_kafka_request_latency_seconds',
      'From the read of a request to the write of its response.',
      { redpanda_request },
      mergeHistograms(times.map(({ total }) => unpack(total))),
      REQUEST_BUCKETS,
    )
  }
  for (const { group, offsets } of groups) {
    for (const { topic, partition, committed } of offsets) {
      const labels = { redpanda_group: group, redpanda_topic: topic, redpanda_partition: partition }
      samples.add(
        'redpanda_kafka_consumer_group_committed_offset',
        'The committed offset.',
        labels,
        committed,
      )
    }
  }
}
