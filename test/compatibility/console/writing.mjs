// Produce and Send again write what the user has asked for, and so do the commands that they show. The argument is a
// folder.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Client } from '../../../packages/actorlog/src/index.ts'
import {
  browser,
  check,
  click,
  dialog,
  fill,
  page,
  problems,
  see,
  serve,
  shell,
} from './browser.mjs'

const folder = process.argv[2]
const env = { ACTORLOG_HOME: join(folder, 'writing') }
const cluster = await serve(
  'start --memory -n 1 -p auto --console-port auto --schema-registry'.split(' '),
  env,
)
const kafka = await Client.connect(cluster.bootstrapServers)
const producer = kafka.producer()
await page.goto(cluster.consoleUrl)

const hex = (text) => Buffer.from(text.replaceAll(' ', ''), 'hex')
const joined = (...parts) => Buffer.concat(parts.map((it) => Buffer.from(it)))
const prefix = (id) => Buffer.of(0, 0, 0, 0, id)
const editor = (part) => dialog.getByLabel(new RegExp(`^${part}`))
const create = (name, partitions = 1, config = {}) =>
  kafka.admin.createTopics({ name, partitions, config })

async function run(line) {
  const { code, stderr } = await shell(`cd '${folder}'; ${line}`, env)
  assert.equal(code, 0, stderr)
}

async function register(subject, schemaType, schema) {
  const post = (path, method, body) =>
    fetch(`${cluster.schemaRegistryUrl}/${path}`, {
      method,
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    }).then((it) => it.json())
  await post(`config/${subject}`, 'PUT', { compatibility: 'NONE' })
  const text = typeof schema === 'string' ? schema : JSON.stringify(schema)
  return (await post(`subjects/${subject}/versions`, 'POST', { schemaType, schema: text })).id
}

const avro = (name, ...fields) => ({
  type: 'record',
  name,
  fields: fields.map((it) => ({ name: it, type: 'string' })),
})

async function visit(address, url = cluster.url) {
  await page.goto('about:blank')
  await page.goto(`${url}/#/records/${address}`)
}

/** Writes a record into a new topic, and opens Send again for it. */
async function resend(topic, record, query = '') {
  await create(topic)
  await producer.send(topic, record)
  await visit(`${topic}?record=0:0${query}`)
  await click('Send again')
  await dialog.getByLabel('To topic').waitFor()
}

/** Selects a word, and types over it. */
async function typeOver(control, word, replacement) {
  await control.evaluate((element, it) => {
    const at = element.value.lastIndexOf(it)
    element.focus()
    element.setSelectionRange(at, at + it.length)
  }, word)
  await page.keyboard.type(replacement)
}

async function ends(topic) {
  const [{ partitions }] = await kafka.admin.describeTopics([topic])
  return partitions.map((it) => it.highWatermark)
}

/** Sends the dialog's record and runs its command. Each must add the record that `expected` describes. */
async function expectSent(topic, expected) {
  const before = await ends(topic)
  const command = await dialog.locator('code').textContent()
  await click('Send', dialog)
  await dialog.waitFor({ state: 'detached' })
  // Linux limits the size of one argument.
  writeFileSync(join(folder, 'command.sh'), command)
  await run('source command.sh')
  const after = await ends(topic)
  const partition = expected.partition ?? 0
  assert.deepEqual(after, before.with(partition, before[partition] + 2n))
  const from = before[partition] || 'earliest'
  for await (const record of kafka.consumer({ topics: topic, partitions: [partition], from })) {
    const bytes = (it) => (it === null ? null : Buffer.from(it).toString('hex'))
    for (const part of ['key', 'value'].filter((it) => it in expected))
      assert.equal(bytes(record[part]), bytes(expected[part]), `${part} at ${record.offset}`)
    const headers = (all) => [...all].map(([name, value]) => [name, bytes(value)])
    if (expected.headers) assert.deepEqual(headers(record.headers), headers(expected.headers))
    if (record.offset + 1n === after[partition]) break
  }
}

await check('typing over a word keeps each carriage return', async () => {
  const headers = [['raw', hex('0d 00 ff')]]
  await resend('lines', { key: 'a\rold\r\n', value: 'one\r\ntwo\rold\nfour\r', headers })
  await typeOver(editor('Key'), 'old', 'new')
  await typeOver(editor('Value'), 'old', 'three')
  await expectSent('lines', { key: 'a\rnew\r\n', value: 'one\r\ntwo\rthree\nfour\r', headers })
})

await check('binary data is edited as base64, also if it is UTF-8', async () => {
  await resend('binary', { key: hex('00 0d'), value: hex('00 0d 0a 41 0d 00') })
  await typeOver(editor('Value'), 'QQ0A', 'Qg0A')
  await editor('Key').fill('AA0B')
  await fill({ 'Headers to add or replace, one per line': 'ce:id=1' }, dialog)
  await expectSent('binary', {
    key: hex('00 0d 01'),
    value: hex('00 0d 0a 42 0d 00'),
    headers: [['ce:id', '1']],
  })
})

