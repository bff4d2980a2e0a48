// With `filledBy`, no timeout and no order of starts makes a record late, and windows still close. In virtual time.
import { setImmediate } from 'node:timers/promises'
import { entity, type ProcessorDefinition, processor, workflow } from '@actorlog/stateful-system'
import { runSystemTest, type TestSystem } from '@actorlog/with-system'
import t, { type Test } from 'tap'
import { DAY, EVENING, HOUR, jsonTopic, MINUTE, warningsOf } from './fixtures/chain-parts.ts'

t.setTimeout(600_000)

/** Each value is the minute of its record, counted from 9:00. */
const minutes = (name: string, partitions = 1) => jsonTopic<number>(name, partitions)
const [Orders, Refunds, Checks, Further] = [
  minutes('orders'),
  minutes('refunds'),
  minutes('checks'),
  minutes('further'),
]
const [Split, Spread, Results] = [
  minutes('split', 3),
  minutes('spread', 3),
  jsonTopic<string>('results'),
]
type Minutes = typeof Orders
type Writers = string | ProcessorDefinition | (string | ProcessorDefinition)[]
type Input = Minutes | { topic: Minutes; filledBy?: Writers; noWaitFor?: Writers }

const NINE = DAY + 9 * HOUR
const range = (from: number, to: number, step = 1) =>
  Array.from({ length: (to - from) / step + 1 }, (_, at) => from + at * step)

interface Story extends TestSystem {
  readonly warnings: string[]
  send(topic: Minutes, values: number[], partition?: number): Promise<unknown>
  /** Virtual seconds, none of which is skipped. */
  pass(seconds: number): Promise<void>
  start(...definitions: ProcessorDefinition[]): Promise<unknown>
  results(): Promise<string[]>
}

/** `lastWarning` is for the late records, which are reported when the story is over. */
function story(
  name: string,
  body: (t: Test, story: Story) => Promise<void>,
  lastWarning?: RegExp,
): void {
  const topics = [Orders, Refunds, Checks, Further, Split, Spread, Results]
  void t.test(name, async (t) => {
    const warnings = warningsOf(t)
    await runSystemTest({ topics, now: EVENING, brokers: 1 }, (test) =>
      body(t, {
        ...test,
        warnings,
        send: (topic, values, partition = 0) =>
          test.cluster.producer().sendAll(
            topic,
            values.map((value) => ({
              key: `k${value}`,
              value,
              partition,
              timestamp: NINE + value * MINUTE,
            })),
          ),
        pass: (seconds) =>
          new Promise((resolve) => test.cluster.doors.timer(seconds * 1000, resolve)),
        start: (...all) => Promise.all(all.map((it) => test.system.run(it))),
        results: async () => (await test.records(Results)).map(({ value }) => value).sort(),
      }),
    )
    if (lastWarning === undefined) return
    await setImmediate()
    t.match(warnings.at(-1), lastWarning)
  })
}

function passing(name: string, input: Input, output: Minutes, more = {}) {
  return processor(name, {
    input,
    process(_, { key, value, partition }) {
      this.send(output, { key, value, partition: output.partitions === 1 ? 0 : partition })
    },
    ...more,
  })
}

/** Sends `<hour>: <count>` for each hour that closes. */
function hourly(input: Input | Input[], more = {}) {
  return processor('hourly', {
    input,
    keyBy: () => 'all',
    window: { size: '1h' },
    state: () => ({ count: 0 }),
    process: (state) => state.count++,
    closed({ count }, { start }) {
      this.send(Results, { key: 'all', value: `${(start - DAY) / HOUR}: ${count}` })
    },
    late({ value }) {
      this.send(Results, { key: 'all', value: `late ${value}` })
    },
    ...more,
  })
}

function failuresOf({ events }: Story, name: string): string[] {
  const failed = events.flatMap((it) => (it.type === 'actorFailed' && it.name === name ? it : []))
  return [...new Set(failed.map(({ error }) => (error as Error).message))]
}

