// `consumer.run` against real brokers: order, concurrency, retries, dead letters, and what it commits.

import { once } from 'node:events'
import { setImmediate as turn } from 'node:timers/promises'
import { type Consumer, topic } from '@actorlog/client'
import t from 'tap'
import { Cluster } from './cluster/cluster.ts'
import { codec } from './schemas/codec.ts'

t.setTimeout(120_000)
const cluster = await Cluster.start({
  config: {
    'group.consumer.heartbeat.interval.ms': 50,
    'group.consumer.min.heartbeat.interval.ms': 50,
  },
})
t.teardown(() => cluster.close())
const producer = cluster.producer()
let made = 0

/** A topic with records 0, 1, … spread over its partitions, and a consumer whose group has the topic's name. */
async function prepared(count: number, { partitions = 1, keys = count, ...options } = {}) {
  const group = `run-${made++}`
  const topics = topic(group, { key: codec.string, value: codec.json<number>(), partitions })
  await cluster.admin.createTopics(topics)
  const records = Array.from({ length: count }, (_, value) => {
    return { key: `k${value % keys}`, value, partition: value % partitions }
  })
  await producer.sendAll(topics, records)
  const join = (more = {}) =>
    cluster.consumer({ group, topics, heartbeatInterval: 50, ...options, ...more })
  return { group, topics, consumer: join(), join }
}

async function committed(group: string): Promise<(bigint | undefined)[]> {
  const [found] = await cluster.admin.describeGroups([group])
  return found?.offsets.map(({ committed }) => committed) ?? []
}

function gate(): { open: () => void; opened: Promise<void> } {
  let open = (): void => {}
  const opened = new Promise<void>((resolve) => {
    open = resolve
  })
  return { open, opened }
}

async function first<K, V>(consumer: Consumer<K, V>, count: number) {
  const records = []
  for await (const record of consumer) if (records.push(record) === count) break
  await consumer.close()
  return records
}

for (const [orderBy, most] of [
  ['partition', 3],
  ['key', 6],
  ['none', 8],
] as const) {
  t.test(`orderBy ${orderBy}: ${most} at once, each record once`, async (t) => {
    const { group, consumer } = await prepared(120, { partitions: 3, keys: 6 })
    const stop = new AbortController()
    const full = gate()
    const busy = new Set<number>()
    const ended: number[] = []
    let peak = 0
    await consumer.run(
      async ({ value }) => {
        peak = Math.max(peak, busy.add(value).size)
        if (busy.size === most) full.open()
        await full.opened
        for (let left = (value * 7) % 5; left > 0; left--) await turn()
        busy.delete(value)
        if (ended.push(value) === 120) stop.abort()
      },
      { concurrency: 8, orderBy, signal: stop.signal },
    )
    t.equal(peak, most)
    const sorted = (values: number[]) => values.toSorted((a, b) => a - b)
    t.same(sorted(ended), [...Array(120).keys()])
    for (let lane = 0; orderBy !== 'none' && lane < most; lane++) {
      const values = ended.filter((value) => value % most === lane)
      t.same(values, sorted(values))
    }
    t.same(await committed(group), [40n, 40n, 40n], 'committed when run resolves')
    await consumer.close()
  })
}

t.test('a commit never passes an unfinished record', async (t) => {
  const { group, consumer } = await prepared(10)
  const [others, slow] = [gate(), gate()]
  let count = 0
  const running = consumer.run(
    async ({ value }) => {
      if (value === 3) await slow.opened
      else if (++count === 9) others.open()
    },
    { concurrency: 4, orderBy: 'none' },
  )
  await others.opened
  await turn()
  await consumer.commit()
  t.same(await committed(group), [3n])
  await t.rejects(cluster.until.lag(group, 0, { timeout: 300 }), { message: /lag of 7, above 0/ })
  slow.open()
  await cluster.until.lag(group)
  await consumer.close()
  await running
})

t.test('failures are retried with growing pauses, then dead-lettered unchanged', async (t) => {
  const { group, topics, consumer } = await prepared(3)
  await producer.send(group, { key: 'bad', value: '{no json', headers: { trace: 't' } })
  await producer.send(topics, { key: 'last', value: 4 })
  const calls: string[] = []
  const times: number[] = []
  const running = consumer.run(
    ({ value }, { attempt }) => {
      calls.push(`${value}.${attempt}`)
      if (value === 1) times.push(performance.now())
      if (value === 1 || (value === 2 && attempt === 1)) throw new RangeError(`no ${value}`)
    },
    { retry: { attempts: 3, backoff: '20ms' }, deadLetter: `${group}.dlq` },
  )
  await cluster.until.lag(group)
  t.same(calls, ['0.1', '1.1', '1.2', '1.3', '2.1', '2.2', '4.1'])
  t.ok((times[2] ?? 0) - (times[0] ?? 0) >= 55, '20 ms, then 40 ms')
  const letters = await first(cluster.consumer({ topics: `${group}.dlq`, from: 'earliest' }), 2)
  const told = letters.map(({ key, value, headers }) => ({
    record: [key, value].map((bytes) => Buffer.from(bytes ?? []).toString()),
    ...Object.fromEntries([...headers].map(([name]) => [name, headers.get(name)])),
  }))
  t.match(told, [
    {
      record: ['k1', '1'],
      'dead-letter.topic': group,
      'dead-letter.group': group,
      'dead-letter.partition': '0',
      'dead-letter.offset': '1',
      'dead-letter.attempts': '3',
      'dead-letter.error': 'RangeError: no 1',
    },
    { record: ['bad', '{no json'], trace: 't', 'dead-letter.error': /not JSON/ },
  ])
  await consumer.close()
  await running
})

