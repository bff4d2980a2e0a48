// The producer against in-memory brokers, on virtual time: batches, retries, sequence gaps, limits.

import * as fc from 'fast-check'
import t from 'tap'
import { codec, topic } from './index.ts'
import { clientWorld, outcomes } from './testing/client-world.ts'

t.test('sends of one turn share a batch, and partitions of one broker a request', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders', 3)
  const producer = client.producer()
  const sends = Array.from({ length: 300 }, (_, index) =>
    producer.send('orders', { key: null, value: `v${index}`, partition: index % 3 }),
  )
  const placed = await until(Promise.all(sends))
  t.equal(cluster.requests('Produce').length, 1)
  t.equal(cluster.log('orders', 0).batches.length, 1)
  t.same(
    placed.slice(0, 4).map(({ partition, offset }) => [partition, offset]),
    [
      [0, 0n],
      [1, 0n],
      [2, 0n],
      [0, 1n],
    ],
  )
  t.equal(placed[0]?.timestamp.getTime(), 1_700_000_000_000)
  t.equal(await end(), 0, 'nothing is pending')
})

t.test(
  "records with a key use Kafka's partitioner; those without one fill a batch per partition",
  async (t) => {
    const { cluster, client, until, end } = await clientWorld()
    cluster.createTopic('orders', 6)
    const producer = client.producer()
    const keyed = await until(
      Promise.all(
        ['cart-1', 'cart-2', 'cart-1'].map((key) => producer.send('orders', { key, value: '' })),
      ),
    )
    t.equal(keyed[0]?.partition, keyed[2]?.partition)
    const keyless = await until(
      Promise.all(Array.from({ length: 20 }, () => producer.send('orders', { value: 'x' }))),
    )
    t.equal(new Set(keyless.map((each) => each.partition)).size, 1)
    const next = await until(producer.send('orders', { value: 'x' }))
    t.not(next.partition, keyless[0]?.partition, 'the next batch goes to another partition')
    await end()
  },
)

t.test('records of a typed topic are validated before anything is sent', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  const orders = topic('orders', { key: codec.string, value: codec.json<{ id: number }>() })
  const producer = client.producer()
  await until(
    producer.send(orders, { key: 'a', value: { id: 1 }, headers: { trace: 'x' }, timestamp: 5 }),
  )
  const [record] = cluster.log('orders').records()
  t.equal(Buffer.from(record?.value ?? []).toString(), '{"id":1}')
  t.same(
    record?.headers.map(({ key, value }) => [key, Buffer.from(value ?? []).toString()]),
    [['trace', 'x']],
  )
  t.equal(record?.timestamp, 5)
  const wrong = producer.send(orders, { key: 7 as never, value: { id: 1 } })
  await t.rejects(wrong, {
    code: 'INVALID_RECORD',
    message: 'orders key: expected a string, received number',
  })
  t.equal(cluster.requests('Produce').length, 1)
  await end()
})

t.test('a lost response causes neither a lost record nor a duplicate', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  const producer = client.producer({ batchBytes: 200 })
  let cuts = 3
  cluster.intercept = ({ api }) => (api === 'Produce' && cuts-- > 0 ? 'cut after' : undefined)
  const sends = Array.from({ length: 40 }, (_, index) =>
    producer.send('orders', { value: `v${index}` }),
  )
  const placed = await until(Promise.all(sends))
  t.same(
    cluster.log('orders').values(),
    Array.from({ length: 40 }, (_, index) => `v${index}`),
  )
  // The response to a duplicate has the offset of the first attempt.
  t.same(
    placed.map((each) => Number(each.offset)),
    Array.from({ length: 40 }, (_, index) => index),
  )
  await end()
})

