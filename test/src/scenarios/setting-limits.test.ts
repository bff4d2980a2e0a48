// Settings and request fields at the ends of their ranges, and placement beside a broker that is down.
import { eventually } from '@actorlog/assert/eventually'
import { startLocal } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import { Cluster } from 'actorlog'
import t, { containing } from 'tap'
import { SessionConsumer } from './fixtures/session-consumer.ts'

async function started(properties: Record<string, string>) {
  const options = { brokers: 3, host: 'local', ports: [], folder: undefined, isInternal: true }
  const { cluster, sockets } = await startLocal({ ...options, properties })
  const client = await Client.connect(cluster.bootstrapServers, { doors: { sockets } })
  const partitionOf = async (name: string) =>
    (await client.admin.describeTopics([name]))[0]?.partitions[0]
  const close = async () => {
    await client.close()
    await cluster.close({ now: true })
  }
  return { cluster, sockets, client, partitionOf, close }
}

for (const minBytes of [0, -1]) {
  t.test(
    `readers that wait for ${minBytes} bytes get what is written after their first fetch`,
    async (t) => {
      const { cluster, sockets, client, partitionOf, close } = await started({
        'replica.fetch.min.bytes': `${minBytes}`,
      })
      t.teardown(close)
      await client.admin.createTopics({ name: 'orders', replicas: 3 })
      const leader = (await partitionOf('orders'))?.leader
      const broker = cluster.brokers.find(({ id }) => id === leader) ?? { host: '', port: 0 }
      const consumer = new SessionConsumer(sockets, broker, 'orders', [0], minBytes)
      for (const count of [1, 2, 3]) {
        const { responses } = consumer
        await eventually(() => consumer.responses > responses + 2, {
          what: 'the session has found nothing',
        })
        await client.producer().send('orders', { value: 'a' })
        await eventually(() => consumer.offsets.get(0) === count, { what: 'the record is read' })
      }
      consumer.close()
      t.equal((await partitionOf('orders'))?.isr.length, 3)
    },
  )
}

t.test('a broker that was stopped cleanly gets replicas of a new topic', async (t) => {
  const { cluster, client, partitionOf, close } = await started({})
  t.teardown(close)
  await client.admin.createTopics({ name: 'orders', partitions: 3, replicas: 3 })
  await cluster.stop(3)
  await client.admin.createTopics({ name: 'later', replicas: 3 })
  const partition = await partitionOf('later')
  t.same(
    [partition?.replicas.toSorted(), partition?.isr.toSorted()],
    [
      [1, 2, 3],
      [1, 2],
    ],
  )
})

t.test('a start refuses the values with which no cluster can run', async (t) => {
  for (const name of ['internal.metadata.log.segment.bytes', 'broker.session.timeout.ms'])
    for (const value of [0, -1])
      await t.rejects(Cluster.start({ config: { [name]: value } }), {
        code: 'INVALID_CONFIG',
        message: containing(`${name} must be greater than or equal to 1`),
      })
})

t.test('a segment of the metadata log may be smaller than a batch', async (t) => {
  const { client, partitionOf, close } = await started({
    'internal.metadata.log.segment.bytes': '1',
  })
  t.teardown(close)
  await client.admin.createTopics({ name: 'orders', partitions: 20, replicas: 3 })
  t.equal((await partitionOf('orders'))?.isr.length, 3)
})

t.test('a default replication factor of 0 is named as the cause of a refusal', async (t) => {
  await using cluster = await Cluster.start({
    brokers: 1,
    config: { 'default.replication.factor': 0 },
  })
  await t.rejects(cluster.admin.createTopics({ name: 'orders' }), {
    code: 'INVALID_REPLICATION_FACTOR',
    message: /Invalid replication factor 0: the replication factor must be positive/,
  })
})