const TWO_HOURS = ['10: 6', '9: 6']

story('a join waits for a writer whose first output takes long', async (t, it) => {
  const screen = processor('screen', {
    input: Orders,
    async process(_, { key, value }) {
      if (value < 25) await it.pass(1)
      else if (value % 50 === 0) this.send(Checks, { key, value })
    },
  })
  const hold = processor('hold', {
    input: [Orders, { topic: Checks, filledBy: screen }],
    window: { within: '5m' },
    join(order, alert) {
      this.send(Results, { key: order.key, value: `${order.value} ${alert.value}` })
    },
  })
  await it.send(Orders, range(0, 160))
  await it.start(screen, hold)
  await it.pass(35)
  t.same(await it.results(), ['100 100', '150 150', '50 50'])
  t.same(it.warnings, [])
})

story('a stage that has never run is waited for and reported, two stages back', async (t, it) => {
  await it.send(Orders, range(0, 120, 20))
  await it.send(Refunds, range(10, 110, 20))
  await it.start(
    hourly([Orders, { topic: Further, filledBy: 'second' }]),
    passing('second', { topic: Checks, filledBy: 'first' }, Further),
  )
  await it.pass(30)
  t.same(await it.results(), [])
  const reason = `waits for the processor 'first', which has not run, or whose group was deleted. Start it, or correct that name in 'filledBy' of 'second'.`
  t.same(it.warnings.toSorted(), [
    `The processor 'hourly' ${reason}`,
    `The processor 'second' ${reason}`,
  ])
  await it.start(passing('first', Refunds, Checks))
  await it.pass(25)
  t.same(await it.results(), TWO_HOURS)
})

story('a writer that is down is waited for and reported', async (t, it) => {
  const [a, b] = [passing('a', Orders, Checks), passing('b', Refunds, Checks)]
  const [job] = await Promise.all([it.system.run(b), it.start(a)])
  await it.send(Refunds, [0])
  await it.pass(1)
  await job.close()
  await it.start(hourly({ topic: Checks, filledBy: [a, b] }))
  await it.send(Refunds, range(10, 110, 20))
  await it.send(Orders, range(20, 120, 20))
  await it.pass(45)
  t.match(it.warnings, [
    /^The processor 'hourly' waits for the processor 'b', which has work left and is not running/,
  ])
  await it.start(b)
  await it.pass(15)
  t.same(await it.results(), TWO_HOURS)
})

story(
  'windows close beside empty partitions, and a named writer without any record',
  async (t, it) => {
    await it.start(
      passing('a', Split, Spread),
      passing('idle', Refunds, Checks),
      hourly([
        { topic: Spread, filledBy: 'a' },
        { topic: Checks, filledBy: 'idle' },
      ]),
    )
    await it.send(Split, range(0, 120, 10), 1)
    await it.pass(20)
    t.same(await it.results(), TWO_HOURS)
    t.same(it.warnings, [])
  },
)

story('a partition that is added to a declared input holds no window open', async (t, it) => {
  const a = passing('a', Split, Checks)
  await it.start(a, hourly({ topic: Checks, filledBy: a }))
  await it.cluster.admin.createPartitions(Checks.name, 2)
  await it.pass(15)
  await it.send(Split, range(0, 120, 10))
  await it.pass(25)
  t.same(await it.results(), TWO_HOURS)
})

story('a window closes without a later record once its writer is past it', async (t, it) => {
  const filter = processor('filter', {
    input: Orders,
    process(_, { key, value }) {
      if (value < 60) this.send(Checks, { key, value })
    },
  })
  await it.start(filter, hourly({ topic: Checks, filledBy: filter }))
  await it.send(Orders, range(0, 120, 10))
  await it.pass(7)
  t.same(await it.results(), ['9: 6'])
})

