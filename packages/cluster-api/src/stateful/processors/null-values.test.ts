// `codec.json()` writes null as a tombstone, and reads both a tombstone and the text `null` as null.

import { type Producer, topic } from '@actorlog/client'
import { entity, processor } from '@actorlog/stateful-system'
import t from 'tap'
import { codec } from '../../schemas/codec.ts'
import { withSystem } from '../../test/with-system.ts'
import { warningsOf } from '../fixtures/warnings.ts'

t.setTimeout(300_000)

const ADVICE = /send a tombstone/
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
  t.test(`${name} writes a tombstone`, async (t) => {
    const users = json('users', COMPACTED)
    await withSystem({ topics: [users] }, async ({ cluster, records }) => {
      await send(cluster.producer(name === 'transaction' ? { transactionalId: 'x' } : {}), users)
      t.match(await records('users'), [{ value: null }])
    })()
  })

t.test('a tombstone and the text null are both read as null', async (t) => {
  for (const bytes of [null, Buffer.from('null')]) t.equal(codec.json().decode(bytes), null)
})

t.test('this.send of a processor and of an entity writes tombstones', async (t) => {
  const copy = processor('copy', {
    input: json('in'),
    process(_, { key, value }) {
      // The first send to a topic takes another path than those after it.
      this.send(json('first'), { key, value: null })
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
  const compacted = ['first', 'later', 'carts'].map((name) => json(name, COMPACTED))
  const options = { run: [copy, cart], topics: [json('in'), ...compacted] }
  const run = withSystem(options, async ({ cluster, system, records }) => {
    for (const value of [1, null]) {
      for (const partition of [0, 1])
        await cluster.producer().send(json('in'), { key: 'ada', value, partition })
      await records('later')
    }
    for (const id of ['ada', 'bob']) await system.entity(cart, id).ask.clear()
    const values = async (of: string) => (await records(of)).map(({ value }) => value)
    t.same(await values('carts'), [null, null])
    t.same(await values('first'), [null, null, null, null])
    t.same(await values('later'), ['1', '1', null, null])
  })
  await run()
})

/** As 0.9.0 has written null. */
const withTextNull = (name: string) => ({
  ...json(name),
  value: { ...codec.json(), encode: (value: unknown) => Buffer.from(JSON.stringify(value)) },
})

for (const [name, writer, reader, value, isReported] of [
  ['the text null', withTextNull('users'), json('users'), null, true],
  ['the text null, read as nullable,', withTextNull('users'), nullable('users'), null, true],
  [
    'the text null, read as a string,',
    withTextNull('users'),
    { ...json('users'), value: codec.string },
    'null',
    false,
  ],
  ['a tombstone', json('users'), json('users'), undefined, false],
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
