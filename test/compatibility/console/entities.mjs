// Entities in the console. The argument is the folder with the cluster's output; it gets a screenshot.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { entity, System } from '../../../packages/actorlog/src/actors.ts'
import { Client } from '../../../packages/actorlog/src/index.ts'

const { chromium } = createRequire(join(process.env.CLIENT_FOLDER, 'x.js'))('playwright-core')
const folder = process.argv[2]
const ready = JSON.parse(readFileSync(join(folder, 'cluster.out'), 'utf8').split('\n')[0])
const markup = '<b>bold</b>'
let isDown = true
const paid = []
const cart = entity('cart', {
  partitions: 3,
  retry: { attempts: 1 },
  state: () => ({ items: new Map() }),
  on: {
    add(s, item) {
      s.items.set(item, 1n)
      this.timer(item).every('30d', 'add', item)
    },
    pay(_, amount) {
      if (isDown) throw new Error(`${markup}: the bank does not answer`)
      paid.push(amount)
    },
  },
})
const cluster = await Client.connect(ready.bootstrapServers)
const system = await System.start({ workers: 0, cluster })
system.watch(() => {})
await system.run(cart)
for (const id of ['ada', 'bob', markup]) await system.entity(cart, id).ask.add(markup)

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM })
try {
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } })
  page.setDefaultTimeout(40_000)
  await page.goto(ready.consoleUrl)
  await page.getByRole('link', { name: 'Entities' }).click()
  await page.getByText('1 owner').waitFor()
  await page.getByRole('link', { name: 'cart' }).click()
  const read = async (id, shown) => {
    await page.getByLabel('Id', { exact: true }).fill(id)
    await page.getByRole('button', { name: 'Read' }).click()
    await page.getByText(shown).waitFor()
  }
  await read('nobody', 'No state')
  await read(markup, `Map(1) { '${markup}' => 1n }`)
  await page.getByText(`add('${markup}')`).waitFor()
  await page.getByRole('cell', { name: '30 days', exact: true }).waitFor()
  await page.getByText(`actorlog entity get cart '${markup}'`).waitFor()
  assert.equal(await page.locator('main b').count(), 0)
  await page.screenshot({ path: join(folder, 'entities.png') })
  console.log("ok an entity's owner, state and timers are shown, as text")

  for (const [amount, id] of ['ada', 'bob', 'cy', markup].entries())
    await system.entity(cart, id).tell.pay(amount)
  // A newer program sends a message that this one has no handler for.
  const newer = entity('cart', { partitions: 3, on: { refund() {} } })
  await system.entity(newer, 'dee').tell.refund()
  await page.getByText('4 dead letters · 1 blocked message').waitFor()
  await page
    .getByRole('cell', { name: `${markup}: the bank does not answer` })
    .first()
    .waitFor()
  assert.equal(await page.locator('main b').count(), 0)
  await page.screenshot({ path: join(folder, 'entity-failures.png') })
  isDown = false
  const decide = async (within, name, command, then) => {
    await within.getByRole('button', { name, exact: true }).click()
    await page.getByRole('dialog').getByText(command).waitFor()
    await page.screenshot({ path: join(folder, 'entity-decision.png') })
    await page.getByRole('dialog').getByRole('button', { name }).click()
    await page.getByText(then).waitFor()
  }
  const row = (id) => page.getByRole('row', { name: new RegExp(`^${id} `) })
  await decide(row('ada'), 'Retry', 'entity retry cart ada --offset', '3 dead letters · 1 blocked')
  await decide(row('bob'), 'Skip', 'entity skip cart bob --offset', '2 dead letters · 1 blocked')
  await decide(row('dee'), 'Skip', 'entity skip cart dee --blocked', '3 dead letters · 0 blocked')
  await decide(row('dee'), 'Skip', 'entity skip cart dee --offset', '2 dead letters · 0 blocked')
  await decide(page, 'Retry all', 'entity retry cart --all', 'Nothing to deal with')
  for (const id of ['ada', 'bob', 'cy', markup]) await system.entity(cart, id).ask.add('last')
  assert.deepEqual(paid.sort(), [0, 2, 3])
  console.log('ok dead letters and held entities are shown, retried once, and skipped')

  await system.entity(newer, 'dee').tell.refund()
  await page.getByText('0 dead letters · 1 blocked message').waitFor()
  await page.getByLabel('Id', { exact: true }).fill('')
  await page.getByRole('button', { name: 'List ids' }).click()
  await page.getByText('Page 1 · 5 ids').waitFor()
  await page.getByRole('button', { name: 'dee', exact: true }).click()
  await page.getByText('1 waiting message').waitFor()
  assert.equal(await page.locator('main b').count(), 0)
  await page.screenshot({ path: join(folder, 'entity-ids.png'), fullPage: true })
  await decide(page, 'Delete', 'entity delete cart dee', 'Page 1 · 4 ids')
  await page.getByText('1 dead letter · 0 blocked').waitFor()
  console.log('ok ids are listed, and a held entity is deleted')
} finally {
  await browser.close()
  await system.close()
  await cluster.close()
}
