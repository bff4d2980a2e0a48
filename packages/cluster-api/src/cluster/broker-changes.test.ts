// Adding, draining and removing brokers through the library, and what the next start makes of it.
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { eventually } from '@actorlog/assert/eventually'
import { startLocal } from '@actorlog/broker'
import t, { type Test } from 'tap'
import type { BrokerProgress } from './broker-changes.ts'
import { Cluster } from './cluster.ts'
import type { ClusterOptions } from './cluster-options.ts'

t.setTimeout(180_000)

function durable(t: Test, brokers: number): ClusterOptions & { dir: string } {
  const dir = mkdtempSync(`${tmpdir()}/actorlog-brokers-`)
  t.teardown(() => rmSync(dir, { recursive: true, force: true }))
  return { brokers, storage: 'durable', dir }
}

async function fill(cluster: Cluster, replicas: number, partitions = 4): Promise<void> {
  await cluster.admin.createTopics({ name: 'orders', partitions, replicas })
  const producer = cluster.producer()
  for (let n = 0; n < 8; n++)
    await producer.send('orders', { partition: n % partitions, value: `${n}` })
}

/** Reads as a group, and so needs `__consumer_offsets`. */
async function read(cluster: Cluster, group: string): Promise<string> {
  const values = []
  for await (const { value } of cluster.consumer({ topics: ['orders'], group, from: 'earliest' }))
    if (values.push(Buffer.from(value ?? []).toString()) === 8) break
  return values.sort().join('')
}

async function ids({ admin }: Cluster) {
  const brokers = (await admin.describeCluster()).brokers.map(({ id }) => id).sort()
  return { brokers, voters: (await admin.describeQuorum()).voters.map((it) => it.replicaId) }
}

async function replicasOf({ admin }: Cluster, topic: string): Promise<number[]> {
  const [found] = await admin.describeTopics([topic], { offsets: false })
  return found?.partitions.flatMap(({ replicas }) => replicas) ?? []
}

t.test('a new broker replaces a voter, and the same options start the new set', async (t) => {
  const options = { ...durable(t, 3), port: 'auto' as const }
  {
    await using cluster = await Cluster.start(options)
    await fill(cluster, 3)
    await read(cluster, 'before')
    await t.rejects(cluster.removeBroker(1), {
      code: 'INVALID_REPLICATION_FACTOR',
      message: /__consumer_offsets/,
    })
    await cluster.admin.createTopics({ name: 'all-three', replicas: 3 })

    const added = await cluster.addBroker({ rebalance: true })
    t.equal(added.id, 4)
    t.match(cluster.bootstrapServers, new RegExp(`:${added.port}$`))
    t.equal((await replicasOf(cluster, 'orders')).filter((id) => id === 4).length, 3)

    const steps: BrokerProgress[] = []
    const { moved } = await cluster.removeBroker(1, { onProgress: (it) => steps.push(it) })
    t.same(steps[0], { step: 'moving', broker: 1, moved: 0, total: moved })
    t.same(steps.at(-1), { step: 'removing', broker: 1, moved, total: moved })
    await cluster.until.healthy()
    t.same(await ids(cluster), { brokers: [2, 3, 4], voters: [2, 3, 4] })
    t.equal(cluster.bootstrapServers.split(',').length, 3)
    await t.rejects(cluster.removeBroker(1), { code: 'UNKNOWN_BROKER' })
    t.equal((await cluster.addBroker()).id, 5)
  }
  await using again = await Cluster.start(options)
  t.same(await ids(again), { brokers: [2, 3, 4, 5], voters: [2, 3, 4] })
  t.equal(await read(again, 'after'), '01234567')
  await again.removeBroker(5)
  t.equal((await again.addBroker()).id, 6, 'no id is used twice')
})

t.test('the only voter hands over, and the defaults follow a smaller cluster', async (t) => {
  const options = durable(t, 2)
  {
    await using cluster = await Cluster.start(options)
    await fill(cluster, 1)
    await cluster.removeBroker(2)
    await t.rejects(cluster.removeBroker(1), { message: /only broker/ })
    t.equal(await read(cluster, 'first'), '01234567')
    await cluster.addBroker()
    await cluster.removeBroker(1)
    t.same(await ids(cluster), { brokers: [3], voters: [3] })
  }
  await using again = await Cluster.start(options)
  t.same(await ids(again), { brokers: [3], voters: [3] })
  t.equal(await read(again, 'second'), '01234567')
  await again.close()
  writeFileSync(`${options.dir}/brokers.json`, '{"removed":')
  await t.rejects(Cluster.start(options), { code: 'MALFORMED_FILE' })
})

