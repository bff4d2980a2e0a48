// Crosses each codec with each place where a value goes.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { topic } from '@actorlog/client'
import { Cluster } from '@actorlog/cluster-api'
import { withSystem } from '@actorlog/cluster-api/test'
import { entity, processor } from '@actorlog/stateful-system'
import t, { type Test } from 'tap'
import { type Reading, SAMPLES, type Sample } from './fixtures/codec-samples.ts'
import { runAttended } from './testing/command-in-process.ts'

t.setTimeout(900_000)

/** A record as the console shows it. */
type Shown = Record<'key' | 'value', string> &
  Partial<Record<'decodedKey' | 'decodedValue', { json: string }>>

const START = Date.UTC(2020, 0, 1)
const KEY = { id: 'café', at: 1 }
const FIRST = { id: 'first', at: START - 600_000 }
const SECOND = { id: 'second', at: START - 599_000 }
const LATER = { id: 'later', at: START - 300_000 }

/** A topic whose keys and values have the codec. */
const topicOf = (name: string, sample: Sample, registry?: string) =>
  topic(name, { key: sample.codec(registry), value: sample.codec(registry), partitions: 1 })
const recordOf = (sample: Sample, reading: Reading) => ({
  key: sample.valueOf(KEY),
  value: sample.valueOf(reading),
})
const readingsIn = (sample: Sample, records: readonly { key: unknown; value: unknown }[]) =>
  records.map(({ key, value }) => [sample.readingOf(key), sample.readingOf(value)])

/** The restart has each place meet stored bytes with codecs that have looked nothing up. */
async function inVirtualTime(t: Test, sample: Sample): Promise<void> {
  const of = (name: string) => topicOf(name, sample)
  const [input, table, copies, found] = [of('input'), of('table'), of('copies'), of('found')]
  const [windows, rekeyed, joined, sent] = [of('windows'), of('rekeyed'), of('joined'), of('sent')]
  const other = of('other')
  const timestamp = ({ value }: { value: unknown }) => sample.readingOf(value).at
  const copy = processor('copy', {
    input,
    state: () => ({ count: 0 }),
    process(state, { key, value }) {
      state.count++
      this.send(copies, { key, value })
    },
  })
  const lookUp = processor('look-up', {
    input,
    tables: { table: { topic: table, timestamp } },
    process(_, { key }) {
      this.send(found, { key, value: this.tables.table.get(key) })
    },
  })
  const count = processor('count', {
    input,
    timestamp,
    window: { size: '1m' },
    state: () => ({ count: 0 }),
    process: (state) => void state.count++,
    closed(state, { key, start }) {
      this.send(windows, { key, value: sample.valueOf({ id: `${state.count}`, at: start }) })
    },
  })
  const rekey = processor('rekey', {
    input,
    timestamp,
    keyBy: ({ value }) => sample.readingOf(value).id,
    process(_, { inputKey, value }) {
      this.send(rekeyed, { key: inputKey, value })
    },
  })
  const pair = processor('pair', {
    input: [input, other],
    timestamp,
    window: { within: '10s' },
    join({ key }, { value }) {
      this.send(joined, { key, value })
    },
  })
  const sender = entity('sender', {
    partitions: 1,
    on: {
      emit(_, reading: Reading) {
        this.send(sent, recordOf(sample, reading))
      },
    },
  })
  const options = {
    run: [copy, lookUp, count, rekey, pair, sender],
    topics: [input, table, other, copies, found, windows, rekeyed, joined, sent],
  }
  await withSystem(options, async ({ cluster, system, records, restart, advance }) => {
    const producer = cluster.producer()
    const expect = async (place: string, output: typeof input, readings: readonly Reading[]) =>
      t.strictSame(
        readingsIn(sample, await records(output)),
        readings.map((it) => [KEY, it]),
        place,
      )
    await producer.send(table, recordOf(sample, FIRST))
    await producer.send(other, recordOf(sample, FIRST))
    await advance(0)
    await producer.send(input, recordOf(sample, FIRST))
    await advance('20s')
    await restart()
    await producer.sendAll(input, [recordOf(sample, SECOND), recordOf(sample, LATER)])
    await system.entity(sender, 'a').ask.emit(FIRST)
    await advance('20s')
    await expect("a processor's input and output", copies, [FIRST, SECOND, LATER])
    await expect('a table', found, [FIRST, FIRST, FIRST])
    await expect('event time', windows, [{ id: '2', at: FIRST.at }])
    await expect('keyBy', rekeyed, [FIRST, SECOND, LATER])
    await expect('a join', joined, [FIRST, FIRST])
    await expect("an entity's send", sent, [FIRST])
    const reader = system.processor(copy)
    t.strictSame(await reader.get(sample.valueOf(KEY)), { count: 3 }, "a key's state")
    const keys = []
    for await (const { key } of reader.states()) keys.push(sample.readingOf(key))
    t.strictSame(keys, [KEY], 'the list of states')
  })()
}

