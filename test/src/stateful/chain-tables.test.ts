// A lookup waits for the processor that fills its table, and with `history` goes by its record's own time. In virtual
// time.
import { codec, type Topic, topic } from '@actorlog/client'
import { entity, processor } from '@actorlog/stateful-system'
import { runSystemTest, type TestSystem } from '@actorlog/with-system'
import t from 'tap'
import { DAY, EVENING, jsonTopic, MINUTE, warningsOf } from './fixtures/chain-parts.ts'

t.setTimeout(240_000)

const Signups = jsonTopic<string>('signups', 2)
const Tidied = jsonTopic<string>('tidied')
const Customers = jsonTopic<string>('customers')
const Orders = jsonTopic<string>('orders')
const Routes = jsonTopic<string>('routes')
const topics = [Signups, Tidied, Customers, Orders, Routes]

function tidying(name = 'tidy', input = Signups, output = Customers, more = {}) {
  return processor(name, {
    input,
    process(_, { key, value }) {
      this.send(output, { key, value: value.toUpperCase() })
    },
    ...more,
  })
}

function routing(table = {}, more = {}) {
  return processor('route', {
    input: Orders,
    tables: { customers: { topic: Customers, ...table } },
    process(_, { key }) {
      this.send(Routes, { key, value: this.tables.customers.get(key) ?? 'unknown' })
    },
    ...more,
  })
}

function pause({ cluster }: TestSystem, ms: number): Promise<void> {
  return new Promise((resolve) => cluster.doors.timer(ms, resolve))
}

async function signUpAndOrder({ cluster }: TestSystem, ...keys: string[]): Promise<void> {
  for (const key of keys) {
    await cluster.producer().send(Signups, { key, value: 'north' })
    await cluster.producer().send(Orders, { key, value: '' })
  }
}

async function firstOf({ cluster }: TestSystem, count: number, topic = Routes): Promise<string[]> {
  const values: string[] = []
  const options = { topics: topic, from: 'earliest', isolation: 'read_committed' } as const
  await using consumer = cluster.consumer(options)
  for await (const { value } of consumer) if (values.push(value) === count) break
  return values
}

const north = (count: number) => Array(count).fill('NORTH')

const after = (filledBy: unknown) => ({ input: { topic: Tidied, filledBy } })
const TIDY = { filledBy: 'tidy' }

const FILLERS = {
  'a map': [tidying()],
  'a new key': [tidying('tidy', Signups, Customers, { keyBy: ({ key }: { key: string }) => key })],
  'the first of two': [
    tidying('tidy', Signups, Tidied),
    tidying('second', Tidied, Customers, after('tidy')),
  ],
}
for (const [name, [first = tidying(), ...others]] of Object.entries(FILLERS))
  t.test(`a lookup waits while its table's processor is down: ${name}`, (t) => {
    const warnings = warningsOf(t)
    return runSystemTest(
      { run: [routing({ filledBy: others[0] ?? first }), ...others], topics },
      async (test) => {
        const job = await test.system.run(first)
        await signUpAndOrder(test, 'first')
        t.same(await firstOf(test, 1), north(1), 'the table is empty at the start')
        await job.close()
        await signUpAndOrder(test, 'a', 'b', 'c')
        await pause(test, 9000)
        t.same(warnings, [])
        await pause(test, 50_000)
        t.match(warnings, [/'tidy' is behind and makes no progress, and the lookups of .*'route'/])
        await test.system.run(first)
        t.same(await firstOf(test, 4), north(4))

        const { clock } = test.cluster.doors
        const beganAt = clock.now()
        await signUpAndOrder(test, 'live')
        t.same(await firstOf(test, 5), north(5))
        t.ok(clock.now() - beganAt < 2000, 'it does not wait for transaction markers to be passed')
      },
    )
  })

t.test("a table's unnamed writer fails the processor, until 'noWaitFor' names it", (t) =>
  runSystemTest({ topics }, async (test) => {
    const tidy = await test.system.run(tidying())
    await signUpAndOrder(test, 'first')
    await firstOf(test, 1, Customers)
    await tidy.close()
    await signUpAndOrder(test, 'second')
    const job = await test.system.run(routing())
    await pause(test, 10_000)
    t.match(test.events.find((it) => it.type === 'actorFailed')?.error, {
      message:
        /in 'tables':\n.*'customers', filledBy: 'tidy' .*\n.*'customers', noWaitFor: 'tidy' /,
    })
    await job.close()
    await test.system.run(routing({ noWaitFor: 'tidy' }))
    t.same(await firstOf(test, 2), ['NORTH', 'unknown'])
  }),
)

