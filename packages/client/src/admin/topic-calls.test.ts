// Topics as the admin client changes and describes them. On virtual time.

import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import { clientWorld } from '../testing/client-world.ts'

t.test('an unauthorized topic is not reported as missing', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  const { TOPIC_AUTHORIZATION_FAILED: errorCode } = errorCodes
  cluster.intercept = ({ api }) => {
    if (api !== 'Metadata') return undefined
    return { answer: { brokers: [], topics: [{ name: 'orders', errorCode, partitions: [] }] } }
  }
  const code = 'TOPIC_AUTHORIZATION_FAILED'
  await t.rejects(until(client.admin.describeTopics(['orders'])), { code, topic: 'orders' })
  await end()
})

t.test('topics that a quota delays are changed once it allows', async (t) => {
  const { world, cluster, client, until, end } = await clientWorld()
  const { admin } = client
  const { THROTTLING_QUOTA_EXCEEDED } = errorCodes
  const asked: unknown[] = []
  cluster.intercept = ({ api, body }) => {
    if (!/^(Create|Delete)/.test(api)) return undefined
    const names = (body as { topics: { name: string }[] }).topics.map(({ name }) => name)
    asked.push(names.join())
    const results = names.map((name, index) => {
      const errorCode = index > 0 || name === 'full' ? THROTTLING_QUOTA_EXCEEDED : 0
      return { name, errorCode, configs: [] }
    })
    const throttleTimeMs = names[0] === 'full' ? 60_000 : 1000
    return { answer: { throttleTimeMs, topics: results, responses: results, results } }
  }
  const created = await until(admin.createTopics([{ name: 'a' }, { name: 'b' }, { name: 'c' }]))
  t.match(created, [{ name: 'a' }, { name: 'b' }, { name: 'c' }])
  t.ok(world.now >= 2000)
  await until(admin.deleteTopics(['a', 'b']))
  t.same(asked, ['a,b,c', 'b,c', 'c', 'a,b', 'b'])
  const code = 'THROTTLING_QUOTA_EXCEEDED'
  await t.rejects(until(admin.createPartitions('full', 2)), { code }, 'not before the deadline')
  t.equal(await end(), 0)
})

t.test('a call that is aborted while a quota delays it leaves no timer', async (t) => {
  const { world, cluster, client, until, end } = await clientWorld()
  const errorCode = errorCodes.THROTTLING_QUOTA_EXCEEDED
  cluster.intercept = ({ api }) => {
    if (api !== 'CreateTopics') return undefined
    return { answer: { throttleTimeMs: 60_000, topics: [{ name: 'a', errorCode, configs: [] }] } }
  }
  const changed = new Error('changed my mind')
  const aborting = new AbortController()
  const options = { signal: aborting.signal, timeout: '5m' } as const
  const created = client.admin.createTopics({ name: 'a' }, options)
  await world.pass(1000)
  aborting.abort(changed)
  await t.rejects(until(created), changed)
  t.equal(await end(), 0)
})

t.test('a client that closes does not wait for the quota of a topic', async (t) => {
  const { world, cluster, client, until, end } = await clientWorld()
  const topics = [{ name: 'a', errorCode: errorCodes.THROTTLING_QUOTA_EXCEEDED, configs: [] }]
  cluster.intercept = ({ api }) =>
    api === 'CreateTopics' ? { answer: { throttleTimeMs: 60_000, topics } } : undefined
  const creation = client.admin.createTopics([{ name: 'a' }], { timeout: '5m' })
  creation.catch(() => {})
  await world.pass(100)
  await until(client.close())
  await t.rejects(until(creation), { code: 'CLOSED' })
  t.ok(world.now < 3000)
  await end()
})

t.test('a silent leader is reported in the same words as the time runs out', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders')
  cluster.intercept = ({ api }) => (api === 'ListOffsets' ? 'silence' : undefined)
  const messages: string[] = []
  const onUnavailable = ({ message }: Error) => void messages.push(message)
  const place = { topic: 'orders', partition: 0 }
  for (const timeout of [1000, 100])
    await until(client.admin.listOffsets([place], 'latest', { timeout, onUnavailable }))
  t.same(messages, Array(2).fill('orders-0: broker 1 does not respond'))
  await end()
})

t.test('an error rounds its timeout', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.intercept = () => 'silence'
  const created = client.admin.createTopics({ name: 'a' }, { timeout: 1473.0755 })
  await t.rejects(until(created), { message: /timed out after 1473 ms/ })
  await end()
})
