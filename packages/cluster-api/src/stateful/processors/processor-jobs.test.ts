// Processors with `keyBy`, tables, several inputs, and `get`. Windows are compared with Kafka Streams in
// test/compatibility/processors.
import { rejects, throws } from 'node:assert/strict'
import { eventually } from '@actorlog/assert/eventually'
import { LONG } from '@actorlog/assert/long-tests'
import { WITH_LMDB } from '@actorlog/assert/wine-limits'
import { type ClientEvent, topic } from '@actorlog/client'
import {
  type ProcessorContext,
  type ProcessorDefinition,
  processor,
} from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { codec } from '../../schemas/codec.ts'

t.setTimeout(120_000)

const MINUTE = 60_000
const BASE = Math.floor(Date.now() / MINUTE) * MINUTE - 120 * MINUTE

const events: ClientEvent[] = []
const cluster = await Cluster.start({ onEvent: (event) => events.push(event) })
const producer = cluster.producer()
t.teardown(() => cluster.close())

const start = () => System.start({ workers: 0, cluster })

async function created(name: string, partitions = 1) {
  const made = topic(name, { key: codec.string, value: codec.json<number>(), partitions })
  await cluster.admin.createTopics([made])
  return made
}

async function failureOf(definition: ProcessorDefinition): Promise<string> {
  await using system = await start()
  const failed = new Promise((resolve) => system.watch((it) => 'error' in it && resolve(it.error)))
  return String(await system.run(definition).then(() => failed, String))
}

/** Sums the values, which are times, under one new key. */
function summing(name: string, input: string | string[], more: object = {}) {
  return processor(name, {
    input,
    keyBy: () => 'all',
    state: () => ({ n: 0 }),
    process: (state) => state.n++,
    ...more,
  })
}

async function count(definition: ReturnType<typeof summing>, n: number): Promise<void> {
  await using system = await start()
  const job = await system.run(definition)
  await eventually(async () => (await job.get('all'))?.n === n)
}

for (const order of ['a backlog', 'a backlog that comes after a quiet time'])
  t.test(`one processor enriches, re-keys and totals ${order}`, async (t) => {
    const name = `revenue-${order.length}`
    const orders = await created(`${name}-orders`, 5)
    const regions = await created(`${name}-regions`, 2)
    const customers = Array.from({ length: 12 }, (_, at) => `c${at}`)
    await producer.sendAll(
      regions,
      customers.map((key, at) => ({ key, value: at % 3, timestamp: BASE })),
    )
    const totals = new Map<string, number>()
    const revenue = processor(name, {
      input: orders,
      tables: { regions },
      keyBy({ key }) {
        return this.tables.regions.get(key) ?? -1
      },
      window: { size: '1m' },
      timestamp: ({ value }) => value,
      // Long enough for one request of the producer to reach all its partitions.
      idleTimeout: '300ms',
      state: () => ({ n: 0 }),
      process: (state) => state.n++,
      closed: ({ n }, { key, start }) => totals.set(`${key}@${(start - BASE) / MINUTE}`, n),
    })
    // The last partition stays empty, and one record is from another century.
    const records = Array.from({ length: 3600 }, (_, at) => ({
      key: `c${at % 12}`,
      value: BASE + at * 1000,
      partition: at % 4,
    }))
    records.splice(100, 0, { key: 'nobody', value: 9e12, partition: 1 })
    records.push({ key: 'nobody', value: BASE + 60 * MINUTE, partition: 0 })
    await using system = await start()
    if (order === 'a backlog') await producer.sendBatch(orders, records)
    const job = await system.run(revenue)
    if (order !== 'a backlog') {
      await producer.send(orders, { key: 'nobody', value: BASE - 2 * MINUTE, partition: 0 })
      await producer.send(orders, { key: 'nobody', value: BASE, partition: 0 })
      await eventually(() => totals.delete('-1@-2'))
      await producer.sendBatch(orders, records)
    }
    await eventually(() => totals.has('2@59') && totals.has('1@59') && totals.has('0@59'))
    totals.delete('-1@0')
    t.same([totals.size, new Set(totals.values())], [180, new Set([20])])
    t.same(
      events.filter(({ type }) => type === 'recordsLate'),
      [],
    )
    await eventually(async () => (await job.get(-1)).length === 2)
    t.same(
      (await job.get(-1)).map(({ start }) => start),
      [BASE + 60 * MINUTE, 9e12],
    )
  })

