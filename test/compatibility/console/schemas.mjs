// Schemas and framed records in the console. The argument is the folder with the cluster's output; it gets screenshots.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { Client, codec } from '../../../packages/actorlog/src/index.ts'

const { chromium } = createRequire(join(process.env.CLIENT_FOLDER, 'x.js'))('playwright-core')
const folder = process.argv[2]
const ready = JSON.parse(readFileSync(join(folder, 'cluster.out'), 'utf8').split('\n')[0])
const total = { name: 'total', type: 'long' }
for (const fields of [[total], [total, { name: 'note', type: 'string', default: '<b>bold</b>' }]]) {
  const schema = { type: 'record', name: 'Bill', fields }
  await codec
    .avro({ registry: ready.schemaRegistryUrl, subject: 'bills-value', schema })
    .prepareEncode()
}
const kafka = await Client.connect(ready.bootstrapServers)
await kafka.admin.createTopics({ name: 'bills', partitions: 1 })
await kafka.close()

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM })
try {
  const page = await browser.newPage()
  page.setDefaultTimeout(40_000)
  await page.goto(ready.consoleUrl)
  await page.getByRole('link', { name: 'Schemas' }).click()
  await page.getByRole('link', { name: 'bills-value' }).click()
  await page.locator('ins', { hasText: '<b>bold</b>' }).waitFor()
  assert.equal(await page.locator('main b').count(), 0)
  await page.screenshot({ path: join(folder, 'schemas.png') })
  console.log('ok the differences between versions are shown, as text')

  await page.goto(`${ready.url}/#/records/bills`)
  await page.getByRole('button', { name: 'Produce' }).click()
  await page.getByText('--schema bills-value').waitFor()
  const send = async (text) => {
    await page.getByRole('dialog').getByLabel('Value', { exact: true }).fill(text)
    await page.getByRole('button', { name: 'Send' }).click()
  }
  await send('{"total":"many"}')
  await page.getByText('total: expected an integer').waitFor()
  await page.screenshot({ path: join(folder, 'produce.png') })
  await send('{"total":9007199254740993}')
  await page.getByText('{"total":"9007199254740993","note":"<b>bold</b>"}').waitFor()
  await page.screenshot({ path: join(folder, 'records.png') })
  console.log('ok a record is encoded by its schema, and shown decoded')

  await page.getByRole('button', { expanded: false }).click()
  await page.getByRole('button', { name: 'Send again' }).click()
  await page.getByLabel('Value as JSON').fill('{"total":5,"note":"again"}')
  await page.getByText('--keep-schema value').waitFor()
  await page.getByRole('button', { name: 'Send', exact: true }).click()
  await page.getByRole('cell', { name: '{"total":5,"note":"again"}' }).waitFor()
  console.log('ok a framed record is edited as JSON, and sent again')
} finally {
  await browser.close()
}
