// A program may use an array, a Date or a headers object again after a send, and change the record that it is given.
import { inspect } from 'node:util'
import { topic } from '@actorlog/client'
import { entity, processor } from '@actorlog/stateful-system'
import t from 'tap'
import { Cluster } from '../../cluster/cluster.ts'
import { Processing } from '../fixtures/processing.ts'

t.setTimeout(120_000)

const shop = new Processing(await Cluster.start({ brokers: 1, port: 'auto' }))
const { cluster, producer } = shop
t.teardown(() => cluster.close())

const BASE = Date.now() - 60_000

/** Each as `key value header time`. */
async function read(name: string, count: number) {
  const texts: string[] = []
  const from = { topics: name, from: 'earliest', isolation: 'read_committed' } as const
  await using consumer = cluster.consumer(from)
  for await (const { key, value, headers, timestamp } of consumer)
    if (texts.push(`${key} ${value} ${headers.get('h')} ${+timestamp - BASE}`) === count) break
  return texts
}

function sendThree(send: (record: object) => unknown) {
  const bytes = Buffer.alloc(1)
  const record = { key: bytes, value: bytes, headers: { h: bytes }, timestamp: new Date() }
  return ['a', 'b', 'c'].map((text, at) => {
    bytes.write(text)
    record.timestamp.setTime(BASE + at)
    return send(record)
  })
}
const three = ['a a a 0', 'b b b 1', 'c c c 2']

t.test('the first sends to a topic, which wait for its metadata', async (t) => {
  await Promise.all([shop.topic('first'), shop.topic('first-batch')])
  await using other = await Cluster.connect(cluster.bootstrapServers)
  const fresh = other.producer()
  await Promise.all(sendThree((record) => fresh.send('first', record)))
  await Promise.all(sendThree((record) => fresh.sendBatch('first-batch', [record])))
  t.same([await read('first', 3), await read('first-batch', 3)], [three, three])
})

t.test("a handler's sends, of which a malformed one throws at the call", async (t) => {
  await Promise.all(['in', 'of-processor', 'of-entity'].map((it) => shop.topic(it)))
  const codes: unknown[] = []
  const sendAll = (send: (record: object) => void) => {
    for (const field of [{ headers: { h: ['x'] } }, { timestamp: Number.NaN }, { partition: -1 }])
      try {
        send({ value: 'wrong', ...field })
      } catch (error) {
        codes.push(Object(error).code)
      }
    sendThree(send)
  }
  await producer.send('in', { key: 'k', value: '1' })
  await using system = await shop.system()
  await system.run(
    processor('sends', {
      input: 'in',
      process() {
        sendAll((record) => this.send('of-processor', record))
      },
    }),
  )
  t.same(await read('of-processor', 3), three)
  const sender = entity('sender', {
    state: () => ({}),
    on: {
      go() {
        sendAll((record) => this.send('of-entity', record))
      },
    },
  })
  await system.run(sender)
  await system.entity(sender, 'a').ask.go()
  t.same(await read('of-entity', 3), three)
  const each = ['INVALID_RECORD', 'INVALID_ARGUMENT', 'INVALID_ARGUMENT']
  t.same(codes, [...each, ...each])
})

t.test('a retry and a dead letter have the stored bytes', async (t) => {
  await shop.topic('changed')
  await producer.send('changed', { key: '1', value: '1', headers: { h: '1' } })
  const seen: string[] = []
  type Bytes = Uint8Array | null
  const change = (record: {
    key: Bytes
    value: Bytes
    headers: { getAll(it: string): Bytes[] }
  }) => {
    const parts = [record.key, record.value, ...record.headers.getAll('h')]
    seen.push(parts.join(' '))
    for (const part of parts) part?.fill(57)
    throw new Error('no way')
  }
  const retry = { attempts: 2, backoff: 1 }
  await using system = await shop.system()
  for (const [name, more] of [
    ['plain', {}],
    ['rekeyed', { keyBy: () => 'n' }],
  ] as const) {
    await shop.topic(`${name}-dead-letters`, 1, { 'retention.ms': -1 })
    const process = (_: unknown, record: Parameters<typeof change>[0]) =>
      change({ ...record, key: Object(record).inputKey ?? record.key })
    await system.run(processor(name, { input: 'changed', retry, process, ...more } as never))
    t.match(await read(`${name}-dead-letters`, 1), [/^1 1 1 /])
  }
  await shop.topic('letters')
  const stop = new AbortController()
  await using consumer = cluster.consumer({ group: 'g', topics: 'changed' })
  const running = consumer.run(change, { retry, deadLetter: 'letters', signal: stop.signal })
  t.match(await read('letters', 1), [/^1 1 1 /])
  stop.abort()
  await running
  t.same(seen, Array(6).fill('1 1 1'))
})

t.test('a topic without codecs is raw, and a key has memory of its own', async (t) => {
  const bare = topic('bare', { partitions: 1 } as never)
  await cluster.admin.createTopics([bare])
  await producer.send(bare, { key: 'key', value: 'value', headers: { h: '\ufeffa' } })
  await using consumer = cluster.consumer({ topics: bare, from: 'earliest' })
  for await (const { key, value, headers } of consumer) {
    t.same([`${key}`, `${value}`, Object(key).buffer.byteLength], ['key', 'value', 3])
    t.same([headers.get('h'), inspect(headers)], ['\ufeffa', "[ [ 'h', '\ufeffa' ] ]"])
    break
  }
})
