// What a scrape shows of a cluster that works, and of one that does not.

import t from 'tap'
import { Cluster } from '../index.ts'
import { LagClock } from './lag-clock.ts'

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
    'actorlog_actors{broker="1",kind="controller"} 1',
  ]) {
    t.ok(lines.includes(line), line)
  }
  t.equal((await get('/ready')).status, 200)

  await cluster.chaos.kill(2)
  const leaderOf = async () =>
    (await cluster.admin.describeTopics(['orders'], { offsets: false }))[0]?.partitions[0]?.leader
  while ((await leaderOf()) !== -1);
  t.same([(await get('/health')).status, (await get('/ready')).status], [200, 503])
  const broken = await scraped()
  t.ok(broken.includes('actorlog_broker_up{broker="2"} 0'))
  t.ok(broken.includes('kafka_controller_kafkacontroller_offlinepartitionscount 1'))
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
