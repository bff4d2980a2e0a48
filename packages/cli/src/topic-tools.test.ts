// Counting, emptying and deleting topics, finding their groups, sending records again, and plain Protobuf.

import { join } from 'node:path'
import { Readable } from 'node:stream'
import { Cluster } from '@actorlog/cluster-api'
import t, { containing } from 'tap'
import { opensJson } from './records/open-json.ts'
import { runAttended, runCommand } from './testing/command-in-process.ts'

const cluster = await Cluster.start({
  brokers: 1,
  port: 'auto',
  config: { 'log.cleaner.backoff.ms': 20 },
})
t.teardown(() => cluster.close())
const { admin } = cluster
const at = ['-b', cluster.bootstrapServers]
const run = (...words: string[]) => runCommand(...words, ...at)
const produce = (input: string | Buffer, ...words: string[]) =>
  runAttended({ stdin: Readable.from([input]), interrupted: new AbortController().signal }, [
    'produce',
    ...words,
    ...at,
  ])
const read = async (topic: string, ...words: string[]) =>
  (await run('consume', topic, '-e', '--json', ...words)).json() as Record<string, unknown>[]
const values = async (topic: string) => (await read(topic)).map(({ value }) => value)
const create = (name: string, partitions = 1, config = {}) =>
  admin.createTopics({ name, partitions, config })
const many = (length: number) => Array.from({ length }, (_, at) => ({ key: 'k', value: `v${at}` }))

t.test(
  'counts leave out markers, aborted and deleted records, and say when they are bounds',
  async (t) => {
    await create('counted', 2)
    const producer = cluster.producer({ transactionalId: 'counting' })
    const send = async (length: number) => {
      const transaction = await producer.transaction()
      for (const it of many(length)) await transaction.send('counted', { ...it, partition: 0 })
      return transaction
    }
    await (await send(3)).commit()
    await (await send(2)).abort()
    const open = await send(1)
    t.match((await run('topic', 'list')).stdout, /counted +2 +1 +<=4\n/)
    await open.commit()
    // It ends when the last marker is written.
    await run('consume', 'counted', '--read-committed', '-n', '4')
    t.match((await run('topic', 'list')).stdout, /counted +2 +1 +4\n/)
    t.match((await run('topic', 'list', '--no-counts')).stdout, /counted +2 +1 +-\n/)
    await run('topic', 'trim', 'counted', '-p', '0', '--before', '1', '-y')
    t.match(
      (await run('topic', 'describe', 'counted')).stdout,
      /2 partitions {2}3 records\n.* 1 +9 +3\n.* 0 +0 +0\n/s,
    )
    t.match((await run('topic', 'describe', 'counted', '--json')).json(), [
      { records: 3, partitions: [{ records: 3 }, { records: 0 }] },
    ])
    await create('long')
    await cluster.producer().sendAll(
      'long',
      many(30_000).map(({ value }) => ({ value: value.repeat(10) })),
    )
    t.match(await admin.countRecords(['long']), [{ records: 30_000n, isRecordsUpperBound: true }])
  },
)

t.test('a topic of large records leaves the count of a small one exact', async (t) => {
  await Promise.all([create('large', 1, { 'max.message.bytes': 10_000_000 }), create('small')])
  for (const _ of [1, 2]) await produce(Buffer.alloc(9_000_000, 'x'), 'large', '--whole')
  await cluster.producer().sendAll('small', many(5))
  t.same(
    (await admin.countRecords(['large', 'small'])).map((it) => [
      it.records,
      it.isRecordsUpperBound,
    ]),
    [
      [2n, undefined],
      [5n, undefined],
    ],
  )
  await admin.deleteTopics(['large'])
})

t.test('a compacted topic: its count, its gaps, and why it cannot be emptied', async (t) => {
  await create('compacted', 1, {
    'cleanup.policy': 'compact',
    'segment.ms': 1,
    'min.cleanable.dirty.ratio': 0,
  })
  const producer = cluster.producer()
  await producer.sendAll('compacted', many(20))
  let left = await read('compacted')
  // Each record rolls a segment, until the cleaner has come by.
  while (left[0]?.['offset'] !== 19) {
    await producer.send('compacted', { key: `other-${left.length}`, value: 'x' })
    left = await read('compacted')
  }
  t.same(await admin.countRecords(['compacted']), [
    {
      topic: 'compacted',
      records: BigInt(left.length),
      partitions: [{ records: BigInt(left.length) }],
    },
  ])
  t.match(await run('produce', '--resend', 'compacted:0:0'), { code: 9, stderr: /compacted away/ })
  t.match(await run('topic', 'trim', 'compacted', '-y'), {
    code: 1,
    stderr: /cleanup.policy does not include delete/,
  })
})