t.test('a leader change is followed from the response, without a metadata request', async (t) => {
  const { cluster, client, until, end } = await clientWorld(2)
  cluster.createTopic('orders')
  const producer = client.producer()
  await until(producer.send('orders', { value: 'a' }))
  const asked = cluster.requests('Metadata').length
  cluster.log('orders').elect(2)
  await until(producer.send('orders', { value: 'b' }))
  t.same(cluster.log('orders').values(), ['a', 'b'])
  t.equal(cluster.requests('Metadata').length, asked)
  await end()
})

t.test('batches in flight to a killed leader are sent to the next one, in order', async (t) => {
  const { cluster, client, world, until, end } = await clientWorld(3)
  cluster.createTopic('orders')
  const producer = client.producer({ batchBytes: 150 })
  await until(producer.send('orders', { value: 'first' }))
  const sends = Array.from({ length: 30 }, (_, index) =>
    producer.send('orders', { value: `v${index}` }),
  )
  world.after(0, () => cluster.kill(1))
  world.after(500, () => cluster.log('orders').elect(2))
  await until(Promise.all(sends))
  t.same(
    cluster.log('orders').values().slice(1),
    Array.from({ length: 30 }, (_, index) => `v${index}`),
  )
  await end()
})

t.test(
  'each acknowledged record is written exactly once, in order, despite network faults',
  async (t) => {
    await fc.assert(
      fc.property(fc.integer(), fc.integer({ min: 1, max: 60 }), async (seed, count) => {
        const { cluster, client, world, until, end } = await clientWorld(3, { seed })
        cluster.createTopic('orders', 2)
        let faults = 12
        cluster.intercept = ({ api }) => {
          if (api !== 'Produce' || faults <= 0 || world.random.next() > 0.5) return undefined
          faults -= 1
          const draw = world.random.below(4)
          if (draw === 0)
            cluster.log('orders', world.random.below(2)).elect(1 + world.random.below(3))
          if (draw === 1) return 'cut'
          return draw === 2 ? 'cut after' : undefined
        }
        const producer = client.producer({ batchBytes: 120 })
        const sends: Promise<unknown>[] = []
        for (let index = 0; index < count; index += 1) {
          sends.push(producer.send('orders', { value: `v${index}`, partition: index % 2 }))
          if (world.random.next() < 0.2) await world.pass(world.random.below(20))
        }
        await until(Promise.all(sends))
        for (const partition of [0, 1]) {
          const sent = Array.from({ length: count }, (_, index) => index).filter(
            (each) => each % 2 === partition,
          )
          t.same(
            cluster.log('orders', partition).values(),
            sent.map((each) => `v${each}`),
          )
        }
        t.equal(await end(), 0)
      }),
      { numRuns: 60 },
    )
  },
)

t.test(
  'a sequence gap after a rejected record starts a new epoch, and later records are written',
  async (t) => {
    const { cluster, client, until, end } = await clientWorld()
    cluster.createTopic('orders')
    const producer = client.producer({ batchBytes: 100 })
    let isRefused = false
    cluster.intercept = ({ api, body }) => {
      if (api !== 'Produce' || isRefused) return undefined
      isRefused = true
      const { topicId } = body.topicData[0]
      const partitionResponses = [{ index: 0, errorCode: 87, baseOffset: -1 }]
      return { answer: { responses: [{ topicId, partitionResponses }] } }
    }
    await until(outcomes([producer.send('orders', { value: 'refused' })]))
    t.same(cluster.log('orders').values(), [])
    // The broker only detects a sequence gap of a producer it knows, hence the other records first.
    const sends = Array.from({ length: 5 }, (_, index) =>
      producer.send('orders', { value: `v${index}` }),
    )
    t.same(await until(outcomes(sends)), Array(5).fill(undefined))
    isRefused = false
    const more = Array.from({ length: 5 }, (_, index) =>
      producer.send('orders', { value: `w${index}`.padEnd(60, '.') }),
    )
    const codes = await until(outcomes(more))
    t.equal(codes[0], 'INVALID_RECORD')
    t.same(codes.slice(1), Array(4).fill(undefined))
    t.same(
      cluster
        .log('orders')
        .values()
        .map((value) => value.slice(0, 2)),
      ['v0', 'v1', 'v2', 'v3', 'v4', 'w1', 'w2', 'w3', 'w4'],
    )
    await end()
  },
)

