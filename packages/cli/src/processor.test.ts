// `actorlog processor`, and what the commands for groups and health say of a program with blocked keys.
import { eventually } from '@actorlog/assert/eventually'
import { type Codec, type Topic, topic } from '@actorlog/client'
import { Cluster } from '@actorlog/cluster-api'
import { System } from '@actorlog/cluster-api/actors'
import { codec } from '@actorlog/cluster-api/schemas'
import { RefusalError } from '@actorlog/runtime/actors'
import { entity, processor, workflow } from '@actorlog/stateful-system'
import t, { containing } from 'tap'
import { runCommand } from './testing/command-in-process.ts'

t.setTimeout(600_000)

const cluster = await Cluster.start({
  brokers: 1,
  port: 'auto',
  console: true,
  schemaRegistry: true,
})
t.teardown(() => cluster.close())
const producer = cluster.producer()
/** No second attempt is made unless somebody orders it. */
const retry = { backoff: '1h' } as const

const run = (...words: string[]) => runCommand(...words, '-b', cluster.bootstrapServers)
const listed = async (name: string) =>
  (await run('processor', 'dead-letters', name, '--json')).json().map(Object)
const stateOf = async (name: string, key: string) =>
  Object((await run('processor', 'get', name, key, '--json')).json()[0]).state
const caughtUp = async (group: string) =>
  (await run('wait', 'lag', group, '--timeout', '2m')).code === 0

async function inConsole(path: string): Promise<unknown> {
  const headers = { authorization: `Bearer ${cluster.http.token}` }
  return await (await fetch(`${cluster.http.url}/v1/console/${path}`, { headers })).json()
}

/** The lag alone, whatever is blocked. */
function untilTaken(group: string): Promise<unknown> {
  return eventually(async () => Object(await inConsole(`group?group=${group}`)).lag === 0)
}

function untilListed(name: string, ...statuses: string[]): Promise<unknown> {
  return eventually(async () => `${(await listed(name)).map((it) => it.status)}` === `${statuses}`)
}

async function input(name: string, config = {}): Promise<Topic<string, number>> {
  const made = topic(name, {
    key: codec.string,
    value: codec.json<number>(),
    partitions: 2,
    config,
  })
  await cluster.admin.createTopics([made])
  return made
}

async function started(): Promise<System> {
  const system = await System.start({ workers: 0, cluster })
  system.watch(() => {})
  return system
}

/** It fails for the values in `bad`, and refuses those in `refused`. */
function collector(name: string, from: Topic<string, number>) {
  const [bad, refused] = [new Set<number>(), new Set<number>()]
  const definition = processor(name, {
    input: from,
    retry,
    state: () => ({ seen: [] as number[] }),
    process(state, { value }) {
      if (refused.has(value)) throw new RefusalError(`not ${value}`)
      if (bad.has(value)) throw new Error(`no rate for ${value}`)
      state.seen.push(value)
    },
  })
  const send = (key: string, ...values: number[]) =>
    producer.sendAll(
      from,
      values.map((value) => ({ key, value })),
    )
  return { definition, bad, refused, send }
}

t.test('a blocked key is shown everywhere, and goes on after a retry', async (t) => {
  const { definition, bad, send } = collector('sums', await input('sales'))
  await using system = await started()
  await system.run(definition)
  t.match((await run('processor', 'list', '--json')).json(), [{ name: 'sums', blockedKeys: 0 }])
  bad.add(2)
  await send('north', 1)
  t.ok(await caughtUp('sums'))
  await send('north', 2, 3)
  await send('south', 4)
  await untilTaken('sums')
  await untilListed('sums', 'retrying')
  await eventually(async () => Object((await run('processor', '--json')).json()[0]).waiting === 2)
  t.match(await listed('sums'), [
    { processor: 'sums', key: 'north', message: 'process', attempts: 1, error: 'no rate for 2' },
  ])
  t.match(await run('processor', 'dead-letters'), {
    stdout:
      /\nsums +north +retrying +- +20\S+ +1 +process for sales-\d at offset 1 +no rate for 2\n/,
  })
  t.match(await run('processor'), { stdout: /\nsums +2 +1 +0 +1 +2 +- +0\n/ })
  t.match(await run('processor', 'describe', 'sums'), {
    stdout: /^sums {2}inputs sales {2}lag 0 {2}blocked keys 1 {2}dead letters 0\n/,
  })
  t.match(await run('processor', 'get', 'sums', 'north'), {
    stdout: /^sums\/north .*\n\nblocked: no rate for 2\n\n\{ seen: \[ 1 \] \}\n$/,
  })
  t.match(await run('group', 'describe', 'sums'), {
    stdout: /lag 0 {2}1 blocked key\nto list them: actorlog processor dead-letters sums\n/,
  })
  t.match(await run('doctor'), {
    code: 4,
    stdout: /failed +programs +the processor sums has 1 blocked key/,
  })
  t.match(await run('wait', 'lag', 'sums', '--timeout', '2s'), { code: 4, stderr: /1 blocked key/ })
  await t.rejects(cluster.until.lag('sums', 0, { timeout: '3s' }), { code: 'TIMED_OUT' })
  t.match(await inConsole('group?group=sums'), {
    blocked: { count: 1, type: 'processor', name: 'sums' },
  })
  t.match(await inConsole('groups'), { items: [{ group: 'sums', blocked: { count: 1 } }] })

  bad.clear()
  t.match(await run('processor', 'retry', 'sums', 'north'), {
    code: 0,
    stdout: '1 blocked record will be attempted by the process that runs sums\n',
  })
  await cluster.until.lag('sums', 0, { timeout: '2m' })
  t.same(await stateOf('sums', 'north'), { seen: [1, 2, 3] })
  t.same(await listed('sums'), [])
  t.match(await run('doctor'), { stdout: /ok +programs +1, no blocked keys/ })
})

