// The facts of one test, as a fixture gets them from the HTTP API.

import { eventually } from '@actorlog/assert/eventually'
import { notesOf, outcomeOf } from '@actorlog/cluster-history/facts'
import t from 'tap'
import { Cluster } from '../cluster/cluster.ts'
import type { ClusterOptions } from '../cluster/cluster-options.ts'

async function started(options: ClusterOptions = {}) {
  const cluster = await Cluster.start({ brokers: 1, port: 'auto', http: true, ...options })
  const { url, token } = cluster.http
  const call = (path: string, method = 'GET') =>
    fetch(`${url}/v1/${path}`, { method, headers: { authorization: `Bearer ${token}` } })
  const outcome = async (query = '') => JSON.parse(await (await call(`facts${query}`)).text())
  const notes = async () => [(await cluster.ownBrokers.history.read('mark')).activity ?? []].flat()
  return {
    cluster,
    call,
    outcome,
    facts: async () => (await outcome()).facts,
    mark: () => call('mark', 'POST'),
    async send(name: string) {
      await cluster.admin.createTopics({ name }, { ifNotExists: true })
      await cluster.producer().send(name, { value: 'a', partition: 0 })
    },
    connect: (clientId: string) => Cluster.connect(cluster.bootstrapServers, { clientId }),
    async untilFetched(client: string) {
      await eventually(
        async () =>
          (await notes()).some((it) => it.readings.some((each) => each.client === client)),
        { intervalMs: 0 },
      )
    },
    [Symbol.asyncDispose]: () => cluster.close(),
  }
}

for (const path of ['mark', 'reset']) {
  t.test(`the facts begin at POST /v1/${path}`, async (t) => {
    await using world = await started({ brokers: 2 })
    t.match(await world.outcome(), { incomplete: 'no-mark', facts: [] })
    await world.call(path, 'POST')
    await world.send('first')
    await world.call(path, 'POST')
    t.equal(await (await world.call('facts?format=text')).text(), '')
    const before = Date.now()
    await world.send('second')
    const outcome = await world.outcome()
    const fact = { kind: 'unread-records', topic: 'second', records: 1, cause: 'no-consumer' }
    t.match(outcome, { clients: 1, topics: 1, records: 1, incomplete: null, facts: [fact] })
    t.ok(outcome.facts[0].timestamp >= before && outcome.facts[0].timestamp <= Date.now())
    t.match(
      await (await world.call('facts?format=text')).text(),
      /^actorlog's brokers saw this during the test:\n- [\d:.]{12} 1 record .* "second" [^\n]*$/,
    )
  })
}

