// The history and its three facts, as a fixture gets them from the HTTP API. kafkajs is the client, as in most reports.

import { once } from 'node:events'
import { createRequire } from 'node:module'
import { connect } from 'node:net'
import { connect as connectSecurely } from 'node:tls'
import { eventually } from '@actorlog/assert/eventually'
import { idleBrokerWaitMs, RUN_HISTORY } from '@actorlog/cluster-history/facts'
import { encodeRequest } from '@actorlog/protocol'
import {
  apiVersionsApi,
  fetchApi,
  joinGroupApi,
  listGroupsApi,
  metadataApi,
} from '@actorlog/protocol/client'
import kafkajs, { type Consumer, type ConsumerRunConfig, Kafka } from 'kafkajs'
import t from 'tap'
import { Cluster } from '../cluster/cluster.ts'
import type { ClusterOptions } from '../cluster/cluster-options.ts'
import { withCluster } from '../test/test-cluster.ts'

const LOOKS_MAX = 20_000

async function started(options: ClusterOptions = {}, config = {}) {
  const cluster = await Cluster.start(
    {
      brokers: 1,
      port: 'auto',
      http: true,
      config: { 'group.min.session.timeout.ms': 100 },
      ...options,
    },
    { secure: (it) => ({ brokerOptions: { ...it, history: RUN_HISTORY } }) },
  )
  const { url, token } = cluster.http
  const call = (path: string, method = 'GET') =>
    fetch(`${url}/v1/${path}`, { method, headers: { authorization: `Bearer ${token}` } })
  const json = async (path: string) => JSON.parse(await (await call(path)).text())
  const lines = async (query = '') =>
    (await (await call(`history?format=text${query}`)).text())
      .split('\n')
      .slice(1)
      // On a slow machine, the spare connection of kafkajs looks like a client that waits in vain.
      .filter((line) => !/had a connection .* request/.test(line))
      .map((line) =>
        line
          .replace(/^ *\d+\.\d\d {2}/, '')
          .replace(/ {2,}/, ' ')
          .replace(/ \(over .*/, ''),
      )
  const brokers = cluster.bootstrapServers.split(',')
  const kafka = (clientId: string) => new Kafka({ brokers, clientId, logLevel: 0 })
  const producer = kafka('shop').producer({
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
  })
  const consumers: Consumer[] = []
  await cluster.admin.createTopics({ name: 'orders', partitions: 1, config })
  // Creates the topic of the coordinators.
  await cluster.admin.alterGroupOffsets('other', [{ topic: 'orders', partition: 0, offset: 0n }])
  await producer.connect()
  await call('mark', 'POST')
  return {
    ...{ cluster, call, json, lines, kafka },
    facts: async (kind: string) =>
      (await json('facts')).facts.filter((it: { kind: string }) => it.kind === kind),
    send: (count: number, topic = 'orders') =>
      producer.send({
        topic,
        messages: Array.from({ length: count }, () => ({ key: 'tea', value: 'a-secret' })),
      }),
    async shows(line: RegExp) {
      for (let look = 0; look < LOOKS_MAX; look++)
        if ((await lines()).some((it) => line.test(it))) return
      throw new Error(`${line} is not in ${await lines()}`)
    },
    async consume(run: ConsumerRunConfig = {}, settings = {}) {
      const consumer = kafka('billing').consumer({
        groupId: 'invoices',
        maxWaitTimeInMs: 50,
        ...settings,
      })
      consumers.push(consumer)
      await consumer.subscribe({ topic: 'orders', fromBeginning: true })
      await consumer.run({ eachMessage: async () => {}, ...run })
      return consumer
    },
    async [Symbol.asyncDispose]() {
      await Promise.all([producer, ...consumers].map((it) => it.disconnect()))
      await cluster.close()
    },
  }
}

t.test('a commit that is one too low sends the last record again', async (t) => {
  await using world = await started()
  await world.send(3)
  const first = await world.consume({ autoCommit: false })
  await world.shows(/was sent/)
  await first.commitOffsets([{ topic: 'orders', partition: 0, offset: '2' }])
  await first.disconnect()
  await world.consume({ autoCommit: false })
  await world.shows(/again/)
  t.same(
    (await world.lines()).filter((it) => !it.includes('asked to join')),
    [
      'shop wrote orders-0 offsets 0 to 2',
      'billing joined group "invoices", and got orders-0',
      'billing was sent orders-0 offsets 0 to 2',
      'billing committed orders-0 to resume at 2 for "invoices"',
      'billing left group "invoices"',
      'billing #2 joined group "invoices", and got orders-0',
      'billing #2 began to read orders-0 at offset 2: the committed offset',
      'billing #2 was sent orders-0 offset 2 again',
    ],
  )
  const fact = { group: 'invoices', client: 'billing', firstOffset: 2, lastOffset: 2, times: 1 }
  t.match(await world.facts('repeated-records'), [fact])
  t.notMatch(JSON.stringify(await world.json('history')), /"tea"|a-secret/)
  t.same(await world.lines('&client=shop'), ['shop wrote orders-0 offsets 0 to 2'])
  t.same(await world.lines('&group=other'), [])
  t.match(await world.json('history?since=start&group=other'), { events: [{ kind: 'committed' }] })
  t.match(await world.json('history?topic=orders&tail=1'), {
    events: [{ isAgain: true }],
  })
  t.ok((await world.lines('&topic=orders')).includes('billing left group "invoices"'))
  t.same(await world.lines('&topic=other'), [])
  t.equal((await world.call('history?tail=-1')).status, 400)
})

t.test('a handler that throws refetches its record, and another group does not', async (t) => {
  await using world = await started()
  await world.send(1)
  let calls = 0
  const eachMessage = async () => {
    if (++calls < 3) throw new Error('the database is down')
  }
  await world.consume({ eachMessage }, { retry: { initialRetryTime: 5, retries: 5 } })
  await world.shows(/committed/)
  await world.consume({}, { groupId: 'audit' })
  await world.shows(/committed .* "audit"/)
  t.same(
    (await world.lines()).filter((it) => /sent|refetched/.test(it)),
    [
      'billing was sent orders-0 offset 0 for "invoices"',
      `billing refetched orders-0 offset 0 for "invoices" (2 times), as after a handler's error, a seek, a pause or a rebalance`,
      'billing was sent orders-0 offset 0 for "audit"',
    ],
  )
  t.match(await world.facts('repeated-records'), [{ group: 'invoices', times: 2, isRefetch: true }])
  const { events } = await world.json('history')
  t.match(
    events.filter((it: { isRefetch?: boolean }) => it.isRefetch),
    [{ isAgain: true }],
  )
})

t.test('a member whose session has expired is sent its record again', async (t) => {
  await using world = await started()
  await world.send(1)
  const eachMessage = () =>
    world.shows(/^billing was removed from "invoices": no heartbeat for 2 s$/)
  await world.consume({ eachMessage }, { sessionTimeout: 2_000, heartbeatInterval: 100 })
  await world.shows(/was sent orders-0 offset 0 again$/)
  t.match(await world.facts('repeated-records'), [{ group: 'invoices', firstOffset: 0 }])
})

t.test('a typo creates a topic, and a producer brings a deleted topic back', async (t) => {
  await using world = await started()
  await world.send(1, 'ordres')
  await world.cluster.admin.deleteTopics(['orders'])
  await world.send(1)
  t.same(
    (await world.lines()).filter((it) => it.includes(' topic ')),
    [
      'shop auto-created topic "ordres", with 1 partition',
      'actorlog deleted topic "orders"',
      'shop auto-created topic "orders" again, with 1 partition',
    ],
  )
  t.match(await world.facts('auto-created-topic'), [
    { client: 'shop', topic: 'orders', isAgain: true },
    { client: 'shop', topic: 'ordres', isAgain: false },
  ])
  await world.consume()
  await world.shows(/was sent/)
  t.match(await world.facts('auto-created-topic'), [{ topic: 'ordres' }])
})

for (const [cause, config] of [
  ['retention', { 'retention.ms': '1' }],
  ['compaction', { 'cleanup.policy': 'compact', 'max.compaction.lag.ms': '1' }],
] as const) {
  t.test(`the timing fast says that its ${cause} has removed records`, async (t) => {
    await using world = await started({ timing: 'fast' }, config)
    await world.send(3)
    // Only a later write closes the segment.
    for (const end = Date.now() + 5; Date.now() < end;);
    await world.send(1)
    await world.shows(
      new RegExp(`deleted .*offsets 0 to [23] by ${cause}.*because of the timing fast`),
    )
    t.match(await world.facts('removed-by-timing'), [
      { cause, topic: 'orders', message: /timing fast/ },
    ])
  })
}

t.test('the timing fast says that it has removed a member, and blames no heartbeat', async (t) => {
  await using world = await started({ timing: 'fast' })
  const socket = connect(Number(world.cluster.bootstrapServers.split(':')[1]), '127.0.0.1')
  const header = { apiVersion: 2, correlationId: 1, clientId: 'billing' }
  const protocols = [{ name: 'range', metadata: new Uint8Array() }]
  const times = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 }
  const join = { groupId: 'other', memberId: '', protocolType: 'consumer', protocols, ...times }
  socket.write(Buffer.concat(encodeRequest(joinGroupApi, header, join)))
  await once(socket, 'data')
  socket.end()
  await world.shows(
    /^billing was removed from "other": it had closed its connections, and the timing fast/,
  )
  t.match(await world.facts('removed-by-timing'), [
    { cause: 'disconnected', client: 'billing', group: 'other' },
  ])
})

