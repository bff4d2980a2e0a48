// A producer during a cluster outage: records are delayed, not lost.

import t from 'tap'
import { clientWorld, outcomes } from './testing/client-world.ts'
import { answerers } from './testing/memory-answers.ts'
import { numbered, take } from './testing/reading.ts'

t.test('a producer keeps the metadata of topics it sends to, and survives an outage', async (t) => {
  const { cluster, client, until, world, end } = await clientWorld()
  cluster.createTopic('orders')
  const producer = client.producer()
  for (let minute = 0; minute < 7; minute += 1) {
    if (minute === 3) cluster.cutAll()
    await until(producer.send('orders', { value: 'tick' }))
    await world.pass(60_000)
  }
  cluster.kill(1)
  await world.pass(1000)
  const sent = producer.send('orders', { value: 'in the outage' })
  world.after(10_000, () => cluster.start(1))
  t.equal((await until(sent)).offset, 7n)
  await end()
})

t.test('the first record to a topic waits for the end of an outage', async (t) => {
  const { cluster, client, until, world, end } = await clientWorld()
  cluster.createTopic('orders')
  const producer = client.producer()
  cluster.kill(1)
  world.after(20_000, () => cluster.start(1))
  t.equal((await until(producer.send('orders', { value: 'a' }))).offset, 0n)
  cluster.kill(1)
  const late = client.producer({ deliveryTimeout: '30s' }).send('bills', { value: 'a' })
  const began = world.now
  t.match(await until(late.catch((error) => error)), { code: 'BROKER_UNREACHABLE' })
  t.ok(world.now - began >= 30_000)
  await until(outcomes([client.close()]))
  await end()
})

t.test('a response after the delivery timeout does not block later records', async (t) => {
  const { cluster, client, until, world, end } = await clientWorld()
  cluster.createTopic('orders')
  const producer = client.producer({ deliveryTimeout: '3s' })
  await until(producer.send('orders', { value: 'a' }))
  cluster.intercept = ({ api, body }) => {
    if (api !== 'Produce') return undefined
    cluster.intercept = () => undefined
    const partitionResponses = [{ index: 0, errorCode: 87, baseOffset: -1 }]
    return { answer: { responses: [{ topicId: body.topicData[0].topicId, partitionResponses }] } }
  }
  t.same(await until(outcomes([producer.send('orders', { value: 'bad' })])), ['INVALID_RECORD'])
  cluster.freeze(1)
  const late = producer.send('orders', { value: 'late' })
  t.same(await until(outcomes([late])), ['DELIVERY_TIMED_OUT'])
  // Now the broker finds a sequence gap where the rejected record was.
  cluster.thaw(1)
  await world.pass(1000)
  t.same(await until(outcomes([producer.send('orders', { value: 'b' })])), [undefined])
  t.same(cluster.log('orders').values(), ['a', 'b'])
  await end()
})

t.test('a call survives brokers that do not answer for a while', async (t) => {
  const { cluster, client, until, world, end } = await clientWorld()
  cluster.createTopic('orders')
  const fallSilent = () => {
    cluster.cutAll()
    cluster.intercept = () => 'silence'
  }
  fallSilent()
  world.after(10_000, () => {
    cluster.cutAll()
    cluster.intercept = () => undefined
  })
  t.equal((await until(client.admin.describeCluster())).brokers.length, 1)
  fallSilent()
  const late = client.admin.describeCluster({ timeout: '10s' })
  t.same(await until(outcomes([late])), ['BROKER_UNREACHABLE'])
  await end()
})

t.test('closing with a timeout rejects pending records when it expires', async (t) => {
  const { cluster, client, until, world, end } = await clientWorld()
  cluster.createTopic('orders')
  const producer = client.producer()
  await until(producer.send('orders', { value: 'first' }))
  const consumer = client.consumer({
    topics: 'orders',
    group: 'billing',
    onRevoked: () => new Promise<void>(() => {}),
  })
  await until(take(consumer, 1))
  cluster.intercept = ({ api }) => (api === 'Produce' ? 'silence' : undefined)
  const sends = numbered(3).map((value) => producer.send('orders', { value }))
  const begun = world.now
  const closing = client.close({ timeout: '5s' })
  t.same(await until(outcomes(sends)), ['CLOSED', 'CLOSED', 'CLOSED'])
  await until(closing)
  t.ok(world.now - begun < 10_000, `${world.now - begun} ms`)
  t.equal(await end(), 0, 'nothing is pending')
})

t.test('a response counts even if metadata briefly omits the broker that sends it', async (t) => {
  const { cluster, client, until, world, end } = await clientWorld()
  cluster.createTopic('orders')
  const producer = client.producer({ idempotent: false })
  await until(producer.send('orders', { value: 'a' }))
  cluster.intercept = ({ api, broker, body, version }) => {
    const answer = answerers[api]?.(cluster, broker, body, version)
    if (api === 'Produce') return { answer: world.sleep(1000).then(() => answer) }
    return api === 'Metadata' ? { answer: { ...(answer as object), brokers: [] } } : { answer }
  }
  const sent = producer.send('orders', { value: 'b' })
  await world.pass(100)
  await until(client.admin.describeCluster())
  await world.pass(100)
  cluster.intercept = () => undefined
  await until(sent)
  t.same(cluster.log('orders').values(), ['a', 'b'])
  await end()
})

t.test('a quorum without a leader is called that', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  const state = { leaderId: -1, leaderEpoch: 0, highWatermark: 0, currentVoters: [], observers: [] }
  const partitions = [{ partitionIndex: 0, errorCode: 6, ...state }]
  const answer = {
    errorCode: 0,
    nodes: [],
    topics: [{ topicName: '__cluster_metadata', partitions }],
  }
  cluster.intercept = ({ api }) => (api === 'DescribeQuorum' ? { answer } : undefined)
  const message = 'the controller quorum has no leader'
  await t.rejects(until(client.admin.describeQuorum({ timeout: '3s' })), { message })
  await end()
})
