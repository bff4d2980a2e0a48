// Strimzi's names for the controller, the quorum, and each broker's logs and traffic.

import { mergeHistograms, unpack } from '@actorlog/telemetry'
import { version } from '@actorlog/user-io/version'
import type { Reading } from './reading.ts'
import { type Samples, sumsBy } from './samples.ts'

const TRAFFIC = 'kafka_server_brokertopicmetrics'

const topicCounters = [
  ['messagesIn', `${TRAFFIC}_messagesin_total`, 'Records appended.'],
  ['bytesIn', `${TRAFFIC}_bytesin_total`, 'Bytes appended.'],
  ['bytesOut', `${TRAFFIC}_bytesout_total`, 'Bytes sent to consumers.'],
  ['produceRequests', `${TRAFFIC}_totalproducerequests_total`, 'Partitions in produce requests.'],
  ['failedProduceRequests', `${TRAFFIC}_failedproducerequests_total`, 'Those that were refused.'],
  ['fetchRequests', `${TRAFFIC}_totalfetchrequests_total`, 'Partitions in fetch responses.'],
  ['failedFetchRequests', `${TRAFFIC}_failedfetchrequests_total`, 'Those with an error.'],
] as const

const replicationCounters = [
  ['bytesIn', `${TRAFFIC}_replicationbytesin_total`, 'Bytes copied from leaders.'],
  ['bytesOut', `${TRAFFIC}_replicationbytesout_total`, 'Bytes sent to followers.'],
] as const

/** By the name among a broker's counters, which has none until it first counts. */
const changeCounters = [
  [
    'isr.shrinks',
    'kafka_server_replicamanager_isrshrinks_total',
    'Times that the ISR of a led partition lost members.',
  ],
  [
    'isr.expands',
    'kafka_server_replicamanager_isrexpands_total',
    'Times that the ISR of a led partition gained members.',
  ],
  ['leader.elections', 'actorlog_leader_elections_total', 'Partitions that the broker took over.'],
  [
    'leader.unclean_elections',
    'kafka_controller_controllerstats_uncleanleaderelections_total',
    'Partitions that the broker took over without having been in sync.',
  ],
] as const

const logGauges = [
  ['sizeBytes', 'kafka_log_log_size', 'Bytes of the replica.'],
  ['logStartOffset', 'kafka_log_log_logstartoffset', "The replica's first offset."],
  ['endOffset', 'kafka_log_log_logendoffset', "The replica's next offset."],
  ['segments', 'kafka_log_log_numlogsegments', 'Segments of the replica.'],
] as const

const quorumGauges = [
  ['leaderId', 'current_leader', "The id of the quorum's leader; -1 if unknown."],
  ['votedFor', 'current_vote', 'Whom the node has voted for in this epoch; -1 for nobody.'],
  ['epoch', 'current_epoch', "The quorum's epoch."],
  ['highWatermark', 'high_watermark', 'The end of the committed metadata.'],
  ['endOffset', 'log_end_offset', "The end of the node's metadata log."],
  ['lastEpoch', 'log_end_epoch', 'The epoch of its last record.'],
  ['voters', 'number_of_voters', 'Voters of the quorum.'],
] as const

export function addClusterMetrics(samples: Samples, { status, voters, isComplete }: Reading): void {
  const controller = (name: string, help: string, value: number | null): void =>
    samples.add(`kafka_controller_kafkacontroller_${name}`, help, {}, value)
  const running = status.brokers.filter(({ state }) => state === 'running')
  const cluster = { version, cluster_id: status.clusterId }
  samples.add('actorlog_info', 'The version and the cluster id.', cluster, 1)
  samples.add(
    'actorlog_scrape_complete',
    '0 if topics, offsets, groups or entities could not be read.',
    {},
    isComplete,
  )
  samples.add('kafka_brokers', 'Brokers that are running.', {}, running.length)
  const leaders = voters.filter(({ role }) => role === 'leader')
  controller('activecontrollercount', 'Nodes that lead the quorum.', leaders.length)
  controller('offlinepartitionscount', 'Partitions without a leader.', status.offline)
  controller('globalpartitioncount', 'Partitions of all topics.', status.partitions)
  controller('globaltopiccount', 'Topics.', status.topics)
  for (const { id: broker, state, leads, replicas, counters } of status.brokers) {
    const add = (name: string, help: string, value: number | boolean | null): void =>
      samples.add(name, help, { broker }, value)
    add('actorlog_broker_up', '1 if the broker is running.', state === 'running')
    add('kafka_server_replicamanager_leadercount', 'Partitions that the broker leads.', leads)
    add('kafka_server_replicamanager_partitioncount', 'Replicas on the broker.', replicas)
    if (Object.keys(counters).length === 0) continue
    for (const [counter, name, help] of changeCounters) add(name, help, counters[counter] ?? 0)
  }
}

