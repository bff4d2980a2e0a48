// Reading records in a browser: topics that are created again, older pages, JSON, and typing back what a page prints.
import assert from 'node:assert/strict'
import { Cluster } from '../../../packages/actorlog/src/index.ts'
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

const server = await serve([
  'start',
  '--memory',
  '--port',
  'auto',
  '--name',
  `reading-${process.pid}`,
])
const kafka = await Cluster.connect(server.bootstrapServers)
const { admin } = kafka
await page.goto(server.consoleUrl)
await see('Healthy')

const column = async (at) =>
  (await cellsOf(page)).filter((it) => it.length > 1).map((cells) => cells[at])
const expectValues = (values) => eventually(async () => assert.deepEqual(await column(4), values))
const button = (name) => page.getByRole('button', { name, exact: true })
const numbered = (prefix, count) => Array.from({ length: count }, (_, n) => `${prefix}-${n}`)
const openRow = (at = 0) => page.locator('tbody td > button').nth(at).click()

async function send(topic, records) {
  const producer = kafka.producer()
  await producer.sendAll(topic, records)
  await producer.close()
}

async function create(name, values, partitions = 1) {
  await admin.createTopics({ name, partitions })
  await send(
    name,
    values.map((value) => ({ value, partition: 0 })),
  )
  return values
}

async function replace(name, values, partitions) {
  await admin.deleteTopics([name])
  return await create(name, values, partitions)
}

await check('a live page and a live search follow a topic that is created again', async () => {
  for (const [topic, query] of [
    ['live', ''],
    ['searched', '?text=run'],
  ]) {
    await open(`#/records/${topic}${query}`)
    await page.getByRole('alert').waitFor()
    await expectValues((await create(topic, numbered('run0', 5))).toReversed())
    // As many records as before, more, fewer, and in more partitions.
    for (const [run, count] of [5, 9, 2, 3].entries()) {
      const values = await replace(topic, numbered(`run${run + 1}`, count), run === 3 ? 3 : 1)
      await expectValues(values.toReversed())
      await see('the page shows the new topic')
    }
    await admin.deleteTopics([topic])
    await see('This topic was deleted. The records below')
    await expectValues(numbered('run4', 3).toReversed())
    await expectValues(await create(topic, ['run5']))
  }
})

await check('a page that stands still keeps its records, and offers the new topic', async () => {
  await create('still', ['old'])
  for (const query of ['?from=Oldest', '?from=Oldest&text=old', '']) {
    await open(`#/records/still${query}`)
    await expectValues(['old'])
    await openRow()
    await replace('still', ['old no more'])
    await see('The records below are from the old topic')
    await click('Send again')
    await click('Send', dialog)
    await dialog.getByText('was deleted and created again').waitFor()
    await click('Cancel', dialog)
    await expectValues(['old'])
    await click('Read the new topic')
    await expectValues(['old no more'])
    await replace('still', ['old'])
  }
})

await check("a topic's own page follows it", async () => {
  await open('#/topics/still')
  await see('Records: 1 ')
  await admin.deleteTopics(['still'])
  await page.getByRole('alert').first().waitFor()
  await create('still', ['a', 'b'], 2)
  await see('Records: 2 ')
  await page.getByRole('row', { name: /^1 Broker/ }).waitFor()
  await eventually(async () => assert.equal(await page.getByRole('alert').count(), 0))
})

await check(
  'Older reaches each record once, also after records have arrived; Newer leads back',
  async () => {
    await admin.createTopics({ name: 'paged', partitions: 3 })
    const [begin, all] = [Date.now(), []]
    const add = async (count) => {
      const records = Array.from({ length: count }, () => {
        const n = all.length
        all.unshift(`v${n}`)
        return { value: `v${n}`, partition: n % 7 === 0 ? 2 : n % 2, timestamp: begin + n }
      })
      // A transaction, so that markers lie between the records.
      const producer = kafka.producer({ transactionalId: 'paged' })
      const transaction = await producer.transaction()
      await Promise.all(records.map((it) => transaction.send('paged', it)))
      await transaction.commit()
      await producer.close()
    }
    await add(80)
    for (const query of ['', '?text=v']) {
      await open(`#/records/paged${query}`)
      for (const count of [0, 130, 100, 7]) {
        if (count > 0) await add(count)
        await see(all[0])
      }
      await see(query ? `${all.length} of ${all.length} records match` : '100 records shown')
      await page.waitForResponse(/records\/(read|search)/)
      await page.waitForResponse(/records\/(read|search)/)
      const shown = await column(4)
      while (shown.length < all.length) {
        await click('Older')
        shown.push(
          ...(await eventually(async () => {
            const values = await column(4)
            assert.equal(values.length, Math.min(100, all.length - shown.length))
            assert.ok(!shown.includes(values[0]) && !(await page.getByRole('progressbar').count()))
            // The search may have ended since the values were read.
            assert.deepEqual(await column(4), values)
            return values
          })),
        )
      }
      assert.deepEqual(shown.toSorted(), all.toSorted())
      assert.ok(
        (await button('Older').isDisabled()) && !(await page.getByLabel('Live').isChecked()),
      )
      for (let pages = 0; !(await page.getByLabel('Live').isChecked()); pages++) {
        assert.ok(pages < all.length, 'Newer leads back to the live page')
        await click('Newer')
      }
      await expectValues(all.slice(0, 100))
    }
  },
)

