// What a durable actor recovers, and who owns its journal, when leaders, instances and topics change.
import { rejects } from 'node:assert/strict'
import { eventually } from '@actorlog/assert/eventually'
import type { ActorDefinition } from '@actorlog/runtime/actors'
import { actor } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { account, branch } from '../fixtures/shop.ts'

const cluster = await Cluster.start()
t.teardown(() => cluster.close())

async function start(workers = 0, on: Cluster = cluster): Promise<System> {
  const system = await System.start({ workers, cluster: on })
  system.watch(() => {})
  return system
}

function counter(journal: string, snapshotEvery = 100): ActorDefinition {
  return actor('counter', {
    journal,
    snapshotEvery,
    state: () => ({ n: 0 }),
    apply: (s, by: number) => {
      s.n += by
    },
    on: {
      add(s, by: number) {
        this.persist(by)
        return s.n
      },
      get: (s) => s.n,
      crash() {
        this.persist(1000)
        throw new Error('crash')
      },
    },
  })
}

/** One run of a program: adds 1 so many times to each actor, and resolves with their states. */
async function run(definition: ActorDefinition, adds: number, ids = ['a']): Promise<number[]> {
  await using system = await start()
  return await Promise.all(
    ids.map(async (id) => {
      const ref = await system.spawn(definition, id)
      for (let i = 0; i < adds; i++) await ref.ask.add(1)
      return ref.ask.get()
    }),
  )
}

t.test('a deposed leader that still answers costs no event', async (t) => {
  await using three = await Cluster.start({
    brokers: 3,
    config: { 'broker.session.timeout.ms': 2000, 'broker.heartbeat.interval.ms': 200 },
  })
  await three.admin.createTopics([
    { name: 'j', assignment: [[1, 2, 3]], config: { 'retention.ms': -1 } },
    { name: 'j-snapshots', assignment: [[2, 3]], config: { 'cleanup.policy': 'compact' } },
  ])
  await using first = await start(0, three)
  await using second = await start(0, three)
  const ref = await first.spawn(counter('j'), 'a')
  await ref.ask.add(1)
  // The second system learns that broker 1 leads.
  await second.spawn(counter('j'), 'other')
  const cut = await three.chaos.partition([1], [2, 3])
  await three.until.leader('j', 0, { not: 1 })
  t.equal(await ref.ask.add(10), 11)
  await first.close()
  const moved = second.spawn(counter('j'), 'a')
  t.equal(await (await moved).ask.get(), 11)
  await cut.heal()
})

t.test(
  'recovery leaves no record in the journal, even for a reader of uncommitted ones',
  async (t) => {
    await run(counter('clean'), 1)
    await run(counter('clean'), 1)
    const sequences: unknown[] = []
    await using consumer = cluster.consumer({ topics: 'clean', from: 'earliest' })
    for await (const { headers } of consumer)
      if (sequences.push(headers.get('sequence')) === 2) break
    t.same(sequences, ['1', '2'])
  },
)

t.test('a replaced instance does not take its journal back', async (t) => {
  await using old = await start(1)
  await using current = await start()
  const stale = await old.spawn(account, 'ada')
  const parent = await old.spawn(branch, 'b')
  const staleChild = await parent.ask.child()
  await staleChild.ask.balance()
  const kept = await old.spawn(account, 'kept')
  const owner = await current.spawn(account, 'ada')
  const child = await (await current.spawn(branch, 'b')).ask.child()
  t.same([await owner.ask.pay(1), await child.ask.pay(1)], [1, 1])
  await old.killWorker(1)
  await old.terminated(stale)
  await rejects((await parent.ask.child()).ask.balance(), { code: /ACTOR_FENCED|ACTOR_DEAD/ })
  t.same([await owner.ask.pay(1), await child.ask.pay(1)], [2, 2], 'after a dead thread')
  t.equal(await kept.ask.pay(1), 1, 'one that was not replaced goes on')

  await using next = await start()
  const newest = await next.spawn(account, 'ada')
  await owner.tell.pay(-100)
  await current.terminated(owner)
  t.equal(await newest.ask.pay(1), 3, 'after a throw')
})

t.test(
  'a producer that its coordinator has fenced, without a newer instance, recovers',
  async (t) => {
    await using system = await start()
    const ref = await system.spawn(counter('timed-out'), 'a')
    await ref.ask.add(1)
    // What a coordinator of Kafka 3 answers after the transaction's timeout.
    await cluster.chaos.respond('EndTxn', { error: 'PRODUCER_FENCED', times: 1 })
    t.equal(await ref.ask.add(10), 11)
    t.same(await run(counter('timed-out'), 0), [11])
  },
)

