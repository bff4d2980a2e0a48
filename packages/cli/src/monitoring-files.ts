// The Grafana dashboard, the alert rules and the scrape configuration that `actorlog generate` prints.

const TRAFFIC = 'kafka_server_brokertopicmetrics'
const CONTROLLER = 'kafka_controller_kafkacontroller'
const REPLICAS = 'kafka_server_replicamanager'
const REQUESTS = 'kafka_network_requestmetrics'
const UNCLEAN = 'kafka_controller_controllerstats_uncleanleaderelections_total'

/** Title, expression, legend, and Grafana's unit. The first four are single figures. */
const panels = [
  ['Brokers running', 'kafka_brokers', '', 'short'],
  ['Active controllers', `${CONTROLLER}_activecontrollercount`, '', 'short'],
  ['Partitions without a leader', `${CONTROLLER}_offlinepartitionscount`, '', 'short'],
  ['Under-replicated partitions', `sum(${REPLICAS}_underreplicatedpartitions)`, '', 'short'],
  ['Records in', `sum by (topic) (rate(${TRAFFIC}_messagesin_total[1m]))`, '{{topic}}', 'cps'],
  ['Bytes in', `sum by (topic) (rate(${TRAFFIC}_bytesin_total[1m]))`, '{{topic}}', 'Bps'],
  ['Bytes out', `sum by (topic) (rate(${TRAFFIC}_bytesout_total[1m]))`, '{{topic}}', 'Bps'],
  [
    'Replication bytes',
    `sum by (broker) (rate(${TRAFFIC}_replicationbytesin_total[1m]))`,
    'to broker {{broker}}',
    'Bps',
  ],
  [
    'Parts of the produce time, p99',
    `max by (part) (label_replace({__name__=~"${REQUESTS}_(requestqueue|local|remote|responsequeue|responsesend)timems",request="Produce",quantile="0.99"}, "part", "$1", "__name__", "${REQUESTS}_(.*)timems"))`,
    '{{part}}',
    'ms',
  ],
  [
    'Produce time, p99',
    `${REQUESTS}_totaltimems{request="Produce",quantile="0.99"}`,
    'broker {{broker}}',
    'ms',
  ],
  [
    'Lag in records',
    'sum by (consumergroup) (kafka_consumergroup_lag)',
    '{{consumergroup}}',
    'short',
  ],
  ['Lag in seconds', 'max by (group) (kafka_consumergroup_group_lag_seconds)', '{{group}}', 's'],
  ['Leaders', `${REPLICAS}_leadercount`, 'broker {{broker}}', 'short'],
  ['Active faults', 'actorlog_faults', 'faults', 'short'],
  ['ISR shrinks', `increase(${REPLICAS}_isrshrinks_total[1m])`, 'broker {{broker}}', 'short'],
  ['ISR expands', `increase(${REPLICAS}_isrexpands_total[1m])`, 'broker {{broker}}', 'short'],
  ['Unclean elections', `sum(increase(${UNCLEAN}[1m]))`, 'elections', 'short'],
  ['Epoch of the quorum', 'kafka_server_raftmetrics_current_epoch', 'node {{broker}}', 'short'],
  [
    'Connections',
    'sum by (listener) (kafka_server_socket_server_metrics_connection_count)',
    '{{listener}}',
    'short',
  ],
  [
    'Groups',
    'sum by (protocol) (kafka_server_group_coordinator_metrics_group_count)',
    '{{protocol}}',
    'short',
  ],
  ['Busy threads', '1 - actorlog_event_loop_idle_ratio', '{{thread}}', 'percentunit'],
  [
    'Event loop delay, p99',
    'actorlog_event_loop_delay_seconds{quantile="0.99"}',
    '{{thread}}',
    's',
  ],
  ['Log segments', 'sum by (topic) (kafka_log_log_numlogsegments)', '{{topic}}', 'short'],
  ['Log size', 'sum by (topic) (kafka_log_log_size)', '{{topic}}', 'bytes'],
  ['Actor messages', 'rate(actorlog_actor_messages_total[1m])', 'broker {{broker}}', 'cps'],
  ['Mailbox depth', 'sum by (kind) (actorlog_mailbox_depth)', '{{kind}}', 'short'],
] as const
const FIGURES = 4