t.test('a consumer that sleeps for a broker without its partitions is seen to wait', async (t) => {
  await using world = await started({ brokers: 2, timing: 'fast' })
  await world.send(1)
  const consumer = await world.consume({}, { maxWaitTimeInMs: 5_000 })
  await world.shows(/committed/)
  await consumer.disconnect()
  const { waits } = await world.cluster.ownBrokers.history.read('run')
  t.match(waits, [{ of: 'idle-broker', client: 'billing', fetchedBrokers: 1 }])
  t.ok(idleBrokerWaitMs(waits, 2) > 0)
  t.equal(idleBrokerWaitMs(waits, 1), 0)
})

for (const threads of [false, true]) {
  t.test(
    `the history outlasts a killed broker, and says what may be missing; threads: ${threads}`,
    async (t) => {
      await using world = await started({ threads })
      await world.send(2)
      await world.cluster.chaos.kill(1)
      const [first, ...rest] = await world.lines()
      t.equal(first, 'shop wrote orders-0 offsets 0 to 1')
      t.match(rest.join('\n'), /may have lost the last events of broker 1/)
      t.match(rest.join('\n'), /broker 1 killed/)
      t.match(await world.json('facts'), { incomplete: 'broker-down', records: 2, facts: [] })
    },
  )
}

