// Produce and Send again write what the user has asked for, and so do the commands that they show. The argument is a
// folder.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, request } from 'node:http'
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

await check('binary data is edited in hex, also if it is UTF-8', async () => {
  await resend('binary', { key: hex('00 0d'), value: hex('00 0d 0a 41 0d 00') })
  await typeOver(editor('Value'), '41', '42')
  await editor('Key').fill('000D01')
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

await check('an unchanged line keeps its end through a cut, an undo and a paste', async () => {
  await resend('ends', { value: 'one\r\nold\ntwo\r\nlast' })
  await typeOver(editor('Value'), 'old', 'new')
  for (const keys of ['Control+a', 'Control+x', 'Control+z']) await page.keyboard.press(keys)
  await expectSent('ends', { value: 'one\r\nnew\ntwo\r\nlast' })
  await click('Send again')
  await editor('Value').fill('first\none\nnew\ntwo\nend')
  await expectSent('ends', { value: 'first\none\r\nnew\ntwo\r\nend' })
})

await check('a lost answer is called unknown, and nothing is written twice', async () => {
  let losesAnswers = true
  const { host } = new URL(cluster.url)
  const proxy = createServer((incoming, response) => {
    const { method, url } = incoming
    const headers = { ...incoming.headers, host, origin: cluster.url }
    const forwarded = request(cluster.url + url, { method, headers }, (answer) => {
      if (losesAnswers && /^POST .*\/(records|empty)$/.test(`${method} ${url}`)) response.destroy()
      else answer.pipe(response.writeHead(answer.statusCode, answer.headers))
    })
    incoming.pipe(forwarded.on('error', () => response.destroy()))
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${proxy.address().port}`
  await create('lost')
  await page.goto(cluster.consoleUrl.replace(cluster.url, url))
  await visit('lost', url)
  await click('Produce')
  await editor('Value').fill('v')
  await click('Send', dialog)
  await dialog.getByRole('alert').getByText('The outcome is unknown').waitFor()
  assert.deepEqual(await ends('lost'), [1n])
  losesAnswers = false
  await click('Send', dialog)
  await see('partition 0, offset 0')
  assert.deepEqual(await ends('lost'), [1n])
  losesAnswers = true
  await page.goto(`${url}/#/topics/lost`)
  await click('Empty topic')
  await click('Empty', dialog)
  await dialog.getByRole('alert').getByText('The outcome is unknown').waitFor()
  await page.goto('about:blank')
  proxy.close().closeAllConnections()
})

await check('Protobuf that is not decoded is edited as bytes', async () => {
  await resend('broken', { value: joined([10, 3], 'BAD') })
  assert.equal(await dialog.getByLabel('Value in hex').inputValue(), '0a 03 42 41 44')
  await editor('Value').fill('0a 04 47 4f 4f 44')
  await dialog.getByText('6 bytes, as text: \\n\\u0004GOOD').waitFor()
  await expectSent('broken', { value: joined([10, 4], 'GOOD') })
  // These bytes have no control character, and only the chosen file shows that they are no text.
  await page.evaluate(() =>
    localStorage.setItem('proto misfit', localStorage.getItem('proto shown')),
  )
  await resend('misfit', { value: '\n!BAD' })
  assert.equal(await dialog.getByLabel('Value in hex').inputValue(), '0a 21 42 41 44')
})

await check('bytes are edited as the detail shows them', async () => {
  await resend('jpeg', { value: hex('ff d8 0d 0a') })
  assert.equal(
    await editor('Value').inputValue(),
    await page.locator('.linked pre').nth(1).textContent(),
  )
  for (const typed of ['/9gNCg==', 'ff d 8']) {
    await editor('Value').fill(typed)
    await click('Send', dialog)
    await dialog.getByRole('alert').getByText('The value is not hex').waitFor()
  }
  await editor('Value').fill('ff d8 0d 0b')
  await expectSent('jpeg', { value: hex('ff d8 0d 0b') })
})

await check("a dead letter of plain JSON is encoded by its topic's subject", async () => {
  const id = await register('typed-value', 'AVRO', avro('Typed', 'name'))
  await create('typed')
  const value = '{"name":"ann"}'
  await resend('typed-letters', { key: 'k', value, headers: { 'dead-letter.topic': 'typed' } })
  await expectSent('typed', { key: 'k', value: joined(prefix(id), [6], 'ann') })
  await click('Send again')
  await see('--schema typed-value')
  await fill({ 'Subject of the value': '' }, dialog)
  await expectSent('typed', { key: 'k', value })
})

await check('Enter in a new dialog writes nothing', async () => {
  await create('quiet')
  await visit('quiet')
  await click('Produce')
  await page.keyboard.press('Enter')
  await editor('Key').fill('k')
  await page.keyboard.press('Enter')
  await editor('Value').fill('v')
  await editor('Key').press('Enter')
  await see('partition 0, offset 0')
  await page.getByRole('cell', { name: 'v', exact: true }).waitFor()
  assert.deepEqual(await ends('quiet'), [1n])
})

await check("a header's value keeps its spaces", async () => {
  await click('Produce')
  await fill({ Value: 'v', 'Headers, one per line': 'pad=  x ' }, dialog)
  await expectSent('quiet', { value: 'v', headers: [['pad', '  x ']] })
})

await check('an edit keeps the order of a map, and has a line for each field', async () => {
  const { fields, ...type } = avro('Stock', 'name')
  const bins = { name: 'bins', type: { type: 'map', values: 'int' } }
  const avroId = await register('stock-value', 'AVRO', { ...type, fields: [...fields, bins] })
  const schema = 'syntax = "proto3"; message S { string name = 1; map<string, int32> bins = 2; }'
  const protoId = await register('shelf-value', 'PROTOBUF', schema)
  const entry = (key, n) => joined([18, key.length + 4, 10, key.length], key, [16, n])
  for (const [topic, value] of Object.entries({
    stock: (name) =>
      joined(prefix(avroId), [6], name, [6, 2], 'b', [2, 4], '10', [4, 2], '2', [6, 0]),
    shelf: (name) =>
      joined(prefix(protoId), [0, 10, 3], name, entry('b', 1), entry('10', 2), entry('2', 3)),
  })) {
    await resend(topic, { value: value('ann') })
    const lines = '{\n  "name": "ann",\n  "bins": {\n    "b": 1,\n    "10": 2,\n    "2": 3\n  }\n}'
    assert.equal(await editor('Value').inputValue(), lines)
    assert.equal(await editor('Value').getAttribute('rows'), '8')
    await typeOver(editor('Value'), 'ann', 'bob')
    await expectSent(topic, { value: value('bob') })
  }
})

await check('indented JSON is stored with the spaces that it had', async () => {
  const id = await register('spaced-value', 'JSON', { type: 'object' })
  const value = (name) => joined(prefix(id), `{"name": "${name}", "and": ["\\u0026, :", 1.0]}`)
  await resend('spaced', { value: value('ann') })
  assert.match(await editor('Value').inputValue(), /^\{\n {2}"name"/)
  await typeOver(editor('Value'), 'ann', 'bob')
  await expectSent('spaced', { value: value('bob') })
})

await check('Produce writes any message of a Protobuf schema', async () => {
  const schema = 'syntax = "proto3"; package shop; message A {} message B { int32 n = 1; }'
  const id = await register('second-value', 'PROTOBUF', schema)
  await create('second')
  await visit('second')
  await click('Produce')
  await fill({ 'Message of the value': 'shop.B', Value: '{"n":7}' }, dialog)
  await expectSent('second', { value: joined(prefix(id), [2, 2, 8, 7]) })
})

await check("Spring's numbers are shown as numbers, and other binary headers in hex", async () => {
  const headers = {
    'kafka_dlt-original-partition': hex('00000003'),
    'kafka_dlt-original-offset': hex('00000000000000c8'),
    other: hex('0001'),
  }
  await resend('spring', { value: 'v', headers })
  assert.deepEqual((await page.locator('.linked pre').allTextContents()).slice(2), [
    'kafka_dlt-original-partition: 3',
    'kafka_dlt-original-offset: 200',
    'other: 00 01',
  ])
})

await check('the dialogs that delete or empty _schemas say what it holds', async () => {
  await page.goto(`${cluster.url}/#/topics/_schemas`)
  for (const button of ['Delete topic', 'Empty topic']) {
    await click(button)
    await dialog.getByText("holds the schema registry's schemas").waitFor()
    await click('Cancel', dialog)
  }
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
