// Ten times the partitions or topics cost at most twelve times the work. V8 counts the calls of the client's functions,
// and the in-memory brokers its requests and their bytes.

import { Session } from 'node:inspector/promises'
import t from 'tap'
import type { Client } from './client.ts'
import type { TopicPartition } from './consumer/consumer.ts'
import { type ClientWorld, clientWorld } from './testing/client-world.ts'
import { keepSessions } from './testing/memory-sessions.ts'
import { fill, numbered, reading, take } from './testing/reading.ts'

const SIZE = 40
const OWN = new URL('.', import.meta.url).href

interface Setting extends ClientWorld {
  readonly topics: string[]
  readonly places: TopicPartition[]
}

/** Prepares, and returns the work that is counted. */
type Load = (setting: Setting) => Promise<() => Promise<unknown>> | (() => Promise<unknown>)

const inspector = new Session()
t.before(async () => {
  inspector.connect()
  await inspector.post('Profiler.enable')
  await inspector.post('Profiler.startPreciseCoverage', { callCount: true })
})
t.teardown(() => inspector.disconnect())

/** Since it was last asked. */
async function calls(): Promise<number> {
  const { result } = await inspector.post('Profiler.takePreciseCoverage')
  return result
    .filter(({ url }) => url.startsWith(OWN) && !/testing\/|\.test\./.test(url.slice(OWN.length)))
    .flatMap(({ functions }) => functions)
    .reduce((sum, { ranges }) => sum + (ranges[0]?.count ?? 0), 0)
}

async function costOf(load: Load, topicCount: number, partitions: number) {
  const made = await clientWorld()
  const { cluster } = made
  const topics = numbered(topicCount, 't')
  const places = topics.flatMap((topic) =>
    cluster.createTopic(topic, partitions).partitions.map((log, partition) => {
      fill(log, ['a'])
      return { topic, partition }
    }),
  )
  keepSessions(cluster)
  const work = await load({ ...made, topics, places })
  cluster.seen.length = 0
  await calls()
  await made.until(work())
  const bytes = cluster.seen.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  const cost = { calls: await calls(), requests: cluster.seen.length, bytes }
  await made.end()
  return cost
}

function readAll(options: object): Load {
  return ({ client, topics, places }) =>
    () =>
      take(client.consumer({ topics, from: 'earliest', ...options }), places.length)
}

function sendToAll(producer: ReturnType<Client['producer']>, places: TopicPartition[]) {
  return Promise.all(
    places.map(({ topic, partition }) => producer.send(topic, { partition, value: 'b' })),
  )
}

/** Their requests are the same at any size. */
const loads: Record<string, Load> = {
  'a loop': readAll({}),
  'a group that joins': readAll({ group: 'g', assignors: ['cooperative-sticky'] }),
  'a group that continues at its commits and commits':
    ({ cluster, client, topics, places }) =>
    async () => {
      for (const { topic, partition } of places)
        cluster.group('g').offsets.set(`${topic}-${partition}`, { offset: 0, leaderEpoch: 0 })
      const consumer = client.consumer({ topics, group: 'g' })
      await take(consumer, places.length)
      await consumer.commit()
    },
  'a seek in each partition':
    ({ client, topics, places }) =>
    () => {
      const onAssigned = () => {
        for (const place of places) consumer.seek(place, 'earliest')
      }
      const consumer = client.consumer({ topics, onAssigned })
      return take(consumer, places.length)
    },
  'a seek after each record':
    ({ client, topics, places }) =>
    async () => {
      const consumer = client.consumer({ topics, from: 'earliest' })
      let left = places.length
      for await (const record of consumer) {
        consumer.seek(record, 'latest')
        if (--left === 0) break
      }
    },
  'a run with a handler for each partition':
    ({ client, topics, places }) =>
    () => {
      const stop = new AbortController()
      let left = places.length
      const handler = () => void (--left === 0 && stop.abort())
      const options = { concurrency: 10_000, signal: stop.signal }
      return client.consumer({ topics, from: 'earliest' }).run(handler, options)
    },
  'a consumer whose leaders all change': async ({ cluster, client, world, topics, places }) => {
    cluster.start(2)
    reading(client.consumer({ topics, from: 'earliest' }))
    await world.pass(2000)
    for (const { topic, partition } of places) cluster.log(topic, partition).elect(2)
    return () => world.sleep(2000)
  },
  'a send to each partition':
    ({ client, places }) =>
    () =>
      sendToAll(client.producer(), places),
  listOffsets:
    ({ client, places }) =>
    () =>
      client.admin.listOffsets(places, 'latest'),
}

/** They make a request for each partition or topic. */
const stepwiseLoads: Record<string, Load> = {
  'an awaited send and a flush for each partition':
    ({ client, places }) =>
    async () => {
      const producer = client.producer()
      for (const { topic } of places) {
        await producer.send(topic, { value: 'b' })
        await producer.flush()
      }
    },
  'describeTopics for each topic':
    ({ client, topics }) =>
    async () => {
      for (const topic of topics) await client.admin.describeTopics([topic], { offsets: false })
    },
}

for (const [name, load] of Object.entries({ ...loads, ...stepwiseLoads })) {
  for (const unit of ['partitions', 'topics']) {
    t.test(`${name}, with ten times the ${unit}`, async (t) => {
      const at = (size: number) =>
        unit === 'topics' ? costOf(load, size, 1) : costOf(load, 1, size)
      const [few, many] = [await at(SIZE), await at(10 * SIZE)]
      const costs = JSON.stringify({ few, many })
      t.ok(few.calls > SIZE && many.calls <= 12 * few.calls, `calls: ${costs}`)
      t.ok(many.bytes <= 12 * few.bytes, `bytes: ${costs}`)
      t.ok(many.requests <= (name in loads ? 1 : 10) * few.requests, `requests: ${costs}`)
    })
  }
}

t.test(
  'a record costs a waiting consumer the same, however many partitions are idle',
  async (t) => {
    const load: Load = async ({ cluster, client, world, topics }) => {
      const { values } = reading(client.consumer({ topics }))
      await world.pass(3000)
      return async () => {
        for (const value of numbered(10)) {
          fill(cluster.log('t0'), [value])
          await world.sleep(10)
        }
        t.same(values, numbered(10))
      }
    }
    const few = await costOf(load, 1, SIZE)
    t.same(await costOf(load, 1, 10 * SIZE), few)
    t.same(await costOf(load, 10 * SIZE, 1), few)
  },
)
