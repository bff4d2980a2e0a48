// Spans and metrics, of the client and of entities, processors and workflows. The SDK starts after the cluster.
import { readFileSync } from 'node:fs'
import { Client, topic } from '@actorlog/client'
import { RefusalError } from '@actorlog/runtime/actors'
import { entity, processor, workflow } from '@actorlog/stateful-system'
import { context, propagation, trace } from '@opentelemetry/api'
import t from 'tap'
import { codec } from '../../schemas/codec.ts'
import { lateSdk } from '../fixtures/late-sdk.ts'
import { Processing, until } from '../fixtures/processing.ts'
import { RecordingSdk } from '../fixtures/recording-sdk.ts'

const processing = await Processing.start()
const { cluster, producer } = processing
const sdk = new RecordingSdk()
t.teardown(() => sdk.unregister())
const spanCount = (count: number) => until(() => sdk.spans.length >= count)
const sum = (name: string, group: string) =>
  sdk.points(name, group).reduce((all, { value }) => all + value, 0)
/** A collection gives a broker 2 s, which a slow machine may miss. */
async function gaugesWithLag(group: string) {
  let gauges: Record<string, number> = {}
  await until(async () => {
    gauges = await sdk.gauges(group)
    return Number(gauges['actorlog.consumer.lag/0']) >= 0
  })
  return gauges
}
t.teardown(() => cluster.close())
t.beforeEach(() => void sdk.takeSpans())

t.test(
  'the body of a loop runs in the span of its record, and what follows does not',
  async (t) => {
    const orders = await processing.topic('orders')
    await producer.send(orders, { key: 'a', value: 1, headers: { own: 'kept' } })
    await using consumer = cluster.consumer({ topics: orders, from: 'earliest' })
    for await (const { headers } of consumer) {
      t.equal(headers.get('own'), 'kept')
      await Promise.resolve()
      await producer.sendBatch('inside', [{ value: '1' }, { value: '2' }])
      break
    }
    await producer.sendAll('after', [{ value: '1' }])
    await t.rejects(producer.send('after', [] as never), { code: 'INVALID_ARGUMENT' })
    t.match(sdk.spans[0]?.attributes, {
      'messaging.system': 'kafka',
      'messaging.destination.name': 'orders',
      'messaging.destination.partition.id': '0',
      'messaging.kafka.offset': 0,
      'messaging.kafka.message.key': 'a',
    })
    const sender = sdk.spans[1]?.id
    t.same(sdk.takeSpans(), [
      'process orders > send inside',
      'send after',
      'send after (INVALID_ARGUMENT)',
      'send orders',
      'send orders > process orders',
    ])
    await using batches = cluster.consumer({ topics: 'inside', from: 'earliest' })
    for await (const _ of batches.batches()) break
    t.same(
      sdk.spans.map(({ name, links }) => [name, links]),
      [['process inside', [sender]]],
    )
  },
)

t.test('a run counts retries, dead letters and commits, without keys', async (t) => {
  const jobs = await processing.topic('jobs')
  await producer.send(jobs, { key: 'secret', value: 1 })
  await using consumer = cluster.consumer({ topics: jobs, group: 'workers' })
  const stop = new AbortController()
  const options = { retry: { attempts: 2, backoff: 1 }, deadLetter: 'dead', signal: stop.signal }
  const running = consumer.run(() => Promise.reject(new RangeError('no')), options)
  await until(() => sum('actorlog.dead_letters', 'workers') === 1)
  stop.abort()
  await running
  t.same(sdk.takeSpans(), [
    'send jobs',
    'send jobs > process jobs (RangeError)',
    'send jobs > process jobs (RangeError)',
    'send jobs > send dead',
  ])
  t.equal(sum('actorlog.retries', 'workers'), 1)
  t.equal(sum('messaging.client.consumed.messages', 'workers'), 1)
  t.same(sdk.points('messaging.process.duration', 'workers')[1]?.attributes, {
    'messaging.system': 'kafka',
    'messaging.operation.name': 'process',
    'messaging.operation.type': 'process',
    'messaging.destination.name': 'jobs',
    'messaging.destination.partition.id': '0',
    'messaging.consumer.group.name': 'workers',
    'error.type': 'RangeError',
  })
  t.match(sdk.points('messaging.client.operation.duration', 'workers'), [
    { attributes: { 'messaging.operation.name': 'commit' } },
  ])
})