const ID = '00112233-4455-6677-8899-aabbccddee'
for (const [at, [format, stored, typed, expected]] of [
  ['int32', hex('00000064'), '-2', hex('fffffffe')],
  ['int64', hex('0000000000000064'), '101', hex('0000000000000065')],
  ['float32', hex('3f800000'), '2.5', hex('40200000')],
  ['float64', hex('3ff0000000000000'), '2.5', hex('4004000000000000')],
  [
    'uuid',
    hex('00112233445566778899aabbccddeeff'),
    `${ID}00`,
    hex('00112233445566778899aabbccddee00'),
  ],
  ['uuid', `${ID}ff`, `${ID}00`, `${ID}00`],
].entries())
  await check(`what is shown as ${format} is written as ${expected.length} bytes`, async () => {
    await resend(`format-${at}`, { key: stored, value: stored }, `&keys=${format}&values=${format}`)
    await editor('Key').fill(typed)
    await editor('Value').fill('many')
    await click('Send', dialog)
    await dialog.getByRole('alert').getByText(format).waitFor()
    await editor('Value').fill(typed)
    await expectSent(`format-${at}`, { key: expected, value: expected })
  })

await check('Produce writes in the format that the page shows', async () => {
  await visit('format-1?values=int64')
  await click('Produce')
  await editor('Value').fill('9007199254740993')
  await expectSent('format-1', { key: null, value: hex('0020000000000001') })
})

await check('a cleared key is none, and a cleared value is empty', async () => {
  await resend('cleared', { key: 'k', value: 'v' })
  await fill({ Key: '', Value: '' }, dialog)
  await expectSent('cleared', { key: null, value: '' })
})

await check('an Avro record keeps its schema, also in another topic', async () => {
  const key = await register('users-key', 'AVRO', '"string"')
  await register('users-key', 'AVRO', '"long"')
  const first = await register('users-value', 'AVRO', avro('User', 'name'))
  await register('users-value', 'AVRO', avro('User', 'mail'))
  await create('elsewhere')
  const record = (name) => ({
    key: joined(prefix(key), [6], name),
    value: joined(prefix(first), [6], name),
  })
  await resend('users', record('ann'))
  for (const topic of ['users', 'elsewhere']) {
    if (topic !== 'users') await click('Send again')
    await fill({ 'To topic': topic }, dialog)
    for (const part of ['Key', 'Value']) await typeOver(editor(part), 'ann', 'bob')
    await expectSent(topic, record('bob'))
  }
})

await check('a confirmation names the other topic, and leads to the record', async () => {
  const confirmation = page.getByRole('status').filter({ hasText: 'Sent to elsewhere' })
  await confirmation.getByRole('link', { name: 'partition 0, offset 0' }).click()
  await page.locator('.linked').getByText('"bob"').first().waitFor()
  assert.match(page.url(), /records\/elsewhere/)
})

await check('the user chooses another schema', async () => {
  const id = await register('people', 'AVRO', avro('Person', 'name'))
  await visit('users?record=0:0')
  await click('Send again')
  await fill({ 'Subject of the value': 'people' }, dialog)
  await expectSent('users', { value: joined(prefix(id), [6], 'ann') })
})

await check('Protobuf keeps its schema and message, in a prefix or a header', async () => {
  const schema = (field) => `syntax = "proto3"; message A {} message B { ${field} }`
  const id = await register('parts-value', 'PROTOBUF', schema('string name = 1;'))
  await register('parts-value', 'PROTOBUF', schema('string name = 2;'))
  const frame = joined(prefix(id), [2, 2])
  for (const [topic, record] of Object.entries({
    parts: (name) => ({ value: joined(frame, [10, 3], name) }),
    headed: (name) => ({ value: joined([10, 3], name), headers: [['__value_schema_id', frame]] }),
  })) {
    await resend(topic, record('ann'))
    await typeOver(editor('Value'), 'ann', 'bob')
    await expectSent(topic, record('bob'))
  }
})

await check('a record of JSON Schema keeps its schema, space and escapes', async () => {
  const id = await register('notes-value', 'JSON', { type: 'object', required: ['name'] })
  await register('notes-value', 'JSON', { type: 'object', required: ['mail'] })
  const value = (name) => joined(prefix(id), `{\r\n "name": "${name}", "2": 1.0, "1": "\\u0026"}`)
  await resend('notes', { value: value('ann') })
  await typeOver(editor('Value'), 'name', 'nom')
  await click('Send', dialog)
  await dialog.getByText(`does not fit schema ${id}`).waitFor()
  await typeOver(editor('Value'), 'nom', 'name')
  await typeOver(editor('Value'), 'ann', 'bob')
  await expectSent('notes', { value: value('bob') })
})

await check('a value of 70,000 characters is edited whole', async () => {
  const id = await register('long-value', 'AVRO', avro('Long', 'text'))
  const value = (end) => joined(prefix(id), hex('e0 c5 08'), 'x'.repeat(69_997), end)
  await create('long')
  await producer.send('long', { value: value('old') })
  await visit('long')
  await page.getByRole('button', { expanded: false }).first().click()
  await click('Send again')
  await typeOver(editor('Value'), 'old', 'new')
  await expectSent('long', { value: value('new') })
})

