// A start or a restore keeps the retention and the protection that data had, and only its owner can read that data.

import { once } from 'node:events'
import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { eventually } from '@actorlog/assert/eventually'
import type { ClusterOptions } from '@actorlog/cluster-api'
import { Cluster } from '@actorlog/cluster-api'
import t, { containing, type Test } from 'tap'
import { runCommand } from './testing/command-in-process.ts'
import { CommandHome } from './testing/command-line.ts'

t.setTimeout(300_000)

type Config = NonNullable<ClusterOptions['config']>

const DAY_MS = 86_400_000
const WEEK = String(7 * DAY_MS)
const RECORD = '.actorlog-data.json'
const WITH_MODES = { skip: process.platform === 'win32' && 'Windows has no modes' }

async function settingOf({ admin }: Cluster, name: string): Promise<string | null | undefined> {
  const isOfBroker = /^(offsets|log)\./.test(name)
  const resource = isOfBroker
    ? ({ type: 'broker', name: '1' } as const)
    : ({ type: 'topic', name: 'orders' } as const)
  return (await admin.describeConfigs(resource)).find((it) => it.name === name)?.value
}

/** The value of a setting under a start of the library. */
async function underStart(dir: string, config: Config, name: string) {
  await using cluster = await Cluster.start({ storage: 'durable', dir, config })
  await cluster.admin.createTopics({ name: 'orders' }, { ifNotExists: true })
  return await settingOf(cluster, name)
}

function project(t: Test) {
  const variables: NodeJS.ProcessEnv = {}
  const home = new CommandHome(variables)
  t.teardown(async () => {
    await home.run('stop', '--now')
    home.end()
  })
  const run = (...words: string[]) => home.startIn(home.folder, ...words).finished
  const start = (...flags: string[]) =>
    run('start', '-d', '-n', '1', '-p', 'auto', '--topic', 'orders', ...flags)
  return { folder: home.folder, variables, run, start }
}

t.test('a start without the earlier setting keeps it, unless that kept less', async (t) => {
  const root = t.testdir()
  const rows: readonly (readonly [Config, string, string])[] = [
    [{}, 'retention.ms', WEEK],
    [{ 'log.retention.ms': -1 }, 'retention.ms', '-1'],
    [{ 'log.retention.minutes': 20_000 }, 'retention.ms', '1200000000'],
    [{ 'log.retention.hours': 1_000 }, 'retention.ms', '3600000000'],
    [{ 'log.retention.ms': '9223372036854775807' }, 'retention.ms', '9223372036854775807'],
    [{ 'log.retention.hours': 1 }, 'retention.ms', WEEK],
    [{ 'log.retention.bytes': 1_000 }, 'retention.bytes', '-1'],
    [{ 'log.cleanup.policy': 'compact' }, 'cleanup.policy', 'compact'],
    [{ 'log.cleanup.policy': 'compact,delete' }, 'cleanup.policy', 'delete'],
    [{ 'log.cleaner.enable': false }, 'log.cleaner.enable', 'false'],
    [{ 'log.cleaner.min.compaction.lag.ms': 5 }, 'min.compaction.lag.ms', '5'],
    [{ 'log.cleaner.delete.retention.ms': WEEK }, 'delete.retention.ms', WEEK],
    [{ 'offsets.retention.minutes': 50_000 }, 'offsets.retention.minutes', '50000'],
  ]
  for (const [at, [config, name, expected]] of rows.entries()) {
    const dir = join(root, String(at))
    await underStart(dir, config, name)
    for (const turn of ['second', 'third'])
      t.equal(await underStart(dir, {}, name), expected, `${JSON.stringify(config)}, ${turn} start`)
  }
})

t.test('the user shortens the retention, under any of its names', async (t) => {
  const dir = t.testdir()
  await underStart(dir, { 'log.retention.ms': -1 }, 'retention.ms')
  t.equal(await underStart(dir, { 'log.retention.hours': 1 }, 'retention.ms'), '3600000')
  t.equal(await underStart(dir, {}, 'retention.ms'), WEEK)
})

