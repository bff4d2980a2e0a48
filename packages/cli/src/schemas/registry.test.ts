// The schema registry of a cluster, through HTTP and the commands: the API, its storage, and who may use it.
import { generateKeyPairSync, sign } from 'node:crypto'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { pathToFileURL } from 'node:url'
import { Client } from '@actorlog/client'
import { Cluster } from '@actorlog/cluster-api'
import { listen, Registry } from '@actorlog/schema-registry'
import { SchemaRegistryClient } from '@actorlog/schema-registry/client'
import t, { seededBytes } from 'tap'
import { writeRunFile } from '../control/run-file.ts'
import { readContents } from '../snapshots/contents.ts'
import { loadTopics } from '../snapshots/load.ts'
import { runAttended, runCommand } from '../testing/command-in-process.ts'

const folder = mkdtempSync(join(tmpdir(), 'actorlog-schemas-'))
const cluster = await Cluster.start({ schemaRegistry: true })
const url = cluster.schemaRegistryUrl
const client = new SchemaRegistryClient({ url })
t.teardown(async () => {
  await cluster.close()
  rmSync(folder, { recursive: true })
})

const record = (...fields: object[]) => JSON.stringify({ type: 'record', name: 'R', fields })
const avro = (doc: string) =>
  ({
    schemaType: 'AVRO',
    schema: JSON.stringify({ type: 'record', name: 'R', doc, fields: [] }),
  }) as const
const file = (name: string, text: string) => {
  writeFileSync(join(folder, name), text)
  return join(folder, name)
}

/** The body of a success, or the error code. */
async function call(line: string, body?: unknown, headers = {}, base = url): Promise<unknown> {
  const [method = '', path] = line.split(' ')
  const response = await fetch(base + path, {
    method,
    headers: { 'content-type': 'application/json', ...headers },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  })
  const json = Object(await response.json())
  if (response.ok) return json.valueOf()
  t.equal(String(json.error_code).slice(0, 3), String(response.status))
  return `error ${json.error_code}`
}

