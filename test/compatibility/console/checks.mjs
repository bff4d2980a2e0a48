// Uses the console of a running cluster in a browser. The argument is the folder with the cluster's output.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

const { chromium } = createRequire(join(process.env.CLIENT_FOLDER, 'x.js'))('playwright-core')
const folder = process.argv[2]
const ready = JSON.parse(readFileSync(join(folder, 'cluster.out'), 'utf8').split('\n')[0])
const [, token] = ready.consoleUrl.split('#token=')
const cli = fileURLToPath(new URL('../../../packages/actorlog/bin/actorlog.js', import.meta.url))
const markup = `<img src=x onerror="document.title='hit'"><b>bold</b>`

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM })
const page = await browser.newPage()
page.setDefaultTimeout(40_000)
const problems = []
page.on('pageerror', (error) => problems.push(String(error)))
page.on('console', (line) => /Content Security/.test(line.text()) && problems.push(line.text()))
page.on('request', (it) => it.url().startsWith(`${ready.url}/`) || problems.push(it.url()))

const button = (name) => page.getByRole('button', { name, exact: typeof name === 'string' })
const open = (name) => page.getByRole('navigation').getByRole('link', { name }).click()
const dialog = page.getByRole('dialog')
const see = (text) => page.getByText(text).first().waitFor()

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

/** Runs a command line as the console shows it. */
async function shell(line) {
  const script = `actorlog() { "$0" "$CLI" "$@"; }; ${line}`
  const options = { cwd: folder, env: { ...process.env, CLI: cli } }
  return (await promisify(execFile)('bash', ['-c', script, process.execPath], options)).stdout
}

async function submit(label) {
  await dialog.getByRole('button', { name: label, exact: true }).click()
  await dialog.waitFor({ state: 'detached' })
}

async function api(path, body) {
  const headers = { authorization: `Bearer ${token}` }
  const options = body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }
  const response = await fetch(`${ready.url}/v1/console/${path}`, { headers, ...options })
  return await response.json()
}

function statusOf(path, headers) {
  return new Promise((resolve, reject) => {
    get(`${ready.url}${path}`, { headers }, (it) => resolve(it.resume().statusCode)).on(
      'error',
      reject,
    )
  })
}

await check(
  'requests without the token, or with a foreign Host or Origin, are refused',
  async () => {
    const authorization = `Bearer ${token}`
    const path = '/v1/console/topics'
    assert.equal(await statusOf(path, { authorization }), 200)
    assert.equal(await statusOf(path, {}), 401)
    assert.equal(await statusOf(path, { authorization, host: 'example.test:9080' }), 401)
    assert.equal(await statusOf(path, { authorization, origin: 'http://example.test' }), 401)
    assert.equal(await statusOf('/', { host: 'example.test:9080' }), 401)
    const body = JSON.stringify({ topic: 'orders', from: 'oldest' })
    assert.equal(
      (await fetch(`${ready.url}/v1/console/records/read`, { method: 'POST', body })).status,
      401,
    )
    const filter = { where: 'true' }
    assert.equal(
      (await api('records/read', { topic: 'orders', from: 'oldest', filter })).code,
      'INVALID_ARGUMENT',
    )
    await page.goto(ready.url)
    await see("This page needs the cluster's token")
  },
)

await check('the printed address opens the console, and the token leaves it', async () => {
  await page.goto(ready.consoleUrl)
  // Only the hash changes, and the page handles that in a later task.
  await page.waitForURL(({ href }) => !href.includes(token))
  await see('Healthy')
})

await check('create a topic, and change it', async () => {
  await page.keyboard.press('2')
  await see('No topics yet')
  await button('Create topic').click()
  await dialog.getByLabel('Name').fill('orders')
  await dialog.getByLabel('Partitions').fill('1')
  await dialog.getByLabel('Settings').fill('min.insync.replicas=2')
  await see('actorlog topic create orders -p 1 -r 3 -c min.insync.replicas=2')
  await submit('Create')
  await page.getByRole('link', { name: 'orders' }).click()
  await button('Add partitions').click()
  await dialog.getByLabel('New number').fill('2')
  await submit('Add')
  const row = page.getByRole('row', { name: /^retention\.ms/ })
  await row.getByRole('button').click()
  await dialog.getByLabel('retention.ms').fill('7200000')
  await submit('Save')
  await row.getByText('7200000 (2 hours) set on topic').waitFor()
})

