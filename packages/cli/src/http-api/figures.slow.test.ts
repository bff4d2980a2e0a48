// What the console's routes list and count, against what the test has written.
import { eventually } from '@actorlog/assert/eventually'
import { Cluster } from '@actorlog/cluster-api'
import { System } from '@actorlog/cluster-api/actors'
import { entity, workflow } from '@actorlog/stateful-system'
import t from 'tap'

t.setTimeout(300_000)
const cluster = await Cluster.start({
  brokers: 1,
  console: true,
  config: { 'offsets.topic.num.partitions': 1, 'share.coordinator.state.topic.num.partitions': 1 },
})
const system = await System.start({ workers: 0, cluster })
system.watch(() => {})
t.teardown(() => system.close().then(() => cluster.close()))
const { admin } = cluster
const HOUR_MS = 3_600_000

/** Of a search, the last line with the records of all. */
async function call(path: string, body?: object) {
  const response = await fetch(`${cluster.http.url}/v1/console/${path}`, {
    headers: { authorization: `Bearer ${cluster.http.token}` },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  })
  const text = (await response.text()).trim()
  const lines = text.split('\n').map((line) => JSON.parse(line))
  return { ...lines.at(-1), records: lines.flatMap((it) => it.records ?? []) }
}

async function fill(topic: string, partitions: number, records: readonly { value: string }[]) {
  await admin.createTopics({ name: topic, partitions })
  await using producer = cluster.producer()
  await producer.sendAll(topic, records)
}

const numbers = (length: number, from = 0): number[] => Array.from({ length }, (_, at) => from + at)
const valuesOf = (page: { records: { value: string }[] }): number[] =>
  page.records.map(({ value }) => Number(value))
const sorted = (values: number[]): number[] => values.toSorted((a, b) => a - b)

for (const early of [1, 2, 30])
  t.test(`${early} last records with an earlier time do not hide their partition`, async (t) => {
    const [topic, begin] = [`early-${early}`, Date.now() - 60_000]
    const records = numbers(400).map((n) => {
      const isEarly = n % 2 === 0 && n >= 400 - 2 * early
      return { partition: n % 2, value: `${n}`, timestamp: begin + n - (isEarly ? HOUR_MS : 0) }
    })
    await fill(topic, 2, records)
    const pages: number[][] = []
    for (let page = { hasOlder: true, before: undefined }; page.hasOlder;) {
      const next = await call('records/read', { topic, from: 'newest', before: page.before })
      pages.push(valuesOf(next))
      page = next
    }
    t.strictSame(sorted(pages[0] ?? []), numbers(100, 300))
    t.strictSame(sorted(pages.flat()), numbers(400))
  })

t.test('a time in the future does not hide the other partitions', async (t) => {
  const begin = Date.now() - 60_000
  const timeOf = (n: number): number => begin + n + (n === 220 ? HOUR_MS / 2 : 0)
  const records = numbers(400).map((n) => ({
    partition: n % 2,
    value: `${n}`,
    timestamp: timeOf(n),
  }))
  await fill('future', 2, records)
  const page = await call('records/read', { topic: 'future', from: 'newest' })
  t.strictSame(sorted(valuesOf(page)), numbers(100, 300))
})

t.test("a header's name and value may have colons and equal signs", async (t) => {
  const headers = [{ 'ce:type': 'x' }, { ce: 'y' }, { url: 'http://a/?b=c' }, { 'a=b': 'c' }]
  await fill(
    'headers',
    1,
    headers.map((it, at) => ({ value: `${at}`, headers: it })),
  )
  for (const [word, values] of Object.entries({
    'ce:type=x': [0],
    'ce:type: x': [0],
    'ce:type': [0],
    'ce:*=x': [0],
    'ce:type=y': [],
    'ce:y': [1],
    'url=http://a/?b=c': [2],
    'url: http://a/?b=c': [2],
    'a=b=c': [3],
  })) {
    const query = { topic: 'headers', from: 'oldest', filter: { filterHeader: [word] } }
    t.strictSame(valuesOf(await call('records/search', query)), values, word)
  }
})

t.test('a search for an export has each match once, in the order of its partition', async (t) => {
  const begin = Date.now() - 60_000
  const records = numbers(7000).map((n) => ({
    key: `k${n % 2}`,
    value: `${n}`,
    timestamp: begin - n,
  }))
  await fill('many', 1, records)
  for (const from of ['newest', 'oldest']) {
    const query = { topic: 'many', from, filter: { filterKey: 'k0' }, all: true }
    const found = await call('records/search', query)
    t.strictSame([found.state, valuesOf(found)], ['complete', numbers(3500).map((n) => 2 * n)])
  }
})

t.test('searches of names take upper and lower case', async (t) => {
  await admin.createTopics({ name: 'MixedCase', partitions: 1 })
  await admin.alterGroupOffsets('BillingTeam', [{ topic: 'MixedCase', partition: 0, offset: 0n }])
  t.match(await call('topics?search=mixedCASE'), { total: 1, items: [{ name: 'MixedCase' }] })
  t.match(await call('groups?search=billingTEAM'), { total: 1, items: [{ group: 'BillingTeam' }] })
  t.match(await call('actors?broker=1&search=PARTITION-mixed*-0'), {
    actors: [{ path: /partition-MixedCase-0$/ }],
  })
})

