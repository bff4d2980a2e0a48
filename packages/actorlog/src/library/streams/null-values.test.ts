// `codec.json()` writes null as the text `null`, with a warning where a tombstone was probably meant.
import t from 'tap'
import { Cluster, codec, type Producer, topic } from '../../index.ts'
import { entity, processor } from '../actors/index.ts'
import { withSystem } from '../test/index.ts'
import { warningsOf } from './fixtures/warnings.ts'

t.setTimeout(300_000)

const ADVICE = /codec\.nullable\(codec\.json\(\)\)/
const COMPACTED = { 'cleanup.policy': 'compact' }
const json = (name: string, config = {}) =>
  topic(name, { key: codec.string, value: codec.json(), partitions: 2, config })
const nullable = (name: string) => ({ ...json(name), value: codec.nullable(codec.json()) })
const NULL = { key: 'ada', value: null }

const SENDS: Record<string, (producer: Producer, to: ReturnType<typeof json>) => Promise<unknown>> =
  {
    send: (producer, to) => producer.send(to, NULL),
    'send without a value': (producer, to) => producer.send(to, { key: 'ada' }),
    sendBatch: (producer, to) => producer.sendBatch(to, [NULL]),
    sendAll: (producer, to) => producer.sendAll(to, [NULL]),
    transaction: (producer, to) => producer.transaction((it) => it.send(to, NULL)),
  }

for (const [name, send] of Object.entries(SENDS))
  t.test(`${name} warns once for each compacted topic, and writes the text`, async (t) => {
    const topics = [json('a', COMPACTED), json('b', { 'cleanup.policy': 'compact,delete' })]
    const others = [json('plain'), json('deleting', COMPACTED)]
    const run = withSystem({ topics: [...topics, ...others] }, async ({ cluster, records }) => {
      for (const _ of [1, 2]) {
        await using producer = cluster.producer(
          name === 'transaction' ? { transactionalId: 'x' } : {},
        )
        for (const to of [json('a'), json('b'), json('plain'), nullable('deleting')])
          await send(producer, to)
      }
      const values = async (of: string) => (await records(of)).map(({ value }) => value)
      t.same(
        [await values('a'), await values('deleting')],
        [
          ['null', 'null'],
          [null, null],
        ],
      )
    })
    t.match(await warningsOf(ADVICE, run), [/compacted topic 'a'/, /compacted topic 'b'/])
  })

t.test(
  'only a null makes the producer ask for settings, and a refusal fails no send',
  async (t) => {
    await using cluster = await Cluster.start({
      brokers: 1,
      port: 'auto',
      acl: true,
      sasl: { username: 'root', password: 'secret' },
    })
    const sasl = { mechanism: 'SCRAM-SHA-512', username: 'ann', password: 'hers' } as const
    await cluster.admin.setUserPassword({
      user: 'ann',
      password: 'hers',
      mechanism: sasl.mechanism,
    })
    await cluster.admin.createTopics([json('hidden', COMPACTED), json('declared', COMPACTED)])
    await cluster.admin.createAcls([
      { principal: 'User:ann', operation: 'write', resourceType: 'topic', resourceName: '*' },
    ])
    const requests: string[] = []
    const asked = () => requests.filter((it) => /DescribeConfigs/.test(it)).length
    const warnings = await warningsOf(ADVICE, async () => {
      const onRequest = (api: string) => void requests.push(api)
      await using ann = await Cluster.connect(cluster.bootstrapServers, { sasl, onRequest })
      const producer = ann.producer()
      await producer.send(json('hidden'), { key: 'ada', value: 'null' })
      await producer.send(nullable('hidden'), NULL)
      t.equal(asked(), 0)
      for (const _ of [1, 2, 3])
        for (const to of [json('hidden'), json('declared', COMPACTED)])
          await producer.send(to, NULL)
    })
    t.equal(asked(), 2)
    t.match(warnings, [/compacted topic 'declared'/])
  },
)

t.test('this.send of a processor and of an entity warns once for each topic', async (t) => {
  const copy = processor('copy', {
    input: json('in'),
    process(_, { key, value }) {
      // The first send to a topic takes another path than those after it.
      this.send(json('first'), { key, value: null })
      this.send(json('plain'), { key, value: null })
      this.send(nullable('deleting'), { key, value: null })
      this.send(json('later'), { key, value })
    },
  })
  const cart = entity('cart', {
    on: {
      clear() {
        this.send(json('carts'), { key: this.id, value: null })
      },
    },
  })
  const compacted = ['first', 'later', 'carts', 'deleting'].map((name) => json(name, COMPACTED))
  const options = { run: [copy, cart], topics: [json('in'), json('plain'), ...compacted] }
  const run = withSystem(options, async ({ cluster, system, records }) => {
    for (const value of [1, null]) {
      for (const partition of [0, 1])
        await cluster.producer().send(json('in'), { key: 'ada', value, partition })
      await records('later')
    }
    for (const id of ['ada', 'bob']) await system.entity(cart, id).ask.clear()
    t.same(
      (await records('carts')).map(({ value }) => value),
      ['null', 'null'],
    )
  })
  t.match(await warningsOf(ADVICE, run), [/topic 'first'/, /topic 'later'/, /topic 'carts'/])
})

for (const [name, writer, reader, value, isReported] of [
  ['the text null', json('users'), json('users'), null, true],
  ['the text null, read as nullable,', json('users'), nullable('users'), null, true],
  [
    'the text null, read as a string,',
    json('users'),
    { ...json('users'), value: codec.string },
    'null',
    false,
  ],
  ['a tombstone', nullable('users'), json('users'), undefined, false],
] as const)
  t.test(`${name} in a table`, async (t) => {
    const found: unknown[] = []
    const known = processor('known', {
      input: json('visits'),
      tables: { users: reader },
      process(_, { key }) {
        found.push(this.tables.users.get(key))
      },
    })
    const run = withSystem({ run: [known], topics: [writer, json('visits')] }, async (test) => {
      const producer = test.cluster.producer()
      await producer.sendAll(writer, [{ key: 'ada', value: 1 }, NULL, { key: 'bob', value: null }])
      for (const partition of [0, 1])
        await producer.send(json('visits'), { key: 'ada', value: 1, partition })
      await test.advance(0)
    })
    const warnings = await warningsOf(ADVICE, run)
    t.strictSame(found, [value, value])
    t.match(
      warnings,
      isReported ? [/^The table 'users' of the processor 'known'.*`(ada|bob)`/] : [],
    )
  })
