// Workflows in the console. The argument is the folder with the cluster's output; it gets screenshots.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { System, workflow } from '../../../packages/actorlog/src/actors.ts'
import { Client } from '../../../packages/actorlog/src/index.ts'

const { chromium } = createRequire(join(process.env.CLIENT_FOLDER, 'x.js'))('playwright-core')
const folder = process.argv[2]
const ready = JSON.parse(readFileSync(join(folder, 'cluster.out'), 'utf8').split('\n')[0])
const markup = '<b>bold</b>'
let isDown = true
const order = workflow('order', {
  partitions: 2,
  async run(cart) {
    await this.step('reserve', () => setTimeout(200, cart))
    await this.step('charge', async ({ attempt }) => {
      await setTimeout(100)
      if (attempt < 3) throw new Error(`${markup}: the bank does not answer`)
    })
    const review = await this.receive('review', { timeout: '3d' })
    await this.sleep('regret', 200)
    return await this.step('ship', () => {
      if (isDown) throw new Error('no courier')
      return review
    })
  },
})
const cluster = await Client.connect(ready.bootstrapServers)
const system = await System.start({ workers: 0, cluster })
system.watch(() => {})
await system.run(order)

const browser = await chromium.launch({ executablePath: process.env.CHROMIUM })
try {
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } })
  page.setDefaultTimeout(40_000)
  await page.goto(ready.consoleUrl)
  for (const id of ['o-1', 'o-2', markup]) await system.workflow(order, id).start({ item: markup })
  await page.getByRole('link', { name: 'Workflows' }).click()
  await page.getByRole('link', { name: 'order' }).click()
  await page.getByRole('link', { name: markup }).click()
  await page.getByText(`Attempt 2: ${markup}: the bank does not answer`).waitFor()
  await page.getByRole('row', { name: /^receive review Waiting/ }).waitFor()
  assert.equal(await page.locator('main b').count(), 0)
  const boxOf = (name, bar) =>
    page.getByRole('row', { name }).locator('.time-line span').nth(bar).boundingBox()
  const bars = [await boxOf(/^reserve/, 0), await boxOf(/^charge/, 1), await boxOf(/^charge/, 2)]
  assert.ok(bars[0].x < bars[1].x && bars[1].x < bars[2].x, 'the attempts follow each other')
  console.log("ok a run's steps are on a time line, with their attempts and errors as text")

  const dialog = page.getByRole('dialog')
  const decide = async (name, command) => {
    await dialog.getByText(command).waitFor()
    await dialog.getByRole('button', { name }).click()
  }
  const status = (text) => page.getByRole('definition').getByText(text, { exact: true }).waitFor()
  await page.getByRole('button', { name: 'Send signal' }).click()
  await page.getByLabel('Value as JSON').fill('yes')
  await decide('Send signal', 'review yes')
  await dialog.getByText('The value is not JSON.').waitFor()
  await page.getByLabel('Value as JSON').fill('{"by":"ada"}')
  await decide('Send signal', `actorlog workflow signal order '${markup}' review '{"by":"ada"}'`)
  await status('Failed')
  await page.screenshot({ path: join(folder, 'workflow-run.png') })
  isDown = false
  await page.getByRole('button', { name: 'Retry' }).click()
  await decide('Retry', 'actorlog workflow retry order')
  await status('Completed')
  assert.deepEqual(await system.workflow(order, markup).result(), { by: 'ada' })

  await page.getByRole('link', { name: 'order' }).click()
  await page.getByLabel('Id', { exact: true }).fill('o-2')
  await page.getByRole('button', { name: 'Open' }).click()
  await page.getByRole('button', { name: 'Cancel run' }).click()
  await decide('Cancel run', 'actorlog workflow cancel order o-2')
  await status('Cancelled')
  console.log('ok a run is signalled, retried and cancelled')

  await page.getByRole('link', { name: 'order' }).click()
  await page.getByRole('button', { name: 'Completed 1' }).waitFor()
  await page.screenshot({ path: join(folder, 'workflow-runs.png') })
  await page.getByRole('button', { name: 'Waiting 1' }).click()
  await page.getByRole('link', { name: 'o-2' }).waitFor({ state: 'detached' })
  await page.getByRole('row', { name: /^o-1 Waiting .* receive review$/ }).waitFor()
  assert.equal(await page.locator('tbody tr').count(), 1)
  console.log('ok runs are listed by status')
} finally {
  await browser.close()
  await system.close()
  await cluster.close()
}
