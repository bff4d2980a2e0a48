// Counts, resends, empties, deletes and decodes in a browser, through `actorlog console -b`. The arguments are a folder
// for screenshots, and the address of any Kafka cluster.
import assert from 'node:assert/strict'
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { Client } from '../../../packages/actorlog/src/index.ts'

const { chromium } = createRequire(join(process.env.CLIENT_FOLDER, 'x.js'))('playwright-core')
const [folder, bootstrap] = process.argv.slice(2)
const cli = fileURLToPath(new URL('../../../packages/actorlog/bin/actorlog.js', import.meta.url))
const files = {
  'order.proto':
    'syntax = "proto3"; package shop; import "money.proto"; message Order { int32 id = 1; Money total = 2; }',
  'money.proto': 'syntax = "proto3"; package shop; message Money { string currency = 1; }',
}
for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)

const kafka = await Client.connect(bootstrap)
const compact = { 'cleanup.policy': 'compact' }
await kafka.admin.createTopics([
  ...['sales', 'test-a', 'test-b', 'latest-a'].map((name) => ({ name, partitions: 1 })),
  { name: 'prices', partitions: 1, config: compact },
])
const original = {
  key: Buffer.of(255, 0),
  value: Buffer.from('08960112050a03455552', 'hex'),
  headers: [
    ['trace', Buffer.of(254)],
    ['none', null],
  ],
}
const transaction = await kafka.producer({ transactionalId: 'sales' }).transaction()
await transaction.send('sales', original)
await transaction.commit()
await kafka.admin.alterGroupOffsets('audit', [{ topic: 'sales', partition: 0, offset: 0n }])

const words = ['console', '-b', bootstrap, '--console-port', 'auto', '--json']
const server = spawn(process.execPath, [cli, ...words], { stdio: ['ignore', 'pipe', 'inherit'] })
process.on('exit', () => server.kill())
const { consoleUrl } = JSON.parse(await once(server.stdout, 'data'))
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM })
const page = await browser.newPage({ viewport: { width: 1200, height: 760 } })
page.setDefaultTimeout(40_000)
const problems = []
page.on('pageerror', (error) => problems.push(String(error)))

const dialog = page.getByRole('dialog')
const click = (name, where = page) => where.getByRole('button', { name, exact: true }).click()
const follow = (name) => page.getByRole('link', { name, exact: true }).first().click()
const see = (text) => page.getByText(text).first().waitFor()
const picture = (name) => page.screenshot({ path: join(folder, `${name}.png`) })
const row = (name) => page.getByRole('row', { name }).waitFor()

async function submit(label) {
  await click(label, dialog)
  await dialog.waitFor({ state: 'detached' })
}

async function check(name, work) {
  try {
    await work()
    console.log(`ok ${name}`)
  } catch (error) {
    console.log(`FAILED ${name}\n${error.stack}\n${await page.locator('body').textContent()}`)
    await browser.close()
    process.exit(1)
  }
}

async function shell(line) {
  const script = `actorlog() { "$0" "$CLI" "$@"; }; ${line}`
  const options = { cwd: folder, env: { ...process.env, CLI: cli } }
  await promisify(execFile)('bash', ['-c', script, process.execPath], options)
}

async function sales(count) {
  const found = []
  for await (const { key, value, headers } of kafka.consumer({
    topics: 'sales',
    from: 'earliest',
  })) {
    const pairs = [...headers].map(([name, bytes]) => [name, bytes && Buffer.from(bytes)])
    if (found.push({ key: Buffer.from(key), value: Buffer.from(value), headers: pairs }) === count)
      break
  }
  return found
}

await check('a client shows its pages only, and counts records without markers', async () => {
  await page.goto(consoleUrl)
  // Its health depends on whether the checks before these have killed a broker.
  await row(/^sales .* 1 \d 1$/)
  const links = await page.getByRole('navigation').getByRole('link').allTextContents()
  assert.deepEqual(links, [
    'Topics',
    'Records',
    'Groups',
    'Schemas',
    'Entities',
    'Workflows',
    'Processors',
    'Brokers',
    'Access',
  ])
  await picture('topics')
  await page.keyboard.press('1')
  await see('Map needs a cluster that actorlog runs')
  await follow('Topics')
  await follow('sales')
  await row('audit Empty classic 0 1')
  await picture('topic')
})

await check('plain Protobuf is decoded by chosen files', async () => {
  await follow('View records')
  await click('Protobuf')
  await dialog.getByLabel('.proto file').setInputFiles(join(folder, 'order.proto'))
  await see('"money.proto" is not among the files')
  await dialog.getByLabel('.proto file').setInputFiles(join(folder, 'money.proto'))
  await see('--proto-message shop.Order')
  await picture('protobuf')
  await submit('Apply')
  await see('{"id":150,"total":{"currency":"EUR"}}')
})

