// Nothing is dropped in silence, and no wait for the application is endless.
import { deepStrictEqual } from 'node:assert/strict'
import { errorCodes } from '@actorlog/protocol'
import t from 'tap'
import { Client } from './client.ts'
import { codec } from './codec.ts'
import { EventReporter } from './event-reporter.ts'
import type { ClientEvent } from './events.ts'
import { clientWorld, outcomes } from './testing/client-world.ts'
import { fill, numbered, reading, take } from './testing/reading.ts'
import { topic } from './topic.ts'

const never = (): Promise<never> => new Promise(() => {})

async function eventWorld(brokers = 1) {
  const events: ClientEvent[] = []
  const made = await clientWorld(brokers, { onEvent: (event) => events.push(event) })
  made.cluster.createTopic('orders')
  fill(made.cluster.log('orders'), numbered(10))
  const of = (type: ClientEvent['type']) => events.filter((event) => event.type === type)
  return { ...made, of }
}

type World = Awaited<ReturnType<typeof eventWorld>>

/** Each takes the position 10 from a reader that has reached it. */
const losses = {
  'out-of-range': ({ cluster }: World) => {
    fill(cluster.log('orders'), numbered(5))
    cluster.log('orders').startOffset = 13
    return 13n
  },
  truncated: ({ cluster }: World) => {
    cluster.log('orders').truncate(7)
    cluster.log('orders').elect(2)
    return 7n
  },
  'topic-recreated': ({ cluster }: World) => {
    cluster.createTopic('orders')
    fill(cluster.log('orders'), numbered(20))
    return 0n
  },
}

for (const [reason, lose] of Object.entries(losses)) {
  for (const outOfRange of ['reset', 'error'] as const) {
    t.test(`a position that is lost (${reason}), with outOfRange '${outOfRange}'`, async (t) => {
      const made = await eventWorld(2)
      const { world, cluster, client, until, end, of } = made
      const consumer = client.consumer({ topics: 'orders', group: 'g', outOfRange })
      const { values, ended } = reading(consumer)
      const failure = ended.catch((error) => error)
      await world.pass(4000)
      const to = lose(made)
      await world.pass(4000)
      await until(consumer.close())
      if (outOfRange === 'error') {
        t.match(await failure, { code: 'OFFSET_OUT_OF_RANGE', topic: 'orders', partition: 0 })
        t.equal(values.length, 10)
        const committed = cluster.group('g').offsets.get('orders-0')?.offset
        t.equal(committed, reason === 'topic-recreated' ? undefined : 10)
      } else t.match(of('offsetReset'), [{ reason, group: 'g', partition: 0, from: 10n, to }])
      const isSkipped = outOfRange === 'reset' && reason === 'out-of-range'
      t.equal(of('recordsSkipped').length, Number(isSkipped))
      t.equal(await end(), 0)
    })
  }
}

t.test('the offset of a deleted topic is not committed for its successor', async (t) => {
  const made = await eventWorld()
  const consumer = made.client.consumer({ topics: 'orders', group: 'g' })
  await made.until(take(consumer, 5))
  consumer.pause()
  losses['topic-recreated'](made)
  await made.until(consumer.close())
  t.equal(made.cluster.group('g').offsets.size, 0)
  await made.end()
})

for (const shownBy of ['metadata', 'fetch'])
  t.test(`commit() rejects for done records of a deleted topic, seen by ${shownBy}`, async (t) => {
    const made = await eventWorld()
    const consumer = made.client.consumer({ topics: 'orders', group: 'g', commit: 'manual' })
    await made.until(take(consumer, 10))
    const held = shownBy === 'metadata' ? 'Fetch' : 'ListOffsets'
    const asked = new Promise<void>((resolve) => {
      made.cluster.intercept = ({ api }) => {
        if (api !== held) return undefined
        resolve()
        return 'silence'
      }
    })
    if (shownBy === 'metadata') await made.until(asked)
    losses['topic-recreated'](made)
    await made.until(made.client.producer().send('orders', { value: 'new' }))
    await made.until(asked)
    t.same(made.of('offsetReset'), [], 'no event has told of it yet')
    const error = await made.until(consumer.commit().catch((it) => it))
    t.match(error, { code: 'UNKNOWN_TOPIC_ID', outcome: 'not-written', message: /deleted topic/ })
    t.equal(made.cluster.group('g').offsets.size, 0)
    await made.end()
  })

