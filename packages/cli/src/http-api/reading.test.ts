// Searches in escaped JSON, older pages, and topics that are created again, against what the test has written.
import { eventually } from '@actorlog/assert/eventually'
import { Cluster } from '@actorlog/cluster-api'
import * as fc from 'fast-check'
import t from 'tap'
import { runCommand } from '../testing/command-in-process.ts'

t.setTimeout(600_000)
const cluster = await Cluster.start({
  brokers: 1,
  console: true,
  config: { 'log.cleaner.backoff.ms': 100, 'log.initial.task.delay.ms': 0 },
})
t.teardown(() => cluster.close())
const { admin } = cluster

async function call(path: string, body?: object) {
  const response = await fetch(`${cluster.http.url}/v1/console/${path}`, {
    headers: { authorization: `Bearer ${cluster.http.token}` },
    ...(body && { method: 'POST', body: JSON.stringify(body) }),
  })
  const lines = (await response.text()).trim().split('\n')
  const all = lines.map((line) => JSON.parse(line))
  return { ...all.at(-1), status: response.status, records: all.flatMap((it) => it.records ?? []) }
}

async function send(topic: string, records: readonly object[]) {
  await using producer = cluster.producer()
  await producer.sendAll(topic, records as { value: string }[])
}

type Shown = { partition: number; offset: number; timestamp: number; value: string }
const valuesOf = (records: readonly Shown[]) => records.map((it) => it.value)

const hex = (unit: string) => unit.charCodeAt(0).toString(16).padStart(4, '0')
const escaping = (units: RegExp, isUpper: boolean) => (text: string) =>
  `"${text
    .split('')
    .map((unit) =>
      units.test(unit)
        ? `\\u${isUpper ? hex(unit).toUpperCase() : hex(unit)}`
        : /[\ud800-\udfff]/.test(unit)
          ? unit
          : JSON.stringify(unit).slice(1, -1),
    )
    .join('')}"`
