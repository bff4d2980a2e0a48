// A record that has waited gets its time from the fixed code, and finds the values of that time. In virtual time.

import { processor } from '@actorlog/stateful-system'
import { runSystemTest } from '@actorlog/with-system'
import t from 'tap'
import { DAY, EVENING, jsonTopic, MINUTE, warningsOf } from './fixtures/chain-parts.ts'

t.setTimeout(240_000)

/** The value of an order is its minute. The price is 0 from the start, and rises by one in each minute. */
const [Orders, Prices] = [jsonTopic<number>('orders'), jsonTopic<number>('prices')]
const Bills = jsonTopic<string>('bills')
const options = { topics: [Orders, Prices, Bills], now: EVENING, brokers: 1 }
const timeOf = (minute: number) => DAY + minute * MINUTE

interface Bug {
  /** The minute that `timestamp` gives to the order of minute 2. */
  readonly minute?: number
  readonly throws?: () => boolean
}

function billing(more: object, { minute = 2, throws }: Bug = {}) {
  return processor('billing', {
    input: Orders,
    tables: { prices: Prices },
    timestamp: ({ value }) => timeOf(value === 2 ? minute : value),
    process(_, { key, value }) {
      const price = this.tables.prices.get('tea')
      if (value === 2 && throws?.()) throw new Error('a bug')
      const window = this.window ? ` in ${(this.window.start - DAY) / MINUTE}` : ''
      this.send(Bills, { key, value: `${value} at ${price}${window}` })
    },
    ...more,
  })
}

const throws = () => true
const windows = { window: { size: '1m' } }
const CASES: Record<string, [more: object, bug: Bug, bill: string]> = {
  'no valid time': [{}, { minute: Number.NaN }, '2 at 2'],
  'too early a time': [{}, { minute: 1, throws }, '2 at 2'],
  'too early a time, with windows': [windows, { minute: 1, throws }, '2 at 2 in 2'],
  'too early a time, with a new key': [
    { keyBy: ({ key }: { key: string }) => key },
    { minute: 1, throws },
    '2 at 2',
  ],
  'the right time': [{}, { throws }, '2 at 2'],
}
for (const [name, [more, bug, bill]] of Object.entries(CASES))
  t.test(`an order that has failed with ${name}`, (t) => {
    warningsOf(t)
    return runSystemTest({ ...options, run: [billing(more, bug)] }, async (test) => {
      const producer = test.cluster.producer()
      for (const value of [0, 1, 2, 3, 4, 5]) {
        await producer.send(Prices, { key: 'tea', value, timestamp: timeOf(value) })
        await producer.send(Orders, { key: `o-${value}`, value })
        await test.advance('20s')
      }
      await test.restart({ run: [billing(more)] })
      await test.advance('1m')
      t.equal((await test.records(Bills)).at(-1)?.value, bill)
    })
  })

t.test('a table keeps the value that a blocked order needs, while other keys go on', (t) => {
  warningsOf(t)
  let isDown = true
  return runSystemTest(
    { ...options, run: [billing({}, { throws: () => isDown })] },
    async (test) => {
      const producer = test.cluster.producer()
      for (const value of [2, 3, 4, 5]) {
        await producer.send(Prices, { key: 'tea', value, timestamp: timeOf(value) })
        await producer.send(Orders, { key: `o-${value}`, value })
        await test.advance('20s')
      }
      isDown = false
      await test.advance('1m')
      t.equal((await test.records(Bills)).at(-1)?.value, '2 at 2')
    },
  )
})

t.test('a blocked order gets no later price, though the table has dropped its own', (t) => {
  const warnings = warningsOf(t)
  let isDown = true
  return runSystemTest(
    { ...options, run: [billing({}, { throws: () => isDown })] },
    async (test) => {
      const producer = test.cluster.producer()
      const bulk = '0'.repeat(1_000_000)
      for (const value of [2, 3, 4, 5]) {
        await producer.send(Prices, { key: 'tea', value, timestamp: timeOf(value) })
        for (let at = 0; value > 2 && at < 50; at++)
          await producer.send('prices', { key: 'bulk', value: bulk, timestamp: timeOf(value) + at })
        await producer.send(Orders, { key: `o-${value}`, value })
        await test.advance('20s')
      }
      await producer.send(Orders, { key: 'o-6', value: 6 })
      await test.advance('20s')
      isDown = false
      await test.advance('1m')
      const bills = (await test.records(Bills)).map(({ value }) => value)
      t.same(bills, ['3 at 3', '4 at 4', '5 at 5', '6 at 5'])
      t.match(warnings.join(), /their lookups of dropped values fail/)
    },
  )
})

t.test('an input, a table and a send take a bigint as their time', (t) => {
  const timestamp = ({ value }: { value: number }) => BigInt(timeOf(value))
  const bills = processor('bills', {
    input: Orders,
    tables: { prices: { topic: Prices, timestamp } },
    timestamp,
    process(_, record) {
      const value = `${this.tables.prices.get('tea')}`
      this.send(Bills, { key: 'k', value, timestamp: timestamp(record) })
    },
  })
  return runSystemTest({ ...options, run: [bills] }, async ({ cluster, records }) => {
    const producer = cluster.producer()
    for (const value of [1, 3]) await producer.send(Prices, { key: 'tea', value, timestamp: 5n })
    await producer.send(Orders, { key: 'k', value: 2 })
    t.match(await records(Bills), [{ value: '1', timestamp: new Date(timeOf(2)) }])
    t.equal((await records(Prices))[0]?.timestamp.getTime(), 5)
  })
})
