// What Confluent's serializers and clients send, and what they read from the answers. The GUIDs were computed by its
// Java client.
import { Readable } from 'node:stream'
import { RunSchemas } from '@actorlog/chaos-run-live/testing'
import { Client, topic } from '@actorlog/client'
import { Cluster } from '@actorlog/cluster-api'
import { codec } from '@actorlog/cluster-api/schemas'
import { readPage } from '@actorlog/http-api/testing'
import { SchemaRegistryClient } from '@actorlog/schema-registry/client'
import t from 'tap'
import { runAttended } from '../testing/command-in-process.ts'

t.setTimeout(200_000)
const cluster = await Cluster.start({ brokers: 1, port: 'auto', schemaRegistry: true })
t.teardown(() => cluster.close())
const url = cluster.schemaRegistryUrl
const never = new AbortController().signal

async function call(line: string, body?: object) {
  const [method = '', path] = line.split(' ')
  const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' }
  const response = await fetch(url + path, { method, headers, body: JSON.stringify(body) })
  return response.status === 204 ? 204 : Object(await response.json())
}
const register = (subject: string, body: object) =>
  call(`POST /subjects/${subject}/versions?normalize=false`, body)
const lookUp = (subject: string, body: object) =>
  call(`POST /subjects/${subject}?normalize=false&deleted=false`, body)
const record = (name: string, ...fields: object[]) => ({ type: 'record', name, fields })
const avro = (json: unknown) => ({ schema: JSON.stringify(json) })
const run = (input: string, ...words: string[]) =>
  runAttended({ stdin: Readable.from([Buffer.from(input)]), interrupted: never }, [
    ...words,
    ...['-b', cluster.bootstrapServers, '--schema-registry', url],
  ])
const rule = (name: string, expr = 'true') => ({ name, kind: 'CONDITION', type: 'CEL', expr })

t.test('a producer without metadata gets the version that has it', async (t) => {
  const first = avro(record('User', { name: 'card', type: 'string' }))
  const contract = {
    metadata: { properties: { owner: 'billing', a: '1' } },
    ruleSet: { domainRules: [rule('long')] },
  }
  const { id } = await register('users', { ...first, ...contract })
  t.match(await lookUp('users', first), { id, version: 1, ...contract })
  t.match(await register('users', first), { id, version: 1, ...contract })
  const spelledOut = { tags: {}, sensitive: [], properties: { a: '1', owner: 'billing' } }
  t.match(await register('users', { ...first, metadata: spelledOut }), { id })
  const second = avro(record('User'))
  t.match(await register('users', second), { version: 2, ...contract })
  const changed = await register('users', { metadata: { properties: { owner: 'audit' } } })
  t.match(changed, { version: 3, ...second, ruleSet: contract.ruleSet })
  t.same(changed.metadata, { properties: { owner: 'audit' } })
  t.match(await call('GET /subjects/users/metadata?key=owner&value=billing'), { version: 2 })
  t.same((await register('users', { ...second, metadata: {}, ruleSet: {} })).ruleSet, {})
  t.equal((await call('GET /schemas?subjectPrefix=users&ruleType=CEL')).length, 3)
  const twice = { domainRules: [rule('a'), rule('a')] }
  t.match(await register('users', { ...second, ruleSet: twice }), { error_code: 42210 })
})

t.test("a config's defaults go under a request, and its overrides over it", async (t) => {
  await call('PUT /config/merged', {
    defaultMetadata: { properties: { a: 'default', b: 'default' } },
    overrideMetadata: { properties: { c: 'override' } },
    defaultRuleSet: { domainRules: [rule('one'), rule('two')] },
    compatibilityGroup: 'major',
  })
  const given = {
    metadata: { properties: { b: 'given', c: 'given' } },
    ruleSet: { domainRules: [rule('one', 'false')] },
  }
  const { id, metadata, ruleSet } = await register('merged', { ...avro('int'), ...given })
  t.same(metadata, { properties: { a: 'default', b: 'given', c: 'override' } })
  t.match(ruleSet.domainRules, { length: 2, 0: rule('two'), 1: rule('one', 'false') })
  t.match(await register('merged', avro('int')), { id })
  t.match(await register('merged', avro('string')), { error_code: 409 })
  const major = { metadata: { properties: { major: '2' } } }
  t.match(await register('merged', { ...avro('string'), ...major }), { version: 2 })
})

