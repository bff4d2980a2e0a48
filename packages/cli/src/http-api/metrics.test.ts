// What a scrape shows of a cluster that works, and of one that does not.

import { eventually } from '@actorlog/assert/eventually'
import { Cluster } from '@actorlog/cluster-api'
import { LagClock, RequestMetrics, Samples } from '@actorlog/http-api/testing'
import { localHistogram, pack } from '@actorlog/telemetry'
import t from 'tap'

/** The sum of the samples whose lines start with `prefix` and have all `labels`; NaN if there is none. */
function sumOf(text: string, prefix: string, ...labels: string[]): number {
  const lines = text
    .split('\n')
    .filter((line) => line.startsWith(`${prefix}{`) || line.startsWith(`${prefix} `))
    .filter((line) => labels.every((label) => line.includes(label)))
  return lines.length === 0
    ? Number.NaN
    : lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0)
}

async function scrape(cluster: Cluster, path = '/metrics') {
  const text = await (await fetch(`${cluster.http.url}${path}`)).text()
  return (name: string, ...labels: string[]) => sumOf(text, name, ...labels)
}

async function scrapeUntil(cluster: Cluster, name: string, value: number) {
  return await eventually(
    async () => {
      const sum = await scrape(cluster)
      return sum(name) >= value && sum
    },
    { what: `${name} reaches ${value}` },
  )
}

t.test('/metrics, /health and /ready follow the cluster', async (t) => {
  await using cluster = await Cluster.start({ brokers: 3, port: 'auto', http: true })
  const get = (path: string) => fetch(`${cluster.http.url}${path}`)
  const scraped = async () => (await (await get('/metrics')).text()).split('\n')
  await cluster.admin.createTopics({ name: 'orders', assignment: [[2]] })
  await cluster.producer().sendAll('orders', [{ value: 'a' }, { value: 'b' }, { value: 'c' }])
  await t.rejects(cluster.producer().send('orders', { value: 'x'.repeat(2_000_000) }))
  await cluster.admin.alterGroupOffsets('a"b\n', [{ topic: 'orders', partition: 0, offset: 1n }])
  const lines = await scraped()
  for (const line of [
    'kafka_brokers 3',
    'actorlog_scrape_complete 1',
    'kafka_topic_partition_current_offset{topic="orders",partition="0"} 3',
    'kafka_consumergroup_lag{consumergroup="a\\"b\\n",topic="orders",partition="0"} 2',
    'kafka_server_brokertopicmetrics_messagesin_total{broker="2",topic="orders"} 3',
    'kafka_server_brokertopicmetrics_failedproducerequests_total{broker="2",topic="orders"} 1',
    'kafka_log_log_logendoffset{broker="2",topic="orders",partition="0"} 3',
    'kafka_log_log_numlogsegments{broker="2",topic="orders",partition="0"} 1',
    'actorlog_actors{broker="1",kind="controller"} 1',
    'kafka_controller_kafkacontroller_activecontrollercount 1',
    'kafka_server_raftmetrics_number_of_voters{broker="3"} 3',
    'actorlog_faults 0',
  ]) {
    t.ok(lines.includes(line), line)
  }
  t.equal(sumOf(lines.join('\n'), 'kafka_server_groupmetadatamanager_numgroupsempty'), 1)
  t.equal(sumOf(lines.join('\n'), 'kafka_server_groupmetadatamanager_numoffsets'), 1)
  const fewer = await scrape(cluster, '/metrics?without=kafka_log_,kafka_cluster_')
  t.same([fewer('kafka_log_log_size'), fewer('kafka_brokers')], [Number.NaN, 3])
  const redpanda = await scrape(cluster, '/public_metrics')
  t.equal(redpanda('redpanda_kafka_max_offset', 'redpanda_topic="orders"'), 3)
  t.equal(redpanda('redpanda_kafka_consumer_group_committed_offset'), 1)
  t.same([(await get('/ready')).status, (await get('/v1/status/ready')).status], [200, 200])

  await cluster.chaos.kill(2)
  const leaderOf = async () =>
    (await cluster.admin.describeTopics(['orders'], { offsets: false }))[0]?.partitions[0]?.leader
  await eventually(async () => (await leaderOf()) === -1, { intervalMs: 0 })
  t.same([(await get('/health')).status, (await get('/ready')).status], [200, 503])
  const broken = await scraped()
  t.ok(broken.includes('actorlog_broker_up{broker="2"} 0'))
  t.ok(broken.includes('kafka_controller_kafkacontroller_offlinepartitionscount 1'))
  t.ok(broken.includes('actorlog_fault_active{kind="kill",target="broker-2"} 1'))
})