t.test('the groups of a topic, and why one cannot be deleted', async (t) => {
  await Promise.all([create('read'), create('unread')])
  for (const topic of ['read', 'unread']) await cluster.producer().sendAll(topic, many(5))
  const place = { partition: 0, offset: 2n }
  await admin.alterGroupOffsets('both', [
    { ...place, topic: 'read' },
    { ...place, topic: 'unread' },
  ])
  await admin.alterGroupOffsets('other', [{ ...place, topic: 'unread' }])
  const member = cluster.consumer({
    topics: 'read',
    group: 'live',
    from: 'earliest',
    commit: 'manual',
  })
  await member[Symbol.asyncIterator]().next()
  t.match(
    (await run('group', 'list', '--topic', 'read')).stdout,
    /LAG\nboth +Empty +classic +0 +3\nlive +Stable +\w+ +1 +5\n$/,
  )
  t.match(await run('group', 'list', '--topic', 'none'), { code: 9 })
  t.match(await run('group', 'delete', 'live', '-y'), {
    code: 1,
    stderr: /has members: \S+ at \S*127.0.0.1/,
  })
  await member.close()
})

t.test('a pattern deletes whole names, after showing them', async (t) => {
  for (const name of ['test-a', 'test-b', 'latest-a']) await create(name)
  const names = async () =>
    (await admin.listTopics()).map(({ name }) => name).filter((it) => it.includes('test-'))
  t.match(await run('topic', 'delete', '-r', 'test-.*'), {
    code: 2,
    stderr: /^on the cluster .*\nTOPIC\ntest-a\ntest-b\n.*--yes/s,
  })
  t.match(await run('topic', 'delete', '-r', 'test-.*', '-d', '-y'), {
    code: 0,
    stdout: /test-b +WOULD BE DELETED/,
  })
  t.match(await run('topic', 'delete', 'test-a', '-d'), { code: 0 })
  t.match(await run('topic', 'delete', '-r', 'test-*', '-y'), {
    code: 9,
    stderr: containing('any text is .*'),
  })
  t.match(await run('topic', 'delete', 'test-*', '-y'), { code: 9, stderr: /add --regex/ })
  t.match(await run('topic', 'delete', 'test-c', '-y'), { code: 9, stderr: /shows the names/ })
  t.match(await run('topic', 'delete', '-r', 'x)|(test', '-y'), { code: 2 })
  t.match(
    await run('topic', 'delete', '-r', '__.*', '-y'),
    { code: 9 },
    'no internal topic matches',
  )
  t.same(await names(), ['latest-a', 'test-a', 'test-b'])
  const stdin = Object.assign(Readable.from(['y\n']), { isTTY: true })
  const asked = await runAttended({ stdin, interrupted: new AbortController().signal }, [
    'topic',
    'delete',
    '-r',
    'test-.*',
    ...at,
  ])
  t.match(asked, { code: 0, stderr: containing('test-b\ndelete 2 topics and all records?') })
  t.same(await names(), ['latest-a'])
})

t.test('a pattern deletes _schemas only if it names it', async (t) => {
  for (const name of ['_schemas', 'old_schemas']) await create(name)
  t.match(await run('topic', 'delete', '-r', '.*_schemas', '-y'), {
    code: 0,
    stdout: /^TOPIC +STATUS\nold_schemas +OK\n$/,
    stderr: /_schemas stays/,
  })
  t.match(await run('topic', 'delete', '-r', 'x|_schemas', '-y'), { stdout: /\n_schemas +OK/ })
})