t.test("a lookup goes on when its processor's input is created again", (t) =>
  runSystemTest({ run: [routing(TIDY)], topics }, async (test) => {
    const job = await test.system.run(tidying())
    await signUpAndOrder(test, 'first')
    await firstOf(test, 1)
    await job.close()
    await signUpAndOrder(test, 'second')
    await pause(test, 10_000)
    await test.cluster.admin.deleteTopics([Signups.name])
    await test.cluster.admin.createTopics([Signups])
    t.same(await firstOf(test, 2), ['NORTH', 'unknown'])
  }),
)

t.test('a lookup waits for a key that its processor tries again', (t) => {
  const flaky = processor('tidy', {
    input: Signups,
    process(_, { key, value }) {
      if (key === 'flaky' && this.attempt < 5) throw new Error('not yet')
      this.send(Customers, { key, value: value.toUpperCase() })
    },
  })
  return runSystemTest({ run: [flaky, routing(TIDY)], topics }, async (test) => {
    await signUpAndOrder(test, 'first', 'flaky')
    t.same(await firstOf(test, 2), north(2))
  })
})

t.test('keys that keep failing are named as the cause of the wait', (t) => {
  const warnings = warningsOf(t)
  let isDown = true
  const failing = tidying('tidy', Orders, Customers, {
    process() {
      if (isDown) throw new Error('down')
    },
  })
  return runSystemTest({ run: [failing, routing({ filledBy: failing })], topics }, async (test) => {
    await signUpAndOrder(test, 'a', 'b')
    await pause(test, 70_000)
    t.match(warnings.join(), /'tidy' has keys that keep failing, and the lookups of .*'route' wait/)
    isDown = false
    t.equal((await test.records(Routes)).length, 2)
  })
})

t.test('a lookup waits for a window that only an idle partition holds open', (t) => {
  const counting = processor('tidy', {
    input: Signups,
    keyBy: () => 'ada',
    window: { size: '1m' },
    state: () => ({ count: 0 }),
    process: (state) => state.count++,
    closed({ count }, { key }) {
      this.send(Customers, { key, value: `${count}` })
    },
  })
  return runSystemTest({ run: [counting, routing(TIDY)], topics, now: EVENING }, async (test) => {
    const send = (topic: Topic<string, string>, minute: number) =>
      test.cluster
        .producer()
        .send(topic, { key: 'ada', value: '', partition: 0, timestamp: DAY + minute * MINUTE })
    for (const minute of [0, 1, 1]) await send(Signups, minute)
    await firstOf(test, 1, Customers)
    await send(Signups, 2)
    await send(Orders, 2)
    t.same(await firstOf(test, 1), ['2'])
  })
})

t.test('a lookup does not wait for a window that needs further records', (t) => {
  const counting = (
    name: string,
    input: typeof Orders | { topic: typeof Orders; filledBy: string },
    output: typeof Orders,
  ) =>
    processor(name, {
      input,
      window: { size: '1m' },
      state: () => ({ count: 0 }),
      process: (state) => state.count++,
      closed({ count }, { key }) {
        this.send(output, { key, value: `${count}` })
      },
    })
  const run = [
    counting('a', Signups, Tidied),
    counting('b', { topic: Tidied, filledBy: 'a' }, Customers),
    routing({ filledBy: 'b' }),
  ]
  return runSystemTest({ run, topics, now: EVENING }, async (test) => {
    const producer = test.cluster.producer()
    for (let minute = 0; minute < 10; minute++)
      for (const partition of minute < 5 ? [0, 1] : [0]) {
        const timestamp = DAY + minute * MINUTE
        await producer.send(Signups, { key: `${partition}`, value: '', partition, timestamp })
      }
    await pause(test, 30_000)
    await producer.send(Orders, { key: '0', value: '' })
    t.same(await firstOf(test, 1), ['1'])
  })
})