story(
  'the partitions of a chain that keeps them apart may be filled a minute apart',
  async (t, it) => {
    const a = passing('a', Split, Spread)
    const byPartition = processor('hourly', {
      input: { topic: Spread, filledBy: a },
      window: { size: '1h' },
      process: () => {},
    })
    await it.start(a, byPartition)
    await it.send(Split, [0, 120], 0)
    await it.pass(30)
    await it.send(Split, [0, 120], 1)
    await it.pass(5)
    t.same((await it.cluster.admin.describeGroups(['hourly']))[0]?.lag, 0n)
    t.same(it.warnings, [])
  },
)

story('a key that fails for long is waited for and reported', async (t, it) => {
  let isBroken = true
  const a = processor('a', {
    input: Orders,
    process(_, { key, value }) {
      if (isBroken && value === 10) throw new Error('no')
      this.send(Checks, { key, value })
    },
  })
  await it.start(a, hourly({ topic: Checks, filledBy: a }))
  await it.send(Orders, range(0, 50, 10))
  await it.pass(15)
  await it.send(Orders, range(60, 120, 10))
  await it.pass(35)
  t.match(it.warnings, [/'hourly' waits for the processor 'a', which has keys that keep failing/])
  isBroken = false
  await it.pass(40)
  t.same(await it.results(), TWO_HOURS)
})

story(
  'a record that keyBy fails on for long is not late in a declared processor',
  async (t, it) => {
    let isBroken = true
    const keyBy = ({ value }: { value: number }) => (isBroken && value === 10 ? Number.NaN : 'all')
    const a = passing('a', Orders, Checks)
    await it.start(a, hourly({ topic: Checks, filledBy: a }, { keyBy }))
    await it.send(Orders, range(0, 120, 10))
    await it.pass(25)
    isBroken = false
    await it.pass(40)
    t.same(await it.results(), TWO_HOURS)
  },
)

story('the timer of a writer that is down is waited for', async (t, it) => {
  const now = (EVENING - NINE) / MINUTE
  const a = processor('a', {
    input: Refunds,
    process() {
      this.after('1m', 'remind')
    },
    on: {
      remind() {
        this.send(Checks, { key: 'k', value: now + 1 })
      },
    },
  })
  const job = await it.system.run(a)
  // The order below lies ahead of the clock.
  const options = { window: { size: '2m' }, maxClockSkew: '1h' }
  await it.start(hourly([Orders, { topic: Checks, filledBy: a }], options))
  await it.send(Refunds, [now])
  await it.pass(1)
  await job.close()
  await it.send(Orders, [now + 2])
  await it.pass(70)
  t.same(await it.results(), [])
  await it.start(a)
  await it.pass(15)
  t.same(await it.results(), ['20: 1'])
})

story('the open window of a silent partition is waited for and reported', async (t, it) => {
  const a = processor('a', {
    input: Split,
    window: { size: '1m' },
    state: () => ({}),
    process() {},
    closed(_, { key, start }) {
      this.send(Checks, { key, value: (start - NINE) / MINUTE })
    },
  })
  const b = passing('b', { topic: Checks, filledBy: a }, Further)
  await it.start(a, b, hourly({ topic: Further, filledBy: b }))
  await it.send(Split, [10], 1)
  await it.send(Split, [0, ...range(20, 130, 10)], 0)
  await it.pass(50)
  t.match(it.warnings, [
    /'hourly' waits for the processor 'a', which has an open window in a partition that gets no records/,
  ])
  await it.send(Split, [130], 1)
  await it.pass(15)
  t.same(await it.results(), TWO_HOURS)
})

/** Sends the minutes from 2:00 p.m. on when their windows close, to partition 0. */
function lateMinutes(input: Minutes, output: Minutes) {
  return processor('a', {
    input,
    window: { size: '1m' },
    state: () => ({}),
    process() {},
    closed(_, { key, start }) {
      const value = (start - NINE) / MINUTE
      if (value >= 300) this.send(output, { key, value, partition: 0 })
    },
  })
}