t.test('a dead controller is removed, unless it has the only copy of a partition', async (t) => {
  await using cluster = await Cluster.start({ brokers: 4 })
  await fill(cluster, 3)
  const { leaderId } = await cluster.admin.describeQuorum()
  await cluster.admin.createTopics({ name: 'single', assignment: [[leaderId]] })
  await cluster.chaos.kill(leaderId)
  await eventually(async () => !(await ids(cluster)).brokers.includes(leaderId), { intervalMs: 0 })
  await t.rejects(cluster.removeBroker(leaderId), { code: 'LEADER_NOT_AVAILABLE' })
  await cluster.admin.deleteTopics(['single'])
  await cluster.removeBroker(leaderId)
  await cluster.chaos.healAll()
  await cluster.until.healthy()
  const others = [1, 2, 3, 4].filter((id) => id !== leaderId)
  t.same(await ids(cluster), { brokers: others, voters: others })
  t.equal(await read(cluster, 'g'), '01234567')
})

t.test('a drained broker gets no partitions, and a drain that timed out goes on', async (t) => {
  await using cluster = await Cluster.start({ brokers: 3 })
  await fill(cluster, 2, 6)
  const stall = await cluster.actors.stall('broker-1/fetch', '1m')
  await cluster.actors.stall('broker-2/fetch', '1m')
  await cluster.actors.stall('broker-3/fetch', '1m')
  await t.rejects(cluster.drainBroker(3, { timeout: '1s' }), { code: 'TIMED_OUT' })
  await stall.heal()
  for (const id of [2, 3]) await cluster.actors.stall(`broker-${id}/fetch`, 0)
  t.match(await cluster.drainBroker(3), { id: 3, cordoned: true })
  await cluster.admin.createTopics({ name: 'later', partitions: 9, replicas: 2 })
  t.equal((await replicasOf(cluster, 'orders')).length, 12)
  for (const topic of ['orders', 'later']) t.notOk((await replicasOf(cluster, topic)).includes(3))
  await t.rejects(cluster.drainBroker(2), { code: 'INVALID_REPLICATION_FACTOR' })
  await t.rejects(cluster.drainBroker(9), { code: 'UNKNOWN_BROKER' })
  await cluster.undrainBroker(3)
  await cluster.admin.createTopics({ name: 'everywhere', replicas: 3 })
})

t.test('a broker that cannot start leaves nothing behind', async (t) => {
  const options = { ...durable(t, 1), threads: true }
  await using cluster = await Cluster.start(options)
  const server = createServer().listen(0, '127.0.0.1')
  t.teardown(() => void server.close())
  await new Promise((resolve) => server.once('listening', resolve))
  const { port } = server.address() as { port: number }
  await t.rejects(cluster.addBroker({ port }), { code: 'PORT_IN_USE' })
  await t.rejects(cluster.addBroker({ timeout: 20 }), { code: 'TIMED_OUT' })
  t.notOk(existsSync(`${options.dir}/broker-2`))
  t.equal((await cluster.addBroker()).id, 2)
  await cluster.until.healthy()
})

t.test('two brokers are removed at once, and then a paused one', async (t) => {
  const config = { 'broker.session.timeout.ms': 3000, 'broker.heartbeat.interval.ms': 200 }
  await using cluster = await Cluster.start({ brokers: 3, config })
  await fill(cluster, 3)
  await Promise.all([cluster.addBroker(), cluster.addBroker(), cluster.addBroker()])
  await Promise.all([cluster.removeBroker(1), cluster.removeBroker(2)])
  await cluster.chaos.pause(3)
  await cluster.removeBroker(3)
  await cluster.until.healthy()
  t.same(await ids(cluster), { brokers: [4, 5, 6], voters: [4, 5, 6] })
  t.equal((await replicasOf(cluster, 'orders')).length, 12)
  t.equal(await read(cluster, 'g'), '01234567')
})

t.test('closing the cluster takes back a broker that is starting', async (t) => {
  const options = durable(t, 1)
  const { cluster } = await startLocal({
    brokers: 1,
    host: '127.0.0.1',
    ports: [],
    folder: options.dir,
    properties: {},
    isInternal: true,
  })
  const refused = t.rejects(cluster.addBroker(), { code: 'CLOSED' })
  await eventually(() => existsSync(`${options.dir}/broker-2`), { intervalMs: 0 })
  await cluster.close()
  await refused
  t.notOk(existsSync(`${options.dir}/broker-2`))
})

t.test('a removal finishes when a topic that it moves is deleted', async (t) => {
  await using cluster = await Cluster.start({ brokers: 3 })
  await cluster.admin.createTopics({ name: 'big', assignment: [[3, 1]] })
  await cluster.producer().sendAll('big', Array(100).fill({ value: 'x'.repeat(30_000) }))
  let deleting: Promise<void> | undefined
  const onProgress = () => {
    deleting ??= cluster.admin.deleteTopics(['big'])
  }
  t.same(await cluster.removeBroker(3, { throttle: 10_000, onProgress }), { id: 3, moved: 1 })
  await deleting
  await cluster.until.healthy()
  const settings = await cluster.admin.describeConfigs({ type: 'broker', name: '1' })
  t.same(
    settings.filter(({ source }) => source === 'DYNAMIC_BROKER_CONFIG'),
    [],
  )
})