t.test('without a dead-letter topic the run fails, and the record comes again', async (t) => {
  const { group, consumer } = await prepared(6, { keys: 2 })
  const error = new Error('no')
  const seen: number[] = []
  const failing = ({ value }: { value: number }): void => {
    seen.push(value)
    if (value === 2) throw error
  }
  const options = { concurrency: 2, orderBy: 'key', retry: { attempts: 2, backoff: 0 } } as const
  await t.rejects(consumer.run(failing, options), error)
  t.notOk(seen.includes(4), 'the next record with its key did not overtake it')
  t.same(await committed(group), [2n])
  t.match(await first(consumer, 4), [{ value: 2 }, { value: 3 }, { value: 4 }, { value: 5 }])
})

t.test('a record that the dead-letter topic refuses is not done', async (t) => {
  const { group, consumer } = await prepared(2)
  const deadLetter = topic(`${group}.dlq`, {
    key: codec.bytes,
    value: codec.bytes,
    config: { 'max.message.bytes': 70 },
  })
  const handler = ({ value }: { value: number }) => (value === 1 ? Promise.reject('no') : undefined)
  await t.rejects(consumer.run(handler, { deadLetter }), { code: 'MESSAGE_TOO_LARGE' })
  t.same(await committed(group), [1n])
  await consumer.close()
})

for (const groupProtocol of ['classic', 'consumer']) {
  t.test(
    `${groupProtocol}: a rebalance ends pauses between attempts, and loses nothing`,
    async (t) => {
      const timing = groupProtocol === 'classic' ? {} : { heartbeatInterval: undefined }
      const options = { partitions: 2, groupProtocol, ...timing }
      const { group, consumer, join } = await prepared(20, options)
      const done: number[] = []
      const failed = new Set<number>()
      const stuck = gate()
      const handler = ({ value }: { value: number }): void => {
        if ((value === 6 || value === 7) && !failed.has(value)) {
          if (failed.add(value).size === 2) stuck.open()
          throw new Error('later')
        }
        done.push(value)
      }
      const settings = { concurrency: 2, retry: { attempts: 9, backoff: '1h' } } as const
      const runs = [consumer.run(handler, settings)]
      await stuck.opened
      const second = join()
      runs.push(second.run(handler, settings))
      await cluster.until.stable(group, { members: 2 })
      await cluster.until.lag(group)
      t.same(
        done.toSorted((a, b) => a - b),
        [...Array(20).keys()],
      )
      await Promise.all([consumer.close(), second.close(), ...runs])
    },
  )
}

t.test(
  'a handler slower than maxPollInterval is aborted, and its record comes again',
  async (t) => {
    const { group, consumer } = await prepared(2, { maxPollInterval: 500 } as object)
    const calls: number[] = []
    const running = consumer.run(async ({ value }, { signal }) => {
      if (calls.push(value) > 1) return
      await once(signal, 'abort')
      t.match(signal.reason, { code: 'PARTITION_LOST' })
    })
    await cluster.until.lag(group)
    t.same(calls, [0, 0, 1])
    await consumer.close()
    await running
  },
)

t.test('a handler may close its consumer; its record is then not done', async (t) => {
  const { group, consumer } = await prepared(5)
  await consumer.run(async ({ value }) => {
    if (value === 2) await consumer.close()
  })
  t.same(await committed(group), [2n])
})

t.test('wrong arguments are refused', async (t) => {
  const { group, consumer } = await prepared(1)
  const wrong: unknown[] = [
    { concurrency: 0 },
    { orderBy: 'offset' },
    { retry: 3 },
    { retry: { attempts: 2, backoff: 'soon' } },
    { deadLetter: group },
  ]
  for (const options of wrong) {
    await t.rejects(
      consumer.run(() => {}, options as object),
      { code: 'INVALID_ARGUMENT' },
    )
  }
  await t.rejects(consumer.run({ eachMessage() {} } as never), { message: /must be a function/ })
  const badName = consumer.run(() => {}, { deadLetter: 'no spaces' })
  await t.rejects(
    consumer.run(() => {}),
    { message: /only one loop/ },
  )
  await t.rejects(badName, { code: 'INVALID_TOPIC_EXCEPTION' })
  await consumer.close()
})

t.test('waiting for a group that has not begun times out, and says why', async (t) => {
  const { group, consumer } = await prepared(3, { commit: 'manual' } as object)
  const timeout = 300
  await t.rejects(cluster.until.stable(group, { timeout }), { message: /it does not exist/ })
  await t.rejects(cluster.until.lag(group, 0, { timeout }), { message: /reads no topic/ })
  const running = consumer.run(() => {})
  await cluster.until.stable(group)
  await t.rejects(cluster.until.lag(group, 2n, { timeout }), { message: /lag of 3/ })
  await cluster.until.lag(group, 3)
  await consumer.close()
  await running
})

t.test('a consumer gets no aborted record, unless it asks for them', async (t) => {
  await using cluster = await Cluster.start()
  await cluster.admin.createTopics({ name: 'payments', partitions: 1 })
  const producer = cluster.producer({ transactionalId: 'billing' })
  const declined = await producer.transaction()
  await declined.send('payments', { value: 'aborted' })
  await declined.abort()
  await producer.transaction((tx) => tx.send('payments', { value: 'committed' }))
  const first = async (options: object): Promise<unknown> => {
    const consumer = cluster.consumer({ topics: 'payments', from: 'earliest', ...options })
    for await (const { value } of consumer) return `${value}`
    return undefined
  }
  t.equal(await first({}), 'committed')
  t.equal(await first({ group: 'mailer' }), 'committed')
  t.equal(await first({ isolation: 'read_uncommitted' }), 'aborted')
})
