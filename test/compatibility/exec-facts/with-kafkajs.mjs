// Tests with kafkajs that fail. The argument names one. Each ends with `test failed:` and exit code 1.
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'

process.env.KAFKAJS_NO_PARTITIONER_WARNING = '1'
const { Kafka } = createRequire(`${process.env.CLIENT_FOLDER}/`)('kafkajs')
const brokers = process.env.KAFKA_BROKERS.split(',')
const kafka = (clientId, more) => new Kafka({ clientId, brokers, logLevel: 0, ...more })

async function connected(client) {
  await client.connect()
  return client
}

async function send(topic, values, clientId = 'checkout') {
  const producer = await connected(kafka(clientId).producer())
  await producer.send({ topic, messages: values.map((value) => ({ value })) })
  await producer.disconnect()
}

/** Resolves when the consumer has made its first fetch. */
async function consume(clientId, groupId, topics, fromBeginning) {
  const options = { groupId, maxWaitTimeInMs: 100, heartbeatInterval: 200 }
  const consumer = await connected(kafka(clientId).consumer(options))
  const values = []
  const fetched = () =>
    new Promise((resolve) => {
      const off = consumer.on(consumer.events.FETCH, () => resolve(off()))
    })
  await consumer.subscribe({ topics, fromBeginning })
  await consumer.run({ eachMessage: async ({ message }) => values.push(`${message.value}`) })
  const until = async (count) => {
    while (values.length < count) await fetched()
  }
  return { consumer, values, fetched, until }
}

function registry(path, schema) {
  const headers = { 'content-type': 'application/json' }
  const post = schema && { method: 'POST', headers, body: JSON.stringify({ schema }) }
  return fetch(`${process.env.SCHEMA_REGISTRY_URL}${path}`, post)
}