t.test('metadata keeps keys that objects have too', async (t) => {
  const metadata = { tags: { constructor: ['PII'] }, properties: { prototype: 'yes' } }
  const answer = await register('keys', { ...avro('int'), metadata })
  t.equal(JSON.stringify(answer.metadata), JSON.stringify(metadata))
})

t.test('a numbered version is claimed once, and found without its number', async (t) => {
  await register('numbered', avro('int'))
  const second = await register('numbered', { ...avro('int'), version: 2 })
  t.same(second.metadata, { properties: { 'confluent:version': '2' } })
  t.match(await register('numbered', { ...avro('int'), version: 2 }), { id: second.id })
  t.match(await register('numbered', { ...avro('long'), version: 2 }), { error_code: 42201 })
  t.match(await register('numbered', { ...avro('int'), version: -1 }), { id: second.id })
  t.match(await lookUp('numbered', avro('int')), { version: 1 })
  await register('numbered', { ...avro('int'), metadata: { properties: { a: 'b' } } })
  const fourth = { version: 4, metadata: { properties: { a: 'b', 'confluent:version': '4' } } }
  t.match(await register('numbered', { ...avro('int'), version: -1 }), fourth)
  t.match(await register('numbered', { ...avro('int'), version: -1 }), fourth, 'when repeated')
})

t.test('Avro with references is found by its written-out form', async (t) => {
  const tier = { type: 'enum', name: 'Tier', symbols: ['A'] }
  const customer = record('shop.Customer', { name: 'tier', type: tier })
  const order = (by: unknown, level: unknown) =>
    avro(record('sale.Order', { name: 'by', type: ['null', by] }, { name: 'tier', type: level }))
  const references = [{ name: 'shop.Customer', subject: 'customer', version: 1 }]
  await register('customer', avro(customer))
  const { id } = await register('order', { ...order('shop.Customer', 'shop.Tier'), references })
  const writtenOut = order(customer, 'shop.Tier')
  t.match(await lookUp('order', writtenOut), { id, references })
  t.match(await register('order', writtenOut), { id })
  // Java's client names only the types that are references, and repeats those inside them.
  const repeated = order('shop.Customer', { ...tier, namespace: 'shop' })
  t.match(await lookUp('order', { ...repeated, references }), { id })
  const { schema } = await call(`GET /schemas/ids/${id}?format=resolved`)
  t.match(await register('alone', { schema }), { version: 1 })
  t.match(await lookUp('order', order({ ...customer, doc: 'x' }, 'shop.Tier')), {
    error_code: 40403,
  })
})

t.test('a JSON Schema is found with its numbers as Java writes them', async (t) => {
  const json = (numbers: string) => ({ schemaType: 'JSON', schema: `{"enum":[${numbers}]}` })
  const { id, schema } = await register('numbers', json('1.50e2,1e3,-0.0,1e-6,-2.5'))
  t.equal(schema, '{"enum":[1.50e2,1e3,-0.0,1e-6,-2.5]}')
  const fromJava = json('150,1E+3,0.0,0.000001,-2.5')
  t.match(await lookUp('numbers', fromJava), { id })
  t.match(await register('numbers', fromJava), { id })
  t.match(await call('POST /subjects/numbers?normalize=true', fromJava), { id })
  for (const other of ['15,1E+3,0.0,0.000001,-2.5', '150,1E+3,0.0,0.000001,2.5'])
    t.match(await lookUp('numbers', json(other)), { error_code: 40403 })
})

const proto = (body: string) => ({
  schemaType: 'PROTOBUF',
  schema: `syntax = "proto3"; message Order { ${body} }`,
})
const line = 'message Line { string sku = 1; }'
const entry = 'message AEntry { option map_entry = true; string key = 1; int32 value = 2; }'

t.test('a .proto file is found as Java prints it again, with its messages last', async (t) => {
  const [a, b] = ['map<string, int32> a = 1;', 'map<string, int32> b = 2;']
  const first = await register('printed', proto(`${line} ${a}`))
  t.match(await lookUp('printed', proto(`${a} ${line}`)), { id: first.id })
  t.match(await lookUp('printed', proto(`repeated AEntry a = 1; ${entry} ${line}`)), {
    error_code: 40403,
  })
  const second = await register('between', proto(`${a} ${line} ${b}`))
  t.match(await lookUp('between', proto(`repeated AEntry a = 1; ${b} ${entry} ${line}`)), {
    id: second.id,
  })
})