story('the open window of a writer whose whole input is silent is reported', async (t, it) => {
  const a = lateMinutes(Refunds, Checks)
  await it.start(a, hourly([Orders, { topic: Checks, filledBy: a }]))
  await it.send(Refunds, [0])
  await it.send(Orders, [0, 120])
  await it.pass(50)
  t.match(it.warnings, [/'hourly' waits for the processor 'a', which has an open window/])
})

story(
  "behind a timestamp function, a writer's first result frees all partitions",
  async (t, it) => {
    const a = lateMinutes(Orders, Spread)
    const timestamp = ({ value }: { value: number }) => NINE + value * MINUTE
    const counts = processor('counts', {
      input: [Split, { topic: Spread, filledBy: a }],
      timestamp,
      window: { size: '1h' },
      state: () => ({}),
      process() {},
      closed(_, { key }) {
        this.send(Results, { key, value: `${this.partition} ${key}` })
      },
    })
    await it.start(a, counts)
    await it.send(Orders, [0, 120])
    await it.send(Split, [0, 120], 1)
    await it.pass(80)
    t.match(it.warnings, [
      /'counts' waits for the processor 'a', which has open windows or timers, and has sent nothing yet/,
    ])
    await it.send(Orders, [300, 310])
    await it.pass(40)
    t.same(await it.results(), ['1 k0'])
  },
)

const SHIFTS = {
  'a timestamp function': [
    {},
    { timestamp: ({ value }: { value: number }) => NINE + (value - 300) * MINUTE },
  ],
  'a timestamp that the writer sets': [{ isSet: true }, {}],
} as const
for (const [name, [writer, more]] of Object.entries(SHIFTS))
  story(`the writer's times close no window behind ${name}`, async (t, it) => {
    const a = processor('a', {
      input: Orders,
      process(_, { key, value }) {
        const timestamp = new Date(NINE + (value - 300) * MINUTE)
        this.send(Checks, { key, value, ...('isSet' in writer && { timestamp }) })
      },
    })
    await it.start(a, hourly({ topic: Checks, filledBy: a }, more))
    for (const value of range(300, 420, 10)) {
      await it.send(Orders, [value])
      await it.pass(1)
    }
    await it.pass(12)
    t.same(await it.results(), TWO_HOURS)
  })

story('an outside producer may be a little behind the writer', async (t, it) => {
  const a = passing('a', Orders, Checks)
  await it.start(a, hourly({ topic: Checks, filledBy: a }))
  await it.send(Checks, [0])
  await it.send(Orders, range(20, 120, 10))
  await it.pass(2)
  await it.send(Checks, [10])
  await it.pass(12)
  t.same(await it.results(), TWO_HOURS)
  t.same(it.warnings, [])
})

story('a timer waits for a writer that has not run yet', async (t, it) => {
  const limits = processor('limits', {
    input: [Orders, { topic: Checks, filledBy: 'a' }],
    process(_, { topic }) {
      if (topic === Orders.name) this.timer('limit').after('30m', 'expire')
      else this.timer('limit').cancel()
    },
    on: {
      expire() {
        this.send(Results, { key: 'k', value: `${this.key} has expired` })
      },
    },
  })
  await it.send(Orders, [0, 1])
  await it.send(Refunds, [0])
  await it.start(limits)
  await it.pass(8)
  await it.start(passing('a', Refunds, Checks))
  await it.pass(5)
  t.same(await it.results(), ['k1 has expired'])
})

story('windows fail at the first record of an unnamed writer, and lose nothing', async (t, it) => {
  const a = passing('a', Split, Checks)
  const seen: number[] = []
  const keyBy = ({ value }: { value: number }) => seen.push(value) && 'all'
  await it.send(Checks, [0])
  await it.send(Split, range(10, 120, 20), 0)
  await it.send(Split, range(20, 120, 20), 1)
  await it.start(a)
  await it.pass(2)
  const job = await it.system.run(hourly(Checks, { keyBy }))
  await it.pass(30)
  t.same(failuresOf(it, 'hourly'), [
    `The processor 'hourly' has not named the processor 'a', whose records come to 'checks'. Its windows, timers and lookups could miss such records, so it stops before the first. Write one of these in 'input':
  { topic: 'checks', filledBy: 'a' } // waits for that writer
  { topic: 'checks', noWaitFor: 'a' } // does not wait, as for a writer that was renamed or retired, in a circle, or whose records are forwarded
If the topic is given as a value, keep that value as 'topic', for its codecs.`,
  ])
  t.same(seen, [0], 'the records before it are committed, and not repeated')
  await job.close()
  await it.start(hourly({ topic: Checks, filledBy: a }))
  await it.pass(20)
  t.same(await it.results(), TWO_HOURS)
})

