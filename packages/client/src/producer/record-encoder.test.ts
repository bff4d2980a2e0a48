// Records are encoded straight into their open batches: a refused call leaves nothing there, and headers stay apart.
import * as fc from 'fast-check'
import t from 'tap'
import { codec, type HeadersInput, topic } from '../index.ts'
import { clientWorld, outcomes } from '../testing/client-world.ts'
import { textOf } from '../testing/reading.ts'

const PARTITIONS = 3
const orders = topic('orders', { key: codec.string, value: codec.string })
const malformed = { key: 'k', value: 7 as never }

async function worldWithOrders() {
  const world = await clientWorld()
  world.cluster.createTopic('orders', PARTITIONS)
  await world.until(world.client.admin.describeTopics(['orders']))
  const stored = () =>
    Array.from({ length: PARTITIONS }, (_, at) => world.cluster.log('orders', at).records())
  return { ...world, stored }
}

t.test('refused calls among others change neither the log nor what is reported', async (t) => {
  const calls = fc.array(fc.tuple(fc.nat(60), fc.boolean()), { minLength: 1, maxLength: 12 })
  const limits = fc.record({
    batchBytes: fc.constantFrom(200, 1000, 100_000),
    bufferBytes: fc.constantFrom(1500, 1_000_000),
  })
  const property = fc.property(calls, limits, async (calls, limits) => {
    const outcome = async (withRefused: boolean) => {
      const { client, until, stored, end } = await worldWithOrders()
      const producer = client.producer({ ...limits, linger: 50 })
      const sent = calls.flatMap(([count, isRefused], call) => {
        const records = Array.from({ length: count }, (_, at) => ({
          key: `k${at % 7}`,
          value: `größer ${call} ${at}`,
          headers: { call: `${call}` },
          timestamp: (isRefused ? 9000 : 1000) + (at % 3),
        }))
        if (!isRefused) return producer.sendBatch(orders, records).then((it) => [...it])
        if (withRefused) producer.sendBatch(orders, [...records, malformed]).catch(() => {})
        return []
      })
      const reported = await until(Promise.all(sent))
      await until(producer.close())
      return { reported, stored: stored(), open: await end() }
    }
    const [actual, expected] = [await outcome(true), await outcome(false)]
    const plain = (it: unknown) =>
      JSON.stringify(it, (name, value) =>
        typeof value === 'bigint' ? `${value}` : name === 'offsetDelta' ? undefined : value,
      )
    return plain(actual) === plain(expected)
  })
  await t.resolves(fc.assert(property, { numRuns: 20 }))
})

t.test('a refused call gives its memory back', async (t) => {
  const { client, until, world, stored, end } = await worldWithOrders()
  const producer = client.producer({ bufferBytes: 10_000, linger: 5000 })
  const large = { key: 'k', value: 'x'.repeat(6000) }
  const first = producer.send(orders, { key: 'k', value: 'first' })
  await t.rejects(producer.sendBatch(orders, [large, malformed]), { code: 'INVALID_RECORD' })
  const second = producer.send(orders, large)
  // A send that waits for memory would end the lingering.
  await world.pass(1000)
  t.same(stored().flat(), [])
  await until(Promise.all([first, second]))
  t.same(
    stored().flatMap((it) => it.map(({ value }) => value?.length)),
    [5, 6000],
  )
  await end()
})

t.test('what a codec sends during a refused call is kept', async (t) => {
  const { client, until, cluster, end } = await worldWithOrders()
  const producer = client.producer()
  const inner: Promise<{ offset: bigint }>[] = []
  const encode = (text: string) => {
    inner.push(producer.send('orders', { value: `saw ${text}`, partition: 0 }))
    if (text === 'c') throw new Error('no c')
    return Buffer.from(text)
  }
  const audited = topic('orders', { key: codec.bytes, value: { ...codec.string, encode } })
  const records = [...'abc'].map((value) => ({ value, partition: 0 }))
  await t.rejects(producer.sendBatch(audited, records), {
    message: 'records[2]: orders value: no c',
  })
  t.same(
    (await until(Promise.all(inner))).map(({ offset }) => offset),
    [0n, 1n, 2n],
  )
  t.same(cluster.log('orders').values(), ['saw a', 'saw b', 'saw c'])
  await end()
})