await check(
  'produce and read; markup in a record is text; the command shown does the same',
  async () => {
    await page.getByRole('link', { name: 'View records' }).click()
    await button('Produce').click()
    await dialog.getByLabel('Key', { exact: true }).fill("it's $HOME")
    await dialog.getByLabel('Value', { exact: true }).fill(markup)
    const command = await dialog.locator('code').textContent()
    await submit('Send')
    const cells = page.getByRole('cell', { name: markup, exact: true })
    await cells.waitFor()
    await shell(command)
    await cells.nth(1).waitFor()
    assert.equal(await page.getByRole('cell', { name: "it's $HOME", exact: true }).count(), 2)
    assert.equal(await page.locator('main img, main b').count(), 0)
    await button('Hex').click()
    await see('3c 69 6d 67')
  },
)

await check('pages of records hold each record once; filters and offsets select', async () => {
  await shell(`seq 1 250 | sed 's/.*/k&:v&/' | actorlog produce orders -K :`)
  const values = []
  for (let next = { hasMore: true }; next.hasMore;) {
    next = await api('records/read', { topic: 'orders', from: 'oldest', cursor: next.cursor })
    values.push(...next.records.map(({ value }) => value))
  }
  assert.deepEqual([values.length, new Set(values).size], [252, 251])
  const { records } = await api('records/read', {
    topic: 'orders',
    partition: 1,
    from: { offset: '7' },
  })
  assert.equal(records[0].offset, 7)
  await button('Text').click()
  await page.getByLabel('Key matches').fill('k24?')
  await button('Read').click()
  await see('10 records shown, 252 read')
})

await check('markup in a group id is text; offsets are reset', async () => {
  writeFileSync(join(folder, 'group'), markup)
  await shell('actorlog group seek "$(cat group)" --topics orders --to end --execute')
  await open('Groups')
  await page.getByRole('link', { name: markup, exact: true }).click()
  await page.getByRole('heading', { name: markup }).waitFor()
  await button('Reset offsets').click()
  await submit('Reset')
  await page.getByRole('definition').getByText('252', { exact: true }).waitFor()
  assert.equal(await page.locator('main img, main b').count(), 0)
})

await check('inspect and crash an actor', async () => {
  await open('Actors')
  await page.getByLabel('Search paths').fill('partition-orders-0')
  await button(/partition-orders-0$/).click()
  await see('on failure')
  await button('Crash').click()
  await see('Outcome:')
})

await check('kill the leader, and see the leadership move', async () => {
  await open('Topics')
  await page.getByRole('link', { name: 'orders' }).click()
  const leader = page.getByRole('cell', { name: /^Broker \d$/ }).first()
  const before = await leader.textContent()
  await open('Map')
  await button(new RegExp(`^${before}, running`)).press('Enter')
  await see(`actorlog chaos kill ${before.at(-1)}`)
  await button('Kill').click()
  await button(`${before}, killed, leads 0`).waitFor()
  await page.goBack()
  await leader.filter({ hasNotText: before }).waitFor()
  await open('Timeline')
  await see(`orders-0 ${before.at(-1)}→`)
})

await check('export the scenario, and run it', async () => {
  await button('Export as scenario').click()
  await dialog.getByText('kind: kill').waitFor()
  const [file] = await Promise.all([page.waitForEvent('download'), submit('Download')])
  await file.saveAs(join(folder, 'scenario.yaml'))
  assert.doesNotMatch(await shell('actorlog sim scenario.yaml --seeds 1'), /inconclusive/)
  // Nothing connects, so the verdict is inconclusive; a file that is refused has another exit code.
  await assert.rejects(shell('actorlog chaos run scenario.yaml -- true'), { code: 6 })
})

await check('delete the topic', async () => {
  await open('Topics')
  await page.getByRole('link', { name: 'orders' }).click()
  await button('Delete topic').click()
  await submit('Delete')
  await see('No topics yet')
})

await check('a lost connection is shown, and ends by itself', async () => {
  await page.context().setOffline(true)
  await see('Disconnected')
  await page.context().setOffline(false)
  await page.getByText('Disconnected').waitFor({ state: 'detached' })
})

await check('no script failed, and no request left the cluster', () => {
  assert.deepEqual(problems, [])
  assert.equal(page.url(), `${ready.url}/#/topics`)
})
await browser.close()
