// The commands judge the console. Each action is clicked on one cluster, and the command that the page shows for it
// runs on an equal one; then the two must be equal again. What a page shows must be what its command prints.
import assert from 'node:assert/strict'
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

const BEGIN = Date.now() - (Date.now() % 60_000) - 3_600_000
const local = (ms) => new Date(ms).toLocaleString('sv').replace(' ', 'T').replace(/:00$/, '')
const GROUPS = ['billing', 'ledger', 'pricing', 'halves', 'jobs', 'spare']
const CARTS = ['ada', 'bob', 'cy', 'dee']
const RUNS = ['signalled', 'cancelled', 'retried']

async function start(name) {
  const env = { ACTORLOG_HOME: join(process.argv[2], name) }
  const settings = [
    ...['log.cleaner.backoff.ms=1000', 'log.initial.task.delay.ms=0', 'super.users=User:ANONYMOUS'],
    ...['offsets.topic.num.partitions=2', 'transaction.state.log.num.partitions=2'],
    'share.coordinator.state.topic.num.partitions=2',
  ].flatMap((it) => ['--set', it])
  const ready = await serve(
    ['start', '--memory', '--brokers', '3', '--port', 'auto', '--acl', ...settings],
    env,
  )
  const client = await Client.connect(ready.bootstrapServers, { onEvent() {} })
  const side = { ...ready, env, client, admin: client.admin, isDown: true }
  await addRecords(side)
  await addPrograms(side)
  return side
}

/** Only broker 3 has `split-1`, which has no leader once that is killed. */
async function addRecords({ client, admin }) {
  const compact = { 'cleanup.policy': 'compact', 'segment.ms': 1, 'min.cleanable.dirty.ratio': 0 }
  await admin.createTopics([
    { name: 'orders', assignment: [[1], [2], [1]] },
    { name: 'split', assignment: [[1], [3]] },
    { name: 'prices', assignment: [[2]], config: compact },
    ...['payments', 'out', 'test-a', 'test-b', 'latest-a'].map((name) => ({
      name,
      assignment: [[1]],
    })),
  ])
  const producer = client.producer()
  const orders = Array.from({ length: 240 }, (_, n) => ({
    partition: n % 3,
    // Two are out of order, and each lies beyond the other end of a range that is searched.
    timestamp: BEGIN + ({ 70: 200, 200: 70 }[n] ?? n) * 1000,
    key: `cart-${n}`,
    value: JSON.stringify({ n, customer: { id: n % 7 }, tags: [`t${n % 5}`] }),
    headers: { source: n % 4 ? 'web' : 'Phone' },
  }))
  await producer.sendAll('orders', orders)
  await producer.sendAll(
    'split',
    orders.slice(0, 20).map((it, n) => ({ ...it, partition: n % 2 })),
  )
  await producer.sendAll(
    'prices',
    orders.map((it, n) => ({ key: n ? 'same' : 'first', value: `${n}`, timestamp: it.timestamp })),
  )
  await producer.send('prices', { key: 'last', value: 'last' })
  await eventually(async () => assert.equal((await admin.countRecords(['prices']))[0].records, 3n))
  const long = (n) => Buffer.from(BigInt.asUintN(64, n).toString(16).padStart(16, '0'), 'hex')
  await producer.sendAll(
    'latest-a',
    [42n, -1n, 2n ** 32n, 2n ** 62n + 1n].map((n) => ({ key: long(n), value: long(n) })),
  )
  // Behind the open transaction, a fetch does not name the aborted ones.
  for (const [n, end] of ['commit', 'abort', 'open', 'abort', 'commit'].entries()) {
    const writer = client.producer({ transactionalId: `pay-${n}`, transactionTimeout: '14m' })
    const transaction = await writer.transaction()
    for (const part of 'ab') await transaction.send('payments', { value: `${end}-${n}${part}` })
    if (end === 'open') continue
    await transaction[end]()
    await eventually(async () => {
      const all = await admin.describeProducers([{ topic: 'payments', partition: 0 }])
      assert.equal(
        all.filter((it) => it.transactionStartOffset !== undefined).length,
        Number(n > 2),
      )
    })
  }
  const at = (topic, ...offsets) =>
    offsets.map((offset, partition) => ({ topic, partition, offset: BigInt(offset) }))
  // orders-2 has no commit.
  await admin.alterGroupOffsets('billing', [...at('orders', 50, 5), ...at('payments', 0)])
  await admin.alterGroupOffsets('ledger', at('payments', 0))
  await admin.alterGroupOffsets('pricing', at('prices', 0))
  await admin.alterGroupOffsets('halves', at('split', 2, 2))
  await admin.alterGroupOffsets('spare', at('out', 0))
  await admin.alterShareGroupOffsets('jobs', at('orders', 1, 1, 1))
  await admin.createAcls([
    {
      principal: 'User:app',
      operation: 'read',
      resourceType: 'topic',
      resourceName: 'ord',
      pattern: 'prefixed',
    },
  ])
  await admin.setUserPassword({ user: 'app', password: 'a secret', mechanism: 'SCRAM-SHA-256' })
  await admin.alterQuotas({ user: 'app' }, { producer_byte_rate: 512 })
}

