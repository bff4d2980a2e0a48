// The console's writes keep their clients: how many, and that a kept one follows its cluster.

import { Cluster } from '@actorlog/cluster-api'
import { LentClients } from '@actorlog/http-api/testing'
import t from 'tap'

function counted() {
  const counts = { connected: 0, closed: 0 }
  const clients = new LentClients(async () => {
    counts.connected += 1
    return { close: async () => void counts.closed++ }
  })
  return { counts, clients }
}

t.test('requests in a row share a client, until one fails', async (t) => {
  const { counts, clients } = counted()
  for (let at = 0; at < 10; at++) await clients.use(async () => {})
  t.same(counts, { connected: 1, closed: 0 })
  const refuse = () => Promise.reject(new Error('refused'))
  await t.rejects(clients.use(refuse), { message: 'refused' })
  t.same(counts, { connected: 1, closed: 1 })
})

t.test('requests at once get a client each, of which four are kept until the end', async (t) => {
  const { counts, clients } = counted()
  const burst = () => Promise.all(Array.from({ length: 10 }, () => clients.use(async (it) => it)))
  await burst()
  t.same(counts, { connected: 10, closed: 6 })
  t.equal(new Set(await burst()).size, 10)
  await clients.use(() => clients.close())
  t.same(counts, { connected: 16, closed: 16 })
})

t.test('a write follows what has happened since the last one', async (t) => {
  const cluster = await Cluster.start({ console: true, port: 'auto', brokers: 3 })
  t.teardown(() => cluster.close())
  const write = async (partition = 0) => {
    const response = await fetch(`${cluster.http.url}/v1/console/records`, {
      method: 'POST',
      headers: { authorization: `Bearer ${cluster.http.token}` },
      body: JSON.stringify({ topic: 'orders', partition, key: null, value: 'one' }),
    })
    return response.ok ? ((await response.json()) as { offset: number }).offset : response.status
  }
  const orders = { name: 'orders', partitions: 1, replicas: 3 }
  await cluster.admin.createTopics(orders)
  t.same([await write(), await write()], [0, 1])
  const producers = await cluster.admin.describeProducers([{ topic: 'orders', partition: 0 }])
  t.equal(producers.length, 1, 'one producer has written both')
  await cluster.admin.createPartitions('orders', 2)
  t.equal(await write(1), 0, 'an added partition')
  await cluster.reset({ keepTopics: true })
  t.same([await write(), await write()], [0, 1], 'after a reset')
  await cluster.reset()
  t.equal(await write(), 404, 'a deleted topic')
  t.same(await cluster.admin.listTopics(), [])
  await cluster.admin.createTopics(orders)
  t.equal(await write(), 0)
  const [described] = await cluster.admin.describeTopics(['orders'])
  await cluster.chaos.kill(described?.partitions[0]?.leader ?? -1)
  t.equal(await write(), 1, 'after its leader was killed')
})