t.test("a lookup does not wait for an aborted transaction in its processor's input", (t) => {
  const run = [tidying('tidy', Signups, Customers, { idleTimeout: '1h' }), routing(TIDY)]
  return runSystemTest({ run, topics }, async (test) => {
    await signUpAndOrder(test, 'a')
    await firstOf(test, 1)
    const aborted = test.cluster.producer({ transactionalId: 'x' }).transaction(async (it) => {
      await it.send(Signups, { key: 'a', value: 'south' })
      throw new Error('aborted')
    })
    await t.rejects(aborted)
    await test.cluster.producer().send(Orders, { key: 'a', value: '' })
    t.same(await firstOf(test, 2), north(2))
  })
})

t.test('a processor that starts long after the lookups', async (t) => {
  const tidy = tidying()
  const routes = async (table: object) => {
    let found: string[] = []
    await runSystemTest({ run: [routing(table)], topics }, async (test) => {
      await signUpAndOrder(test, 'a', 'b')
      await pause(test, 30_000)
      await test.system.run(tidy)
      await pause(test, 30_000)
      found = await firstOf(test, 2)
    })
    return found
  }
  const warnings = warningsOf(t)
  t.same(await routes({ filledBy: tidy }), north(2), "is waited for with 'filledBy'")
  t.match(warnings.splice(0), [/^The processor 'tidy' has not started, .* lookups of .*'route'/])
  t.same(await routes({ noWaitFor: tidy }), ['unknown', 'unknown'])
  t.same(warnings, [])
})

t.test('a table waits for the processors that its own names, whoever starts last', async (t) => {
  const parse = tidying('parse', Signups, Tidied)
  const behind = (filledBy: unknown) => tidying('tidy', Tidied, Customers, after(filledBy))
  const forms = {
    definitions: [behind(parse), behind(parse)],
    names: [behind('parse'), 'tidy'],
    both: [behind('parse'), behind('parse')],
  } as const
  const warnings = warningsOf(t)
  for (const [form, [tidy, filledBy]] of Object.entries(forms))
    await runSystemTest({ run: [routing({ filledBy })], topics }, async (test) => {
      await signUpAndOrder(test, 'a', 'b')
      for (const each of [tidy, parse]) {
        await pause(test, 15_000)
        await test.system.run(each)
      }
      t.same(await firstOf(test, 2), north(2), form)
      t.match(warnings.splice(0).join(), /'parse' has not started, .* lookups of .*'route'/)
    })
})

t.test('a table may be filled from the outputs of its own processor', (t) => {
  const tidy = tidying('tidy', Routes, Customers, { input: { topic: Routes, filledBy: 'route' } })
  return runSystemTest({ run: [tidy, routing({ filledBy: 'tidy' })], topics }, async (test) => {
    await signUpAndOrder(test, 'a')
    t.same(await firstOf(test, 1, Customers), ['UNKNOWN'])
  })
})

t.test("with 'filledBy', no timeout passes a key that keeps failing", (t) => {
  let isDown = true
  const tidy = processor('tidy', {
    input: Signups,
    process(_, { key, value }) {
      if (key === 'flaky' && isDown) throw new Error('down')
      this.send(Customers, { key, value: value.toUpperCase() })
    },
  })
  warningsOf(t)
  return runSystemTest({ run: [tidy, routing({ filledBy: tidy })], topics }, async (test) => {
    await signUpAndOrder(test, 'flaky', 'a', 'b', 'c')
    await pause(test, 30_000)
    isDown = false
    t.same(await firstOf(test, 4), north(4))
  })
})

/** An import of 15 s is ahead of three orders, which come two seconds apart. Gives their routes and delays. */
async function behindImport(table: object) {
  const slow = processor('tidy', {
    input: Signups,
    async process(_, { key, value }) {
      await new Promise((resolve) => setTimeout(resolve, 250))
      this.send(Customers, { key, value: value.toUpperCase() })
    },
  })
  const delays: number[] = []
  let routes: string[] = []
  await runSystemTest(
    { run: [slow, routing({ filledBy: slow, ...table })], topics },
    async (test) => {
      const producer = test.cluster.producer()
      const { clock } = test.cluster.doors
      await producer.send(Signups, { key: 'ada', value: 'north' })
      await firstOf(test, 1, Customers)
      await pause(test, 1000)
      await producer.send(Orders, { key: 'ada', value: '' })
      await firstOf(test, 1)
      const imported = Array.from({ length: 60 }, (_, at) => `${at}`)
      await producer.sendAll(
        Signups,
        imported.map((key) => ({ key, value: 'south', partition: 0 })),
      )
      const orders = ['ada', '59', 'ada'].map(async (key, at) => {
        await pause(test, at * 2000)
        const sentAt = clock.now()
        await producer.send(Orders, { key, value: '' })
        routes = (await firstOf(test, at + 2)).slice(1)
        delays.push(Math.round((clock.now() - sentAt) / 1000))
      })
      await Promise.all(orders)
      await pause(test, 1000)
    },
  )
  await new Promise(setImmediate)
  return { routes, delays }
}

