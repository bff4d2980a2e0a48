// Tests of users in virtual time: what time they see, what faults do to them, and what the real world does.
import assert from 'node:assert/strict'
import { scrypt } from 'node:crypto'
import { readdirSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { connect, createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { searchSize } from '@actorlog/assert/long-tests'
import { codec, topic } from '@actorlog/client'
import { actor, type EntityDefinition, entity, processor } from '@actorlog/stateful-system'
import t from 'tap'
import { runSystemTest, type SystemTest } from './index.ts'
import { TestRun } from './test-run.ts'

const realNow = Date.now

t.setTimeout(300_000)

const HOUR_MS = 3_600_000
const Clicks = topic('clicks', { key: codec.string, value: codec.json<number>(), partitions: 2 })
const Totals = topic('totals', { key: codec.string, value: codec.json<number>(), partitions: 1 })
const topics = [Clicks, Totals]

function counting(each: () => unknown = () => {}) {
  return processor('counts', {
    input: Clicks,
    state: () => ({ n: 0 }),
    async process(state, { key }) {
      await each()
      this.send(Totals, { key, value: ++state.n })
    },
  })
}

const clicking: SystemTest = async ({ cluster, records }) => {
  const producer = cluster.producer()
  for (let value = 0; value < 5; value++) await producer.send(Clicks, { key: 'home', value })
  assert.deepEqual(
    (await records(Totals)).map(({ value }) => value),
    [1, 2, 3, 4, 5],
  )
}

t.test('a processor keeps its state over a restart and a month', async (t) => {
  const { setTimeout: realTimeout, Date: RealDate } = globalThis
  let totals: unknown
  await runSystemTest({ run: [counting(() => sleep(2_000))], topics }, async (test) => {
    await clicking(test)
    await test.restart()
    await test.advance('30d')
    await test.cluster.producer().send(Clicks, { key: 'home', value: 0 })
    totals = (await test.records('totals'))
      .map((it) => [it.value, it.timestamp.getUTCDate()])
      .slice(-2)
  })
  t.same(totals, [
    ['5', 1],
    ['6', 31],
  ])
  t.ok(globalThis.setTimeout === realTimeout && Date === RealDate, 'the real time is back')
})

t.test("a handler's ask waits in a queue that moves, and not in one that stands", async (t) => {
  const slow = entity('slow', { partitions: 1, on: { wait: (_, ms: number) => sleep(ms) } })
  const asker = entity('asker', {
    partitions: 1,
    on: {
      ask(_, ms: number) {
        return this.entity(slow, 'one').ask.wait(ms)
      },
    },
  })
  let outcomes: unknown[] = []
  await runSystemTest({ run: [slow, asker] }, async ({ system }) => {
    const asks = [20, 20, 20, 20, 40].map((seconds, id) =>
      system
        .entity(asker, `${id}`)
        .with({ timeout: '1h' })
        .ask.ask(seconds * 1000),
    )
    outcomes = await Promise.all(asks.map((ask) => ask.catch(({ cause }) => cause.code)))
  })
  t.same(outcomes, [undefined, undefined, undefined, undefined, 'ACTOR_ASK_DEADLINE'])
})

t.test('concurrency holds back neither an ask from a handler nor a timer', async (t) => {
  const seen: string[] = []
  const narrow = entity('narrow', {
    partitions: 1,
    concurrency: 1,
    on: {
      wait: () => sleep(HOUR_MS / 60),
      set() {
        this.after('90s', 'note', 'timer')
      },
      note: (_, what: string) => void seen.push(what),
    },
  })
  const asker = entity('asker', {
    partitions: 1,
    on: {
      ask() {
        return this.entity(narrow, 'idle').ask.note('ask')
      },
    },
  })
  await runSystemTest({ run: [narrow, asker] }, async ({ system, advance }) => {
    await system.entity(narrow, 'clock').ask.set()
    for (const id of 'abc') await system.entity(narrow, id).tell.wait()
    await system.entity(asker, 'one').ask.ask()
    await advance('100s')
    await system.entity(narrow, 'late').with({ timeout: '1h' }).ask.note('later message')
  })
  t.same(seen, ['ask', 'timer', 'later message'])
})

t.test('advance fires the timers of plain actors and of Node, each at its time', async (t) => {
  const hours: [string, number][] = []
  await runSystemTest({}, async ({ system, advance }) => {
    const began = Date.now()
    const note = (what: string) =>
      hours.push([what, Math.round((Date.parse(new Date().toJSON()) - began) / 1000) / 3600])
    const clock = actor('clock', {
      start() {
        this.every('10h', 'ring')
      },
      on: { ring: () => note('actor') },
    })
    await system.spawn(clock, 'a')
    setTimeout(() => note('timeout'), 15 * HOUR_MS)
    void sleep(HOUR_MS).then(() => note('promise'))
    AbortSignal.timeout(2 * HOUR_MS).onabort = () => note('signal')
    clearTimeout(setTimeout(() => note('cleared'), HOUR_MS))
    await advance('24h')
    note('end')
  })
  t.same(
    hours,
    Object.entries({ promise: 1, signal: 2, actor: 10, timeout: 15 }).concat([
      ['actor', 20],
      ['end', 24],
    ]),
  )
})

t.test('advance lets a window close that an idle partition has held open', async (t) => {
  const minutes = processor('minutes', {
    input: Clicks,
    keyBy: () => 'all',
    window: { size: '1m' },
    state: () => ({ n: 0 }),
    process: (state) => state.n++,
    closed({ n }, { key }) {
      this.send(Totals, { key, value: n })
    },
  })
  let totals: number[] = []
  await runSystemTest({ run: [minutes], topics }, async ({ cluster, advance, records }) => {
    const click = () => cluster.producer().send(Clicks, { key: 'home', value: 0 })
    await Promise.all([click(), click()])
    await advance('1h')
    await click()
    await advance('1m')
    totals = (await records(Totals)).map(({ value }) => value)
  })
  t.same(totals, [2])
})

t.test('advance lets the windows of a chain close, also after a fault', async (t) => {
  const amounts = { key: codec.string, value: codec.json<number>(), partitions: 2 }
  const [Orders, Sales] = [topic('orders', amounts), topic('sales', amounts)]
  const match = processor('match', {
    input: [Orders, Clicks],
    window: { within: '30m' },
    join({ key, value }) {
      this.send(Sales, { key, value })
    },
  })
  const sums = processor('sums', {
    input: { topic: Sales, filledBy: 'match' },
    keyBy: () => 'all',
    window: { size: '1m' },
    state: () => ({ sum: 0 }),
    process: (state, { value }) => (state.sum += value),
    closed({ sum }, { key }) {
      this.send(Totals, { key, value: sum })
    },
  })
  const options = { run: [match, sums], topics: [...topics, Orders, Sales] }
  const body: SystemTest = async ({ cluster, advance, records }) => {
    const producer = cluster.producer()
    for (const value of [3, 4]) {
      for (const input of [Orders, Clicks]) await producer.send(input, { key: `o-${value}`, value })
      await advance('2h')
    }
    assert.deepEqual(
      (await records(Totals)).map(({ value }) => value),
      [3],
    )
  }
  await t.resolves(
    runSystemTest({ ...options, faults: ['crash-client'], seeds: searchSize(1, 3) }, body),
  )
})

t.test('a right processor passes under faults', async (t) => {
  await t.resolves(
    runSystemTest({ run: [counting()], topics, faults: true, seeds: searchSize(2, 30) }, clicking),
  )
})

t.test('an effect outside the commit fails with a seed that repeats it', async (t) => {
  let mails = 0
  const options = { run: [counting(() => mails++)], topics, faults: ['crash-client'] } as const
  const body: SystemTest = async (test) => {
    mails = 0
    await clicking(test)
    assert.ok(mails === 5, `${mails} mails`)
  }
  const error = await runSystemTest({ ...options, seeds: 30 }, body).catch((error) => error)
  t.match(error, { code: 'SEED_FAILED', cause: { code: 'ERR_ASSERTION' } })
  t.match(
    error.message,
    /mails\n {2}after write \d+: crash-client .*replay it with ACTORLOG_SEED=/s,
  )
  await t.rejects(runSystemTest({ ...options, seed: error.seed, seeds: 1 }, body), {
    message: error.message,
  })
})

t.test('files are waited for, and the rest of the real world is named', async (t) => {
  const run = (each: () => unknown) => runSystemTest({ run: [counting(each)], topics }, clicking)
  await t.resolves(run(() => readFile(new URL(import.meta.url))))
  const server = createServer((socket) => socket.end())
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  t.teardown(() => server.close())
  const { port } = Object(server.address())
  await t.rejects(
    run(() => new Promise((resolve) => connect(port, '127.0.0.1').on('close', resolve).resume())),
    { code: 'ACTOR_REAL_WORLD', message: /real connection.*TCP/ },
  )
  await t.rejects(
    run(() => promisify<string, string, number, object, Buffer>(scrypt)('a', 'b', 4, { N: 2 })),
    { message: /asynchronous crypto/ },
  )
})

t.test('nothing hangs, and nothing passes for lack of faults', async (t) => {
  await t.rejects(
    runSystemTest({}, () => new Promise(() => {})),
    { code: 'TIMED_OUT', message: /10 minutes of virtual time/ },
  )
  const broken = counting(() => assert.fail('a bad record'))
  await t.rejects(runSystemTest({ run: [broken], topics }, clicking), {
    code: 'TIMED_OUT',
    message: /record is retried; counts\/home fails: .* clicks-0 at offset 0: a bad record/,
  })
  const hung = entity('hung', { partitions: 1, on: { work: () => new Promise(() => {}) } })
  await t.rejects(
    runSystemTest({ run: [hung] }, async ({ system, advance }) => {
      await system.entity(hung, 'a').tell.work()
      await advance('1m')
    }),
    { code: 'TIMED_OUT', hint: /a handler that never returns/ },
  )
  await t.rejects(runSystemTest({ run: [broken] }, clicking), { message: /clicks/ })
  await t.rejects(
    runSystemTest({ faults: true }, () => {}),
    { code: 'INCONCLUSIVE' },
  )
  for (const wrong of [
    { fault: true },
    { faults: ['fire'] },
    { seeds: 3 },
    { brokers: 0 },
    { now: 'today' },
  ])
    await t.rejects(runSystemTest(Object(wrong), clicking), { code: 'ACTOR_INVALID_ARGUMENT' })
})

interface Rent {
  pay(to: string): void
  credit(): void
  start(): void
  stop(): void
  days(): number[]
}

const tenant: EntityDefinition<Rent> = entity('tenant', {
  partitions: 2,
  state: () => ({ days: [] as number[] }),
  on: {
    start() {
      this.timer('rent').every('7d', 'pay', 'owner')
    },
    stop() {
      this.timer('rent').cancel()
    },
    async pay(_, to: string) {
      await sleep(3_000)
      this.entity(tenant, to).tell.credit()
      this.send(Clicks, { key: to, value: 1 })
    },
    credit(s) {
      s.days.push(new Date().getUTCDate())
    },
    days: (s) => s.days,
  },
})

const paying: SystemTest = async ({ system, advance, restart, records }) => {
  await system.entity(tenant, 'ada').tell.start()
  await advance('14d')
  await restart()
  await advance('8d')
  await system.entity(tenant, 'ada').ask.stop()
  await advance('3650d')
  assert.deepEqual(await system.entity(tenant, 'owner').ask.days(), [8, 15, 22])
  assert.equal((await records(Totals)).at(-1)?.value, 3)
}

t.test("an entity's timers fire on their days, with and without faults", async (t) => {
  const options = { run: [tenant, counting()], topics }
  await t.resolves(runSystemTest(options, paying))
  await t.resolves(runSystemTest({ ...options, faults: true, seeds: searchSize(1, 20) }, paying))
})

t.test('a handler that outlasts the transactional id is not repeated for ever', async (t) => {
  let runs = 0
  const slow = entity('slow', { partitions: 1, on: { work: () => sleep(5_000, ++runs) } })
  const properties = {
    'transactional.id.expiration.ms': 2_000,
    'transaction.remove.expired.transaction.cleanup.interval.ms': 500,
  }
  const settings = { run: [slow], topics: [], processes: 1, brokers: 1, seed: 1, faults: [] }
  let answer: unknown
  const { failure } = await TestRun.run({ ...settings, properties }, async ({ system }) => {
    answer = await system.entity(slow, 'a').with({ timeout: '30s' }).ask.work()
  })
  t.same([failure, answer], [undefined, 2])
})

t.test('neither faults nor a restart move the clock of a test', async (t) => {
  const hold = entity('hold', {
    partitions: 2,
    state: () => ({ isExpired: false }),
    on: {
      place() {
        this.after('10s', 'expire')
      },
      expire: (s) => (s.isExpired = true),
      isExpired: (s) => s.isExpired,
    },
  })
  const body: SystemTest = async ({ system, advance, restart }) => {
    const began = Date.now()
    let hasRung = false
    setTimeout(() => (hasRung = true), 10_000)
    const seen = async () => [await system.entity(hold, 'a').ask.isExpired(), hasRung]
    await system.entity(hold, 'a').ask.place()
    await advance('5s')
    await restart()
    assert.deepEqual([await seen(), Math.floor((Date.now() - began) / 2500)], [[false, false], 2])
    await advance('6s')
    assert.deepEqual(await seen(), [true, true])
  }
  await t.resolves(runSystemTest({ run: [hold], faults: true, seeds: searchSize(2, 8) }, body))
})

t.test('advance passes through retries, and can stop between two', async (t) => {
  const order = entity('order', {
    partitions: 1,
    retry: { attempts: Number.POSITIVE_INFINITY, backoff: '1s' },
    on: {
      charge(_, downUntil: number) {
        if (Date.now() < downUntil) throw new Error('503')
        this.send(Totals, { key: this.id, value: this.attempt })
      },
    },
  })
  const seen: number[][] = []
  await runSystemTest({ run: [order], topics }, async ({ system, advance, records }) => {
    const began = Date.now()
    const look = async () => {
      const { length } = await records(Totals)
      seen.push([length, Math.floor((Date.now() - began) / 60_000)])
    }
    await system.entity(order, 'short').tell.charge(began + 2_000)
    await look()
    await system.entity(order, 'long').tell.charge(began + 20 * 60_000)
    await advance('10m')
    await look()
    await advance('20m')
    await look()
  })
  t.same(seen, [
    [1, 0],
    [1, 10],
    [2, 30],
  ])
})

t.test('neither faults nor a restart use up the attempts of a message', async (t) => {
  const order = entity('order', {
    partitions: 1,
    retry: { attempts: 4, backoff: '1s' },
    state: () => ({ isPaid: false }),
    on: {
      charge(s, downUntil: number) {
        if (Date.now() < downUntil) throw new Error('503')
        s.isPaid = true
      },
      isPaid: (s) => s.isPaid,
    },
  })
  const body: SystemTest = async ({ system, restart }) => {
    for (const id of ['a', 'b']) {
      await system.entity(order, id).tell.charge(Date.now() + 5_000)
      assert.equal(await system.entity(order, id).ask.isPaid(), true)
      await restart()
    }
  }
  await t.resolves(runSystemTest({ run: [order], faults: true, seeds: searchSize(1, 5) }, body))
})

t.test('a timer whose deadline has passed is due at once', async (t) => {
  const rung: string[] = []
  const on = { ring: (_: unknown, who: string) => void rung.push(who) }
  const plain = actor('plain', {
    on: {
      ...on,
      set() {
        this.after(-5, 'ring', 'actor')
      },
    },
  })
  const kind = entity('kind', {
    partitions: 1,
    on: {
      ...on,
      set() {
        this.after(-5, 'ring', 'entity')
      },
      repeat() {
        this.every(-5, 'ring', 'never')
      },
    },
  })
  const job = processor('job', {
    input: Clicks,
    on,
    process() {
      this.after(-5, 'ring', 'processor')
    },
  })
  await runSystemTest({ run: [kind, job], topics }, async ({ system, cluster, advance }) => {
    await (await system.spawn(plain, 'a')).ask.set()
    await system.entity(kind, 'a').ask.set()
    await assert.rejects(system.entity(kind, 'a').ask.repeat(), /'interval' takes/)
    await cluster.producer().send(Clicks, { key: 'home', value: 0 })
    await advance('1s')
  })
  t.same(rung.sort(), ['actor', 'entity', 'processor'])
})

t.test('an argument that cannot be copied is known not to be written', async (t) => {
  const box = entity('box', { partitions: 1, on: { put: (_, value: unknown) => value } })
  await t.rejects(
    runSystemTest({ run: [box] }, ({ system }) => system.entity(box, 'a').ask.put(() => {})),
    { code: 'ACTOR_NOT_ENCODABLE', outcome: 'not-written' },
  )
})

t.test("records may carry today's date", async (t) => {
  const timestamp = Date.UTC(2026, 11, 1)
  const seen: number[] = []
  for (const clock of [{}, { now: new Date(timestamp) }]) {
    await runSystemTest({ topics, ...clock }, async ({ cluster, records }) => {
      await cluster.producer().send(Clicks, { key: 'home', value: 0, timestamp })
      const [record] = await records(Clicks)
      seen.push(Number(record?.timestamp), Math.floor(Date.now() / 60_000))
    })
  }
  t.same(seen, [timestamp, Date.UTC(2020, 0) / 60_000, timestamp, timestamp / 60_000])
})

t.test('the clock is the real one again', async (t) => {
  t.equal(Date.now, realNow)
})

t.test('a test can raise the timeouts of its systems, and then waits for as long', async (t) => {
  const video = entity('video', {
    partitions: 1,
    on: { encode: (_, ms: number) => sleep(ms, 'encoded') },
  })
  const outcome = async (options: object, ms: number): Promise<string> => {
    let seen = ''
    await runSystemTest({ run: [video], ...options }, async ({ system }) => {
      const ref = system.entity(video, 'v')
      seen = await ref.ask.encode(ms).catch((error: Error) => error.message)
    })
    return seen
  }
  t.match(await outcome({ handlerTimeout: '2s' }, 3_000), /within 2000 ms.*raise 'handlerTimeout'/)
  t.match(await outcome({ askTimeout: '2s' }, 3_000), /no answer within 2000 ms/)
  const ms = searchSize(40_000, 630_000)
  t.equal(await outcome({ handlerTimeout: '11m', askTimeout: '11m' }, ms), 'encoded')
  await t.rejects(outcome({ handlerTimeout: 'long' }, 0), /'handlerTimeout'/)
})

t.test(
  'a test can give its systems a stateDir',
  { skip: process.platform === 'win32' },
  async (t) => {
    const stateDir = t.testdir()
    let totals: unknown
    await runSystemTest({ run: [counting()], topics, stateDir }, async (test) => {
      await clicking(test)
      await test.restart()
      await test.cluster.producer().send(Clicks, { key: 'home', value: 0 })
      totals = (await test.records(Totals)).at(-1)?.value
    })
    t.equal(totals, 6)
    const files = readdirSync(stateDir, { recursive: true, encoding: 'utf8' })
    t.equal(files.filter((path) => path.endsWith('data.mdb')).length, 4, 'two partitions, twice')
  },
)
