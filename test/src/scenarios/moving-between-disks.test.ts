// A replica moves to another disk of its broker while records come and go, is the same there, and stays there.
import { eventually } from '@actorlog/assert/eventually'
import { startLocal } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import { MemoryFiles } from '@actorlog/io-interfaces'
import { NodeRandom, nodeClock } from '@actorlog/io-node'
import t from 'tap'

const RECORDS = 300

t.test('records are written and read while their replica moves', async (t) => {
  const disk = new MemoryFiles()
  const { cluster, sockets } = await startLocal({
    brokers: 1,
    host: 'local',
    ports: [],
    folder: undefined,
    moreFolders: ['/second', '/third'],
    properties: {},
    isInternal: true,
    openDisk: () => disk,
  })
  const timer = (afterMs: number, due: () => void) => {
    const waiting = setTimeout(due, afterMs)
    return () => clearTimeout(waiting)
  }
  const doors = { clock: nodeClock, random: new NodeRandom(), sockets, timer }
  const client = await Client.connect(cluster.bootstrapServers, { doors })
  const { admin } = client
  const config = { 'segment.bytes': 1_048_576 }
  const wish = { topic: 'orders', partition: 0, path: '/third/broker-1' }
  await t.rejects(admin.moveReplicas(1, [wish]), /UNKNOWN_TOPIC|topic/i)
  await admin.createTopics({ name: 'orders', partitions: 1, replicas: 1, config })
  const producer = client.producer()
  let sent = 0
  const send = async () => {
    const value = `${sent++}-${'x'.repeat(20_000)}`
    await producer.send('orders', { value, partition: 0 })
  }
  while (sent < RECORDS / 2) await send()

  const homes = async () => {
    const directories = await admin.describeDirectories(1)
    return directories.flatMap(({ path, replicas }) =>
      replicas
        .filter(({ topic }) => topic === 'orders')
        .map(({ isOnItsWay }) => `${path}${isOnItsWay ? ' soon' : ''}`),
    )
  }
  const [home] = await homes()
  t.equal(home, wish.path, 'where it was wanted before it was there')
  const path = '/second/broker-1'
  const move = { topic: 'orders', partition: 0, path }
  await t.rejects(
    admin.moveReplicas(1, [{ ...move, path: '/nowhere' }]),
    /LOG_DIR|log dir|directory/i,
  )
  await t.rejects(admin.moveReplicas(1, [{ ...move, topic: 'nothing' }]), /UNKNOWN_TOPIC|topic/i)
  await admin.moveReplicas(1, [move])
  t.same((await homes()).sort(), [home, `${path} soon`].sort(), 'both are shown')
  while (sent < RECORDS) await send()
  await eventually(
    async () => {
      const now = await homes()
      return now.length === 1 && now[0] === path
    },
    { what: 'it has arrived' },
  )

  await cluster.kill(1)
  await cluster.restart(1)
  t.same(await homes(), [path], 'the controller knows, and so does the next life')
  await send()
  const [end] = await admin.listOffsets([{ topic: 'orders', partition: 0 }], 'latest')
  t.equal(end?.offset, BigInt(sent))
  const values: string[] = []
  const consumer = client.consumer({ topics: 'orders', from: 'earliest' })
  for await (const { value } of consumer) {
    values.push(
      Buffer.from(value as Uint8Array)
        .toString()
        .split('-')[0] ?? '',
    )
    if (values.length === sent) break
  }
  await consumer.close()
  t.same(
    values,
    Array.from({ length: sent }, (_, at) => String(at)),
  )
  await producer.close()
  await client.close()
  await cluster.close()
})