t.test('a record keeps its place, headers and time, and a late one is reported', async (t) => {
  const input = await created('carried')
  const seen: unknown[] = []
  await producer.sendBatch(input, [
    { key: 'a', value: 1, timestamp: BASE + MINUTE, headers: { trace: 'x' } },
    { key: 'b', value: 2, timestamp: BASE },
    { key: 'c', value: 0, timestamp: BASE + MINUTE },
  ])
  await using system = await start()
  const definition = processor('carried', {
    input,
    keyBy: async ({ value }) => (value === 0 ? Number.NaN : `é${value}`),
    window: { size: '1m' },
    process: (_, { topic, offset, key, inputKey, timestamp, headers }) =>
      seen.push([topic, offset, key, inputKey, +timestamp - BASE, headers.get('trace')]),
    invalid: ({ key }, error) => seen.push(`${key}: ${error}`),
  })
  await system.run(definition)
  await eventually(() => events.some((it) => it.type === 'recordsLate' && it.topic === 'carried'))
  t.match(events.at(-1), { topic: 'carried', offset: 1n, count: 1 })
  t.match(seen, [/^c: .*'keyBy' is NaN/, ['carried', 0n, 'é1', 'a', MINUTE, 'x']])
})

t.test('an output has the trace context of its record, also after keyBy', async (t) => {
  await Promise.all([created('traced'), created('traced-out')])
  const traceparent = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`
  await producer.send('traced', {
    value: '0',
    headers: [
      ['traceparent', traceparent],
      ['tracestate', 'a="1"'],
      ['tracestate', 'b=2'],
    ],
  })
  await using system = await start()
  function process(this: ProcessorContext): void {
    this.send('traced-out', { value: '0' })
  }
  await system.run(summing('traced', 'traced', { process }))
  await using consumer = cluster.consumer({ topics: 'traced-out', from: 'earliest' })
  const { value } = await consumer[Symbol.asyncIterator]().next()
  t.equal(value.headers.get('traceparent'), traceparent)
  t.equal(value.headers.get('tracestate'), 'a="1",b=2')
})

t.test('with a state directory, sessions go on after a restart', WITH_LMDB, async (t) => {
  const input = await created('visits', 2)
  const stateDir = t.testdir()
  const closed: unknown[] = []
  const definition = processor('visits', {
    input,
    keyBy: () => 'all',
    window: { gap: 10, grace: 50 },
    timestamp: ({ value }) => value,
    state: () => ({ times: [] as number[] }),
    process: ({ times }, { value }) => times.push(value),
    merge: (earlier, later) => earlier.times.push(...later.times),
    closed: ({ times }, { start, end }) => closed.push([start, end, times]),
  })
  const run = async (
    records: [partition: number, value: number][],
    isDone: (open: number) => boolean,
  ) => {
    await producer.sendBatch(
      input,
      records.map(([partition, value]) => ({ key: 'k', partition, value })),
    )
    await using system = await System.start({ workers: 0, cluster, stateDir })
    const job = await system.run(definition)
    await eventually(async () => isDone((await job.get('all')).length))
  }
  await run(
    [
      [0, 1],
      [1, 20],
    ],
    (open) => open === 2,
  )
  await run(
    [
      [0, 11],
      [0, 99],
      [1, 99],
    ],
    () => closed.length > 0,
  )
  t.same(closed, [[1, 20, [1, 20, 11]]])
})

t.test('a table gives the committed value at the time of the record', async (t) => {
  const input = await created('priced')
  const prices = await created('prices', 3)
  const at = (key: string, value: string | null, ms: number) => ({
    key,
    value,
    timestamp: BASE + ms,
  })
  await producer.sendBatch('prices', [at('p', '1', 10), at('p', '2', 20), at('p', null, 30)])
  await using writer = cluster.producer({ transactionalId: 'prices' })
  const aborted = await writer.transaction()
  await aborted.send('prices', at('p', '99', 11))
  await aborted.abort()
  const seen: unknown[] = []
  const definition = processor('priced', {
    input,
    tables: { prices, always: { topic: prices, timestamp: () => 0 } },
    process() {
      seen.push(this.tables.prices.get('p'), this.tables.always.get('q'))
    },
  })
  const next = async (...times: number[]) => {
    await producer.sendBatch(
      'priced',
      times.map((ms) => at('other', '0', ms)),
    )
    await eventually(() => seen.length === 2 * times.length)
    return seen.splice(0)
  }
  await using system = await start()
  const job = await system.run(definition)
  const none = undefined
  t.same(await next(10, 15, 25), [1, none, 1, none, 2, none])
  await producer.send('prices', at('q', '7', 1000))
  t.same(await next(12), [2, 7], 'read before the record; time does not go back')
  await job.close()
  await system.run(definition)
  t.same(await next(13, 30), [2, 7, none, 7], 'also after a restart')
})

t.test('a prefix in a header is read in a table, and is not sent on', async (t) => {
  const prefixed = (prefixHeader: string) => ({
    name: 'prefixed',
    prefixHeader,
    encode: (text: string) => Buffer.from(`1${text}`),
    decode: (bytes: Uint8Array | null) => codec.string.decode(bytes).slice(1),
  })
  const [input, names, output] = ['headed', 'headed-names', 'headed-out']
  const typed = (name: string) => topic(name, { key: prefixed('k'), value: prefixed('v') })
  for (const name of [input, names, output]) await created(name)
  const headers = { k: '2', v: '2', other: 'kept' }
  await producer.send(names, { key: 'a', value: 'Ada', headers })
  await producer.send(input, { key: 'x', value: 'a', headers })
  const definition = processor('headed', {
    input: typed(input),
    tables: { names: { topic: typed(names), timestamp: () => 0 } },
    process(_, { key, value, headers }) {
      this.send(typed(output), { key, value: this.tables.names.get(value) ?? 'none', headers })
    },
  })
  await using system = await start()
  await system.run(definition)
  for await (const it of cluster.consumer({ topics: typed(output), from: 'earliest' })) {
    t.same([it.key, it.value, it.headers.get('other')], ['x', 'Ada', 'kept'])
    break
  }
})

t.test('a lookup and get do not trust a deposed leader that still answers', async (t) => {
  await using three = await Cluster.start({
    brokers: 3,
    config: { 'broker.session.timeout.ms': 2000, 'broker.heartbeat.interval.ms': 200 },
  })
  await three.admin.createTopics([
    { name: 'rates', assignment: [[1, 2, 3]] },
    { name: 'rated-changelog', assignment: [[1, 2, 3]], config: { 'cleanup.policy': 'compact' } },
    { name: 'sales', assignment: [[2, 3]] },
  ])
  const seen: string[] = []
  const definition = processor('rated', {
    input: 'sales',
    tables: { rates: { topic: 'rates', timestamp: () => 0 } },
    idleTimeout: '1h',
    state: () => ({ rate: '' }),
    process(state) {
      state.rate = String(this.tables.rates.get('k'))
      seen.push(state.rate)
    },
  })
  await using system = await System.start({ workers: 0, cluster: three })
  await using other = await System.start({ workers: 0, cluster: three })
  system.watch(() => {})
  const job = await system.run(definition)
  const sell = async (rate: string) => {
    await using writer = three.producer()
    await writer.send('rates', { key: 'k', value: rate })
    await writer.send('sales', { key: 'k', value: '' })
    await eventually(() => seen.length >= Number(rate))
  }
  const committed = () => eventually(async () => (await job.get('k'))?.rate === seen.at(-1))
  await sell('1')
  await committed()
  await other.processor(definition).get('k')
  const cut = await three.chaos.partition([1], [2, 3])
  for (const name of ['rates', 'rated-changelog']) await three.until.leader(name, 0, { not: 1 })
  await sell('2')
  t.equal(seen[1], '2')
  await committed()
  t.same(await other.processor(definition).get('k'), { rate: '2' })
  await cut.heal()
})

t.test("a single jump closes no windows, with or without 'maxClockSkew'", async (t) => {
  const input = await created('ended')
  const HOUR = 60 * MINUTE
  const times = [0, 1, 2 * HOUR, 2, 9e12]
  await producer.sendBatch(
    input,
    times.map((value) => ({ key: 'k', value })),
  )
  const run = async (name: string, more: object) => {
    const seen: string[] = []
    await using system = await start()
    const definition = processor(name, {
      input,
      window: { size: '1h' },
      timestamp: ({ value }) => value,
      state: () => ({ n: 0 }),
      process: (state) => state.n++,
      closed: ({ n }, { start }) => seen.push(`${start / HOUR}=${n}`),
      late: ({ value }) => seen.push(`late ${value}`),
      ...more,
    })
    await system.run(definition)
    await cluster.until.lag(name, 0)
    return seen
  }
  t.same(await run('plain', {}), [])
  t.same(await run('guarded', { maxClockSkew: '1h' }), [])
})

t.test('an input that is dropped passes its lack of an offset to no other', async (t) => {
  await Promise.all([created('unwritten'), created('written')])
  await producer.send('written', { key: 'all', value: '0' })
  const plain = { keyBy: undefined }
  await count(summing('dropping', ['unwritten', 'written'], plain), 1)
  t.match(await failureOf(summing('dropping', 'written', plain)), /'unwritten' is no longer read/)
})

t.test('several inputs are read in the order of their times', async (t) => {
  const inputs = [await created('odd'), await created('even')]
  for (const [index, input] of inputs.entries())
    for (let at = 1 - index; at < 20; at += 2)
      await producer.send(input, { key: 'k', value: at, timestamp: BASE + at })
  const merging = (input: typeof inputs) =>
    processor('merged', {
      input,
      state: () => ({ values: [] as number[] }),
      process: ({ values }, { value }) => values.push(value),
    })
  await using system = await start()
  const job = await system.run(merging(inputs))
  await cluster.until.lag('merged', 0)
  await eventually(async () => (await job.get('k'))?.values.length === 20)
  t.same(await job.get('k'), { values: [...Array(20).keys()] })
  await job.close()

  const third = await created('third')
  await producer.send(third, { key: 'k', value: 20 })
  const added = await system.run(merging([third, ...inputs.toReversed()]))
  await eventually(async () => (await added.get('k'))?.values.length === 21)
  await added.close()
  t.match(await failureOf(merging([third])), /'(odd|even)' is no longer read/)
  t.match(await failureOf(merging([third, await created('wide', 2)])), /'wide' has 2.*'keyBy/)
})

t.test('with keyBy, inputs may differ in their partitions, and gain some', async () => {
  const [narrow, broad] = [await created('narrow'), await created('broad', 3)]
  const definition = summing('mixed', ['narrow', 'broad'])
  await producer.send(narrow, { key: 'k', value: 0 })
  await producer.sendBatch(
    broad,
    [0, 1, 2].map((partition) => ({ key: 'k', value: 0, partition })),
  )
  await count(definition, 4)
  await cluster.admin.createPartitions('narrow', 5)
  await producer.sendBatch(
    narrow,
    [1, 4].map((partition) => ({ key: 'k', value: 0, partition })),
  )
  await count(definition, 6)
})

t.test('while it runs, it finds partitions of any input, and trims its topic', LONG, async (t) => {
  await Promise.all([created('grows'), created('stays', 2)])
  await using system = await start()
  const job = await system.run(summing('growing', ['grows', 'stays']))
  await cluster.admin.createPartitions('grows', 3)
  await producer.sendBatch(
    'grows',
    [0, 1, 2].map((partition) => ({ value: '0', partition })),
  )
  await eventually(async () => (await job.get('all'))?.n === 3)
  t.same(job.partitions, [0, 1, 2])
  const places = [0, 1].map((partition) => ({ topic: 'growing-repartition', partition }))
  await eventually(async () =>
    (await cluster.admin.listOffsets(places, 'earliest')).some(({ offset }) => offset !== 0n),
  )
})

t.test('a change that would give wrong results is refused', async (t) => {
  await created('changed')
  await producer.send('changed', { key: 'all', value: '0' })
  const plain = { keyBy: undefined }
  await count(summing('unkeyed', 'changed', plain), 1)
  t.match(await failureOf(summing('unkeyed', 'changed')), /'keyBy' is new/)
  const hopping = { ...plain, window: { size: 10, advance: 5 } }
  t.match(await failureOf(summing('unkeyed', 'changed', hopping)), /no windows, but now .* by 5 ms/)

  const keyed = summing('keyed', 'changed')
  await count(keyed, 1)
  t.match(await failureOf(summing('keyed', 'changed', plain)), /'keyed-repartition' is no longer/)
  await cluster.admin.createPartitions('keyed-repartition', 2)
  t.match(await failureOf(keyed), /over 1 partitions, but now/)

  await count(summing('lost', 'changed'), 1)
  await cluster.admin.deleteTopics(['lost-repartition'])
  t.match(await failureOf(summing('lost', 'changed')), /'lost-repartition' does not exist/)
  await created('lost-repartition')
  t.match(await failureOf(summing('lost', 'changed')), /created again, so records/)
  await count(summing('wiped', 'changed'), 1)
  await cluster.admin.deleteTopics(['wiped-changelog'])
  t.match(await failureOf(summing('wiped', 'changed')), /would count .* twice/)
  await count(summing('forgotten', 'changed', plain), 1)
  await cluster.admin.deleteTopics(['forgotten-changelog'])
  t.match(await failureOf(summing('forgotten', 'changed', plain)), /would lack its states/)
  await cluster.admin.deleteGroups(['forgotten'])
  await count(summing('forgotten', 'changed', plain), 1)
})

t.test(
  'a longer grace opens no window again, and a hopping one reports what it misses',
  async (t) => {
    const input = await created('graced')
    const seen: string[] = []
    const run = async (grace: number, ...times: number[]) => {
      await producer.sendBatch(
        input,
        times.map((value) => ({ key: 'k', value })),
      )
      await using system = await start()
      const definition = processor('graced', {
        input,
        window: { size: 10, advance: 5, grace },
        timestamp: ({ value }) => value,
        state: () => ({ n: 0 }),
        process: async (state) => state.n++,
        closed: ({ n }, { start }) => seen.push(`${start}=${n}`),
        late: ({ value }, missed) =>
          seen.push(`${value} misses ${missed.map(({ start }) => start)}`),
      })
      await system.run(definition)
      await cluster.until.lag('graced', 0)
      return seen.splice(0)
    }
    t.same(await run(0, 7, 12), ['0=1'])
    t.same(await run(100, 8, 115), ['8 misses 0', '5=3'])
  },
)

for (const keyBy of [undefined, () => 'k'])
  t.test(
    `each hopping window has its own record ${keyBy ? 'with' : 'without'} keyBy`,
    async (t) => {
      const input = topic(`reduced-${Boolean(keyBy)}`, {
        key: codec.string,
        value: codec.json<{ n: number }>(),
        partitions: 1,
      })
      await cluster.admin.createTopics([input])
      const record = { key: 'k', value: { n: 1 }, timestamp: BASE }
      await producer.sendBatch(input, [record, record])
      await using system = await start()
      const definition = processor(input.name, {
        input,
        ...(keyBy && { keyBy }),
        window: { size: 30, advance: 10 },
        state: () => ({ count: 0, sum: { n: 0 } }),
        process(state, { value }) {
          if (state.count++ === 0) state.sum = value
          else state.sum.n += value.n
        },
      })
      const job = await system.run(definition)
      await eventually(async () => (await job.get('k'))[0]?.state.count === 2)
      t.same(
        (await job.get('k')).map(({ state }) => state.sum.n),
        [2, 2, 2],
      )
    },
  )

t.test('get reads committed state in a system that does not run the processor', async (t) => {
  const input = await created('read', 3)
  const definition = processor('read', {
    input,
    state: () => ({ sum: 0 }),
    process(state, { value }) {
      state.sum += value
      if (value === 0) this.delete()
    },
  })
  await using other = await start()
  const reader = other.processor(definition)
  t.equal(await reader.get('a'), undefined, 'it has never run')
  await using system = await start()
  await system.run(definition)
  const send = async (key: string, value: number, partition: number) => {
    await producer.send(input, { key, value, partition })
    await cluster.until.lag('read', 0)
  }
  // Wherever the producer has put a key.
  for (const [partition, key] of ['a', 'b', 'c'].entries())
    await send(key, partition + 1, partition)
  const all = () =>
    Promise.all(['a', 'b', 'c', 'd'].map(async (key) => (await reader.get(key))?.sum))
  t.same(await all(), [1, 2, 3, undefined])
  await send('a', 0, 0)
  await send('b', 5, 1)
  await system.close()
  t.same(await all(), [undefined, 7, 3, undefined])
  t.equal(await reader.get('b', { partition: 2 }), undefined)
  // @ts-expect-error the keys are text
  await rejects(reader.get(7), /no key of the processor 'read'/)
})

t.test('wrong options are named', async () => {
  const wrong = (more: object, message: RegExp) => throws(() => summing('a', 't', more), message)
  wrong({ input: [] }, /names no topic/)
  wrong({ input: ['t', 't'] }, /twice/)
  wrong({ window: { size: 10, advance: 11 } }, /'advance' is at most/)
  wrong({ window: { size: 10, gap: 5 } }, /for sessions/)
  wrong({ window: { gap: 5 } }, /needs 'state' and 'merge'/)
  wrong({ tables: ['t'] }, /an object of topics/)
  wrong({ tables: { t: { topic: 't', time: 0 } } }, /no option 'time'/)
})
