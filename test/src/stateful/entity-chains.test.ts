// Event time through entities, and the warning of windows that a join holds. In virtual time.

import { entity, processor, workflow } from '@actorlog/stateful-system'
import { runSystemTest, type TestSystem } from '@actorlog/with-system'
import t, { type Test } from 'tap'
import { DAY, EVENING, jsonTopic, MINUTE, warningsOf } from './fixtures/chain-parts.ts'

t.setTimeout(600_000)

const [Orders, Reserved] = [jsonTopic<number>('orders', 2), jsonTopic<number>('reserved', 2)]
const [Paid, Results] = [jsonTopic<number>('paid'), jsonTopic<string>('results')]
const COUNT = 12

interface Story extends TestSystem {
  readonly warnings: string[]
  pass(seconds: number): Promise<void>
  /** Orders of the morning, ten minutes apart. */
  backlog(): Promise<unknown>
  results(): Promise<string[]>
}

function story(name: string, body: (t: Test, story: Story) => Promise<void>): void {
  const topics = [Orders, Reserved, Paid, Results]
  const orders = Array.from({ length: COUNT }, (_, value) => ({
    key: `o-${value}`,
    value,
    timestamp: DAY + value * 10 * MINUTE,
  }))
  void t.test(name, async (t) => {
    const warnings = warningsOf(t)
    await runSystemTest({ topics, now: EVENING, brokers: 1 }, (test) =>
      body(t, {
        ...test,
        warnings,
        pass: (seconds) => new Promise((done) => test.cluster.doors.timer(seconds * 1000, done)),
        backlog: () => test.cluster.producer().sendAll(Orders, orders),
        results: async () => (await test.records(Results)).map(({ value }) => value).sort(),
      }),
    )
  })
}

/** Confirms every order but the first. */
const stock = entity('stock', {
  partitions: 1,
  on: {
    take(_, value: number) {
      if (value > 0) this.send(Reserved, { key: this.id, value })
    },
    takeLater(_, value: number) {
      this.timer('take').after('1s', 'take', value)
    },
  },
})

function reserving(message: 'take' | 'takeLater' = 'take') {
  return processor('reserve', {
    input: Orders,
    process(_, { key, value }) {
      void this.entity(stock, key).tell[message](value)
    },
  })
}

function confirming(...filledBy: { name: string }[]) {
  return processor('confirm', {
    input: [Orders, filledBy.length === 0 ? Reserved : { topic: Reserved, filledBy }],
    window: { within: '5m' },
    join({ key }) {
      this.send(Results, { key, value: 'met' })
    },
    unmatched({ key }) {
      this.send(Results, { key, value: `alone ${key}` })
    },
  })
}

const ALL_BUT_ONE = ['alone o-0', ...Array(COUNT - 1).fill('met')]

story('a join waits for a named entity, and takes the event time through it', async (t, it) => {
  const reserve = reserving()
  await it.backlog()
  for (const each of [reserve, confirming(reserve, stock)]) await it.system.run(each)
  await it.pass(40)
  t.same(await it.results(), [])
  t.match(it.warnings, [/^The entity 'stock' has not finished .* 'confirm' waits for it/])
  await it.system.run(stock)
  await it.pass(15)
  t.same(await it.results(), ALL_BUT_ONE)
  const stored = await it.records(Reserved)
  t.ok(
    stored.every(({ timestamp }) => Number(timestamp) >= EVENING),
    'the timestamps stay',
  )
})

story('a join waits for a message that is held across a restart', async (t, it) => {
  const reserve = reserving()
  await it.backlog()
  const outdated = await it.system.run(entity('stock', { partitions: 1, on: { other() {} } }))
  for (const each of [reserve, confirming(reserve, stock)]) await it.system.run(each)
  await it.pass(15)
  await outdated.close()
  await it.system.run(stock)
  await it.pass(15)
  t.same(await it.results(), ALL_BUT_ONE)
})

