// A fetch that a broker holds for idle partitions delays no other partition. Times are virtual.

import t from 'tap'
import type { ConsumerOptions } from './consumer/consumer.ts'
import { clientWorld } from './testing/client-world.ts'
import { MemoryLog } from './testing/memory-log.ts'
import { keepSessions } from './testing/memory-sessions.ts'
import { fill, numbered, reading, textOf } from './testing/reading.ts'

const RECORDS = 40
const HANDLE_MS = 20
const busy = { topic: 'orders', partition: 0 }

/** Each fetch returns one record of the backlog. */
async function withBacklog(
  partitions: number,
  brokers = 1,
  options: Partial<ConsumerOptions> = {},
) {
  const made = await clientWorld(brokers)
  made.cluster.createTopic('orders', partitions)
  keepSessions(made.cluster)
  fill(made.cluster.log('orders'), numbered(RECORDS))
  const usual = { topics: 'orders', from: 'earliest', partitionBytes: 1, maxWait: '10s' } as const
  const consumer = made.client.consumer({ ...usual, ...options, topics: 'orders' })
  const sleep = (ms: number) => new Promise<void>((resolve) => made.world.after(ms, resolve))
  return { ...made, consumer, sleep }
}

for (const style of ['loop', 'batches', 'run', 'pausing'] as const) {
  t.test(`a backlog is read as fast beside idle partitions: ${style}`, async (t) => {
    const readMs = async (partitions: number, brokers: number) => {
      const { world, until, end, consumer, sleep } = await withBacklog(partitions, brokers)
      const values: string[] = []
      const handle = async ({ value }: { value: Uint8Array | null }) => {
        if (style === 'pausing') consumer.pause()
        await sleep(HANDLE_MS)
        consumer.resume()
        if (values.push(textOf(value)) === RECORDS) void consumer.close()
      }
      const read = async () => {
        if (style === 'run') await consumer.run(handle)
        else if (style !== 'batches') for await (const record of consumer) await handle(record)
        else
          for await (const { records } of consumer.batches())
            for (const record of records) await handle(record)
      }
      const before = world.now
      await until(read(), 1_000_000)
      const ms = world.now - before
      t.same(values, numbered(RECORDS))
      t.equal(await end(), 0)
      return ms
    }
    const alone = await readMs(1, 1)
    for (const [partitions, brokers] of [
      [4, 1],
      [40, 1],
      [120, 3],
    ] as const) {
      const ms = await readMs(partitions, brokers)
      t.ok(ms <= alone + HANDLE_MS, `${partitions} partitions: ${ms} ms, alone ${alone} ms`)
    }
  })
}

for (const partitions of [1, 40]) {
  t.test(`a seek does not wait for the held fetch of ${partitions} partitions`, async (t) => {
    const { world, end, consumer } = await withBacklog(partitions)
    const { values } = reading(consumer)
    await world.pass(1000)
    for (const place of [38n, 'earliest', new Date(1039)] as const) {
      values.length = 0
      consumer.seek(busy, place)
      await world.pass(500)
      t.equal(values.length, place === 38n ? 2 : place === 'earliest' ? RECORDS : 1)
    }
    await end()
  })
}

t.test('an added partition does not wait for the held fetch', async (t) => {
  const { cluster, world, end, consumer } = await withBacklog(1, 1, {
    discoveryInterval: 100,
  })
  const { values } = reading(consumer)
  await world.pass(1000)
  cluster.topics.get('orders')?.partitions.push(new MemoryLog(1))
  fill(cluster.log('orders', 1), ['added'])
  await world.pass(500)
  t.equal(values.at(-1), 'added')
  await end()
})

t.test('a partition with a new leader does not wait for the fetch held there', async (t) => {
  const { cluster, world, end, consumer } = await withBacklog(2, 2)
  const { values } = reading(consumer)
  await world.pass(1000)
  cluster.log('orders').elect(2)
  fill(cluster.log('orders'), ['moved'])
  await world.pass(500)
  t.equal(values.at(-1), 'moved')
  await end()
})

t.test('a record that comes after a move does not wait for the fetch held there', async (t) => {
  const { cluster, world, end, consumer } = await withBacklog(2, 2)
  const { values } = reading(consumer)
  await world.pass(1000)
  cluster.log('orders').elect(2)
  fill(cluster.log('orders'), ['moved'])
  for (const pauseMs of [500, 3000]) {
    await world.pass(pauseMs)
    fill(cluster.log('orders'), [`after ${pauseMs}`])
    await world.pass(300)
    t.equal(values.at(-1), `after ${pauseMs}`)
  }
  t.equal(await end(), 0)
})

t.test('a blocked partition stops no other, and causes no polling', async (t) => {
  const { cluster, world, end, consumer, sleep } = await withBacklog(2)
  const values: string[] = []
  const handle = async ({ partition, value }: { partition: number; value: Uint8Array | null }) => {
    if (partition === 0) await sleep(8000)
    else values.push(textOf(value))
  }
  const stop = new AbortController()
  const running = consumer.run(handle, { concurrency: 2, signal: stop.signal })
  await world.pass(1000)
  cluster.seen.length = 0
  await world.pass(5000)
  t.equal(cluster.requests('Fetch').length, 0)
  fill(cluster.log('orders', 1), ['other'])
  await world.pass(50)
  t.same(values, ['other'])
  stop.abort()
  await world.until(running)
  await end()
})

for (const minBytes of [1, 1000]) {
  t.test(`an idle consumer sends one fetch for each wait, with minBytes ${minBytes}`, async (t) => {
    const { cluster, world, end, consumer } = await withBacklog(40, 1, { minBytes })
    reading(consumer)
    await world.pass(1000)
    cluster.seen.length = 0
    consumer.seek(busy, BigInt(RECORDS - 1))
    await world.pass(1000)
    // The record, the end, and seven further looks at growing intervals.
    t.equal(cluster.requests('Fetch').length, minBytes === 1 ? 9 : 1, 'the extra fetches')
    await world.pass(9000)
    cluster.seen.length = 0
    await world.pass(100_000)
    t.same(
      cluster.requests('Fetch').map(({ body }) => body.maxWaitMs),
      Array(10).fill(10_000),
    )
    await end()
  })
}

t.test('a fetch that leaves during an extra fetch watches its partitions too', async (t) => {
  const { cluster, client, world, end } = await clientWorld(1)
  cluster.createTopic('orders', 2)
  const consumer = client.consumer({ topics: 'orders', from: 'earliest', maxWait: '10s' })
  const { values } = reading(consumer)
  await world.pass(1000)
  // That opens the connection for extra fetches.
  consumer.seek({ topic: 'orders', partition: 1 }, 0n)
  await world.pass(12_000)
  consumer.seek({ topic: 'orders', partition: 0 }, 0n)
  fill(cluster.log('orders', 1), ['b'])
  await world.pass(200)
  fill(cluster.log('orders', 0), ['a'])
  await world.pass(100)
  t.same(values, ['b', 'a'])
  await end()
})