t.test('a skip holds for the next owner, and its dead letter is retried once', async (t) => {
  const { definition, bad, send } = collector('fees', await input('orders'))
  await using system = await started()
  const first = await system.run(definition)
  bad.add(1)
  await send('ada', 1, 2)
  await untilListed('fees', 'retrying')
  await first.close()
  t.match(await run('processor', 'skip', 'fees', 'ada', '--blocked'), {
    code: 0,
    stdout: '1 blocked record will be given up once a process runs fees\n',
  })
  t.match(await listed('fees'), [{ pending: 'skip' }])
  bad.clear()
  await system.run(definition)
  t.ok(await caughtUp('fees'))
  t.same(await stateOf('fees', 'ada'), { seen: [2] })
  t.match(await listed('fees'), [{ status: 'dead', key: 'ada', error: /skipped. no rate for 1/ }])
  t.match(await run('processor', 'retry', 'fees', '--all'), {
    stdout: 'sent 1 dead letter again\n',
  })
  t.match(await run('processor', 'retry', 'fees', '--all'), { code: 9 })
  await eventually(async () => (await stateOf('fees', 'ada')).seen.length > 1)
  t.ok(await caughtUp('fees'))
  t.same(await stateOf('fees', 'ada'), { seen: [2, 1] })
})

t.test('a window and a timer that fail are skipped, also after a restart', async (t) => {
  const ticks = await input('ticks')
  const fail = (): never => {
    throw new Error('no mail')
  }
  const counting = { input: ticks, retry, state: () => ({ count: 0 }) }
  const windowed = processor('windowed', {
    ...counting,
    window: { size: '1s' },
    process: (state) => void state.count++,
    closed: fail,
  })
  const timed = processor('timed', {
    ...counting,
    process(state) {
      if (state.count++ > 0) return
      this.timer('soon').after(1, 'remind')
      this.timer('later').after('30d', 'remind')
    },
    on: { remind: fail },
  })
  await using system = await started()
  const members = await Promise.all([system.run(windowed), system.run(timed)])
  const start = Math.floor(Date.now() / 1000) * 1000 - 60_000
  const at = (ms: number) => ({ key: 'k', value: 1, timestamp: new Date(start + ms) })
  await producer.sendAll(ticks, [at(0), at(5000)])
  await Promise.all([untilListed('windowed', 'retrying'), untilListed('timed', 'retrying')])
  await Promise.all(members.map((it) => it.close()))
  for (const name of ['windowed', 'timed']) await run('processor', 'skip', name, 'k')
  await Promise.all([system.run(windowed), system.run(timed)])
  await Promise.all([untilListed('windowed', 'dead'), untilListed('timed', 'dead')])
  t.match(await listed('windowed'), [{ place: `the window ${start} to ${start + 1000}` }])
  t.ok(await caughtUp('windowed'))
  t.same(await stateOf('windowed', 'k'), [
    { start: start + 5000, end: start + 6000, state: { count: 1 } },
  ])
  t.match(await run('processor', 'get', 'timed', 'k'), {
    stdout: /\nlater +20\S+ +- +remind\(\)\n/,
  })
  t.match(await run('processor', 'retry', 'timed', 'k'), { code: 4, stderr: /a window or a timer/ })
  t.match(await run('processor', 'skip', 'timed', 'k'), { stdout: 'skipped 1 dead letter\n' })
})

t.test('no record is sent again where that would give a wrong result', async (t) => {
  const shared = collector('shared', await input('visits'))
  const latest = collector('latest', await input('prices', { 'cleanup.policy': 'compact' }))
  await cluster.admin.alterGroupOffsets('audit', [{ topic: 'visits', partition: 0, offset: 0n }])
  await using system = await started()
  for (const [{ definition, refused, send }, stderr] of [
    [shared, /the group 'audit' would read the record twice/],
    [latest, /'prices' is compacted/],
  ] as const) {
    refused.add(1)
    await system.run(definition)
    await send('k', 1)
    await untilListed(definition.name, 'dead')
    t.match(await run('processor', 'retry', definition.name, '--all'), { code: 4, stderr })
    t.match(await listed(definition.name), [{ status: 'dead' }])
  }
})

