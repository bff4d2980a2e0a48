// A failure in a processor stays with its key, and loses nothing.

import { type ProcessorDefinition, processor } from '@actorlog/stateful-system'
import t, { containing } from 'tap'
import { Processing, until } from '../fixtures/processing.ts'

t.setTimeout(120_000)

const shop = await Processing.start()
const { cluster, producer } = shop
t.teardown(() => cluster.close())

const retry = { backoff: 5 }
const BASE = Math.floor(Date.now() / 1000) * 1000 - 60_000

/** `a1 b2`: each a key and its value, which is also its time. */
const recordsOf = (text: string) =>
  text
    .split(' ')
    .map((it) => ({ key: it.slice(0, 1), value: +it.slice(1), timestamp: BASE + +it.slice(1) }))

for (const isAsync of [false, true])
  t.test(
    `a key that throws waits in order, also across a restart (async: ${isAsync})`,
    async (t) => {
      const name = `sums-${isAsync}`
      const [input, output] = [await shop.topic(name), await shop.topic(`${name}-out`)]
      await producer.sendBatch(input, recordsOf('a1 b1 a2 b2 a4 b4'))
      const summing = (bad: number) =>
        processor(name, {
          input,
          retry,
          state: () => ({ sum: 0 }),
          process(state, { key, value }) {
            const add = () => {
              state.sum += value
              this.send(output, { key, value: state.sum })
              if (key === 'a' && value === bad) throw new Error('no way')
            }
            return isAsync ? Promise.resolve().then(add) : add()
          },
        })
      await using system = await shop.system()
      const job = await system.run(summing(2))
      t.same((await shop.read(output.name, 4)).sort(), ['a=1', 'b=1', 'b=3', 'b=7'])
      t.match(shop.errorsOf(name)[0], containing(`key "a", ${name}-0 at offset 2: no way`))
      t.same(await job.get('a'), { sum: 1 })
      await job.close()
      await system.run(summing(0))
      t.same((await shop.read(output.name, 6)).slice(4), ['a=3', 'a=7'])
    },
  )

t.test(
  'the windows of a held key close in its order, and none of its records is late',
  async (t) => {
    for (const window of [{ size: 10 }, { gap: 3 }]) {
      const name = `held-${Object.keys(window)}`
      const input = await shop.topic(name)
      await producer.sendBatch(input, recordsOf('a1 b2 a3 a11 b12 a13 b25 a5 b45'))
      const output = await shop.topic(`${name}-out`)
      const broken = new Set(['process', 'closed'])
      await using system = await shop.system()
      const definition = processor(name, {
        input,
        retry,
        window,
        ...('gap' in window && { merge() {} }),
        state: () => ({ sum: 0 }),
        process(state, { value }) {
          state.sum += value
          if (value === 11 && broken.has('process')) throw new Error('process')
        },
        closed({ sum }, { key }) {
          this.send(output, { key, value: sum })
          if (sum === 24 && broken.has('closed')) throw new Error('closed')
        },
        late({ value }) {
          this.send(output, { key: 'late', value })
        },
      })
      await system.run(definition)
      t.same((await shop.read(output.name, 4)).sort(), ['a=4', 'b=12', 'b=2', 'b=25'])
      broken.delete('process')
      await until(() => shop.errorsOf(name).some((it) => /key "a", the window .*: closed/.test(it)))
      broken.clear()
      t.same((await shop.read(output.name, 6)).slice(4), ['a=24', 'late=5'])
    }
  },
)

t.test('a state that outgrows a record holds up its key only', async (t) => {
  const input = await shop.topic('large')
  await producer.sendBatch(input, recordsOf('a10 a10 a3000000 a10 b10'))
  await using system = await shop.system()
  const definition = processor('large', {
    input,
    state: () => ({ text: '' }),
    process(state, { value }) {
      state.text += 'x'.repeat(value)
    },
  })
  const job = await system.run(definition)
  await until(() => shop.errorsOf('large').length > 0)
  t.match(shop.errorsOf('large')[0], /key "a", large-0 at offset 2: Its state has 300\d+ bytes/)
  await until(async () => (await job.get('b')) && (await job.get('a'))?.text.length === 20)
})

t.test('after its attempts a record is a dead letter, whatever is wrong with it', async (t) => {
  const input = await shop.topic('letters')
  const output = await shop.topic('letters-out', 1, { 'max.message.bytes': 1000 })
  await producer.sendBatch(input, recordsOf('a1 a2 a3 a4 a5'))
  await producer.sendBatch('letters', [
    { key: 'a', value: '{' },
    { key: 'a', value: '6' },
  ])
  await using system = await shop.system({ handlerTimeout: 200 })
  const attempts: number[] = []
  const definition = processor('letters', {
    input,
    retry: { ...retry, attempts: 2, if: (error) => error.message !== 'final' },
    state: () => ({ n: 0 }),
    process(state, { key, value }) {
      attempts.push(value * 10 + this.attempt)
      this.send(output, { key: value === 2 ? key.repeat(2000) : key, value: ++state.n })
      if (value === 3) throw new Error('final')
      if (value === 4) Object.assign(state, { url: new URL('http://localhost') })
      return value === 5 ? new Promise(() => {}) : undefined
    },
  })
  await system.run(definition)
  t.same(await shop.read(output.name, 2), ['a=1', 'a=2'])
  t.same(await shop.read('letters-dead-letters', 5), ['a=2', 'a=3', 'a=4', 'a=5', 'a={'])
  t.same(
    attempts.filter((it) => it > 10 && it !== 11),
    [21, 22, 31, 41, 42, 51, 52, 61],
  )
  const letters = () => shop.errorsOf('letters').filter((it) => it.startsWith('deadLetter'))
  await until(() => letters().length === 5)
  t.match(letters(), [/max.message.bytes/, /final/, /URL/, /200 ms/, /offset 5.*'invalid'/])
})

