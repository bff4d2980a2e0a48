// One broker on several real threads: its data outlives kills, and its directory opens with any number of threads.
import { eventually } from '@actorlog/assert/eventually'
import type { Cluster } from '@actorlog/broker'
import { startThreads } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import { nodeFiles, sendPathOf } from '@actorlog/io-node'
import { OFFSET_CHECKPOINTS, readOffsetCheckpoint } from '@actorlog/storage'
import { Cluster as Library } from 'actorlog'
import t, { seededBytes } from 'tap'
import { endsOf, readBack } from '../driver/read-back.ts'
import { temporaryFolder } from './temporary-folder.ts'

const PARTITIONS = [0, 1, 2, 3, 4, 5]
/** One is copied into the ring, the other travels as a descriptor. */
const VALUES = ['small', seededBytes(300_000).toString('hex')]

t.setTimeout(120_000)

function start(threadsPerBroker: number, folder: string | undefined): Promise<Cluster> {
  const properties = {
    'log.flush.offset.checkpoint.interval.ms': '100',
    'offsets.topic.num.partitions': '3',
  }
  const options = { brokers: 1, host: '127.0.0.1', ports: [0], properties }
  return startThreads({ ...options, threadsPerBroker, folder })
}

async function fill({ bootstrapServers }: Cluster): Promise<void> {
  await using client = await Client.connect(bootstrapServers)
  await client.admin.createTopics({ name: 'orders', partitions: PARTITIONS.length })
  await using producer = client.producer()
  for (const value of VALUES) {
    await Promise.all(PARTITIONS.map((partition) => producer.send('orders', { partition, value })))
  }
}

/** For each partition, which of the values it has. */
async function contents({ bootstrapServers }: Cluster): Promise<number[][]> {
  await using client = await Client.connect(bootstrapServers)
  const ends = await endsOf(client, 'orders', PARTITIONS.length)
  const found = PARTITIONS.map((): number[] => [])
  for (const { partition, value } of await readBack(client, 'orders', ends)) {
    found[partition]?.push(VALUES.indexOf(value))
  }
  return found
}

t.test('in memory, the records of all threads outlive a kill', async (t) => {
  await using cluster = await start(3, undefined)
  await fill(cluster)
  await cluster.kill(1)
  await cluster.restart(1)
  t.same(
    await contents(cluster),
    PARTITIONS.map(() => [0, 1]),
  )
  t.equal((await cluster.statuses())[0]?.replicas.length, PARTITIONS.length)
})

t.test('the partitions of all threads use sendfile, where the first does', async (t) => {
  const folder = temporaryFolder(t)
  await using cluster = await start(3, folder)
  await fill(cluster)
  t.same(
    await contents(cluster),
    PARTITIONS.map(() => [0, 1]),
  )
  const [measures] = await cluster.measures.brokers('traffic')
  const sentPartitions = Math.floor((measures?.traffic.sendfileBytes ?? 0) / 500_000)
  if (sendPathOf(folder).path === 'copy') t.equal(sentPartitions, 0)
  else t.ok(sentPartitions >= PARTITIONS.length, `${sentPartitions} partitions`)
})

t.test(
  'a directory that three threads have written opens with two, and then with one',
  async (t) => {
    const folder = temporaryFolder(t)
    const left = PARTITIONS.map(() => [1])
    {
      await using cluster = await start(3, folder)
      await fill(cluster)
      await using client = await Client.connect(cluster.bootstrapServers)
      await client.admin.deleteRecords(
        PARTITIONS.map((partition) => ({ topic: 'orders', partition, before: 1n })),
      )
      const [directory] = await client.admin.describeDirectories(1)
      t.same(directory?.replicas.map(({ partition }) => partition).sort(), PARTITIONS)
      const file = `${folder}/broker-1/${OFFSET_CHECKPOINTS.logStart}`
      const starts = () => readOffsetCheckpoint(nodeFiles, file).map(({ offset }) => offset)
      await eventually(() => starts().join('') === '111111', {
        what: 'one file has all log starts',
      })
      await cluster.kill(1)
    }
    {
      await using cluster = await start(2, folder)
      t.equal(cluster.recovered(1).length, PARTITIONS.length)
      t.same(await contents(cluster), left)
    }
    await using cluster = await start(1, folder)
    t.same(cluster.recovered(1), [], 'the shutdown of two threads was clean')
    t.same(await contents(cluster), left)
  },
)

t.test('the library checks threadsPerBroker', async (t) => {
  const code = 'INVALID_ARGUMENT'
  await t.rejects(Library.start({ threadsPerBroker: 1.5 }), { code, message: /not 1.5/ })
  await t.rejects(Library.start({ threadsPerBroker: 2, threads: false }), { code })
  await t.rejects(Library.start({ threadsPerBroker: 10, brokers: 3 }), {
    code,
    message: /at most 29/,
  })
})