await check('a dead letter returns to the partition that its header names', async () => {
  await create('placed', 6)
  // librdkafka puts this key into partition 1, and Java's partitioner into another.
  for (const [at, name] of [
    'dead-letter',
    '__connect.errors',
    '__dlq.errors',
    '__streams.errors',
  ].entries()) {
    const headers = { [`${name}.topic`]: 'placed', [`${name}.partition`]: '1' }
    await resend(`letters-${at}`, { key: 'order-1', value: 'v', headers })
    assert.equal(
      await dialog.getByLabel('Partition', { exact: true }).getAttribute('placeholder'),
      '1',
    )
    await expectSent('placed', { key: 'order-1', partition: 1 })
  }
})

await check("Spring Kafka's dead letters return to their topics and partitions", async () => {
  for (const topic of ['paid', 'shipped'])
    await Promise.all([create(topic, 3), create(`${topic}-dlt`, 1, { 'retention.ms': '-1' })])
  const letters = fileURLToPath(new URL('spring-letters.ndjson', import.meta.url))
  await run(`actorlog produce --ndjson --file '${letters}'`)
  for (const line of readFileSync(letters, 'utf8').trim().split('\n')) {
    const { topic, offset, value } = JSON.parse(line)
    await visit(`${topic}?record=0:${offset}`)
    await click('Send again')
    const partition = Number(value.replace('from ', ''))
    await expectSent(topic.replace('-dlt', ''), { key: 'order-1', value, partition })
  }
})

await check('Produce writes to the topic in the field, also before Read', async () => {
  await Promise.all([create('earlier'), create('shown')])
  await visit('earlier')
  await fill({ Topic: 'shown' })
  await click('Produce')
  await editor('Value').fill('v')
  await expectSent('shown', { value: 'v' })
  assert.deepEqual(await ends('earlier'), [0n])
})

await check('Produce encodes by a chosen .proto file', async () => {
  const file = join(folder, 'count.proto')
  writeFileSync(file, 'syntax = "proto3"; message Count { int32 n = 1; }')
  await click('Protobuf')
  await dialog.getByLabel('.proto file').setInputFiles(file)
  await see('--proto-message Count')
  await click('Apply', dialog)
  await click('Produce')
  await editor('Value').fill('{\n"n": 7}')
  await expectSent('shown', { value: hex('08 07') })
})

await check('Send again encodes by the .proto file that has decoded the record', async () => {
  await visit('shown?record=0:2')
  await page.locator('.linked').waitFor()
  // Another tab chooses another file.
  await page.evaluate(() =>
    localStorage.setItem('proto shown', localStorage.getItem('proto shown').replace('= 1', '= 2')),
  )
  await click('Send again')
  await typeOver(editor('Value'), '7', '8')
  await expectSent('shown', { value: hex('08 08') })
})

await check('the command of Produce encodes JSON, also beside a colon in a header', async () => {
  const id = await register('events-value', 'AVRO', avro('Event', 'name'))
  await create('events')
  await visit('events')
  await click('Produce')
  await editor('Value').fill('{\n"name": "ann"}')
  await fill({ 'Headers, one per line': 'ce:id=1' }, dialog)
  await expectSent('events', { value: joined(prefix(id), [6], 'ann'), headers: [['ce:id', '1']] })
})

for (const [fault, answer] of Object.entries({
  fails: (response) => response.writeHead(500).end(),
  hangs: () => {},
}))
  await check(`Produce writes nothing while the registry ${fault}`, async () => {
    const registry = createServer((_, response) => answer(response))
    await once(registry.listen(0, '127.0.0.1'), 'listening')
    const url = `http://127.0.0.1:${registry.address().port}`
    const words = ['console', '-b', cluster.bootstrapServers, '--schema-registry', url]
    const other = await serve([...words, '--console-port', 'auto'], env)
    await create(fault)
    await page.goto(other.consoleUrl)
    await visit(fault, new URL(other.consoleUrl).origin)
    await click('Produce')
    await editor('Value').fill('{"name":"ann"}')
    await click('Send', dialog)
    await dialog.getByRole('alert').getByText('Nothing was sent').waitFor()
    assert.deepEqual(await ends(fault), [0n])
    await fill({ 'Send without a schema': true }, dialog)
    await expectSent(fault, { value: '{"name":"ann"}' })
    registry.close().closeAllConnections()
    await other.stop()
  })

await check('a pattern deletes _schemas only if it names it', async () => {
  const names = async () => (await kafka.admin.listTopics()).map(({ name }) => name)
  await page.goto(`${cluster.url}/#/topics`)
  await click('Delete by pattern')
  await dialog.getByLabel('Regular expression').fill('lines|_schemas')
  await see('Delete 2 topics')
  await dialog.getByLabel('Regular expression').fill('.*')
  await see('_schemas stays')
  await dialog.getByRole('button', { name: /^Delete/ }).click()
  await dialog.waitFor({ state: 'detached' })
  assert.deepEqual(await names(), ['_schemas'])
})

await check('no script failed', () => assert.deepEqual(problems, []))
await kafka.close()
await Promise.all([browser.close(), cluster.stop()])