t.test('a lookup behind a busy processor', async (t) => {
  const warnings = warningsOf(t)
  t.same((await behindImport({})).routes, ['NORTH', 'SOUTH', 'NORTH'], 'waits')
  t.match(warnings.splice(0)[0], /^The processor 'tidy' is busy with about \d\d earlier records/)
  for (const [maxWait, seconds] of [
    [0, 0],
    ['3s', 3],
  ] as const) {
    const routes = ['NORTH', 'unknown', 'NORTH']
    t.same(await behindImport({ maxWait }), { routes, delays: Array(3).fill(seconds) })
    const report = /made 1 lookup in the table 'customers' while the processor 'tidy' was behind/
    t.match(warnings.splice(0), Array(3).fill(report))
  }
})

t.test("'maxWait' reports nothing while the processors keep up", async (t) => {
  const warnings = warningsOf(t)
  const chain = [
    tidying('parse', Signups, Tidied),
    tidying('tidy', Tidied, Customers, after('parse')),
  ]
  for (const maxWait of [0, '5s'])
    await runSystemTest(
      { run: [...chain, routing({ ...TIDY, maxWait })], topics },
      async (test) => {
        for (const [at, key] of ['a', 'b', 'c'].entries()) {
          await test.cluster.producer().send(Signups, { key, value: 'north' })
          if (maxWait === 0) await firstOf(test, at + 1, Customers).then(() => pause(test, 500))
          await test.cluster.producer().send(Orders, { key, value: '' })
          t.same(await firstOf(test, at + 1), north(at + 1))
        }
        await pause(test, 1000)
      },
    )
  await new Promise(setImmediate)
  t.same(warnings, [])
})

t.test("an open transaction in a filled table is reported, and ends at 'maxWait'", (t) => {
  const warnings = warningsOf(t)
  return runSystemTest(
    { run: [tidying(), routing({ ...TIDY, maxWait: '15s' })], topics },
    async (test) => {
      await signUpAndOrder(test, 'a')
      await firstOf(test, 1)
      const open = await test.cluster.producer({ transactionalId: 'x' }).transaction()
      await open.send(Customers, { key: 'a', value: 'SOUTH' })
      await test.cluster.producer().send(Orders, { key: 'a', value: '' })
      t.same(await firstOf(test, 2), north(2))
      t.match(warnings, [/^The processor 'tidy' or another producer has a transaction open/])
      await open.abort()
    },
  )
})

t.test("processors that fill each other's tables do not wait for each other", (t) => {
  // Their names do not fit into the metadata of an offset.
  const unused = [...'abcde'].map((letter) => jsonTopic<string>(letter.repeat(240)))
  const crossing = (input: typeof Orders, table: typeof Orders, output: typeof Orders) =>
    processor(`from-${input.name}`, {
      input: [input, ...unused],
      tables: {
        other: { topic: table, filledBy: `from-${input === Orders ? 'signups' : 'orders'}` },
      },
      process(_, { key }) {
        this.send(output, { key, value: this.tables.other.get(key) ?? 'unknown' })
      },
    })
  const run = [crossing(Signups, Routes, Customers), crossing(Orders, Customers, Routes)]
  return runSystemTest({ run, topics: [...topics, ...unused] }, async (test) => {
    for (const key of 'abcdef') {
      const record = { key, value: '' }
      await Promise.all([Signups, Orders].map((it) => test.cluster.producer().send(it, record)))
      await pause(test, 3000)
    }
    t.equal((await test.records(Routes)).length + (await test.records(Customers)).length, 12)
  })
})