const WRITERS = {
  node: (text: string) => JSON.stringify(text),
  go: escaping(/[<>&\u2028\u2029]/, false),
  gson: escaping(/[<>&='\u2028\u2029]/, false),
  dotnet: escaping(/[<>&'"+`\u007f-\uffff]/, true),
  python: escaping(/[\u0080-\uffff]/, false),
  php: (text: string) => escaping(/[\u0080-\uffff]/, false)(text).replaceAll('/', '\\/'),
  everything: escaping(/./s, true),
}

t.test('a text is found however JSON has escaped it, by each filter and route', async (t) => {
  const letter = fc.constantFrom(...'&<>\'"+=/\\`\n\t*?.$üÜßéЖ日😀\u2028xXyz ')
  const text = fc.array(letter, { minLength: 1, maxLength: 5 }).map((it) => `x${it.join('')}y`)
  const texts = [
    ...['AT&T', "O'Brien", 'ann+shop', 'München'],
    ...(await fc.sample(text, { numRuns: 20 })),
  ]
  const written = texts.flatMap((text) =>
    Object.values(WRITERS).map((write) => ({ text, json: `{"w":${write(text)}}` })),
  )
  const places = {
    key: (json: string) => ({ key: json, value: '{}' }),
    value: (json: string) => ({ value: json }),
    header: (json: string) => ({ value: '{}', headers: { h: json } }),
    nested: (json: string) => ({ value: `{"w":${WRITERS.dotnet(json)}}` }),
  }
  for (const [name, recordOf] of Object.entries(places)) {
    await admin.createTopics({ name, partitions: 1 })
    await send(
      name,
      written.map(({ json }) => recordOf(json)),
    )
  }
  const offsetsWith = (holds: (text: string) => boolean) =>
    written.flatMap((it, offset) => (holds(it.text) ? [offset] : []))
  const expectFound = async (topic: string, filter: object, offsets: number[], route = 'search') =>
    t.strictSame(
      (await call(`records/${route}`, { topic, from: 'oldest', filter })).records.map(
        (it: Shown) => it.offset,
      ),
      offsets,
      // TAP's parser would end the line at this character.
      `${route} in ${topic}: ${JSON.stringify(filter).replaceAll('\u2028', '\\u2028')}`,
    )
  for (const text of texts) {
    const literal = text.replace(/[*?\\]/g, '\\$&')
    // The quotes keep a text from being found in an escape of another text.
    const [quoted, glob] = [`"${text}"}`, `*:"${literal}"}`]
    const same = offsetsWith((it) => it === text)
    const alike = offsetsWith((it) => it.toLowerCase() === text.toLowerCase())
    for (const topic of Object.keys(places))
      await expectFound(topic, { filterText: `:${quoted.toLowerCase()}` }, alike)
    await expectFound('value', { filterText: `"w": ${JSON.stringify(text)}` }, alike, 'read')
    await expectFound('value', { filterValue: glob }, same)
    await expectFound('value', { filterField: [`w=${literal}`] }, same)
    await expectFound('key', { filterKey: glob }, same)
    if (!/[*?]/.test(text))
      await expectFound('key', { filterKey: JSON.stringify({ w: text }) }, same)
    await expectFound('header', { filterHeader: [`h=${glob}`] }, same)
    const flags = ['--filter-text', `:${quoted}`, '-f', '%o,', '-b', cluster.bootstrapServers]
    t.equal(
      (await runCommand('consume', 'value', '-e', ...flags)).stdout,
      `${alike},`,
      encodeURI(text),
    )
  }
})

t.test('a backslash that is text begins no escape', async (t) => {
  await admin.createTopics({ name: 'literal', partitions: 1 })
  await send('literal', [{ key: 'a\\/b', value: JSON.stringify({ note: 'AT\\u0026T' }) }])
  const count = async (filter: object) =>
    (await call('records/search', { topic: 'literal', from: 'oldest', filter })).matched
  t.equal(await count({ filterText: 'AT&T' }), 0)
  t.equal(await count({ filterText: 'AT\\u0026T' }), 1)
  t.equal(await count({ filterKey: 'a/b' }), 0)
  t.equal(await count({ filterKey: 'a\\/b' }), 1)
})

t.test('binary data is found by the hexadecimal bytes that a page shows', async (t) => {
  await admin.createTopics({ name: 'binary', partitions: 1 })
  const [number, bytes] = ['0000002a', 'ff3132fe'].map((it) => Buffer.from(it, 'hex'))
  await send('binary', [
    { key: number, value: bytes },
    { key: 'ff', value: '12' },
    { key: '00 00 00 2a', value: null, headers: { h: bytes } },
  ])
  for (const [filter, offsets] of [
    [{ filterKey: '00 00 00 2a' }, [0, 2]],
    [{ filterKey: '00 2a' }, []],
    [{ filterValue: '*31 32*' }, [0]],
    [{ filterText: '31 32 FE' }, [0, 2]],
    [{ filterText: 'ff' }, [1]],
    [{ filterHeader: ['h: ff 31 32 fe'] }, [2]],
  ]) {
    const { records } = await call('records/search', { topic: 'binary', from: 'oldest', filter })
    t.strictSame(
      records.map((it: Shown) => it.offset),
      offsets,
      JSON.stringify(filter),
    )
  }
})

/** All pages from the newest to the oldest, each with its newest record first. */
async function pagesOf(query: object): Promise<Shown[][]> {
  const pages: Shown[][] = []
  for (let next = {}; pages.length < 100;) {
    const page = await call('records/read', { ...query, from: 'newest', ...next })
    pages.push(page.records.toReversed())
    if (!page.hasOlder) break
    next = { before: page.before, topicId: page.topicId }
  }
  return pages
}

t.test('the older pages hold each record once, newest first', async (t) => {
  const step = fc.record({
    partition: fc.nat(3),
    count: fc.constantFrom(1, 1, 2, 17, 100, 150),
    end: fc.constantFrom('none', 'commit', 'abort'),
  })
  const histories = await fc.sample(fc.array(step, { minLength: 12, maxLength: 12 }), {
    numRuns: 4,
  })
  for (const [round, steps] of histories.entries()) {
    const topic = `paged-${round}`
    await admin.createTopics({ name: topic, partitions: 5 })
    await using producer = cluster.producer({ transactionalId: topic })
    const begin = Date.now()
    const written: { value: string; isAborted: boolean }[] = []
    for (const { partition, count, end } of steps) {
      const records = Array.from({ length: count }, () => {
        const value = `v${written.length}`
        const timestamp = begin + written.length
        written.push({ value, isAborted: end === 'abort' })
        return { partition, value, timestamp }
      })
      if (end === 'none') await send(topic, records)
      else {
        const transaction = await producer.transaction()
        await Promise.all(records.map((it) => transaction.send(topic, it)))
        await transaction[end]()
      }
    }
    const places = [0, 1, 2, 3].map((partition) => ({ topic, partition }))
    await eventually(
      async () =>
        !(await admin.describeProducers(places)).some(
          (it) => it.transactionStartOffset !== undefined,
        ),
    )
    for (const readCommitted of [false, true]) {
      const all = written.filter((it) => !(readCommitted && it.isAborted)).map((it) => it.value)
      const wanted = Array.from({ length: Math.max(1, Math.ceil(all.length / 100)) }, (_, at) =>
        all.toReversed().slice(100 * at, 100 * at + 100),
      )
      t.strictSame((await pagesOf({ topic, readCommitted })).map(valuesOf), wanted)
      let olderThan: object | undefined
      for (const values of wanted) {
        const query = { topic, readCommitted, from: 'newest', filter: { filterText: 'v' } }
        const { records } = await call('records/search', { ...query, olderThan })
        const page: Shown[] = records.sort((a: Shown, b: Shown) => b.timestamp - a.timestamp)
        t.strictSame(valuesOf(page.slice(0, 100)), values)
        const last = page.slice(0, 100).at(-1)
        olderThan = last && {
          partition: last.partition,
          offset: `${last.offset}`,
          timestamp: `${last.timestamp}`,
        }
      }
    }
  }
})

t.test(
  'older pages cross what compaction has removed, and end at the start of the log',
  async (t) => {
    const config = { 'cleanup.policy': 'compact', 'segment.ms': 1, 'min.cleanable.dirty.ratio': 0 }
    await admin.createTopics({ name: 'compacted', partitions: 1, config })
    const keys = Array.from({ length: 9_000 }, (_, n) => (n < 130 || n > 8_880 ? `k${n}` : 'same'))
    await send(
      'compacted',
      keys.map((key, n) => ({ key, value: `${n}` })),
    )
    const last = { key: 'last', value: 'last', timestamp: Date.now() + 60_000 }
    await send('compacted', [last])
    const kept = keys.flatMap((key, n) => (keys.lastIndexOf(key) === n ? [`${n}`] : []))
    await eventually(
      async () => Number((await admin.countRecords(['compacted']))[0]?.records) <= kept.length + 1,
      { intervalMs: 50 },
    )
    const pages = await pagesOf({ topic: 'compacted' })
    t.strictSame(valuesOf(pages.flat()), [...kept, 'last'].reverse())
    t.strictSame(
      pages.map((it) => it.length),
      [100, 100, 51],
    )
  },
)

t.test('large records make shorter pages, and none is left out', async (t) => {
  await admin.createTopics({ name: 'large', partitions: 2 })
  const records = Array.from({ length: 50 }, (_, n) => ({ partition: n % 2, key: `${n}` }))
  await send(
    'large',
    records.map((it) => ({ ...it, value: 'x'.repeat(800_000) })),
  )
  const pages = await pagesOf({ topic: 'large' })
  t.ok(pages.length > 1)
  for (const partition of [0, 1])
    t.strictSame(
      pages.flat().flatMap((it) => (it.partition === partition ? [it.offset] : [])),
      Array.from({ length: 25 }, (_, at) => 24 - at),
    )
})

t.test(
  'a request that names the id of a deleted topic gets nothing of its successor',
  async (t) => {
    const fill = async (run: string) => {
      const [created] = await admin.createTopics({ name: 'orders', partitions: 1 })
      await send('orders', [{ value: `${run} 1` }, { value: `${run} 2` }])
      return created?.id
    }
    const query = { topic: 'orders', from: 'newest' }
    const topicId = await fill('first')
    const page = await call('records/read', query)
    t.match(page, { topicId, records: [{ topicId }, { topicId }] })
    t.match(await call('records/search', query), { topicId })
    t.match(await call('topic-id?topic=orders'), { topicId })
    await admin.deleteTopics(['orders'])
    t.match(await call('topic-id?topic=orders'), { status: 404 })
    const newId = await fill('second')
    t.match(await call('topic-id?topic=orders'), { topicId: newId })
    const place = { topic: 'orders', partition: 0, offset: '0', topicId }
    for (const [path, body] of Object.entries({
      read: { ...query, cursor: page.cursor, topicId },
      search: { ...query, cursor: page.cursor, topicId },
      get: place,
      transactions: { topic: 'orders', topicId, records: [] },
      resend: { original: place, topic: 'orders' },
    }))
      t.match(
        await call(`records/${path}`, body),
        { status: 409, code: 'INCONSISTENT_TOPIC_ID' },
        path,
      )
    const again = await call('records/read', { ...query, topicId: newId })
    t.strictSame(valuesOf(again.records), ['second 1', 'second 2'])
  },
)

t.test("a group's lag in time is that of the topic that exists now", async (t) => {
  const lagAfter = async (hours: number) => {
    await admin.createTopics({ name: 'aged', partitions: 1 })
    await send('aged', [{ value: 'v', timestamp: Date.now() - hours * 3_600_000 }])
    await admin.alterGroupOffsets('slow', [{ topic: 'aged', partition: 0, offset: 0n }])
    const since = Date.now()
    const newSample = async () => {
      await call('overview')
      const later = (await call('group?group=slow')).lagSeconds.filter(
        ([at]: number[]) => Number(at) > since,
      )
      // The first sample may have begun before the commit.
      return later.length > 1 && later.at(-1)
    }
    const [, seconds] = await eventually(newSample, { intervalMs: 100 })
    return Math.round(seconds / 3_600)
  }
  t.equal(await lagAfter(5), 5)
  await admin.deleteTopics(['aged'])
  t.equal(await lagAfter(1), 1)
})
