// Searches and the marks of transactions, against what the test itself has written.
import { eventually } from '@actorlog/assert/eventually'
import type { Transaction } from '@actorlog/client'
import { Cluster } from '@actorlog/cluster-api'
import * as fc from 'fast-check'
import t from 'tap'
import { runCommand } from '../testing/command-in-process.ts'

t.setTimeout(600_000)
const cluster = await Cluster.start({ console: true })
t.teardown(() => cluster.close())
const { admin } = cluster

async function post(path: string, body: object) {
  const headers = { authorization: `Bearer ${cluster.http.token}` }
  const url = `${cluster.http.url}/v1/console/${path}`
  const text = await (
    await fetch(url, { method: 'POST', headers, body: JSON.stringify(body) })
  ).text()
  return text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
}

async function search(body: object) {
  const updates = await post('records/search', { from: 'oldest', ...body })
  return { ...updates.at(-1), records: updates.flatMap((it) => it.records ?? []) }
}

const consume = (...words: string[]) =>
  runCommand('consume', ...words, '-e', '-b', cluster.bootstrapServers)

t.test('each record has the mark of its transaction, however they interleave', async (t) => {
  const step = fc.tuple(fc.nat(3), fc.constantFrom('send', 'send', 'large', 'commit', 'abort'))
  const histories = await fc.sample(fc.array(step, { minLength: 25, maxLength: 25 }), {
    numRuns: 4,
  })
  for (const [round, steps] of histories.entries()) {
    const topic = `marks-${round}`
    await admin.createTopics({ name: topic, partitions: 1 })
    const producers = [0, 1, 2].map((at) => cluster.producer({ transactionalId: `${topic}-${at}` }))
    const plain = cluster.producer()
    const open = new Map<number, { transaction: Transaction; keys: number[] }>()
    const marks: (string | undefined)[] = []
    for (const [at, action] of steps) {
      const producer = producers[at]
      const record = { key: `${marks.length}`, value: 'x'.repeat(action === 'large' ? 70_000 : 1) }
      if (producer === undefined) {
        await plain.send(topic, record)
        marks.push(undefined)
      } else if (action === 'commit' || action === 'abort') {
        await open.get(at)?.transaction[action]()
        for (const key of open.get(at)?.keys ?? [])
          marks[key] = action === 'abort' ? 'aborted' : undefined
        open.delete(at)
      } else {
        const its = open.get(at) ?? { transaction: await producer.transaction(), keys: [] }
        open.set(at, its)
        await its.transaction.send(topic, record)
        its.keys.push(marks.push('open') - 1)
      }
    }
    const stillOpen = async () =>
      (await admin.describeProducers([{ topic, partition: 0 }])).filter(
        (it) => it.transactionStartOffset !== undefined,
      )
    await eventually(async () => (await stillOpen()).length <= open.size)
    const marksOf = (records: unknown[]) =>
      records.map((it) => (it as { transaction?: string }).transaction)
    const all = { topic, readCommitted: false }
    t.strictSame(marksOf((await search(all)).records), marks)
    t.notOk(marksOf((await search({ topic })).records).some(Boolean), 'committed by default')
    t.strictSame(marksOf((await consume(topic, '--json', '--mark-transactions')).json()), marks)
    for (const [key, mark] of marks.entries())
      t.strictSame(marksOf((await search({ ...all, filter: { filterKey: `${key}` } })).records), [
        mark,
      ])
    await Promise.all([...open.values()].map((it) => it.transaction.abort()))
    await Promise.all([...producers, plain].map((it) => it.close()))
  }
})

t.test('a field is found by its path, in the console as by consume', async (t) => {
  await admin.createTopics({ name: 'fields', partitions: 1 })
  const values = [
    '{"id":9007199254740993,"total":9.50,"items":[{"sku":"a"},{"sku":"b"}]}',
    '{"id":9007199254740992,"user.name":"Ann","note":null,"tags":["x","y=z"]}',
    '{"user":{"name":"Ann"},"total":"9.5"}',
    'no JSON',
    null,
  ]
  await cluster.producer().sendAll(
    'fields',
    values.map((value) => ({ value })),
  )
  for (const [field, offsets] of Object.entries({
    'id=9007199254740993': [0],
    'total=9.50': [0],
    'total = 9.5': [0, 2],
    'items.sku=b': [0],
    'items.sku="b"': [0],
    '$.items[0].sku=b': [],
    'items[1].sku=b': [0],
    'user.name=A*': [1, 2],
    'tags=y=z': [1],
    'note=null': [1],
    id: [0, 1],
    'tags.length': [],
    constructor: [],
  })) {
    const found = await search({ topic: 'fields', filter: { filterField: [field] } })
    t.match(
      found,
      {
        state: 'complete',
        scanned: 5,
        unparsed: 1,
        records: offsets.map((offset) => ({ offset })),
      },
      field,
    )
    t.equal(
      (await consume('fields', '--filter-field', field, '-f', '%o')).stdout,
      offsets.join(''),
      field,
    )
  }
  for (const field of ['total>9', 'total>=9', 'total!=9', 'total==9', '=9']) {
    t.match(
      await search({ topic: 'fields', filter: { filterField: [field] } }),
      { code: 'INVALID_ARGUMENT' },
      field,
    )
    t.equal((await consume('fields', '--filter-field', field)).code, 2, field)
  }
})

