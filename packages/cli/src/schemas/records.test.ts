// Framed records in the commands, the codecs and feeds, also while the registry fails.

import { once } from 'node:events'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { RunSchemas } from '@actorlog/chaos-run-live/testing'
import { topic } from '@actorlog/client'
import { Cluster } from '@actorlog/cluster-api'
import { codec } from '@actorlog/cluster-api/schemas'
import { SchemaRegistryClient } from '@actorlog/schema-registry/client'
import t from 'tap'
import { runAttended, runCommand } from '../testing/command-in-process.ts'

t.setTimeout(200_000)
const cluster = await Cluster.start({ port: 'auto', schemaRegistry: true })
t.teardown(() => cluster.close())
const registry = cluster.schemaRegistryUrl
const at = ['--schema-registry', registry]
const never = new AbortController().signal
const run = (input: string, ...words: string[]) =>
  runAttended({ stdin: Readable.from([Buffer.from(input)]), interrupted: never }, [
    ...words,
    '-b',
    cluster.bootstrapServers,
  ])
const consume = (name: string, ...words: string[]) => run('', 'consume', name, '-e', ...words)
const order = (...more: object[]) => ({
  type: 'record',
  name: 'Order',
  fields: [{ name: 'total', type: 'long' }, ...more],
})
const client = new SchemaRegistryClient({ url: registry })
await client.register('orders-value', { schemaType: 'AVRO', schema: JSON.stringify(order()) })
await client.register('orders-key', { schemaType: 'AVRO', schema: '"string"' })
await client.register('plain', { schemaType: 'JSON', schema: '{}' })
for (const name of ['orders', 'copy', 'of-kcat', 'json', 'typed'])
  await cluster.admin.createTopics({ name, partitions: 1 })

t.test(
  'client properties name the registry, and its first server that answers is used',
  async (t) => {
    const logins = new Set<string | undefined>()
    const gone = createServer(({ headers, socket }) => {
      logins.add(headers.authorization)
      socket.destroy()
    }).listen(0, '127.0.0.1')
    t.teardown(() => gone.close())
    await once(gone, 'listening')
    const urls = `schema.registry.url=http://127.0.0.1:${Object(gone.address()).port},${registry}`
    const file = ['-F', join(t.testdir({ properties: urls }), 'properties')]
    const typed = ['-X', `schema.registry.url=${registry}`]
    await cluster.admin.createTopics({ name: 'by-properties', partitions: 1 })
    const produce = ['produce', 'by-properties', '--schema', 'orders-value', '-q']
    t.match(await run('{"total":7}', ...produce, ...file), { code: 0, stderr: '' })
    const ofBrokers = ['security.protocol=PLAINTEXT', 'sasl.username=a', 'sasl.password=b']
    await consume('by-properties', '--decode', ...file, ...ofBrokers.flatMap((it) => ['-X', it]))
    t.strictSame([...logins], [undefined], "the brokers' password stays with them")
    const authority = ['-X', 'security.protocol=PLAINTEXT', '-X', 'ssl.ca.location=probe']
    t.match(await consume('by-properties', '--decode', ...file, ...authority), { code: 0 })
    for (const words of [file, typed])
      t.match(await consume('by-properties', '--decode', '-f', '%v', ...words), {
        stdout: '{"total":7}',
        stderr: '',
      })
    t.match(await runCommand('schema', 'list', ...file), { stdout: /orders-value/ })
  },
)