const READERS = {
  'a timer': [{ on: { ring() {} } }, true],
  'a state that expires': [{ state: () => ({}), expireAfter: '1d' }, true],
  'a table': [{ tables: { other: Refunds } }, true],
  'only a state and a new key': [{ state: () => ({}), keyBy: () => 'all' }, false],
} as const
for (const [name, [more, fails]] of Object.entries(READERS))
  story(
    `an unnamed writer ${fails ? 'fails' : 'is taken by'} a processor with ${name}`,
    async (t, it) => {
      await it.start(passing('a', Orders, Checks), passing('b', Checks, Further, more))
      await it.send(Orders, [0])
      await it.pass(3)
      t.equal(failuresOf(it, 'b').length, Number(fails))
      t.equal((await it.cluster.committedOffsets('b')).length === 0, fails)
    },
  )

story('the lines of the error keep the writers that are named', async (t, it) => {
  const input = { topic: Checks, filledBy: 'a', noWaitFor: 'old' }
  await it.start(passing('b', Refunds, Checks), hourly(input))
  await it.send(Refunds, [10])
  await it.pass(3)
  const [message] = failuresOf(it, 'hourly')
  t.ok(message?.includes("{ topic: 'checks', filledBy: ['a', 'b'], noWaitFor: 'old' }"))
  t.ok(message?.includes("{ topic: 'checks', filledBy: 'a', noWaitFor: ['old', 'b'] }"))
})

story('the backlog of a retired writer is not late, and nothing waits for it', async (t, it) => {
  const job = await it.system.run(passing('old', Split, Checks))
  for (const partition of [0, 1]) {
    await it.send(Split, range(10 * partition, 120 + 10 * partition, 20), partition)
    await it.pass(2)
  }
  await job.close()
  await it.send(Split, [130])
  await it.start(hourly({ topic: Checks, noWaitFor: 'old' }))
  await it.pass(20)
  t.same([await it.results(), failuresOf(it, 'hourly'), it.warnings], [TWO_HOURS, [], []])
})

story("a forwarder that copies the headers of a writer needs 'noWaitFor'", async (t, it) => {
  await it.start(passing('a', Orders, Checks))
  await it.send(Orders, range(0, 120, 10))
  await it.pass(2)
  const copies = (await it.records(Checks)).map(({ key, value, timestamp, headers }) => ({
    key,
    value,
    timestamp,
    headers,
  }))
  const forwarder = it.cluster.producer()
  await forwarder.sendAll(Further, copies.slice(0, 3))
  const job = await it.system.run(hourly(Further))
  await it.pass(3)
  t.match(failuresOf(it, 'hourly'), [/\{ topic: 'further', noWaitFor: 'a' \}.* forwarded/])
  await job.close()
  await it.start(hourly({ topic: Further, noWaitFor: 'a' }))
  // The writer is far ahead of its forwarder, which must close no window.
  await it.pass(30)
  await forwarder.sendAll(Further, copies.slice(3))
  await it.pass(20)
  t.same([await it.results(), it.warnings], [TWO_HOURS, []])
})

