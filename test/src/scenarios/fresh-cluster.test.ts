// A cluster on the caller's thread, its sockets and files in memory: serves at once, leaves nothing open.
import { type LocalCluster, startLocal } from '@actorlog/broker'
import { Client, type ClientDoors } from '@actorlog/client'
import { NodeRandom, nodeClock } from '@actorlog/io-node'
import t from 'tap'

async function startSmall(brokers: number): Promise<LocalCluster> {
  return await startLocal({
    brokers,
    host: 'local',
    ports: [],
    folder: undefined,
    properties: {},
    isInternal: true,
  })
}

function doorsOf({ sockets }: LocalCluster): ClientDoors {
  return {
    clock: nodeClock,
    random: new NodeRandom(),
    sockets,
    timer: (afterMs, due) => {
      const timer = setTimeout(due, afterMs)
      return () => clearTimeout(timer)
    },
  }
}

async function firstRecord(local: LocalCluster): Promise<string> {
  const { bootstrapServers } = local.cluster
  await using client = await Client.connect(bootstrapServers, { doors: doorsOf(local) })
  await client.admin.createTopics({ name: 'first', partitions: 1 })
  await using producer = client.producer()
  await producer.send('first', { key: 'a', value: 'hello' })
  await using consumer = client.consumer({ topics: 'first', group: 'readers', from: 'earliest' })
  for await (const { value } of consumer) return Buffer.from(value ?? []).toString()
  return ''
}

for (const brokers of [1, 3]) {
  t.test(`${brokers} of ${brokers}: started, written, read in a group`, async (t) => {
    const local = await startSmall(brokers)
    t.equal(await firstRecord(local), 'hello')
    await local.cluster.close()
  })
}

t.test('several clusters live in one process and know nothing of each other', async (t) => {
  const [one, other] = await Promise.all([startSmall(1), startSmall(1)])
  t.not(one.cluster.clusterId, other.cluster.clusterId)
  t.equal(await firstRecord(one), 'hello')
  const doors = doorsOf(other)
  await using client = await Client.connect(other.cluster.bootstrapServers, { doors })
  t.same(await client.admin.listTopics(), [])
  await Promise.all([one.cluster.close(), other.cluster.close()])
})