t.test('a topic that is created again before the first fetch is read from its start', async (t) => {
  const made = await eventWorld()
  made.cluster.group('g').offsets.set('orders-0', { offset: 5, leaderEpoch: -1 })
  const onAssigned = async () => {
    await made.world.sleep(1000)
    losses['topic-recreated'](made)
  }
  const consumer = made.client.consumer({ topics: 'orders', group: 'g', onAssigned })
  t.match(await made.until(take(consumer, 1)), [{ offset: 0n }])
  t.match(made.of('offsetReset'), [{ reason: 'topic-recreated', from: 5n, to: 0n }])
  await made.end()
})

t.test('commits that nobody awaits report their failure', async (t) => {
  const { world, cluster, client, until, end, of } = await eventWorld()
  const partitions = [{ partitionIndex: 0, errorCode: errorCodes.INVALID_COMMIT_OFFSET_SIZE }]
  cluster.intercept = ({ api, body }) =>
    api === 'OffsetCommit' ? { answer: { topics: [{ ...body.topics[0], partitions }] } } : undefined
  const consumer = client.consumer({ topics: 'orders', group: 'g' })
  reading(consumer)
  await world.pass(6000)
  const error = { code: 'INVALID_COMMIT_OFFSET_SIZE', outcome: 'not-written', topic: 'orders' }
  await t.rejects(until(consumer.commit()), error)
  const other = client.consumer({ topics: 'orders', group: 'g', commit: 'manual' })
  reading(other)
  await world.pass(6000)
  await until(other.close())
  await world.pass(6000)
  await until(consumer.close())
  const failures = of('commitFailed')
  t.match(failures[0], { group: 'g', error })
  const occasions = new Set(failures.map((event) => 'during' in event && event.during))
  t.same([...occasions], ['auto-commit', 'revocation', 'close'])
  await end()
})

t.test('a commit whose partition is revoked while it waits for another rejects', async (t) => {
  const { world, cluster, client, until, end } = await eventWorld()
  const options = { topics: 'orders', group: 'g', commit: 'manual', maxPollInterval: '5s' } as const
  const consumer = client.consumer(options)
  await until(take(consumer, 3))
  cluster.intercept = ({ api }) => (api === 'OffsetCommit' ? 'cut' : undefined)
  const commits = outcomes([consumer.commit({ timeout: '20s' }), consumer.commit()])
  await world.pass(15_000)
  t.same(consumer.assignment(), [])
  t.equal((await until(commits))[1], 'REBALANCE_IN_PROGRESS')
  await end()
})

t.test('after a commit with an unknown outcome, the next one is sent in any case', async (t) => {
  const { cluster, client, until, end } = await eventWorld()
  const stored = () => cluster.group('g').offsets.get('orders-0')?.offset
  cluster.group('g').offsets.set('orders-0', { offset: 2, leaderEpoch: -1 })
  const consumer = client.consumer({ topics: 'orders', group: 'g', commit: 'manual' })
  await until(take(consumer, 5))
  cluster.intercept = ({ api }) => (api === 'OffsetCommit' ? 'cut after' : undefined)
  const failure = await until(consumer.commit({ timeout: '1s' }).catch((error) => error))
  t.equal(failure.outcome, 'unknown')
  t.equal(stored(), 6)
  cluster.intercept = () => undefined
  consumer.seek({ topic: 'orders', partition: 0 }, 2n)
  await until(consumer.commit())
  t.equal(stored(), 2)
  await end()
})

t.test('retries are events', async (t) => {
  const { world, cluster, client, until, end, of } = await eventWorld()
  const cut = new Set(['Produce', 'Fetch', 'JoinGroup', 'OffsetFetch'])
  cluster.intercept = ({ api }) => (cut.delete(api) ? 'cut' : undefined)
  await until(client.producer().send('orders', { value: 'a' }))
  reading(client.consumer({ topics: 'orders', group: 'g' }))
  await world.pass(5000)
  const error = { code: 'NETWORK_EXCEPTION' }
  const operations = ['produce', 'group', 'request', 'fetch']
  t.match(
    of('retry'),
    operations.map((operation) => ({ operation, attempt: 1, error })),
  )
  await end()
})