t.test('a state of another version waits for code that can read it', async (t) => {
  const input = await shop.topic('versions')
  const counting = (more: object): ProcessorDefinition<string, { n: number } | undefined> =>
    processor('versions', {
      input,
      retry: { ...retry, attempts: 1 },
      state: () => ({ n: 0 }),
      process: (state) => state.n++,
      ...more,
    })
  const newer = counting({ version: 2, migrate() {} })
  await using system = await shop.system()
  const run = async (definition: typeof newer, records: string, key: string, n: number) => {
    await producer.sendBatch(input, recordsOf(records))
    await using _ = await system.run(definition)
    await until(async () => (await system.processor(newer).get(key))?.n === n)
  }
  await run(newer, 'a1', 'a', 1)
  await run(counting({}), 'a2 b1', 'b', 1)
  t.match(shop.errorsOf('versions')[0], /key "a".*stored with version 2/)
  const migrate = () => JSON.parse('')
  await run(counting({ version: 2, migrate }), 'b2 a3', 'a', 3)
  t.match(shop.errorsOf('versions').at(-1), /key "b".*JSON/)
  await run(newer, 'b3', 'b', 3)
})

t.test('time waits for a record whose keyBy fails, but not for good', async (t) => {
  const input = await shop.topic('rekeyed')
  await producer.sendBatch(input, recordsOf('a1 b2 c3 c15 d16 c25 c35'))
  const seen: string[] = []
  await using system = await shop.system()
  const definition = processor('rekeyed', {
    input,
    retry: { backoff: 20 },
    idleTimeout: 300,
    keyBy({ key }) {
      if (key === 'd' || (key === 'b' && this.attempt < 3)) throw new Error('unknown')
      return 'all'
    },
    window: { size: 10 },
    state: () => ({ sum: 0 }),
    process: (state, { value }) => Object.assign(state, { sum: state.sum + value }),
    closed: ({ sum }) => seen.push(`${sum}`),
    late: ({ value }) => seen.push(`late ${value}`),
  })
  await system.run(definition)
  await until(() => seen.length === 3)
  t.same(seen, ['6', '15', '25'])
})

t.test('records without a key go past one that keeps failing', async (t) => {
  const [input, output] = [await shop.topic('keyless'), await shop.topic('keyless-out')]
  await producer.sendBatch(
    'keyless',
    ['1', '2', '3'].map((value) => ({ value })),
  )
  await using system = await shop.system()
  const definition = processor('keyless', {
    input: input.name,
    retry,
    idleTimeout: 50,
    process(_, { offset, value }) {
      if (offset === 1n) throw new Error('never')
      this.send(output.name, { value })
    },
  })
  await system.run(definition)
  t.same(await shop.read(output.name, 2), ['=1', '=3'])
})

t.test(
  'a stray rejection names its key, and a bad row of a table fails only its lookups',
  async (t) => {
    const [input, rows] = [await shop.topic('strays'), await shop.topic('strays-rows')]
    await producer.sendBatch(rows.name, [
      { key: 'a', value: '{' },
      { key: 'b', value: '7' },
    ])
    await producer.sendBatch(input, recordsOf('a1 b2'))
    await using system = await shop.system()
    const definition = processor('strays', {
      input,
      tables: { rows: { topic: rows, timestamp: () => 0 } },
      process(_, { key }) {
        this.send('strays-out', { key, value: `${this.tables.rows.get(key)}` })
        void Promise.reject(new Error('stray'))
      },
    })
    await system.run(definition)
    await until(() => shop.errorsOf('strays').length >= 2)
    t.same(await shop.read('strays-out', 1), ['b=7'])
    const keys = shop.events.flatMap((it) => ('error' in it && it.name === 'strays' ? it.id : []))
    t.same(new Set(keys), new Set(['a', 'b']))
  },
)

t.test('a stop lets the running function finish, and commits it', async (t) => {
  const input = await shop.topic('stopped')
  await producer.sendBatch(input, recordsOf('a1 a2'))
  const seen: number[] = []
  let finish: (() => void) | undefined
  const definition = processor('stopped', {
    input,
    async process(_, { value }) {
      seen.push(value)
      if (finish === undefined) await new Promise<void>((resolve) => (finish = resolve))
    },
  })
  await using system = await shop.system()
  const job = await system.run(definition)
  await until(() => finish)
  const closing = job.close()
  await cluster.admin.describeCluster()
  finish?.()
  await closing
  await system.run(definition)
  await until(() => seen.length >= 2)
  t.same(seen, [1, 2])
})

t.test(
  'a compressed record that outgrows the repartition topic holds up its key only',
  async (t) => {
    const [input, output] = [await shop.topic('packed'), await shop.topic('packed-out')]
    await using packing = cluster.producer({ compression: 'gzip' })
    await packing.send('packed', { key: 'a', value: 'x'.repeat(3_000_000) })
    await packing.send('packed', { key: 'b', value: 'x' })
    await using system = await shop.system()
    const definition = processor('packed', {
      input: input.name,
      retry,
      keyBy: () => 'all',
      process(_, { value }) {
        this.send(output, { key: 'size', value: value?.length ?? 0 })
      },
    })
    await system.run(definition)
    t.same(await shop.read(output.name, 1), ['size=1'])
    t.match(shop.errorsOf('packed')[0], /key "a".*'packed-repartition' would refuse/)
    await cluster.admin.alterConfigs({ type: 'topic', name: 'packed-repartition' }, [
      { name: 'max.message.bytes', operation: 'set', value: '4000000' },
    ])
    t.same(await shop.read(output.name, 2), ['size=1', 'size=3000000'])
  },
)