async function addPrograms(side) {
  const expectUp = () => assert.ok(!side.isDown, 'it is down')
  const cart = entity('cart', {
    partitions: 1,
    retry: { attempts: 1 },
    state: () => ({ paid: 0 }),
    on: {
      add: (it) => void it.paid++,
      pay(it) {
        expectUp()
        it.paid += 10
      },
    },
  })
  const order = workflow('order', {
    partitions: 1,
    async run(id) {
      return id === 'retried'
        ? await this.step('ship', expectUp, { retry: { attempts: 1 } })
        : await this.receive('review')
    },
  })
  side.system = await System.start({ workers: 0, cluster: side.client })
  side.system.watch(() => {})
  await Promise.all([side.system.run(cart), side.system.run(order)])
  for (const id of CARTS) {
    await side.system.entity(cart, id).ask.add()
    await side.system.entity(cart, id).tell.pay()
  }
  await side.system.entity(cart, 'eve').ask.add()
  for (const id of RUNS) await side.system.workflow(order, id).start(id)
  await side.system
    .workflow(order, 'retried')
    .result()
    .catch(() => {})
  await eventually(async () =>
    assert.equal((await get(side, 'console/entity-failures?kind=cart')).deadLetters, 4),
  )
  side.isDown = false
}

async function get({ consoleUrl }, path) {
  const [base, token] = consoleUrl.split('#token=')
  return await (
    await fetch(`${base}v1/${path}`, { headers: { authorization: `Bearer ${token}` } })
  ).json()
}

/** All that an action on topics, records or groups could change, as a client sees it. */
async function dataOf({ admin, client }) {
  const partly = { onUnavailable() {} }
  const names = (await admin.listTopics())
    .map(({ name }) => name)
    .filter((it) => !/^(entity|workflow)\./.test(it))
  const topics = {}
  for (const { name, partitions } of await admin.describeTopics(names, partly)) {
    const all = await admin.describeConfigs({ type: 'topic', name })
    topics[name] = {
      logs: partitions.map((it) => [it.replicas.length, it.logStartOffset, it.highWatermark]),
      settings: all
        .filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
        .map((it) => [it.name, it.value]),
    }
  }
  const listed = (await admin.listGroups())
    .map(({ group }) => group)
    .filter((it) => GROUPS.includes(it))
  const described = await admin.describeGroups(listed, { ...partly, lag: 'offsets' })
  const groups = described.map(({ group, type, offsets }) => [
    group,
    type,
    offsets.map((it) => [it.topic, it.partition, it.committed]),
  ])
  const [[, start, end]] = topics.out.logs
  const out = []
  if (start < end) {
    for await (const { key, value, headers, offset } of client.consumer({
      isolation: 'read_uncommitted',
      topics: 'out',
      from: 'earliest',
      maxWait: 10,
    })) {
      out.push(
        [key, value, ...[...headers].flat()].map((it) => it && Buffer.from(it).toString('hex')),
      )
      if (offset + 1n === end) break
    }
  }
  return { topics, groups, out }
}

