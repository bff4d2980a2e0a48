// A lookup whose value the table's topic may have lost is reported, and no other lookup is. In virtual time.
import { codec, topic } from '@actorlog/client'
import { processor } from '@actorlog/stateful-system'
import { runSystemTest, type TestSystem } from '@actorlog/with-system'
import t from 'tap'
import { DAY, jsonTopic, warningsOf } from './fixtures/chain-parts.ts'

t.setTimeout(240_000)

const Orders = jsonTopic<string>('orders')
const Bills = jsonTopic<string>('bills')
const COMPACTED = {
  'cleanup.policy': 'compact',
  'segment.ms': 500,
  'min.cleanable.dirty.ratio': 0.01,
}

/** Each is a key, its price, and its second. */
type Price = [key: string, price: number | null, second: number]

interface Shop extends TestSystem {
  /** Each price gets a segment of its own. */
  write(...prices: Price[]): Promise<void>
  /** Until the cleaner has run twice. */
  compact(): Promise<void>
}

/** Starts the processor after `before`. Each order is a key and its second, and gives its bill and its report. */
async function bills(
  { table = {}, config = COMPACTED as object },
  before: (shop: Shop) => Promise<unknown>,
  orders: [key: string, second: number][],
): Promise<string[]> {
  const value = codec.nullable(codec.json<number>())
  const Prices = topic('prices', { key: codec.string, value, partitions: 1, config: { ...config } })
  const bill = processor('bill', {
    input: Orders,
    tables: { prices: { topic: Prices, ...table } },
    process(_, { key }) {
      this.send(Bills, { key, value: `${this.tables.prices.get(key) ?? 'none'}` })
    },
  })
  const ends: (() => void)[] = []
  const warnings = warningsOf({ teardown: (undo) => ends.push(undo) })
  let found: string[] = []
  await runSystemTest({ topics: [Prices, Orders, Bills], now: DAY + 100_000 }, async (test) => {
    const producer = test.cluster.producer()
    const pause = (ms: number) => new Promise<void>((done) => test.cluster.doors.timer(ms, done))
    const write = async (...prices: Price[]) => {
      for (const [key, value, second] of prices) {
        await producer.send(Prices, { key, value, timestamp: DAY + second * 1000 })
        await pause(600)
      }
    }
    await before({ ...test, write, compact: () => pause(40_000) })
    await test.system.run(bill)
    for (const [key, second] of orders) {
      await producer.send(Orders, { key, value: '', timestamp: DAY + second * 1000 })
      await pause(1000)
    }
    found = (await test.records(Bills)).map(({ value }) => value)
  })
  await new Promise(setImmediate)
  for (const end of ends) end()
  return orders.map(([key, second], at) => {
    const subject = `\`${key}\` at ${new Date(DAY + second * 1000).toJSON()}`
    const cause = warnings.find((it) => it.includes(subject))?.match(/\. (\w+) .* it is unknown/)
    return cause ? `${found[at]}: ${cause[1]}` : `${found[at]}`
  })
}

const PRICES: Price[] = [
  ['milk', 1, 10],
  ['tea', 5, 20],
  ['tea', 8, 30],
  ['tea', 9, 40],
  ['other', 0, 50],
]

for (const table of [{}, { history: '5s' }])
  t.test(`compaction, in the table ${JSON.stringify(table)}`, async (t) => {
    const before = async ({ write, compact }: Shop) => {
      await write(...PRICES)
      await compact()
    }
    const expected = {
      'tea 5': 'none',
      'milk 25': '1',
      'tea 25': 'none: Compaction',
      'tea 35': 'none: Compaction',
      'never 36': 'none',
      'tea 45': '9',
    }
    const orders = Object.keys(expected).map((it): [string, number] => [
      it.split(' ')[0] ?? '',
      Number(it.split(' ')[1]),
    ])
    t.same(await bills({ table }, before, orders), Object.values(expected))
  })

t.test('markers and aborted records are not taken for removed values', async (t) => {
  const config = { ...COMPACTED, 'min.compaction.lag.ms': 0, 'segment.ms': 3_600_000 }
  const before = async ({ cluster, write }: Shop) => {
    const producer = cluster.producer({ transactionalId: 'x' })
    for (const end of ['commit', 'abort'] as const) {
      const open = await producer.transaction()
      await open.send('prices', { key: 'milk', value: '1', timestamp: DAY })
      await open[end]()
    }
    await write(['tea', 5, 20])
  }
  t.same(await bills({ config }, before, [['tea', 10]]), ['none'])
})

t.test('a key that is too new to have replaced a value is not reported', async (t) => {
  const config = { ...COMPACTED, 'min.compaction.lag.ms': 30_000 }
  const before = async ({ write, compact }: Shop) => {
    await write(...PRICES)
    await compact()
    await write(['new', 3, 140])
  }
  const orders: [string, number][] = [
    ['tea', 25],
    ['new', 135],
  ]
  t.same(await bills({ config }, before, orders), ['none: Compaction', 'none'])
})

t.test('a key whose tombstone is gone too', async (t) => {
  const config = { ...COMPACTED, 'delete.retention.ms': 1000 }
  const before = async ({ write, compact }: Shop) => {
    await write(['tea', 5, 20], ['tea', null, 30], ['milk', 1, 40], ['other', 0, 50])
    await compact()
    await write(['other', 0, 60], ['other', 0, 70])
    await compact()
  }
  const orders: [string, number][] = [
    ['tea', 25],
    ['tea', 80],
  ]
  t.same(await bills({ config }, before, orders), ['none: Compaction', 'none'])
})

t.test('a topic that has lost its first records', async (t) => {
  const before = async ({ cluster, write }: Shop) => {
    await write(...PRICES)
    await cluster.admin.deleteRecords([{ topic: 'prices', partition: 0, before: 2n }])
  }
  const orders: [string, number][] = [
    ['tea', 25],
    ['tea', 35],
    ['milk', 60],
  ]
  const found = await bills({ config: {} }, before, orders)
  t.same(found, ['none: Retention', '8', 'none: Retention'])
})
