// What deploying.md promises: clean stops, topics that are ours, and a state directory that is only a copy.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { eventually } from '@actorlog/assert/eventually'
import { LONG } from '@actorlog/assert/long-tests'
import { WITH_LMDB } from '@actorlog/assert/wine-limits'
import { Client, topic } from '@actorlog/client'
import { actor, entity, processor } from '@actorlog/stateful-system'
import t, { type Test } from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { codec } from '../../schemas/codec.ts'

const cluster = await Cluster.start({ brokers: 1, onEvent() {} })
const { admin } = cluster
const warnings: string[] = []
const warned = ({ message }: Error) => warnings.push(message)
process.on('warning', warned)
t.teardown(async () => {
  process.off('warning', warned)
  await cluster.close()
})

async function start(t: Test, stateDir?: string) {
  const system = await System.start({ workers: 0, cluster, stateDir })
  system.watch(() => {})
  t.teardown(() => system.close())
  return system
}

function gate() {
  let open = () => {}
  const opened = new Promise<void>((resolve) => {
    open = resolve
  })
  return { open, opened }
}

const counter = (name: string, options = {}) =>
  entity(name, { partitions: 2, state: () => ({ n: 0 }), on: { add: (s) => ++s.n }, ...options })
const setting = async (name: string, key: string) =>
  (await admin.describeConfigs({ type: 'topic', name })).find((it) => it.name === key)?.value
const partitionsOf = async (name: string) =>
  (await admin.describeTopics([name], { offsets: false }))[0]?.partitions.length
const failure = (system: System) =>
  new Promise<unknown>((resolve) => system.watch((it) => 'error' in it && resolve(it.error)))

t.test('a closing system finishes its handlers, also those that ask another kind', async (t) => {
  const [begun, paid] = [gate(), gate()]
  let charges = 0
  const stock = counter('stock')
  const order = entity('order', {
    partitions: 1,
    on: {
      async pay(): Promise<number> {
        charges++
        begun.open()
        await paid.opened
        return this.entity(stock, 'a').ask.add()
      },
      nothing() {},
    },
  })
  const ledger = actor('ledger', {
    journal: 'ledgers',
    state: () => ({ n: 0 }),
    on: {
      async add(s) {
        await paid.opened
        return ++s.n
      },
    },
  })
  const first = await start(t)
  await Promise.all([first.run(order), first.run(stock)])
  await (await first.spawn(ledger, 'a')).tell.add()
  const second = await start(t)
  const asked = second.entity(order, 'a').ask.pay()
  await begun.opened
  const closed = first.close({ timeout: '60s' })
  await admin.listTopics()
  paid.open()
  await closed
  t.equal(await asked, 1)
  await second.run(order)
  await second.entity(order, 'a').ask.nothing()
  t.equal(charges, 1)
  t.equal(await (await second.spawn(ledger, 'a')).ask.add(), 2)
})

t.test('a partition that is still being taken over answers the handlers of a stop', async (t) => {
  const begun = gate()
  let charges = 0
  const shelf = counter('shelf', { partitions: 1 })
  const sale = entity('sale', {
    partitions: 1,
    on: {
      pay(): Promise<number> {
        charges++
        begun.open()
        return this.entity(shelf, 'a').ask.add()
      },
    },
  })
  const [first, second] = [await start(t), await start(t)]
  await (await first.run(shelf)).close()
  // No take-over reads past an open transaction.
  await using writer = cluster.producer({ transactionalId: 'other' })
  const open = await writer.transaction()
  await open.send('entity.shelf.changelog', { key: 'other', value: 'other' })
  await Promise.all([first.run(sale), first.run(shelf)])
  const asked = second.entity(sale, 'a').ask.pay()
  await begun.opened
  const closed = first.close({ timeout: '20s' })
  await admin.listTopics()
  await open.abort()
  await closed
  t.same(warnings.splice(0), [])
  t.same([await asked, charges], [1, 1])
})

t.test('a handler that outlasts the stop is reported, and runs again', async (t) => {
  const begun = gate()
  let runs = 0
  const slow = entity('slow', {
    partitions: 1,
    on: {
      async wait() {
        begun.open()
        if (++runs === 1) await gate().opened
        return runs
      },
    },
  })
  const system = await start(t)
  const job = await system.run(slow)
  const asked = system.entity(slow, 'a').ask.wait()
  await begun.opened
  await job.close({ timeout: 300 })
  await system.run(slow)
  t.equal(await asked, 2)
  t.match(warnings.splice(0), [/Partition 0 of the entity 'slow' has stopped before/])
})

t.test('topics are created as the user says, and take what their source takes', async (t) => {
  const system = await start(t)
  const config = { 'cleanup.policy': 'compact' }
  const Totals = topic('totals', { key: codec.string, value: codec.json(), partitions: 3, config })
  const sender = entity('sender', {
    partitions: 1,
    topics: { config: { 'segment.ms': 70_000 }, inbox: { 'segment.ms': 80_000 } },
    on: {
      publish() {
        this.send(Totals, { key: this.id, value: 1 })
      },
    },
  })
  await system.run(sender)
  await system.entity(sender, 'a').ask.publish()
  t.same([await partitionsOf('totals'), await setting('totals', 'cleanup.policy')], [3, 'compact'])
  t.equal(await setting('entity.sender.inbox', 'segment.ms'), '80000')
  t.equal(await setting('entity.sender.replies', 'segment.ms'), '70000')

  const rekey = processor('rekey', { input: 'large', keyBy: () => 'all', process() {} })
  await admin.createTopics({ name: 'large', config: { 'max.message.bytes': 5_000_000 } })
  await (await system.run(rekey)).close()
  t.equal(await setting('rekey-repartition', 'max.message.bytes'), '6048576')
  const raised = { name: 'max.message.bytes', operation: 'set', value: '9000000' } as const
  await admin.alterConfigs({ type: 'topic', name: 'large' }, [raised])
  await system.run(rekey)
  t.equal(await setting('rekey-repartition', 'max.message.bytes'), '10048576')
  t.same(warnings.splice(0), [])
})