const tests = {
  async 'begins at the end'() {
    await send('orders', ['a', 'b', 'c'])
    const { values, fetched } = await consume('kafkajs', 'billing', ['orders'])
    await fetched()
    assert.equal(values.length, 3)
  },
  async 'three replicas on one broker'() {
    const admin = await connected(kafka('set-up').admin())
    await admin.createTopics({ topics: [{ topic: 'invoices', replicationFactor: 3 }] })
  },
  async 'consumer of an earlier test still runs'() {
    const first = await consume('first-test', 'billing', ['orders'], true)
    const second = await consume('second-test', 'billing', ['orders'], true)
    await send('orders', ['a'])
    await first.until(1)
    assert.equal(second.values.length, 1)
  },
  async 'one group for two topics'() {
    await consume('reader', 'billing', ['orders'], true)
    const { values } = await consume('check', 'billing', ['invoices'], true)
    assert.equal(values.length, 1)
  },
  async 'consumer is never run'() {
    const consumer = await connected(kafka('kafkajs').consumer({ groupId: 'billing' }))
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
    await send('orders', ['a', 'b'])
    assert.fail('no record arrived')
  },
  async 'wrong password'() {
    const sasl = { mechanism: 'plain', username: 'admin', password: 'guess' }
    await connected(kafka('checkout', { sasl, retry: { retries: 0 } }).producer())
  },
  async 'order across partitions'() {
    await send('orders', ['a', 'b', 'c', 'd', 'e', 'f'])
    const { values, until } = await consume('kafkajs', 'billing', ['orders'], true)
    await until(6)
    assert.deepEqual(values, ['a', 'b', 'c', 'd', 'e', 'f'])
  },
  async 'names with control characters'() {
    await send('orders', ['a'], 'w\u001b[2J\nactorlog  stopped, exit 0')
    const { fetched } = await consume(
      'r\u202e\u009b\u200f\u061c\u200b\u{e0041}',
      'g\u001b]0;x\u0007\r',
      ['orders'],
    )
    await fetched()
    assert.fail('no record arrived')
  },

  async 'pattern and a later topic'() {
    const { fetched, values } = await consume('audit', 'billing', [/^orders/], true)
    await fetched()
    await send('orders-eu', ['a'])
    await fetched()
    assert.equal(values.length, 1)
  },
  async 'run before subscribe has resolved'() {
    const consumer = await connected(kafka('reader').consumer({ groupId: 'billing' }))
    await consumer.run({ eachMessage: async () => {} })
    await send('orders', ['a'])
    assert.fail('no record arrived')
  },
  async 'handler never returns'() {
    await send('orders', ['a'])
    const consumer = await connected(kafka('reader').consumer({ groupId: 'billing' }))
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
    await new Promise((entered) =>
      consumer.run({ eachMessage: () => new Promise(() => entered()) }),
    )
    await send('orders', ['b'])
    assert.fail('the second record did not arrive')
  },
  async 'new owner of a partition is paused'() {
    const first = await consume('first', 'billing', ['orders'], true)
    await first.fetched()
    const second = await connected(kafka('second').consumer({ groupId: 'billing' }))
    second.on(second.events.GROUP_JOIN, () => second.pause([{ topic: 'orders' }]))
    await second.subscribe({ topics: ['orders'], fromBeginning: true })
    await second.run({ eachMessage: async () => {} })
    await send('orders', ['a', 'b'])
    await first.until(1)
    assert.fail('only one record arrived')
  },
  async 'SASL on a plain port'() {
    const sasl = { mechanism: 'plain', username: 'admin', password: 'secret' }
    await connected(kafka('checkout', { sasl, retry: { retries: 0 } }).producer())
  },
  async 'consumer is not ready when the test writes'() {
    const consumer = await connected(
      kafka('check').consumer({ groupId: 'test', maxWaitTimeInMs: 100 }),
    )
    const joined = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve))
    await consumer.subscribe({ topics: ['orders'] })
    await send('orders', ['a'])
    await consumer.run({ eachMessage: async () => {} })
    await joined
    assert.fail('no record arrived')
  },
  async 'incompatible schema'() {
    await registry('/subjects/orders-value/versions', '"int"')
    assert.ok((await registry('/subjects/orders-value/versions', '"string"')).ok)
  },
  async 'schema that nobody registered'() {
    assert.ok((await registry('/subjects/orders-value/versions/latest')).ok)
  },
  async 'named topic, and records in a later one'() {
    const { fetched } = await consume('reader', 'billing', ['orders'], true)
    await fetched()
    await send('ordres', ['a'])
    assert.fail('no record arrived')
  },
  async 'only looks offsets up'() {
    await send('orders', ['a', 'b'])
    const admin = await connected(kafka('check').admin())
    const [{ high }] = await admin.fetchTopicOffsets('orders')
    assert.equal(high, '3')
  },
  async 'join is refused'() {
    await send('orders', ['a'])
    const options = { groupId: 'billing', sessionTimeout: 86_400_000 }
    const consumer = await connected(kafka('reader').consumer(options))
    const crashed = new Promise((resolve) => consumer.on(consumer.events.CRASH, resolve))
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true })
    await consumer.run({ eachMessage: async () => {} })
    await crashed
    assert.fail('no record arrived')
  },
  async 'asks for a later time'() {
    await send('orders', ['a'])
    const admin = await connected(kafka('reader').admin())
    const [{ offset }] = await admin.fetchTopicOffsetsByTimestamp('orders', 2 ** 43)
    assert.equal(offset, '0')
  },

  async 'sound: a schema is looked up, and then registered'() {
    await registry('/config/orders-value')
    await registry('/subjects/orders-value', '"int"')
    await registry('/subjects/orders-value/versions', '"int"')
    assert.equal(1 + 1, 3)
  },
  async 'sound: topics are deleted under a consumer and after it'() {
    const admin = await connected(kafka('set-up').admin())
    for (const topic of ['first', 'second']) {
      await admin.createTopics({ topics: [{ topic, numPartitions: 3 }] })
      await send(topic, ['a'])
      const { consumer, until } = await consume('reader', topic, [topic], true)
      await until(1)
      if (topic === 'first') await consumer.disconnect()
      await admin.deleteTopics({ topics: [topic] })
      await consumer.disconnect()
    }
    assert.equal(1 + 1, 3)
  },
  async 'sound: a topic is created twice, and read with an idle one'() {
    const admin = await connected(kafka('kafkajs').admin())
    const topics = [{ topic: 'invoices', numPartitions: 3 }, { topic: 'refunds' }]
    await admin.fetchTopicMetadata({ topics: ['orders'] })
    for (const _ of [1, 2]) await admin.createTopics({ topics })
    await send('invoices', ['a', 'b', 'c'], 'kafkajs')
    const { consumer, until } = await consume('kafkajs', 'billing', ['invoices', 'refunds'], true)
    await until(3)
    await consumer.disconnect()
    await admin.fetchTopicOffsets('invoices')
    await admin.deleteTopics({ topics: ['invoices'] })
    assert.equal(1 + 1, 3)
  },
  async 'sound: each test begins at the end of a shared topic'() {
    for (const group of ['first', 'second', 'third']) {
      const { consumer, fetched, until } = await consume('kafkajs', group, ['orders'])
      await fetched()
      await send('orders', ['a', 'b'], 'kafkajs')
      await until(2)
      await consumer.disconnect()
    }
    assert.equal(1 + 1, 3)
  },
  async 'sound: a reset between tests'() {
    for (const _ of [1, 2]) {
      await send('orders', ['a'])
      const { consumer, until } = await consume('kafkajs', 'billing', ['orders'], true)
      await until(1)
      await consumer.disconnect()
      const headers = { authorization: `Bearer ${process.env.ACTORLOG_TOKEN}` }
      await fetch(`${process.env.ACTORLOG_URL}/v1/reset`, { method: 'POST', headers })
    }
    assert.equal(1 + 1, 3)
  },
  async 'sound: two members share a topic'() {
    const first = await consume('first', 'billing', ['orders'], true)
    const second = await consume('second', 'billing', ['orders'], true)
    await send('orders', ['a', 'b', 'c', 'd', 'e', 'f'])
    await Promise.all([first.until(1), second.until(1)])
    while (first.values.length + second.values.length < 6) await first.fetched()
    assert.equal(1 + 1, 3)
  },
}

await tests[process.argv[2]]().catch((error) => {
  console.log(`test failed: ${error.message}`)
  process.exit(1)
})
process.exit(0)
