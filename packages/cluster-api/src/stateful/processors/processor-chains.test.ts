// Event time is carried from one processor to the next: records that are in order in each partition are never late.

import type { Topic } from '@actorlog/client'
import { processor } from '@actorlog/stateful-system'
import t from 'tap'
import { Processing, until } from '../fixtures/processing.ts'

t.setTimeout(120_000)

type Numbers = Topic<string, number>
type Input = Numbers | { topic: Numbers; filledBy: string }

const shop = await Processing.start()
const { cluster, producer } = shop
t.teardown(() => cluster.close())

const MINUTE = 60_000
const BASE = Math.floor(Date.now() / MINUTE / 10) * MINUTE * 10 - 600 * MINUTE
const idleTimeout = 200
const COUNT = 1200

/** One record a second, whose value is its time; then one in each partition that closes their windows. */
async function fill(input: Numbers, partitions: number[], hasTimestamps = true): Promise<void> {
  for (const partition of partitions) {
    const times = Array.from({ length: COUNT / 3 }, (_, at) => (3 * at + partition) * 1000)
    const records = [...times, 21 * MINUTE, 22 * MINUTE].map((time) => ({
      key: `k${time % 7}`,
      value: BASE + time,
      partition,
      ...(hasTimestamps && { timestamp: BASE + time }),
    }))
    await producer.sendBatch(input, records)
  }
}

function passing(name: string, input: Input, output: Numbers, more: object = {}) {
  return processor(name, {
    input,
    idleTimeout,
    process(_, { value }) {
      this.send(output, { key: `${name}${value % 11}`, value })
    },
    ...more,
  })
}

/** Adds up the first 20 minutes. */
function counting(name: string, input: Input, more: object = {}, amountOf = (_: number) => 1) {
  const totals = { closed: 0, late: 0 }
  const definition = processor(name, {
    input,
    idleTimeout,
    keyBy: () => 'all',
    window: { size: '2m' },
    state: () => ({ n: 0 }),
    process: (state, { value }) => Object.assign(state, { n: state.n + amountOf(value) }),
    closed({ n }, { start }) {
      if (start < BASE + 20 * MINUTE) totals.closed += n
    },
    late({ value }) {
      totals.late += amountOf(value)
    },
    ...more,
  })
  const result = () => until(() => totals.closed + totals.late >= COUNT).then(() => totals)
  return { definition, result }
}

const EXACT = { closed: COUNT, late: 0 }
const topics = (name: string, ...[a, b, c]: number[]) =>
  Promise.all([shop.topic(`${name}-0`, a), shop.topic(`${name}-1`, b), shop.topic(`${name}-2`, c)])
const byValue = { timestamp: ({ value }: { value: number }) => value }

const CHAINS: Record<string, [first: object, last: object, hasTimestamps?: boolean]> = {
  plain: [{}, { keyBy: undefined }],
  keyed: [{ keyBy: ({ value }: { value: number }) => value % 13 }, {}],
  'own-time': [{}, byValue, false],
}
for (const [name, [first, last, hasTimestamps]] of Object.entries(CHAINS))
  t.test(`a backlog through a chain of three (${name})`, async (t) => {
    const [a, b, c] = await topics(name, 4, 2, 1)
    await fill(a, [0, 1, 2], hasTimestamps)
    const { definition, result } = counting(`${name}-c`, { topic: c, filledBy: `${name}-b` }, last)
    await using system = await shop.system()
    await Promise.all([
      system.run(definition),
      system.run(passing(`${name}-b`, { topic: b, filledBy: `${name}-a` }, c)),
    ])
    await system.run(passing(`${name}-a`, a, b, first))
    t.same(await result(), EXACT)
  })

t.test('a partition before it that is behind is not taken for idle', async (t) => {
  const [a, b] = await topics('behind', 3, 2)
  await fill(a, [0, 1, 2])
  const { definition, result } = counting('behind-b', { topic: b, filledBy: 'behind-a' })
  await using system = await shop.system()
  await using other = await shop.system()
  let resume = () => {}
  const paused = new Promise<void>((resolve) => (resume = resolve))
  const slow = processor('behind-a', {
    input: a,
    async process(_, { partition, key, value }) {
      if (partition === 1) await paused
      this.send(b, { key, value })
    },
  })
  await other.run(slow)
  const job = await system.run(definition)
  await until(async () => (await job.get('all')).length === 12)
  await job.close()
  await system.run(definition)
  // A processor beside it shows that `idleTimeout` has passed several times.
  const lone = await shop.topic('behind-lone', 2)
  await producer.sendBatch(
    lone,
    [0, 2 * MINUTE].map((at) => ({ key: 'k', value: 0, partition: 0, timestamp: BASE + at })),
  )
  const beside = counting('behind-lone', lone, { idleTimeout: 2 * idleTimeout }, () => COUNT)
  await system.run(beside.definition)
  await beside.result()
  resume()
  t.same(await result(), EXACT)
})

t.test('the results of windows feed another window', async (t) => {
  const [a, b] = await topics('nested', 3, 2)
  await fill(a, [0, 1, 2])
  const minutes = processor('nested-a', {
    input: a,
    idleTimeout,
    window: { size: '1m' },
    state: () => ({ n: 0 }),
    process: (state) => state.n++,
    closed({ n }, { key }) {
      this.send(b, { key, value: n })
    },
  })
  const { definition, result } = counting(
    'nested-b',
    { topic: b, filledBy: 'nested-a' },
    {},
    (n) => n,
  )
  await using system = await shop.system()
  await Promise.all([system.run(definition), system.run(minutes)])
  t.same(await result(), EXACT)
})

t.test('a processor that reads its own output does not wait for itself', async (t) => {
  const input = await shop.topic('circle')
  await producer.send(input, { key: 'k', value: 0, timestamp: BASE })
  const starts: number[] = []
  const definition = processor('circle', {
    input,
    window: { size: 10 },
    state: () => ({}),
    process(_, { key, value }) {
      if (value < 30) this.send(input, { key, value: value + 10, timestamp: BASE + value + 10 })
    },
    closed: (_, { start }) => starts.push(start - BASE),
  })
  await using system = await shop.system()
  await system.run(definition)
  await until(() => starts.length === 3)
  t.same(starts, [0, 10, 20])
})