async function programsOf(side) {
  const { failures } = await get(side, 'console/entity-failures?kind=cart')
  const read = async (path, ...names) => {
    const found = await get(side, `console/${path}`)
    return names.map((name) => found[name])
  }
  return [
    failures.items.map(({ id, status }) => [id, status]),
    await Promise.all([...CARTS, 'eve'].map((id) => read(`entity?kind=cart&id=${id}`, 'state'))),
    await Promise.all(
      RUNS.map((id) => read(`workflow-run?workflow=order&id=${id}`, 'status', 'result')),
    ),
  ]
}

async function faultsOf(side) {
  const [{ faults }, { brokers }] = await Promise.all([get(side, 'faults'), get(side, 'status')])
  return [
    faults.map(({ kind, target, params }) => [kind, target, params]),
    brokers.map(({ state }) => state),
  ]
}

const row = (name) => page.getByRole('row', { name: new RegExp(`^${name} `) })
const topic = (name, button, fields, more) => ({ at: `topics/${name}`, button, fields, ...more })
const setting = (name, fields, more) => topic('orders', 'Change', fields, { row: name, ...more })
const produce = (fields) => ({ at: 'records/out', button: 'Produce', fields })
const resend = (fields) => ({
  at: 'records/orders?record=1:7',
  button: 'Send again',
  fields: { 'To topic': 'out', ...fields },
})
const seek = (group, fields, more) => ({
  at: `groups/${group}`,
  button: 'Reset offsets',
  fields,
  ...more,
})
const cart = (button, more) => ({ at: 'entities/cart', button, stateOf: programsOf, ...more })
const run = (id, button, fields) => ({
  at: `workflows/${encodeURIComponent(`order/${id}`)}`,
  button,
  fields,
  stateOf: programsOf,
})
const chaos = (select, button) => ({ at: 'map', select, button, stateOf: faultsOf })
const REFUSED = { isRefused: true }
const ASKS = { asks: true }

/** `moves`: what the preview must say, by our own count. */
const ACTIONS = {
  'create a topic': {
    at: 'topics',
    button: 'Create topic',
    fields: {
      Name: 'made',
      Partitions: '2',
      'Settings, one per line': 'cleanup.policy=[compact,delete]\nretention.ms = 5000000',
    },
  },
  'create a topic with a misspelled setting': {
    at: 'topics',
    button: 'Create topic',
    fields: { Name: 'wrong', 'Settings, one per line': 'retention=1' },
    ...REFUSED,
  },
  'add partitions': topic('made', 'Add partitions', { 'New number of partitions': '4' }),
  'remove partitions': topic(
    'made',
    'Add partitions',
    { 'New number of partitions': '1' },
    REFUSED,
  ),
  'change a setting': setting('retention.ms', { 'retention.ms': '86400000' }),
  'give a setting its default': setting('retention.ms', { 'Use the default': true }),
  'produce with headers': produce({
    Key: "-it's",
    Value: '$HOME \\n ü',
    'Headers, one per line': 'a=b:c\nempty=',
  }),
  'produce with a colon in the name of a header': produce({
    Value: 'v',
    'Headers, one per line': 'ce:id=1',
  }),
  'produce several lines': produce({ Value: 'one\ntwo', Partition: '0' }),
  'produce an empty value': produce({ Key: 'k' }),
  'produce a tombstone': produce({ Key: 'k', 'Tombstone (null value)': true }),
  'send a record again': resend({}),
  'send an edited record again': resend({
    Key: 'new',
    Value: 'a\nb',
    'Keep the header source': false,
  }),
  'move one partition past a record': seek(
    'billing',
    { Offset: '51' },
    { row: 'orders 0', button: 'Move', moves: ['orders 0 50 51 1 0'] },
  ),
  'move two partitions back': seek(
    'billing',
    { Topic: 'orders', Partitions: '0, 1', 'Move to': 'Shift', 'By offsets, back with -': '-10' },
    { moves: ['orders 0 51 41 0 10', 'orders 1 5 0 0 5'] },
  ),
  'move a group to a time': seek('billing', {
    'Move to': 'Time',
    'Local time': local(BEGIN + 60_000),
  }),
  'shift a partition without a commit': seek(
    'billing',
    { Topic: 'orders', 'Move to': 'Shift' },
    REFUSED,
  ),
  'move a topic with a partition without a commit': seek(
    'billing',
    { Topic: 'orders', 'Move to': 'End' },
    { moves: ['orders 0 20 80 60 0', 'orders 1 20 80 60 0', 'orders 2 – 80 ≤ 80 0'] },
  ),
  'move over an aborted transaction': seek(
    'ledger',
    { 'Move to': 'Offset', Offset: '6' },
    { moves: ['payments 0 0 6 2 0'] },
  ),
  'move over compacted records, beyond the end': seek(
    'pricing',
    { 'Move to': 'Offset', Offset: '9999' },
    { moves: ['prices 0 0 241 3 0'] },
  ),
  'move a share group': seek(
    'jobs',
    { 'Move to': 'End', Partitions: '1' },
    { moves: ['orders 1 1 80 79 0'] },
  ),
  'move a partition that does not exist': seek(
    'billing',
    { Topic: 'orders', Partitions: '3' },
    REFUSED,
  ),
  'delete a group': { at: 'groups/spare', button: 'Delete group', ...ASKS },
  'empty a topic': topic('out', 'Empty topic', {}, ASKS),
  'empty a compacted topic': topic('prices', 'Empty topic', {}, { ...ASKS, ...REFUSED }),
  'delete a topic': topic('made', 'Delete topic', {}, ASKS),
  'delete by pattern': {
    at: 'topics',
    button: 'Delete by pattern',
    fields: { 'Regular expression for the whole name': 'test-.*' },
    after: 'Delete 2 topics',
    ...ASKS,
  },
  'retry a dead letter': cart('Retry', { row: 'ada' }),
  'skip a dead letter': cart('Skip', { row: 'bob' }),
  'retry all dead letters': cart('Retry all'),
  'delete an entity': cart('Delete', { id: 'eve', ...ASKS }),
  'signal a run': run('signalled', 'Send signal', { 'Value as JSON': '{"id":9007199254740993}' }),
  'cancel a run': run('cancelled', 'Cancel run'),
  'retry a run': run('retried', 'Retry'),
  'delay a link': chaos('Link 1 to 3', 'Delay'),
  'heal it': chaos(undefined, 'Heal'),
  'cut a link': chaos('Link 2 to 3', 'Cut'),
  'heal the cut': chaos(undefined, 'Heal'),
  'pause a broker': chaos('Broker 3,', 'Pause'),
  'resume it': chaos('Broker 3,', 'Resume'),
  'kill a broker': chaos('Broker 3,', 'Kill'),
}

