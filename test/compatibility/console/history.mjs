// The History page, from the link that a failed `exec --keep-on-failure` prints. The argument is a folder, which gets
// pictures of the page.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import {
  browser,
  cellsOf,
  check,
  cli,
  click,
  eventually,
  fill,
  open,
  page,
  problems,
  see,
  shell,
} from './browser.mjs'

const folder = process.argv[2]
const GROUP = '<img src=x onerror=alert(1)>&a=#\u202e'
const env = { ACTORLOG_HOME: join(folder, 'history'), ACTORLOG_NAME: 'tests', GROUP }
const checkout = join(folder, '<b>shop-fix')
for (const name of ['.git', 'api']) mkdirSync(join(checkout, name), { recursive: true })
const flags = ['-n', '1', '--name', 'tests', '--topic', 'orders:1', '--topic', 'refunds:1']
const exec = spawn(
  process.execPath,
  [cli, 'exec', ...flags, '--keep-on-failure', '--json', 'false'],
  {
    cwd: join(checkout, 'api'),
    env: { ...process.env, ...env },
    stdio: ['ignore', 'ignore', 'pipe'],
  },
)
process.on('exit', () => exec.kill())
let kept
for await (const line of createInterface(exec.stderr)) {
  kept = JSON.parse(line)
  if (kept.event === 'kept') break
}

async function run(line) {
  const { code, stderr, stdout } = await shell(line, env)
  assert.equal(code, 0, stderr)
  return stdout
}

const events = async () => (await cellsOf(page)).map((cells) => cells[2])
const written = page.getByRole('row').filter({ hasText: 'wrote orders-0 offsets 0 to 2' })
const picture = (name) => page.screenshot({ path: join(folder, `${name}.png`) })
let recordAddress

await check(
  'the link of a kept cluster opens the history, and the header names the checkout',
  async () => {
    assert.match(kept.consoleUrl, /\/#token=[\w-]+$/)
    await page.goto(kept.historyUrl)
    await see('created topic "orders"')
    assert.equal(new URL(page.url()).hash, '#/history')
    await page.locator('header').getByText('<b>shop-fix', { exact: true }).waitFor()
  },
)

await check('new events appear, and names stay text', async () => {
  await run(
    `printf 'new\\npaid\\nshipped\\n' | actorlog produce orders && actorlog consume orders -g "$GROUP" -n 3`,
  )
  await see('left group "<img src=x onerror=alert(1)>&a=#\\u202e"')
  assert.equal(await page.locator('main img, header b').count(), 0)
  await picture('history')
})

await check('the filters are in the address, and the command prints the same events', async () => {
  await fill({ Topic: 'refunds' })
  await eventually(async () =>
    assert.deepEqual(await events(), ['created topic "refunds", with 1 partition']),
  )
  await fill({ Topic: 'orders', Group: GROUP, Client: 'actorlog-cli' })
  await page.reload()
  await see('was sent')
  const shown = await events()
  assert.match(shown[0], /^left group "<img/, 'a member belongs to the topics of its subscription')
  assert.ok(shown.slice(1).every((it) => it.includes('<img') && it.includes('orders')))
  const printed = await run(await page.locator('.command code').textContent())
  assert.deepEqual(
    printed
      .trim()
      .split('\n')
      .map((it) => it.split('actorlog-cli  ')[1]),
    shown.toReversed(),
  )
  await fill({ Client: 'nobody' })
  await see('No event matches')
})

await check('an offset links to its record', async () => {
  await open('#/history')
  await see('to resume at 3')
  assert.equal(await page.getByRole('link', { name: '3', exact: true }).count(), 0)
  await written.getByRole('link', { name: '2', exact: true }).click()
  await page.locator('.linked').getByText('shipped').waitFor()
  recordAddress = new URL(page.url()).hash
})

await check('no offset leads to a record of a later topic with the same name', async () => {
  await run(
    'actorlog topic delete orders --yes && actorlog topic create orders --partitions 1 && seq 4 | actorlog produce orders',
  )
  await open(recordAddress)
  await see('was deleted and created again')
  assert.equal(await page.locator('.linked').count(), 0)
  await picture('history-old-link')
  await open('#/history')
  await written.getByText('topic deleted').waitFor()
  assert.equal(await written.getByRole('link').count(), 0)
  await page.getByRole('link', { name: '3', exact: true }).waitFor()
})

await check('a full history says what it has dropped, and has pages', async () => {
  const { Client } = await import('../../../packages/client/src/index.ts')
  const client = await Client.connect(JSON.parse(await run('actorlog env --json')).KAFKA_BROKERS)
  await client.admin.createTopics({ name: 'wide', partitions: 50 })
  const offsets = Array.from({ length: 50 }, (_, partition) => ({
    topic: 'wide',
    partition,
    offset: 0n,
  }))
  for (let group = 0; group < 210; group++)
    await client.admin.alterGroupOffsets(`g${group}`, offsets)
  await client.close()
  await see(/has dropped its \d+ oldest events/)
  await see('"g209"')
  await picture('history-full')
  await click('Next')
  await see('"g207"')
  assert.match(await run('actorlog logs --history'), /^.*\(\d+ events left out: /)
})

await check('no script failed', () => assert.deepEqual(problems, []))
exec.kill()
await Promise.all([browser.close(), once(exec, 'exit')])