t.test("the API answers with Confluent's bodies and error codes", async (t) => {
  const one = { schema: record() }
  const two = { schema: record({ name: 'a', type: 'int', default: 0 }) }
  const references = [{ name: 'R', subject: 's', version: 1 }]
  const user = { schema: '["null","R"]', references }
  const unordered = (schema: string) => ({ schemaType: 'JSON', schema })
  const steps: [string, unknown, unknown?][] = [
    ['GET /subjects', []],
    ['GET /subjects/s/versions', 'error 40401'],
    ['POST /compatibility/subjects/s/versions/latest', { is_compatible: true }, one],
    ['POST /subjects/s/versions', { id: 1 }, one],
    ['POST /subjects/s/versions', { id: 1 }, { schema: ` ${one.schema}\r\n` }],
    ['POST /subjects/a%2Fb/versions', { id: 1 }, one],
    ['POST /subjects/s/versions', 'error 409', { schema: record({ name: 'a', type: 'int' }) }],
    ['POST /subjects/s/versions', 'error 42201', { schema: '{' }],
    ['POST /subjects/s/versions', 'error 42201', {}],
    ['POST /subjects/s/versions', 'error 42201', { ...one, schemaType: 'XML' }],
    ['POST /subjects/s/versions', 'error 42205', { ...two, id: 9 }],
    ['POST /subjects/%0A/versions', 'error 42208', one],
    ['POST /subjects/big/versions', 'error 42209', avro('é'.repeat(600_000))],
    ['POST /subjects/big/versions', 'error 42209', avro('x'.repeat(20_000_000))],
    ['POST /subjects/deep/versions', 'error 42201', { schema: '['.repeat(100_000) }],
    ['POST /subjects/s', 'error 40403', two],
    ['POST /subjects/s/versions', { id: 2 }, two],
    ['POST /subjects/s', { subject: 's', version: 2, id: 2, ...two }, two],
    ['GET /subjects/s/versions/-1', { subject: 's', version: 2, id: 2, ...two }],
    ['GET /subjects/s/versions/1/schema', JSON.parse(one.schema)],
    ['GET /subjects/s/versions/3', 'error 40402'],
    ['GET /subjects/s/versions/0', 'error 42202'],
    ['GET /schemas/ids/1', one],
    ['GET /schemas/ids/9', 'error 40403'],
    ['GET /schemas/ids/1/subjects', ['a/b', 's']],
    ['GET /schemas/ids/2/versions', [{ subject: 's', version: 2 }]],
    ['GET /subjects/?offset=1&limit=1', ['s']],
    ['POST /subjects/u/versions', 'error 42201', { ...user, references: [] }],
    ['POST /subjects/u/versions', { id: 3 }, user],
    ['GET /schemas/ids/3', user],
    ['GET /subjects/s/versions/1/referencedby', [3]],
    ['DELETE /subjects/s', 'error 42206'],
    ['DELETE /subjects/u?permanent=true', 'error 40405'],
    ['DELETE /subjects/u', [1]],
    ['DELETE /subjects/u', 'error 40404'],
    ['GET /schemas/ids/3', user],
    ['GET /subjects?deletedOnly=true', ['u']],
    ['DELETE /subjects/u?permanent=true', [1]],
    ['GET /schemas/ids/3', 'error 40403'],
    ['DELETE /subjects/s/versions/2?permanent=true', 'error 40407'],
    ['DELETE /subjects/s/versions/latest', 2],
    ['DELETE /subjects/s/versions/2', 'error 40406'],
    ['POST /subjects/s/versions', { id: 2 }, two],
    ['GET /subjects/s/versions', [1, 3]],
    ['GET /subjects/s/versions?deleted=true', [1, 3]],
    ['POST /subjects/j/versions?normalize=true', { id: 4 }, unordered('{"b":1,"a":2}')],
    ['POST /subjects/j/versions', { id: 4 }, unordered('{"a":2,"b":1}')],
    ['POST /subjects/j', 'error 40403', unordered('{"b":1,"a":2}')],
    ['GET /config', { compatibilityLevel: 'BACKWARD' }],
    ['GET /config/s', 'error 40408'],
    ['PUT /config/s', 'error 42203', { compatibility: 'SOME' }],
    ['PUT /config/s', { compatibility: 'NONE' }, { compatibility: 'none' }],
    [
      'POST /compatibility/subjects/s/versions/1?verbose=true',
      { is_compatible: true, messages: [] },
      { schema: '"int"' },
    ],
    ['DELETE /config/s', { compatibilityLevel: 'NONE' }],
    ['POST /compatibility/subjects/s/versions', { is_compatible: false }, { schema: '"int"' }],
    ['GET /mode/i', 'error 40409'],
    ['PUT /mode', 'error 42204', { mode: 'SOME' }],
    ['PUT /mode', 'error 42205', { mode: 'IMPORT' }],
    ['PUT /mode/i', { mode: 'IMPORT' }, { mode: 'IMPORT' }],
    ['POST /subjects/i/versions', 'error 42205', { schema: '"int"', id: 1 }],
    ['POST /subjects/i/versions', { id: 50 }, { schema: '"int"', id: 50, version: 4 }],
    ['PUT /mode/i', { mode: 'READONLY' }, { mode: 'READONLY' }],
    ['DELETE /subjects/i', 'error 42205'],
    ['POST /subjects/next/versions', { id: 51 }, { schema: '"long"' }],
    ['PUT /subjects', 'error 405', {}],
    ['GET /nothing', 'error 404'],
  ]
  for (const [line, wanted, body] of steps) {
    const found = await call(line, body)
    // Those with a schema have more fields, which serializers.test.ts names.
    if (Object(found).guid === undefined) t.strictSame(found, wanted, line)
    else t.hasStrict(found, Object(wanted), line)
  }
})

t.test('other hosts and origins are refused', async (t) => {
  t.equal(
    await call('GET /subjects', undefined, { origin: 'https://example.invalid' }),
    'error 40301',
  )
  const status = await new Promise((resolve) => {
    request(`${url}/subjects`, { headers: { host: 'example.invalid' } }, (it) =>
      resolve(it.resume().statusCode),
    ).end()
  })
  t.equal(status, 403)
})

