// An output carries its event time to the next processor, wherever that time came from. In virtual time.

import { processor } from '@actorlog/stateful-system'
import { runSystemTest, type TestSystem } from '@actorlog/with-system'
import t from 'tap'
import { DAY, EVENING, HOUR, jsonTopic, MINUTE, warningsOf } from './fixtures/chain-parts.ts'

t.setTimeout(240_000)

type Sale = { at: number; amount: number }

const Sales = jsonTopic<Sale>('sales')
const Middle = jsonTopic<Sale>('middle')
const Further = jsonTopic<Sale>('further')
const Hours = jsonTopic<[hour: number | 'late', total: number]>('hours')
const byPayload = { timestamp: ({ value }: { value: Sale }) => value.at }
const sum = {
  state: () => ({ amount: 0 }),
  process(state: { amount: number }, { value }: { value: Sale }) {
    state.amount += value.amount
  },
}

/** The processor 'b' writes to `Further`, and 'a' to all other topics but `Sales`. */
const named = (topic: typeof Sales) =>
  topic === Sales ? topic : { topic, filledBy: topic === Further ? 'b' : 'a' }

function passing(name: string, input = Sales, output = Middle, more = {}) {
  return processor(name, {
    input: named(input),
    process(_, { key, value }) {
      this.send(output, { key, value })
    },
    ...more,
  })
}

function summing(name: string, input: typeof Sales, output: typeof Sales, more: object) {
  return processor(name, {
    input: named(input),
    window: { size: '1m' },
    ...sum,
    closed({ amount }, { key }) {
      this.send(output, { key, value: { at: 0, amount } })
    },
    ...more,
  })
}

function hourly(input = Middle, more = {}) {
  return processor('hourly', {
    input: named(input),
    window: { size: '1h' },
    ...sum,
    process(state, record) {
      sum.process(state, record)
      const hour = ((this.window?.start ?? 0) - DAY) / HOUR
      this.send(Hours, { key: 'all', value: [hour, state.amount] })
    },
    late() {
      this.send(Hours, { key: 'all', value: ['late', 1] })
    },
    ...more,
  })
}

/** One sale in each minute from 9:00 up to `last` minutes later, uploaded in the evening. */
function upload({ cluster }: TestSystem, last = 180, first = 0) {
  const sales = Array.from({ length: last - first + 1 }, (_, at) => ({
    key: 'till',
    value: { amount: 1, at: DAY + 9 * HOUR + (first + at) * MINUTE },
  }))
  return cluster.producer().sendAll(Sales, sales)
}

async function totalsOf({ advance, records }: TestSystem) {
  await advance('1m')
  return Object.fromEntries((await records(Hours)).map(({ value }) => value))
}

const MORNING = { 9: 60, 10: 60, 11: 60 }
const topics = [Sales, Middle, Further, Hours]
const CHAINS = {
  'a map': [[passing('a', Sales, Middle, byPayload), hourly()], { ...MORNING, 12: 1 }],
  'two maps, one with a new key': [
    [
      passing('a', Sales, Middle, byPayload),
      passing('b', Middle, Further, { keyBy: () => 'shop' }),
      hourly(Further, { keyBy: () => 'all' }),
    ],
    { ...MORNING, 12: 1 },
  ],
  windows: [[summing('a', Sales, Middle, byPayload), hourly()], MORNING],
  'a map and windows': [
    [passing('a', Sales, Middle, byPayload), summing('b', Middle, Further, {}), hourly(Further)],
    MORNING,
  ],
  'a map and sessions': [
    [
      passing('a', Sales, Middle, byPayload),
      summing('b', Middle, Further, { window: { gap: '10s' }, merge() {} }),
      hourly(Further),
    ],
    MORNING,
  ],
} as const

for (const [name, [run, expected]] of Object.entries(CHAINS))
  t.test(`the time of a timestamp function goes through ${name}`, (t) => {
    const warnings = warningsOf(t)
    return runSystemTest({ run, topics, now: EVENING }, async (test) => {
      await upload(test, 100)
      await test.restart()
      await upload(test, 180, 101)
      t.same(await totalsOf(test), expected)
      for (const topic of [Middle, Further])
        for (const { timestamp } of await test.records(topic))
          if (timestamp.getTime() < EVENING) t.fail(`retention would count from ${timestamp}`)
      t.same(warnings, [])
    })
  })

t.test("a timestamp that the sender sets is the next processor's event time", (t) => {
  const warnings = warningsOf(t)
  const earlier = processor('a', {
    input: Sales,
    process(_, { key, value }) {
      this.send(Middle, { key, value, timestamp: new Date(value.at - HOUR) })
    },
  })
  const run = [earlier, hourly(Middle, { timestamp: 'carried' })]
  return runSystemTest({ run, topics, now: EVENING }, async (test) => {
    await upload(test, 119)
    t.same(await totalsOf(test), { 8: 60, 9: 60 })
    t.same(warnings, [])
  })
})

