// The pages show what is so, and every action ends in a visible result. The argument is a folder, which gets screenshots.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { entity, System, workflow } from '../../../packages/actorlog/src/actors.ts'
import { Client } from '../../../packages/actorlog/src/index.ts'
import {
  browser,
  cellsOf,
  check,
  click,
  dialog,
  eventually,
  fill,
  open,
  page,
  problems,
  see,
  serve,
  shell,
} from './browser.mjs'

const name = `showing-${process.pid}`
const ready = await serve([
  ...['start', '--memory', '--brokers', '3', '--port', 'auto', '--console-port', 'auto'],
  ...['--schema-registry', '--schema-registry-port', 'auto', '--name', name],
])
const cluster = await Client.connect(ready.bootstrapServers)
const { admin } = cluster
const producer = cluster.producer()
await page.goto(ready.consoleUrl)

const results = page.getByRole('region', { name: 'Results' })
const seeResult = (text) => results.getByText(text).waitFor()
const shoot = (file) => page.screenshot({ path: join(process.argv[2], `${file}.png`) })
const row = (text) => page.getByRole('row', { name: new RegExp(`^${text} `) })
const numbers = (length) => Array.from({ length }, (_, at) => at)

async function fillTopic(topic, length) {
  await admin.createTopics({ name: topic, partitions: 1 })
  const recordOf = (n) => ({ key: `customer-${n % 2}`, value: `{"order":${n},"item":"grinder"}` })
  await producer.sendAll(topic, numbers(length).map(recordOf))
}

async function decide(label, where = page) {
  await click(label, where)
  await click(label, dialog)
}

function deferred() {
  let resolve
  const promise = new Promise((it) => {
    resolve = it
  })
  return { promise, resolve }
}

/** Holds the requests to a path back. The result lets them fail as in an outage. */
async function holdBack(path) {
  const released = deferred()
  const refuse = async (route) => {
    await released.promise
    await route.fulfill({ status: 503, json: { error: 'the partition has no leader' } })
  }
  await page.route(`**${path}`, refuse, { times: 1 })
  return released.resolve
}

let isDown = true
const till = entity('till', {
  partitions: 1,
  retry: { attempts: 1 },
  state: () => ({ paid: 0 }),
  on: {
    async pay(state, amount) {
      if (isDown && amount > 1) throw new Error('the bank does not answer')
      await gate
      state.paid += amount
    },
  },
})
let gate
const order = workflow('order', {
  partitions: 1,
  retry: { attempts: 1 },
  async run(steps) {
    if (steps === 0) return await this.receive('review')
    for (const n of numbers(steps)) await this.step(`pack ${n}`, () => n)
    await this.step('ship', () => {
      throw new Error('fetch failed', { cause: new Error('no courier') })
    })
  },
})
const system = await System.start({ workers: 0, cluster })
system.watch(() => {})
await system.run(till)
await system.run(order)

await check(
  'a live page drops the records of an emptied topic, and a paused page says so',
  async () => {
    await fillTopic('emptied', 3)
    await open('#/records/emptied')
    await see('3 records shown')
    await admin.deleteRecords([{ topic: 'emptied', partition: 0, before: 3n }])
    await see(/Records were deleted from this topic. Since .*, the page shows what is left/)
    await see('No records here')
    await producer.sendAll('emptied', [{ value: 'fourth' }, { value: 'fifth' }])
    await see('2 records shown')
    await fill({ Live: false })
    await admin.deleteRecords([{ topic: 'emptied', partition: 0, before: 4n }])
    await see('Those below were read before that')
    await click('Show what is left')
    await see('1 record shown')
  },
)

