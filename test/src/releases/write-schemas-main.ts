// Has a built checkout of a release write the `_schemas` topic and the records that `schemas.test.ts` opens:
// `node test/src/releases/write-schemas-main.ts CHECKOUT test/releases/VERSION`.
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'

const [checkout, target] = process.argv.slice(2).map((path) => resolve(path))
if (checkout === undefined || target === undefined) throw new Error('usage: CHECKOUT FOLDER')
const { resolve: fileOf } = createRequire(join(checkout, 'packages/actorlog/package.json'))
const program = join(checkout, 'packages/actorlog/bin/actorlog.js')
const release: typeof import('actorlog') = await import(pathToFileURL(fileOf('actorlog')).href)
const cluster = await release.Cluster.start({ brokers: 1, port: 'auto', schemaRegistry: true })
const url = cluster.schemaRegistryUrl

async function call(line: string, body?: object): Promise<unknown> {
  const [method = '', path] = line.split(' ')
  const headers = { 'content-type': 'application/json' }
  const response = await fetch(url + path, { method, headers, body: JSON.stringify(body) })
  if (!response.ok) throw new Error(`${line}: ${await response.text()}`)
  return await response.json()
}

async function run(input: string, ...words: string[]): Promise<string[]> {
  const at = ['-b', cluster.bootstrapServers, '--schema-registry', url]
  const running = promisify(execFile)(process.execPath, [program, ...words, ...at])
  running.child.stdin?.end(input)
  return (await running).stdout.trim().split('\n')
}

const avro = (name: string, ...fields: object[]) => ({
  schema: JSON.stringify({ type: 'record', name, aliases: ['Old'], owner: 'sales', fields }),
})
const proto = (text: string) => ({ schemaType: 'PROTOBUF', schema: `syntax = "proto3"; ${text}` })
const json = (schema: object) => ({ schemaType: 'JSON', schema: JSON.stringify(schema) })
const using = (name: string, subject: string) => ({ references: [{ name, subject, version: 1 }] })
const name = { name: 'name', type: { type: 'string', doc: 'in full' } }
const contract = {
  metadata: { properties: { owner: 'billing', rank: 1 }, tags: {} },
  ruleSet: { domainRules: [{ name: 'has no valid name', kind: 'CONDITION', type: 'CEL' }] },
}

/** Subjects that begin with `invalid` have a schema that later releases refuse as a new one. */
const schemas: [subject: string, request: object, value?: unknown, message?: string][] = [
  ['customer', avro('shop.Customer', name), { name: 'Zoë' }],
  [
    'customer',
    avro('shop.Customer', name, { name: 'age', type: 'int', default: 0 }),
    { name: 'Al' },
  ],
  [
    'order',
    {
      ...avro('shop.Order', { name: 'by', type: 'Customer' }),
      ...using('shop.Customer', 'customer'),
    },
    { by: { name: 'Zoë' } },
  ],
  ['ruled', { ...avro('Ruled', name), ...contract }, { name: 'r' }],
  ['opaque', { schema: '"long"', metadata: { tags: 'no object' } }, 7],
  ['part.proto', proto('package shop; message Part { string id = 1; }'), { id: 'p' }],
  [
    'whole',
    {
      ...proto(
        'package shop; import "part.proto"; message Whole { map<string, Part> parts = 2; message Note { int64 at = 2; string text = 1; } Note note = 1; }',
      ),
      ...using('part.proto', 'part.proto'),
    },
    { parts: { a: { id: 'p' } }, note: { at: 5, text: 't' } },
  ],
  [
    'nested',
    proto('message Outer { map<string, int32> counts = 1; message Inner { string text = 1; } }'),
    { text: 'after a map' },
    'Outer.Inner',
  ],
  ['place.json', json({ type: 'object', properties: { city: { type: 'string' } } }), { city: 'A' }],
  [
    'trip',
    {
      ...json({ properties: { to: { $ref: 'place.json' } } }),
      ...using('place.json', 'place.json'),
    },
    { to: { city: 'B' } },
  ],
  ['invalid-aliases', avro('R', { name: 'a', type: 'int', aliases: 'b' }), { a: 1 }],
  ['invalid-enum', proto('enum E { A = 1; B = 2; } message M { E e = 1; }'), { e: 'B' }],
  ['invalid-json-name', proto('message M { int32 a_b = 1; int32 aB = 2; }'), { a_b: 1 }],
  ['invalid-default', proto('message M { int32 a = 1 [default = 5]; }'), { a: 1 }],
  ['hidden', { schema: '"boolean"' }, true],
  ['gone', { schema: '"float"' }],
]
await cluster.admin.createTopics({ name: 'records', partitions: 1 })
for (const [subject, request, value, message] of schemas) {
  await call(`POST /subjects/${subject}/versions`, request)
  const words = ['--schema', subject, ...(message ? ['--schema-message', message] : [])]
  if (value !== undefined) await run(JSON.stringify(value), 'produce', 'records', ...words)
}
await call('PUT /config/order', { compatibility: 'FULL', normalize: true })
await call('PUT /mode/trip', { mode: 'READONLY' })
for (const path of ['customer/versions/2', 'hidden', 'gone', 'gone?permanent=true'])
  await call(`DELETE /subjects/${path}`)

const read = async (topic: string, ...words: string[]) =>
  (await run('', 'consume', topic, '-e', '--json', ...words)).map((line) => {
    const { key, value, headers } = JSON.parse(line)
    return { key, value, headers }
  })
const written = {
  topic: await read('_schemas'),
  versions: await call('GET /schemas?deleted=true'),
  requests: schemas.map(([subject, request]) => ({ subject, request })),
  records: await read('records'),
  values: (await read('records', '--decode')).map(({ value }) => value),
}
writeFileSync(join(target, 'schemas.json'), `${JSON.stringify(written, null, 1)}\n`)
await cluster.close()
