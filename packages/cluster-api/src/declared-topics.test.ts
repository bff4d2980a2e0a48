// Whichever call creates a declared topic gives it the partitions and settings of its `topic()` value.

import { type Producer, topic } from '@actorlog/client'
import { entity, processor } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from './actors/system.ts'
import { Cluster } from './cluster/cluster.ts'
import { codec } from './schemas/codec.ts'

const config = { 'cleanup.policy': 'compact' }
const declared = (name: string) =>
  topic(name, { key: codec.string, value: codec.json(), partitions: 6, config })
const RECORD = { key: 'ada', value: 5 }

async function shapeOf({ admin }: Cluster, name: string, setting = 'cleanup.policy') {
  const [described] = await admin.describeTopics([name])
  const settings = await admin.describeConfigs({ type: 'topic', name })
  return [described?.partitions.length, settings.find((it) => it.name === setting)?.value]
}

t.test('each kind of send creates the topic as it was declared', async (t) => {
  await using cluster = await Cluster.start()
  const sends: Record<string, (producer: Producer, to: ReturnType<typeof declared>) => unknown> = {
    send: (producer, to) => producer.send(to, RECORD),
    sendBatch: (producer, to) => producer.sendBatch(to, [RECORD]),
    sendAll: (producer, to) => producer.sendAll(to, [RECORD]),
    racing: (one, to) => Promise.all([one, cluster.producer()].map((it) => it.send(to, RECORD))),
    transaction: (_, to) =>
      cluster.producer({ transactionalId: 'x' }).transaction((it) => it.send(to, RECORD)),
  }
  for (const [name, send] of Object.entries(sends)) {
    await send(cluster.producer(), declared(name))
    t.same(await shapeOf(cluster, name), [6, 'compact'], name)
  }
})

t.test('a topic that another client has deleted comes back as it was declared', async (t) => {
  await using cluster = await Cluster.start({ port: 'auto' })
  await using other = await Cluster.connect(cluster.bootstrapServers)
  const producer = other.producer()
  await producer.send(declared('accounts'), RECORD)
  await cluster.admin.deleteTopics(['accounts'])
  await producer.send(declared('accounts'), RECORD)
  t.same(await shapeOf(cluster, 'accounts'), [6, 'compact'])
})

t.test('a send creates no topic that is forbidden or cannot be as declared', async (t) => {
  await using cluster = await Cluster.start()
  await using strict = await Cluster.start({ config: { 'auto.create.topics.enable': false } })
  const missing = { code: 'UNKNOWN_TOPIC_OR_PARTITION', outcome: 'not-written' }
  const deliveryTimeout = '3s'
  const careful = cluster.producer({ allowAutoTopicCreation: false, deliveryTimeout })
  await Promise.all([
    t.rejects(careful.send(declared('a'), RECORD), missing),
    t.rejects(strict.producer({ deliveryTimeout }).send(declared('a'), RECORD), missing),
    t.rejects(cluster.producer().send({ ...declared('b'), replicas: 3 }, RECORD), {
      code: 'INVALID_REPLICATION_FACTOR',
      outcome: 'not-written',
    }),
  ])
  t.same([await cluster.admin.listTopics(), await strict.admin.listTopics()], [[], []])
})

t.test('handlers create the topics that they send to as they were declared', async (t) => {
  await using cluster = await Cluster.start()
  await using system = await System.start({ workers: 0, cluster })
  const input = topic('input', { key: codec.string, value: codec.json(), partitions: 1 })
  await cluster.producer().send(input, RECORD)
  const copy = processor('copy', {
    input,
    process() {
      this.send(declared('copies'), RECORD)
    },
  })
  const cart = entity('cart', {
    partitions: 1,
    on: {
      pay() {
        this.send(declared('payments'), RECORD)
      },
    },
  })
  await Promise.all([system.run(copy), system.run(cart)])
  await system.entity(cart, 'a').ask.pay()
  await cluster.until.lag('copy')
  for (const name of ['copies', 'payments']) t.same(await shapeOf(cluster, name), [6, 'compact'])
})

t.test('a topic of dead letters keeps its records, unless it is declared otherwise', async (t) => {
  await using cluster = await Cluster.start({ config: { 'log.retention.bytes': 1_000_000 } })
  await cluster.producer().send('orders', { value: 'book' })
  const raw = { key: codec.raw, value: codec.raw }
  const sized = topic('sized', { ...raw, partitions: 3 })
  const brief = topic('brief', { ...raw, config: { 'retention.ms': 60_000 } })
  for (const deadLetter of ['named', sized, brief]) {
    const consumer = cluster.consumer({ topics: 'orders', from: 'earliest' })
    const running = consumer.run(() => Promise.reject(new Error('declined')), { deadLetter })
    await consumer.reach('latest')
    await Promise.all([consumer.close(), running])
  }
  t.same(await shapeOf(cluster, 'named', 'retention.ms'), [1, '-1'])
  t.same(await shapeOf(cluster, 'named', 'retention.bytes'), [1, '-1'])
  t.same(await shapeOf(cluster, 'sized', 'retention.ms'), [3, '-1'])
  t.same(await shapeOf(cluster, 'brief', 'retention.ms'), [1, '60000'])
})