t.test('of a batch, only the refused records count as failed', async (t) => {
  await processing.topic('mixed')
  const records = [{ value: '1' }, { value: '2' }, { value: 'x'.repeat(2 ** 21) }]
  await t.rejects(producer.sendBatch('mixed', records))
  const sent = sdk
    .points('messaging.client.sent.messages', undefined)
    .filter(({ attributes }) => attributes['messaging.destination.name'] === 'mixed')
  t.same(
    sent.map(({ value, attributes }) => [value, attributes['error.type']]),
    [
      [2, undefined],
      [1, 'MESSAGE_TOO_LARGE'],
    ],
  )
})

t.test('a record that cannot be decoded has a failed span', async (t) => {
  const broken = await processing.topic('broken')
  await producer.send('broken', { key: 'a', value: '{x' })
  await using consumer = cluster.consumer({ topics: broken, from: 'earliest' })
  await t.rejects(consumer.run(() => {}))
  t.same(sdk.takeSpans(), ['send broken', 'send broken > process broken (INVALID_RECORD)'])
})

t.test('an ask, a tell and a timer make one trace, and the engine adds nothing', async (t) => {
  const cart = entity('cart', {
    partitions: 1,
    on: {
      async pay() {
        await this.entity(cart, 'b').ask.check()
        this.entity(cart, 'b').tell.wait()
      },
      check() {},
      wait() {
        this.after(1, 'end')
      },
      end() {
        this.send('ended', { value: 'v' })
      },
    },
  })
  await using system = await processing.system()
  await system.run(cart)
  await system.entity(cart, 'a').ask.pay()
  await spanCount(8)
  await system.close()
  t.same(sdk.takeSpans(), [
    'ask cart.check > process cart.check',
    'ask cart.pay',
    'ask cart.pay > process cart.pay',
    'process cart.pay > ask cart.check',
    'process cart.pay > tell cart.wait',
    'process cart.wait > timer cart.end',
    'tell cart.wait > process cart.wait',
    'timer cart.end > send ended',
  ])
})

t.test('each attempt at a step makes a span, and a replay makes none', async (t) => {
  let calls = 0
  const order = workflow('order', {
    partitions: 1,
    retry: { backoff: 1 },
    async run() {
      calls++
      await this.step('charge', ({ attempt }) => (attempt === 1 ? Promise.reject('no') : 1))
      await this.receive('packed')
      await this.step('ship', () => 2)
    },
  })
  const first = await processing.system()
  await first.run(order)
  await first.workflow(order, 'o-1').start()
  await spanCount(5)
  await first.close()
  t.same(
    sdk.takeSpans(),
    [
      'tell workflow.order.start > step workflow.order.charge (_OTHER)',
      'tell workflow.order.start',
      'tell workflow.order.start > process workflow.order.start',
      'tell workflow.order.start > step workflow.order.charge',
      'tell workflow.order.start > timer workflow.order.due',
    ].sort(),
  )
  await using second = await processing.system()
  await second.run(order)
  await second.workflow(order, 'o-1').signal('packed')
  await second.workflow(order, 'o-1').result()
  t.equal(calls, 2, 'the function was replayed')
  t.same(sdk.takeSpans(), [
    'tell workflow.order.signal',
    'tell workflow.order.signal > process workflow.order.signal',
    'tell workflow.order.signal > step workflow.order.ship',
  ])
  t.equal(sum('actorlog.retries', 'entity.workflow.order'), 1)
})

