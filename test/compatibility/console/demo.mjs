// Every page of `actorlog demo` has something to see, and can be reached at 800 pixels. The argument is a folder, which
// gets a picture of each page in both themes.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { browser, check, click, page, problems, see, serve, shell } from './browser.mjs'

const SIGHTS = {
  Map: 'Broker 3',
  Topics: 'payments',
  Records: 'cart-',
  Groups: 'analytics',
  Actors: 'partition-orders-0',
  Timeline: 'group ',
  Schemas: 'refunds-value',
  Entities: 'customer',
  Workflows: 'delivery',
  Brokers: 'KiB',
  Access: 'User:billing',
}

const demo = await serve(['demo', '--port', 'auto', '--console-port', 'auto', '--no-open'])
await page.setViewportSize({ width: 800, height: 700 })
await page.goto(demo.consoleUrl)
for (const [name, sight] of Object.entries(SIGHTS)) {
  await check(`the demo's page ${name}`, async () => {
    const link = page.getByRole('navigation').getByRole('link', { name })
    const { x, width } = await link.boundingBox()
    assert.ok(x >= 0 && x + width <= 800, 'its link is in the window')
    await link.click()
    await page.locator(`nav [aria-current]:text("${name}")`).waitFor()
    await see(name === 'Timeline' ? /leader|group / : sight)
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= 800))
    for (const theme of ['light', 'dark']) {
      await page.screenshot({ path: join(process.argv[2], `${name}-${theme}.png`) })
      await click('Theme')
    }
  })
}
await check("the demo's status has no warning", async () => {
  const { stdout } = await shell('actorlog status --name demo --json')
  assert.deepEqual(JSON.parse(stdout).warnings, [])
})
await check('no script failed', () => assert.deepEqual(problems, []))
await Promise.all([browser.close(), demo.stop()])
