// Arguments as users of other clients, and of plain JavaScript, write them: refused, never misread.

import { topic } from '@actorlog/client'
import t from 'tap'
import { codec } from '../schemas/codec.ts'
import { Cluster } from './cluster.ts'

// biome-ignore lint/suspicious/noExplicitAny: these calls are wrong on purpose.
const untyped = (value: unknown): any => value

t.test('what is no record is refused, and nothing is stored', async (t) => {
  await using cluster = await Cluster.start()
  await cluster.admin.createTopics({ name: 't' })
  const producer = cluster.producer()
  const wrong = [
    [[{ value: 'x' }], /sendAll/],
    [{ messages: [{ value: 'x' }] }, /sendAll/],
    [{ key: 'k', vaule: 'x' }, /did you mean 'value'/],
    [{ id: 1, total: 9.5 }, /a tombstone has value: null/],
    [Buffer.from('x'), /value: 'text'/],
    [new Map([['value', 'x']]), /value: 'text'/],
  ] as const
  for (const [record, hint] of wrong) {
    await t.rejects(producer.send('t', untyped(record)), { code: 'INVALID_ARGUMENT', hint })
    await t.rejects(producer.sendAll('t', untyped([record])), { code: 'INVALID_ARGUMENT', hint })
  }
  const code = 'INVALID_ARGUMENT'
  await t.rejects(producer.send('t', untyped(Promise.resolve({ value: 'x' }))), { code })
  await t.rejects(untyped(producer).send({ topic: 't', messages: [{ value: 'x' }] }), { code })
  await t.rejects(producer.sendAll('t', untyped({ messages: [] })), { code })
  await t.rejects(producer.send('t', untyped({ value: 'x', headers: ['a=b'] })), {
    code: 'INVALID_RECORD',
  })
  t.equal((await producer.send('t', { key: 'gone' })).offset, 0n, 'a key alone is a tombstone')
})

t.test('an unknown option is refused, and the error names ours', async (t) => {
  await using cluster = await Cluster.start({ port: 'auto' })
  const { admin, bootstrapServers } = cluster
  await admin.createTopics({ name: 'orders' })
  const producer = cluster.producer()
  const consumerWith = (more: object) => cluster.consumer({ topics: 'orders', ...more })
  const wrong: [ours: string, call: () => unknown][] = [
    ['brokers', () => Cluster.start(untyped({ broker: 3 }))],
    ['acl', () => Cluster.start(untyped({ acls: true }))],
    ['storage', () => Cluster.start(untyped({ durable: true }))],
    ['tls', () => Cluster.connect(bootstrapServers, untyped({ ssl: true }))],
    ['partitions', () => admin.createTopics(untyped({ name: 'more', numPartitions: 3 }))],
    ['internal', () => admin.listTopics(untyped({ internals: true }))],
    ['linger', () => cluster.producer(untyped({ lingerMs: 5 }))],
    ['headers', () => producer.send('orders', untyped({ value: 'a', header: { a: 'b' } }))],
    ['timeout', () => producer.flush(untyped({ timeoutMs: 5 }))],
    ['group', () => consumerWith({ groupId: 'g' })],
    ['from', () => consumerWith({ fromBeginning: true })],
    ['isolation', () => consumerWith({ isolationLevel: 1 })],
    ['deadLetter', () => consumerWith({}).run(() => {}, untyped({ deadLetterTopic: 'd' }))],
    ['timeout', () => cluster.until.healthy(untyped({ timout: 5 }))],
    ['types', () => cluster.events(untyped({ type: ['isr'] }))],
    ['replicas', () => topic('t', untyped({ value: codec.raw, replicationFactor: 3 }))],
  ]
  for (const [ours, call] of wrong) {
    const message = new RegExp(`unknown option .*; did you mean '${ours}'`)
    await t.rejects(async () => call(), { code: 'INVALID_ARGUMENT', message })
  }
  const notWritten = { code: 'INVALID_ARGUMENT', outcome: 'not-written' }
  const options = untyped({ acks: 0 })
  await t.rejects(producer.send('orders', { value: 'a' }, options), notWritten)
  await t.rejects(producer.sendBatch('orders', [{ value: 'a' }], options), notWritten)
  await t.rejects(producer.sendAll('orders', [{ value: 'a' }], options), notWritten)
  const unset = untyped({ value: 'a', other: undefined })
  t.equal((await producer.send('orders', unset, untyped({ acks: undefined }))).offset, 0n)
})

t.test('a name without durable storage is refused', async (t) => {
  await t.rejects(Cluster.start({ name: 'shop' }), {
    code: 'INVALID_ARGUMENT',
    hint: "pass storage: 'durable'",
  })
})

t.test('an address whose scheme names TLS is never reached in clear text', async (t) => {
  await using secure = await Cluster.start({ tls: true })
  for (const scheme of ['SSL', 'sasl_ssl', 'kafka+ssl', 'tls']) {
    const address = `${scheme}://${secure.bootstrapServers}`
    // Only a TLS handshake can find out that the authority is unknown.
    await t.rejects(Cluster.connect(address), { code: 'TLS_FAILED' })
    await t.rejects(Cluster.connect(address, { tls: false }), { code: 'INVALID_ARGUMENT' })
    await (await Cluster.connect(address, { tls: { ca: untyped(secure.ca) } })).close()
  }
})

t.test('a word or a single name is not taken for something else', async (t) => {
  await using cluster = await Cluster.start()
  for (const wrong of [{ isolation: 'read-committed' }, { group: 'g', commit: false }]) {
    t.throws(() => cluster.consumer(untyped({ topics: 't', ...wrong })), {
      code: 'INVALID_ARGUMENT',
    })
  }
  await t.rejects(cluster.admin.createTopics(untyped({ topics: [{ topic: 'a' }] })), {
    code: 'INVALID_ARGUMENT',
  })
  await cluster.admin.createTopics([{ name: 'a' }, { name: 'b' }, { name: 'ab' }])
  await cluster.admin.deleteTopics(untyped('ab'))
  t.same(
    (await cluster.admin.listTopics()).map(({ name }) => name),
    ['a', 'b'],
  )
})