t.test(
  'a batch that is too large is split, and a single record that is too large is rejected',
  async (t) => {
    const { cluster, client, until, end } = await clientWorld()
    cluster.createTopic('orders')
    const producer = client.producer()
    cluster.intercept = ({ api, body }) => {
      if (api !== 'Produce') return undefined
      const { topicId, partitionData } = body.topicData[0]
      const [{ records }] = partitionData as [{ records: Uint8Array }]
      if (records.length <= 300) return undefined
      // The broker has two limits; the second one is the segment size.
      const errorCode = records.length > 700 ? 18 : 10
      const partitionResponses = [{ index: 0, errorCode, baseOffset: -1 }]
      return { answer: { responses: [{ topicId, partitionResponses }] } }
    }
    const small = Array.from({ length: 20 }, (_, index) =>
      producer.send('orders', { value: `v${index}`.padEnd(40) }),
    )
    const large = producer.send('orders', { value: ' '.repeat(400) })
    const codes = await until(outcomes([...small, large]))
    t.same(codes, [...Array(20).fill(undefined), 'MESSAGE_TOO_LARGE'])
    t.same(
      cluster
        .log('orders')
        .values()
        .map((value) => value.trim()),
      Array.from({ length: 20 }, (_, index) => `v${index}`),
    )
    t.same(await until(outcomes([producer.send('orders', { value: 'after' })])), [undefined])
    await end()
  },
)

t.test(
  'several oversized batches are split in order, and release their buffer space',
  async (t) => {
    const { cluster, client, until, end } = await clientWorld()
    cluster.createTopic('orders')
    const producer = client.producer({ batchBytes: 1000, bufferBytes: 5000 })
    await until(producer.send('orders', { value: 'first' }))
    cluster.intercept = ({ api, body }) => {
      if (api !== 'Produce' || body.topicData[0].partitionData[0].records.length < 600)
        return undefined
      const partitionResponses = [{ index: 0, errorCode: 10, baseOffset: -1 }]
      return { answer: { responses: [{ topicId: body.topicData[0].topicId, partitionResponses }] } }
    }
    const values = Array.from({ length: 1000 }, (_, index) => `${index}`.padEnd(index % 17))
    await until(
      producer.sendAll(
        'orders',
        values.map((value) => ({ value })),
      ),
    )
    t.strictSame(cluster.log('orders').values().slice(1), values)
    cluster.intercept = () => undefined
    // It only fits into an empty buffer.
    await until(producer.send('orders', { value: ' '.repeat(4900) }))
    await end()
  },
)

t.test('a full buffer delays sends in order, and cuts the linger time short', async (t) => {
  const { cluster, client, until, world, end } = await clientWorld()
  cluster.createTopic('orders')
  const producer = client.producer({ bufferBytes: 2000, batchBytes: 500, linger: '1h' })
  const sends = Array.from({ length: 200 }, (_, index) =>
    producer.send('orders', { value: `v${index}`, partition: 0 }),
  )
  await until(Promise.all(sends.slice(0, 150)))
  t.ok(world.now < 10_000, 'no batch lingered for an hour')
  await until(producer.flush())
  t.same(
    cluster.log('orders').values(),
    Array.from({ length: 200 }, (_, index) => `v${index}`),
  )
  await end()
})

t.test('a batch lingers for more records, unless it is flushed', async (t) => {
  const { cluster, client, until, world, end } = await clientWorld()
  cluster.createTopic('orders')
  const producer = client.producer({ linger: '50ms' })
  const first = producer.send('orders', { value: 'a' })
  await world.pass(20)
  const second = producer.send('orders', { value: 'b' })
  t.equal(cluster.requests('Produce').length, 0)
  await until(Promise.all([first, second]))
  t.equal(cluster.requests('Produce').length, 1)
  const begun = world.now
  const third = producer.send('orders', { value: 'c' })
  await until(producer.flush())
  t.ok(world.now - begun < 50)
  await third
  await end()
})

