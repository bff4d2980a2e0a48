// An offset is not applied to a topic that was created again before the first response for that offset.
import t from 'tap'
import { withTopicId } from './consumer/topic-ids.ts'
import { type ClientWorld, clientWorld } from './testing/client-world.ts'
import { fill, type RawConsumer, reading } from './testing/reading.ts'
import { rawTopic } from './topic.ts'
import { fenceAndMark } from './transactions/transactional-producer.ts'

const place = { topic: 'orders', partition: 0 }

async function ordersWorld(brokers = 1) {
  const resets: string[] = []
  const made = await clientWorld(brokers, {
    onEvent: (event) => void (event.type === 'offsetReset' && resets.push(event.reason)),
  })
  const create = (...values: string[]): string => {
    const { id } = made.cluster.createTopic('orders')
    fill(made.cluster.log('orders'), values)
    made.cluster.group('g').offsets.clear()
    return id
  }
  return { ...made, resets, create, id: create('old') }
}

/** Ways to reach offset 1 of a topic with one record. */
const starts = {
  'an offset': { from: 1n },
  latest: { from: 'latest' },
  'a time': { from: new Date(5000) },
  'a trimmed start': { from: 'earliest' },
  'a seek': { from: 'earliest' },
  'a commit': { group: 'g' },
  'an offset in a group': { group: 'g', from: 1n },
  'latest in a group': { group: 'g', from: 'latest' },
} as const

function startAt(start: keyof typeof starts, { client, cluster }: ClientWorld, minBytes = 1) {
  if (start === 'a trimmed start') cluster.log('orders').startOffset = 1
  if (start === 'a commit')
    cluster.group('g').offsets.set('orders-0', { offset: 1, leaderEpoch: -1 })
  const consumer: RawConsumer = client.consumer({
    topics: 'orders',
    ...starts[start],
    minBytes,
    maxWait: '5s',
    onAssigned: () => void (start === 'a seek' && consumer.seek(place, 1n)),
  })
  return { consumer, ...reading(consumer) }
}

for (const start of Object.keys(starts) as (keyof typeof starts)[]) {
  for (const hindrance of ['minBytes', 'a pause', 'lost fetches']) {
    t.test(`${start} skips nothing of a new topic, in spite of ${hindrance}`, async (t) => {
      const made = await ordersWorld()
      const { cluster, world } = made
      const { consumer, values } = startAt(start, made, hindrance === 'minBytes' ? 2 : 1)
      cluster.intercept = ({ api, body }) => {
        // No record is as late as the time, so the lookup of an end follows.
        const isLastLookup = api === 'ListOffsets' && body.topics[0].partitions[0].timestamp < 0
        if (hindrance === 'a pause' && isLastLookup) consumer.pause()
        return hindrance === 'lost fetches' && api === 'Fetch' ? 'cut' : undefined
      }
      if (hindrance === 'a pause' && /offset|commit|seek/.test(start)) consumer.pause()
      await world.pass(4000)
      t.equal(consumer.position(place), 1n)
      cluster.intercept = () => undefined
      made.create('a', 'b')
      consumer.resume()
      await world.pass(30_000)
      t.same(values, ['a', 'b'])
      await made.end()
    })
  }

  t.test(`${start} counts for a topic that is newer than the client's metadata`, async (t) => {
    const made = await ordersWorld()
    await made.until(made.client.admin.listOffsets([place], 'latest'))
    made.create('a')
    const { values } = startAt(start, made)
    await made.world.pass(4000)
    fill(made.cluster.log('orders'), ['b'])
    await made.world.pass(30_000)
    t.same([values, made.resets], [['b'], []])
    await made.end()
  })
}

for (const [start, lookup] of [
  ['latest', 'ListOffsets'],
  ['a commit', 'OffsetFetch'],
] as const) {
  t.test(`a topic that is created right after ${lookup} is read from its start`, async (t) => {
    const made = await ordersWorld()
    const { cluster } = made
    cluster.intercept = () => {
      if (cluster.seen.at(-2)?.api !== lookup) return
      cluster.intercept = () => undefined
      made.create('a', 'b')
    }
    const { values } = startAt(start, made)
    await made.world.pass(30_000)
    t.same(values, ['a', 'b'])
    await made.end()
  })
}

async function pausedAtEnd(brokers = 1) {
  const made = await ordersWorld(brokers)
  const consumer = made.client.consumer({ topics: 'orders', from: 'earliest' })
  const { values } = reading(consumer)
  await made.world.pass(1000)
  consumer.pause()
  await made.world.pass(5000)
  return { ...made, consumer, values }
}