/** Name, expression, how long it must hold, and what it means. */
const alerts = [
  ['BrokerDown', 'actorlog_broker_up == 0', '1m', 'Broker {{ $labels.broker }} is not running.'],
  [
    'NoController',
    `${CONTROLLER}_activecontrollercount != 1`,
    '30s',
    'There are {{ $value }} active controllers.',
  ],
  [
    'OfflinePartitions',
    `${CONTROLLER}_offlinepartitionscount > 0`,
    '30s',
    '{{ $value }} partitions have no leader.',
  ],
  [
    'UnderMinIsr',
    `${REPLICAS}_underminisrpartitioncount > 0`,
    '30s',
    '{{ $value }} partitions refuse acks=all.',
  ],
  [
    'UnderReplicated',
    `${REPLICAS}_underreplicatedpartitions > 0`,
    '5m',
    '{{ $value }} partitions lack a replica.',
  ],
  [
    'UncleanElection',
    `increase(${UNCLEAN}[5m]) > 0`,
    '0s',
    'Broker {{ $labels.broker }} took over partitions without being in sync: records may be lost.',
  ],
  [
    'OfflineDirectory',
    'kafka_log_logmanager_offlinelogdirectorycount > 0',
    '10s',
    'A data directory of broker {{ $labels.broker }} has failed.',
  ],
  [
    'RunningOutOfSpace',
    'actorlog_disk_free_bytes / actorlog_disk_size_bytes < 0.15',
    '1m',
    'The disk of {{ $labels.directory }} is more than 85 % full.',
  ],
  [
    'SaturatedThread',
    'actorlog_event_loop_idle_ratio < 0.1',
    '5m',
    'Thread {{ $labels.thread }} is busy more than 90 % of the time.',
  ],
  [
    'ConsumerLag',
    'max by (group) (kafka_consumergroup_group_lag_seconds) > 300',
    '1m',
    '{{ $labels.group }} is five minutes behind.',
  ],
  [
    'ActorRestarts',
    'increase(actorlog_actor_restarts_total[5m]) > 0',
    '0s',
    'Actors of broker {{ $labels.broker }} have failed.',
  ],
] as const

export function grafanaDashboard(): object {
  const datasource = { type: 'prometheus', uid: '$datasource' }
  return {
    uid: 'actorlog',
    title: 'actorlog',
    schemaVersion: 39,
    refresh: '5s',
    time: { from: 'now-15m', to: 'now' },
    templating: { list: [{ name: 'datasource', type: 'datasource', query: 'prometheus' }] },
    panels: panels.map(([title, expr, legendFormat, unit], at) => ({
      id: at + 1,
      title,
      type: at < FIGURES ? 'stat' : 'timeseries',
      datasource,
      gridPos:
        at < FIGURES
          ? { x: at * 6, y: 0, w: 6, h: 4 }
          : { x: (at % 2) * 12, y: 4 + ((at - FIGURES) >> 1) * 8, w: 12, h: 8 },
      fieldConfig: { defaults: { unit }, overrides: [] },
      targets: [{ refId: 'A', datasource, expr, legendFormat }],
    })),
  }
}

export function alertRules(): object {
  const rules = alerts.map(([alert, expr, time, summary]) => ({
    alert,
    expr,
    for: time,
    annotations: { summary },
  }))
  return { groups: [{ name: 'actorlog', rules }] }
}

/** `target` is the host and port of the cluster's HTTP server. */
export function scrapeConfiguration(target: string): object {
  return {
    scrape_configs: [
      { job_name: 'actorlog', scrape_interval: '5s', static_configs: [{ targets: [target] }] },
    ],
  }
}
