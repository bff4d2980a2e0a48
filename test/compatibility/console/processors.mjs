// Processors in the console. The argument is the folder with the cluster's output; it gets screenshots.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { processor, System } from '../../../packages/actorlog/src/actors.ts'
import { Client, codec, topic } from '../../../packages/actorlog/src/index.ts'
import { eventually } from '../../../packages/assert/src/eventually.ts'

const { chromium } = createRequire(join(process.env.CLIENT_FOLDER, 'x.js'))('playwright-core')
const folder = process.argv[2]
const ready = JSON.parse(readFileSync(join(folder, 'cluster.out'), 'utf8').split('\n')[0])
const markup = '<b>bold</b>'
let isDown = true
const Takings = topic('takings', { key: codec.string, value: codec.json(), partitions: 3 })
const revenue = processor('revenue', {
  input: Takings,
  retry: { backoff: '1h' },
  state: () => ({ amounts: [] }),
  process(state, { value }) {
    if (isDown && value === 2) throw new Error(`${markup}: no exchange rate`)
    state.amounts.push(value)
  },
})
const cluster = await Client.connect(ready.bootstrapServers)
await cluster.admin.createTopics([Takings])
const system = await System.start({ workers: 0, cluster })
system.watch(() => {})
await system.run(revenue)
const amountsOf = async (key) => (await system.processor(revenue).get(key))?.amounts
const producer = cluster.producer()
for (const key of ['north', markup]) {
  await producer.send(Takings, { key, value: 1 })
  await eventually(() => amountsOf(key))
  for (const value of [2, 3]) await producer.send(Takings, { key, value })
}

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM })
try {
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } })
  page.setDefaultTimeout(40_000)
  await page.goto(ready.consoleUrl)
  await page.getByRole('link', { name: 'Processors' }).click()
  await page.getByRole('row', { name: 'revenue 1 owner 3 0 2 4 – 0' }).waitFor()
  await page.screenshot({ path: join(folder, 'processors.png') })
  await page.getByRole('link', { name: 'Groups' }).click()
  const group = page.getByRole('row', { name: /^revenue Stable 2 blocked keys/ })
  await group.getByRole('link', { name: 'revenue' }).click()
  await page.getByText('The lag leaves out').waitFor()
  await page.screenshot({ path: join(folder, 'processor-group.png') })
  await page.getByRole('link', { name: '2 blocked keys' }).click()
  await page.getByText('0 dead letters · 2 blocked records').waitFor()
  const read = async (key, shown) => {
    await page.getByLabel('Key', { exact: true }).fill(key)
    await page.getByRole('button', { name: 'Read' }).click()
    await page.getByText(shown).waitFor()
  }
  await read('nobody', 'No state')
  await read(markup, '{ amounts: [ 1 ] }')
  await page.getByText(`actorlog processor get revenue '${markup}'`).waitFor()
  assert.equal(await page.getByRole('cell', { name: `${markup}: no exchange rate` }).count(), 2)
  assert.equal(await page.locator('main b').count(), 0)
  await page.screenshot({ path: join(folder, 'processor.png'), fullPage: true })
  console.log("ok a processor's blocked keys and a key's state are shown, as text")

  isDown = false
  const decide = async (key, name, command, then) => {
    const row = page.getByRole('row', { name: new RegExp(`^${key} `) })
    await row.getByRole('button', { name, exact: true }).click()
    await page.getByRole('dialog').getByText(command).waitFor()
    await page.getByRole('dialog').getByRole('button', { name }).click()
    await page.getByText(then).waitFor()
  }
  await decide(markup, 'Retry', 'processor retry revenue', '0 dead letters · 1 blocked record')
  await decide(
    'north',
    'Skip',
    'processor skip revenue north --blocked',
    '1 dead letter · 0 blocked',
  )
  await decide('north', 'Retry', 'processor retry revenue north --offset', 'Nothing to deal with')
  await eventually(async () => (await amountsOf('north')).length === 3)
  assert.deepEqual(await amountsOf('north'), [1, 3, 2])
  assert.deepEqual(await amountsOf(markup), [1, 2, 3])
  console.log('ok a blocked key is retried, another is skipped, and its dead letter is retried')
} finally {
  await browser.close()
  await system.close()
  await cluster.close()
}
