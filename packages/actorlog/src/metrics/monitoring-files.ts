// The Grafana dashboard, the alert rules and the scrape configuration that `actorlog generate` prints.

const TRAFFIC = 'kafka_server_brokertopicmetrics'
const CONTROLLER = 'kafka_controller_kafkacontroller'
const REPLICAS = 'kafka_server_replicamanager'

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
    'Produce time, p99',
    'kafka_network_requestmetrics_totaltimems{request="Produce",quantile="0.99"}',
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
    'There is no active controller.',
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