const WITHOUT_LEADER = {
  'move a group': seek(
    'halves',
    { 'Move to': 'End' },
    { ...REFUSED, moves: ['split 0 2 10 8 0'], timeout: true },
  ),
  'move its other partition': seek('halves', { 'Move to': 'End', Partitions: '0' }),
  'empty the topic': topic('split', 'Empty topic', {}, { ...ASKS, ...REFUSED }),
}

/** A topic, the form of Records, and the number of records that we have counted for it. */
const READS = [
  ['payments', { From: 'Oldest', Transactions: 'Mark aborted' }, 10],
  ['payments', { From: 'Oldest' }, 2],
  ['payments', { 'Any text': 'ABORT', Transactions: 'Mark aborted' }, 4],
  ['prices', { From: 'Oldest' }, 3],
  ['prices', { From: 'Offset', Offset: '1' }, 2],
  ['orders', { Partition: '1' }, 80],
  ['orders', { 'Key matches': 'cart-1?' }, 10],
  ['orders', { 'Value contains': '"n":23' }, 11],
  ['orders', { Header: 'source=Ph*' }, 60],
  ['orders', { 'Any text': 'phone', Partition: '0' }, 20],
  ['orders', { Field: 'customer.id=3' }, 34],
  ['orders', { Field: 'tags=t4', From: 'Offset', Offset: '40' }, 24],
  [
    'orders',
    { From: 'Time', 'Local time': local(BEGIN + 60_000), Until: local(BEGIN + 120_000) },
    60,
  ],
  ['orders', { From: 'Oldest', 'Key matches': 'cart-*' }, 240],
  ['orders', { From: 'Oldest' }, 240],
  ['latest-a', { 'Show keys as': 'int64', 'Show values as': 'int64', 'Key matches': '4*' }, 3],
]

const [clicked, typed] = await Promise.all([start('clicked'), start('typed')])
await page.goto(clicked.consoleUrl)
await see('Healthy')