t.test('keys that are no text, and those of keyBy, are named without a codec', async (t) => {
  await cluster.admin.createTopics([{ name: 'raw', partitions: 2 }])
  const counting = { input: 'raw', state: () => ({ count: 0 }) }
  const count = (state: { count: number }): void => void state.count++
  await using system = await started()
  await system.run(processor('binary', { ...counting, process: count }))
  await system.run(processor('rekeyed', { ...counting, keyBy: () => 'Zoë', process: count }))
  const keys = [0xfe, 0xff, 0xff].map((byte) => ({ key: Uint8Array.of(byte), value: '' }))
  await producer.sendAll('raw', keys)
  t.ok(await caughtUp('binary'))
  t.same(await stateOf('binary', '0xff'), { count: 2 })
  await eventually(async () => (await stateOf('rekeyed', 'Zoë'))?.count === 3)
  t.match(await run('processor', 'get', 'binary', 'nobody'), { code: 9, stderr: /has no state/ })
  t.match(await run('processor', 'describe', 'none'), { code: 9, stderr: /no processor 'none'/ })
  await cluster.admin.createTopics([{ name: 'app-store-changelog', partitions: 1 }])
  t.match(await run('processor', 'describe', 'app-store'), { code: 9, stderr: /no processor/ })
  const nulls = [null, 'null', 'null'].map((key) => ({ partition: 0, key, value: '' }))
  await producer.sendAll('raw', nulls)
  t.ok(await caughtUp('binary'))
  t.same(await stateOf('binary', 'null'), { count: 1 })
  t.same(await stateOf('binary', '0x6e756c6c'), { count: 2 }, "the text 'null' is another key")
})

t.test('a blocked key that is no text is shown as its codec reads it', async (t) => {
  const registry = cluster.schemaRegistryUrl
  const car = { type: 'record', name: 'Car', fields: [{ name: 'vin', type: 'string' }] }
  const byte = {
    name: 'byte',
    encode: (it: number) => Uint8Array.of(it),
    decode: (bytes: Uint8Array | null) => bytes?.[0],
  }
  const cases: [name: string, codec: Codec<unknown>, key: unknown, shown: string][] = [
    ['avro-text', codec.avro({ schema: '"string"', registry }), 'car-7', 'car-7'],
    [
      'avro-record',
      codec.avro({ schema: JSON.stringify(car), registry }),
      { vin: 'v' },
      "{ vin: 'v' }",
    ],
    ['own', byte, 7, '7'],
    ['no-codec', codec.raw, Uint8Array.of(0xfe), '0xfe'],
  ]
  for (const [name, keyCodec, key, shown] of cases) {
    const from = topic(`${name}-in`, { key: keyCodec, value: codec.string, partitions: 1 })
    await cluster.admin.createTopics([from])
    await using system = await started()
    const ids: string[] = []
    system.watch((event) => void (event.type === 'actorFailed' && ids.push(event.id)))
    const process = () => Promise.reject(new Error('no map'))
    await system.run(processor(name, { input: from, retry, process }))
    await producer.send(from, { key, value: '' })
    await untilListed(name, 'retrying')
    const blocked = await eventually(
      async () => (await system.inspect()).programs[0]?.blockedKeys.keys[0],
    )
    t.same([blocked.key, ...ids], [shown, shown], name)
    const [{ key: label }] = await listed(name)
    const cell = label === shown ? label : `${label} (${shown})`
    t.match((await run('processor', 'dead-letters', name)).stdout, containing(` ${cell}  retrying`))
    await run('processor', 'skip', name, label)
    await untilListed(name, 'dead')
  }
})

t.test('blocked entities and held runs are not called healthy either', async (t) => {
  const till = entity('till', {
    partitions: 1,
    retry: { ...retry, attempts: 9 },
    on: { pay: () => Promise.reject(new Error('no bank')) },
  })
  const flow = (step: string) =>
    workflow('flow', {
      partitions: 1,
      async run() {
        await this.step(step, () => 1)
        await this.receive('go')
      },
    })
  await using system = await started()
  await system.run(till)
  await system.entity(till, 'ada').tell.pay()
  const before = await system.run(flow('one'))
  await system.workflow(flow('one'), 'r').start()
  await eventually(
    async () => (await system.workflow(flow('one'), 'r').status())?.status === 'waiting',
  )
  await before.close()
  await system.run(flow('other'))
  await system.workflow(flow('other'), 'r').signal('go', 1)
  for (const [group, text] of [
    ['entity.till', '1 blocked id'],
    ['entity.workflow.flow', '1 blocked run'],
  ] as const) {
    await eventually(async () => (await run('group', 'describe', group)).stdout.includes(text))
    await untilTaken(group)
    t.match(await run('wait', 'lag', group, '--timeout', '2s'), {
      code: 4,
      stderr: new RegExp(text),
    })
  }
  t.match(await run('doctor'), {
    code: 4,
    stdout: /the entity till has .*\n.*\n.*the workflow flow has/,
  })
})
