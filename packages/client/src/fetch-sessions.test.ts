// A consumer of many partitions fetches in sessions, and reads the same records as without.

import t from 'tap'
import { clientWorld } from './testing/client-world.ts'
import { keepSessions } from './testing/memory-sessions.ts'
import { fill, reading } from './testing/reading.ts'

async function inSession(brokers = 1, seed = 1) {
  const made = await clientWorld(brokers, { seed })
  made.cluster.createTopic('orders', 40 * brokers)
  const sessions = keepSessions(made.cluster)
  const consumer = made.client.consumer({ topics: 'orders', from: 'earliest' })
  const { values } = reading(consumer)
  await made.world.pass(3000)
  return { ...made, sessions, consumer, values }
}

t.test(
  'requests name only the partitions that have moved, and close ends the session',
  async (t) => {
    const { cluster, world, until, end, sessions, consumer, values } = await inSession()
    cluster.seen.length = 0
    fill(cluster.log('orders', 7), ['a'])
    await world.pass(2000)
    t.same(values, ['a'])
    const named = cluster.requests('Fetch').flatMap(({ body }) => body.topics)
    t.match(named, [{ partitions: [{ partition: 7, fetchOffset: 1 }] }])
    t.equal(sessions.size, 1)
    await until(consumer.close())
    t.equal(sessions.size, 0)
    t.equal(await end(), 0)
  },
)

t.test('few partitions take no session', async (t) => {
  const { cluster, client, world, end } = await clientWorld()
  cluster.createTopic('orders', 31)
  const sessions = keepSessions(cluster)
  reading(client.consumer({ topics: 'orders' }))
  await world.pass(3000)
  t.equal(sessions.size, 0)
  await end()
})

t.test('close does not wait long for a silent broker to end the session', async (t) => {
  const { cluster, world, until, end, consumer } = await inSession()
  cluster.intercept = () => 'silence'
  const before = world.now
  await until(consumer.close())
  t.equal(world.now - before, 1001)
  await end()
})

t.test('the topics of a quiet session stay in the view', async (t) => {
  const { cluster, client, world, end } = await clientWorld()
  cluster.createTopic('orders', 32)
  keepSessions(cluster)
  reading(client.consumer({ topics: 'orders', maxWait: '20s' }))
  await world.pass(700_000)
  t.same(cluster.requests('Metadata').at(-1)?.body.topics.length, 1)
  t.equal(cluster.requests('Fetch').filter(({ body }) => body.topics.length > 0).length, 3)
  await end()
})

t.test('a topic that is created again after a seek is read from its start', async (t) => {
  const { cluster, world, end, consumer, values } = await inSession()
  fill(cluster.log('orders'), ['a'])
  await world.pass(1000)
  consumer.seek({ topic: 'orders', partition: 0 }, 1n)
  await world.pass(2000)
  cluster.createTopic('orders', 40)
  fill(cluster.log('orders'), ['b', 'c'])
  await world.pass(5000)
  t.same(values, ['a', 'b', 'c'])
  await end()
})

for (const place of [2n, 'latest', new Date(1002)] as const) {
  t.test(
    `a seek to ${place.valueOf()} takes effect in a topic that was created again`,
    async (t) => {
      const { cluster, world, end, consumer, values } = await inSession()
      consumer.pause()
      await world.pass(1000)
      cluster.createTopic('orders', 40)
      fill(cluster.log('orders'), ['a', 'b', 'c'])
      consumer.seek({ topic: 'orders', partition: 0 }, place)
      consumer.resume()
      await world.pass(5000)
      fill(cluster.log('orders'), ['d'])
      await world.pass(1000)
      t.same(values, place === 'latest' ? ['d'] : ['c', 'd'])
      await end()
    },
  )
}

for (const seed of [1, 2, 3]) {
  t.test(`each record is read once and in order through any trouble, seed ${seed}`, async (t) => {
    const { cluster, world, end, sessions, consumer, values } = await inSession(2, seed)
    const below = (bound: number) => world.random.below(bound)
    const troubles = [
      () => sessions.clear(),
      () => cluster.cutAll(),
      () => cluster.log('orders', below(80)).elect(1 + below(2)),
      () => consumer.pause(),
      () => {
        const place = { topic: 'orders', partition: below(80) }
        consumer.seek(place, consumer.position(place) ?? 0n)
      },
    ]
    const written: string[] = []
    for (let step = 0; step < 100; step++) {
      const partition = below(80)
      written.push(`${partition}/${step}`)
      fill(cluster.log('orders', partition), written.slice(-1))
      if (below(3) === 0) consumer.resume()
      troubles[below(2 * troubles.length)]?.()
      await world.pass(below(100))
    }
    consumer.resume()
    await world.pass(3000)
    const byPartition = (a: string, b: string) => Number.parseInt(a, 10) - Number.parseInt(b, 10)
    t.same(values.toSorted(byPartition), written.toSorted(byPartition))
    t.ok(sessions.size >= 2)
    t.equal(await end(), 0)
  })
}
