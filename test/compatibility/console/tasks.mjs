// The daily tasks in a browser, through `actorlog console -b`. The argument is the address of any Kafka cluster with an
// authorizer that lets everybody in.
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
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
} from './browser.mjs'

const [bootstrap] = process.argv.slice(2)
const MILLION = 1_000_000
const BEGIN = Date.now() - (Date.now() % 60_000) - 3_600_000
const local = (ms) => new Date(ms).toLocaleString('sv').replace(' ', 'T').replace(/:00$/, '')
const markup = '<img src=x><b>bold</b>'
const uuid = '123e4567-e89b-12d3-a456-426614174000'
const long = Buffer.from(Array.from({ length: 900_000 }, (_, at) => at % 251))

const kafka = await Client.connect(bootstrap)
const { admin } = kafka
await admin.createTopics(
  Object.entries({ many: 4, typed: 1, paid: 1, wide: 120 }).map(([name, partitions]) => ({
    name,
    partitions,
    replicas: 1,
  })),
)
const producer = kafka.producer()
for (let first = 0; first < MILLION; first += 20_000) {
  const records = Array.from({ length: 20_000 }, (_, at) => first + at).map((n) => ({
    partition: n % 4,
    timestamp: BEGIN + n,
    key: `order-${n}`,
    value: `{"id":${n},"note":"${n === 77 ? markup : 'none'}"}`,
    headers: n === 500_001 ? { trace: 'abc' } : {},
  }))
  await producer.sendAll('many', records)
}
await producer.send('wide', { partition: 119, key: 'far', value: 'in the last partition' })
await producer.sendAll('typed', [
  { key: Buffer.from('fffffffe', 'hex'), value: Buffer.from('7fffffffffffffff', 'hex') },
  { key: uuid, value: Buffer.from(uuid.replaceAll('-', ''), 'hex') },
  { key: Buffer.from('3fc00000', 'hex'), value: Buffer.from('3fb999999999999a', 'hex') },
  { key: 'long', value: long },
])
await admin.alterGroupOffsets(
  'movers',
  [0, 1].map((partition) => ({ topic: 'many', partition, offset: 900n })),
)

const server = await serve(['console', '-b', bootstrap, '--console-port', 'auto'])
const [, token] = server.consoleUrl.split('#token=')
await page.goto(server.consoleUrl)
await page.getByRole('link', { name: 'many' }).waitFor()
// A busy machine needs a while for a million records.
page.setDefaultTimeout(150_000)
const column = async (at) => (await cellsOf(page)).map((cells) => cells[at])
const expectColumn = (at, cells) =>
  eventually(async () => assert.deepEqual(await column(at), cells))

async function search(topic, fields) {
  await open(`#/records/${topic}`)
  await fill(fields)
  await click('Read')
}

await check('find a record among a million by text, key, header, field and time', async () => {
  for (const [fields, key] of [
    [{ 'Any text': '<B>BOLD' }, 77],
    [{ 'Key matches': 'order-42' }, 42],
    [{ Header: 'trace=abc' }, 500_001],
    [{ Field: 'id=999999' }, 999_999],
  ]) {
    await search('many', fields)
    await see(
      'Searched 4 partitions of many, from the start to the end: 1 of 1,000,000 records matches.',
    )
    await expectColumn(3, [`order-${key}`])
    assert.equal(await page.locator('main img, main b').count(), 0)
  }
  await search('many', {
    From: 'Time',
    'Local time': local(BEGIN + 60_000),
    Until: local(BEGIN + 120_000),
    'Key matches': 'order-42',
  })
  await see(
    /Searched 4 partitions of many, from .*:00.000 to the end, for records before .*: 0 of 940,000 records match/,
  )
  await see('No match')
  await search('wide', { 'Key matches': 'far' })
  await expectColumn(4, ['in the last partition'])
  await producer.send('wide', { partition: 3, key: 'far', value: 'later' })
  await expectColumn(4, ['later', 'in the last partition'])
})

await check(
  'a search shows progress and matches, stops, and goes on; the page stays responsive',
  async () => {
    await open('#/records/many')
    await fill({ Field: 'note=*' })
    const stopped = page.evaluate(
      () =>
        new Promise((resolve) => {
          // From within the page, since the search would be over before a click from outside arrives.
          const observer = new MutationObserver(() => {
            const stop = [...document.querySelectorAll('button')].find(
              (it) => it.textContent === 'Stop',
            )
            if (!stop || !document.querySelector('tbody tr')) return
            observer.disconnect()
            resolve(document.querySelector('progress').value)
            stop.click()
          })
          observer.observe(document.body, { childList: true, subtree: true })
        }),
    )
    await click('Read')
    const share = await stopped
    assert.ok(share > 0 && share < 1, `${share}`)
    await see('the rest was not searched')
    await click('Search further')
    await see('1,000,000 of 1,000,000 records match. The newest 100 are shown')
    await expectColumn(
      3,
      Array.from({ length: 100 }, (_, at) => `order-${MILLION - 1 - at}`),
    )
  },
)