t.test('a send waits for its topic to be created, and fails if it is not', async (t) => {
  const { cluster, client, until, world, end } = await clientWorld()
  const producer = client.producer()
  const early = producer.send('late', { value: 'a' })
  const later = producer.send('late', { value: 'b' })
  world.after(2000, () => cluster.createTopic('late'))
  await until(Promise.all([early, later]))
  t.same(cluster.log('late').values(), ['a', 'b'])
  const never = await until(producer.send('never', { value: 'a' }).catch((error) => error))
  t.match(never, { code: 'UNKNOWN_TOPIC_OR_PARTITION', topic: 'never' })
  cluster.autoCreates = true
  await until(producer.send('made', { value: 'a' }))
  t.same(cluster.log('made').values(), ['a'])
  await end()
})

t.test('sendAll returns the count and last offset, or the first error', async (t) => {
  const { cluster, client, until, world, end } = await clientWorld()
  cluster.createTopic('orders')
  const producer = client.producer({ bufferBytes: 4000, batchBytes: 1000 })
  const values = Array.from({ length: 500 }, (_, index) => ({ value: `v${index}` }))
  const sent = await until(producer.sendAll('orders', values))
  t.equal(sent.count, 500)
  t.equal(sent.last?.offset, 499n)
  t.same(
    cluster.log('orders').values(),
    values.map(({ value }) => value),
  )
  async function* wrong() {
    yield { value: 'a' }
    yield { value: 'b', partition: 9 }
    yield { value: 'c' }
  }
  await t.rejects(until(producer.sendAll('orders', wrong())), {
    code: 'UNKNOWN_TOPIC_OR_PARTITION',
  })
  const sought = producer.send('never', { value: 'a' }).catch(() => {})
  await t.rejects(
    until(producer.sendAll('orders', [{ value: 'a', partition: 9 }])),
    { code: 'UNKNOWN_TOPIC_OR_PARTITION' },
    'even while other sends wait',
  )
  await until(sought)
  for (const timestamp of [new Date('never'), -1]) {
    const timeless = producer.sendAll('orders', [{ value: 'a', timestamp }])
    await t.rejects(timeless, { code: 'INVALID_ARGUMENT' })
  }
  t.same(await until(producer.sendAll('orders', [])), { count: 0, last: undefined })
  const before = cluster.log('orders').values().length
  async function* slow() {
    for (const value of values.slice(0, 50)) {
      yield value
      await world.sleep(100)
    }
  }
  const late = producer.sendAll('orders', slow(), { timeout: '1s' })
  await t.rejects(until(late), { code: 'TIMED_OUT' })
  await world.pass(5000)
  const sentInTime = cluster.log('orders').values().length - before
  t.ok(sentInTime <= 11, 'nothing is sent after the error, so the caller can retry')
  await end()
})

t.test('a timeout or signal ends a call; close flushes and rejects later sends', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  const producer = client.producer()
  await until(producer.send('orders', { value: 'a' }))
  cluster.intercept = ({ api }) => (api === 'Produce' ? 'silence' : undefined)
  const impatient = producer.send('orders', { value: 'b' }, { timeout: '100ms' })
  await t.rejects(until(impatient), { code: 'TIMED_OUT' })
  const stop = new AbortController()
  const stopped = producer.send('orders', { value: 'c' }, { signal: stop.signal })
  stop.abort(new Error('enough'))
  await t.rejects(until(stopped), { message: 'enough' })
  cluster.intercept = () => undefined
  await until(producer.close())
  t.same(cluster.log('orders').values(), ['a', 'b', 'c'])
  await t.rejects(producer.send('orders', { value: 'd' }), { code: 'CLOSED' })
  t.equal(await end(), 0)
})