t.test('format=set-up has the history, and no facts', async (t) => {
  await using world = await started()
  await world.mark()
  await world.send('seed')
  const text = await (await world.call('facts?format=set-up')).text()
  t.match(text, /^actorlog's history of the set-up.*wrote seed-0/s)
  t.notMatch(text, /saw this/)
})

t.test('all=true lists every fact by its time, and a wrong query is refused', async (t) => {
  await using world = await started()
  await world.mark()
  const topics = ['a', 'b', 'c', 'd', 'e']
  for (const topic of topics) await world.send(topic)
  t.match(await world.outcome(), { facts: { length: 3 }, factsOmitted: 2 })
  const { facts } = await world.outcome('?all=true')
  t.match(
    facts,
    topics.map((topic) => ({ topic })),
  )
  t.equal((await world.call('facts?format=xml')).status, 400)
})

t.test('a consumer that an earlier test has left running has no facts of its own', async (t) => {
  await using world = await started()
  await world.cluster.admin.createTopics({ name: 'orders', partitions: 1 })
  await world.mark()
  await using client = await world.connect('left-over')
  await using consumer = client.consumer({ group: 'billing', topics: 'orders' })
  void consumer[Symbol.asyncIterator]().next()
  await world.untilFetched('left-over')
  await t.rejects(client.admin.describeTopics(['ordres']), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
  t.match(await world.facts(), [{ kind: 'missing-topic' }, { kind: 'empty-topic' }])
  await world.mark()
  await world.untilFetched('left-over')
  await t.rejects(client.admin.describeTopics(['ordres']), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
  t.same(await world.facts(), [])
  await t.rejects(client.admin.describeTopics(['invoices']), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
  t.match(await world.facts(), [{ kind: 'missing-topic', topic: 'invoices' }])
})

t.test('a consumer that begins behind the records of the set-up is a fact', async (t) => {
  await using world = await started()
  await world.cluster.admin.createTopics({ name: 'orders', partitions: 1 })
  await world.send('orders')
  await world.mark()
  await using client = await world.connect('reader')
  await using consumer = client.consumer({ topics: 'orders', from: 'latest' })
  void consumer[Symbol.asyncIterator]().next()
  await world.untilFetched('reader')
  t.match(await world.facts(), [{ kind: 'empty-topic', client: 'reader', hasEarlierRecords: true }])
})

t.test('records from before the mark are a fact of the consumer that gets them', async (t) => {
  await using world = await started()
  await world.cluster.admin.createTopics({ name: 'orders', partitions: 1 })
  for (const [last, facts] of [
    [0n, []],
    [1n, [{ kind: 'earlier-records', topic: 'orders' }]],
  ] as const) {
    await world.mark()
    await world.send('orders')
    const consumer = world.cluster.consumer({ topics: 'orders', from: 'earliest' })
    for await (const { offset } of consumer) if (offset === last) break
    t.match(await world.facts(), facts)
  }
})

t.test('unread records name the consumer that stopped, or their deletion', async (t) => {
  await using world = await started()
  const { admin } = world.cluster
  await admin.createTopics({ name: 'orders', partitions: 1 })
  await world.mark()
  await world.send('orders')
  const client = await world.connect('reader')
  for await (const _ of client.consumer({ topics: 'orders', from: 'earliest' })) break
  await client.close()
  await admin.describeCluster()
  await world.send('orders')
  t.match(await world.facts(), [{ records: 1, cause: 'stopped-fetching', otherClient: 'reader' }])
  await admin.deleteRecords([{ topic: 'orders', partition: 0, before: 2n }])
  t.match(await world.facts(), [{ records: 1, cause: 'delete-records' }])
})

t.test(
  'a killed broker makes the facts of its test incomplete, and a restarted one does not',
  async (t) => {
    await using world = await started({ brokers: 3 })
    await world.mark()
    await world.send('orders')
    await world.cluster.chaos.restart(3)
    t.match(await world.outcome(), { incomplete: null, facts: [{ kind: 'unread-records' }] })
    await world.cluster.chaos.kill(3)
    t.match(await world.outcome(), { incomplete: 'broker-down', facts: [] })
    await world.mark()
    t.match(await world.outcome(), { incomplete: null, facts: [] })
  },
)

t.test("the registry's refusals are facts, unless the client overcomes them", async (t) => {
  await using world = await started({ schemaRegistry: true })
  const ask = (path: string, schema?: string) =>
    fetch(`${world.cluster.schemaRegistryUrl}${path}`, {
      headers: { 'content-type': 'application/json' },
      ...(schema && { method: 'POST', body: JSON.stringify({ schema }) }),
    })
  await world.mark()
  await ask('/config/orders-value')
  await ask('/subjects/orders-value', '"int"')
  const fact = { kind: 'refused-schema-request', subject: 'orders-value' }
  t.match(await world.facts(), [{ ...fact, error: 'SUBJECT_NOT_FOUND' }])
  await ask('/subjects/orders-value/versions', '"int"')
  t.same(await world.facts(), [])
  for (const schema of ['"string"', '"string"', '"long"'])
    await ask('/subjects/orders-value/versions', schema)
  t.match(await world.facts(), [
    { ...fact, error: 'INCOMPATIBLE_SCHEMA', reason: /string/i, times: 2 },
  ])
  await world.mark()
  t.same(await world.facts(), [])
})

for (const isJoinSeen of [true, false]) {
  t.test(`a paused member is a consumer that came; its join was seen: ${isJoinSeen}`, async (t) => {
    // Without HTTP, the history begins at the first mark.
    await using cluster = await Cluster.start({ brokers: 1, port: 'auto' })
    const notes = notesOf(cluster.ownBrokers)
    await cluster.admin.createTopics({ name: 'orders', partitions: 1 })
    if (isJoinSeen) await notes.mark()
    await using consumer = cluster.consumer({
      group: 'billing',
      topics: 'orders',
      groupProtocol: 'classic',
      heartbeatInterval: '50ms',
      maxWait: '10ms',
    })
    consumer.pause()
    void consumer[Symbol.asyncIterator]().next()
    await cluster.until.stable('billing', { members: 1 })
    await notes.mark()
    const hasBeaten = async () =>
      (await cluster.ownBrokers.history.read('mark')).activity?.successes.some(
        (it) => it.api === 'Heartbeat',
      )
    await eventually(hasBeaten, { intervalMs: 0 })
    await cluster.producer().send('orders', { value: 'a' })
    const facts: readonly { kind: string; cause?: string }[] = outcomeOf(
      await notes.read('mark'),
      'all',
    ).facts
    t.same(
      facts.map(({ kind, cause }) => [kind, cause]),
      [['unread-records', isJoinSeen ? 'never-fetched' : undefined]],
    )
  })
}

t.test('a shared consumer that has left is the cause in later tests, until a reset', async (t) => {
  await using world = await started()
  await world.cluster.admin.createTopics({ name: 'orders', partitions: 1 })
  await world.mark()
  const client = await world.connect('shared')
  const consumer = client.consumer({ group: 'billing', topics: 'orders' })
  void consumer[Symbol.asyncIterator]().next()
  await world.untilFetched('shared')
  await world.mark()
  await consumer.close()
  await client.close()
  for (const [path, cause] of [
    ['mark', 'left-group'],
    ['reset', 'no-consumer'],
  ] as const) {
    await world.call(path, 'POST')
    await world.send('orders')
    t.match(await world.facts(), [{ kind: 'unread-records', cause }])
  }
})

t.test('a topic with a commit is not said to have had no consumer', async (t) => {
  await using world = await started()
  await world.mark()
  for (const topic of ['committed', 'other']) await world.send(topic)
  const client = await world.connect('assigned')
  await client.admin.alterGroupOffsets('billing', [
    { topic: 'committed', partition: 0, offset: 0n },
  ])
  await client.close()
  const facts: { topic: string; cause?: string }[] = await world.facts()
  t.same(Object.fromEntries(facts.map((it) => [it.topic, it.cause ?? 'unknown'])), {
    committed: 'unknown',
    other: 'no-consumer',
  })
})