t.test('nothing expires in data that does not tell its retention', async (t) => {
  const dir = t.testdir()
  await underStart(dir, {}, 'retention.ms')
  rmSync(join(dir, RECORD), { force: true })
  t.equal(await underStart(dir, {}, 'retention.ms'), '-1')
  t.equal(await underStart(dir, {}, 'offsets.retention.minutes'), '2147483647')
  t.equal(await underStart(dir, { 'log.retention.hours': 168 }, 'retention.ms'), WEEK)
  writeFileSync(join(dir, RECORD), '{"retention":')
  t.equal(await underStart(dir, {}, 'retention.ms'), '-1', 'a damaged file')
  await underStart(dir, { 'log.retention.hours': 1 }, 'retention.ms')
  const meta = join(dir, 'broker-1', 'meta.properties')
  writeFileSync(meta, `#\n#Mon Nov 23 22:38:26 UTC 2026\n${readFileSync(meta, 'utf8')}`)
  t.equal(await underStart(dir, {}, 'retention.ms'), '-1', 'a directory of Apache Kafka')
})

t.test('a start of the library says which retention the data keeps', async (t) => {
  const dir = t.testdir()
  await underStart(dir, {}, 'retention.ms')
  rmSync(join(dir, RECORD))
  const warned = t.capture(process, 'emitWarning')
  await underStart(dir, {}, 'retention.ms')
  t.match(warned.args()[0]?.[0], /nothing expires.*config: \{ 'log.retention.ms': '604800000', /)
})

t.test("a flag or a variable that is gone does not give way to the file's value", async (t) => {
  const { folder, variables, run, start } = project(t)
  const write = (bytes: number) =>
    writeFileSync(
      join(folder, 'actorlog.config.yaml'),
      `properties: { log.retention.hours: 24, log.retention.bytes: ${bytes} }`,
    )
  const started = async (...flags: string[]) => {
    const { stderr } = await start(...flags)
    const { stdout } = await run('topic', 'config', 'orders', 'retention.ms', 'retention.bytes')
    await run('stop')
    return { stderr, values: stdout.match(/(?<=^retention\.\w+ +)\S+/gm)?.join(' ') }
  }
  write(5_000)
  variables['KAFKA_LOG_RETENTION_BYTES'] = '9000'
  t.match(await started('--set', 'log.retention.ms=-1'), { values: '9000 -1' })
  delete variables['KAFKA_LOG_RETENTION_BYTES']
  t.match(await started(), {
    values: '9000 -1',
    stderr: containing('--set log.retention.ms=86400000 --set log.retention.bytes=5000'),
  })
  const flags = ['--set', 'log.retention.hours=24', '--set', 'log.retention.bytes=5000']
  t.match(await started(...flags), { values: '5000 86400000' })
  t.same(await started(), { values: '5000 86400000', stderr: '' })
  write(4_000)
  t.same(await started(), { values: '4000 86400000', stderr: '' }, 'an edit of the file')
})

t.test("a start on another project's data shortens nothing", async (t) => {
  const { folder, run, start } = project(t)
  await start()
  await run('stop')
  const other = { project: t.testdir() }
  writeFileSync(join(folder, 'data', 'default', '.actorlog-project.json'), JSON.stringify(other))
  await start('--set', 'log.retention.ms=1')
  t.match((await run('topic', 'config', 'orders', 'retention.ms')).stdout, containing(WEEK))
})

t.test('exec keeps the retention of a directory too', async (t) => {
  const dir = t.testdir()
  await underStart(dir, { 'log.retention.ms': -1 }, 'retention.ms')
  const { run } = project(t)
  const { stderr } = await run('exec', '--dir', dir, '--', process.execPath, '-v')
  t.match(stderr, containing('log.retention.ms=-1'))
  t.equal(await underStart(dir, {}, 'retention.ms'), '-1')
})

t.test('a restore keeps its records', async (t) => {
  const file = join(t.testdir(), 'seed.gz')
  interface Row {
    readonly from?: Config
    readonly own?: Config
    readonly to?: Config
    readonly ageMs?: number
    readonly isOfOldRelease?: boolean
  }
  const restored = async (name: string, row: Row) => {
    await using source = await Cluster.start({ port: 'auto', config: row.from ?? {} })
    await source.admin.createTopics({ name: 'orders', config: row.own ?? {} })
    const timestamp = Date.now() - (row.ageMs ?? 0)
    const producer = source.producer({ allowExpiredTimestamps: true })
    await producer.send('orders', { key: 'a', value: 'x'.repeat(200), timestamp })
    await runCommand('snapshot', 'save', file, '-b', source.bootstrapServers)
    if (row.isOfOldRelease) {
      const text = gunzipSync(readFileSync(file)).toString()
      writeFileSync(file, gzipSync(text.replace(/,"retention":\{.*?\}/, '')))
    }
    await using target = await Cluster.start({ port: 'auto', config: row.to ?? {} })
    await runCommand('snapshot', 'restore', file, '-b', target.bootstrapServers)
    return await settingOf(target, name)
  }
  const forever = { 'log.retention.hours': -1 }
  const ageMs = 30 * DAY_MS
  const rows: readonly (readonly [Row, string, string])[] = [
    [{}, 'retention.ms', WEEK],
    [{ to: forever }, 'retention.ms', '-1'],
    [{ from: forever }, 'retention.ms', '-1'],
    [{ to: { 'log.retention.minutes': 60 } }, 'retention.ms', WEEK],
    [{ ageMs }, 'retention.ms', '-1'],
    [{ ageMs: 7 * DAY_MS - 60_000 }, 'retention.ms', '-1'],
    [{ ageMs, from: forever, isOfOldRelease: true }, 'retention.ms', '-1'],
    [{ ageMs, own: { 'retention.ms': DAY_MS } }, 'retention.ms', '-1'],
    [{ ageMs, own: { 'retention.ms': 60 * DAY_MS } }, 'retention.ms', String(60 * DAY_MS)],
    [{ ageMs, own: { 'cleanup.policy': 'compact' } }, 'retention.ms', WEEK],
    [{ from: { 'log.cleanup.policy': 'compact' } }, 'cleanup.policy', 'compact'],
    [{ to: { 'log.cleanup.policy': 'compact' } }, 'cleanup.policy', 'delete'],
    [{ to: { 'log.retention.bytes': 9_000 } }, 'retention.bytes', '-1'],
    [{ own: { 'retention.bytes': 100 } }, 'retention.bytes', '-1'],
    [{ own: { 'retention.bytes': 9_000 } }, 'retention.bytes', '9000'],
  ]
  for (const [row, name, expected] of rows)
    t.equal(await restored(name, row), expected, JSON.stringify(row))
})

t.test('data with users and ACLs starts unprotected only on request', async (t) => {
  const { folder, run, start } = project(t)
  const sasl = ['--sasl', 'admin:secret']
  await start(...sasl, '--acl')
  await run('acl', 'create', '--allow-principal', 'ann', '--operation', 'read', '--topic', 'orders')
  await run('stop')
  const refused = (what: RegExp) => ({ code: 2, stderr: what })
  t.match(await start(), refused(/--sasl.*--acl.*--unprotected/s))
  t.match(await start(...sasl), refused(/--acl.*--unprotected/s))
  t.match(await start('--acl'), refused(/--sasl.*--unprotected/s))
  t.match(await start('--unprotected'), { code: 0, stderr: /ACCESS IS NOT CONTROLLED/ })
  await run('stop')
  t.match(await start(), refused(/--unprotected/), 'the request was for one start')
  const options = { storage: 'durable', dir: join(folder, 'data', 'default') } as const
  await t.rejects(Cluster.start(options), { code: 'UNPROTECTED_DATA' })
  rmSync(join(options.dir, RECORD), { force: true })
  t.match(await start(), refused(/--unprotected/), 'data of an earlier release')
  const taken = createServer().listen(0, '127.0.0.1')
  t.teardown(() => void taken.close())
  await once(taken, 'listening')
  const { port } = taken.address() as AddressInfo
  rmSync(join(options.dir, RECORD), { force: true })
  await t.rejects(Cluster.start({ ...options, port }), { code: 'UNPROTECTED_DATA' }, 'no listener')
  t.match(await start(...sasl, '--acl'), { code: 0 })
})

t.test("Kafka's server.properties decides on the protection of Kafka's directory", async (t) => {
  const { folder, run, start } = project(t)
  const dir = join(folder, 'kafka')
  await using first = await Cluster.start({ storage: 'durable', dir })
  await first.admin.setUserPassword({ user: 'ann', password: 'secret', mechanism: 'SCRAM-SHA-256' })
  await first.close()
  rmSync(join(dir, RECORD))
  const meta = join(dir, 'broker-1', 'meta.properties')
  writeFileSync(meta, `#\n${readFileSync(meta, 'utf8')}`)
  const properties = join(folder, 'server.properties')
  writeFileSync(properties, 'num.partitions=1')
  const refused = { code: 2, stderr: /--unprotected/ }
  t.match(await start('--dir', dir), refused)
  t.match(await start('--dir', dir, '--properties', properties), { code: 0 })
  await run('stop')
  t.match(await start('--dir', dir), refused)
})

t.test('a damaged snapshot of the metadata hides no user', async (t) => {
  const config = { 'metadata.log.max.record.bytes.between.snapshots': 1 }
  const options = { storage: 'durable', dir: t.testdir(), brokers: 1, config } as const
  const log = join(options.dir, 'broker-1', '__cluster_metadata-0')
  const snapshots = (): string[] =>
    readdirSync(log)
      .filter((name) => name.endsWith('.checkpoint'))
      .map((name) => join(log, name))
      .sort()
  await using first = await Cluster.start(options)
  await first.admin.setUserPassword({ user: 'ann', password: 'secret', mechanism: 'SCRAM-SHA-256' })
  await first.admin.createTopics({ name: 'later' })
  await eventually(() => snapshots().some((path) => readFileSync(path).includes('later')))
  await first.close()
  rmSync(join(options.dir, RECORD))
  truncateSync(snapshots().at(-1) as string, 100)
  await t.rejects(
    Cluster.start(options).then((it) => it.close()),
    { code: 'UNPROTECTED_DATA' },
  )
})

t.test('users that were deleted do not protect data of an earlier release', async (t) => {
  const options = { storage: 'durable', dir: t.testdir() } as const
  await using first = await Cluster.start(options)
  await first.admin.setUserPassword({ user: 'ann', password: 'secret', mechanism: 'SCRAM-SHA-256' })
  await first.admin.deleteUserPassword('ann', 'SCRAM-SHA-256')
  await first.close()
  rmSync(join(options.dir, RECORD))
  await t.resolves(Cluster.start(options).then((it) => it.close()))
})

t.test('a user who was created on an open cluster does not keep it from starting', async (t) => {
  const options = { storage: 'durable', dir: t.testdir() } as const
  await using first = await Cluster.start(options)
  await first.admin.setUserPassword({ user: 'ann', password: 'secret', mechanism: 'SCRAM-SHA-256' })
  await first.close()
  await t.resolves(Cluster.start(options).then((it) => it.close()))
})

t.test(
  'our folders are private, and a folder of --dir follows the umask',
  WITH_MODES,
  async (t) => {
    const before = process.umask(0o002)
    t.teardown(() => void process.umask(before))
    const { folder, run, start } = project(t)
    const modeOf = (path: string): string => (statSync(join(folder, path)).mode & 0o777).toString(8)
    const old = ['data', 'data/default', 'run', 'snapshots']
    for (const path of old) mkdirSync(join(folder, path))
    await start()
    t.same(old.map(modeOf), ['700', '700', '700', '700'])
    chmodSync(join(folder, 'snapshots'), 0o755)
    for (const name of ['seeded', './seed.gz']) await run('snapshot', 'save', name)
    t.same(['snapshots', 'snapshots/seeded.snapshot.gz', 'seed.gz'].map(modeOf), [
      '700',
      '600',
      '600',
    ])
    await run('stop')
    await start('--dir', 'own')
    t.same(['own', 'own/broker-1/meta.properties'].map(modeOf), ['775', '664'])
  },
)