t.test(
  'a consumer that takes aborted records is told from a consumer that skips them',
  async (t) => {
    await using world = await started()
    const producer = world.kafka('shop').producer({ transactionalId: 'checkout' })
    await producer.connect()
    const transaction = await producer.transaction()
    await transaction.send({ topic: 'orders', messages: [{ value: 'a' }] })
    await transaction.abort()
    await producer.disconnect()
    await world.consume({}, { readUncommitted: true })
    await t.resolves(world.shows(/^billing was sent orders-0 offset 0, as read_uncommitted$/))
    await world.consume({}, { groupId: 'audit' })
    await t.resolves(world.shows(/offset 0 for "audit", with aborted records that it skips$/))
  },
)

t.test('a transactional id on a plain batch opens no transaction', async (t) => {
  await using world = await started()
  const socket = connect(Number(world.cluster.bootstrapServers.split(':')[1]), '127.0.0.1')
  const require = createRequire(import.meta.url)
  const topicData = [
    { topic: 'orders', partitions: [{ partition: 0, messages: [{ value: 'a' }] }] },
  ]
  const request = require('kafkajs/src/protocol/requests/produce/v3/request')({
    acks: -1,
    timeout: 9_000,
    transactionalId: '',
    topicData,
  })
  socket.end(
    (await require('kafkajs/src/protocol/request')({ correlationId: 1, clientId: 'shop', request }))
      .buffer,
  )
  await once(socket, 'data')
  t.same(await world.lines(), ['shop wrote orders-0 offset 0'])
  t.same(await world.facts('open-transaction'), [])
})

t.test('events that fill several messages between threads all arrive', async (t) => {
  await using world = await started({ threads: true })
  const socket = connect(Number(world.cluster.bootstrapServers.split(':')[1]), '127.0.0.1')
  const header = { apiVersion: 4, correlationId: 1, clientId: '\u0001'.repeat(250) }
  const topics = Array.from({ length: 9_000 }, (_, at) => ({ name: `missing-${at}` }))
  socket.end(
    Buffer.concat(encodeRequest(metadataApi, header, { topics, allowAutoTopicCreation: false })),
  )
  await once(socket.resume(), 'close')
  await world.send(1)
  t.match(await world.json('history?tail=1'), { omitted: 9_000, events: [{ kind: 'written' }] })
})

t.test('a mocked date moves no time of the history', async (t) => {
  await using world = await started({ threads: true })
  const { now } = Date
  await world.send(1)
  Date.now = () => now() + 86_400_000
  const { events } = await world.cluster.ownBrokers.history.events('mark').finally(() => {
    Date.now = now
  })
  t.same(
    events.map((it) => it.timestamp < now() + 1),
    [true],
  )
})