await check('the export of a search has all its matches', async () => {
  await fillTopic('sales', 1000)
  for (const from of ['Newest', 'Oldest']) {
    await open(`#/records/sales?key=customer-1&from=${from}`)
    await see('100 records shown')
    const [file] = await Promise.all([page.waitForEvent('download'), click('Export')])
    const lines = readFileSync(await file.path(), 'utf8')
      .trim()
      .split('\n')
    assert.deepEqual(
      lines.map((it) => JSON.parse(it).offset),
      numbers(500).map((n) => 2 * n + 1),
    )
    await seeResult('Exported all matches: 500 records')
  }
})

await check("at a phone's width, a key and a value can be read", async () => {
  await page.setViewportSize({ width: 375, height: 740 })
  await open('#/records/sales')
  for (const name of ['customer-1', '{"order":999,"item":"grinder"}']) {
    const cell = page.getByRole('cell', { name }).first()
    const isWhole = (it) =>
      it.scrollWidth <= it.clientWidth && it.getBoundingClientRect().right <= innerWidth
    assert.ok(await cell.evaluate(isWhole), name)
  }
  await page.locator('tbody button').first().click()
  await page.getByRole('button', { name: 'Download key' }).scrollIntoViewIfNeeded()
  await shoot('phone-records')
})
await page.setViewportSize({ width: 1280, height: 800 })

await check('a committed offset leads to the record that the group reads next', async () => {
  await admin.alterGroupOffsets('billing', [{ topic: 'sales', partition: 0, offset: 417n }])
  await open('#/groups/billing')
  await page.getByRole('link', { name: '417', exact: true }).click()
  await see('100 records shown')
  assert.deepEqual((await cellsOf(page))[0].slice(1, 3), ['0', '417'])
})

await check('a unit that is refused names those that are accepted', async () => {
  await open('#/topics/sales')
  for (const [setting, refused, units, text, value] of [
    ['retention.ms', '1 week', 'hours and days', '8 days', 691_200_000],
    ['retention.bytes', '1 GB', 'KiB, MiB, GiB', '1 GiB', 2 ** 30],
  ]) {
    await click('Change', row(setting))
    await fill({ [setting]: refused }, dialog)
    await click('Save', dialog)
    await dialog.getByRole('alert').getByText(units).waitFor()
    await fill({ [setting]: text }, dialog)
    await click('Save', dialog)
    await seeResult(`Set ${setting} of sales to ${value}.`)
  }
})

await check('History stands still while Live is off', async () => {
  await open('#/history')
  await page.getByRole('cell', { name: /sales/ }).first().waitFor()
  await fill({ Live: false })
  const before = await cellsOf(page)
  await fillTopic('latecomer', 1)
  for (const _ of numbers(3)) await page.waitForResponse('**/v1/console/overview')
  assert.deepEqual(await cellsOf(page), before)
  await fill({ Topic: 'latecomer' })
  await see('No event matches')
  await fill({ Live: true })
  await page
    .getByRole('cell', { name: /latecomer/ })
    .first()
    .waitFor()
})

await check('the address has the compared versions of a schema', async () => {
  for (const length of [1, 2, 3]) {
    const fields = numbers(length).map((n) => ({ name: `f${n}`, type: 'int', default: 0 }))
    const schema = JSON.stringify({ type: 'record', name: 'Sale', fields })
    const headers = { 'content-type': 'application/json' }
    const url = `${ready.schemaRegistryUrl}/subjects/Sale-value/versions`
    await fetch(url, { method: 'POST', headers, body: JSON.stringify({ schema }) })
  }
  await open('#/schemas?search=sALE')
  await page.getByRole('link', { name: 'Sale-value' }).click()
  await fill({ Version: '2' })
  await eventually(async () =>
    assert.equal(await page.getByLabel('Compared with').inputValue(), '1'),
  )
  await fill({ 'Compared with': '3' })
  await page.reload()
  assert.equal(await page.getByLabel('Version', { exact: true }).inputValue(), '2')
  assert.equal(await page.getByLabel('Compared with').inputValue(), '3')
})