const linesOf = async (command) =>
  (await shell(`${command} --json`, typed.env)).stdout
    .split('\n')
    .filter(Boolean)
    .map((it) => JSON.parse(it))
const plain = (cells) => cells.join(' ').replace(/(?<=\d),(?=\d{3})/g, '')
const bound = (count, isBound) =>
  count === undefined || count === null ? '–' : `${isBound && count ? '≤ ' : ''}${count}`
const card = (title) => page.locator('section', { has: page.getByRole('heading', { name: title }) })

async function act({ at, select, id, button, fields = {}, stateOf = dataOf, ...action }) {
  const before = await stateOf(typed)
  await open(`#/${at}`)
  let [command, refusals] = ['', []]
  if (at === 'map') {
    if (select) await page.getByRole('button', { name: select }).press('Enter')
    const form = page.locator('form', {
      has: page.getByRole('button', { name: button, exact: true }),
    })
    command = await form.locator('code').textContent()
    await click(button, form)
  } else {
    if (id) await fill({ Id: id }).then(() => click('Read'))
    await click(button, action.row ? row(action.row) : page)
    await fill(fields, dialog)
    if (action.after) await see(action.after)
    command = await dialog.locator('code').textContent()
    if (command.includes('group seek') && (action.moves || !action.isRefused)) {
      const moves = (await linesOf(`${command} --dry-run`)).map((it) =>
        [
          it.topic,
          it.partition,
          bound(it.from),
          it.to,
          bound(it.skipped, it.isUpperBound),
          bound(it.readAgain, it.isUpperBound),
        ].join(' '),
      )
      assert.deepEqual(moves, action.moves ?? moves)
      await eventually(async () => assert.deepEqual((await cellsOf(dialog)).map(plain), moves))
    }
    const [submit, alert] = [
      dialog.locator('[type=submit]'),
      dialog.getByRole('alert').or(dialog.getByText('This is incomplete')),
    ]
    await eventually(async () => assert.ok((await submit.isEnabled()) || (await alert.count())))
    if (await submit.isEnabled()) await submit.click()
    await eventually(async () => assert.ok(!(await dialog.count()) || (await alert.count())))
    refusals = await alert.allTextContents()
  }
  const flags = `${action.asks ? ' --yes' : ''}${action.timeout ? ' --timeout 3s' : ''}`
  const { code, stderr } = await shell(command + flags, typed.env)
  const expected = action.isRefused === true
  assert.deepEqual(
    [refusals.length > 0, code !== 0],
    [expected, expected],
    `${command}\n${refusals}\n${stderr}`,
  )
  await eventually(async () => {
    const [left, right] = await Promise.all([stateOf(clicked), stateOf(typed)])
    assert.deepEqual(left, right)
    assert[expected ? 'deepEqual' : 'notDeepEqual'](right, before)
  })
}

async function read([name, fields, count]) {
  await open(`#/records/${name}`)
  await fill(fields)
  await click('Read')
  const command = await page.locator('form code').textContent()
  const { stdout } = await shell(`${command} -e --json`, typed.env)
  const printed = stdout
    .split('\n')
    .filter(Boolean)
    .map((line) => {
      const it = JSON.parse(line.replace(/:(\d{16,})/g, ':"$1"'))
      return `${it.transaction ?? ''} ${it.partition} ${it.offset} ${it.key} ${it.value}`
    })
  assert.equal(printed.length, count, command)
  const shown = []
  for (const next = page.getByRole('button', { name: 'Next' }); ; await next.click()) {
    const rows = await eventually(async () => {
      const found = (await cellsOf(page)).map(([time, ...cells]) =>
        [/[a-z]*$/.exec(time)[0], ...cells].join(' '),
      )
      assert.equal(found.length, Math.min(100, count - shown.length))
      assert.ok(!shown.includes(found[0]) && !(await page.getByRole('progressbar').count()))
      return found
    })
    if (shown.push(...rows) >= count) break
  }
  assert.deepEqual(shown.sort(), printed.sort())
}