for (const stages of [1, 2])
  story(`windows fail for an unnamed writer ${stages} stages before them`, async (t, it) => {
    const job = await it.system.run(passing('b', Checks, Further))
    const last =
      stages === 1 ? { topic: Further, filledBy: 'b' } : { topic: Refunds, filledBy: 'c' }
    await it.start(
      passing('a', Split, Checks),
      passing('c', { topic: Further, filledBy: 'b' }, Refunds),
      hourly(last),
    )
    for (const partition of [0, 1]) {
      await it.send(Split, range(10 * partition, 120 + 10 * partition, 20), partition)
      await it.pass(15)
    }
    t.match(failuresOf(it, 'hourly'), [
      /^The processor 'hourly' waits for the processor 'b', which has not named the processor 'a'.*\n.*filledBy: 'a' .*\n.*noWaitFor: 'a' /,
    ])
    await job.close()
    await it.start(passing('b', { topic: Checks, filledBy: 'a' }, Further))
    await it.pass(40)
    t.same(await it.results(), TWO_HOURS)
  })

story('a writer whose group has lost its offsets commits them again', async (t, it) => {
  const a = passing('a', Split, Checks)
  const job = await it.system.run(a)
  await it.send(Split, range(0, 120, 10))
  await it.pass(1)
  await job.close()
  await it.cluster.admin.deleteGroups(['a'])
  await it.start(a, hourly({ topic: Checks, filledBy: a }))
  await it.pass(15)
  t.same(await it.results(), TWO_HOURS)
})

story('a writer that is given as a definition and has not run is reported', async (t, it) => {
  const [a, idle] = [passing('a', Refunds, Checks), passing('idle', Further, Checks)]
  await it.send(Orders, range(0, 120, 20))
  await it.send(Refunds, range(10, 110, 20))
  await it.start(hourly([Orders, { topic: Checks, filledBy: [idle, a] }]))
  const warning =
    "The processor 'hourly' waits for the processor 'a', which has not run, or whose group was deleted. Start it, or take it out of 'filledBy'."
  await it.pass(15)
  t.same(it.warnings, [warning])
  await it.pass(30)
  await it.start(a)
  await it.pass(20)
  t.same(await it.results(), TWO_HOURS)
  t.same(it.warnings, [warning])
})

story("the name of an entity or workflow is reported as not a processor's", async (t, it) => {
  await it.system.run(entity('cart', { partitions: 1, on: { add() {} } }))
  await it.system.run(workflow('ship', { partitions: 1, run() {} }))
  await it.start(hourly({ topic: Checks, filledBy: ['cart', 'ship'] }))
  await it.pass(20)
  t.match(it.warnings, [
    /'cart', whose group is not a processor's. Take that name out of/,
    /'ship', whose group is not/,
  ])
  t.equal(it.warnings.length, 2)
})

story(
  "the late records of a writer in 'noWaitFor' are reported with 'filledBy'",
  async (_, it) => {
    await it.start(hourly([Orders, { topic: Further, noWaitFor: 'b' }], { late: undefined }))
    await it.send(Orders, [0, 120])
    await it.pass(30)
    await it.send(Refunds, [10])
    await it.start(passing('b', Refunds, Further))
    await it.pass(10)
  },
  /; move 'b' from 'noWaitFor' to 'filledBy', or raise/,
)

story('the records of a partition that is added to the first topic are not late', async (t, it) => {
  const a = processor('a', {
    input: Orders,
    async process(_, { key, value, partition }) {
      if (partition === 1) await it.pass(3)
      this.send(Checks, { key, value })
    },
  })
  await it.start(a, hourly({ topic: Checks, filledBy: a }, { idleTimeout: '60s' }))
  await it.send(Orders, [0, 10])
  await it.pass(62)
  await it.send(Orders, [20])
  await it.pass(1)
  await it.cluster.admin.createPartitions(Orders.name, 2)
  await it.send(Orders, [30], 1)
  for (const value of range(40, 130, 10)) {
    await it.send(Orders, [value])
    await it.pass(0.3)
  }
  await it.pass(130)
  t.same(await it.results(), TWO_HOURS)
})