await check('a dialog outlives its row, and shows its error', async () => {
  await system.entity(till, 'bob').tell.pay(5)
  await open('#/entities/till')
  const fail = await holdBack('/entity-failures/skip')
  await decide('Skip', row('bob'))
  assert.equal((await shell(`actorlog entity skip till bob --offset 0 --name ${name}`)).code, 0)
  await see('Nothing to deal with')
  fail()
  await dialog.getByRole('alert').getByText('the partition has no leader').waitFor()
  await click('Cancel', dialog)
})

await check('an error is shown after its dialog and its page have gone', async () => {
  await open('#/topics/sales')
  const fail = await holdBack('/topics/empty')
  await click('Empty topic')
  await click('Empty', dialog)
  await page.keyboard.press('Escape')
  await open('#/groups')
  fail()
  await seeResult('Empty this topic has failed: the partition has no leader')
})

await check('an error that came behind another dialog stays until it is dismissed', async () => {
  await open('#/topics/sales')
  await click('Dismiss', results)
  const fail = await holdBack('/topics/empty')
  await click('Empty topic')
  await click('Empty', dialog)
  await click('Close', dialog)
  await click('Change', row('retention.ms'))
  fail()
  await seeResult('Empty this topic has failed')
  await click('Save', dialog)
  await seeResult('Set retention.ms of sales')
  assert.equal(await results.getByRole('alert').count(), 1)
  await click('Dismiss', results.getByRole('alert'))
})

await check('an error is in sight, also in a dialog that is taller than the window', async () => {
  await admin.createTopics({ name: 'tall', partitions: 1 })
  await producer.send('tall', { value: 'v', headers: numbers(20).map((n) => [`h${n}`, 'x']) })
  await open('#/records/tall?record=0:0')
  await click('Send again')
  await fill({ Partition: '7' }, dialog)
  await page.keyboard.press('Enter')
  const { y, height } = await dialog.getByRole('alert').boundingBox()
  assert.ok(y + height <= 800, `the error ends at ${y + height}`)
  await click('Cancel', dialog)
})