export function addQuorumMetrics(samples: Samples, { voters }: Reading): void {
  for (const voter of voters) {
    const broker = voter.nodeId
    const state = { broker, current_state: voter.role }
    samples.add(
      'kafka_server_raftmetrics_current_state',
      "The node's role in the quorum.",
      state,
      1,
    )
    for (const [field, name, help] of quorumGauges)
      samples.add(`kafka_server_raftmetrics_${name}`, help, { broker }, voter[field])
  }
}

export function addBrokerMetrics(samples: Samples, { brokers }: Reading): void {
  for (const { brokerId: broker, replicas, traffic, threads, directories, sendPaths } of brokers) {
    for (const replica of replicas) {
      const labels = { broker, topic: replica.topic, partition: replica.partition }
      for (const [field, name, help] of logGauges) samples.add(name, help, labels, replica[field])
    }
    // A counter that begins with its first count has no rate for it, so every hosted topic has all of them.
    const counted = new Map(traffic.topics.map((counts) => [counts.topic, counts]))
    const copied = threads.flatMap(({ replication }) => replication)
    const copiedSums = replicationCounters.map(([field, name, help]) => {
      return {
        name,
        help,
        sums: sumsBy(
          copied,
          ({ topic }) => topic,
          (it) => it[field],
        ),
      }
    })
    for (const topic of new Set([...counted.keys(), ...replicas.map(({ topic }) => topic)])) {
      const labels = { broker, topic }
      for (const [field, name, help] of topicCounters)
        samples.add(name, help, labels, counted.get(topic)?.[field] ?? 0)
      for (const { name, help, sums } of copiedSums)
        samples.add(name, help, labels, sums.get(topic) ?? 0)
    }
    for (const [listener, count] of traffic.connections) {
      const name = 'kafka_server_socket_server_metrics_connection_count'
      samples.add(name, 'Open client connections.', { broker, listener }, count)
    }
    for (const { path, reason } of sendPaths) {
      const help = 'How records reach plaintext consumers, and why.'
      samples.add('actorlog_fetch_path_info', help, { broker, path, reason }, 1)
    }
    samples.add(
      'actorlog_fetch_sendfile_bytes_total',
      'Bytes of records that were sent to clients without a copy.',
      { broker },
      traffic.sendfileBytes,
    )
    const offline = directories.filter(({ isOnline }) => !isOnline).length
    samples.add(
      'kafka_log_logmanager_offlinelogdirectorycount',
      'Data directories that have failed.',
      { broker },
      offline,
    )
    for (const { path: directory, totalBytes, freeBytes } of directories) {
      if (totalBytes <= 0) continue
      const labels = { broker, directory }
      samples.add(
        'actorlog_disk_size_bytes',
        "The size of the directory's disk.",
        labels,
        totalBytes,
      )
      samples.add(
        'actorlog_disk_free_bytes',
        "Free space on the directory's disk.",
        labels,
        freeBytes,
      )
    }
    samples.addHistogram(
      'actorlog_fsync_seconds',
      'The flushes that flush.messages and flush.ms demand.',
      { broker },
      mergeHistograms(threads.map((it) => unpack(it.flushMicroseconds))),
      { from: 6, to: 23, per: 1e6 },
    )
    samples.addHistogram(
      'actorlog_group_commit_records',
      'The records that each of those flushes made durable.',
      { broker },
      mergeHistograms(threads.map((it) => unpack(it.flushRecords))),
      { from: 1, to: 16, per: 1, areWhole: true },
    )
  }
}