t.test('the steps after a take-over make one trace', async (t) => {
  let attempts = 0
  const moved = workflow('moved', {
    partitions: 1,
    async run() {
      await this.step('first', () => (++attempts === 1 ? new Promise(() => {}) : 1))
      await this.step('second', () => 2)
    },
  })
  const first = await processing.system()
  await first.run(moved)
  await first.workflow(moved, 'm').start()
  await until(() => attempts === 1)
  await first.close({ timeout: 500 })
  await using second = await processing.system()
  await second.run(moved)
  await second.workflow(moved, 'm').result()
  t.ok(sdk.takeSpans().includes('step workflow.moved.first > step workflow.moved.second'))
})

t.test('a processor reports its records, its failing keys and its commits', async (t) => {
  const clicks = await processing.topic('clicks')
  const copy = processor('copy', {
    input: clicks,
    retry: { backoff: '1h' },
    process(_, { key }) {
      if (key === 'bad') throw new TypeError('no')
      this.send('copies', { value: key })
    },
  })
  await producer.sendBatch(
    clicks,
    ['bad', 'good'].map((key) => ({ key, value: 1 })),
  )
  await using system = await processing.system()
  await system.run(copy)
  await until(() => sdk.points('messaging.client.operation.duration', 'copy').length > 0)
  await spanCount(4)
  t.same(sdk.takeSpans(), [
    'process clicks > send copies',
    'send clicks',
    'send clicks > process clicks',
    'send clicks > process clicks (TypeError)',
  ])
  t.same(await gaugesWithLag('copy'), {
    'actorlog.consumer.lag/0': 0,
    'actorlog.keys.held/0': 0,
    'actorlog.keys.retrying/0': 1,
  })
})

t.test('a processor counts its late records', async (t) => {
  const sales = await processing.topic('sales')
  const totals = processor('totals', { input: sales, window: { size: '1m' }, process() {} })
  const sale = (ageMs: number) => ({
    key: 'tea',
    value: 1,
    timestamp: new Date(Date.now() - ageMs),
  })
  await producer.sendBatch(sales, [0, 600_000, 600_000, 600_000].map(sale))
  await using system = await processing.system()
  await system.run(totals)
  await until(() => sum('actorlog.records.late', 'totals') >= 3)
  t.equal(sum('actorlog.records.late', 'totals'), 3)
})

t.test('entities report held ids and dead letters', async (t) => {
  const fail = () => Promise.reject(new Error('no'))
  const old = entity('desk', { partitions: 1, retry: { attempts: 1 }, on: { fail } })
  const next = entity('desk', { partitions: 1, on: { fail, added() {} } })
  await using system = await processing.system()
  await system.run(old)
  await system.entity(next, 'a').tell.added()
  await system.entity(next, 'b').tell.fail()
  await until(() => sum('actorlog.dead_letters', 'entity.desk') === 1)
  t.match(await sdk.gauges('entity.desk'), { 'actorlog.keys.held/0': 1 })
})

t.test('workflows count failed and held runs, and signals that nothing receives', async (t) => {
  const job = workflow('job', {
    partitions: 1,
    run() {
      return this.id === 'held' ? new Promise(() => {}) : Promise.reject(new RefusalError('no'))
    },
  })
  await using system = await processing.system()
  await system.run(job)
  for (const id of ['held', 'failed']) await system.workflow(job, id).start()
  for (const name of ['late', 'later']) await system.workflow(job, 'failed').signal(name)
  const counted = (name: string) => sum(`actorlog.workflow.${name}`, 'entity.workflow.job')
  await until(() => counted('signals.unreceived') === 2)
  t.same([counted('runs.failed'), counted('runs.held')], [1, 1])
})

t.test(
  'a simulation makes no span, as its ids would be random, but passes contexts on',
  async (t) => {
    const { bootstrap, options } = cluster.connection
    await using real = await Client.connect(bootstrap, options)
    await using client = await Client.connect(bootstrap, { doors: real.doors })
    await client.producer().send('orders', { value: '1' })
    const active = () => trace.getSpanContext(context.active())?.spanId
    const echo = entity('echo', { partitions: 1, on: { active } })
    await using system = await processing.system({ cluster: client })
    await system.run(echo)
    const caller = propagation.extract(context.active(), { traceparent: 'caller' })
    t.equal(await context.with(caller, () => system.entity(echo, 'a').ask.active()), 'caller')
    t.same(sdk.takeSpans(), [])
  },
)