t.test(
  'two registries on one topic give each id once, and see all that either has answered',
  async (t) => {
    const place = { host: '127.0.0.1', ports: [0] }
    const listener = await listen(place)
    const registry = new Registry({ bootstrapServers: cluster.bootstrapServers }, place, t.fail)
    listener.serve(registry.handle)
    const other = new SchemaRegistryClient({ url: listener.url })
    const ids = await Promise.all(
      Array.from({ length: 20 }, async (_, at) => {
        const [writer, reader] = at % 2 === 0 ? [client, other] : [other, client]
        const id = await writer.register('race', avro(`${at}`))
        t.equal((await reader.schemaById(id)).schema, avro(`${at}`).schema)
        return id
      }),
    )
    t.equal(new Set(ids).size, 20)
    t.equal((await client.versions('race')).length, 20)
    await listener.close()
    await registry.close()
  },
)

t.test('the registry follows a restore and a reset, and gives no id again', async (t) => {
  const snapshot = (verb: string, ...more: string[]) =>
    runAttended(
      {
        stdin: new PassThrough(),
        interrupted: new AbortController().signal,
        env: { ACTORLOG_HOME: folder },
      },
      ['snapshot', verb, 'one', '-b', cluster.bootstrapServers, ...more],
    )
  const saved = await client.register('saved', avro('saved'))
  t.match(await snapshot('save'), { code: 0 })
  const later = await client.register('later', avro('later'))
  t.match(await snapshot('restore', '--yes'), { code: 0 })
  t.equal((await client.version('saved')).id, saved)
  await t.rejects(client.schemaById(later), { code: 'SCHEMA_NOT_FOUND' })
  await cluster.reset()
  t.same(await client.subjects(), [])
  const where = { host: '127.0.0.1', ports: [0] }
  const restarted = new Registry({ bootstrapServers: cluster.bootstrapServers }, where, t.fail)
  t.equal(await (await restarted.store()).read((state) => state.maxId('')), later)
  await restarted.close()
  await cluster.admin.deleteTopics(['_schemas'])
  t.same(await client.subjects(), [])
  t.same(await cluster.admin.listTopics(), [], 'a read creates no topic')
  t.equal(await client.register('fresh', avro('fresh')), later + 1)
})

t.test('a registry that starts after a restore gives no id again', async (t) => {
  const snapshot = async (...words: string[]) => {
    const { signal: interrupted } = new AbortController()
    const outcome = await runAttended(
      { stdin: new PassThrough(), interrupted, env: { ACTORLOG_HOME: folder } },
      ['snapshot', ...words, '-b', cluster.bootstrapServers],
    )
    t.match(outcome, { code: 0 })
    t.notMatch(outcome.stderr, /another producer/)
  }
  await cluster.admin.deleteTopics(['_schemas'])
  await snapshot('save', 'none')
  const first = await client.register('first', avro('first'))
  await snapshot('save', 'first')
  await client.register('second', avro('second'))
  for (const [names, subjects, id] of [
    [['first'], ['first'], first + 2],
    [['none', 'none'], [], first + 3],
  ] as const) {
    for (const name of names) await snapshot('restore', name, '--yes')
    const where = { host: '127.0.0.1', ports: [0] }
    const restarted = new Registry({ bootstrapServers: cluster.bootstrapServers }, where, t.fail)
    const store = await restarted.store()
    const found = await store.read((state) => [state.subjects(true), state.maxId('') + 1])
    await restarted.close()
    t.same(found, [subjects, id])
    t.equal(await client.register('next', avro(`next ${id}`)), id)
  }
})

t.test('a write that lands in the middle of a restore costs no schema', async (t) => {
  const id = await client.register('kept', avro('kept'))
  const path = join(folder, 'kept.snapshot')
  t.match(await runCommand('snapshot', 'save', path, '-b', cluster.bootstrapServers), { code: 0 })
  const { signal } = new AbortController()
  const contents = await readContents(path, signal)
  await using loader = await Client.connect(cluster.bootstrapServers)
  const { admin } = loader
  const create = admin.createTopics
  admin.createTopics = async (...given) => {
    admin.createTopics = create
    const created = await admin.createTopics(...given)
    await using late = cluster.producer()
    const headers = { 'actorlog.write': '99-1-late' }
    await late.send('_schemas', { key: '{"keytype":"CONFIG","magic":0}', value: '{}', headers })
    return created
  }
  const targets = contents.topics.map((topic) => ({ topic, name: topic.name, replaces: true }))
  await loadTopics(loader, contents, targets, signal)
  t.equal((await client.version('kept')).id, id)
})