t.test('an unknown level is refused in the words that clients look for', async (t) => {
  t.match(await call('PUT /config', { compatibility: 'SOME' }), {
    error_code: 42203,
    message: /Invalid compatibility level: use one of NONE, BACKWARD, /,
  })
})

t.test('normalizing keeps the positions of a client that counts the entries of maps', async (t) => {
  const file = proto(`map<string, int32> a = 7; ${line}`)
  const { id } = await register('positions', file)
  const { schema: text } = await call(`GET /schemas/ids/${id}`)
  const { schema } = await call(`GET /schemas/ids/${id}?format=serialized`)
  await call('PUT /config/positions-java', { normalize: true })
  for (const [subject, query, body] of [
    ['positions-python', '?normalize=true', { ...file, schema }],
    ['positions-java', '', { ...file, schema: text }],
  ] as const) {
    const stored = await call(`POST /subjects/${subject}/versions${query}`, body)
    t.match(stored.schema, /message AEntry .* message Line /s)
    t.match(await call(`POST /subjects/${subject}${query}`, body), { id: stored.id, version: 1 })
    t.match(await call(`POST /subjects/${subject}/versions${query}`, body), { version: 1 })
  }
})

t.test('a serializer that normalizes gets a text with its positions of messages', async (t) => {
  const fromJava = proto(`repeated AEntry a = 1; ${entry} ${line}`)
  const { id } = await register('counted', proto(`map<string, int32> a = 1; ${line}`))
  t.match(await lookUp('counted', fromJava), { id })
  t.match(await call('POST /subjects/counted?normalize=true', fromJava), {
    error_code: 40403,
    message: /^Schema not found: version 1 is equal, .* Register the file with normalize=true/,
  })
  const other = proto(`repeated AEntry a = 2; ${entry} ${line}`)
  t.equal((await call('POST /subjects/counted?normalize=true', other)).message, 'Schema not found')
  const file = proto(`map<string, int32> a = 1; ${line}`)
  const { schema } = await call(`GET /schemas/ids/${id}?format=serialized`)
  t.match(await call('POST /subjects/counted?normalize=true', file), { id })
  for (const path of ['counted', 'counted/versions'])
    t.match(await call(`POST /subjects/${path}?normalize=true`, { ...file, schema }), { id })
  const normalized = await call('POST /subjects/counted/versions?normalize=true', fromJava)
  t.equal(normalized.version, 2)
  t.notMatch(normalized.schema, /map_entry/)
  t.match(await call('POST /subjects/counted?normalize=true', fromJava), { id: normalized.id })
  t.match(await lookUp('counted', fromJava), { id })
})

t.test("a version has Confluent's GUID", async (t) => {
  await register('part', avro(record('Part')))
  for (const [guid, request] of Object.entries({
    '095d71cf-1255-6b9d-5e33-0ad575b3df5d': avro('string'),
    'cecc02e2-232b-87f1-1b0c-aa0e70dbb74d': { ...avro('string'), metadata: {} },
    '6f67b220-9761-8450-788e-fe6f24917a1d': {
      ...avro(['null', 'Part']),
      references: [{ name: 'Part', subject: 'part', version: 1 }],
      metadata: {
        tags: { b: ['y', 'x'], a: ['z'] },
        properties: { 9: 'nine', 10: 'ten' },
        sensitive: ['9'],
      },
      ruleSet: {
        domainRules: [
          {
            name: 'r',
            type: 'CEL',
            tags: ['PII'],
            params: { k: 'v' },
            expr: 'true',
            disabled: true,
          },
        ],
      },
    },
  })) {
    const { id, ...answer } = await register(guid, request)
    t.match(answer, { guid, version: 1, schemaType: 'AVRO', schema: request.schema, ts: Number })
    t.match(await call(`GET /schemas/guids/${guid}`), { guid, schema: request.schema })
    t.same(await call(`GET /schemas/guids/${guid}/ids`), [{ context: '.', id }])
  }
  t.match(await call('GET /schemas/guids/none'), { error_code: 40403 })
})