/** Its event times are in the values, long before the timestamps. The value 0 sets a timer. */
function reminding(input: Input | Input[], delay: '30s' | '7d', backMinutes = 0, more = {}) {
  return processor('a', {
    input,
    timestamp: ({ value }) => NINE + (value - backMinutes) * MINUTE,
    ...more,
    process(_, { key, value }) {
      if (value === 0) this.after(delay, 'remind')
      else this.send(Checks, { key, value })
    },
    on: {
      remind() {
        this.send(Checks, { key: 'k', value: -1 })
      },
    },
  })
}

story('a record that overtakes a timer in a downtime leaves its output in time', async (t, it) => {
  const a = reminding([Orders, Refunds], '30s')
  const job = await it.system.run(a)
  await it.start(hourly([Further, { topic: Checks, filledBy: a }], { window: { size: '1s' } }))
  await it.cluster.producer().send(Orders, { key: 'k0', value: 0 })
  await it.send(Further, [0.25])
  await it.pass(20)
  await job.close()
  await it.pass(60)
  await it.cluster.producer().send(Orders, { key: 'k1', value: 1 })
  await it.start(a)
  await it.pass(10)
  await it.send(Further, [2])
  await it.cluster.producer().send(Orders, { key: 'k2', value: 2 })
  await it.pass(25)
  const counts = (await it.results()).map((result) => Number(result.replace(/.*: /, '')))
  t.equal(
    counts.reduce((sum, count) => sum + count),
    3,
  )
})

for (const hasKeyBy of [false, true])
  story(
    `the timer of a silent partition ${hasKeyBy ? 'follows keyBy' : 'is reported'}`,
    async (t, it) => {
      const a = reminding(
        Split,
        '7d',
        20 * 1440,
        hasKeyBy ? { keyBy: ({ key }: { key: string }) => key } : {},
      )
      const days = range(1, 10).map((day) => ({ key: 'k', value: day * 1440, partition: 0 }))
      await it.start(a, hourly({ topic: Checks, filledBy: a }))
      await it.cluster.producer().sendAll(Split, [{ key: 'k0', value: 0, partition: 1 }, ...days])
      await it.pass(60)
      t.equal((await it.results()).length, hasKeyBy ? 9 : 6)
      const due = new Date(EVENING + 7 * 24 * HOUR).toISOString().slice(0, 14)
      const warning = RegExp(
        `'a', which has a timer for ${due}.* A later record in partition 1 ends`,
      )
      t.equal(it.warnings.length, hasKeyBy ? 0 : 1)
      if (!hasKeyBy) t.match(it.warnings, [warning])
    },
  )

story('an outside producer may be behind the writer after a long silence', async (t, it) => {
  const a = passing('a', Orders, Checks)
  await it.start(a, hourly({ topic: Checks, filledBy: a }))
  await it.send(Checks, [0])
  await it.send(Orders, [10, 20])
  await it.pass(30)
  await it.send(Orders, range(40, 120, 10))
  await it.pass(2)
  await it.send(Checks, [30])
  await it.pass(15)
  t.same(await it.results(), TWO_HOURS)
})

for (const isStill of [false, true])
  story(
    `a backlog in which ${isStill ? 'no window closes is' : 'windows close is not'} reported`,
    async (t, it) => {
      const a = passing('a', isStill ? Split : Orders, Checks)
      await it.start(a)
      for (const from of range(0, 350, 50)) {
        await it.send(isStill ? Split : Orders, range(from, from + 49))
        await it.pass(0.5)
      }
      await it.start(
        hourly({ topic: Checks, filledBy: a }, { keyBy: undefined, process: () => it.pass(0.25) }),
      )
      await it.pass(90)
      t.equal(it.warnings.length, isStill ? 1 : 0)
      if (isStill)
        t.match(it.warnings, [/'hourly' has closed no window for a minute, .* backlog of 'checks'/])
    },
  )

const CIRCLE =
  /^The processor '(a|b|c)' is in a circle: in 'filledBy' it names .* a topic of their own.* in 'noWaitFor'/