t.test("a schema command sends a file's registry only a typed login, or the file's", async (t) => {
  const logins: string[] = []
  const server = createServer(({ headers }, response) => {
    logins.push(atob(headers.authorization?.slice('Basic '.length) ?? ''))
    response.setHeader('content-type', 'application/json').end('[]')
  }).listen(0, '127.0.0.1')
  t.teardown(() => server.close())
  await once(server, 'listening')
  const url = `schema.registry.url=http://127.0.0.1:${Object(server.address()).port}\n`
  const folder = t.testdir({ bare: url, own: `${url}basic.auth.user.info=file:a` })
  const variables = {
    ACTORLOG_COMMAND_CONFIG: join(folder, 'bare'),
    ACTORLOG_USER: 'brokers',
    ACTORLOG_PASSWORD: 'secret',
  }
  Object.assign(process.env, variables)
  t.teardown(() => {
    for (const name of Object.keys(variables)) delete process.env[name]
  })
  const own = ['-F', join(folder, 'own')]
  for (const words of [[], own, [...own, '--user', 'typed', '--password', 'b']])
    await runCommand('schema', 'list', ...words)
  t.same(logins, ['', 'file:a', 'typed:b'])
})

t.test('produce reads back what consume prints', async (t) => {
  const schemas = [...at, '--schema', 'orders-value', '--key-schema', 'orders-key']
  t.match(
    await run(
      'a {"total":9007199254740993}\nb {"total":2}\nc {"total":"x"}',
      'produce',
      'orders',
      '-K',
      ' ',
      ...schemas,
    ),
    { code: 2, stderr: /line 3: .*total: expected an integer/ },
  )
  t.match(await consume('orders', ...at), {
    stdout: /"key": "a",\s+"value": \{\s+"total": "9007199254740993"/,
    stderr: '',
  })
  t.match(await consume('orders', ...at, '--raw'), { stdout: /base64/ })
  t.match(
    await consume('orders', ...at, '--where', 'value.total > 9', '--filter-key', '?', '-f', '%o'),
    { stdout: /^0$/ },
  )
  const { stdout } = await consume('orders', ...at, '--json', '--decode')
  t.match(await run(stdout, 'produce', 'copy', '--ndjson'), { code: 2, stderr: /key was decoded/ })
  t.match(await run(stdout, 'produce', 'copy', '--ndjson', ...schemas), { code: 0 })
  const hex = async (name: string) => (await consume(name, '-f', '%k{hex} %v{hex}\\n')).stdout
  t.equal(await hex('copy'), await hex('orders'))
  const ofKcat = stdout
    .replace(/"(key|value)Schema":\{"id":(\d+)\}/g, '"$1_schema_id":$2')
    .replaceAll('"value":', '"payload":')
  t.match(ofKcat, /key_schema_id.*value_schema_id/)
  t.match(await run(ofKcat, 'produce', 'of-kcat', '--ndjson', ...schemas), { code: 0 })
  t.equal(await hex('of-kcat'), await hex('orders'))
})

t.test('what cannot be decoded is counted', async (t) => {
  await run('{"total":12345678901234567890}', 'produce', 'json', ...at, '--schema', 'plain')
  await cluster.producer().send('json', { value: Buffer.from([0, 0, 0, 0, 99, 2]) })
  t.match(await consume('json', '--where', 'value.total > 9', '-f', '%o'), {
    stdout: /^0$/,
    stderr: /could not parse 1 record, first json-0 at 1/,
  })
  t.match(await consume('json', ...at, '--json', '--decode'), {
    code: 6,
    stdout: /"total":12345678901234567890\}.*\n.*"valueError":".* has no schema 99"/,
  })
})