t.test('a client that gives up in the TLS handshake or before its login gets a line', async (t) => {
  await using world = await Cluster.start({
    brokers: 1,
    port: 'auto',
    tls: true,
    sasl: { username: 'admin', password: 'a-secret' },
  })
  const { history } = world.ownBrokers
  await history.begin(RUN_HISTORY)
  const address = { host: '127.0.0.1', port: Number(world.bootstrapServers.split(':')[1]) }
  await once(connectSecurely(address), 'error')
  const header = { apiVersion: 0, correlationId: 1, clientId: 'shop' }
  const socket = connectSecurely({ ...address, ca: world.ca })
  socket.write(Buffer.concat(encodeRequest(apiVersionsApi, header, {})))
  await once(socket, 'data')
  socket.end()
  const stalls = async () =>
    (await history.events('run')).events.flatMap((it) =>
      it.kind === 'connection-stalled' && it.isClosed ? `${it.stage} ${it.client}` : [],
    )
  await eventually(async () => (await stalls()).length >= 2)
  t.same((await stalls()).sort(), ['sasl shop', 'tls undefined'])
})

t.test("the library's consumer says that its loop was too slow", async (t) => {
  await using world = await started()
  await world.send(1)
  await using consumer = world.cluster.consumer({
    group: 'audit',
    topics: 'orders',
    from: 'earliest',
    maxPollInterval: '1s',
  })
  await consumer[Symbol.asyncIterator]().next()
  await t.resolves(
    world.shows(/left group "audit": the loop has exceeded its maxPollInterval of 1000 ms$/),
  )
})

t.test(
  'a client that only gets metadata has a line with the advertised address, until it goes on',
  async (t) => {
    await using world = await Cluster.start({ brokers: 1, port: 'auto', advertise: '127.0.0.2' })
    const { history } = world.ownBrokers
    await history.begin(RUN_HISTORY)
    const port = Number(world.bootstrapServers.split(':')[1])
    const socket = connect(port, '127.0.0.1')
    const header = { apiVersion: 1, correlationId: 1, clientId: 'shop' }
    const addressesAfter = async (request: readonly Uint8Array[]) => {
      socket.write(Buffer.concat(request))
      await once(socket, 'data')
      return (await history.events('run')).events.flatMap((it) =>
        it.kind === 'metadata-unfollowed' ? it.address : [],
      )
    }
    t.same(await addressesAfter(encodeRequest(metadataApi, header, { topics: null })), [])
    t.same(
      await addressesAfter(encodeRequest(metadataApi, header, { topics: [{ name: 'orders' }] })),
      [`127.0.0.2:${port}`],
    )
    t.same(await addressesAfter(encodeRequest(listGroupsApi, header, {})), [])
    const other = { ...header, clientId: 'lister' }
    const asked = encodeRequest(metadataApi, other, { topics: [{ name: 'orders' }] })
    t.same(await addressesAfter(asked), [`127.0.0.2:${port}`])
    const fetch = encodeRequest(
      fetchApi,
      { ...header, apiVersion: 11 },
      { maxWaitMs: 0, minBytes: 0, topics: [] },
    )
    t.same(
      await addressesAfter(fetch),
      [],
      'another client of the host has shown that the address works',
    )
    socket.destroy()
  },
)

t.test('names stay text', async (t) => {
  await using world = await started()
  await using client = await Cluster.connect(world.cluster.bootstrapServers, {
    clientId: '\u001b[2J\n\u009b',
  })
  await client.admin.alterGroupOffsets('a\n\u202e"', [
    { topic: 'orders', partition: 0, offset: 0n },
  ])
  t.equal(
    (await world.lines()).at(-1),
    '"\\u001b[2J\\n\\u009b" committed orders-0 to resume at 0 for "a\\n\\u202e\\"", without being a member',
  )
})

t.test('a failing test gets the end of its history, all of it, or none', async (t) => {
  const report = async (options: object): Promise<string[]> => {
    const body = withCluster({ brokers: 1, topics: ['set-up'], ...options }, async ({ admin }) => {
      await admin.createTopics(Array.from({ length: 40 }, (_, at) => ({ name: `topic-${at}` })))
      throw new Error('it failed')
    })
    return (await body().catch((error) => error.message)).split('\n').filter(Boolean)
  }
  const end = await report({})
  t.match(end[1], /^actorlog's history of the test, in seconds after [\d:.]{12}:$/)
  t.equal(end[2], "(10 earlier lines; the option history: 'all' shows all)")
  t.equal(end.length, 33)
  t.equal((await report({ history: 'all' })).length, 42)
  t.same(await report({ history: 'none' }), ['it failed'])
  t.match(await report({ history: true }), [/history must be 'end', 'all' or 'none'/])
})
