// `consume -g` joins its writes, and commits exactly the records that it has written.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, openSync } from 'node:fs'
import { PassThrough } from 'node:stream'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { eventually } from '@actorlog/assert/eventually'
import { Client } from '@actorlog/client'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { CommandHome } from './testing/command-line.ts'
import { startHeld } from './testing/held-writes.ts'

const PROGRAM = fileURLToPath(new URL('./testing/program-main.ts', import.meta.url))
const RECORDS = 2_000
const BATCH = 64

const cluster = await Cluster.start({ port: 'auto', brokers: 1 })
const observer = await Client.connect(cluster.bootstrapServers)
const home = new CommandHome()
t.teardown(async () => {
  home.end()
  await observer.close()
  await cluster.close()
})
const values = Array.from({ length: RECORDS }, (_, at) => `${at}`)
await cluster.admin.createTopics({ name: 'numbers', partitions: 1 })
await cluster.producer().sendBatch(
  'numbers',
  values.map((value) => ({ value })),
)

const wordsFor = (group: string, topic = 'numbers') => [
  'consume',
  topic,
  '-g',
  group,
  '-b',
  cluster.bootstrapServers,
]

function start(group: string, words: readonly string[], freeWrites = Infinity, topic = 'numbers') {
  return startHeld(home.folder, [...wordsFor(group, topic), '-f', '%v\\n', ...words], freeWrites)
}

async function committed(group: string): Promise<number> {
  const [first] = await observer.committedOffsets(group)
  return Number(first?.offset ?? 0)
}

t.test('a write has many records', async (t) => {
  const { code, writes, lines } = start('all', ['-e'])
  t.same([await code, lines(), await committed('all')], [0, values, RECORDS])
  t.equal(writes.length, Math.ceil(RECORDS / BATCH))
})

t.test('-n commits what it prints, within a batch and at its end', async (t) => {
  let from = 0
  for (const count of [1, BATCH, BATCH + 1]) {
    const { code, lines } = start('some', ['-n', `${count}`])
    t.same([await code, lines()], [0, values.slice(from, from + count)])
    from += count
    t.equal(await committed('some'), from)
  }
})

t.test('-n commits no record after its last match', async (t) => {
  const { code, lines } = start('filtered', ['-n', '2', '--filter-value', '*00'])
  t.same([await code, lines(), await committed('filtered')], [0, ['100', '200'], 201])
})

t.test('Ctrl-C waits for a write, and commits it', async (t) => {
  const { code, held, interrupt, lines } = start('interrupted', [], 1)
  const release = await eventually(() => held[0])
  t.ok((await committed('interrupted')) <= BATCH)
  interrupt.abort()
  release()
  t.same([await code, lines().length, await committed('interrupted')], [0, 2 * BATCH, 2 * BATCH])
})

t.test(
  'if the reader is stuck after Ctrl-C, the earlier writes are committed, with a warning',
  async (t) => {
    const { code, held, interrupt, stderr } = start('stuck', [], 1)
    const release = await eventually(() => held[0])
    interrupt.abort()
    await eventually(
      async () => (await cluster.admin.describeGroups(['stuck']))[0]?.state === 'Empty',
    )
    release()
    t.same([await code, await committed('stuck')], [0, BATCH])
    t.match(String(stderr.read()), /its last records are not committed/)
  },
)

t.test('a write has fewer large records, so that a slow reader stays in the group', async (t) => {
  const half = 'x'.repeat(2_050)
  await cluster.admin.createTopics({ name: 'large', partitions: 1 })
  await cluster.producer().sendBatch('large', Array(40).fill({ value: half, headers: { half } }))
  const { code, writes } = start('large', ['-e'], Infinity, 'large')
  t.same([await code, writes.length], [0, 10])
})

t.test('a write that fails is not committed, also with -n and after Ctrl-C', async (t) => {
  for (const group of ['failed', 'failed-n', 'failed-interrupted']) {
    const { code, held, interrupt } = start(group, group === 'failed-n' ? ['-n', '100'] : [], 1)
    const release = await eventually(() => held[0])
    if (group === 'failed-interrupted') interrupt.abort()
    release(new Error('EPIPE'))
    t.same([await code, await committed(group)], [1, BATCH], group)
  }
})

t.test('a reader that has closed the pipe leaves all records to the next one', async (t) => {
  const { child, finished } = home.start(...wordsFor('closed'), '-n', '3')
  child.stdout?.destroy()
  t.match(await finished, { code: 0, stderr: '' })
  t.equal(await committed('closed'), 0)
  t.match(await cluster.admin.describeGroups(['closed']), [{ state: 'Empty' }])
})

t.test(
  'a full disk is reported, and the group is left',
  { skip: !existsSync('/dev/full') && 'this system has no /dev/full' },
  async (t) => {
    const child = spawn(process.execPath, [PROGRAM, ...wordsFor('full')], {
      env: { ACTORLOG_HOME: home.folder },
      stdio: ['ignore', openSync('/dev/full', 'w'), 'pipe'],
    })
    const [stderr, [code]] = await Promise.all([
      text(child.stderr ?? new PassThrough()),
      once(child, 'exit'),
    ])
    t.match([code, stderr, await committed('full')], [1, /^warning: .*ENOSPC.*\n$/, 0])
    t.match(await cluster.admin.describeGroups(['full']), [{ state: 'Empty' }])
  },
)

t.test('a rebalance waits for a write, and hands over what is not written', async (t) => {
  const outcomes = [undefined, new Error('EPIPE')]
  for (const [at, outcome] of outcomes.entries()) {
    const group = `shared-${at}`
    const first = start(group, [], 1)
    const release = await eventually(() => first.held[0])
    const second = start(group, ['-e'])
    await eventually(async () => {
      const [described] = await cluster.admin.describeGroups([group])
      return described?.state === 'PreparingRebalance'
    })
    t.ok((await committed(group)) <= BATCH)
    first.interrupt.abort()
    release(outcome)
    await Promise.all([first.code, second.code])
    t.same(second.lines(), values.slice(outcome ? BATCH : 2 * BATCH))
  }
})
