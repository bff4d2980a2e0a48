// The page of a system names the actor that is slow now and the handler that never settles, and leads to each.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  actor,
  broadcast,
  entity,
  processor,
  System,
  workflow,
} from '../../../packages/actorlog/src/actors.ts'
import { Cluster, codec, topic } from '../../../packages/actorlog/src/index.ts'
import { browser, cellsOf, check, eventually, page, problems } from './browser.mjs'

const gate = Promise.withResolvers()
const sensor = actor('sensor', {
  on: { read: (_, ms) => sleep(ms), hang: () => gate.promise },
})
const system = await System.start({ workers: 0, console: true })
const [once, always, stuck] = await Promise.all(
  ['s-1', 's-2453', 'hall/3'].map((id) => system.spawn(sensor, id)),
)
void stuck.tell.hang()
await page.goto(system.consoleUrl)
const card = (title) => page.locator('section', { has: page.getByRole('heading', { name: title }) })
const causesOf = async (kind) =>
  (await cellsOf(page.locator('section').first())).filter(([it]) => it === kind).map(([, it]) => it)

await check(
  'each slow actor has its own calls and their time, the one that stays slow first',
  async () => {
    await once.ask.read(900)
    for (let calls = 0; calls < 4; calls++) await always.ask.read(150)
    await eventually(async () => {
      const [first, second] = await causesOf('Slow handler')
      assert.match(first, /^'read' of sensor\/s-2453 took .* at \d\d:\d\d.* 4 slow calls/)
      assert.match(second, /^'read' of sensor\/s-1 took .* 1 slow call,/)
    })
  },
)

await check('a name leads to its actor, which stays chosen after a reload', async () => {
  await page.getByRole('link', { name: 'sensor/s-2453' }).click()
  await card('sensor/s-2453').waitFor()
  await page.reload()
  await card('sensor/s-2453').waitFor()
})

await check('a handler that never settles is listed with its age', async () => {
  await eventually(async () =>
    assert.match(
      (await causesOf('Unfinished handler')).join(),
      /^'hang' of sensor\/hall\/3 has run for \d/,
    ),
  )
  await page.getByRole('link', { name: 'sensor/hall/3' }).click()
  await card('sensor/hall/3').waitFor()
})

await check('the search takes an id, also with its name', async () => {
  for (const [search, name] of [
    ['sensor/s-1', 'sensor/s-1'],
    ['hall/3', 'sensor/hall/3'],
    ['s-2453', 'sensor/s-2453'],
  ]) {
    await page.getByRole('searchbox').fill(search)
    await eventually(async () =>
      assert.deepEqual(
        (await cellsOf(card('Actors'))).map(([it]) => it.split(' ')[0]),
        [name],
      ),
    )
  }
})

await check('the page shows a subscriber by key, and its broadcast', async () => {
  const alarms = broadcast('alarms', ['ring'])
  const bell = actor('bell', {
    start() {
      this.subscribe(alarms)
    },
    on: { ring() {} },
  })
  await system.actor(bell, 'hall').ask.ring()
  await system.publish(alarms).ring()
  await page.getByRole('searchbox').fill('bell/hall')
  await eventually(async () => {
    assert.match((await cellsOf(card('Actors')))[0][0], /^bell\/hall\s*by key\s*subscriber$/)
    assert.deepEqual(await cellsOf(card('Broadcasts')), [['alarms', '1', '1']])
  })
})

const cluster = await Cluster.start({ brokers: 1 })
const stateful = await System.start({ workers: 0, console: true, cluster })
const Sales = topic('sales', { key: codec.string, value: codec.json(), partitions: 1 })
const cart = entity('cart', {
  partitions: 1,
  state: () => ({ items: [] }),
  on: {
    async add(state, item) {
      state.items.push(item)
      await sleep(150)
    },
  },
})
const revenue = processor('revenue', {
  input: Sales,
  retry: { backoff: '1h' },
  state: () => ({ sum: 0 }),
  process(state, { value }) {
    if (value < 0) throw new Error('no refunds')
    state.sum += value
  },
})
const order = workflow('order', {
  partitions: 1,
  run(item) {
    // Only a handler that keeps its thread busy is slow in a workflow.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150)
    return item
  },
})
await cluster.admin.createTopics(Sales)
await Promise.all([cart, revenue, order].map((it) => stateful.run(it)))

await check('an entity, a blocked key and a run each lead to their committed state', async () => {
  await stateful.entity(cart, 'a&b/c').ask.add('pear')
  await stateful.workflow(order, 'o-1').start('plum')
  const producer = cluster.producer()
  for (const value of [41, -1]) await producer.send(Sales, { key: 'north', value })
  await page.goto(stateful.consoleUrl)
  for (const [name, state] of [
    [/^cart\/a&b\/c$/, /pear/],
    [/^revenue\/north$/, /sum: 41/],
    [/order\/o-1$/, /plum/],
  ]) {
    await page.getByRole('link', { name }).first().click()
    await card(name).getByText(state).waitFor()
    await page.reload()
    await card(name).getByText(state).waitFor()
  }
})

await check('no script failed', () => assert.deepEqual(problems, []))
gate.resolve()
await Promise.all([browser.close(), system.close(), stateful.close()])
await cluster.close()