const json = String.raw`{"firm":"AT\u0026T","id":9007199254740993,"id":1.10,"note":"\u003cb\u003e\u0022x\u0022\n\u003c/b\u003e","tags":[true,null]}`
const shownJson = String.raw`{
  "firm": "AT&T",
  "id": 9007199254740993,
  "id": 1.10,
  "note": "<b>\"x\"\n</b>",
  "tags": [
    true,
    null
  ]
}`

await check('JSON has colors in both themes, folds, and stays text', async () => {
  await create('json', [json])
  await open('#/records/json')
  await expectValues([shownJson.replace(/\n */g, '').replaceAll('": ', '":')])
  await openRow()
  const value = page.locator('.detail pre').nth(1)
  assert.equal(await value.textContent(), shownJson)
  assert.equal(await page.locator('main b').count(), 0)
  const colors = new Set()
  for (const _theme of ['light', 'dark']) {
    for (const text of ['"firm"', '"AT&T"', '1.10', 'true'])
      colors.add(
        await value.getByText(text, { exact: true }).evaluate((it) => getComputedStyle(it).color),
      )
    await click('Theme')
  }
  assert.equal(colors.size, 8)
  await click('Fold "tags"')
  assert.equal(await value.textContent(), shownJson.replace(/\[.*\]/s, '[ 2 items ]'))
  await click('Fold line 1')
  assert.equal(await value.textContent(), '{ 5 fields }')
  await click('Text')
  await eventually(async () => assert.equal(await value.textContent(), json))
})

await check('each line of the JSON finds its record', async () => {
  await send('json', [{ value: '{"firm":"other"}' }])
  for (const line of shownJson.split('\n').slice(1, 6))
    for (const field of ['Any text', 'Value contains']) {
      await open('#/records/json')
      await fill({ [field]: line })
      await click('Read')
      await see('1 of 2 records matches')
    }
})

await check('a printed offset and time are typed back', async () => {
  await admin.createTopics({ name: 'typed', partitions: 1 })
  const begin = Date.now() - 2 * 86_400_000
  const times = Array.from({ length: 9642 }, (_, n) => (n === 9641 ? Date.now() : begin + n))
  await send(
    'typed',
    times.map((timestamp, n) => ({ value: `v${n}`, timestamp })),
  )
  await admin.alterGroupOffsets('late', [{ topic: 'typed', partition: 0, offset: 0n }])
  await open('#/records/typed')
  await see('v9641')
  const [[today, , offset], [earlier]] = await cellsOf(page)
  assert.equal(offset, '9,641')
  for (const [fields, values] of [
    [{ From: 'Offset', Offset: offset }, ['v9641']],
    [{ From: 'Time', 'Local time': today }, ['v9641']],
    [{ From: 'Time', 'Local time': earlier }, ['v9640', 'v9641']],
    [{ From: 'Time', 'Local time': earlier, Until: today }, ['v9640']],
  ]) {
    await open('#/records/typed')
    await fill(fields)
    await click('Read')
    await expectValues(values)
    if (fields.Offset) await see('consume typed -o 9641 ')
    await page.reload()
    await expectValues(values)
  }
  assert.equal(await page.getByLabel('Local time').inputValue(), earlier)
  await fill({ From: 'Offset', Offset: '9,64' })
  assert.match(
    await page.getByLabel('Offset').evaluate((it) => it.validationMessage),
    /whole number/,
  )
  await open('#/groups/late')
  await page.getByRole('definition').getByText('2 days').waitFor()
  await click('Reset offsets')
  for (const [fields, skipped] of [
    [{ 'Move to': 'Offset', Offset: offset }, '9,641'],
    [{ 'Move to': 'Time', 'Local time': earlier }, '9,640'],
    [{ 'Move to': 'Shift', 'By offsets, back with -': '1,200' }, '1,200'],
  ]) {
    await fill(fields, dialog)
    await see(`${skipped} records will be skipped`)
  }
  await click('Cancel', dialog)
})

await check('durations read as words, and are typed back', async () => {
  await open('#/topics/typed')
  const row = page.getByRole('row', { name: /^retention\.ms/ })
  await row.getByText('604800000 (7 days)').waitFor()
  await click('Change', row)
  await fill({ 'retention.ms': '3 days 12 hours' }, dialog)
  await see('-c retention.ms=302400000')
  await click('Save', dialog)
  await row.getByText('302400000 (3 days 12 hours)').waitFor()
  await open('#/topics')
  await click('Create topic')
  await fill(
    { Name: 'made', 'Settings, one per line': 'retention.ms=7 days\nretention.bytes=1.5 MiB' },
    dialog,
  )
  await click('Create', dialog)
  await open('#/topics/made')
  await see('604800000 (7 days) set on topic')
  await see('1572864 set on topic')
  await open('#/brokers/1')
  await page.getByRole('row', { name: /^log\.retention\.hours 168 \(7 days\)/ }).waitFor()
})

await check('no script failed', () => assert.deepEqual(problems, []))
await Promise.all([browser.close(), kafka.close()])
await server.stop()
