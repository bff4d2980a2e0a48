// What a record of a backlog costs a processor, and that a key which fails finds its records again. In virtual time.
import { promiseHooks } from 'node:v8'
import { Cluster } from '@actorlog/broker'
import { Client, codec, readUpTo, topic } from '@actorlog/client'
import { processor, StatefulSystem } from '@actorlog/stateful-system'
import t from 'tap'
import { CLUSTER_ID, OPTIONS, until, world } from '../scenarios/fixtures/virtual-cluster.ts'

t.setTimeout(240_000)

const RECORDS = 10_000
const KEYS = 10
const WINDOWS = 50

const { system, doors, host } = await world(1)
const run = <T>(promise: Promise<T>) => until(system, promise)
const properties = {
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'group.initial.rebalance.delay.ms': '0',
}
const cluster = await run(Cluster.start(host, CLUSTER_ID, { ...OPTIONS, properties }))
const client = await run(Client.connect(cluster.bootstrapServers, { doors }))
const counts = { clockReads: 0, promises: 0 }
const counted = (read: () => number) => () => {
  counts.clockReads++
  return read()
}
const clock = { now: counted(doors.clock.now), timestamp: counted(doors.clock.timestamp) }
// The readings of the processor and its client, without those of the runtime that times each call.
const options = { doors: { ...doors, clock, actorTime: doors } }
const connection = { bootstrap: cluster.bootstrapServers, options }
const actors = await run(StatefulSystem.start({ workers: 0, cluster: { connection } }))
actors.watch(() => {})
t.teardown(async () => {
  await run(actors.close())
  await run(client.close())
  await cluster.close({ now: true })
})

const text = (name: string) =>
  topic(name, { key: codec.string, value: codec.string, partitions: 1 })

async function firstOf(name: string, count: number): Promise<string[]> {
  const found: string[] = []
  const options = { topics: text(name), from: 'earliest', isolation: 'read_committed' } as const
  for await (const { records } of client.consumer(options).batches()) {
    for (const { key, value } of records) found.push(`${key} ${value}`)
    if (found.length >= count) break
  }
  return found
}

const backlog = text('backlog')
await run(client.admin.createTopics([backlog]))
const first = (Math.floor(doors.clock.timestamp() / RECORDS) - 2) * RECORDS
const records = Array.from({ length: RECORDS + 1 }, (_, at) => ({
  key: `k${at % KEYS}`,
  value: `n${at % KEYS}`,
  timestamp: first + at,
}))
await run(client.producer().sendBatch(backlog, records))

for (const [name, most] of [
  ['by-key', { clockReads: 0.6 }],
  ['by-new-key', { clockReads: 1 }],
] as const) {
  t.test(`the cost of a record, counted ${name}`, async (t) => {
    const output = text(`${name}-output`)
    await run(client.admin.createTopics([output]))
    const count = processor(name, {
      input: backlog,
      ...(name === 'by-new-key' && { keyBy: ({ value }: { value: string }) => value }),
      window: { size: RECORDS / WINDOWS },
      state: () => ({ n: 0 }),
      process: (state) => state.n++,
      closed({ n }) {
        this.send(output, { key: 'n', value: `${n}` })
      },
    })
    Object.assign(counts, { clockReads: 0, promises: 0 })
    const stopCounting = promiseHooks.onInit(() => counts.promises++)
    const [job, results] = await run(
      Promise.all([actors.run(count), firstOf(output.name, KEYS * WINDOWS)]),
    ).finally(() => stopCounting())
    const { clockReads, promises } = counts
    await run(job.close())
    t.strictSame(results, Array(KEYS * WINDOWS).fill(`n ${RECORDS / KEYS / WINDOWS}`))
    t.ok(clockReads / RECORDS < most.clockReads, `${clockReads} readings of a clock`)
    t.ok(promises / RECORDS < 1, `${promises} promises, with those of the brokers`)

    const place = { topic: `${name}-changelog`, partition: 0 }
    const [last] = await run(client.admin.listOffsets([place], 'latest'))
    const stored = { commits: 0, states: 0 }
    const each = ({ key }: { key: unknown }) =>
      stored[`${key}` === 'progress' ? 'commits' : 'states']++
    await run(readUpTo(client, { ...place, from: 0n, end: last?.offset ?? 0n, each }))
    t.ok(stored.commits < WINDOWS / 2, `${stored.commits} commits`)
    t.ok(
      stored.states <= 2 * KEYS * stored.commits,
      `${stored.states} states and deletions: only of the windows that are open at a commit`,
    )
  })
}