t.test('the values of a table hold from the event time that its processor gives them', (t) => {
  const byValue = { timestamp: ({ value }: { value: string }) => DAY + Number(value) * MINUTE }
  const run = [tidying('tidy', Signups, Customers, byValue), routing(TIDY, byValue)]
  return runSystemTest({ run, topics, now: EVENING }, async ({ cluster, records }) => {
    const sendAll = (topic: typeof Orders, values: string[]) =>
      cluster.producer().sendAll(
        topic,
        values.map((value) => ({ key: 'ada', value })),
      )
    await sendAll(Signups, ['1', '5'])
    await sendAll(Orders, ['2', '4', '6'])
    t.same(
      (await records(Routes)).map(({ value }) => value),
      ['1', '1', '5'],
    )
  })
})

/** Tea changes its price each minute, in two partitions by turns. An order follows each change. */
async function rekeyed(filler: object, table = {}): Promise<string> {
  const tidy = tidying('tidy', Signups, Customers, {
    process(this: { send(...args: unknown[]): void }, _: unknown, { value }: { value: string }) {
      this.send(Customers, { key: 'tea', value })
    },
    ...filler,
  })
  let found: string[] = []
  const run = [routing({ filledBy: tidy, ...table })]
  await runSystemTest({ run, topics, now: EVENING }, async (test) => {
    const producer = test.cluster.producer()
    for (let at = 0; at < 6; at++) {
      const timestamp = DAY + at * MINUTE
      await producer.send(Signups, { key: `${at}`, value: `${at}`, partition: at % 2, timestamp })
      await producer.send(Orders, { key: 'tea', value: '', timestamp: timestamp + 1 })
    }
    await test.system.run(tidy)
    found = await firstOf(test, 6)
  })
  await new Promise(setImmediate)
  return found.join(' ')
}

t.test('a filler that gives a backlog a new key', async (t) => {
  const warnings = warningsOf(t)
  const keyBy = () => 'tea'
  const state = () => ({})
  t.equal(await rekeyed({}), '0 1 2 3 4 5', 'in its outputs')
  t.equal(await rekeyed({ state }), '0 1 2 3 4 5', 'in its outputs, with a state')
  t.equal(await rekeyed({ keyBy }), '0 1 2 3 4 5', "with 'keyBy'")
  t.equal(await rekeyed({ keyBy, state }, { history: '1m' }), '0 1 2 3 4 5')
  const total = {
    keyBy,
    state: () => ({ count: 0 }),
    process(this: { send(...args: unknown[]): void }, state: { count: number }) {
      this.send(Customers, { key: 'tea', value: `${++state.count}` })
    },
  }
  t.equal(await rekeyed(total, { timestamp: () => 0 }), '6 6 6 6 6 6')
  t.same(warnings, [])
  t.match(await rekeyed(total), /6$/, 'a running total ends with its last value')
  t.match(warnings, [/out of time order from the processor 'tidy'.*'history'/])
})

t.test('a table that is read before its first lookup has the same order', async (t) => {
  const tidy = tidying('tidy', Signups, Customers, { keyBy: () => 'tea' })
  const lookUp = async (table: object): Promise<string> => {
    let found: string[] = []
    await runSystemTest({ run: [tidy], topics, now: EVENING }, async (test) => {
      const producer = test.cluster.producer()
      for (const [partition, at] of [1, 0].entries()) {
        const timestamp = DAY + at * MINUTE
        await producer.send(Signups, { key: 'tea', value: `${at}`, partition, timestamp })
        await pause(test, 3000)
      }
      await test.system.run(routing(table))
      await pause(test, 10_000)
      await producer.send(Orders, { key: 'tea', value: '' })
      found = await firstOf(test, 1)
    })
    return found.join()
  }
  t.equal(await lookUp({ filledBy: tidy }), '1')
  t.equal(await lookUp({ noWaitFor: tidy }), '0', 'with noWaitFor, the last record written counts')
})

t.test('changes that have come the same way count in their order', (t) => {
  const tidy = tidying()
  const run = [tidy, routing({ filledBy: tidy })]
  return runSystemTest({ run, topics, now: EVENING }, async (test) => {
    const producer = test.cluster.producer()
    await producer.send(Signups, { key: 'a', value: 'south', timestamp: DAY + 1 })
    await producer.send(Signups, { key: 'a', value: 'north', timestamp: DAY })
    await producer.send(Orders, { key: 'a', value: '' })
    t.same(await firstOf(test, 1), north(1))
  })
})

