// `states` lists the committed state of all keys, or of those with a prefix.
import { setTimeout as sleep } from 'node:timers/promises'
import { searchSize } from '@actorlog/assert/long-tests'
import { type Codec, topic } from '@actorlog/client'
import { processor } from '@actorlog/stateful-system'
import t from 'tap'
import { codec } from '../../schemas/codec.ts'
import { withSystem } from '../../test/with-system.ts'
import { Processing, until } from '../fixtures/processing.ts'
import { randomOf } from '../fixtures/random.ts'

t.setTimeout(600_000)

const FIRST_SEED = Number(process.env['FIRST_SEED'] ?? 1)
const WORDS = ['a', 'ab', 'a:b', 'b', 'ü', 'üb', '"', 'progress', '']

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const list: T[] = []
  for await (const item of items) list.push(item)
  return list
}

const input = topic('input', { key: codec.string, value: codec.json<number>(), partitions: 1 })
const counts = processor('counts', { input, state: () => ({ n: 0 }), process: (it) => it.n++ })

t.test('generated processors list what the test has counted', async (t) => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + searchSize(12, 150); seed++) {
    const random = randomOf(seed)
    const key = [codec.string, codec.json(), codec.raw][seed % 3] as Codec<string, unknown>
    const [hasKeyBy, hasWindows] = [random(2) === 0, random(2) === 0]
    const source = topic('input', { key, value: codec.json<number>(), partitions: 1 + random(4) })
    const sums = processor('sums', {
      input: source,
      ...(hasKeyBy && { keyBy: (record: { key: unknown }) => `${record.key}` }),
      ...(hasWindows
        ? { window: { size: 10, grace: '1d' }, timestamp: ({ value }: { value: number }) => value }
        : { on: { never() {} } }),
      state: () => ({ sum: 0 }),
      process(state, { value }) {
        state.sum += value
        if (value % 4 === 0) this.delete()
        // Timers are in the changelog too.
        if (!hasWindows) Object(this).after('100d', 'never')
      },
    })
    const records = Array.from({ length: 150 }, () => ({
      key: `${WORDS[random(WORDS.length)]}${['', 1, 2][random(3)]}`,
      value: random(30),
    }))
    const model = new Map<string, number[]>()
    for (const { key, value } of records) {
      const windows = model.get(key) ?? []
      const at = hasWindows ? Math.floor(value / 10) : 0
      if (value % 4 === 0) delete windows[at]
      else windows[at] = (windows[at] ?? 0) + value
      model.set(key, windows)
    }
    const expected = (prefix: string) =>
      [...model]
        .map(([key, windows]) => {
          const open = windows.flatMap((sum, at) => ({
            start: at * 10,
            end: at * 10 + 10,
            state: { sum },
          }))
          return { key, open }
        })
        .filter(({ key, open }) => key.startsWith(prefix) && open.length > 0)
        .map(({ key, open }) => JSON.stringify([key, hasWindows ? open : open[0]?.state]))
    await withSystem({ run: [sums], topics: [source] }, async (test) => {
      for (let at = 0; at < records.length; at += 50) {
        await test.cluster.producer().sendBatch(source, records.slice(at, at + 50))
        await test.advance(0)
      }
      if (seed % 2 === 0) await test.restart({ run: [] })
      for (const prefix of ['', 'a', 'a:', 'ü', '"', 'none']) {
        const listed = await all(test.system.processor(sums).states({ prefix }))
        const found = listed.map(({ key, state }) => JSON.stringify([`${key}`, state]))
        t.same(found.sort(), expected(prefix).sort(), `seed ${seed}, prefix ${prefix}`)
      }
    })()
  }
})

