// The commands of a working day: filters, waiting for groups, snapshots, completion, doctor and purge.

import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { fileURLToPath } from 'node:url'
import { gunzipSync, gzipSync } from 'node:zlib'
import { Cluster } from '@actorlog/cluster-api'
import { matchesGlob } from '@actorlog/io-interfaces/glob'
import t from 'tap'
import { runAttended } from './testing/command-in-process.ts'

const home = t.testdir()
const cluster = await Cluster.start({ brokers: 3, port: 'auto' })
t.teardown(() => cluster.close())
const { admin } = cluster
const env = { ACTORLOG_HOME: home }
const alone = (...words: string[]) =>
  runAttended({ stdin: new PassThrough(), interrupted: new AbortController().signal, env }, words)
const run = (...words: string[]) => alone(...words, '-b', cluster.bootstrapServers)

await admin.createTopics([
  { name: 'orders', partitions: 1, replicas: 3, config: { 'min.insync.replicas': 2 } },
  { name: 'empty', partitions: 2 },
])
await cluster.producer().sendAll('orders', [
  { key: 'cart-0', value: 'trimmed' },
  { key: 'cart-1', value: '{"total":9.5}', headers: { source: 'web' }, timestamp: Date.now() - 5 },
  {
    key: 'cart-2',
    value: '{"total":3}',
    headers: [
      ['source', 'app'],
      ['source', null],
    ],
  },
  { key: 'user-1', value: new Uint8Array([0xff, 0, 10]) },
  { key: 'cart-1', value: null },
])
await admin.deleteRecords([{ topic: 'orders', partition: 0, before: 1n }])

t.test('consume prints the records that meet all filters', async (t) => {
  for (const [words, offsets] of [
    [['--filter-key', 'cart-*'], '1 2 4 '],
    [['--filter-key', 'cart-?', '--filter-value', '*total*'], '1 2 '],
    [['--filter-header', 'source=w*'], '1 '],
    [['--filter-header', 'source'], '1 2 '],
    [['--where', 'value?.total > 5 || value === null'], '1 4 '],
    [['--filter-key', 'cart-*', '-n', '2'], '1 2 '],
    [['--tail', '2'], '3 4 '],
  ] as const) {
    t.equal(
      (await run('consume', 'orders', '-e', '-f', '%o ', ...words)).stdout,
      offsets,
      `${words}`,
    )
  }
  t.equal((await run('consume', '-r', '^ord', '-e', '-f', '%t ', '-n', '1')).stdout, 'orders ')
  t.equal((await run('consume', '-r', '^none', '-e')).code, 9)
  t.match(await run('consume', 'orders', '-e', '-f', '%o ', '--where', 'value.total < 5'), {
    stdout: /^2 $/,
    stderr: /skips records on which it fails, first orders-0 at 4/,
  })
  t.match(await run('consume', 'orders', '-e', '--where', 'total > 5'), {
    code: 2,
    stderr: /total is not defined/,
  })
  t.equal((await run('consume', 'orders', '--where', 'value >')).code, 2)
})

t.test('a glob matches the whole text, without backtracking', async (t) => {
  t.ok(matchesGlob('a*b?\\*', 'a..bb😀*'))
  t.notOk(matchesGlob('a*b', 'a.b.'))
  t.notOk(matchesGlob('a\\*', 'ab'))
  t.ok(matchesGlob('*', ''))
  t.notOk(matchesGlob('*a*a*a*a*a*a*b', 'a'.repeat(100_000)))
})

t.test('wait lag and wait group end when the group is there', async (t) => {
  t.match(await run('wait', 'group', 'billing', '--timeout', '300ms'), {
    code: 4,
    stderr: /does not exist/,
  })
  await admin.alterGroupOffsets('billing', [{ topic: 'orders', partition: 0, offset: 3n }])
  t.match(await run('wait', 'lag', 'billing', '--timeout', '300ms'), {
    code: 4,
    stderr: /a lag of 2/,
  })
  t.equal((await run('wait', 'lag', 'billing', '2')).code, 0)
  const consumer = cluster.consumer({ topics: 'orders', group: 'readers', commitInterval: 10 })
  const waits = [run('wait', 'group', 'readers', '--members', '1'), run('wait', 'lag', 'readers')]
  const reading = (async () => {
    for await (const _ of consumer);
  })()
  t.match(await Promise.all(waits), [{ code: 0 }, { code: 0 }])
  await consumer.close()
  await reading
  t.equal((await run('wait', 'group', 'readers', '--state', 'empty')).code, 0)
  await admin.deleteGroups(['readers'])
})

