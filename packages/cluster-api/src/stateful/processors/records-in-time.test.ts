// Records whose times lie ahead of the clock, or behind their topic's retention. In virtual time.
import { topic } from '@actorlog/client'
import { type ProcessorDefinition, processor } from '@actorlog/stateful-system'
import t from 'tap'
import { codec } from '../../schemas/codec.ts'
import { withSystem } from '../../test/with-system.ts'
import { warningsOf } from '../fixtures/warnings.ts'

t.setTimeout(300_000)

const MINUTE = 60_000
const DAY = 1440 * MINUTE
const YEARS = 79 * 365 * DAY
const START = Date.UTC(2020, 0, 1)
const json = { key: codec.string, value: codec.json<number>(), partitions: 1 }
const views = topic('views', { ...json, config: { 'retention.ms': -1 } })
const copies = topic('copies', json)
const totals = topic('totals', json)

const counterOf = (more: { maxClockSkew?: '1h'; keyBy?: () => string } = {}) =>
  processor('counter', {
    input: views,
    window: { size: '1m', grace: '10s' },
    timestamp: ({ value }) => value,
    state: () => ({ views: 0 }),
    process(state, { value }) {
      if (value <= Date.now()) state.views++
    },
    closed(state) {
      this.send(totals, { key: 'all', value: state.views })
    },
    ...more,
  })

/** How many of 20 punctual records are counted after records with these leads. */
async function countedAfter(counter: ProcessorDefinition, leads: readonly number[]) {
  let counted = 0
  await withSystem({ run: [counter], topics: [views, totals] }, async (test) => {
    const producer = test.cluster.producer()
    const view = (lead = 0) => producer.send(views, { key: 'home', value: Date.now() + lead })
    for (const lead of leads) await view(lead)
    await test.advance('1s')
    for (let at = 0; at < 20; at++) await view().then(() => test.advance('10s'))
    await test.advance('2m')
    await view()
    await test.advance('1m')
    for (const { value } of await test.records(totals)) counted += value
  })()
  return counted
}

t.test('no record ahead of the clock makes punctual records late', async (t) => {
  const cases = [[-1, 5 * MINUTE], [-1, 30 * MINUTE, 30 * MINUTE], [5 * MINUTE], [YEARS, YEARS]]
  for (const counter of [counterOf(), counterOf({ keyBy: () => 'all' })])
    for (const leads of cases)
      t.equal(await countedAfter(counter, leads), 20 + Number(leads[0] === -1), `${leads}`)
})

t.test('maxClockSkew lets a record in the future close windows', async (t) => {
  t.equal(await countedAfter(counterOf({ maxClockSkew: '1h' }), [-1, 5 * MINUTE]), 1)
  t.equal(await countedAfter(counterOf({ maxClockSkew: '1h' }), [YEARS, YEARS]), 20)
})

t.test('the clock alone closes no window, and the test is told why', async (t) => {
  for (const lead of [5 * MINUTE, 30 * MINUTE, 90 * MINUTE]) {
    const body = withSystem({ run: [counterOf()], topics: [views, totals] }, async (test) => {
      for (const value of [Date.now() - 1, Date.now() + lead])
        await test.cluster.producer().send(views, { key: 'home', value })
      await test.advance('3h')
      t.same(await test.records(totals), [])
    })
    t.match(await warningsOf(/ahead/, body), [/'maxClockSkew'.*'now' of withSystem/])
  }
})

const copier = processor('copier', {
  input: views,
  process(_, record) {
    const { key, value, headers } = record
    if (key === 'given') this.send(copies, { key, value, timestamp: START - value * DAY + 1 })
    else if (key === 'whole') this.send(copies, record)
    else this.send(copies, key === 'headers' ? { key, value, headers } : { key, value })
  },
})

t.test('an output gets the present only if its topic would soon delete it', async (t) => {
  await withSystem({ run: [copier], topics: [views, copies] }, async (test) => {
    for (const key of ['first', 'plain', 'headers', 'whole', 'given'])
      for (const days of [30, 6.5, 6, 0])
        await test.cluster
          .producer()
          .send(views, { key, value: days, timestamp: START - days * DAY })
    await test.advance('2s')
    const ages = (await test.records(copies)).map(({ timestamp }) =>
      Math.round((START - +timestamp) / DAY + 0.1),
    )
    t.same(ages, [0, 0, 6, 0, 0, 0, 6, 0, 0, 0, 6, 0, 0, 0, 6, 0, 30, 7, 6, 0])
  })()
})

t.test('later windows, timers, expiry and outputs go by the old times', async (t) => {
  const OLD = START - 30 * DAY
  const input = { topic: copies, filledBy: copier }
  const archive = topic('archive', { ...json, config: { 'retention.ms': -1 } })
  const windows = processor('windows', {
    input,
    window: { size: '1h' },
    state: () => ({ count: 0 }),
    process: (state) => void state.count++,
    closed({ count }, { start }) {
      this.send(totals, { key: `${start - OLD}`, value: count })
    },
  })
  const seen: string[] = []
  const timers = processor('timers', {
    input,
    expireAfter: '50m',
    state: () => ({ count: 0 }),
    process(state, { key, value, headers }) {
      seen.push(`record ${++state.count} at ${(this.now - OLD) / MINUTE}`)
      this.timer('limit').after('30m', 'ring')
      this.send(archive, { key, value, headers })
    },
    on: {
      ring() {
        seen.push(`timer at ${(this.now - OLD) / MINUTE}`)
      },
    },
  })
  const topics = [views, copies, totals, archive]
  await withSystem({ topics }, async ({ cluster, restart, advance, records }) => {
    const minutes = [0, 10, 70]
    for (const value of minutes)
      await cluster.producer().send(views, { key: 'a', value, timestamp: OLD + value * MINUTE })
    await restart({ run: [copier, windows, timers] })
    await advance('1m')
    t.match(await records(totals), [{ key: '0', value: 2 }])
    t.ok(+((await records(totals))[0]?.timestamp ?? 0) >= START, 'a result is kept too')
    const archived = await records(archive)
    t.same(
      archived.map(({ timestamp }) => (+timestamp - OLD) / MINUTE),
      minutes,
    )
    t.same(
      archived.flatMap(({ headers }) => headers.getAll('actorlog.timestamp')),
      [],
    )
  })()
  t.same(seen, ['record 1 at 0', 'record 2 at 10', 'timer at 40', 'record 1 at 70', 'timer at 100'])
})

t.test('a lookup goes by the old times of a table that a processor fills', async (t) => {
  const OLD = START - 30 * DAY
  const orders = topic('orders', { ...json, config: { 'retention.ms': -1 } })
  const found: unknown[] = []
  const table = { topic: copies, filledBy: copier, history: '1d' } as const
  const pricing = processor('pricing', {
    input: orders,
    tables: {
      carried: table,
      own: { ...table, timestamp: (it: { timestamp: Date }) => it.timestamp },
    },
    process(_, { key }) {
      found.push([this.tables.carried.get(key), this.tables.own.get(key)])
    },
  })
  await withSystem({ topics: [views, copies, orders] }, async ({ cluster, restart, advance }) => {
    const producer = cluster.producer()
    for (const value of [0, 10])
      await producer.send(views, { key: 'a', value, timestamp: OLD + value * MINUTE })
    for (const at of [5, 15])
      await producer.send(orders, { key: 'a', value: 0, timestamp: OLD + at * MINUTE })
    await restart({ run: [copier, pricing] })
    await advance('1m')
  })()
  t.same(found, [
    [0, 0],
    [10, 10],
  ])
})