t.test('keys come by partition and bytes, with their types, and migrated', async (t) => {
  const source = { ...input, key: codec.nullable(codec.json<string | number>()), partitions: 2 }
  const common = { input: source, process() {} }
  const first = processor('sums', { ...common, state: () => ({ n: 1 }) })
  const second = processor('sums', {
    ...common,
    state: () => ({ total: 0 }),
    version: 2,
    migrate: (old) => ({ total: Object(old).n + 1 }),
  })
  await withSystem({ run: [first], topics: [source] }, async ({ cluster, system, advance }) => {
    const places = [
      ['b', 1],
      [12, 0],
      ['b', 0],
      [null, 0],
      ['12', 0],
      ['a', 1],
    ] as const
    for (const [key, partition] of places)
      await cluster.producer().send(source, { key, value: 0, partition })
    await advance(0)
    const reader = system.processor(second)
    const keys = async (options: object) =>
      (await all(reader.states(options))).map(({ key, partition }) => [key, partition])
    t.strictSame(await keys({}), [
      [null, 0],
      ['12', 0],
      ['b', 0],
      [12, 0],
      ['a', 1],
      ['b', 1],
    ])
    t.strictSame(await keys({ prefix: '1' }), [
      ['12', 0],
      [12, 0],
    ])
    t.strictSame(await all(reader.states({ partition: 1, prefix: 'a' })), [
      { key: 'a', state: { total: 2 }, partition: 1 },
    ])
  })()
})

t.test('bad arguments are refused, and a processor that has never run has no keys', async (t) => {
  const objects = topic('objects', { key: codec.json(), value: codec.string, partitions: 1 })
  const byObject = processor('by-object', { input: objects, state: () => ({}), process() {} })
  await withSystem({ run: [byObject], topics: [objects] }, async ({ system, cluster, advance }) => {
    await cluster.producer().send(objects, { key: { id: 1 }, value: '' })
    await advance(0)
    const list = (options: object) => all(system.processor(byObject).states(options))
    t.same(await list({}), [{ key: { id: 1 }, state: {}, partition: 0 }])
    await t.rejects(list({ prefix: 'a' }), /are objects/)
    await t.rejects(list({ prefix: 1 }), /'prefix' takes a string/)
    await t.rejects(list({ prefx: 'a' }), /prefx/)
    await t.rejects(list({ partition: 1 }), /partition/)
    await t.rejects(list({ signal: AbortSignal.abort(new Error('enough')) }), /enough/)
    const stateless = processor('stateless', { input, process() {} })
    await t.rejects(all(system.processor(stateless).states()), /no 'state'/)
    t.same(await all(system.processor(counts).states()), [])
  })()
})

t.test('a commit that is half written when the loop begins is listed whole', async (t) => {
  await withSystem({ run: [counts], topics: [input] }, async (test) => {
    await test.cluster.producer().send(input, { key: 'a', value: 0 })
    await test.restart({ run: [] })
    const changelog = await test.records(
      topic('counts-changelog', { key: codec.string, value: codec.bytes }),
    )
    const last = (key: string) => changelog.findLast((it) => it.key === key)?.value ?? null
    const transaction = await test.cluster.producer({ transactionalId: 'other' }).transaction()
    await transaction.send('counts-changelog', { key: 'all:a', value: null })
    const listing = all(test.system.processor(counts).states())
    await sleep(10)
    await transaction.send('counts-changelog', { key: 'all:b', value: last('all:a') })
    await transaction.send('counts-changelog', { key: 'progress', value: last('progress') })
    await transaction.commit()
    t.same(await listing, [{ key: 'b', state: { n: 1 }, partition: 0 }])
  })()
})

t.test('an aborted transaction is not listed, and a paused loop fetches nothing', async (t) => {
  const processing = await Processing.start()
  const { cluster, producer } = processing
  t.teardown(() => cluster.close())
  await cluster.admin.createTopics([input])
  await producer.sendAll(
    input,
    ['a', 'b'].map((key) => ({ key, value: 0 })),
  )
  await using system = await processing.system()
  const job = await system.run(counts)
  await until(async () => (await all(job.states())).length === 2)
  await job.close()
  const transaction = await cluster.producer({ transactionalId: 'other' }).transaction()
  await transaction.send('counts-changelog', { key: 'all:a', value: null })
  const listing = all(job.states())
  await transaction.abort()
  t.same(
    (await listing).map(({ key }) => key),
    ['a', 'b'],
  )
  const loop = job.states()
  await loop.next()
  // The rest of the partition needs no cluster, so no consumer is left for a `break` to close.
  await cluster.admin.deleteTopics(['counts-changelog'])
  t.match(await all(loop), [{ key: 'b', state: { n: 1 } }])
})
