// The pages say what is so: of processors' keys, of Avro's fields, and of the controller. The argument is a folder.
import assert from 'node:assert/strict'
import { join } from 'node:path'
import { processor, System } from '../../../packages/actorlog/src/actors.ts'
import { Client, codec, topic } from '../../../packages/actorlog/src/index.ts'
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

const env = { ACTORLOG_HOME: join(process.argv[2], 'states') }
const start =
  'start --memory -n 3 -p auto --console-port auto --schema-registry --name a-cluster-with-a-long-name'
const cluster = await serve(start.split(' '), env)
const actorlog = (words) => shell(`actorlog ${words} --name a-cluster-with-a-long-name`, env)
const kafka = await Client.connect(cluster.bootstrapServers)
const producer = kafka.producer()
const system = await System.start({ workers: 0, cluster: kafka })
system.watch(() => {})
await page.goto(cluster.consoleUrl)

const card = (title) => page.locator('section', { has: page.getByRole('heading', { name: title }) })
const [lookup, failed] = [card('Find a key'), card('Failed records')]

async function runSum(name, options) {
  const input = topic(`${name}-input`, { value: codec.json(), partitions: 1 })
  await kafka.admin.createTopics([input])
  const sum = processor(name, {
    input,
    ...options,
    retry: { backoff: '1h' },
    state: () => ({ sum: 0 }),
    process(state, { value }) {
      if (value.amount < 0) throw new Error('no amount')
      state.sum += value.amount
    },
  })
  await system.run(sum)
  return (key, value) => producer.send(input, { key: Buffer.from(key), value })
}

async function skip() {
  await click('Skip', failed)
  await click('Skip', dialog)
}

const send = await runSum('sums')

await check('a key is found by its hex in any case, and so is the empty key', async () => {
  await send([0, 0, 0, 42], { amount: 1 })
  await send('ada', { amount: 2 })
  await send('', { amount: 3 })
  await send('0x61', { amount: 4 })
  await open('#/processors/sums')
  for (const [key, sum] of [
    ['0x0000002A', 1],
    ['0x616461', 2],
    ['00 00 00 2a', 1],
    ['', 3],
    ['0x61', 4],
  ]) {
    await fill({ Key: key })
    await click('Read')
    await lookup.getByText(`{ sum: ${sum} }`).waitFor()
  }
})

await check("a failed record shows its value, and its key's card follows a skip", async () => {
  await send('ada', { amount: -1 })
  await send('ada', { amount: 10 })
  await failed.getByRole('cell', { name: '{"amount":-1}' }).waitFor()
  await failed.getByRole('link', { name: 'ada', exact: true }).click()
  await lookup.getByText('{ sum: 2 }').waitFor()
  await lookup.getByText('Blocked').waitFor()
  await skip()
  await lookup.getByText('{ sum: 12 }').waitFor()
  assert.equal(await lookup.getByText('Blocked').count(), 0)
})

await check('a failed record leads to its record, where the confirmation has gone', async () => {
  await see('1 dead letter · 0 blocked')
  await see('Sent the order to skip')
  await failed.getByRole('link', { name: 'sums-input-0 at offset 4' }).click()
  await page.locator('.linked').getByText('-1', { exact: true }).waitFor()
  assert.equal(await page.getByRole('region', { name: 'Results' }).textContent(), '')
})

await check('with keyBy, a dead letter has the key that was blocked', async () => {
  const sendToShop = await runSum('shops', { keyBy: ({ value }) => value.shop })
  await sendToShop('order-1', { shop: 'north', amount: -1 })
  await open('#/processors/shops')
  const expectRow = (status) =>
    eventually(async () => {
      const [[key, shown, , , , value]] = await cellsOf(failed)
      assert.deepEqual([key, shown, value], ['north', status, '{"shop":"north","amount":-1}'])
    })
  await expectRow('Retrying')
  await skip()
  await expectRow('Dead letter')
  await skip()
  await see('Nothing to deal with')
})

await check('an unknown processor or kind of entity is called so', async () => {
  await open('#/processors/nope')
  await see("there is no processor 'nope'")
  await open('#/entities/nope')
  await see("there is no kind of entity 'nope'")
})
await system.close()

await check("a filter finds Avro's decimals and unions as in plain JSON", async () => {
  const inner = { type: 'record', name: 'shop.Inner', fields: [{ name: 'n', type: 'int' }] }
  const fields = [
    { name: 'price', type: { type: 'bytes', logicalType: 'decimal', precision: 6, scale: 2 } },
    { name: 'u', type: ['null', 'int', 'string', inner] },
    { name: 'code', type: 'string' },
  ]
  const value = codec.avro({
    registry: cluster.schemaRegistryUrl,
    subject: 'prices-value',
    schema: { type: 'record', name: 'Price', fields },
  })
  const prices = topic('prices', { key: codec.string, value, partitions: 1 })
  await kafka.admin.createTopics([prices])
  await producer.send(prices, { key: 'a', value: { price: '12.30', u: { int: 7 }, code: '1.50' } })
  await producer.send(prices, {
    key: 'b',
    value: { price: '100.00', u: { 'shop.Inner': { n: 7 } }, code: '1.5' },
  })
  for (const [filter, key] of Object.entries({
    'price=12.3': 'a',
    'price=100': 'b',
    'price=12.30': 'a',
    'u.n=7': 'b',
    'u=7': 'a',
    'code=1.5': 'b',
    'u.int=7': 'a',
  })) {
    await open('#/records/prices')
    await fill({ Field: filter })
    await click('Read')
    await eventually(async () =>
      assert.deepEqual(
        (await cellsOf(page)).map((it) => it[3]),
        [key],
        filter,
      ),
    )
  }
})
await kafka.close()

await check('at 1280 pixels, the links to the pages are on one row', async () => {
  const tops = await page.locator('nav a').evaluateAll((all) => all.map((it) => it.offsetTop))
  assert.deepEqual([tops.length, new Set(tops).size], [13, 1])
})

await check('without a quorum, the map, the timeline, status and doctor agree', async () => {
  await open('#/map')
  const status = async () => JSON.parse((await actorlog('status --json')).stdout)
  const { controllerId } = await status()
  const [follower, killed] = [1, 2, 3].filter((id) => id !== controllerId)
  assert.equal((await actorlog(`chaos kill ${killed}`)).code, 0)
  const cut = await actorlog(`chaos cut ${follower} ${controllerId}`)
  assert.equal(cut.code, 0, cut.stderr)
  await page.locator('header').getByText('No controller').waitFor()
  assert.equal(await page.locator('main').getByText('controller', { exact: true }).count(), 0)
  assert.equal((await status()).controllerId, -1)
  assert.match((await actorlog('doctor')).stdout, /has no controller/)
  await open('#/timeline')
  await page.locator('main').getByText('no controller').waitFor()
})

await check('no script failed', () => assert.deepEqual(problems, []))
await Promise.all([browser.close(), cluster.stop()])