/** Sends the last value of each key when its minute closes. */
function lastOf(name: string, input: object, output: typeof Orders) {
  return tidying(name, Tidied, output, {
    input,
    window: { size: '1m' },
    idleTimeout: '1s',
    state: () => ({ value: '' }),
    process: (state: object, { value }: { value: string }) => Object.assign(state, { value }),
    closed(this: { key: string; send(...args: unknown[]): void }, { value }: { value: string }) {
      this.send(output, { key: this.key, value })
    },
  })
}

t.test('a lookup waits for the windows that a named stage declares', async (t) => {
  const Totals = jsonTopic<string>('totals')
  const parse = tidying('parse', Signups, Tidied)
  const input = { topic: Tidied, filledBy: parse }
  const direct = lastOf('last', input, Customers)
  const before = lastOf('last', input, Totals)
  const plain = tidying('tidy', Totals, Customers, { input: { topic: Totals, filledBy: before } })
  const forms = {
    'the filler': [[direct], { filledBy: direct }],
    'a name': [[direct], { filledBy: 'last' }],
    'a stage before the filler': [[before, plain], { filledBy: plain }],
    'a table without times': [[direct], { filledBy: direct, timestamp: () => 0 }],
  } as const
  for (const [form, [stages, table]] of Object.entries(forms)) {
    const run = [parse, ...stages, routing(table)]
    await runSystemTest({ run, topics: [...topics, Totals], now: EVENING }, async (test) => {
      const send = (topic: typeof Orders, key: string, value: string, minute: number) =>
        test.cluster
          .producer()
          .send(topic, { key, value, partition: 0, timestamp: DAY + minute * MINUTE })
      for (let at = 0; at < 3; at++) {
        await send(Signups, 'a', `${at}`, at + 0.5)
        await pause(test, 3000)
        await send(Signups, 'b', '', at + 1.1)
        await send(Orders, 'a', '', at + 1.2)
        await firstOf(test, at + 1)
      }
      t.same(await firstOf(test, 3), ['0', '1', '2'], form)
    })
  }
})

t.test('a lookup does not wait for the windows that later records close', (t) => {
  const last = lastOf('last', Signups, Customers)
  const run = [last, routing({ filledBy: last, timestamp: () => 0 })]
  return runSystemTest({ run, topics, now: EVENING }, async (test) => {
    const producer = test.cluster.producer()
    let isRouted = false
    let minute = 0
    const routed = firstOf(test, 1).then(() => (isRouted = true))
    for (; minute < 100 && !isRouted; minute++) {
      const timestamp = DAY + minute * MINUTE
      await producer.send(Signups, { key: 'a', value: '', partition: 0, timestamp })
      if (minute === 3) await producer.send(Orders, { key: 'a', value: '' })
      await pause(test, 200)
    }
    await routed
    t.ok(minute < 100, `it ended after ${minute} records`)
  })
})

t.test('a named filler does not hold up a lookup with a window that it cannot close', (t) => {
  const first = lastOf('first', Signups, Tidied)
  const second = lastOf('second', { topic: Tidied, filledBy: first }, Customers)
  const run = [first, second, routing({ filledBy: second })]
  return runSystemTest({ run, topics, now: EVENING }, async (test) => {
    const producer = test.cluster.producer()
    for (let minute = 0; minute < 10; minute++)
      for (const partition of minute < 5 ? [0, 1] : [0]) {
        const timestamp = DAY + minute * MINUTE
        await producer.send(Signups, { key: `${partition}`, value: 'x', partition, timestamp })
      }
    await producer.send(Orders, { key: '0', value: '' })
    t.same(await firstOf(test, 1), ['x'])
  })
})

t.test('a lookup that passes an open window is reported', async (t) => {
  const warnings = warningsOf(t)
  const last = lastOf('last', Signups, Customers)
  const run = [last, routing({ filledBy: last })]
  await runSystemTest({ run, topics, now: EVENING }, async (test) => {
    const producer = test.cluster.producer()
    await producer.send(Signups, { key: 'a', value: 'north', timestamp: DAY })
    await producer.send(Orders, { key: 'a', value: '', timestamp: DAY + MINUTE / 2 })
    await firstOf(test, 1)
    await new Promise(setImmediate)
    t.same(warnings, [], 'the result of that window is for a later time')
    await producer.send(Orders, { key: 'a', value: '', timestamp: DAY + MINUTE })
    await firstOf(test, 2)
  })
  await new Promise(setImmediate)
  t.match(warnings, [/an earlier window was still open in the processor 'last'/])
})