const circle = [
  passing('a', { topic: Orders, filledBy: 'c' }, Checks),
  passing('b', { topic: Checks, filledBy: 'a' }, Further),
  passing('c', { topic: Further, filledBy: 'b' }, Orders),
] as const

story('run rejects the processor that closes a circle of names', async (t, it) => {
  await it.start(circle[0], circle[1])
  await it.pass(1)
  await t.rejects(it.start(circle[2]), {
    message:
      /^The processor 'c' is in a circle: in 'filledBy' it names 'b', which names 'a', which names 'c'\./,
  })
})

story('the processors of a circle that start at the same moment fail', async (t, it) => {
  await it.start(...circle)
  await it.pass(12)
  const failed = it.events.flatMap((event) => (event.type === 'actorFailed' ? event : []))
  t.same([...new Set(failed.map(({ name }) => name))].sort(), ['a', 'b', 'c'])
  t.match(failed[0]?.error, { message: CIRCLE })
})

story("a circle that 'noWaitFor' closes waits for a stage that is down", async (t, it) => {
  const check = (name: string) =>
    processor(name, {
      input: { topic: Orders, noWaitFor: 'decide' },
      process(_, { key, value }) {
        if (value >= 0) this.send(Checks, { key, value })
      },
    })
  const [fraud, stock] = [check('fraud'), check('stock')]
  const decide = processor('decide', {
    input: { topic: Checks, filledBy: [fraud, stock] },
    window: { gap: '5m' },
    state: () => ({ count: 0 }),
    merge() {},
    process(state, { key, value }) {
      if (++state.count < 2) return
      this.send(Orders, { key, value: -1 })
      this.send(Results, { key, value: `${value}` })
    },
  })
  const [job] = await Promise.all([it.system.run(fraud), it.start(stock, decide)])
  await it.send(Orders, [10])
  await it.pass(10)
  await job.close()
  await it.send(Orders, range(20, 90, 10))
  await it.pass(20)
  await it.start(fraud)
  await it.pass(5)
  t.same(await it.results(), range(10, 90, 10).map(String))
  t.same([failuresOf(it, 'decide'), it.warnings], [[], []])
})

t.test('bad declarations are refused', async (t) => {
  const refuses = (input: unknown, message: RegExp) =>
    t.throws(() => processor('b', { input: input as Minutes, process() {} }), { message })
  const none = /^The input 'checks' of the processor 'b' names no processor in 'filledBy'/
  refuses({ topic: Checks }, none)
  refuses([Orders, { topic: Checks, filledBy: [] }], none)
  refuses({ topic: Checks, noWaitFor: [] }, none)
  refuses({ topic: Checks, noWaitFor: Orders }, /a 'noWaitFor' that is not a processor/)
  refuses({ topic: Checks, filledBy: 'a', noWaitFor: 'a' }, /'a' in both/)
  refuses({ filledBy: 'a' }, /takes { topic, filledBy }, but has no 'topic'/)
  refuses({ topic: 1, filledBy: 'a' }, /^'topic' in 'input' of the processor 'b' takes a topic/)
  refuses({ topic: Checks, filledby: 'a' }, /filledby/)
  refuses({ topic: Checks, filledBy: 'a, c' }, /has 'a, c' in 'filledBy', which cannot be the name/)
  for (const filledBy of [Orders, null, [undefined], [['a']], () => {}])
    refuses({ topic: Checks, filledBy }, /a 'filledBy' that is not what processor\(\) returns/)
  refuses([Checks, { topic: Checks, filledBy: 'a' }], /names a topic twice/)
  const many = range(1, 9).map((it) => `${it}`.repeat(230))
  refuses({ topic: Checks, filledBy: many }, /more than 2000 characters together/)
  refuses({ topic: Checks, filledBy: 'b' }, CIRCLE)
  refuses(
    { topic: Checks, filledBy: passing('a', { topic: Orders, filledBy: 'b' }, Checks) },
    CIRCLE,
  )
})
