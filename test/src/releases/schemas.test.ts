// In the `_schemas` topic that an earlier release wrote, every id names the same schema, and its records decode.
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { Cluster } from 'actorlog'
import t from 'tap'

t.setTimeout(120_000)

const CLI = fileURLToPath(new URL('../../../packages/actorlog/src/cli.ts', import.meta.url))
const FILE = new URL('../../releases/0.2.0/schemas.json', import.meta.url)
const { topic, versions, requests, records, values } = JSON.parse(readFileSync(FILE, 'utf8'))

t.test('the schemas of 0.2.0', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1, port: 'auto', schemaRegistry: true })
  const url = cluster.schemaRegistryUrl
  const env = { ACTORLOG_HOME: t.testdir(), SCHEMA_REGISTRY_URL: url }
  const run = async (input: object[], ...words: string[]) => {
    const all = [CLI, ...words, '-b', cluster.bootstrapServers]
    const running = promisify(execFile)(process.execPath, all, { env })
    running.child.stdin?.end(input.map((it) => JSON.stringify(it)).join('\n'))
    return (await running).stdout
  }
  const call = async (path: string, body?: object) => {
    const init = { method: 'POST', headers: { 'content-type': 'application/json' } }
    const response = await fetch(url + path, body && { ...init, body: JSON.stringify(body) })
    return Object(await response.json())
  }
  await cluster.admin.createTopics([
    { name: '_schemas', partitions: 1, config: { 'cleanup.policy': 'compact' } },
    { name: 'records', partitions: 1 },
  ])
  const addressed = (name: string, all: object[]) => all.map((it) => ({ ...it, topic: name }))
  await run(
    [...addressed('_schemas', topic), ...addressed('records', records)],
    'produce',
    '--ndjson',
  )

  const listed = await call('/schemas?deleted=true')
  t.equal(listed.length, versions.length)
  t.hasStrict(listed, versions)
  for (const { subject, version, id, ...content } of versions) {
    const found = await call(`/schemas/ids/${id}`)
    t.hasStrict(found, content, `id ${id}`)
    t.hasStrict(await call(`/schemas/guids/${found.guid}`), content)
  }
  const lines = (await run([], 'consume', 'records', '-e', '--json', '--decode')).trim().split('\n')
  t.strictSame(
    lines.map((it) => JSON.parse(it).value),
    values,
  )

  // Applications and configuration files register at every start.
  for (const [at, { subject, request }] of requests.entries()) {
    const stored = listed.find((it: { id: number }) => it.id === at + 1)
    if (stored?.deleted !== false) continue
    if (subject === 'opaque') {
      t.match(await call('/subjects/new/versions', request), { message: /^metadata.tags/ })
      const other = { ...request, metadata: { tags: 'another' } }
      t.match(await call(`/subjects/${subject}/versions`, other), { message: /^metadata.tags/ })
      t.equal((await call(`/subjects/${subject}/versions`, { schema: request.schema })).id, at + 1)
    }
    t.equal((await call(`/subjects/${subject}/versions`, request)).id, stored.id, subject)
    t.equal((await call(`/subjects/${subject}`, request)).id, stored.id)
    if (subject.startsWith('invalid'))
      t.match(await call('/subjects/new/versions', request), { error_code: 42201 }, subject)
  }
  t.same(await call('/config/order'), { compatibilityLevel: 'FULL', normalize: true })
  t.same(await call('/mode/trip'), { mode: 'READONLY' })
  t.equal((await call('/subjects/next/versions', { schema: '"bytes"' })).id, requests.length + 1)
})