t.test('a record is sent again exactly, or with edits', async (t) => {
  await Promise.all([create('sent', 3, { 'retention.ms': '-1' }), create('copies')])
  const [key, value] = [{ base64: '/wA=' }, { base64: 'gA0KAP8=' }]
  const headers = [
    { key: 'a', value: null },
    { key: 'b', value: { base64: '/g==' } },
    { key: 'a', value: '\r\n' },
  ]
  await produce(
    JSON.stringify({ key, value, headers, partition: 2, timestamp: 5 }),
    'sent',
    '--ndjson',
  )
  const again = ['--resend', 'sent:2:0']
  await run('produce', ...again)
  const [first, second] = await read('sent')
  t.strictSame({ ...second, timestamp: 5, offset: 0 }, first)
  t.not(second?.['timestamp'], 5)
  await produce('{\n}\n', 'copies', ...again, '--file', '-', '-H', 'a:new')
  await run('produce', 'copies', ...again, '-k', 'k', '--remove-header', 'a', '--tombstone')
  t.strictSame(
    (await read('copies')).map(({ key, value, headers }) => ({ key, value, headers })),
    [
      { key, value: '{\n}\n', headers: [headers[1], { key: 'a', value: 'new' }] },
      { key: 'k', value: null, headers: [headers[1]] },
    ],
  )
  t.match(await run('produce', '--resend', 'sent:2:2'), {
    code: 9,
    stderr: /the log ends before 2/,
  })
  t.match(await run('produce', '--resend', 'sent:0:0'), { code: 9, stderr: /partition is empty/ })
  t.match(await run('produce', '--resend', 'sent:3:0'), { code: 9, stderr: /no such partition/ })
  t.match(await run('produce', ...again, '--remove-header', 'c'), { code: 2 })
  t.match(await run('produce', '--resend', 'sent:2'), { code: 2 })
  t.match(await run('produce', ...again, '--keep-schema', 'both'), { stderr: /key or value/ })
  t.match(await run('produce', 'sent', '--keep-schema', 'key'), { stderr: /needs --resend/ })
  t.match(await produce('{"partition":1}', ...again, '--ndjson'), { code: 2, stderr: /has only/ })
  await produce('late\n', 'copies', '-p', '0', '-H', 'dead-letter.reason:late')
  const late = ['--resend', 'copies:0:2', '--remove-header', 'dead-letter.reason']
  t.match(await run('produce', 'sent', ...late), { code: 2, stderr: /was late in a processor/ })
  await run('topic', 'trim', 'sent', '-y')
  t.match(await run('produce', ...again), { code: 9, stderr: /before 2 were deleted/ })
})

t.test('formatted JSON is one record with --whole, and never split in silence', async (t) => {
  await Promise.all([create('whole'), create('split')])
  const document = '{\r\n  "id": 1\r\n}\r\n'
  t.match(await produce(document, 'whole', '--whole'), { code: 0, stderr: /^$/ })
  t.same(await values('whole'), [document])
  for (const [input, ...flags] of [
    [document, '-q'],
    ['{"a":1}\n[\n1\n]'],
    ['k={"a":{"b":1}\nk=}', '-K', '='],
    [document, '-f', '%v\\n'],
    [Buffer.from(`\ufeff${document}`, 'utf16le')],
  ] as const)
    t.match(
      (await produce(input, 'split', ...flags)).stderr,
      /^warning: line \d begins a JSON document.*--whole.*\n$/,
    )
  for (const line of ['{"a":"{"}', '{"a":"\\"["}', '[INFO] started {', '{x', 'a {', '[]', ''])
    t.notOk(opensJson(Buffer.from(line)), line)
})

t.test('plain Protobuf is decoded and encoded by a local file', async (t) => {
  const folder = t.testdir({
    shop: {
      'order.proto':
        'syntax = "proto3"; package shop; import "common/money.proto"; message Order { int64 id = 1; Money total = 2; } message Id { int32 id = 1; }',
    },
    common: {
      'money.proto': 'syntax = "proto3"; package shop; message Money { string currency = 1; }',
    },
    'alone.proto': 'syntax = "proto3"; import "gone.proto";',
  })
  const proto = ['--proto', join(folder, 'shop/order.proto')]
  await create('plain')
  const bytes = { base64: Buffer.from('08960112050a03455552', 'hex').toString('base64') }
  await produce(JSON.stringify({ key: '\b\u0007', value: bytes }), 'plain', '--ndjson')
  const value = { id: 150, total: { currency: 'EUR' } }
  t.match(await read('plain', ...proto, '--proto-key-message', 'Id'), [
    { key: { id: 7 }, value, valueSchema: { message: 'shop.Order' } },
  ])
  t.equal(
    (await run('consume', 'plain', '-e', ...proto, '-f', '%v', '--where', 'value.id > 99')).stdout,
    JSON.stringify(value),
  )
  await produce(JSON.stringify(value), 'plain', ...proto)
  t.same(await values('plain'), [bytes, bytes])
  t.match(await produce('{"id":true}', 'plain', ...proto), {
    code: 2,
    stderr: containing('does not fit shop.Order: id'),
  })
  await produce('not protobuf', 'plain')
  t.match(await run('consume', 'plain', '-e', ...proto), {
    code: 6,
    stderr: containing('plain-0 at 2 is not decoded: its value does not fit shop.Order'),
  })
  t.match(await run('consume', 'plain', ...proto, '--proto-message', 'X'), {
    code: 2,
    stderr: containing('shop.Order, shop.Id'),
  })
  t.match(await run('consume', 'plain', '--proto', join(folder, 'alone.proto')), {
    code: 2,
    stderr: /--proto-path/,
  })
})
