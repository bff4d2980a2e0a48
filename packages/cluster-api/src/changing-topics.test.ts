// Calls and consumers that outlive a change of their topic.

import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { Cluster } from './cluster/cluster.ts'

const cluster = await Cluster.start({
  port: 'auto',
  config: {
    'group.consumer.min.heartbeat.interval.ms': 100,
    'group.consumer.heartbeat.interval.ms': 100,
  },
})
t.teardown(() => cluster.close())
const { admin } = cluster

t.test('a deletion that is repeated spares a new topic of that name', async (t) => {
  await using client = await Cluster.connect(cluster.bootstrapServers, { requestTimeout: '2s' })
  await admin.createTopics([{ name: 'again' }, { name: 'once' }])
  const target = { calls: { api: 'DeleteTopics' } }
  await cluster.chaos.inject({ kind: 'lost-answer', target, times: 1 })
  const deletion = client.admin.deleteTopics(['again', 'once'])
  await eventually(async () => (await admin.listTopics()).length === 0, { intervalMs: 0 })
  await admin.createTopics({ name: 'again' })
  await deletion
  t.same(
    (await admin.listTopics()).map(({ name }) => name),
    ['again'],
  )
})

t.test('a repeated deletion deletes what the first attempt has not', async (t) => {
  await admin.createTopics({ name: 'doomed' })
  await cluster.chaos.inject({
    kind: 'disconnect',
    target: { calls: { api: 'DeleteTopics' } },
    params: { when: 'before' },
    times: 1,
  })
  await admin.deleteTopics(['doomed'])
  t.equal((await admin.createTopics({ name: 'doomed' })).length, 1)
})

for (const groupProtocol of ['classic', 'consumer'] as const) {
  t.test(`a group from 'latest' reads an added partition whole: ${groupProtocol}`, async (t) => {
    const name = `grows-${groupProtocol}`
    await admin.createTopics({ name, partitions: 1 })
    await using producer = cluster.producer()
    await producer.send(name, { value: 'old' })
    await using client = await Cluster.connect(cluster.bootstrapServers)
    await using consumer = client.consumer({
      topics: name,
      group: name,
      groupProtocol,
      from: 'latest',
      discoveryInterval: '100ms',
      ...(groupProtocol === 'classic' ? { heartbeatInterval: 100 } : {}),
      // The member cannot get the new partition before this returns.
      async onAssigned(partitions) {
        if (partitions.some(({ partition }) => partition > 0)) return
        await admin.createPartitions(name, 2)
        await producer.send(name, { partition: 1, value: 'early' })
      },
    })
    const { value } = await consumer[Symbol.asyncIterator]().next()
    t.equal(String(value.value), 'early')
  })
}