t.test('an incomplete lookup counts once, and names a filler that has never run', async (t) => {
  const warnings = warningsOf(t)
  const route = processor('route', {
    input: Orders,
    tables: { customers: { topic: Customers, filledBy: 'tydi', maxWait: '1s' } },
    process(_, { key }) {
      const value = this.tables.customers.get(key) ?? 'unknown'
      if (this.attempt < 3) throw new Error('not yet')
      this.send(Routes, { key, value })
    },
  })
  await runSystemTest({ run: [route], topics }, async (test) => {
    await signUpAndOrder(test, 'a')
    await firstOf(test, 1)
    await pause(test, 1000)
  })
  await new Promise(setImmediate)
  t.match(
    warnings.filter((it) => it.includes('maxWait')).join('\n'),
    /^.* made 1 lookup .* 'tydi' had never run, .*$/,
  )
})

t.test("an entity in 'filledBy' is reported as no processor", async (t) => {
  const warnings = warningsOf(t)
  const account = entity('account', {
    state: () => ({ count: 0 }),
    on: { add: (state) => void state.count++ },
  })
  const reports = {
    account: /'account' has not started, .* takes no entity or workflow/,
    'entity.account': /'entity.account' has never run, .* such as an entity or a workflow/,
  }
  for (const [filledBy, report] of Object.entries(reports)) {
    const run = [account, routing({ filledBy, maxWait: '15s' })]
    await runSystemTest({ run, topics }, async (test) => {
      await test.system.entity(account, 'a').ask.add()
      await signUpAndOrder(test, 'a')
      t.same(await firstOf(test, 1), ['unknown'])
      await pause(test, 1000)
    })
    await new Promise(setImmediate)
    t.match(warnings.splice(0), [report, /had never run, since/])
  }
})

/** The price of tea is 5 from second 0, 8 from second 30, and 9 from second 100. They are written out of order. */
async function bills(table: object, orders: number[][], config = {}): Promise<string[]> {
  const Prices = jsonTopic<string>('customers', 1, config)
  const at = (second: number) => DAY + second * 1000
  const options = { run: [routing(table)], topics: [Prices, Orders, Routes], now: at(200) }
  let found: string[] = []
  await runSystemTest(options, async ({ cluster, records, restart }) => {
    const producer = cluster.producer()
    for (const [second, price] of Object.entries({ ' 0': 5, ' 100': 9, ' 30': 8 }))
      await producer.send(Prices, { key: 'tea', value: `${price}`, timestamp: at(Number(second)) })
    for (const seconds of orders) {
      for (const second of seconds)
        await producer.send(Orders, { key: 'tea', value: '', timestamp: at(second) })
      await restart({ downFor: 1 })
    }
    found = (await records(Routes)).map(({ value }) => value)
  })
  await new Promise(setImmediate)
  return found
}

t.test('an order that is out of order', async (t) => {
  const warnings = warningsOf(t)
  const orders = [
    [10, 31, 29],
    [20, 110, 99],
  ]
  t.same(await bills({}, orders), ['5', '8', '8', '8', '8', '8'], 'goes by the stream time')
  t.same(await bills({ history: '1m' }, orders), ['5', '8', '5', '5', '9', '8'], 'or by its own')
  t.same(warnings, [])
  t.same(await bills({ history: '1m' }, [[0, 110, 40, 20]]), ['5', '9', '8', 'unknown'])
  t.match(
    warnings[0],
    /further back than the history of the table 'customers'.*orders-0 at offset 2/,
  )
})

