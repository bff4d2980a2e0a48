// Snapshots: what is saved is restored, and a restore that does not finish leaves the old data.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { gunzipSync, gzipSync } from 'node:zlib'
import { eventually } from '@actorlog/assert/eventually'
import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { runAttended } from '../testing/command-in-process.ts'

t.setTimeout(300_000)
const home = t.testdir()
const env = { ACTORLOG_HOME: home }
const cluster = await Cluster.start({ port: 'auto' })
t.teardown(() => cluster.close())
t.beforeEach(() => cluster.reset())
const { admin } = cluster
const address = ['-b', cluster.bootstrapServers]
const attended = (interrupted: AbortSignal, ...words: string[]) =>
  runAttended({ stdin: new PassThrough(), interrupted, env }, [...words, ...address])
const run = (...words: string[]) => attended(new AbortController().signal, ...words)
const read = async (topic: string, format = '%v ') =>
  (await run('consume', topic, '-e', '-f', format)).stdout
const send = (topic: string, ...values: string[]) =>
  cluster.producer().sendAll(
    topic,
    values.map((value) => ({ value })),
  )
const commit = (group: string, topic: string, offset: bigint) =>
  admin.alterGroupOffsets(group, [{ topic, partition: 0, offset }])
const offsetsOf = async (group: string) =>
  (await admin.describeGroups([group]))[0]?.offsets.map((it) => `${it.topic}@${it.committed}`)
const topicIds = async () => (await admin.listTopics()).map(({ name, id }) => `${name} ${id}`)

function edited(name: string, edit: (text: string) => string): string {
  const path = join(home, 'edited.gz')
  const text = gunzipSync(readFileSync(join(home, 'snapshots', `${name}.snapshot.gz`))).toString()
  writeFileSync(path, gzipSync(edit(text)))
  return path
}

t.test(
  'records come back although the settings of their topic would refuse or change them',
  async (t) => {
    await admin.createTopics([
      { name: 'strict' },
      { name: 'large' },
      { name: 'stamped', config: { 'message.timestamp.type': 'LogAppendTime' } },
    ])
    const now = Date.now()
    await cluster.producer().sendAll('strict', [
      { value: 'no key', timestamp: now - 86_400_000 },
      { key: 'k', value: 'x'.repeat(5000), timestamp: now + 1_800_000 },
    ])
    await cluster
      .producer({ compression: 'gzip', requestBytes: 4e6 })
      .send('large', { value: 'x'.repeat(3e6) })
    await send('stamped', 'a')
    const strict = {
      'cleanup.policy': 'compact',
      'max.message.bytes': '100',
      'message.timestamp.after.max.ms': '0',
      'message.timestamp.before.max.ms': '0',
      'min.insync.replicas': '3',
    }
    await admin.alterConfigs(
      { type: 'topic', name: 'strict' },
      Object.entries(strict).map(([name, value]) => ({ name, operation: 'set', value })),
    )
    const contents = () =>
      Promise.all(['strict', 'large', 'stamped'].map((topic) => read(topic, '%o %d %K %V\n')))
    const before = await contents()
    t.match(await run('snapshot', 'save', 'seed'), {
      code: 0,
      stderr: /marked as CreateTime: stamped/,
    })
    t.match(await run('snapshot', 'restore', 'seed', '--yes'), {
      code: 0,
      stderr: /3 topics, 4 records/,
    })
    t.same(await contents(), before)
    const own = async (name: string) =>
      Object.fromEntries(
        (await admin.describeConfigs({ type: 'topic', name }))
          .filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
          .map((it) => [it.name, it.value]),
      )
    t.strictSame(await own('strict'), strict)
    t.strictSame(await own('large'), {})
    t.same((await admin.listTopics()).length, 3)
    t.notMatch(
      (
        await runAttended(
          { stdin: new PassThrough(), interrupted: new AbortController().signal, env },
          ['snapshot', 'list'],
        )
      ).stdout,
      'before-restore',
    )
  },
)

t.test('--keep-others leaves the offsets of a group in the topics that it keeps', async (t) => {
  await send('seeded', 'a', 'b')
  await commit('app', 'seeded', 1n)
  await admin.alterShareGroupOffsets('workers', [{ topic: 'seeded', partition: 0, offset: 1n }])
  await run('snapshot', 'save', 'seed')
  await send('kept', 'a', 'b', 'c')
  await commit('app', 'kept', 3n)
  await commit('app', 'seeded', 2n)
  t.equal((await run('snapshot', 'restore', 'seed', '--keep-others', '--yes')).code, 0)
  t.same(await offsetsOf('app'), ['kept@3', 'seeded@1'])
  t.same(await offsetsOf('workers'), ['seeded@1'])
})

