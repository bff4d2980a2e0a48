// Messages to all members of a pool and to the member of a key, and the counts of its jobs.
import { eventually } from '@actorlog/assert/eventually'
import t from 'tap'
import { shard } from '../../fixtures/shards.ts'
import { isPool, PlainSystem, transfer } from '../../index.ts'

t.setTimeout(300_000)

const NUMBERS = Array.from({ length: 30 }, (_, at) => at)

for (const workers of [0, 2])
  t.test(`with ${workers} workers`, async (t) => {
    await using system = await PlainSystem.start({ workers })
    system.watch(() => {})

    await t.test('a broadcast reaches each member once', async (t) => {
      const pool = await system.pool(shard, 'all', { size: 3 })
      const ids: string[] = await pool.broadcast.with({ timeout: '1m' }).ask.id()
      t.same(ids, ['all#0', 'all#1', 'all#2'])
      await pool.broadcast.tell.add('a')
      await t.rejects(pool.broadcast.ask.add(transfer(new ArrayBuffer(8))), /broadcast/)
      await t.rejects(Object(pool.broadcast.ask.each()).next(), /is a stream/)
      t.same(await pool.broadcast.ask.items(), [['a'], ['a'], ['a']])
      t.same(pool.stats(), { queued: 0, running: 0, completed: 9 })
    })

    await t.test('a pool that was looked up is known as a pool, and nothing else is', async (t) => {
      const pool = await system.pool(shard, 'found', { size: 3 })
      const single = await system.spawn(shard, 'single')
      const found = system.lookup(shard, 'found')
      t.equal(isPool(found) && found.route('a'), pool.route('a'))
      t.same([single, pool.route('a'), undefined].map(isPool), [false, false, false])
      t.equal(await single.ask.idIn('found', 'a'), pool.route('a').id)
      t.equal(await single.ask.idIn('single', 'a'), undefined)
      t.throws(() => isPool(Promise.resolve(pool) as never), /Await it first/)
    })

    await t.test('a key keeps its member and its order, up to the stop', async (t) => {
      const pool = await system.pool(shard, 'keys', { size: 3 })
      t.equal(new Set(NUMBERS.map((key) => pool.route(key))).size, 3)
      t.throws(() => pool.route(undefined as never), /not undefined/)
      const other = await system.spawn(shard, 'other')
      t.equal(await other.ask.idOf(pool, 'ada'), pool.route('ada').id)
      await pool.route('ada').tell.add('first')
      t.same(await pool.route('ada').ask.each().next(), { value: 'first', done: false })
      for (const item of NUMBERS) void pool.route('ada').tell.add(item)
      const [items] = await Promise.all([pool.route('ada').ask.items(), system.stop(pool)])
      t.same(items, ['first', ...NUMBERS])
      await t.rejects(pool.broadcast.ask.id(), { code: 'ACTOR_DEAD' })
    })

    await t.test('the counts follow the jobs', async (t) => {
      const pool = await system.pool(shard, 'counts', { size: 2 })
      const controller = new AbortController()
      const { ask } = pool.with({ signal: controller.signal })
      const held = Promise.allSettled(NUMBERS.map(() => ask.hold()))
      await eventually(() => pool.stats().running === 2)
      const routed = pool.route(1).ask.id()
      t.same(pool.stats(), { queued: 29, running: 2, completed: 0 })
      controller.abort()
      await Promise.all([held, routed, pool.broadcast.ask.id()])
      t.same(pool.stats(), { queued: 0, running: 0, completed: 33 })
    })
  })