t.test('a topic that would lose schemas is refused', async (t) => {
  await cluster.admin.deleteTopics(['_schemas'])
  await cluster.admin.createTopics({ name: '_schemas', partitions: 1 })
  await t.rejects(client.register('s', avro('')), /cleanup.policy=compact, not delete/)
  await cluster.reset()
})

t.test('a schema that the topic refuses as too large is known not to be stored', async (t) => {
  const config = { 'cleanup.policy': 'compact', 'max.message.bytes': 2_000 }
  await cluster.admin.createTopics({ name: '_schemas', partitions: 1, config })
  t.equal(
    await call('POST /subjects/s/versions', avro(seededBytes(9_000).toString('hex'))),
    'error 42209',
  )
  t.match(await call('POST /subjects/s/versions', avro('')), { version: 1 })
  await cluster.reset()
})

t.test('the commands', async (t) => {
  const schema = (...words: string[]) => runCommand('schema', ...words, '--schema-registry', url)
  const part = file(
    'part.proto',
    '\uFEFFsyntax = "proto3";\r\n// a part\r\nmessage Part { int32 a = 1; }\r\n',
  )
  const whole = (type: string) =>
    file('whole.txt', `syntax = "proto3"; import "part.proto"; message Whole { ${type} p = 1; }`)
  const reference = ['--reference', 'part.proto=part']
  t.match(await schema('create', 'part', part), {
    code: 0,
    stdout: /^part version 1 has id \d+\n$/,
  })
  t.match(await schema('create', 'whole', whole('Part')), {
    code: 2,
    stderr: /whole.txt: .*"part.proto" has no reference/,
  })
  t.match(
    (
      await schema(
        'create',
        'whole',
        whole('Part'),
        ...reference,
        '--compatibility',
        'full',
        '--json',
      )
    ).json(),
    [{ version: 1, schemaType: 'PROTOBUF' }],
  )
  t.match(await schema('check', 'whole', whole('Part'), ...reference), { code: 0 })
  t.match(await schema('check', 'whole', whole('bool'), ...reference), {
    code: 4,
    stdout: /\(FULL\)\n {2}FIELD_KIND_CHANGED at Whole.p/,
  })
  t.match(await schema('check', 'hole', part), { code: 0, stderr: /no versions to compare with/ })
  t.match(await schema('list'), { stdout: /part +1 +\d+ +PROTOBUF\nwhole/ })
  t.equal(
    (await schema('get', 'part')).stdout,
    'syntax = "proto3";\n\nmessage Part {\n  int32 a = 1;\n}\n',
  )
  t.match(await schema('get', 'part', '2'), { code: 9 })
  t.match(await schema('delete', 'whole'), { code: 2, stderr: /--yes/ })
  t.match(await schema('delete', 'whole', '--permanent', '--yes'), { code: 0 })
  t.same(await client.subjects({ deleted: true }), ['part'])
  t.match(await runCommand('schema', 'list'), { code: 3, stderr: /start --schema-registry/ })
})

t.test('exec registers the schemas of the configuration file', async (t) => {
  file('r.avsc', record())
  const config = file(
    'actorlog.config.yaml',
    'schemas:\n  - { subject: r, file: r.avsc, compatibility: full }\n',
  )
  const script = `fetch(process.env.SCHEMA_REGISTRY_URL + '/subjects/r/versions/1').then((it) => process.exit(it.ok ? 42 : 1))`
  t.match(
    await runCommand(
      'exec',
      '--config',
      config,
      '--brokers',
      '1',
      '--',
      process.execPath,
      '-e',
      script,
    ),
    { code: 42 },
  )
  file('r.avsc', record({ name: 'a' }))
  t.match(await runCommand('exec', '--config', config, '--brokers', '1', '--', process.execPath), {
    stderr: /cannot register .*r.avsc as r\n.*field a has no type/,
  })
})