t.test('an error names no flag of the command line', async (t) => {
  const filter = { filterField: ['total>9'] }
  const search = await call('records/search', { topic: 'many', from: 'oldest', filter })
  t.match(search.error, /invalid field filter/)
  t.equal(search.hint, undefined)
  await admin.createTopics({ name: 'two', partitions: 2 })
  await admin.alterGroupOffsets('half', [{ topic: 'two', partition: 0, offset: 0n }])
  const { error, hint } = await call('group/seek', { group: 'half', partitions: [1], to: 'latest' })
  t.strictSame(
    [error, hint],
    ['group half has no committed offsets there: name a topic', undefined],
  )
})

t.test("a share group's preview counts what it has accepted beyond its start", async (t) => {
  const records = numbers(6).map((n) => ({ value: `${n}` }))
  await fill('jobs', 1, records)
  await admin.alterShareGroupOffsets('workers', [{ topic: 'jobs', partition: 0, offset: 1n }])
  const consumer = cluster.shareConsumer({ group: 'workers', topics: 'jobs' })
  for await (const record of consumer) {
    if (record.offset !== 3n) consumer.release(record)
    else {
      consumer.accept(record)
      break
    }
  }
  await consumer.close()
  // It has finished 0 and 3.
  for (const [offset, skipped, readAgain] of [
    [6, 4, 0],
    [4, 2, 0],
    [3, 2, 1],
    [1, 0, 1],
    [0, 0, 2],
  ]) {
    const body = { group: 'workers', to: { offset: `${offset}` }, dryRun: true }
    const move = { topic: 'jobs', partition: 0, from: 1, to: offset, skipped, readAgain }
    t.strictSame((await call('group/seek', body)).moves, [move])
  }
})

t.test('failed messages are one list, and dead letters count while they are left', async (t) => {
  const cart = entity('cart', {
    partitions: 2,
    retry: { attempts: 1 },
    on: {
      pay() {
        throw new Error('fetch failed', { cause: new Error('the bank is closed') })
      },
    },
  })
  const newer = entity('cart', { partitions: 2, on: { refund() {} } })
  await system.run(cart)
  for (const n of numbers(33)) await system.entity(cart, `dead-${n}`).tell.pay()
  for (const n of numbers(28)) await system.entity(newer, `held-${n}`).tell.refund()
  const pageAt = (page: number) => call(`entity-failures?kind=cart&page=${page}`)
  await eventually(async () => {
    const { deadLetters, blocked } = await pageAt(0)
    return deadLetters === 33 && blocked === 28
  })
  const pages = await Promise.all([0, 1, 2, 9].map(async (at) => (await pageAt(at)).failures))
  t.strictSame(
    pages.map(({ items, total }) => [items.length, total]),
    [25, 25, 11, 11].map((length) => [length, 61]),
  )
  t.equal(new Set(pages.flatMap(({ items }) => items).map(({ id }) => id)).size, 61)
  const [{ id, offset, error }] = pages[2].items
  t.equal(error, 'fetch failed, caused by: the bank is closed')
  await call('entity-failures/skip', { kind: 'cart', id, offset })
  await eventually(async () => (await pageAt(0)).deadLetters === 32)
  t.equal((await call('entity-kinds')).items[0].deadLetters, 32)
  const { summary, partitions } = await call('entity-kind?kind=cart')
  const [first, second] = partitions.items
  t.strictSame([summary.deadLetters, first.deadLetters + second.deadLetters], [32, 32])
})

t.test('a failed run names its step and the cause, on any page of its steps', async (t) => {
  const order = workflow('order', {
    partitions: 1,
    retry: { attempts: 1 },
    async run() {
      for (const n of numbers(120)) await this.step(`pack ${n}`, () => n)
      await this.step('ship', () => {
        throw new Error('fetch failed', { cause: new Error('no courier') })
      })
    },
  })
  await system.run(order)
  await system.workflow(order, 'o-1').start()
  await t.rejects(system.workflow(order, 'o-1').result())
  const { error, failedStep } = await call('workflow-run?workflow=order&id=o-1')
  t.equal(error, 'fetch failed, caused by: no courier')
  t.strictSame(failedStep, { number: 121, name: 'ship', error })
})

t.test('a scenario has the topics that groups read first, and no inner topic', async (t) => {
  await admin.createTopics({ name: 'zones', partitions: 1 })
  await admin.alterGroupOffsets('last', [{ topic: 'zones', partition: 0, offset: 0n }])
  const { text } = await call('scenario')
  const read = ['MixedCase', 'jobs', 'two', 'zones']
  const namesAfter = (pattern: RegExp) => [...text.matchAll(pattern)].map(([, name]) => name).sort()
  t.strictSame(namesAfter(/feed, params: \{ topic: "(.*?)"/g), read)
  t.strictSame(namesAfter(/"name":"(.*?)"/g), [...read, 'early-1'].sort())
  t.match(text, /# Left out: the topics early-2, /)
})
