// The warnings about late records add up to their true number, whatever becomes of a transaction. In virtual time.
import { Cluster } from '@actorlog/broker'
import { Client } from '@actorlog/client'
import { type ProcessorDefinition, processor, StatefulSystem } from '@actorlog/stateful-system'
import t, { type Test } from 'tap'
import { CLUSTER_ID, OPTIONS, until, world } from '../scenarios/fixtures/virtual-cluster.ts'
import { Network } from './fixtures/network.ts'

t.setTimeout(240_000)

const END_TXN = 26
const HOUR = 3_600_000
const isEndTxn = (request: Buffer) => request.readInt16BE(4) === END_TXN

/** A task's first late record waits for the topic of dead letters, and may get a commit of its own. */
const sum = (counts: number[]) => counts.reduce((all, count) => all + count, 0)

const totals = processor('totals', {
  input: 'sales',
  window: { size: '1m' },
  state: () => ({ count: 0 }),
  process: (state) => state.count++,
})

async function stage(t: Test, definition: ProcessorDefinition = totals) {
  const { system, doors, host } = await world(1)
  const run = <T>(promise: Promise<T>) => until(system, promise, 20)
  const pass = (ms: number) => run(new Promise<void>((done) => system.defer(done, ms)))
  const properties = {
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
    'group.initial.rebalance.delay.ms': '0',
  }
  const cluster = await run(Cluster.start(host, CLUSTER_ID, { ...OPTIONS, properties }))
  const client = await run(Client.connect(cluster.bootstrapServers, { doors }))
  t.teardown(async () => {
    await run(client.close())
    await cluster.close({ now: true })
  })
  await run(client.admin.createTopics(['sales', 'prices'].map((name) => ({ name, partitions: 1 }))))
  const counts: number[] = []
  const warn = (message: string) => {
    const [, count] = /([\d,]+) (?:more )?(?:late record|lookup)/.exec(message) ?? []
    if (count !== undefined) counts.push(Number(count.replaceAll(',', '')))
  }
  const start = async () => {
    const network = new Network({ ...doors, warn })
    const connection = { bootstrap: cluster.bootstrapServers, options: { doors: network.doors } }
    const actors = await run(StatefulSystem.start({ workers: 0, cluster: { connection } }))
    actors.watch(() => {})
    const job = await run(actors.run(definition))
    return { network, job, close: () => run(actors.close()) }
  }
  const sell = async (count: number, ageMs: number) => {
    const record = { key: 'tea', value: '1', timestamp: doors.clock.timestamp() - ageMs }
    await run(client.producer().sendAll('sales', Array(count).fill(record)))
    await pass(1000)
  }
  return { run, pass, start, sell, counts }
}

t.test('the warnings tell of all late records when the system closes', async (t) => {
  const { run, start, sell, counts } = await stage(t)
  const first = await start()
  await sell(1, 0)
  for (const count of [1, 900, 99]) await sell(count, HOUR)
  await run(first.job.close())
  const second = await start()
  for (const count of [2, 3]) await sell(count, HOUR)
  t.equal(counts.length, 2)
  await first.close()
  await second.close()
  t.same([counts.length, sum(counts)], [4, 1005])
})

for (const [fate, fault] of [
  ['aborted', 'drops'],
  ['committed', 'cutsAfter'],
] as const)
  t.test(`a transaction of unknown outcome counts once if it is ${fate}`, async (t) => {
    const { pass, start, sell, counts } = await stage(t)
    const { network, close } = await start()
    await sell(1, 0)
    network[fault] = isEndTxn
    await sell(7, HOUR)
    await pass(70_000)
    t.same(counts, [])
    network.heal()
    await pass(40_000)
    await close()
    t.equal(sum(counts), 7)
  })

t.test('a late lookup counts once, however often its record is tried', async (t) => {
  const pricing = processor('pricing', {
    input: 'sales',
    tables: { prices: { topic: 'prices', history: '1m' } },
    process() {
      this.tables.prices.get('tea')
      if (this.attempt < 3) throw new Error('not yet')
    },
  })
  const { pass, start, sell, counts } = await stage(t, pricing)
  const { close } = await start()
  await sell(1, 0)
  await sell(1, HOUR)
  await pass(10_000)
  await close()
  t.same(counts, [1])
})
