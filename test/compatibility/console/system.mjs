// The page of a system names the four problems of the example `fleet`. The argument is a folder for pictures.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { browser, cellsOf, check, click, eventually, page, problems, see } from './browser.mjs'

const main = fileURLToPath(new URL('../../../examples/fleet/main.js', import.meta.url))
const program = spawn(process.execPath, [main], { stdio: ['pipe', 'pipe', 'ignore'] })
process.on('exit', () => program.kill())
const lines = createInterface(program.stdout)[Symbol.asyncIterator]()
const [url] = /http:\S+/.exec((await lines.next()).value)
const card = (title) => page.locator('section', { has: page.getByRole('heading', { name: title }) })
const named = {}

await check('without the token, the page and its routes show nothing', async () => {
  const { origin, hostname } = new URL(url)
  assert.equal(hostname, '127.0.0.1')
  assert.equal((await fetch(`${origin}/v1/system`)).status, 401)
  await page.goto(origin)
  await see("This page needs the system's token")
})

await check('each problem is listed with its actor', async () => {
  await page.goto(url)
  const causes = {
    'An endless loop': ['Blocked thread', /Worker 3 .* in 'plan' of (car\/\d+)\..*stepsTo/s],
    'A slow handler': ['Slow handler', /'upload' of (car\/\d+) took/],
    'A growing mailbox': ['Long mailbox', /(car\/\d+) on Worker 2/],
    'A blocked key': ['Blocked key', /'charge' of (bill\/\d+).*9\.5 is no amount/],
  }
  await eventually(async () => {
    const rows = await cellsOf(page.locator('section').first())
    for (const [problem, [kind, cause]] of Object.entries(causes)) {
      const found = rows.filter(([it]) => it === kind).map(([, text]) => cause.exec(text))
      named[problem] = found.find(Boolean)[1]
    }
  })
  assert.doesNotMatch(page.url(), /token/)
})

await check('the longest mailbox comes first, and a click shows its state', async () => {
  const flooded = named['A growing mailbox']
  await eventually(async () => assert.match((await cellsOf(card('Actors')))[0][0], RegExp(flooded)))
  await click(flooded)
  await see('child of')
  assert.equal(await card(flooded).locator('pre').count(), 0)
  await page.getByLabel('Show state').check()
  await card(flooded).getByText('steps: 0').waitFor()
  assert.equal(await page.locator('canvas').count(), 3)
  await page.setViewportSize({ width: 1280, height: 1000 })
  await page.screenshot({ path: join(process.argv[2], 'observing.png') })
})

await check("the tree of a blocked thread has its depots, and a depot's cars", async () => {
  await page.getByRole('button', { name: /^Worker 3/ }).click()
  await page.getByLabel('Tree').check()
  const actors = card('Actors of Worker 3')
  await actors.getByRole('button', { name: '100 children' }).first().click()
  await eventually(async () => {
    const [depot, car] = await cellsOf(actors)
    assert.match(`${depot} ${car}`, /^depot\/\d+.*Worker 3.* car\/\d+.*Worker 3/)
  })
  await page.screenshot({ path: join(process.argv[2], 'observing-tree.png') })
})

await check('those are the answers, and the page notices the end of the program', async () => {
  const ended = once(program, 'exit')
  program.stdin.end('answers\n')
  const answers = {}
  for await (const line of lines)
    if (line.startsWith('A')) Object.assign(answers, Object.fromEntries([line.split(': ')]))
  assert.deepEqual(named, answers)
  assert.deepEqual(await ended, [0, null])
  await see('The program does not respond.')
  assert.deepEqual(problems, [])
})
await browser.close()
