// The console's server: when it exists, which port it takes, and that it gets into a secured cluster.

import { Cluster } from '@actorlog/cluster-api'
import { TrafficSampler } from '@actorlog/http-api/testing'
import { localHistogram, pack } from '@actorlog/telemetry'
import t, { containing } from 'tap'
import { httpOptions } from '../start/console-flags.ts'

function post(cluster: Cluster, path: string, body: object): Promise<Response> {
  const headers = { authorization: `Bearer ${cluster.http.token}` }
  const url = `${cluster.http.url}/v1/console/${path}`
  return fetch(url, { method: 'POST', headers, body: JSON.stringify(body) })
}

t.test('on a secured cluster it reads records, but only with the token', async (t) => {
  const sasl = { username: 'admin', password: 'a secret' }
  const cluster = await Cluster.start({ console: true, sasl, tls: true, acl: true })
  t.teardown(() => cluster.close())
  t.equal(cluster.consoleUrl, `${cluster.http.url}/#token=${cluster.http.token}`)
  const page = await fetch(cluster.consoleUrl)
  t.match(page.headers.get('content-security-policy'), /default-src 'none'/)
  t.match(await page.text(), /<title>actorlog/)
  const record = { topic: 'orders', key: null, value: 'one' }
  t.equal((await post(cluster, 'records', record)).status, 404, 'producing creates no topic')
  await post(cluster, 'topics', { name: 'orders', partitions: 2, replicas: 1 })
  await post(cluster, 'records', record)
  const query = { topic: 'orders', from: 'newest' }
  t.match(await (await post(cluster, 'records/read', query)).json(), { records: [record] })
  const url = `${cluster.http.url}/v1/console/records/read`
  t.equal((await fetch(url, { method: 'POST', body: JSON.stringify(query) })).status, 401)
  t.equal((await post(cluster, 'records/read', { ...query, partition: 2 })).status, 404)
  await cluster.admin.alterGroupOffsets('billing', [{ topic: 'orders', partition: 0, offset: 0n }])
  const headers = { authorization: `Bearer ${cluster.http.token}` }
  for (const [path, shown] of Object.entries({
    overview: '"state":"running"',
    topics: '"orders"',
    'partitions?topic=orders': '"highWatermark":1',
    'settings?topic=orders': 'retention.ms',
    groups: '"billing"',
    'group?group=billing': '"committed":0',
    transactions: '"total":0',
    scenario: 'orders',
  })) {
    t.match(
      await (await fetch(`${cluster.http.url}/v1/console/${path}`, { headers })).text(),
      containing(shown),
    )
  }
})

t.test('internal topics come last', async (t) => {
  const cluster = await Cluster.start({ console: true })
  t.teardown(() => cluster.close())
  const names = ['_schemas', 'counts-changelog', 'entity.cart.inbox', 'orders', 'zones']
  await cluster.admin.createTopics(names.map((name) => ({ name, partitions: 1 })))
  const headers = { authorization: `Bearer ${cluster.http.token}` }
  const get = async (path: string) =>
    (await fetch(`${cluster.http.url}/v1/console/${path}`, { headers })).json()
  const wanted = ['orders', 'zones', '_schemas', 'counts-changelog', 'entity.cart.inbox']
  t.same(await get('topic-names'), wanted)
  t.match(await get('topics'), { items: wanted.map((name) => ({ name })) })
  t.match(await get('sign-in'), { code: 'UNKNOWN_ROUTE' }, 'the library remembers no browsers')
})

t.test("rates and produce times are the growth of the brokers' counters", async (t) => {
  const sampler = new TrafficSampler()
  const broker = (brokerId: number, brokerEpoch: number, messagesIn: number, ms: number[]) => {
    const times = localHistogram()
    for (const each of ms) times.observe(each * 1000)
    const requests = [{ request: 'Produce', total: pack(times.read()), parts: [] }]
    const topics = [{ topic: 'orders', messagesIn }]
    return { brokerId, brokerEpoch, traffic: { topics, requests, connections: [] } } as never
  }
  sampler.add([broker(1, 1, 1000, [900]), broker(2, 1, 0, [])], 0)
  sampler.add([broker(1, 1, 1100, [900, 2, 2]), broker(2, 1, 50, [100])], 1000)
  t.same([sampler.rateOfBroker(1), sampler.rateOfTopic('orders')], [100, 150])
  sampler.add([broker(1, 1, 1100, [900, 2, 2]), broker(2, 2, 0, [])], 2000)
  sampler.add([broker(1, 1, 9000, [900, 2, 2, 50])], 60_000)
  t.same(
    sampler.throughput.list(),
    [
      [1000, 150],
      [2000, 0],
    ],
    'neither a restart nor a break shows as traffic',
  )
  const [medians, highs] = [sampler.produceMedian.list(), sampler.produceP99.list()]
  t.same(
    medians.map(([at, ms]) => [at, Math.round(ms)]),
    [[1000, 2]],
  )
  t.same(
    highs.map(([at, ms]) => [at, Math.abs(ms - 100) <= 12.5]),
    [[1000, true]],
  )
})

t.test('without the option there is no console', async (t) => {
  const cluster = await Cluster.start({ http: true })
  t.teardown(() => cluster.close())
  t.throws(() => cluster.consoleUrl, { code: 'NO_PORT' })
  t.equal((await fetch(cluster.http.url)).status, 404)
  t.equal((await post(cluster, 'records/read', { topic: 'a', from: 'newest' })).status, 404)
})

t.test('only a port that was not named moves', async (t) => {
  t.same(httpOptions({}).ports.slice(0, 2), [9080, 9081])
  t.same(httpOptions({ consolePort: '8000' }), { hasConsole: true, ports: [8000] })
  t.same(httpOptions({ port: 'auto', console: false }), { hasConsole: false, ports: [0] })
  t.throws(() => httpOptions({ consolePort: '70000' }), /--console-port/)
})
