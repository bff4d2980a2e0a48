// `cluster.reset()` leaves nothing of one test for the next.

import { Client } from '@actorlog/client'
import t from 'tap'
import { Cluster } from './cluster.ts'

t.setTimeout(120_000)

const set = (name: string, value: string) => [{ name, operation: 'set' as const, value }]

async function settingsOf({ admin }: Cluster): Promise<unknown> {
  const brokers = ['', '1', '2', '3'].map((name) => ({ type: 'broker' as const, name }))
  const resources = [...brokers, { type: 'group' as const, name: 'billing' }]
  return await Promise.all(resources.map((resource) => admin.describeConfigs(resource)))
}

for (const threads of [false, true]) {
  t.test(`topics, groups, settings and faults are gone (threads: ${threads})`, async (t) => {
    await using cluster = await Cluster.start({ brokers: 3, threads })
    const { admin } = cluster
    const fresh = await settingsOf(cluster)
    const producer = cluster.producer()
    for (const round of [1, 2]) {
      await admin.createTopics({ name: 'orders', partitions: 1, replicas: 3 })
      t.equal((await producer.send('orders', { value: `round ${round}` })).offset, 0n)
      const seen: string[] = []
      const consumer = cluster.consumer({ group: 'billing', topics: 'orders' })
      const running = consumer.run(({ value }) => seen.push(Buffer.from(value ?? []).toString()))
      await cluster.until.lag('billing')
      t.same(seen, [`round ${round}`])
      await admin.alterConfigs({ type: 'broker', name: '' }, set('min.insync.replicas', '1'))
      await admin.alterConfigs({ type: 'broker', name: '' }, set('message.max.bytes', '5000'))
      await admin.alterConfigs({ type: 'broker', name: '2' }, set('log.cleaner.backoff.ms', '99'))
      const timeout = set('consumer.session.timeout.ms', '50000')
      await admin.alterConfigs({ type: 'group', name: 'billing' }, timeout)
      if (round === 1) await cluster.chaos.kill(3)
      await cluster.reset()
      await running
      t.same([await admin.listTopics(), await admin.listGroups()], [[], []])
      t.same(await settingsOf(cluster), fresh)
      t.equal((await admin.describeCluster()).brokers.length, 3)
    }
  })
}

for (const groupProtocol of ['classic', 'consumer'] as const) {
  t.test(
    `${groupProtocol}: a static member that has stopped does not keep its group`,
    async (t) => {
      await using cluster = await Cluster.start({ port: 'auto' })
      await cluster.admin.createTopics({ name: 'orders' })
      await using other = await Client.connect(cluster.bootstrapServers)
      const options = { group: 'stray', groupInstanceId: 'one', topics: 'orders', groupProtocol }
      const consumer = other.consumer(options)
      const running = consumer.run(() => {})
      await cluster.until.stable('stray')
      await Promise.all([consumer.close(), running])
      await t.rejects(cluster.admin.deleteGroups(['stray']), { code: 'NON_EMPTY_GROUP' })
      await cluster.reset()
      t.same(await cluster.admin.listGroups(), [])
    },
  )
}

t.test('share consumers are closed, and their groups deleted', async (t) => {
  await using cluster = await Cluster.start()
  await cluster.admin.createTopics({ name: 'jobs' })
  const next = cluster
    .shareConsumer({ group: 'workers', topics: 'jobs' })
    [Symbol.asyncIterator]()
    .next()
  await cluster.until.stable('workers')
  await cluster.reset()
  t.match(await next, { done: true })
  t.same(await cluster.admin.listGroups(), [])
})

t.test('resets at the same time take turns, and one that waits can be aborted', async (t) => {
  await using cluster = await Cluster.start()
  await cluster.admin.createTopics({ name: 'orders' })
  const abort = new AbortController()
  const calls = [{}, { signal: abort.signal }, {}, {}].map((call) => cluster.reset(call))
  abort.abort()
  t.same(
    (await Promise.allSettled(calls)).map(({ status }) => status),
    ['fulfilled', 'rejected', 'fulfilled', 'fulfilled'],
  )
  t.same(await cluster.admin.listTopics(), [])
})

t.test('a single changed setting is restored, of one broker or of all', async (t) => {
  await using cluster = await Cluster.start({ brokers: 3 })
  const before = await settingsOf(cluster)
  const changes = [
    ['3', set('log.cleaner.backoff.ms', '99')],
    ['', set('message.max.bytes', '5000')],
    ['', set('min.insync.replicas', '3')],
  ] as const
  for (const [name, change] of changes) {
    await cluster.admin.alterConfigs({ type: 'broker', name }, change)
    await cluster.reset()
    t.same(await settingsOf(cluster), before)
  }
})

t.test('keepTopics empties each topic, and keeps its replicas and settings', async (t) => {
  await using cluster = await Cluster.start({ brokers: 3 })
  const { admin } = cluster
  const assignment = [
    [3, 1],
    [3, 2],
    [2, 1],
  ]
  await admin.createTopics({ name: 'prices', assignment, config: { 'cleanup.policy': 'compact' } })
  const settings = await admin.describeConfigs({ type: 'topic', name: 'prices' })
  const producer = cluster.producer()
  for (const value of ['first', 'second']) {
    t.equal((await producer.send('prices', { partition: 2, key: 'a', value })).offset, 0n)
    await admin.alterGroupOffsets('billing', [{ topic: 'prices', partition: 2, offset: 1n }])
    await cluster.reset({ keepTopics: true })
    const partitions = assignment.map((replicas) => ({ replicas, highWatermark: 0n }))
    t.match(await admin.describeTopics(['prices']), [{ partitions }])
    t.same(await admin.describeConfigs({ type: 'topic', name: 'prices' }), settings)
    t.same(await admin.listGroups(), [])
  }
  await t.rejects(cluster.reset({ keepTopics: 'no' as never }), { code: 'INVALID_ARGUMENT' })
})

t.test('keepTopics replaces a topic that a client creates while it is gone', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1 })
  const { admin } = cluster
  await admin.createTopics({ name: 'orders', partitions: 3 })
  const deleteTopics = admin.deleteTopics.bind(admin)
  let intrusions = 1
  admin.deleteTopics = async (names, call) => {
    await deleteTopics(names, call)
    if (intrusions-- > 0) await admin.createTopics({ name: 'orders', partitions: 1 })
  }
  await cluster.reset({ keepTopics: true })
  t.match([intrusions, await admin.listTopics()], [-1, [{ name: 'orders', partitions: 3 }]])
  intrusions = Infinity
  await t.rejects(cluster.reset({ keepTopics: true }), {
    code: 'TOPIC_ALREADY_EXISTS',
    message: /^reset: topic "orders"/,
  })
})

t.test('keepTopics replaces many topics at once, and loses none if a deletion fails', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1 })
  const { admin } = cluster
  await admin.createTopics(Array.from({ length: 20 }, (_, at) => ({ name: `t${at}` })))
  const deleteTopics = admin.deleteTopics.bind(admin)
  let deletions = 0
  admin.deleteTopics = (names, call) =>
    deleteTopics(++deletions === 1 ? names : [...names, 'missing'], call)
  await cluster.reset({ keepTopics: true })
  t.equal(deletions, 1)
  await t.rejects(cluster.reset({ keepTopics: true }), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
  t.equal((await admin.listTopics()).length, 20)
})