async function command(input: string, ...words: string[]) {
  const by = {
    stdin: Readable.from([Buffer.from(input)]),
    interrupted: new AbortController().signal,
  }
  const said = await runAttended({ ...by, env: { ...process.env, ACTORLOG_HOME: home } }, words)
  if (said.code !== 0) throw new Error(`exit code ${said.code}: ${said.stdout}${said.stderr}`)
  return said
}

async function onCluster(t: Test, cluster: Cluster, name: string, sample: Sample): Promise<void> {
  const registry = cluster.schemaRegistryUrl
  const hasSchema = sample.schema !== undefined
  const flags = [
    '-b',
    cluster.bootstrapServers,
    ...(hasSchema ? ['--schema-registry', registry] : []),
  ]
  const inConsole = async (path: string, body: object) => {
    const response = await fetch(`${cluster.http.url}/v1/console/${path}`, {
      method: 'POST',
      headers: { authorization: `Bearer ${cluster.http.token}` },
      body: JSON.stringify(body),
    })
    const text = await response.text()
    if (!response.ok) throw new Error(text)
    return JSON.parse(text)
  }
  const edit = (part: string, reading: Reading) =>
    hasSchema
      ? { json: JSON.stringify(reading), subject: `${name}-${part}` }
      : { text: JSON.stringify(reading) }

  await using producer = cluster.producer()
  await producer.send(topicOf(name, sample, registry), recordOf(sample, FIRST))
  const schemas = hasSchema ? ['--schema', `${name}-value`, '--key-schema', `${name}-key`] : []
  await command(
    JSON.stringify(SECOND),
    'produce',
    name,
    '-k',
    JSON.stringify(KEY),
    ...schemas,
    ...flags,
  )
  await inConsole('records', {
    topic: name,
    key: edit('key', KEY),
    value: edit('value', LATER),
    headers: [],
  })
  const expected = [FIRST, SECOND, LATER].map((it) => [KEY, it])

  await using consumer = cluster.consumer({
    topics: topicOf(name, sample, registry),
    from: 'earliest',
  })
  const read = []
  for await (const record of consumer) if (read.push(record) === expected.length) break
  t.strictSame(readingsIn(sample, read), expected, 'the client')
  const format = ['-f', '[%k,%v]\\n', ...(hasSchema ? ['--decode'] : [])]
  t.strictSame(
    (await command('', 'consume', name, '-e', ...format, ...flags)).json(),
    expected,
    'the commands',
  )
  const { records } = await inConsole('records/read', { topic: name, from: 'oldest', filter: {} })
  const shown = (text: string, decoded?: { json: string }) => JSON.parse(decoded?.json ?? text)
  t.strictSame(
    records.map((it: Shown) => [shown(it.key, it.decodedKey), shown(it.value, it.decodedValue)]),
    expected,
    'the console',
  )
}

const home = t.testdir()

t.test('withSystem', async (t) => {
  for (const [name, sample] of Object.entries(SAMPLES))
    await t.test(name, (t) => inVirtualTime(t, sample))
})

t.test('a cluster', async (t) => {
  await using cluster = await Cluster.start({ brokers: 1, console: true, schemaRegistry: true })
  for (const [name, sample] of Object.entries(SAMPLES))
    await t.test(name, (t) => onCluster(t, cluster, name, sample))
})

t.test('chaos run feeds each codec, and finds the ids in its output', async (t) => {
  const write = (file: string, text: string): string => {
    writeFileSync(join(home, file), text)
    return join(home, file)
  }
  const names = Object.keys(SAMPLES)
  const schemas = Object.entries(SAMPLES).flatMap(([name, { schema }]) =>
    schema === undefined
      ? []
      : { subject: `${name}-in-value`, file: write(schema.file, schema.text) },
  )
  const scenario = {
    time: '1s',
    cluster: { brokers: 1 },
    workloads: names.map((name) => ({
      kind: 'feed',
      params: { topic: `${name}-in`, values: ['{"id":"{{topic}}-{{n}}","at":1}'] },
    })),
    faults: [{ at: '500ms', kind: 'crash-client' }],
    heal: { within: '5m' },
    expect: names.map((name) => ({
      from: `${name}-in`,
      to: `${name}-out`,
      by: 'value.id',
      within: '5m',
    })),
  }
  const relay = fileURLToPath(new URL('fixtures/codec-relay-main.ts', import.meta.url))
  const { stdout } = await command(
    '',
    ...[
      'chaos',
      'run',
      write('scenario.yaml', JSON.stringify(scenario)),
      '--json',
      '--start-timeout',
      '5m',
    ],
    ...[
      '--config',
      write('config.yaml', JSON.stringify({ schemas })),
      '--',
      process.execPath,
      relay,
    ],
  )
  t.match(JSON.parse(stdout), { verdict: 'passed', findings: [] })
})