for (const name of ['same-key', 'new-key']) {
  t.test(`a key that fails repeats its committed records, and no others: ${name}`, async (t) => {
    const input = topic(name, { key: codec.string, value: codec.bytes, partitions: 1 })
    const output = text(`${name}-output`)
    await run(client.admin.createTopics([input, output]))
    const producer = client.producer({
      transactionalId: name,
      compression: name === 'new-key' ? 'lz4' : 'none',
    })
    for (const letters of ['ab', 'XY', 'cd', 'Z', 'e!f']) {
      const transaction = await run(producer.transaction())
      const both = [...letters].flatMap((it) =>
        ['fails', 'other'].map((key) => ({ key, value: Buffer.from(`${it}.`) })),
      )
      await run(transaction.sendBatch(input, both))
      await run(/[A-Z]/.test(letters) ? transaction.abort() : transaction.commit())
    }
    // The fetch is to have them all.
    await run(new Promise<void>((done) => doors.timer(100, done)))
    const calls: string[] = []
    const spell = processor(`spell-${name}`, {
      input,
      ...(name === 'new-key' && { keyBy: ({ key }: { key: string }) => key }),
      state: () => ({ word: '' }),
      process(state, { key, value }) {
        const letter = String.fromCharCode(value?.[0] ?? 0)
        // The bytes are the function's own, so no checksum may be compared with them again.
        value?.fill(0, 1)
        state.word += letter
        if (key === 'fails') calls.push(letter)
        if (key === 'fails' && calls.join('') === 'abcde!') throw new Error('once')
        if (letter === 'f') this.send(output, { key: `${key}`, value: state.word })
      },
    })
    const job = await run(actors.run(spell))
    t.strictSame(await run(firstOf(output.name, 2)).then((it) => it.sort()), [
      'fails abcde!f',
      'other abcde!f',
    ])
    t.match(calls.join(''), /^abcde!(ab)?cde!f$/, 'those since the last commit ran again')
    await run(job.close())
  })
}

t.test("a key's window is its own object", async (t) => {
  const [input, output] = [text('windows'), text('windows-output')]
  await run(client.admin.createTopics([input, output]))
  const sent = [...'abbcb'].map((key) => ({ key, value: '', timestamp: first }))
  await run(client.producer().sendBatch(input, sent))
  const count = processor('own-windows', {
    input,
    window: { size: '1m' },
    state: (): { window?: { n?: number } } => ({}),
    process(state, { key }) {
      state.window ??= this.window as object
      state.window.n = (state.window.n ?? 0) + 1
      this.send(output, { key: `${key}`, value: `${state.window.n}` })
    },
  })
  const job = await run(actors.run(count))
  t.strictSame(await run(firstOf(output.name, 5)), ['a 1', 'b 1', 'b 2', 'c 1', 'b 3'])
  await run(job.close())
})

t.test("a function's `this` never acts on the next key", async (t) => {
  const [input, output] = [text('kept'), text('kept-output')]
  await run(client.admin.createTopics([input, output]))
  const sent = ['ada', 'bob', 'bob'].map((key) => ({ key, value: '' }))
  await run(client.producer().sendBatch(input, sent))
  const contexts: { key: unknown; delete(): void }[] = []
  const count = processor('kept', {
    input,
    state: () => ({ n: 0 }),
    process(state) {
      const [ada] = contexts
      contexts.push(this)
      if (ada !== undefined) t.throws(() => ada.delete(), /has returned/)
      this.send(output, { key: `${(ada ?? this).key}`, value: `${++state.n}` })
    },
  })
  const job = await run(actors.run(count))
  t.strictSame(await run(firstOf(output.name, 3)), ['ada 1', 'ada 1', 'ada 2'])
  await run(job.close())
})