t.test('codecs keep order and skip nothing while the registry fails', async (t) => {
  const typed = (schema: object, timeout = 60_000) =>
    topic('typed', {
      key: codec.bytes,
      value: codec.nullable(codec.avro<{ total: bigint }>({ registry, schema, timeout })),
    })
  const [old, noted] = [order(), order({ name: 'note', type: 'string', default: '-' })]
  const producer = cluster.producer()
  const outage = await cluster.chaos.inject({ kind: 'unavailable-registry' })
  await t.rejects(producer.send(typed(old, 1), { value: { total: 0n } }), {
    code: /UNAVAILABLE|TIMED_OUT/,
    outcome: 'not-written',
  })
  await outage.heal()
  const retried = await cluster.chaos.inject({ kind: 'unavailable-registry', times: 2 })
  const value = { total: 1n }
  const first = producer.send(typed(old), { value })
  value.total = 2n
  const refused = t.rejects(
    producer.sendBatch(typed(old), [{ value }, { value: { total: 2n ** 70n } }]),
    /records\[1\].*total/,
  )
  await Promise.all([
    first,
    refused,
    producer.send('typed', { value: null }),
    producer.send(typed(noted), { value }),
  ])
  t.equal(retried.fired, 2)

  const down = await cluster.chaos.inject({ kind: 'unavailable-registry' })
  const failing = cluster.consumer({ topics: typed(old, 1), from: 'earliest' })
  await t.rejects(
    failing.run(() => void t.fail('no record is delivered')),
    { code: /UNAVAILABLE|TIMED_OUT/ },
  )
  await down.heal()
  await using slow = await cluster.chaos.inject({ kind: 'slow-registry', params: { ms: 20 } })
  const wanted = [{ total: 1n, note: '-' }, null, { total: 2n, note: '-' }]
  const seen: unknown[] = []
  for await (const { records } of cluster
    .consumer({ topics: typed(noted), from: 'earliest' })
    .batches())
    if (seen.push(...records.map((it) => it.value)) >= 3) break
  const stop = new AbortController()
  await cluster.consumer({ topics: typed(noted), from: 'earliest' }).run(
    ({ value }) => {
      if (seen.push(value) === 6) stop.abort()
    },
    { signal: stop.signal },
  )
  await cluster.admin.alterShareGroupOffsets('queue', [
    { topic: 'typed', partition: 0, offset: 0n },
  ])
  for await (const { value } of cluster.shareConsumer({ group: 'queue', topics: typed(noted) }))
    if (seen.push(value) === 9) break
  t.strictSame(seen, [...wanted, ...wanted, ...wanted])
  t.ok(slow.fired > 0)
})

t.test('a feed is encoded by the schemas of its topic, and compared decoded', async (t) => {
  const schemas = new RunSchemas((text) => t.fail(text), never)
  schemas.connection = { url: registry }
  const feed = { topic: 'orders', rate: 1, key: 'k-{{n}}', values: ['{"total":"{{n}}"}'] }
  const [made] = (await schemas.feedMaker(feed, never))(7)
  const seen: string[] = []
  schemas.decode(
    { key: Buffer.from(made?.key ?? ''), value: Buffer.from(made?.value ?? ''), headers: [] },
    (it) => seen.push(`${it.key} ${it.value}`),
  )
  await schemas.settled()
  t.same(seen, ['k-7 {"total":7}'])
  await t.rejects(schemas.feedMaker({ ...feed, values: ['{}'] }, never), /total: is missing/)
})

t.test('a codec looks its schema up again after a reset', async (t) => {
  const written = topic('kept', {
    key: codec.raw,
    value: codec.nullable(codec.avro({ registry, schema: order() })),
  })
  const producer = cluster.producer()
  for (const total of [1n, 2n]) {
    await cluster.reset()
    await cluster.admin.createTopics({ name: 'kept', partitions: 1 })
    await producer.sendBatch(written, [{ value: { total } }, { value: null }])
    t.match(await consume('kept', ...at, '--decode', '-f', '%v,'), {
      code: 0,
      stdout: `{"total":${total}},,`,
    })
  }
})

t.test('a codec does not take the ids of a closed cluster for those of the next', async (t) => {
  t.teardown(() => void Reflect.deleteProperty(process.env, 'SCHEMA_REGISTRY_URL'))
  const kept = codec.avro({ subject: 'kept' })
  for (const [schema, value] of [
    ['"string"', 'a'],
    ['"int"', 7],
  ] as const) {
    const next = await Cluster.start({ brokers: 1, port: 'auto', schemaRegistry: true })
    t.teardown(() => next.close())
    const url = next.schemaRegistryUrl
    process.env['SCHEMA_REGISTRY_URL'] = url
    await new SchemaRegistryClient({ url }).register('kept', { schemaType: 'AVRO', schema })
    await kept.prepareEncode?.()
    const bytes = kept.encode(value)
    await kept.prepareDecode?.(bytes)
    t.equal(kept.decode(bytes), value)
    await next.close()
  }
})