t.test('passwords are asked for, and ACLs decide', async (t) => {
  await using secured = await Cluster.start({
    schemaRegistry: true,
    tls: true,
    acl: true,
    sasl: { username: 'admin', password: 'secret' },
  })
  const as = (username?: string, password = 'secret') =>
    new SchemaRegistryClient({ url: secured.schemaRegistryUrl, ca: secured.ca, username, password })
  const allow = (operation: 'read' | 'write', resourceName: string) =>
    secured.admin.createAcls([
      { principal: 'User:app', operation, resourceType: 'topic', resourceName },
    ])
  await secured.admin.setUserPassword({
    user: 'app',
    password: 'secret',
    mechanism: 'SCRAM-SHA-512',
  })
  t.match(secured.schemaRegistryUrl, /^https:/)
  await t.rejects(as().subjects(), { code: 'SCHEMA_REGISTRY_UNAUTHORIZED' })
  await t.rejects(as('admin', 'wrong').subjects(), { code: 'SCHEMA_REGISTRY_UNAUTHORIZED' })
  const hidden = await as('admin').register('pay-value', avro('pay'))
  t.same(await as('app').subjects(), [])
  await t.rejects(as('app').schemaById(hidden), { code: 'SCHEMA_REGISTRY_FORBIDDEN' })
  await t.rejects(as('app').register('orders-value', avro('orders')), {
    code: 'SCHEMA_REGISTRY_FORBIDDEN',
  })
  const login = [
    '--user',
    'app',
    '--password',
    'secret',
    '--tls-ca',
    file('ca.pem', secured.ca ?? ''),
    '--sasl-mechanism',
    'SCRAM-SHA-512',
  ]
  t.match(
    await runCommand('schema', 'serve', '-p', 'auto', '-b', secured.bootstrapServers, ...login),
    { code: 5, stderr: /registry cannot start/ },
  )
  await allow('write', 'orders')
  await as('app').register('orders-value', avro('orders'))
  t.same(await as('app').subjects(), ['orders-value'])
  await allow('read', '_schemas')
  t.equal((await as('app').version('pay-value')).id, hidden)
  await t.rejects(as('app').delete('pay-value'), { code: 'SCHEMA_REGISTRY_FORBIDDEN' })
})

t.test('an OAuth token is checked by the brokers', async (t) => {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const keys = file('keys.json', JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] }))
  await using secured = await Cluster.start({
    brokers: 1,
    schemaRegistry: true,
    config: {
      listeners: 'SASL_PLAINTEXT://localhost:0',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(keys).href,
    },
  })
  const part = (it: object) => Buffer.from(JSON.stringify(it)).toString('base64url')
  const until = (exp: number) => {
    const text = `${part({ alg: 'ES256' })}.${part({ sub: 'app', iat: 1, exp })}`
    const proof = sign('sha256', Buffer.from(text), { key: privateKey, dsaEncoding: 'ieee-p1363' })
    const token = `${text}.${proof.toString('base64url')}`
    return new SchemaRegistryClient({ url: secured.schemaRegistryUrl, token })
  }
  t.equal(await until(Date.now() / 1000 + 3600).register('s', avro('')), 1)
  await t.rejects(until(2).subjects(), { code: 'SCHEMA_REGISTRY_UNAUTHORIZED' })
})

t.test('the registry is found after `chaos env`, and an outage is named', async (t) => {
  await using broken = await Cluster.start({ brokers: 3, port: 'auto' })
  await broken.admin.createTopics([{ name: '_schemas', assignment: [[2]] }])
  await broken.chaos.kill(2)
  // A real registry gives this answer after 30 s.
  const failure = JSON.stringify({ error_code: 50001, message: '_schemas cannot be read' })
  const registry = createServer((_, response) => response.writeHead(500).end(failure))
  await once(registry.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void registry.close())
  const { port } = Object(registry.address())
  const [bootstrapServers = ''] = broken.bootstrapServers.split(',')
  const home = { ACTORLOG_HOME: t.testdir() }
  writeRunFile(home, {
    ...{ name: 'default', pid: process.pid, version: '0', startedAt: 0, clusterId: '' },
    ...{ brokers: [], bootstrapServers, control: { port, token: '' } },
    schemaRegistry: { url: `http://127.0.0.1:${port}` },
  })
  const list = (KAFKA_BROKERS: string) =>
    runAttended(
      {
        stdin: new PassThrough(),
        interrupted: new AbortController().signal,
        env: { ...home, KAFKA_BROKERS },
      },
      ['schema', 'list'],
    )
  t.match(await list(bootstrapServers), {
    stderr: /cannot be read.*\n +unavailable: (_schemas-0|broker \d does not respond)/,
  })
  t.match(await list(`127.0.0.1:${port}`), { stderr: /no schema registry is known/ })
})
