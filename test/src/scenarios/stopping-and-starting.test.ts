// How a cluster ends and begins again: in good order without a scan, after a kill with a torn tail cut, and with
// nothing left open.
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, existsSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import { type Cluster, startLocal, startThreads } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import { MemoryFiles, readWhole } from '@actorlog/io-interfaces'
import t from 'tap'
import { temporaryFolder } from './temporary-folder.ts'

const MARKER = '.kafka_cleanshutdown'
const LOG = 'orders-0/00000000000000000000.log'
const RECORDS = 50

async function start(folder: string | undefined): Promise<Cluster> {
  return await startThreads({ brokers: 1, host: '127.0.0.1', ports: [0], folder, properties: {} })
}

async function write(cluster: Cluster): Promise<void> {
  await using client = await Client.connect(cluster.bootstrapServers)
  await client.admin.createTopics({ name: 'orders', partitions: 1 })
  await using producer = client.producer()
  const records = Array.from({ length: RECORDS }, (_, at) => ({ value: `order ${at}` }))
  await producer.sendAll('orders', records)
}

async function count(cluster: Cluster): Promise<number> {
  await using client = await Client.connect(cluster.bootstrapServers)
  await using consumer = client.consumer({ topics: 'orders', from: 'earliest' })
  let records = 0
  for await (const { offset } of consumer) {
    records++
    if (Number(offset) === RECORDS - 1) break
  }
  return records
}

t.test('a clean stop leaves Kafka’s marker, and the next start scans nothing', async (t) => {
  const folder = temporaryFolder(t)
  const first = await start(folder)
  await write(first)
  t.notOk(existsSync(join(folder, 'broker-1', MARKER)), 'not while it runs')
  await first.close()
  t.ok(existsSync(join(folder, 'broker-1', MARKER)))
  const again = await start(folder)
  t.equal(again.clusterId, first.clusterId)
  t.same(again.recovered(1), [])
  t.notOk(existsSync(join(folder, 'broker-1', MARKER)), 'a crash from now on is a crash')
  t.equal(await count(again), RECORDS)
  await again.close()
})

t.test('after an unclean stop what was torn is cut, and the rest is there', async (t) => {
  const folder = temporaryFolder(t)
  const cluster = await start(folder)
  await write(cluster)
  await cluster.kill(1)
  const path = join(folder, 'broker-1', LOG)
  const { size } = statSync(path)
  appendFileSync(path, Buffer.alloc(33, 7))
  await cluster.restart(1)
  t.equal(statSync(path).size, size)
  t.match(cluster.recovered(1), [
    { topic: 'orders', partition: 0, endOffset: RECORDS, report: { bytesCut: 33 } },
  ])
  t.equal(await count(cluster), RECORDS)
  await cluster.close()
})

t.test('a broker that waits in vain for the others may stop, its logs as they were', async (t) => {
  const disk = new MemoryFiles()
  const { cluster } = await startLocal({
    brokers: 2,
    host: 'localhost',
    ports: [0, 0],
    folder: undefined,
    properties: {},
    isInternal: true,
    openDisk: (node) => (node === 'broker-1' ? disk : new MemoryFiles()),
  })
  t.teardown(() => cluster.close())
  const orders = { name: 'orders', partitions: 1, replicas: 2 }
  await cluster.createTopics([orders])
  const left = ['replication-offset-checkpoint', 'recovery-point-offset-checkpoint', MARKER]
  const found = () => left.map((name) => String(readWhole(disk, `/broker-1/${name}`)))
  await cluster.stop(2)
  await cluster.stop(1)
  const before = found()
  const waiting = t.rejects(cluster.restart(1))
  // Whoever is there waits for a controller, and keeps those waiting who want something of it.
  const isThere = () => {
    const answer = cluster.createTopics([orders]).then(
      () => false,
      () => false,
    )
    return Promise.race([answer, pause(100, true)])
  }
  await eventually(isThere, { what: 'it waits' })
  t.equal(found()[2], 'undefined')
  await cluster.stop(1)
  await waiting
  t.same(found(), before)
})

t.test('in memory too, a killed broker finds what it had written', async (t) => {
  const cluster = await start(undefined)
  t.teardown(() => cluster.close())
  await write(cluster)
  for (let life = 0; life < 2; life++) {
    await cluster.kill(1)
    await cluster.restart(1)
    const found = { topic: 'orders', partition: 0, endOffset: RECORDS, report: { bytesCut: 0 } }
    t.match(cluster.recovered(1), [found], 'recovered by the same code as from a disk')
    t.equal(await count(cluster), RECORDS)
  }
  await cluster.restart(1)
  t.same(cluster.recovered(1), [], 'a clean stop leaves nothing to recover')
})

t.test('a process that has closed its cluster ends by itself', async (t) => {
  const child = fork(fileURLToPath(new URL('./fixtures/start-and-close.ts', import.meta.url)))
  const [code] = await once(child, 'exit')
  t.equal(code, 0)
})
