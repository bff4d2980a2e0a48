// Tells, timers, expiry and joins in a processor. test/compatibility/processors has joins beside Kafka Streams.
import { throws } from 'node:assert/strict'
import { entity, processor } from '@actorlog/stateful-system'
import t from 'tap'
import { Processing, until } from '../fixtures/processing.ts'

t.setTimeout(120_000)

const shop = await Processing.start()
const { cluster, producer } = shop
t.teardown(() => cluster.close())

const MINUTE = 60_000
const BASE = Date.now() - 100 * MINUTE
const at = (key: string, minute: number, value = minute) => ({
  key,
  value,
  timestamp: BASE + minute * MINUTE,
})

t.test('a tell to an entity is part of the commit', async (t) => {
  const account = entity('told', {
    partitions: 2,
    state: () => ({ sum: 0 }),
    on: {
      add: (state, n: number) => Object.assign(state, { sum: state.sum + n }),
      get: ({ sum }) => sum,
    },
  })
  const input = await shop.topic('deposits')
  await producer.sendBatch(input, [at('a', 1), at('a', 2), at('a', 4)])
  const definition = processor('deposits', {
    input,
    retry: { backoff: 1 },
    state: () => ({}),
    process(_, { key, value }) {
      void this.entity(account, key).tell.add(value)
      if (value === 2 && this.attempt === 1) throw new Error('once')
    },
  })
  await using system = await shop.system()
  await Promise.all([system.run(account), system.run(definition)])
  const sum = () => system.entity(account, 'a').ask.get()
  await until(async () => (await sum()) >= 7)
  t.equal(await sum(), 7)
})

for (const keyBy of [undefined, ({ key }: { key: string }) => key])
  t.test(
    `timers and a backlog go by their times ${keyBy ? 'with' : 'without'} keyBy`,
    async (t) => {
      const name = `limit-${Boolean(keyBy)}`
      const [orders, payments] = [
        await shop.topic(`${name}-orders`),
        await shop.topic(`${name}-payments`, keyBy ? 2 : 1),
      ]
      const seen: string[] = []
      const definition = processor(name, {
        input: [orders, payments],
        ...(keyBy && { keyBy }),
        state: () => ({}),
        process(_, { topic, key }) {
          if (topic === orders.name) this.timer('limit').after('30m', 'cancel', 'unpaid')
          else {
            this.timer('limit').cancel()
            seen.push(`${key} paid`)
          }
        },
        on: {
          cancel(_, reason: string) {
            seen.push(`${this.key} ${reason} at ${(this.now - BASE) / MINUTE}`)
          },
        },
      })
      await producer.sendBatch(orders, [at('a', 0), at('b', 1), at('c', 2)])
      await producer.sendBatch(payments, [
        { ...at('a', 29), partition: 0 },
        { ...at('b', 40), partition: 0 },
      ])
      await using system = await shop.system()
      await system.run(definition)
      await until(() => seen.length === 4)
      const of = (key: string) => seen.filter((it) => it.startsWith(key))
      t.same(['a', 'b', 'c'].map(of), [
        ['a paid'],
        ['b unpaid at 31', 'b paid'],
        ['c unpaid at 32'],
      ])
    },
  )

t.test('a timer survives a restart, repeats, and ends with its state', async (t) => {
  const input = await shop.topic('ticks')
  const output = await shop.topic('ticks-out')
  const definition = processor('ticks', {
    input,
    state: () => ({ ticks: 0 }),
    process() {
      this.every(100, 'tick')
    },
    on: {
      tick(state) {
        this.send(output, { key: this.key, value: ++state.ticks })
        if (state.ticks === 4) this.delete()
      },
    },
  })
  await using system = await shop.system()
  const job = await system.run(definition)
  await producer.send(input, { key: 'a', value: 0 })
  await until(() => job.get('a'))
  await job.close()
  await system.run(definition)
  t.same(await shop.read(output.name, 4), ['a=1', 'a=2', 'a=3', 'a=4'])
  await until(async () => (await job.get('a')) === undefined)
})

t.test('a state expires, also one from before expireAfter', async (t) => {
  const input = await shop.topic('expiring')
  const seen: number[] = []
  const counting = (more: object) =>
    processor('expiring', {
      input,
      state: () => ({ n: 0 }),
      process: (it) => seen.push(++it.n),
      ...more,
    })
  await using system = await shop.system()
  const run = async (more: object, isDone: (get: (key: string) => Promise<unknown>) => unknown) => {
    await using job = await system.run(counting(more))
    await until(() => isDone(job.get))
  }
  await producer.send(input, at('old', 0))
  await run({}, (get) => get('old'))
  await producer.sendBatch(input, [at('a', 1), at('a', 20), at('a', 45), at('a', 80), at('a', 99)])
  await run({ expireAfter: '30m' }, () => seen.length === 6)
  t.same(seen, [1, 1, 2, 3, 1, 2])
  await run({ expireAfter: 50 }, async (get) => !(await get('old')) && !(await get('a')))
})

t.test('a join pairs records that are close in time, and passes on the others', async (t) => {
  const [left, right] = [await shop.topic('left'), await shop.topic('right')]
  const output = await shop.topic('joined')
  const definition = processor('joined', {
    input: [left, right],
    window: { within: '2m' },
    join({ key, value }, other) {
      this.send(output, { key, value: 100 * value + other.value })
    },
    unmatched({ key, value }) {
      this.send(output, { key: `lone ${key}`, value })
    },
  })
  await using system = await shop.system()
  await producer.sendBatch(left, [at('a', 1), at('a', 2), at('b', 2)])
  const job = await system.run(definition)
  await cluster.until.lag('joined', 0)
  await job.close()
  await producer.sendBatch(right, [at('a', 3), at('a', 4), at('b', 5), at('z', 9)])
  await producer.send(left, at('y', 9))
  await system.run(definition)
  t.same(await shop.read('joined', 5), ['a=103', 'a=203', 'a=204', 'lone b=2', 'lone b=5'])
})

t.test('wrong options are named', async () => {
  const wrong = (more: object, message: RegExp) =>
    throws(() => processor('a', { input: 't', ...more }), message)
  const any = () => ({})
  wrong({ join: any }, /both 'join' and window/)
  wrong({ join: any, window: { within: 1 } }, /two inputs/)
  wrong({ join: any, window: { within: 1 }, state: any }, /takes no 'state'/)
  wrong({ process: any, unmatched: any }, /no 'join'/)
  wrong({ process: any, expireAfter: '1h' }, /no 'state'/)
  wrong({ process: any, on: { a: 1 } }, /object of functions/)
  wrong({ process: any, on: { any }, window: { size: 1 } }, /without 'window'/)
  wrong({ process: any, retry: { attempts: 0 } }, /attempts/)
})