t.test(
  'records are counted although other requests arrive before their acknowledgement',
  async (t) => {
    await using cluster = await Cluster.start({ http: true })
    await cluster.admin.createTopics([
      { name: 'slow', partitions: 1 },
      { name: 'other', partitions: 1 },
    ])
    const first = cluster.producer()
    await first.send('slow', { value: 'a' })
    await using other = await Cluster.connect(cluster.bootstrapServers)
    await cluster.actors.stall('partition-slow-0', 60_000)
    const sent = first.sendAll('slow', [{ value: 'b' }, { value: 'c' }])
    await eventually(async () => (await cluster.actors.inspect('partition-slow-0')).mailbox !== 0, {
      intervalMs: 0,
    })
    await other.producer().send('other', { value: 'x'.repeat(1000) })
    await cluster.actors.stall('partition-slow-0', 0)
    await sent
    t.equal(
      (await scrape(cluster))('kafka_server_brokertopicmetrics_messagesin_total', '"slow"'),
      3,
    )
  },
)

t.test('replication, flushes, ISR changes and elections are counted on every thread', async (t) => {
  await using cluster = await Cluster.start({ brokers: 3, threadsPerBroker: 2, http: true })
  const config = {
    'flush.messages': 1,
    'unclean.leader.election.enable': true,
    'min.insync.replicas': 1,
  }
  await cluster.admin.createTopics({
    name: 'orders',
    assignment: [
      [1, 2],
      [1, 2],
    ],
    config,
  })
  const producer = cluster.producer()
  for (const partition of [0, 1, 1]) await producer.send('orders', { partition, value: 'abc' })
  const healthy = await scrape(cluster)
  const traffic = (name: string, broker: number) =>
    healthy(`kafka_server_brokertopicmetrics_${name}_total`, `broker="${broker}"`, 'topic="orders"')
  const size = healthy('kafka_log_log_size', 'broker="1"', 'topic="orders"')
  t.ok(size > 0)
  t.same(
    [traffic('bytesin', 1), traffic('replicationbytesout', 1), traffic('replicationbytesin', 2)],
    [size, size, size],
  )
  t.same(
    [traffic('bytesout', 1), traffic('replicationbytesin', 1), traffic('bytesin', 2)],
    [0, 0, 0],
  )
  t.same(
    [
      healthy('actorlog_fsync_seconds_count'),
      healthy('actorlog_group_commit_records_bucket', 'le="1"'),
    ],
    [6, 6],
  )
  t.equal(healthy('actorlog_produce_ack_seconds_count'), 3)
  for (const part of ['total', 'local', 'remote', 'responsesend']) {
    const ms = healthy(`kafka_network_requestmetrics_${part}timems`, '"Produce"', '"0.99"')
    t.ok(ms > 0, `the ${part} time is ${ms} ms`)
  }
  const idle = healthy('actorlog_event_loop_idle_ratio', 'thread="broker-2.1"')
  t.ok(idle > 0 && idle < 1, `idle ${idle}`)

  const follower = await cluster.chaos.kill(2)
  const SHRINKS = 'kafka_server_replicamanager_isrshrinks_total'
  t.equal((await scrapeUntil(cluster, SHRINKS, 2))(SHRINKS, 'broker="1"'), 2)
  await follower.heal()
  const EXPANDS = 'kafka_server_replicamanager_isrexpands_total'
  t.equal((await scrapeUntil(cluster, EXPANDS, 2))(EXPANDS, 'broker="1"'), 2)

  const leader = await cluster.chaos.kill(1)
  const UNCLEAN = 'kafka_controller_controllerstats_uncleanleaderelections_total'
  const failedOver = await scrapeUntil(cluster, 'actorlog_failover_seconds_count', 2)
  t.same([failedOver('actorlog_failover_seconds_count'), failedOver(UNCLEAN)], [2, 0])
  await cluster.chaos.kill(2)
  await leader.heal()
  t.equal((await scrapeUntil(cluster, UNCLEAN, 2))(UNCLEAN, 'broker="1"'), 2)
})