t.test(
  'a format reads a number that looks framed, and names a record that does not fit',
  async (t) => {
    await admin.createTopics({ name: 'longs', partitions: 1 })
    const keys = ['0000000100000000', '8000000000000000', 'ff'].map((it) => Buffer.from(it, 'hex'))
    await cluster.producer().sendAll(
      'longs',
      keys.map((key) => ({ key, value: 'v' })),
    )
    t.match(await consume('longs', '--key-format', 'int64', '-o', '0:2', '-f', '%k %v,'), {
      code: 0,
      stdout: '4294967296 v,-9223372036854775808 v,',
    })
    t.match(await consume('longs', '--key-format', 'int64', '--json'), {
      code: 6,
      stdout: /"key":-9223372036854775808,/,
      stderr: /its size is 1, not 8/,
    })
  },
)

t.test('a page with a filter says that it has left older records out', async (t) => {
  await admin.createTopics({ name: 'long', partitions: 1 })
  await cluster.producer().sendAll(
    'long',
    Array.from({ length: 20_001 }, (_, n) => ({ value: `${n}` })),
  )
  const query = { topic: 'long', from: 'newest', filter: { filterValue: '0' } }
  const [page] = await post('records/read', query)
  t.match([page.records, page.notes[0]], [[], /no older ones/])
  t.match(await search(query), { records: [{ offset: 0 }], scanned: 20_001, offsetsLeft: 0 })
})

t.test('a member that has committed nothing has all records as its lag', async (t) => {
  await admin.createTopics({ name: 'waiting', partitions: 2 })
  await cluster.producer().sendAll(
    'waiting',
    [0, 1, 1].map((partition) => ({ partition, value: 'v' })),
  )
  await using consumer = cluster.consumer({ topics: 'waiting', group: 'stuck', commit: 'manual' })
  await consumer[Symbol.asyncIterator]().next()
  const headers = { authorization: `Bearer ${cluster.http.token}` }
  const get = async (path: string) =>
    await (await fetch(`${cluster.http.url}${path}`, { headers })).text()
  const run = async (...words: string[]) =>
    (await runCommand('group', ...words, '--json', '-b', cluster.bootstrapServers)).json()
  t.match(await run('describe', 'stuck'), [{ lag: 3 }])
  t.match(await run('list', '-t', 'waiting'), [{ lag: 3 }])
  for (const path of ['groups', 'group?group=stuck', 'topic-groups?topic=waiting'])
    t.match(await get(`/v1/console/${path}`), /"lag":3\b/, path)
  t.match(await get('/metrics'), /lag_sum{consumergroup="stuck",topic="waiting"} 3\n/)
  t.match(await admin.describeGroups(['stuck']), [{ isLagPartial: true }])
})

t.test('a search waits for its reader, and ends with its request', async (t) => {
  await admin.createTopics({ name: 'large', partitions: 1 })
  await cluster.producer().sendAll('large', Array(120).fill({ value: 'x'.repeat(500_000) }))
  const start = (signal: AbortSignal) =>
    fetch(`${cluster.http.url}/v1/console/records/search`, {
      method: 'POST',
      headers: { authorization: `Bearer ${cluster.http.token}` },
      body: JSON.stringify({ topic: 'large', from: 'newest' }),
      signal,
    })
  const stop = new AbortController()
  // Nobody reads these responses, so none of the searches can finish.
  const unread = await Promise.all(Array.from({ length: 8 }, () => start(stop.signal)))
  t.equal((await start(stop.signal)).status, 429)
  t.same(
    unread.map((it) => it.status),
    Array(8).fill(200),
  )
  stop.abort()
  const query = { topic: 'large', from: { offset: '119' } }
  await eventually(async () => (await search(query)).code !== 'LIMIT_REACHED', { intervalMs: 20 })
  t.match(await search(query), { state: 'complete', matched: 1 })
})

t.test('a range of time has its records, in whatever order they were written', async (t) => {
  await admin.createTopics({ name: 'timed', partitions: 1, config: { 'retention.ms': '-1' } })
  const at = (minute: number) => Date.UTC(2020, 0, 1, 0, minute)
  const records = [10, 50, 11, 1, 20, 19].map((minute) => ({
    value: 'Jos\\u00e9',
    timestamp: at(minute),
  }))
  await cluster.producer().sendAll('timed', records)
  const [filterSince = '', filterUntil = ''] = [10, 20].map((it) => new Date(at(it)).toJSON())
  const filter = { filterSince, filterUntil, filterText: 'josé' }
  t.match(await search({ topic: 'timed', from: { timestamp: at(10) }, filter }), {
    records: [{ offset: 0 }, { offset: 2 }, { offset: 5 }],
  })
  const flags = ['--filter-since', filterSince, '--filter-until', filterUntil, '-f', '%o']
  t.equal((await consume('timed', ...flags)).stdout, '025')
  t.match(await search({ topic: 'timed', filter: { ...filter, filterSince: filterUntil } }), {
    code: 'INVALID_ARGUMENT',
  })
})

t.test('the route moves partitions without a commit only if asked to', async (t) => {
  await admin.alterGroupOffsets('partly', [{ topic: 'waiting', partition: 0, offset: 0n }])
  const seek = (body: object) => post('group/seek', { group: 'partly', to: 'latest', ...body })
  t.match(await seek({ topic: 'waiting' }), [{ partitions: 1 }])
  t.match(await seek({ topic: 'timed' }), [{ code: 'UNKNOWN_TOPIC_OR_PARTITION' }])
  t.match(await seek({ topic: 'waiting', allPartitions: true, dryRun: true }), [{ partitions: 2 }])
  const offsets = [{ topic: 'waiting', partition: 1, offset: '1' }]
  t.match(await seek({ to: { offsets } }), [{ moves: [{ partition: 1, to: 1, skipped: 1 }] }])
})
