// `sendBatch` against in-memory brokers: it does what one `send` for each record does.

import { errorCodes } from '@actorlog/protocol'
import * as fc from 'fast-check'
import t from 'tap'
import {
  codec,
  type Producer,
  type ProducerOptions,
  type RawRecord,
  SendBatchError,
  topic,
} from './index.ts'
import { clientWorld } from './testing/client-world.ts'
import { numbered, textOf } from './testing/reading.ts'

const recordsOf = (values: readonly string[]): RawRecord[] => values.map((value) => ({ value }))

/** What a producer reports and what the logs hold, after `send` has sent over connections that are cut. */
async function outcome(
  options: ProducerOptions,
  cuts: number,
  send: (producer: Producer) => Promise<Iterable<unknown>>,
) {
  const { cluster, client, until, end } = await clientWorld(2)
  cluster.createTopic('orders', 3)
  let left = cuts
  cluster.intercept = ({ api }) => (api === 'Produce' && left-- > 0 ? 'cut after' : undefined)
  const reported = [...(await until(send(client.producer(options))))]
  const logs = [0, 1, 2].map((partition) => cluster.log('orders', partition).records())
  t.equal(await end(), 0)
  return { reported, logs }
}

t.test('it reports and writes what a send for each record does', async (t) => {
  const record = fc.record(
    {
      key: fc.constantFrom(null, 'a', 'b', 'é'),
      value: fc.option(fc.string({ unit: 'binary', maxLength: 60 })),
      partition: fc.nat(2),
      timestamp: fc.nat(2),
      headers: fc.constant({ trace: 'ü' }),
    },
    { requiredKeys: ['value'] },
  )
  const options = fc.record({
    batchBytes: fc.constantFrom(200, 20_000),
    bufferBytes: fc.constantFrom(300, 1_000_000),
  })
  const records = fc.array(record, { maxLength: 40, size: 'max' })
  const same = fc.property(records, options, fc.nat(2), async (records, options, cuts) => {
    const together = await outcome(options, cuts, (it) => it.sendBatch('orders', records))
    const singly = await outcome(options, cuts, (it) =>
      Promise.all(records.map((each) => it.send('orders', each))),
    )
    t.strictSame(together, singly)
  })
  await fc.assert(same, { numRuns: 15 })
})

t.test(
  'its records keep their place among other calls, and their metadata its order',
  async (t) => {
    const { cluster, client, until, end } = await clientWorld()
    cluster.createTopic('orders')
    const producer = client.producer()
    const before = producer.send('orders', { value: 'before' })
    const batch = producer.sendBatch('orders', recordsOf(['a', 'b', 'c']))
    await until(Promise.all([before, batch, producer.send('orders', { value: 'after' })]))
    t.same(cluster.log('orders').values(), ['before', 'a', 'b', 'c', 'after'])
    const written = await batch
    t.equal(written.length, 3)
    const offsets = [0, 2, 3, -1, -3, -4].map((index) => written.at(index)?.offset)
    t.strictSame(offsets, [1n, 3n, undefined, 3n, 1n, undefined])
    const timestamp = new Date(1_700_000_000_000)
    t.strictSame(written.at(1), { topic: 'orders', partition: 0, offset: 2n, timestamp })
    t.same([...(await producer.sendBatch('orders', []))], [])
    const unacknowledged = client.producer({ acks: 0 }).sendBatch('orders', recordsOf(['d', 'e']))
    t.same(
      [...(await until(unacknowledged))].map(({ offset }) => offset),
      [-1n, -1n],
    )
    await end()
  },
)

t.test('one malformed record, or too many, and none is sent', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  const orders = topic('orders', { key: codec.bytes, value: codec.string })
  const producer = client.producer()
  await until(producer.send(orders, { value: 'first' }))
  await t.rejects(producer.sendBatch(orders, [{ value: 'a' }, { value: 7 as never }]), {
    code: 'INVALID_RECORD',
    topic: 'orders',
    message: 'records[1]: orders value: expected a string, received number',
  })
  const code = 'INVALID_ARGUMENT'
  await t.rejects(producer.sendBatch(orders, new Array(2)), { code, message: /^records\[0\]/ })
  await t.rejects(producer.sendBatch(orders, new Set() as never), { code, hint: /sendAll/ })
  await t.rejects(producer.sendBatch(orders, new Array(1_000_001)), { code, hint: /sendAll/ })
  await t.rejects(producer.sendBatch(topic('orders', { value: undefined } as never), []), {
    code,
    message: "the topic 'orders' has no codec for its values",
  })
  const signal = AbortSignal.abort()
  await t.rejects(producer.sendBatch(orders, [{ value: 'a' }], { signal }), { name: 'AbortError' })
  await until(producer.close())
  await t.rejects(producer.sendBatch(orders, []), { code: 'CLOSED' })
  t.same(cluster.log('orders').values(), ['first'])
  await end()
})