t.test(
  'a secured cluster shows its topics and groups, and the traffic of every listener',
  async (t) => {
    const sasl = { username: 'admin', password: 'a secret' }
    const config = {
      listeners: 'FIRST://localhost:0,SECOND://localhost:0',
      'listener.security.protocol.map': 'FIRST:PLAINTEXT,SECOND:PLAINTEXT',
    }
    await using cluster = await Cluster.start({ http: true, sasl, tls: true, acl: true, config })
    await cluster.admin.createTopics({ name: 'orders', partitions: 1 })
    const second = cluster.listeners.find(({ name }) => name === 'SECOND')?.bootstrapServers ?? ''
    await using client = await Cluster.connect(second, {
      tls: { ca: cluster.ca ?? '' },
      sasl: { mechanism: 'PLAIN', ...sasl },
    })
    await client.producer().sendAll('orders', [{ value: 'a' }, { value: 'b' }])
    await cluster.admin.alterGroupOffsets('billing', [
      { topic: 'orders', partition: 0, offset: 1n },
    ])
    const sum = await scrape(cluster)
    t.equal(sum('actorlog_scrape_complete'), 1)
    t.equal(sum('kafka_topic_partition_current_offset', '"orders"'), 2)
    t.equal(sum('kafka_consumergroup_lag', '"billing"'), 1)
    t.equal(sum('kafka_server_brokertopicmetrics_messagesin_total', '"orders"'), 2)
    t.ok(sum('kafka_server_socket_server_metrics_connection_count', '"SECOND"') >= 1)
  },
)

t.test('quantiles are of the last minute, and begin again with their broker', async (t) => {
  const metrics = new RequestMetrics()
  const median = async (at: number, brokerEpoch: number, ...microseconds: number[]) => {
    const times = localHistogram()
    for (const each of microseconds) times.observe(each)
    const requests = [{ request: 'Produce', total: pack(times.read()), parts: [] }]
    const samples = new Samples()
    metrics.add(samples, {
      at,
      brokers: [
        {
          brokerId: 1,
          brokerEpoch,
          traffic: { requests, topics: [], connections: [], sendfileBytes: 0 },
        },
      ],
    })
    return sumOf(
      await (await samples.response()).text(),
      'kafka_network_requestmetrics_totaltimems',
      '"0.50"',
    )
  }
  t.equal(await median(0, 1, 7, 7, 7), 0.007)
  t.equal(await median(30_000, 1, 7, 7, 7, 2), 0.007)
  t.equal(await median(60_000, 1, 7, 7, 7, 2), 0.002)
  t.same(await median(90_000, 1, 7, 7, 7, 2), Number.NaN, 'no request in the last minute')
  t.equal(await median(95_000, 2, 5), 0.005)
})

t.test('a lag in seconds counts from the scrape that first saw the record', async (t) => {
  const clock = new LagClock()
  for (let second = 0; second < 500; second++)
    clock.record(new Map([['t-0', BigInt(second * 10)]]), second * 1000)
  t.equal(clock.secondsBehind('t-0', 4985n, 500_000), 1)
  t.equal(clock.secondsBehind('t-0', 4990n, 500_000), 0)
  clock.record(new Map([['t-0', 5n]]), 500_000)
  t.equal(clock.secondsBehind('t-0', 0n, 503_000), 3, 'the topic was made anew')
})