t.test('a topic that would lose state is refused by name', async (t) => {
  const system = await start(t)
  const names = ['entity.lossy.changelog', 'lossy-changelog', 'lossy-snapshots', 'input']
  await admin.createTopics(names.map((name) => ({ name })))
  await t.rejects(
    system.run(counter('lossy')),
    /'entity.lossy.changelog' has cleanup.policy=delete/,
  )
  await t.rejects(
    system.run(processor('lossy', { input: 'input', process() {} })),
    /'lossy-changelog' has/,
  )
  const durable = actor('lossy', { journal: 'lossy', state: () => ({}), on: {} })
  await t.rejects(system.spawn(durable, 'a'), /'lossy-snapshots' has/)
})

for (const role of ['replies', 'inbox']) {
  t.test(
    `the ${role} of a running kind comes back as it was`,
    role === 'replies' ? {} : LONG,
    async (t) => {
      const system = await start(t)
      const kind = counter(`deleted-${role}`)
      const name = `entity.deleted-${role}.${role}`
      // A caller on the thread of the partitions may get its replies without their topic.
      const caller = role === 'replies' ? await start(t) : system
      const round = () =>
        Promise.all(['a', 'b', 'c', 'd'].map((id) => caller.entity(kind, id).ask.add()))
      await system.run(kind)
      await round()
      const before = await setting(name, 'segment.bytes')
      await admin.deleteTopics([name])
      t.equal((await round()).length, 4)
      t.same([await partitionsOf(name), await setting(name, 'segment.bytes')], [2, before])
    },
  )
}

t.test('a running kind does not start over when its changelog is deleted', LONG, async (t) => {
  const system = await start(t)
  const kind = counter('forgetful', { partitions: 1 })
  await system.run(kind)
  await system.entity(kind, 'a').ask.add()
  // The refusal needs the group's offset, which is committed up to a second after the changelog's record.
  await eventually(async () => {
    const [group] = await admin.describeGroups(['entity.forgetful'])
    return (group?.offsets[0]?.committed ?? 0n) > 0n
  })
  const refused = new Promise<string>((resolve) =>
    system.watch((it) => {
      if ('error' in it && /has no record of that/.test(String(it.error))) resolve(String(it.error))
    }),
  )
  await admin.deleteTopics(['entity.forgetful.changelog'])
  await system.entity(kind, 'a').tell.add()
  t.match(await refused, /would lack its states.*group delete entity\.forgetful/)
})

t.test('a producer that may not create topics does not bring a deleted one back', async (t) => {
  await admin.createTopics({ name: 'gone' })
  await using other = await Client.connect(cluster.connection.bootstrap, cluster.connection.options)
  const producer = other.producer({ allowAutoTopicCreation: false, deliveryTimeout: '1s' })
  await other.producer().send('gone', { value: 'a' })
  await admin.deleteTopics(['gone'])
  await t.rejects(producer.send('gone', { value: 'b' }))
  t.notOk((await admin.listTopics()).some(({ name }) => name === 'gone'))
})

t.test('a send does not wait behind a DeleteRecords', async (t) => {
  const producer = cluster.producer()
  await producer.send('trimmed', { value: 'a' })
  const target = { calls: { api: 'DeleteRecords' } }
  const fault = await cluster.chaos.inject({
    kind: 'delayed-answer',
    target,
    params: { ms: 20_000 },
  })
  const place = { topic: 'trimmed', partition: 0 }
  const stop = new AbortController()
  const trimmed = admin.deleteRecords([place], { signal: stop.signal }).then(
    () => 'trimmed',
    () => 'aborted',
  )
  await eventually(async () => (await admin.listOffsets([place], 'earliest'))[0]?.offset === 1n, {
    intervalMs: 0,
  })
  await producer.send('trimmed', { value: 'b' })
  stop.abort()
  t.equal(await trimmed, 'aborted')
  await fault.heal()
})

t.test(
  'a full state directory is refused by name, and a damaged one is rebuilt',
  WITH_LMDB,
  async (t) => {
    const stateDir = t.testdir()
    const system = await start(t, stateDir)
    const kind = counter('stored', { partitions: 1 })
    const { statfsSync } = fs
    const replace = (by: unknown) => {
      Object.assign(fs, { statfsSync: by })
      syncBuiltinESMExports()
    }
    t.teardown(() => replace(statfsSync))
    replace(() => ({ blocks: 256, bavail: 0, bsize: 4096 }))
    const refused = failure(system)
    await system.run(kind)
    t.match(await refused, { message: /entity.stored.changelog-0 cannot be used: ENOSPC/ })
    replace(statfsSync)
    t.equal(await system.entity(kind, 'a').ask.add(), 1)
    warnings.length = 0
    fs.writeFileSync(
      join(stateDir, 'entity.stored.changelog-0', 'data.mdb'),
      'garbage'.repeat(9000),
      { flag: 'r+' },
    )
    t.equal(await system.entity(kind, 'a').ask.add(), 2)
    t.match(warnings.splice(0), [/is damaged/])
  },
)

t.test('the first ask after a reset finds a new entity', async (t) => {
  const system = await start(t)
  const kind = counter('reset')
  await system.run(kind)
  t.equal(await system.entity(kind, 'a').ask.add(), 1)
  await cluster.reset()
  t.equal(await system.entity(kind, 'a').ask.add(), 1)
  t.equal(await system.entity(kind, 'a').ask.add(), 2)
})