t.test('a lookup ends when the last client that waits for it has closed', async (t) => {
  const silent = createServer().listen(0, '127.0.0.1')
  t.teardown(() => void silent.close().closeAllConnections())
  await once(silent, 'listening')
  const url = `http://127.0.0.1:${Object(silent.address()).port}`
  const waiting = () =>
    topic('waits', {
      key: codec.raw,
      value: codec.nullable(codec.avro({ registry: url, schema: '"int"', timeout: '1h' })),
    })
  await cluster.admin.createTopics({ name: 'waits', partitions: 1 })
  await cluster.producer().send('waits', { value: Uint8Array.of(0, 0, 0, 0, 1, 2) })

  const read = waiting()
  const reader = await Cluster.connect(cluster.bootstrapServers)
  const next = reader.consumer({ topics: read, from: 'earliest' })[Symbol.asyncIterator]().next()
  const [, unanswered] = await once(silent, 'request')
  await Promise.all([once(unanswered, 'close'), reader.close()])
  t.match(await next, { done: true })

  const written = waiting()
  const send = async () => {
    const client = await Cluster.connect(cluster.bootstrapServers)
    const outcome = client
      .producer()
      .send(written, { value: 1 })
      .then(
        () => 'sent',
        (error) => error.code,
      )
    return { client, outcome }
  }
  const [[, abandoned], alone] = await Promise.all([once(silent, 'request'), send()])
  await Promise.allSettled([once(abandoned, 'close'), alone.client.close({ timeout: 0 })])
  t.equal(await alone.outcome, 'CLOSED')

  const [[, shared], leaves, stays] = await Promise.all([once(silent, 'request'), send(), send()])
  await Promise.allSettled([leaves.client.close({ timeout: 0 })])
  // The next request asks for the subject's rules.
  silent.once('request', (_, rules) => rules.end('{}'))
  shared.end('{"id":1}')
  t.same([await leaves.outcome, await stays.outcome], ['CLOSED', 'sent'])
  await stays.client.close()
})

t.test('in JavaScript, a topic without a codec for keys has raw ones', async (t) => {
  // @ts-expect-error The types ask for both codecs.
  const loose = topic('loose', { value: codec.avro({ registry, schema: '"int"' }) })
  await cluster.admin.createTopics({ name: 'loose', partitions: 1 })
  await cluster.producer().send(loose, { key: 'k', value: 7 })
  for await (const { key, value } of cluster.consumer({ topics: loose, from: 'earliest' })) {
    t.same([String(key), value], ['k', 7])
    break
  }
})

t.test('a Protobuf Value refuses a bigint that its double would change', async (t) => {
  const schema =
    'syntax = "proto3"; import "google/protobuf/struct.proto"; message M { google.protobuf.Value v = 1; }'
  const struct = codec.protobuf({ registry, schema, subject: 'struct' })
  await struct.prepareEncode?.()
  t.throws(() => struct.encode({ v: [2n ** 60n + 1n] }), /would lose digits/)
  t.same(struct.encode({ v: 2n ** 60n }), struct.encode({ v: 2 ** 60 }))
})

t.test('produce refuses a time in another unit than that of its field', async (t) => {
  const schema = JSON.stringify({ type: 'long', logicalType: 'timestamp-millis' })
  await client.register('times-value', { schemaType: 'AVRO', schema })
  await cluster.admin.createTopics({ name: 'times', partitions: 1 })
  const input = '1767225600000\n1767225600\n'
  t.match(await run(input, 'produce', 'times', ...at, '--schema', 'times-value'), {
    code: 2,
    stderr: /line 2: .*looks like seconds/,
  })
})