t.test('answers have what clients read, and a config that was read can be written', async (t) => {
  await register('s', avro('int'))
  await register('s', avro('long'))
  await call('DELETE /subjects/s/versions/1')
  t.match(await call('GET /subjects/s/versions/1?deleted=true'), { deleted: true })
  t.same(await call('GET /subjects/s/versions?deletedAsNegative=true'), [-1, 2])
  t.match(await call('GET /v1/metadata/version'), { version: /^\d+\.\d+\.\d+$/, commitId: String })
  const config = await call('GET /config/:.:?defaultToGlobal=true')
  t.same(await call('PUT /config/s', { ...config, normalize: true }), {
    compatibility: 'BACKWARD',
    normalize: true,
  })
  t.same(await call('PUT /config/s', { ...config, compatibility: 'FULL', normalize: null }), {
    compatibility: 'FULL',
  })
  t.match(await call('PUT /config/s', { compatibilty: 'NONE' }), { message: /compatibilty/ })
  await call('PUT /config/other-name', { alias: 's' })
  t.match(await call('GET /subjects/other-name/versions/latest'), { subject: 's', version: 2 })
  t.match(await call('POST /subjects/s/versions?force=true', avro('string')), { version: 3 })
  await call('PUT /config/reserving', { validateFields: true })
  const metadata = { properties: { 'confluent:reserved': 'a, b' } }
  const taken = avro(record('R', { name: 'b', type: 'int' }))
  t.match(await register('reserving', { ...taken, metadata }), { message: /RESERVED_FIELD at b/ })
})

t.test('a context has its own ids, references and settings', async (t) => {
  const within = (line: string, body?: object) =>
    call(line.replace(' ', ' /contexts/.staging'), body)
  const part = record('Part', { name: 'n', type: 'int' })
  t.match(await within('POST /subjects/part/versions', avro(part)), {
    id: 1,
    subject: ':.staging:part',
  })
  const references = [{ name: 'Part', subject: 'part', version: 1 }]
  t.match(await register(':.staging:staged-value', { ...avro(['null', 'Part']), references }), {
    id: 2,
  })
  t.same(await within('GET /subjects'), [':.staging:part', ':.staging:staged-value'])
  const all: string[] = await call('GET /subjects')
  t.ok(all.includes(':.staging:part'))
  t.same(
    await call('GET /contexts/:.:/subjects'),
    all.filter((it) => !it.startsWith(':.')),
  )
  t.match(await within('DELETE /subjects/part'), { error_code: 42206 })
  await within('PUT /config', { compatibility: 'NONE' })
  t.same(await call('GET /config'), { compatibilityLevel: 'BACKWARD' })
  t.match(await within('POST /subjects/part/versions', avro('int')), { id: 3 })

  await cluster.admin.createTopics({ name: 'staged', partitions: 1 })
  t.match(await run('{"n":4}', 'produce', 'staged', '--schema', ':.staging:staged-value'), {
    code: 0,
  })
  t.match(await run('', 'consume', 'staged', '-e', '--decode', '-f', '%v'), { stdout: '{"n":4}' })

  t.same(await call('GET /contexts'), ['.', '.staging'])
  t.match(await call('DELETE /contexts/.staging'), { error_code: 42211 })
  for (const subject of ['staged-value', 'part'])
    for (const permanent of [false, true])
      await within(`DELETE /subjects/${subject}?permanent=${permanent}`)
  t.equal(await call('DELETE /contexts/.staging'), 204)
  t.match(await register(':.staging:next', avro('int')), { id: 4 })
})

t.test('what is refused as a new schema is imported, found and read', async (t) => {
  const changes = avro(record('shop-db.public.Value', { name: 'id', type: 'int', default: null }))
  t.match(await register('changes-value', changes), { error_code: 42201 })
  const client = new SchemaRegistryClient({ url })
  await t.rejects(client.check('changes-value', { ...changes, schemaType: 'AVRO' }), {
    code: 'INVALID_SCHEMA',
  })
  await call('PUT /mode/changes-value', { mode: 'IMPORT' })
  t.match(await register('changes-value', { ...changes, id: 900, version: 3 }), { id: 900 })
  await call('DELETE /mode/changes-value')
  t.match(await register('changes-value', changes), { id: 900 })
  await cluster.admin.createTopics({ name: 'changes', partitions: 1 })
  await run('{"id":7}', 'produce', 'changes', '--schema', 'changes-value')
  t.match(await run('', 'consume', 'changes', '-e', '--decode', '-f', '%v'), { stdout: '{"id":7}' })
  await call('PUT /config/unchecked', { validateNewSchemas: false })
  t.match(await register('unchecked', changes), { id: 900 })
})