t.test('without a hook, only a long outage is a warning, once a minute', async (t) => {
  const { world, cluster, until, end } = await eventWorld()
  const codes: unknown[] = []
  const doors = { ...world.doors, warn: (_: string, code?: string) => codes.push(code) }
  const client = await until(Client.connect(cluster.bootstrap, { doors }))
  reading(client.consumer({ topics: 'orders' }))
  await world.pass(1000)
  cluster.intercept = ({ api }) => (api === 'Fetch' ? 'cut' : undefined)
  await world.pass(15_000)
  t.same(codes, [])
  await world.pass(100_000)
  t.same(codes, ['ACTORLOG_RETRY', 'ACTORLOG_RETRY'])
  await until(client.close())
  await end()
})

t.test('a warning about one topic hides none about another, up to a bound', async (t) => {
  const warned: string[] = []
  const clock = { now: () => 0, timestamp: () => 0 }
  const events = new EventReporter({ clock, timer: () => () => {}, warn: (it) => warned.push(it) })
  const skip = (topic: string) => {
    const place = { topic, partition: 0, from: 0n, to: 1n }
    events.emit({ type: 'recordsSkipped', message: topic, reason: 'any', ...place })
  }
  for (const name of ['a', 'b', 'a']) skip(name)
  t.same(warned, ['a', 'b'])
  for (let i = 0; i < 500; i++) skip(`t${i}`)
  t.equal(warned.length, 101)
})

t.test('what warnings leave out is summed up after a minute, and at the close', async (t) => {
  const warned: string[] = []
  const timers = new Map<() => void, number>()
  let now = 0
  const events = new EventReporter({
    clock: { now: () => now, timestamp: () => now },
    warn: (message) => warned.push(message),
    timer(afterMs, due) {
      timers.set(due, now + afterMs)
      return () => timers.delete(due)
    },
  })
  const place = { topic: 'sales', partition: 0 }
  const emitAll = (count: number) => {
    const of = { ...place, processor: 'totals', count }
    const offsets = { ...place, from: 10n, to: 10n + BigInt(count) }
    events.emit({ type: 'recordsLate', message: `late ${count}`, ...of, offset: 0n })
    events.emit({ type: 'lookupsLate', message: `lookups ${count}`, ...of })
    events.emit({ type: 'lookupsIncomplete', message: `gone ${count}`, reason: 'retention', ...of })
    events.emit({ type: 'recordsSkipped', message: `skipped ${count}`, reason: 'any', ...offsets })
    events.emit({ type: 'offsetReset', message: `reset ${count}`, reason: 'truncated', ...offsets })
  }
  const sums = (count: number, last: number, resets: string) => [
    `the processor 'totals' got ${count} more late records of sales since the last such warning`,
    `the processor 'totals' made ${count} more lookups further back than the history of the table 'sales' since the last such warning`,
    `the processor 'totals' made ${count} more lookups that may have missed a value of the table 'sales' since the last such warning; the last time: gone ${last}`,
    `${count} more offsets of sales skipped since the last such warning; the last time: skipped ${last}`,
    `reset ${last}${resets}`,
  ]
  emitAll(1)
  now = 20_000
  for (const count of [900, 99]) emitAll(count)
  t.same(warned.splice(0), ['late 1', 'lookups 1', 'gone 1', 'skipped 1', 'reset 1'])
  t.same([...timers.values()], Array(5).fill(60_000))
  now = 60_000
  for (const due of [...timers.keys()]) due()
  t.same(warned.splice(0), sums(999, 99, ' (and 1 more since the last such warning)'))
  emitAll(5)
  t.same(warned, [])
  events.close()
  t.same(warned.splice(0), sums(5, 5, ''))
  t.equal(timers.size, 0)
  emitAll(2)
  t.same(warned, ['late 2', 'lookups 2', 'gone 2', 'skipped 2', 'reset 2'])
})

t.test('a hook that throws or rejects is a warning', async (t) => {
  const fail = () => {
    throw new Error('broken')
  }
  for (const hook of [fail, async () => fail()]) {
    const warning = await new Promise((warn) => {
      const clock = { now: () => 0, timestamp: () => 0 }
      const place = { topic: 'orders', partition: 0, from: 0n, to: 1n }
      const events = new EventReporter({ clock, warn, timer: () => () => {} }, hook)
      events.emit({ type: 'recordsSkipped', message: 'skipped', reason: 'any', ...place })
    })
    t.equal(warning, 'onEvent failed (broken) for: skipped')
  }
})