/** Each row is a key, its value, and the minute of its timestamp. A value is the minute from which it holds. */
async function lookups(table: object, rows: [string, number | null, number?][], minutes: number[]) {
  const value = codec.nullable(codec.json<number>())
  const Rows = topic('customers', { key: codec.string, value, partitions: 1 })
  const byValue = ({ value }: { value: string }) => DAY + Number(value) * MINUTE
  const run = [routing({ topic: Rows, ...table }, { timestamp: byValue })]
  let found: unknown[] = []
  await runSystemTest({ run, topics: [Rows, Orders, Routes], now: EVENING }, async (test) => {
    const producer = test.cluster.producer()
    for (const [key, value, minute = 600] of rows)
      await producer.send(Rows, { key, value, timestamp: DAY + minute * MINUTE })
    for (const minute of minutes) await producer.send(Orders, { key: 'a', value: `${minute}` })
    found = (await test.records(Routes)).map(({ value }) => value)
  })
  await new Promise(setImmediate)
  return found.join(' ')
}

t.test('a tombstone in a table with times in its payload', async (t) => {
  const warnings = warningsOf(t)
  type Row = { value: number | null; timestamp: Date }
  const timestamp = ({ value }: Row) => DAY + (value as number).valueOf() * MINUTE
  const table = { history: '1h', timestamp }
  const deleted = await lookups(
    table,
    [
      ['a', 10],
      ['b', 5],
      ['a', null],
    ],
    [20],
  )
  t.equal(deleted, 'unknown', 'deletes a value that is later than the record before it')
  const again = await lookups(
    table,
    [
      ['a', 0],
      ['b', 100],
      ['a', null],
      ['a', 30],
    ],
    [40, 110],
  )
  t.equal(again, '30 30', 'does not delete a value that is written after it')
  const own = {
    ...table,
    timestamp: (it: Row) => (it.value === null ? it.timestamp : timestamp(it)),
  }
  const timed = await lookups(
    own,
    [
      ['b', 0],
      ['a', 5],
      ['a', null, 10],
    ],
    [7, 12, 3],
  )
  t.equal(timed, '5 unknown unknown', 'has the time that the function gives it')
  t.same(warnings, [], 'and a key that has a value at another time is no mistake')
})

t.test('a table that goes by another clock than the input is reported', async (t) => {
  const warnings = warningsOf(t)
  t.equal(
    await lookups(
      {},
      [
        ['old', 1, 0],
        ['a', 1, 600],
      ],
      [20],
    ),
    'unknown',
  )
  t.match(warnings, [
    /goes by the timestamps of its records, but the input has earlier event times/,
  ])
})

t.test('a table whose history compaction may remove is reported', async (t) => {
  const warnings = warningsOf(t)
  const compacted = { 'cleanup.policy': 'compact' }
  await bills({ history: '1m' }, [[10]], { ...compacted, 'min.compaction.lag.ms': 60_000 })
  t.same(warnings, [])
  await bills({ history: '1m' }, [[10]], compacted)
  t.match(warnings[0], /Set min.compaction.lag.ms of the topic to at least 60000/)
})

t.test('a table with a large history is read behind a record that is dated ahead', (t) => {
  const run = [routing({ history: '1d' })]
  return runSystemTest({ run, topics, now: EVENING }, async ({ cluster, records }) => {
    const producer = cluster.producer()
    const bulk = { key: 'other', value: 'x'.repeat(900_000) }
    for (let count = 0; count < 40; count++) await producer.send(Customers, bulk)
    await producer.send(Customers, { key: 'ahead', value: '', timestamp: EVENING + 30 * MINUTE })
    for (const value of ['5', '8']) {
      await producer.send(Customers, { key: 'tea', value })
      await producer.send(Customers, { key: 'ahead', value, timestamp: EVENING + 30 * MINUTE })
      await producer.send(Orders, { key: 'tea', value: '' })
      t.equal((await records(Routes)).at(-1)?.value, value)
    }
  })
})

t.test('the options may be an instance of a class', async (t) => {
  class Options {
    readonly #count = 7
    input = Orders
    state() {
      return { count: this.#count }
    }
    process() {}
  }
  t.same(processor('counting', new Options()).settings.steps.state?.(), { count: 7 })
})

t.test('options that make no sense are refused', async (t) => {
  t.throws(() => routing({ history: 0 }), /'history' is a whole number of ms/)
  t.throws(() => routing({ filledBy: {} }), /'filledBy' that is not what processor\(\) returns/)
  t.throws(() => routing({ maxWait: 'soon' }), /'maxWait' takes milliseconds/)
  t.throws(() => routing({ maxWait: -1 }), /'maxWait' takes milliseconds/)
  t.throws(() => routing({}, { timestamp: 'header' }), /'timestamp' of .* must be a function/)
})