t.test('a version is imported as another registry returned it', async (t) => {
  await register('exported', { ...avro('double'), metadata: { properties: { a: 'b' } } })
  const { subject, ts, ...version } = await call('GET /subjects/exported/versions/1')
  await call('PUT /mode/:.copy:', { mode: 'IMPORT' })
  await register(':.copy:exported', { subject, ts, ...version })
  t.hasStrict(await call('GET /subjects/:.copy:exported/versions/1'), version)
})

t.test('what is left out is refused with the code that the manual gives', async (t) => {
  const requests: [line: string, code: number, body?: object][] = [
    // Java's serializers ask this for each topic, and after a 404 name the subject after it.
    ['GET /associations/resources/-/orders?resourceType=topic&associationType=value', 404],
    ['POST /subjects/s/versions/2/tags', 404, {}],
    ['POST /subjects/s/versions', 42201, { ...avro('int'), schemaTagsToAdd: [{ tags: ['PII'] }] }],
    ['PUT /mode', 42204, { mode: 'FORWARD' }],
    ['PUT /config', 42203, { aliasForDeks: 'a' }],
    ['PUT /config', 42203, { compatibilityPolicy: 'LENIENT' }],
  ]
  for (const [line, code, body] of requests)
    t.equal((await call(line, body)).error_code, code, line)
})

t.test('an id or a GUID in a header is read wherever records are', async (t) => {
  const schema = 'syntax = "proto3"; message A {} message B { int32 n = 1; }'
  const { guid } = await register('headed-value', { schemaType: 'PROTOBUF', schema })
  const { id } = await register('headed-key', avro('string'))
  const headers = {
    __key_schema_id: Buffer.from([0, 0, 0, id >> 8, id & 255]),
    // The indexes of the second message follow the GUID.
    __value_schema_id: Buffer.from(`01${guid.replaceAll('-', '')}0202`, 'hex'),
  }
  const sent = { key: Buffer.from([2, 107]), value: Buffer.from([8, 7]), headers }
  await cluster.admin.createTopics(['headed', 'copy'].map((name) => ({ name, partitions: 1 })))
  await cluster.producer().send('headed', sent)

  const { stdout } = await run('', 'consume', 'headed', '-e', '--json', '--decode')
  t.match(JSON.parse(stdout), {
    key: 'k',
    value: { n: 7 },
    keySchema: { id },
    valueSchema: { guid, message: 'B' },
  })
  await run(
    stdout,
    'produce',
    'copy',
    '--ndjson',
    '--schema',
    'headed-value',
    '--key-schema',
    'headed-key',
  )
  t.match(await run('', 'consume', 'copy', '-e', '--decode', '-f', '%k %v|%h'), {
    stdout: /^"k" {"n":7}\|$/,
  })
  await cluster.producer().send('copy', { value: 'x', headers: { __value_schema_id: 'text' } })
  t.match(await run('', 'consume', 'copy', '-e', '--decode'), {
    code: 6,
    stderr: /names no schema/,
  })

  const typed = topic('headed', {
    key: codec.avro({ registry: url }),
    value: codec.nullable(codec.protobuf({ registry: url })),
  })
  for await (const it of cluster.consumer({ topics: typed, from: 'earliest' })) {
    t.same([it.key, it.value], ['k', { n: 7 }])
    const value = codec.protobuf({ registry: url, subject: 'headed-value', message: 'B' })
    const key = codec.avro({ registry: url, subject: 'headed-key' })
    await cluster.admin.createTopics({ name: 'passed', partitions: 1 })
    await cluster.producer().send(topic('passed', { key, value }), it)
    break
  }
  t.match(await run('', 'consume', 'passed', '-e', '--decode', '-f', '%k %v|%h'), {
    stdout: /^"k" {"n":7}\|$/,
  })

  await using reader = await Client.connect(cluster.bootstrapServers)
  const query = { topic: 'headed', registry: { url }, from: 'oldest', filter: {} } as const
  t.match((await readPage(reader, query, { signal: never, timeout: 30_000 })).records, [
    { decodedKey: { schemaId: id }, decodedValue: { schemaId: guid, json: '{"n":7}' } },
  ])

  const schemas = new RunSchemas((text) => t.fail(text), never)
  schemas.connection = { url }
  const seen: string[] = []
  const pairs = Object.entries(headers).map(([key, value]) => ({ key, value }))
  schemas.decode({ ...sent, headers: pairs }, (it) => seen.push(`${it.key} ${it.value}`))
  await schemas.settled()
  t.same(seen, ['k {"n":7}'])
})