await check(
  'a record is sent again, exactly or edited; the command shown does the same',
  async () => {
    await page.getByRole('button', { expanded: false }).click()
    await picture('record')
    await click('Send again')
    await submit('Send')
    await click('Send again')
    await dialog.getByLabel('Value as JSON').fill('{\n  "id": 7\n}')
    await dialog.getByLabel('Keep the header none').uncheck()
    await dialog.getByLabel('Headers to add').fill('try={\n"n": 2}')
    await click('Send', dialog)
    await see('Line 2 of the headers is not name=value')
    await dialog.getByLabel('Headers to add').fill('try=2')
    await picture('resend')
    const command = await dialog.locator('code').textContent()
    await submit('Send')
    await shell(command)
    const edited = {
      ...original,
      value: Buffer.of(8, 7),
      headers: [original.headers[0], ['try', Buffer.from('2')]],
    }
    assert.deepEqual(await sales(4), [original, original, edited, edited])
  },
)

await check('a topic is emptied; a compacted one says why not', async () => {
  await follow('Topics')
  await follow('prices')
  await click('Empty topic')
  await click('Empty', dialog)
  await see('its cleanup.policy does not include delete')
  await picture('empty')
  await click('Cancel')
  await follow('Topics')
  await follow('sales')
  await see('Records: 4')
  await click('Empty topic')
  await submit('Empty')
  await see('Records: 0')
})

await check('a group is deleted; one with members names them', async () => {
  await kafka.producer().send('sales', { value: 'one' })
  const member = kafka.consumer({ topics: 'sales', group: 'audit' })
  await member[Symbol.asyncIterator]().next()
  await follow('audit')
  await click('Delete group')
  await click('Delete', dialog)
  await see(/the group has members: \S+ at /)
  await picture('group')
  await member.close()
  await submit('Delete')
  assert.ok((await kafka.admin.listGroups()).every(({ group }) => group !== 'audit'))
})

await check('a pattern deletes the topics that were shown, and no others', async () => {
  await follow('Topics')
  await click('Delete by pattern')
  await dialog.getByLabel('Regular expression').fill('test-.*')
  await see('Delete 2 topics')
  assert.deepEqual(await dialog.getByRole('listitem').allTextContents(), ['test-a', 'test-b'])
  await picture('pattern')
  await kafka.admin.createTopics({ name: 'test-later', partitions: 1 })
  await submit('Delete 2 topics')
  await page.getByRole('link', { name: 'test-b' }).waitFor({ state: 'detached' })
  await row(/^test-later /)
  await row(/^latest-a /)
})

await check("Records opens on a user's topic", async () => {
  const internal = ['_audit', 'a-changelog', 'entity.basket.inbox']
  await kafka.admin.createTopics(internal.map((name) => ({ name, partitions: 1 })))
  const names = (await kafka.admin.listTopics()).map(({ name }) => name)
  await follow('Records')
  const opened = await page.getByLabel('Topic', { exact: true }).inputValue()
  assert.ok(names.includes(opened), opened)
  assert.doesNotMatch(opened, /^_|^entity\.|-changelog$/)
})

await check("a topic's whole row is a link", async () => {
  await kafka.admin.createTopics({ name: 'failed', partitions: 1 })
  await follow('Topics')
  const cell = page
    .getByRole('row', { name: /^failed / })
    .getByRole('cell')
    .nth(2)
  await cell.scrollIntoViewIfNeeded()
  const { x, y } = await cell.boundingBox()
  await page.mouse.click(x + 4, y + 4)
  await page.waitForURL(/#\/topics\/failed$/)
})

await check('a dead letter is sent again to its origin', async () => {
  const producer = kafka.producer()
  await producer.send('failed', { value: 'late', headers: { 'dead-letter.topic': 'latest-a' } })
  await producer.close()
  await follow('View records')
  await page.getByRole('button', { expanded: false }).click()
  await click('Send again')
  assert.equal(await dialog.getByLabel('To topic').inputValue(), 'latest-a')
  await submit('Send')
  assert.equal((await kafka.admin.countRecords(['latest-a']))[0].records, 1n)
})

await check('no script failed, and Ctrl-C ends the command', async () => {
  assert.deepEqual(problems, [])
  server.kill('SIGINT')
  assert.deepEqual(await once(server, 'exit'), [0, null])
})
await Promise.all([browser.close(), kafka.close()])