t.test('a record that is passed on with its timestamp and headers keeps its event time', (t) => {
  const earlier = processor('a', {
    input: Sales,
    ...byPayload,
    process(_, { key, value, timestamp, headers }) {
      this.send(Middle, { key, value, timestamp, headers })
    },
  })
  return runSystemTest({ run: [earlier, hourly()], topics, now: EVENING }, async (test) => {
    await upload(test, 179)
    t.same(await totalsOf(test), MORNING)
  })
})

t.test('two processors that start together with a third are both waited for', (t) =>
  runSystemTest({ topics, now: EVENING }, async (test) => {
    await upload(test)
    const value = { amount: 100, at: DAY + 9 * HOUR }
    await test.cluster.producer().send(Further, { key: 'till', value })
    const slow = processor('slow', {
      input: Further,
      ...byPayload,
      async process(_, { key, value }) {
        await new Promise<void>((resolve) => test.cluster.doors.timer(2000, resolve))
        this.send(Middle, { key, value })
      },
    })
    const all = [
      passing('a', Sales, Middle, byPayload),
      slow,
      hourly(Middle, { input: { topic: Middle, filledBy: ['a', slow] } }),
    ]
    await Promise.all(all.map((definition) => test.system.run(definition)))
    await new Promise<void>((resolve) => test.cluster.doors.timer(10_000, resolve))
    t.same(await totalsOf(test), { ...MORNING, 9: 160, 12: 1 })
  }),
)

t.test('a time without a mark counts once its processor has marked one', (t) =>
  runSystemTest(
    { run: [hourly(Middle, { input: { topic: Middle, noWaitFor: 'a' } })], topics, now: EVENING },
    async (test) => {
      // As from a processor that is rolled back to 0.4.0 after its first output.
      for (const mark of ['e+0', '']) {
        const headers = { 'actorlog.origin': `a 0 1 - ${DAY + 9 * HOUR}${mark}` }
        await test.cluster
          .producer()
          .send(Middle, { key: 'k', value: { at: 0, amount: 1 }, headers })
        await test.restart({ downFor: 1 })
      }
      t.same(await totalsOf(test), { 9: 2 })
    },
  ),
)

t.test("the later processor's own timestamp function comes first", (t) => {
  const own = { timestamp: ({ timestamp }: { timestamp: Date }) => timestamp }
  const run = [passing('a', Sales, Middle, byPayload), hourly(Middle, own)]
  return runSystemTest({ run, topics, now: EVENING }, async (test) => {
    await upload(test)
    t.same(await totalsOf(test), { 20: 181 })
  })
})

t.test('the time passes a topic whose broker sets the timestamps', (t) => {
  const Stamped = jsonTopic<Sale>('stamped', 1, { 'message.timestamp.type': 'LogAppendTime' })
  const run = [passing('a', Sales, Stamped), hourly(Stamped)]
  return runSystemTest({ run, topics: [...topics, Stamped], now: EVENING }, async (test) => {
    const value = { at: 0, amount: 1 }
    for (const hour of [9, 9, 10])
      await test.cluster.producer().send(Sales, { key: 'k', value, timestamp: DAY + hour * HOUR })
    t.same(await totalsOf(test), { 9: 2, 10: 1 })
  })
})

t.test("a timer's output is as far behind the clock as the records are", (t) => {
  const reminding = processor('a', {
    input: Sales,
    ...byPayload,
    process() {
      this.after('30m', 'remind')
    },
    on: {
      remind() {
        this.send(Middle, { key: 'till', value: { at: 0, amount: 1 } })
      },
    },
  })
  return runSystemTest({ run: [reminding, hourly()], topics, now: EVENING }, async (test) => {
    await upload(test, 40, 40)
    await test.restart({ downFor: '1h' })
    t.same(await totalsOf(test), { 10: 1 })
  })
})

t.test("a join's first unmatched record is not late behind its pairs", (t) => {
  const joining = processor('a', {
    input: [Sales, Further],
    ...byPayload,
    window: { within: '1h' },
    join({ value }) {
      this.send(Middle, { key: 'till', value })
    },
    unmatched({ value }) {
      this.send(Middle, { key: 'till', value })
    },
  })
  return runSystemTest({ run: [joining, hourly()], topics, now: EVENING }, async (test) => {
    const sell = async (key: string, minute: number, inputs: (typeof Sales)[]) => {
      const value = { amount: 1, at: DAY + minute * MINUTE }
      for (const input of inputs) await test.cluster.producer().send(input, { key, value })
      await test.advance('1m')
    }
    await sell('alone', 590, [Sales])
    for (const minute of [605, 615, 700]) await sell(`${minute}`, minute, [Sales, Further])
    t.same(await totalsOf(test), { 9: 1, 10: 2, 11: 1 })
  })
})

t.test('a timestamp function that fails is reported, though only later processors need it', (t) => {
  const warnings = warningsOf(t)
  const timestamp = ({ value }: { value: Sale }) => (value.at > DAY + 9 * HOUR ? NaN : value.at)
  const run = [passing('a', Sales, Middle, { timestamp }), hourly()]
  return runSystemTest({ run, topics, now: EVENING }, async (test) => {
    await upload(test, 1)
    t.same(await totalsOf(test), { 9: 2 })
    t.match(warnings, [/^'timestamp' of the processor 'a' has failed for sales-0 at offset 1/])
    t.equal(warnings.length, 1)
  })
})