for (const isKnown of [true, false])
  t.test(`each record has its headers as they were, topic known: ${isKnown}`, async (t) => {
    const { client, until, cluster, end } = await clientWorld()
    cluster.createTopic('orders')
    if (isKnown) await until(client.admin.describeTopics(['orders']))
    const producer = client.producer()
    const sent: Promise<unknown>[] = []
    const expected: string[] = []
    const send = (headers: HeadersInput, text: string) => {
      for (let times = 0; times < 3; times++) {
        sent.push(producer.send('orders', { value: '', headers }))
        expected.push(text)
      }
    }
    const [reused, bytes] = [{ a: '1', é: '配送😀' }, Buffer.from('x')]
    send(reused, 'a=1,é=配送😀')
    reused.a = '2'
    send(reused, 'a=2,é=配送😀')
    send({ b: '2', é: '配送😀' }, 'b=2,é=配送😀')
    send({ b: '2' }, 'b=2')
    send({}, '')
    send({ b: '' }, 'b=')
    send({ b: null }, 'b=null')
    send({ b: bytes }, 'b=x')
    bytes.write('y')
    send({ b: bytes }, 'b=y')
    send(new Map([['b', 'z'.repeat(200)]]), `b=${'z'.repeat(200)}`)
    await until(Promise.all(sent))
    const shown = cluster
      .log('orders')
      .records()
      .map(
        ({ headers }) => `${headers.map(({ key, value }) => `${key}=${value && textOf(value)}`)}`,
      )
    t.same(shown, expected)
    await end()
  })

t.test('a header whose memory was transferred fails only its own record', async (t) => {
  const { client, until, cluster, end } = await worldWithOrders()
  const producer = client.producer()
  const id = new Uint8Array(4)
  structuredClone(id, { transfer: [id.buffer] })
  const other = producer.send('orders', { value: 'other', partition: 0 })
  await t.rejects(producer.send('orders', { value: '', partition: 0, headers: { id } }), {
    message: 'orders header id: its memory was transferred',
  })
  await until(other)
  t.same(cluster.log('orders').values(), ['other'])
  await end()
})

t.test('a refused call neither ends the lingering nor looks for a partition', async (t) => {
  const { client, until, world, cluster, stored, end } = await worldWithOrders()
  const producer = client.producer({ linger: 5000 })
  const first = producer.send(orders, { key: 'k', value: 'first' })
  await world.pass(100)
  const apis: string[] = []
  cluster.intercept = ({ api }) => void apis.push(api)
  const many = Array.from({ length: 2000 }, () => ({ key: 'k', value: 'x'.repeat(100) }))
  const records = [...many, { key: 'k', value: '', partition: 7 }, malformed]
  await t.rejects(producer.sendBatch(orders, records), { code: 'INVALID_RECORD' })
  await world.pass(1000)
  t.same(apis, ['InitProducerId'])
  await until(first)
  t.equal(stored().flat().length, 1)
  await end()
})

t.test('whether a record fits does not depend on the one before', async (t) => {
  const { client, until, end } = await worldWithOrders()
  const producer = client.producer({ requestBytes: 1000 })
  const headers = { ['n'.repeat(100)]: 'v' }
  const seen = new Set<string>()
  for (let size = 400; size < 1000; size += 50) {
    const sends = [1, 2, 3].map(() => producer.send('orders', { value: 'x'.repeat(size), headers }))
    seen.add(`${(await until(outcomes(sends))).map((it) => it ?? 'ok')}`)
    await until(producer.send('orders', { value: '', headers: { other: '' } }))
  }
  t.same([...seen], ['ok,ok,ok', 'MESSAGE_TOO_LARGE,MESSAGE_TOO_LARGE,MESSAGE_TOO_LARGE'])
  await end()
})

t.test('a promise or a Date is not taken for no headers', async (t) => {
  const { client, end } = await worldWithOrders()
  for (const headers of [Promise.resolve({ a: '1' }), new Date()])
    await t.rejects(client.producer().send('orders', { value: '', headers: headers as never }), {
      message: /^orders headers: .* received a (Promise|Date)$/,
    })
  await end()
})

t.test('a missing topic or partition is named within the delivery timeout', async (t) => {
  const { client, until, world, end } = await worldWithOrders()
  const producer = client.producer({ deliveryTimeout: 1000, allowAutoTopicCreation: false })
  for (const name of ['missing', 'orders']) {
    const begun = world.now
    const error = await until(producer.send(name, { value: '', partition: 9 })).catch((it) => it)
    t.match(error, { code: 'UNKNOWN_TOPIC_OR_PARTITION', outcome: 'not-written' })
    t.ok(world.now - begun <= 1100, `${world.now - begun} ms of virtual time`)
  }
  await end()
})