t.test('after a failure, the error tells which records were written', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  // The batch is split until the large record is alone.
  cluster.intercept = ({ api, body }) => {
    const [{ topicId, partitionData }] = body.topicData ?? [{}]
    if (api !== 'Produce' || partitionData[0].records.length < 200) return undefined
    const partitionResponses = [
      { index: 0, errorCode: errorCodes.MESSAGE_TOO_LARGE, baseOffset: -1 },
    ]
    return { answer: { responses: [{ topicId, partitionResponses }] } }
  }
  const records = recordsOf(['a', 'b', 'x'.repeat(300), 'c', 'd'])
  const error = await until(client.producer().sendBatch('orders', records)).catch((it) => it)
  t.ok(error instanceof SendBatchError)
  t.match(error, { code: 'MESSAGE_TOO_LARGE', message: /^1 of 5 records failed: orders-0/ })
  const results = error.results.map(
    (it: { offset?: bigint; code?: string }) => it.offset ?? it.code,
  )
  t.strictSame(results, [0n, 1n, 'MESSAGE_TOO_LARGE', 2n, 3n])
  t.same(cluster.log('orders').values(), ['a', 'b', 'c', 'd'])
  await end()
})

t.test('the memory of a batch is not reused while a retry or a socket needs it', async (t) => {
  for (const acks of ['all', 0] as const) {
    const { cluster, client, until, world, end } = await clientWorld()
    cluster.createTopic('orders')
    const producer = client.producer({ acks, batchBytes: 16_384, bufferBytes: 60_000 })
    let requests = 0
    const isCut = (api: string) => acks === 'all' && api === 'Produce' && ++requests % 7 === 0
    cluster.intercept = ({ api }) => (isCut(api) ? 'cut' : undefined)
    const values = numbered(3000).map((value) => value.padEnd(100))
    await until(producer.sendBatch('orders', recordsOf(values)))
    await world.pass(100)
    t.equal(cluster.log('orders').values().join(), values.join(), `acks ${acks}`)
    await end()
  }
})

t.test('text is encoded as its codec does; sendAll awaits promises in an array', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  const producer = client.producer()
  const shouting = { ...codec.string, encode: (it: string) => codec.string.encode(`${it}!`) }
  const custom = topic('orders', { key: codec.bytes, value: codec.nullable(shouting) })
  await until(producer.sendBatch(custom, [{ value: 'a' }]))
  await until(producer.sendAll('orders', [Promise.resolve({ value: 'é🙂' }) as never]))
  const [first, second] = cluster.log('orders').records()
  t.equal(textOf(first?.value ?? null), 'a!')
  t.same([...(second?.value ?? [])], [...(codec.string.encode('é🙂') ?? [])])
  t.equal(codec.string.encode('abc')?.buffer.byteLength, 3, 'callers get memory of their own')
  await end()
})

t.test('unsent batches grow beyond the default size, while brokers take them', async (t) => {
  const values = numbered(6000).map((value) => value.padEnd(100))
  const largest = async (options: ProducerOptions, limit = Infinity): Promise<number> => {
    const { cluster, client, until, end } = await clientWorld()
    cluster.createTopic('orders')
    const producer = client.producer(options)
    let sizes: number[] = []
    cluster.intercept = ({ api, body }) => {
      if (api !== 'Produce') return undefined
      const [{ topicId, partitionData }] = body.topicData
      sizes.push(partitionData[0].records.length)
      const refusal = { index: 0, errorCode: errorCodes.MESSAGE_TOO_LARGE, baseOffset: -1 }
      const answer = { responses: [{ topicId, partitionResponses: [refusal] }] }
      return partitionData[0].records.length > limit ? { answer } : undefined
    }
    await until(producer.sendBatch('orders', recordsOf(values)))
    sizes = []
    await until(producer.sendBatch('orders', recordsOf(values)))
    t.equal(cluster.log('orders').values().join(), [...values, ...values].join())
    await end()
    return Math.round(Math.max(...sizes) / 1024)
  }
  t.equal(await largest({}), 512)
  t.equal(await largest({ batchBytes: 128 * 1024 }), 128)
  t.equal(await largest({ idempotent: false }), 128)
  t.equal(await largest({ requestBytes: 400 * 1024 }), 200)
  t.equal(await largest({}, 150_000), 128)
})

t.test('an array in sendAll keeps its place before a later send to a new topic', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  const producer = client.producer()
  const all = producer.sendAll('orders', [{ value: 'a' }, { value: 'b' }, { value: 'c' }])
  await until(Promise.all([all, producer.send('orders', { value: 'd' })]))
  t.same(cluster.log('orders').values(), ['a', 'b', 'c', 'd'])
  await end()
})

for (const [name, given] of Object.entries({
  'an array': (records: { value: string }[]) => records,
  'a set': (records: { value: string }[]) => new Set(records),
})) {
  t.test(`${name} in sendAll keeps its place while other records fill the buffer`, async (t) => {
    const { cluster, client, until, end } = await clientWorld()
    cluster.createTopic('orders')
    cluster.createTopic('other')
    const producer = client.producer({ bufferBytes: 1000 })
    const other = producer.send('other', { value: 'x'.repeat(2000) })
    const all = producer.sendAll('orders', given([{ value: 'a' }, { value: 'b' }, { value: 'c' }]))
    await until(Promise.all([other, all, producer.send('orders', { value: 'd' })]))
    t.same(cluster.log('orders').values(), ['a', 'b', 'c', 'd'])
    await end()
  })
}

t.test('a generator may fill the same bytes again while its records wait', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  cluster.createTopic('other')
  const producer = client.producer({ bufferBytes: 1000 })
  const value = Buffer.alloc(1)
  function* records() {
    for (const letter of 'abc') yield { value: value.fill(letter) }
  }
  const other = producer.send('other', { value: 'x'.repeat(2000) })
  await until(Promise.all([other, producer.sendAll('orders', records())]))
  t.same(cluster.log('orders').values(), ['a', 'b', 'c'])
  await end()
})
