// Metrics that only the brokers know: Strimzi's names for the controller, logs and traffic, and ours for actors.

import type { BrokerMeasures } from '@actorlog/broker'
import { quantile, unpack } from '@actorlog/telemetry'
import type { ClusterStatus, RunningCluster } from '../running-cluster.ts'
import { version } from '../version.ts'
import type { Samples } from './samples.ts'

const ACTORS_MAX = 100_000

const topicCounters = [
  ['messagesIn', 'messagesin', 'Records appended.'],
  ['bytesIn', 'bytesin', 'Bytes appended.'],
  ['bytesOut', 'bytesout', 'Bytes sent to consumers.'],
  ['produceRequests', 'totalproducerequests', 'Partitions in produce requests.'],
  ['failedProduceRequests', 'failedproducerequests', 'Those that were refused.'],
  ['fetchRequests', 'totalfetchrequests', 'Partitions in fetch responses.'],
  ['failedFetchRequests', 'failedfetchrequests', 'Those with an error.'],
] as const

export function addClusterMetrics(samples: Samples, status: ClusterStatus): void {
  const controller = (name: string, help: string, value: number): void =>
    samples.add(`kafka_controller_kafkacontroller_${name}`, help, {}, value)
  const running = status.brokers.filter(({ state }) => state === 'running')
  samples.add(
    'actorlog_info',
    'The version and the cluster id.',
    { version, cluster_id: status.clusterId },
    1,
  )
  samples.add('kafka_brokers', 'Brokers that are running.', {}, running.length)
  controller(
    'activecontrollercount',
    '1 if there is an active controller.',
    status.controllerId < 0 ? 0 : 1,
  )
  controller('offlinepartitionscount', 'Partitions without a leader.', status.offline)
  controller('globalpartitioncount', 'Partitions of all topics.', status.partitions)
  controller('globaltopiccount', 'Topics.', status.topics)
  for (const { id: broker, state, leads, replicas, counters } of status.brokers) {
    const add = (name: string, help: string, value: number | boolean | undefined): void =>
      samples.add(name, help, { broker }, value)
    add('actorlog_broker_up', '1 if the broker is running.', state === 'running')
    add('kafka_server_replicamanager_leadercount', 'Partitions that the broker leads.', leads)
    add('kafka_server_replicamanager_partitioncount', 'Replicas on the broker.', replicas)
    add(
      'actorlog_actor_messages_total',
      'Messages that actors have handled.',
      counters['actors.received'],
    )
    add(
      'actorlog_actor_restarts_total',
      'Actors restarted after a failure.',
      counters['actors.restarts'],
    )
    add(
      'actorlog_dead_letters_total',
      'Messages to actors that were gone.',
      counters['actors.dead_letters'],
    )
    add(
      'actorlog_heap_used_bytes',
      "The broker's JavaScript heap.",
      counters['memory.heap_used_bytes'],
    )
  }
}

/** `topics`: those whose names may be shown. */
export function addBrokerMetrics(
  samples: Samples,
  brokers: readonly BrokerMeasures[],
  topics: ReadonlySet<string>,
): void {
  for (const { brokerId: broker, replicas, traffic } of brokers) {
    for (const { topic, partition, sizeBytes, logStartOffset, endOffset } of replicas) {
      if (!topics.has(topic)) continue
      const labels = { broker, topic, partition }
      samples.add('kafka_log_log_size', 'Bytes of the replica.', labels, sizeBytes)
      samples.add(
        'kafka_log_log_logstartoffset',
        "The replica's first offset.",
        labels,
        logStartOffset,
      )
      samples.add('kafka_log_log_logendoffset', "The replica's next offset.", labels, endOffset)
    }
    for (const { topic, ...counts } of traffic?.topics.filter((it) => topics.has(it.topic)) ?? []) {
      for (const [field, name, help] of topicCounters) {
        samples.add(
          `kafka_server_brokertopicmetrics_${name}_total`,
          help,
          { broker, topic },
          counts[field],
        )
      }
    }
    for (const { request, total } of traffic.requests) {
      const times = unpack(total)
      samples.add(
        'kafka_network_requestmetrics_requests_total',
        'Requests answered.',
        { broker, request },
        times.count,
      )
      for (const q of ['0.50', '0.75', '0.95', '0.98', '0.99', '0.999']) {
        const help = "From a request's arrival to its answer, since the broker's start."
        const ms = times.count === 0 ? undefined : quantile(times, Number(q)) / 1000
        samples.add(
          'kafka_network_requestmetrics_totaltimems',
          help,
          { broker, request, quantile: q },
          ms,
        )
      }
    }
  }
}

export async function addActorMetrics(samples: Samples, { actors }: RunningCluster): Promise<void> {
  const listing = await actors.list({ limit: ACTORS_MAX })
  for (const { name: thread, broker, ringFill } of listing.threads) {
    samples.add(
      'actorlog_ring_fill_ratio',
      "The fill of the thread's fullest ring.",
      { broker, thread },
      ringFill,
    )
  }
  for (const { broker, kind, mailbox } of listing.actors) {
    samples.add('actorlog_actors', 'Living actors.', { broker, kind }, 1)
    samples.add(
      'actorlog_mailbox_depth',
      'Messages waiting in mailboxes.',
      { broker, kind },
      mailbox,
    )
    if (kind !== 'connection') continue
    samples.add(
      'kafka_server_socket_server_metrics_connection_count',
      'Open client connections.',
      { broker },
      1,
    )
  }
}