t.test('a snapshot brings topics, records and groups back, also on one broker', async (t) => {
  const records = async (address: string) =>
    (await alone('consume', 'orders', '-e', '--json', '-b', address))
      .json()
      .map((it) => ({ ...(it as object), offset: 0, leaderEpoch: 0 }))
  const before = await records(cluster.bootstrapServers)
  t.match((await run('snapshot', 'save', 'seed', '--json')).json(), [
    { topics: 2, records: 4, groups: 1 },
  ])
  t.match((await alone('snapshot', 'list', '--json')).json(), [
    { name: 'seed', topics: ['empty', 'orders'] },
  ])

  await admin.createTopics({ name: 'later' })
  await cluster.producer().send('orders', { value: 'later' })
  t.match(await run('snapshot', 'restore', 'seed'), { code: 2, stderr: /--yes/ })
  const path = join(home, 'snapshots', 'seed.snapshot.gz')
  const lines = gunzipSync(readFileSync(path)).toString().split('\n')
  for (const damaged of [
    readFileSync(path).subarray(0, -20),
    gzipSync(lines.toSpliced(2, 1).join('\n')),
    'text',
  ]) {
    writeFileSync(join(home, 'damaged.gz'), damaged)
    t.equal((await run('snapshot', 'restore', join(home, 'damaged.gz'), '--yes')).code, 7)
  }
  t.equal((await admin.listTopics()).length, 3, 'nothing was deleted so far')

  t.equal((await run('snapshot', 'restore', 'seed', '--yes')).code, 0)
  t.same(
    (await admin.listTopics()).map(({ name, partitions }) => [name, partitions]),
    [
      ['empty', 2],
      ['orders', 1],
    ],
  )
  t.same(await records(cluster.bootstrapServers), before)
  t.match(await admin.describeGroups(['billing']), [{ lag: 2n, offsets: [{ committed: 2n }] }])

  await using single = await Cluster.start({ port: 'auto' })
  t.equal((await alone('snapshot', 'restore', 'seed', '-b', single.bootstrapServers)).code, 0)
  t.same(await records(single.bootstrapServers), before)
  t.equal((await alone('snapshot', 'delete', 'seed')).code, 0)
  t.equal((await run('snapshot', 'restore', 'seed')).code, 9)
})

t.test('completion knows commands, flags, choices and topics', async (t) => {
  const next = async (...words: string[]) => (await alone('__complete', '--', ...words)).stdout
  t.equal(await next('to'), 'topic\n')
  t.equal(await next('topic', 'de'), 'delete\ndescribe\n')
  t.equal(await next('consume', '--filter-k'), '--filter-key\n')
  t.equal(await next('consume', '--isolation-level', 'read_c'), 'read_committed\n')
  t.equal(await next('-b', cluster.bootstrapServers, 'topic', 'describe', ''), 'empty\norders\n')
})

const noBash = process.platform === 'win32' && 'Windows has no bash'
t.test('bash completes with the script', { skip: noBash }, async (t) => {
  const cli = fileURLToPath(new URL('./testing/program-main.ts', import.meta.url))
  const script = `actorlog() { "${process.execPath}" "${cli}" "$@"; }; eval "$(actorlog completion bash)"
    COMP_LINE='actorlog snapshot re' COMP_POINT=20 _actorlog; echo "\${COMPREPLY[@]}"`
  t.equal(execFileSync('bash', ['-c', script], { encoding: 'utf8' }), 'restore\n')
})

t.test('doctor names a taken port, a bad folder, and a broker that does not answer', async (t) => {
  const statusOf = async (...words: string[]) => {
    const { code, json } = await alone('doctor', '--json', ...words)
    const findings = json() as { check: string; status: string }[]
    return [code, ...findings.filter(({ status }) => status === 'failed').map(({ check }) => check)]
  }
  t.same(await statusOf('-b', cluster.bootstrapServers), [0])
  const server = createServer().listen(0, '127.0.0.1')
  t.teardown(() => void server.close())
  await new Promise((resolve) => server.once('listening', resolve))
  const port = String((server.address() as { port: number }).port)
  writeFileSync(join(home, 'file'), '')
  t.same(await statusOf('--port', port, '--dir', join(home, 'file')), [4, 'data folder', 'ports'])

  await using slow = await Cluster.start({
    brokers: 3,
    port: 'auto',
    config: { 'broker.session.timeout.ms': 60_000 },
  })
  // Without the quorum's leader, doctor would also find no controller.
  const { leaderId } = await slow.admin.describeQuorum()
  const silent = leaderId === 3 ? 2 : 3
  await using _paused = await slow.chaos.pause(silent)
  t.match(await statusOf('-b', slow.bootstrapServers), [4, `broker ${silent}`])
})

t.test('purge deletes a stopped cluster only', async (t) => {
  const dir = join(home, 'data', 'kept')
  const durable = await Cluster.start({ storage: 'durable', dir })
  t.equal((await alone('purge', '--name', 'kept', '--yes')).code, 8)
  await durable.close()
  t.equal((await alone('purge', '--name', 'kept')).code, 2)
  t.ok(existsSync(dir))
  t.match((await alone('purge', '--name', 'kept', '--yes', '--json')).json(), [{ purged: true }])
  t.notOk(existsSync(dir))
  t.match(await alone('purge', '--name', 'kept'), { code: 0, stderr: /has no data/ })
})