story('a timer behind an entity fires only for the order without an answer', async (t, it) => {
  const reserve = reserving()
  const limits = processor('limits', {
    input: [Orders, { topic: Reserved, filledBy: [reserve, stock] }],
    process(_, { topic }) {
      if (topic === 'orders') this.timer('limit').after('5m', 'expire')
      else this.timer('limit').cancel()
    },
    on: {
      expire() {
        this.send(Results, { key: 'k', value: `${this.key}` })
      },
    },
  })
  await it.backlog()
  for (const each of [reserve, limits]) await it.system.run(each)
  await it.pass(8)
  await it.system.run(stock)
  await it.pass(8)
  t.same([await it.results(), it.warnings], [['o-0'], []])
})

for (const isNamed of [false, true])
  story(
    `an unnamed entity fails the join, which then loses nothing, ${isNamed ? 'with' : 'without'} filledBy`,
    async (t, it) => {
      const reserve = reserving()
      await it.backlog()
      for (const each of [stock, reserve]) await it.system.run(each)
      const job = await it.system.run(isNamed ? confirming(reserve) : confirming())
      await it.pass(3)
      const other = isNamed ? "filledBy: 'reserve', noWaitFor: 'stock'" : "noWaitFor: 'reserve'"
      const message = `${it.events.find((event) => event.type === 'actorFailed')?.error}`
      t.ok(message.includes("{ topic: 'reserved', filledBy: ['reserve', stock] }"))
      t.ok(message.includes(`{ topic: 'reserved', ${other} }`))
      await job.close()
      await it.system.run(confirming(reserve, stock))
      await it.pass(20)
      t.same(await it.results(), ALL_BUT_ONE)
    },
  )

story("an entity's timer that loses the time of a backlog is reported", async (t, it) => {
  const reserve = reserving('takeLater')
  await it.backlog()
  for (const each of [stock, reserve, confirming(reserve, stock)]) await it.system.run(each)
  await it.pass(4)
  t.match(it.warnings, [/A timer of 'stock' goes by the clock/])
})

story('a processor whose tells come back to it is reported on a backlog', async (t, it) => {
  const both = processor('both', {
    input: [Orders, Reserved],
    process(_, { topic, key, value }) {
      if (topic === 'orders') void this.entity(stock, key).tell.take(value)
    },
  })
  await it.backlog()
  for (const each of [stock, both]) await it.system.run(each)
  await it.pass(3)
  t.match(it.warnings, [/through the entity 'stock'. That is a circle/])
})

story('a workflow that loses the time of a backlog is reported', async (t, it) => {
  const ship = workflow('ship', {
    partitions: 1,
    async run(value: number) {
      await this.step('take', (step) => step.entity(stock, this.id).ask.take(value))
    },
  })
  const reserve = processor('reserve', {
    input: Orders,
    process(_, { key, value }) {
      void this.workflow(ship, key).start(value)
    },
  })
  t.throws(() => confirming(reserve, ship), { message: /Workflows .* carry no event time/ })
  t.throws(() => confirming(stock), { message: /name the processors that tell it/ })
  await it.backlog()
  for (const each of [stock, ship, reserve, confirming(reserve, stock)]) await it.system.run(each)
  await it.pass(4)
  t.match(it.warnings, [/through the workflow 'ship' and the entity 'stock'. A workflow goes by/])
})

story(
  'windows that a join holds are reported while orders come, and not when idle',
  async (t, it) => {
    const settle = processor('settle', {
      input: [Orders, Reserved],
      window: { within: '30m' },
      join({ key }) {
        this.send(Paid, { key, value: 1 })
      },
      unmatched() {},
    })
    const revenue = processor('revenue', {
      input: { topic: Paid, filledBy: settle },
      window: { size: '5s' },
      state: () => ({}),
      process() {},
      closed() {},
    })
    for (const each of [settle, revenue]) await it.system.run(each)
    const producer = it.cluster.producer()
    const order = async (from: number, to: number) => {
      for (let value = from; value < to; value++) {
        for (const topic of [Orders, Reserved])
          await producer.send(topic, { key: `o-${value}`, value, partition: value % 2 })
        await it.pass(5)
      }
    }
    await order(0, 3)
    await it.pass(60)
    t.same(it.warnings, [])
    await order(3, 7)
    t.match(it.warnings, [
      /'revenue' waits for the processor 'settle', whose 'unmatched' .* 1800 s old/,
    ])
  },
)