for (const during of ['a long outage', 'a deletion', 'a deletion that the client has seen']) {
  t.test(`a seek during ${during} skips nothing of a later topic`, async (t) => {
    const { client, cluster, consumer, values, world, create, until, end } = await pausedAtEnd()
    if (during === 'a long outage') cluster.kill(1)
    else cluster.topics.delete('orders')
    if (during.endsWith('seen')) await until(client.admin.describeCluster())
    consumer.seek(place, 0n)
    consumer.seek(place, 1n)
    await world.pass(100_000)
    if (during === 'a long outage') cluster.start(1)
    await world.pass(10_000)
    create('a', 'b')
    consumer.resume()
    await world.pass(30_000)
    t.same(values, ['old', 'a', 'b'])
    await end()
  })
}

t.test('a seek asks only the leader for the id, as other brokers may lag', async (t) => {
  const { cluster, consumer, world, end } = await pausedAtEnd(3)
  cluster.seen.length = 0
  for (let turn = 0; turn < 3; turn++) {
    consumer.seek(place, 1n)
    await world.pass(100)
  }
  t.same(
    cluster.requests('Metadata').map(({ broker }) => broker),
    [1, 1, 1],
  )
  await end()
})

t.test('a seek asks another broker for the id if the leader is silent', async (t) => {
  const { cluster, consumer, values, world, create, end } = await pausedAtEnd(3)
  cluster.freeze(1)
  consumer.seek(place, 1n)
  await world.pass(5000)
  create('a', 'b')
  cluster.thaw(1)
  consumer.resume()
  await world.pass(30_000)
  t.same(values, ['old', 'a', 'b'])
  await end()
})

t.test(
  'a paused consumer commits a seek into a new topic, although a refresh has failed',
  async (t) => {
    const made = await ordersWorld()
    const { cluster, world } = made
    const { consumer } = startAt('a commit', made)
    consumer.pause()
    await world.pass(5000)
    made.create('a', 'b', 'c')
    let requests = 0
    cluster.intercept = ({ api }) =>
      (api === 'Metadata' ? ++requests > 1 : api === 'ApiVersions' && requests > 0)
        ? 'cut'
        : undefined
    consumer.seek(place, 2n)
    await world.pass(3000)
    cluster.intercept = () => undefined
    await world.pass(20_000)
    await made.until(consumer.commit())
    t.equal(cluster.group('g').offsets.get('orders-0')?.offset, 2)
    t.equal(await made.end(), 0)
  },
)

t.test('the lookup of an id ends with its consumer', async (t) => {
  const { cluster, consumer, world, until, end } = await pausedAtEnd()
  cluster.kill(1)
  consumer.seek(place, 1n)
  await world.pass(3000)
  await until(consumer.close())
  await world.pass(10_000)
  cluster.seen.length = 0
  cluster.start(1)
  await world.pass(30_000)
  t.same(cluster.seen, [])
  t.equal(await end(), 0)
})

for (const [target, expected] of [
  [1n, ['old', 'b']],
  ['earliest', ['old', 'a', 'b']],
  ['latest', ['old']],
] as const) {
  t.test(`a seek to ${target} counts for the topic that has the name by then`, async (t) => {
    const { consumer, values, ...made } = await pausedAtEnd()
    made.create('a', 'b')
    consumer.seek(place, target)
    consumer.resume()
    await made.world.pass(30_000)
    t.same([values, made.resets], [expected, []])
    await made.end()
  })
}

for (const way of ['from', 'seek']) {
  t.test(`an offset in ${way} counts only for the declared topic id`, async (t) => {
    const { client, world, create, id, end } = await ordersWorld()
    create('new')
    const consumer = client.consumer({
      topics: withTopicId(rawTopic('orders'), id),
      from: way === 'from' ? 1n : 'earliest',
      onAssigned(): void {
        if (way === 'seek') consumer.seek(place, 1n)
      },
    })
    const { values } = reading(consumer)
    await world.pass(5000)
    t.same(values, ['new'])
    await end()
  })
}

t.test('the search for a marker ends when its topic is created again', async (t) => {
  const { cluster, client, create, until, end } = await ordersWorld()
  cluster.intercept = ({ api }) => {
    if (api === 'EndTxn') create('new')
    if (api === 'AddPartitionsToTxn' || api === 'EndTxn')
      return { answer: { throttleTimeMs: 0, errorCode: 0 } }
    if (api !== 'InitProducerId') return undefined
    return { answer: { errorCode: 0, producerId: 7, producerEpoch: 1 } }
  }
  const marked = fenceAndMark(client.producer({ transactionalId: 'id' }), [place])
  await t.rejects(until(marked), { code: 'UNKNOWN_TOPIC_ID', ...place })
  await end()
})
