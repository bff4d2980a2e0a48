// Durable clusters on the disks of macOS and Windows, as `modelledFiles` emulates them.
import { eventually } from '@actorlog/assert/eventually'
import { type LocalClusterOptions, startLocal } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import {
  type DiskModel,
  type Files,
  limitOpenFiles,
  MemoryFiles,
  modelledFiles,
} from '@actorlog/io-interfaces'
import { NodeRandom, nodeClock } from '@actorlog/io-node'
import t from 'tap'

const FOLDERS = { 'case-insensitive': '/data', windows: 'C:\\kafka\\data' }

async function started(files: Files, folder: string, more: Partial<LocalClusterOptions> = {}) {
  const { cluster, sockets } = await startLocal({
    brokers: 1,
    host: 'local',
    ports: [],
    folder,
    properties: {},
    isInternal: true,
    openDisk: () => limitOpenFiles(files, 100),
    ...more,
  })
  const events: string[] = []
  cluster.onEvent((event) => events.push(JSON.stringify(event)))
  const timer = (afterMs: number, due: () => void) => {
    const waiting = setTimeout(due, afterMs)
    return () => clearTimeout(waiting)
  }
  const doors = { clock: nodeClock, random: new NodeRandom(), sockets, timer }
  const client = await Client.connect(cluster.bootstrapServers, { doors })
  const read = async (topic: string, count: number) => {
    const values: string[] = []
    for await (const { value } of client.consumer({ topics: topic, from: 'earliest' })) {
      if (values.push(Buffer.from(value ?? []).toString()) === count) break
    }
    return values
  }
  const close = async () => {
    await client.close()
    await cluster.close()
  }
  return { cluster, admin: client.admin, producer: client.producer(), events, read, close }
}

for (const model of ['case-insensitive', 'windows'] satisfies DiskModel[]) {
  const folder = FOLDERS[model]

  t.test(`${model}: records survive kills, deletions, moves and a restart`, async (t) => {
    const files = modelledFiles(new MemoryFiles(), model)
    const options = { brokers: 3, moreFolders: [`${folder}-2`] }
    const first = await started(files, folder, options)
    await first.admin.createTopics([
      { name: 'orders', partitions: 1 },
      { name: 'Old', partitions: 2 },
    ])
    await first.producer.send('Old', { value: 'gone' })
    await first.producer.send('orders', { value: 'one' })
    await first.admin.deleteTopics(['Old'])
    await first.admin.createTopics({ name: 'old', partitions: 1 })
    await first.producer.send('old', { value: 'new' })
    const where = () => first.admin.describeDirectories(1)
    const hasOrders = ({ replicas }: Awaited<ReturnType<typeof where>>[number]) =>
      replicas.some(({ topic }) => topic === 'orders')
    const path = (await where()).find((it) => !hasOrders(it))?.path ?? ''
    await first.admin.moveReplicas(1, [{ topic: 'orders', partition: 0, path }])
    await eventually(
      async () => (await where()).every((it) => hasOrders(it) === (it.path === path)),
      { what: 'it has moved' },
    )
    await first.cluster.kill(1)
    await first.cluster.restart(1)
    await first.producer.send('orders', { value: 'two' })
    t.notMatch(first.events.join(), /"failed"|directoryFailed/)
    await first.close()
    const second = await started(files, folder, options)
    t.same([await second.read('orders', 2), await second.read('old', 1)], [['one', 'two'], ['new']])
    await second.close()
  })

  t.test(`${model}: a name that differs only in case is refused, with the cause`, async (t) => {
    const files = modelledFiles(new MemoryFiles(), model)
    const { admin, producer, events, close } = await started(files, folder, { controllers: 1 })
    const refusal = { code: 'INVALID_TOPIC_EXCEPTION', message: /orders.*case-insensitive/ }
    await admin.createTopics({ name: 'orders' })
    await t.rejects(admin.createTopics({ name: 'Orders' }), refusal)
    await t.rejects(producer.send('ORDERS', { value: 'x' }), { code: refusal.code }, 'on demand')
    await eventually(async () => /ORDERS.*case-insens/.test(events.join()), {
      what: 'the log has the cause',
    })
    await t.rejects(admin.createTopics([{ name: 'both' }, { name: 'Both' }]))
    const device = admin.createTopics({ name: 'aux.events' })
    await (model === 'windows' ? t.rejects(device, { message: /for a device/ }) : device)
    await admin.createTopics([{ name: 'nul' }, { name: 'dot.' }, { name: 'dot' }])
    for (const topic of ['nul', 'dot.', 'dot']) await producer.send(topic, { value: 'x' })
    t.same(
      (await admin.listTopics())
        .map(({ name }) => name)
        .filter((name) => name !== 'aux.events')
        .toSorted(),
      ['both', 'dot', 'dot.', 'nul', 'orders'],
    )
    await close()
  })
}

t.test('a directory that has both names loses nothing on a case-insensitive disk', async (t) => {
  const disk = new MemoryFiles()
  const linux = await started(disk, '/data')
  await linux.admin.createTopics([{ name: 'orders' }, { name: 'Orders' }])
  for (const topic of ['orders', 'Orders']) await linux.producer.send(topic, { value: topic })
  await linux.close()
  // Such a disk holds one of the two folders.
  disk.rename('/data/broker-1/Orders-0', '/elsewhere')
  for (let life = 0; life < 2; life++) {
    const { read, close } = await started(modelledFiles(disk, 'case-insensitive'), '/data')
    t.same(await read('orders', 1), ['orders'])
    await close()
  }
  t.same(disk.list('/data/broker-1').folders, ['__cluster_metadata-0', 'orders-0'])
  disk.rename('/elsewhere', '/data/broker-1/Orders-0')
  const again = await started(disk, '/data')
  t.same(await again.read('Orders', 1), ['Orders'], 'back on a case-sensitive disk')
  await again.close()
})

t.test(
  'metadata that is acknowledged before and after another process cuts the log is kept',
  async (t) => {
    const disk = new MemoryFiles()
    const first = await started(disk, '/data')
    const log = disk.open(`/data/broker-1/__cluster_metadata-0/${'0'.repeat(20)}.log`, 'update')
    const sizeBytes = log.size()
    await first.admin.createTopics({ name: 'meanwhile' })
    // As Apache Kafka does when it closes the log, having failed to lock the directory.
    log.truncate(sizeBytes)
    await first.admin.createTopics({ name: 'later' })
    t.match(first.events.join(), /CHANGED_BY_ANOTHER_PROCESS/)
    t.notMatch(first.events.join(), '"failed"', 'a restart would free the lock')
    await first.close()
    const second = await started(disk, '/data')
    t.match(await second.admin.listTopics(), [{ name: 'later' }, { name: 'meanwhile' }])
    await second.close()
  },
)

t.test('a folder that the disk lists in another case is still the replica', async (t) => {
  const disk = new MemoryFiles()
  const files = modelledFiles(disk, 'case-insensitive')
  const first = await started(files, '/data')
  await first.producer.send('Mixed', { value: 'kept' })
  await first.close()
  disk.rename('/data/broker-1/Mixed-0', '/data/broker-1/mixed-0')
  const second = await started(files, '/data')
  t.same(disk.list('/data/broker-1').folders, ['__cluster_metadata-0', 'mixed-0'])
  t.same(await second.read('Mixed', 1), ['kept'])
  await second.close()
})