await check("those searches have kept the server's memory bounded", () => {
  const [, peak] = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${server.pid}/status`, 'utf8'))
  console.log(`peak of the server: ${Math.round(peak / 1024)} MiB`)
  // The million records would take more than this as objects.
  assert.ok(peak < 400 * 1024, `${peak} KiB`)
})

await check('a search ends when its page is left', async () => {
  await search('many', { Field: 'id=none' })
  await page.getByRole('progressbar').waitFor()
  const ended = page.waitForEvent('requestfailed', (it) => it.url().endsWith('/records/search'))
  await open('#/topics')
  await ended
})

await check('keys and values as numbers and UUIDs; a long value whole', async () => {
  await open('#/records/typed?from=Oldest')
  for (const [at, keys, values, cells] of [
    [0, 'int32', 'int64', ['-2', '9223372036854775807']],
    [1, 'uuid', 'uuid', [uuid, uuid]],
    [2, 'float32', 'float64', ['1.5', '0.1']],
  ]) {
    await fill({ 'Show keys as': keys, 'Show values as': values })
    await eventually(async () => assert.deepEqual((await cellsOf(page))[at].slice(3), cells))
  }
  await page.getByRole('button', { expanded: false }).last().click()
  await see('does not fit float64: its size is 900000, not 8')
  const [file] = await Promise.all([page.waitForEvent('download'), click('Download value')])
  assert.ok(long.equals(readFileSync(await file.path())))
})

await check('aborted and open transactions are marked, or left out', async () => {
  const begin = async (value) => {
    const transaction = await kafka.producer({ transactionalId: value }).transaction()
    await transaction.send('paid', { value })
    return transaction
  }
  await (await begin('kept')).commit()
  await (await begin('undone')).abort()
  const pending = await begin('pending')
  await (await begin('undone behind')).abort()
  await (await begin('kept behind')).commit()
  const expectMarks = (marks) =>
    eventually(async () =>
      assert.deepEqual(
        (await column(0)).map((it) => /[a-z]*$/.exec(it)[0]),
        marks,
      ),
    )
  await search('paid', { From: 'Oldest' })
  await expectColumn(4, ['kept'])
  await see('A transaction is open in paid-0')
  await search('paid', { From: 'Oldest', Transactions: 'Mark aborted' })
  await expectMarks(['', 'aborted', 'open', 'aborted', ''])
  await pending.abort()
  await expectMarks(['', 'aborted', 'aborted', 'aborted', ''])
})

await check('a group is moved in one partition, after a preview', async () => {
  await open('#/groups/movers')
  await see('Nothing is committed in 2 partitions')
  await click('Move', page.getByRole('row', { name: /^many 0 / }))
  await fill({ Offset: '901' }, dialog)
  await see('In 1 partition, 1 record will be skipped, and 0 records read again.')
  await click('Reset', dialog)
  await dialog.waitFor({ state: 'detached' })
  const [{ offsets }] = await admin.describeGroups(['movers'], { lag: 'offsets' })
  assert.deepEqual(
    offsets.map((it) => it.committed),
    [901n, 900n],
  )
})

await check("sizes of topics and brokers, and a broker's settings", async () => {
  const { brokers } = await admin.describeCluster()
  const all = (await Promise.all(brokers.map(({ id }) => admin.describeDirectories(id))))
    .flat()
    .flatMap((it) => it.replicas)
  const bytes = all
    .filter(({ topic }) => topic === 'many')
    .reduce((sum, it) => sum + it.sizeBytes, 0)
  await open('#/brokers')
  await page.getByRole('row', { name: `many ${(bytes / 2 ** 20).toFixed(1)} MiB` }).waitFor()
  await page
    .getByRole('row', { name: /^Broker 1 running .* MiB / })
    .getByRole('link')
    .click()
  await fill({ 'Search settings': 'authorizer' })
  await see('StandardAuthorizer')
})

await check('ACLs, users and quotas are listed, as text', async () => {
  await admin.createAcls([
    {
      principal: `User:${markup}`,
      operation: 'write',
      resourceType: 'topic',
      resourceName: 'secret',
      permission: 'deny',
    },
  ])
  await admin.setUserPassword({ user: 'ann', password: 'a secret', mechanism: 'SCRAM-SHA-512' })
  await admin.alterQuotas({ user: null, clientId: markup }, { consumer_byte_rate: 2048 })
  await open('#/access')
  await eventually(async () =>
    assert.deepEqual(await cellsOf(page), [
      [`User:${markup}`, 'deny', 'write', 'topic', 'secret', 'literal', '*'],
      ['ann', 'SCRAM-SHA-512', '8192'],
      ['<default>', markup, '–', 'consumer_byte_rate', '2,048'],
    ]),
  )
})

await check(
  'the address holds the topic, the filter and the record, also for someone else',
  async () => {
    await search('typed', {
      Topic: 'many',
      Partition: '1',
      Field: 'note=<img*',
      From: 'Time',
      'Local time': local(BEGIN),
    })
    await page.getByRole('button', { expanded: false }).click()
    const address = await page.evaluate(() => location.href)
    assert.match(address, /[?&]record=/)
    assert.ok(!address.includes(token))
    const other = await browser.newPage({ timezoneId: 'Asia/Kolkata' })
    await other.goto(address)
    await other.getByText("This page needs the cluster's token").waitFor()
    // The page notes the address in an effect, which follows that text.
    await other.waitForFunction(() => localStorage.getItem('wanted') !== null)
    await other.goto(server.consoleUrl)
    await other.getByRole('heading', { name: 'Partition 1, offset 19' }).waitFor()
    await other.locator('pre', { hasText: markup }).waitFor()
    await other.getByText('1 of 250,000 records matches').waitFor()
    assert.equal(await other.getByLabel('Field').inputValue(), 'note=<img*')
    assert.equal(other.url(), address)
    await other.close()
  },
)

await check('no script failed', () => assert.deepEqual(problems, []))
await Promise.all([browser.close(), kafka.close(), server.stop()])