t.test('a journal that was created again is refused, with or without a snapshot', async (t) => {
  for (const adds of [1, 3]) {
    const name = `recreated-${adds}`
    await run(counter(name, 2), adds)
    await cluster.admin.deleteTopics([name])
    await rejects(run(counter(name, 2), 1), { message: /was deleted and created again/ })
    await cluster.admin.deleteTopics([name, `${name}-snapshots`])
    t.same(await run(counter(name, 2), 1), [1], 'without both topics it starts over')
  }
})

t.test('a running actor acknowledges nothing after its journal was deleted', async () => {
  await using system = await start()
  const ref = await system.spawn(counter('removed'), 'a')
  await ref.ask.add(1)
  await cluster.admin.deleteTopics(['removed'])
  await cluster.admin.createTopics({ name: 'removed', config: { 'retention.ms': -1 } })
  await rejects(ref.ask.add(1), { outcome: 'not-written', message: /was deleted/ })
  await system.stop(ref, { timeout: 0 })
})

t.test('nor does an idle one, when the new journal has passed its offset', async () => {
  await using system = await start()
  const ref = await system.spawn(counter('passed'), 'a')
  await ref.ask.add(1)
  await cluster.admin.deleteTopics(['passed'])
  await run(counter('passed'), 5, ['b'])
  const now = performance.now.bind(performance)
  // Not undone, since this clock must never go back.
  Object.getPrototypeOf(performance).now = () => now() + 1000
  await rejects(ref.ask.add(1), { outcome: 'not-written', message: /was deleted/ })
  await system.stop(ref, { timeout: 0 })
})

t.test('a copy of the journal at other offsets opens', async (t) => {
  await run(counter('copied', 2), 5)
  const records = []
  await using consumer = cluster.consumer({ topics: 'copied', from: 'earliest' })
  for await (const { key, value, headers } of consumer)
    if (records.push({ key, value, headers }) === 5) break
  await consumer.close()
  await cluster.admin.deleteTopics(['copied'])
  await cluster.admin.createTopics({ name: 'copied', config: { 'retention.ms': -1 } })
  await using producer = cluster.producer()
  await producer.sendAll('copied', records)
  t.same(await run(counter('copied', 2), 1), [6])
  t.same(await run(counter('copied', 2), 0), [6])
})

t.test('events that were deleted are missed', async (t) => {
  await run(counter('trimmed'), 1)
  await cluster.admin.deleteRecords([{ topic: 'trimmed', partition: 0 }])
  await rejects(run(counter('trimmed'), 0), { message: /has deleted its old records/ })

  await using system = await start()
  const ref = await system.spawn(counter('gone'), 'a')
  await ref.ask.add(1)
  await cluster.admin.deleteTopics(['gone', 'gone-snapshots'])
  const failures: string[] = []
  system.watch((event) => event.type === 'actorFailed' && failures.push(String(event.error)))
  ref.tell.crash()
  await eventually(() => failures.length >= 2, { intervalMs: 0 })
  t.match(failures[1], /changes 1 to 1 of counter\/a were deleted from 'gone'/)
  await system.stop(ref, { timeout: 0 })
})

t.test('retention may delete the events before a snapshot, but not those after it', async (t) => {
  const config = { 'retention.ms': 604_800_000 }
  await cluster.admin.createTopics({ name: 'expiring', partitions: 1, config })
  const expire = () => cluster.admin.deleteRecords([{ topic: 'expiring', partition: 0 }])
  await run(counter('expiring', 2), 2)
  await expire()
  t.same(await run(counter('expiring', 2), 1), [3])
  await expire()
  await rejects(run(counter('expiring', 2), 0), { message: /has deleted its old records/ })
})

t.test('added partitions move no actor', async (t) => {
  const ids = ['a', 'b', 'c', 'd']
  await cluster.admin.createTopics({ name: 'grown', partitions: 2, config: { 'retention.ms': -1 } })
  await run(counter('grown'), 1, ids)
  for (const name of ['grown', 'grown-snapshots']) await cluster.admin.createPartitions(name, 5)
  t.same(await run(counter('grown'), 1, ids), [2, 2, 2, 2])
  await cluster.admin.deleteTopics(['grown-snapshots'])
  t.same(await run(counter('grown'), 1, ids), [3, 3, 3, 3], 'nor does the loss of the snapshots')
})