t.test('save says what an open transaction hides, and that offsets will change', async (t) => {
  await send('t', 'trimmed', 'a')
  await admin.deleteRecords([{ topic: 't', partition: 0, before: 1n }])
  const transaction = await cluster.producer({ transactionalId: 'crashed' }).transaction()
  await transaction.send('t', { value: 'never committed' })
  await send('t', 'b', 'c')
  t.match(await run('snapshot', 'save', 'partial'), { code: 1, stderr: /is open at.*--force/s })
  t.notMatch((await run('snapshot', 'restore', 'partial', '--yes')).stderr, /restored/)
  t.match((await run('snapshot', 'save', 'seed', '--force', '--json')).json(), [
    {
      records: 1,
      omissions: [/^t-0: a transaction is open at offset 2; up to 3 records/],
      changes: [/numbered from 0.*: t-0$/],
    },
  ])
  t.match(await run('snapshot', 'restore', 'seed', '--yes'), {
    code: 0,
    stderr: /aborted the open transaction of crashed/,
  })
  t.equal(await read('t'), 'a ')
  await t.rejects(transaction.commit())
})

t.test('a snapshot that the cluster refuses changes nothing', async (t) => {
  await send('a', 'saved')
  await send('b', 'saved')
  await commit('app', 'a', 1n)
  await run('snapshot', 'save', 'seed')
  await admin.deleteTopics(['b'])
  await send('a', 'later')
  await send('other', 'later')
  const before = await topicIds()
  const refused = edited('seed', (text) =>
    text.replace('"config":{}', '"config":{"retention.ms":"soon"}'),
  )
  t.match(await run('snapshot', 'restore', refused, '--yes'), {
    code: 1,
    stderr: /the old data is still in the cluster/,
  })
  for (const [from, to] of [
    ['"offset":1', '"offset":2'],
    ['"timestamp"', '"time"'],
    ['c2F2ZWQ=', 'saved'],
    ['"name":"b"', '"name":"a"'],
  ] as const) {
    const path = edited('seed', (text) => text.replace(from, to))
    t.equal((await run('snapshot', 'restore', path, '--yes')).code, 7, to)
  }
  t.same(await topicIds(), before)
  t.equal(await read('a'), 'saved later ')
  const windows = edited('seed', (text) => `\ufeff${text.replaceAll('\n', '\r\n\r\n')}`)
  t.equal((await run('snapshot', 'restore', windows, '--yes')).code, 0)
  t.equal(await read('a'), 'saved ')
})

/** Leaves a snapshot whose offsets take a while, and newer data. Resolves with a wait for the topic's replacement. */
async function longRestore(): Promise<() => Promise<void>> {
  await send('t', 'saved')
  await run('snapshot', 'save', 'seed')
  const groups = Array.from({ length: 1000 }, (_, n) => ({
    group: `g${n}`,
    offsets: [{ topic: 't', partition: 0, offset: 0 }],
  }))
  edited('seed', (text) => text.replace('"groups":[]', `"groups":${JSON.stringify(groups)}`))
  await send('t', 'later')
  await send('other', 'later')
  await commit('app', 't', 2n)
  const [, old] = await topicIds()
  return async () => {
    await eventually(async () => !(await topicIds()).includes(old ?? ''), { intervalMs: 1 })
  }
}

async function state() {
  const topics = (await admin.listTopics()).map(({ name }) => name)
  const groups = (await admin.listGroups()).map(({ group }) => group)
  return { topics, groups, offsets: await offsetsOf('app') }
}
const old = { topics: ['other', 't'], groups: ['app'], offsets: ['t@2'] }

t.test('Ctrl-C after the old topic was deleted puts it back', async (t) => {
  const replaced = await longRestore()
  const interrupt = new AbortController()
  const restoring = attended(
    interrupt.signal,
    'snapshot',
    'restore',
    join(home, 'edited.gz'),
    '--yes',
  )
  await replaced()
  interrupt.abort()
  t.match(await restoring, { code: 130, stderr: /the old data of t was put back/ })
  t.same(await state(), old)
  t.equal(await read('t'), 'saved later ')
})

t.test('so does kill -9 of the command', async (t) => {
  const replaced = await longRestore()
  const program = fileURLToPath(new URL('../testing/program-main.ts', import.meta.url))
  const words = ['snapshot', 'restore', join(home, 'edited.gz'), '--yes', ...address]
  const child = spawn(process.execPath, [program, ...words], { env, stdio: 'ignore' })
  await replaced()
  child.kill('SIGKILL')
  await once(child, 'exit')
  const isBack = async () => JSON.stringify(await state()) === JSON.stringify(old)
  // A topic may be deleted while its offsets are looked up.
  await eventually(() => isBack().catch(() => false), { intervalMs: 50 })
  t.equal(await read('t'), 'saved later ')
})