await check('a deletion that ends late leaves the user on their next page', async () => {
  await admin.alterGroupOffsets('late', [{ topic: 'tall', partition: 0, offset: 0n }])
  for (const [noun, name] of [
    ['group', 'late'],
    ['topic', 'tall'],
  ]) {
    await open(`#/${noun}s/${name}`)
    const released = deferred()
    const isDeletion = (route) => route.request().method() === 'DELETE'
    await page.route('**/v1/console/*', async (route) => {
      if (isDeletion(route)) await released.promise
      await route.continue()
    })
    await click(`Delete ${noun}`)
    await dialog.getByRole('button', { name: /^Delete/ }).click()
    await click('Close', dialog)
    await open('#/records/sales')
    await click('Produce')
    await fill({ Value: 'half typed' }, dialog)
    released.resolve()
    await seeResult(`Deleted the ${noun} ${name}.`)
    await page.unrouteAll({ behavior: 'wait' })
    assert.match(page.url(), /#\/records\/sales$/)
    assert.equal(await dialog.getByLabel('Value', { exact: true }).inputValue(), 'half typed')
    await click('Cancel', dialog)
  }
})

await check('an entity that is shown follows a retry, and is in the address', async () => {
  await system.entity(till, 'ada').ask.pay(1)
  await system.entity(till, 'ada').tell.pay(5)
  await open('#/entities/till')
  await fill({ Id: 'ada' })
  await click('Read')
  await see('{ paid: 1 }')
  const opened = deferred()
  isDown = false
  gate = opened.promise
  await click('Retry', row('ada'))
  // The state changes only after the reading that follows each action.
  const reading = page.waitForResponse('**/v1/console/entity?*')
  await click('Retry', dialog)
  await dialog.waitFor({ state: 'detached' })
  await reading
  opened.resolve()
  await see('{ paid: 6 }')
  await see(/Read at \d\d:/)
  await seeResult('Sent 1 dead letter again.')
  await page.reload()
  await see('{ paid: 6 }')
})

await check('the first screen of a failed run has its step and the cause', async () => {
  await system.workflow(order, 'long').start(120)
  await open('#/workflows/order%2Flong')
  for (const text of ['fetch failed, caused by: no courier', 'Step 121, ship, has failed'])
    assert.ok((await page.getByText(text).boundingBox()).y < 800, text)
  await shoot('failed-run')
  await click('Show its page of steps')
  await row('ship').waitFor()
})

await check('the address has the status of the listed runs', async () => {
  await system.workflow(order, 'open').start(0)
  await open('#/workflows/order')
  await click('Waiting 1')
  await page.reload()
  await row('open').waitFor()
  assert.equal((await cellsOf(page)).length, 1)
})

const newer = entity('till', { partitions: 1, on: { refund() {} } })
await system.entity(newer, 'dee').tell.refund()
await open('#/entities/till')
await row('dee').waitFor()
await system.close()

await check('a skip says what it waits for while no process runs', async () => {
  await decide('Skip', row('dee'))
  await seeResult('Sent the order to skip 1 blocked message. It takes effect once a process')
  await row('dee').getByText('Skip pending').waitFor()
  await see("No process runs 'till' now.")
  await shoot('skip-pending')
})

await check('so do a signal, a cancellation and a retry of a run', async () => {
  await open('#/workflows/order%2Fopen')
  await decide('Send signal')
  await seeResult('Sent the signal review to order/open. It takes effect once a process')
  await decide('Cancel run')
  await seeResult('Sent the order to cancel order/open.')
  await see(/No process runs 'order' now.* Not taken yet: 2 messages/)
  await page.setViewportSize({ width: 375, height: 740 })
  await shoot('phone-run')
  await page.setViewportSize({ width: 1280, height: 800 })
  await open('#/workflows/order%2Flong')
  await decide('Retry')
  await seeResult('Sent the order to retry order/long.')
})

await check("the map shows a link's worst fault, and the lists show parameters", async () => {
  await open('#/map')
  const link = page.getByRole('button', { name: 'Link 1 to 2' })
  await link.press('Enter')
  await click('Delay')
  await link.getByText('+200 ms').waitFor()
  await click('Cut')
  await link.getByText('cut, 1 more').waitFor()
  assert.match(await link.getAttribute('class'), /cut/)
  await see('ms=200')
  await seeResult('Cut the link 1 ↔ 2.')
  await shoot('map-faults')
  await click('Heal all')
  await seeResult('Healed all faults.')
  await open('#/timeline')
  await page.getByRole('cell', { name: 'ms=200' }).waitFor()
})

await check('the second click of a double click does nothing, also after the answer', async () => {
  await open('#/map')
  await page.getByRole('button', { name: 'Link 1 to 2' }).press('Enter')
  await click('Delay')
  await seeResult('Delayed the link')
  await page.mouse.down({ clickCount: 2 })
  await page.mouse.up({ clickCount: 2 })
  await click('Cut')
  await seeResult('Cut the link')
  await see('cut, ')
  assert.equal(await page.getByRole('button', { name: 'Heal', exact: true }).count(), 2)
  await click('Heal all')
  await seeResult('Healed all faults.')
})

await check('a double click that opens a dialog does not confirm it', async () => {
  await open('#/topics/sales')
  await click('Empty topic')
  const confirm = dialog.getByRole('button', { name: 'Empty', exact: true })
  const fail = await holdBack('/topics/empty')
  await confirm.hover()
  await page.mouse.down({ clickCount: 2 })
  await page.mouse.up({ clickCount: 2 })
  assert.notEqual(await confirm.getAttribute('aria-busy'), 'true')
  await confirm.press('Enter')
  fail()
  await dialog.getByRole('alert').waitFor()
  await click('Cancel', dialog)
})

await check('no script failed', () => assert.deepEqual(problems, []))
await Promise.all([browser.close(), cluster.close()])
await ready.stop()