t.test(
  'a worker without an SDK is warned of, and one with an SDK exports at its end',
  async (t) => {
    const warnings = t.capture(process, 'emitWarning')
    await using system = await processing.system({ workers: 1 })
    await system.run(lateSdk)
    const file = `${t.testdir()}/exported`
    await system.entity(lateSdk, 'a').ask.startSdk(file)
    await system.entity(lateSdk, 'a').ask.work()
    await system.close()
    t.equal(readFileSync(file, 'utf8'), 'process late.work')
    t.equal(warnings().filter(({ args }) => `${args[0]}`.includes('main thread only')).length, 1)
  },
)

t.test('lag grows while a consumer is paused, and is -1 once it is unknown', async (t) => {
  const events = await processing.topic('events')
  await producer.send(events, { key: 'a', value: 1 })
  const consumer = cluster.consumer({ topics: events, group: 'late', commit: 'manual' })
  const running = consumer.run(() => {})
  await until(async () => (await sdk.gauges('late'))['actorlog.consumer.lag/0'] === 0)
  consumer.pause()
  await producer.sendBatch(
    events,
    [1, 2, 3].map((value) => ({ key: 'a', value })),
  )
  t.same(await gaugesWithLag('late'), { 'actorlog.consumer.lag/0': 3 })
  await cluster.chaos.kill(1)
  t.same(await sdk.gauges('late'), { 'actorlog.consumer.lag/0': -1 })
  await cluster.chaos.restart(1)
  await consumer.close()
  await running
})

t.test('spans name the client, the broker and a tombstone, and link to the sender', async (t) => {
  await cluster.admin.createTopics({ name: 'graves', partitions: 1 })
  await producer.send('graves', { key: 'a', value: null })
  await using consumer = cluster.consumer({ topics: 'graves', from: 'earliest' })
  for await (const _ of consumer) break
  await using system = await processing.system()
  await system.run(
    processor('digger', {
      input: topic('graves', { key: codec.string, value: codec.raw }),
      process() {},
    }),
  )
  await spanCount(3)
  const [{ host, port } = {}] = (await cluster.admin.describeCluster()).brokers
  for (const { name, attributes, links } of sdk.spans) {
    t.has(attributes, {
      'messaging.system': 'kafka',
      'messaging.operation.name': name.split(' ')[0],
      'messaging.operation.type': name.split(' ')[0],
      'messaging.destination.name': 'graves',
      'messaging.destination.partition.id': '0',
      'messaging.kafka.message.key': 'a',
      'messaging.kafka.message.tombstone': true,
      'messaging.kafka.offset': 0,
      'messaging.client.id': cluster.connection.options.clientId ?? 'actorlog',
      'server.address': host,
      'server.port': port,
    })
    t.same(links, name === 'send graves' ? [] : [sdk.spans[0]?.id])
  }
})

t.test("a worker's metrics reach the SDK of the main thread, up to its last", async (t) => {
  t.capture(process, 'emitWarning')
  const consumed = () => sum('messaging.client.consumed.messages', 'entity.late')
  await using system = await processing.system({ workers: 1 })
  await system.run(lateSdk)
  await system.entity(lateSdk, 'b').ask.work()
  t.has(await gaugesWithLag('entity.late'), { 'actorlog.keys.held/0': 0 })
  const before = consumed()
  await system.entity(lateSdk, 'b').ask.work()
  await system.close()
  t.equal(consumed(), before + 1)
  t.type(
    sdk.points('messaging.process.duration', 'entity.late').at(-1)?.attributes['thread.id'],
    'number',
  )
  t.has(await sdk.gauges('entity.late'), { 'actorlog.keys.held/0': -1 })
})