async function compareLag(group, expected) {
  const [it] = await linesOf(`actorlog group describe ${group}`)
  const lag = bound(it.lag, it.isLagUpperBound)
  assert.equal(lag, expected)
  await open(`#/groups/${group}`)
  const rows = it.offsets.map((it) =>
    [
      it.topic,
      it.partition,
      bound(it.committed),
      bound(it.logEndOffset),
      bound(it.lag, it.isLagUpperBound),
      'Move',
    ].join(' '),
  )
  await eventually(async () => assert.deepEqual((await cellsOf(card('Offsets'))).map(plain), rows))
  assert.equal(
    await page.getByRole('definition').nth(3).textContent(),
    lag === '–' ? 'unknown' : lag,
  )
  await open('#/groups')
  await eventually(async () =>
    assert.equal(await row(group).getByRole('cell').last().textContent(), lag),
  )
  const waited = await shell(`actorlog wait lag ${group} --timeout 1s`, typed.env)
  assert.match(waited.stderr, lag === '–' ? /unknown lag/ : new RegExp(`lag of ${lag}\\b`))
}

async function compareTopic(name) {
  const it = (await linesOf('actorlog topic list --sizes')).find((it) => it.name === name)
  const size = `${it.isSizeLowerBound ? '≥ ' : ''}${it.sizeBytes < 1024 ? `${it.sizeBytes} B` : `${(it.sizeBytes / 1024).toFixed(1)} KiB`}`
  await open(`#/topics?search=${name}`)
  const cells = [
    size,
    `${it.partitions}`,
    `${it.replicas}`,
    bound(it.records, it.isRecordsUpperBound),
  ]
  await eventually(async () => assert.deepEqual((await cellsOf(page))[0].slice(2, 6), cells))
}

for (const it of READS) await check(`read ${it[0]} with ${JSON.stringify(it[1])}`, () => read(it))
for (const [group, lag] of Object.entries({
  billing: '193',
  ledger: '8',
  pricing: '3',
  jobs: '237',
}))
  await check(`the lag of ${group}`, () => compareLag(group, lag))
for (const name of ['orders', 'payments'])
  await check(`the size and records of ${name}`, () => compareTopic(name))
await check('ACLs, users, quotas and the settings of a broker', async () => {
  await open('#/access')
  for (const title of ['ACLs', 'Users', 'Quotas']) {
    const { stdout } = await shell(await card(title).locator('code').textContent(), typed.env)
    const rows = stdout
      .trim()
      .split('\n')
      .slice(1)
      .map((it) => it.split(/ +/).map((cell) => cell.replace(/^-$/, '–')))
    assert.equal(rows.length, 1)
    await eventually(async () => assert.deepEqual(await cellsOf(card(title)), rows))
  }
  await open('#/brokers/2?search=log.clean')
  const all = await linesOf(await card('Settings').locator('code').textContent())
  const words = { 1000: ' (1 second)', 86400000: ' (1 day)' }
  const rows = all
    .filter(({ name }) => name.includes('log.clean'))
    .map(({ name, value }) => [name, (value ?? '–') + (words[value] ?? '')])
  await eventually(async () =>
    assert.deepEqual(
      (await cellsOf(card('Settings'))).map((it) => it.slice(0, 2)).sort(),
      rows.sort(),
    ),
  )
})
for (const [name, action] of Object.entries(ACTIONS)) await check(name, () => act(action))

await check('a partition loses its leader', async () => {
  for (const { admin } of [clicked, typed])
    await eventually(async () =>
      assert.equal(
        (await admin.describeTopics(['split'], { offsets: false }))[0].partitions[1].leader,
        -1,
      ),
    )
})
await check('without a leader: lag', () => compareLag('halves', '–'))
await check('without a leader: size and records', () => compareTopic('split'))
await check('without a leader: search', async () => {
  await read(['split', { 'Any text': 'cart' }, 10])
  await see('Searched only 1 partition')
  await see('Records are missing from split-1')
})
for (const [name, action] of Object.entries(WITHOUT_LEADER))
  await check(`without a leader: ${name}`, () => act(action))
await check('restart the broker', () => act(chaos('Broker 3,', 'Restart')))
await check('no script failed', () => assert.deepEqual(problems, []))
await browser.close()
for (const { system, client } of [clicked, typed]) await system.close().then(() => client.close())
await Promise.all([clicked.stop(), typed.stop()])