t.test('a callback that hangs ends the consumer after maxPollInterval', async (t) => {
  const { client, until, end } = await eventWorld()
  const options = { topics: 'orders', from: 'earliest', maxPollInterval: '20s' } as const
  const overdue = (what: string) => ({
    code: 'TIMED_OUT',
    message: `${what} did not finish within 20000 ms`,
  })
  const assigned = client.consumer({ ...options, group: 'a', onAssigned: never })
  await t.rejects(until(take(assigned, 1), 30_000), overdue('onAssigned'))
  const revoked = client.consumer({ ...options, group: 'b', onRevoked: never })
  await until(take(revoked, 1))
  await t.rejects(until(revoked.close(), 30_000), overdue('onRevoked'))
  const stop = new AbortController()
  const consumer = client.consumer(options)
  const hang = () => {
    stop.abort()
    return never()
  }
  await t.rejects(until(consumer.run(hang, { signal: stop.signal }), 30_000), overdue('a handler'))
  t.match(await until(take(consumer, 1)), [{ offset: 0n }], 'its record is not done')
  t.equal(await end(), 0)
})

t.test('idle connections are closed, which is no failure', async (t) => {
  const { world, cluster, client, until, end, of } = await eventWorld()
  const producer = client.producer()
  await until(producer.send('orders', { value: 'a' }))
  const open = cluster.openConnections
  await world.pass(9.5 * 60_000)
  t.equal(cluster.openConnections, open - 1, 'that for metadata is in use')
  await until(producer.send('orders', { value: 'b' }))
  t.same(of('retry'), [])
  t.equal(await end(), 0)
})

t.test('consumed bytes are plain Uint8Arrays, and toString() gives their text', async (t) => {
  const { client, until, end } = await eventWorld()
  const record = { key: 'cart', value: 'paid', headers: { by: 'card' } }
  const bytes = topic('orders', { key: codec.nullable(codec.bytes), value: codec.bytes })
  for (const compression of ['none', 'gzip'] as const) {
    const { offset } = await until(client.producer({ compression }).send('orders', record))
    for (const topics of ['orders', bytes]) {
      const [read] = await until(take(client.consumer({ topics, from: offset }), 1))
      const parts = [read?.key, read?.value, read?.headers.getAll('by')[0]]
      t.same(parts.map(String), ['cart', 'paid', 'card'])
      const plain = ['cart', 'paid', 'card'].map((text) => new TextEncoder().encode(text))
      deepStrictEqual(parts, plain)
      t.equal(JSON.stringify(parts), JSON.stringify(plain))
      const value = read?.value as Buffer
      t.equal(value.toString('hex'), '70616964')
      t.equal(value.slice().buffer.byteLength, 4, 'slice() copies')
    }
  }
  await end()
})

t.test('a bootstrap address may have a scheme', async (t) => {
  const { world, cluster, until, end } = await eventWorld()
  const connect = (address: string) => until(Client.connect(address, { doors: world.doors }))
  for (const scheme of ['PLAINTEXT', 'my_listener-1']) {
    const client = await connect(`${scheme}://${cluster.bootstrap}`)
    t.equal((await until(client.admin.describeCluster())).brokers.length, 1)
    await until(client.close())
  }
  await t.rejects(connect('PLAINTEXT://'), { code: 'INVALID_ARGUMENT' })
  await end()
})

t.test('by default, a consumer without a group skips no record that is still there', async (t) => {
  const made = await eventWorld(2)
  const { world, client, until, end, of } = made
  const consumer = client.consumer({ topics: 'orders' })
  const { values, ended } = reading(consumer)
  await world.pass(4000)
  const to = losses['out-of-range'](made)
  await world.pass(4000)
  await until(consumer.close())
  await ended
  t.match(of('offsetReset'), [{ from: 10n, to }])
  t.equal(values.length, 2)
  await end()
})

t.test(
  'by default, a consumer without a group that is beyond the end goes on at the end',
  async (t) => {
    const { world, client, until, end, of } = await eventWorld(2)
    const consumer = client.consumer({ topics: 'orders' })
    const { values, ended } = reading(consumer)
    await world.pass(4000)
    consumer.seek({ topic: 'orders', partition: 0 }, 50n)
    await world.pass(4000)
    await until(consumer.close())
    await ended
    t.match(of('offsetReset'), [{ from: 50n, to: 10n }])
    t.same(values, [])
    await end()
  },
)
