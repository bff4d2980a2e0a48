// A data directory on its way from the default Kafka version to 4.4, and one from a later release. Apache Kafka takes
// turns with us on such directories in test/compatibility/directories.
import { appendFileSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { ClusterOptions } from '@actorlog/cluster-api'
import { Cluster } from '@actorlog/cluster-api'
import { encodeBatch } from '@actorlog/metadata'
import t, { containing } from 'tap'
import { startOptions } from './start/start-flags.ts'
import { runCommand } from './testing/command-in-process.ts'

t.setTimeout(120_000)

const LIMIT = 'max.decompressed.message.bytes'

const IO = { env: {}, stderr: process.stderr } as never

const start = (dir: string, options: ClusterOptions = {}) =>
  Cluster.start({ port: 'auto', storage: 'durable', dir, ...options })
const run = (cluster: Cluster, ...words: string[]) =>
  runCommand(...words, '-b', cluster.bootstrapServers)

async function levelsOf(cluster: Cluster): Promise<(number | undefined)[]> {
  const features = await cluster.admin.describeFeatures()
  return ['metadata.version', 'share.version'].map(
    (name) => features.find((it) => it.name === name)?.level,
  )
}

t.test('a directory is raised only with the flag, and then needs none', async (t) => {
  const dir = t.testdir()
  {
    await using cluster = await start(dir)
    await cluster.producer().send('orders', { value: 'kept' })
    t.equal((await run(cluster, 'feature', 'upgrade')).stderr, 'nothing to upgrade\n')
    t.match(await run(cluster, 'config', 'set', '-t', 'orders', `${LIMIT}=9`), {
      code: 1,
      stderr: /--kafka-version 4\.4/,
    })
    t.match(await run(cluster, 'config', 'set', `${LIMIT}=9`), {
      code: 2,
      stderr: /--kafka-version 4\.4/,
    })
  }
  {
    await using cluster = await start(dir, { kafkaVersion: '4.4' })
    t.same(await levelsOf(cluster), [30, 1], 'the flag alone changes no level')
    t.equal((await run(cluster, 'config', 'set', `${LIMIT}=9999`)).code, 0)
    await run(cluster, 'feature', 'upgrade')
  }
  const set = [`log.dirs=${t.testdirName}/missing,${dir}`, `${LIMIT}=99`]
  t.match(await startOptions(IO, { useLogDirs: true, config: false, set }), {
    kafkaVersion: '4.4',
    properties: { [LIMIT]: '99' },
  })
  for (const kafkaVersion of [undefined, '4.3', '3.9'] as const) {
    await using cluster = await start(
      dir,
      kafkaVersion ? { kafkaVersion } : { config: { [LIMIT]: 99 } },
    )
    if (kafkaVersion !== '3.9') t.same(await levelsOf(cluster), [33, 2])
    t.equal(/UnregisterController/.test((await run(cluster, 'api-versions')).stdout), !kafkaVersion)
    t.match((await run(cluster, 'consume', 'orders', '-n', '1')).stdout, containing('kept'))
  }
})

t.test('a range of hosts gets a warning only where it never matches', async (t) => {
  const words = ['acl', 'add', '--deny-principal', 'User:ann', '--deny-host', '10.0.0.0/8']
  const warningOf = async (kafkaVersion: '4.3' | '4.4') => {
    const config = {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': true,
    }
    await using cluster = await Cluster.start({ brokers: 1, port: 'auto', kafkaVersion, config })
    return (await run(cluster, ...words, '--operation', 'read', '--topic', 'orders')).stderr
  }
  t.match(await warningOf('4.3'), /never matches: a range needs --kafka-version 4\.4/)
  t.notMatch(await warningOf('4.4'), /never matches|error/)
})

t.test(
  'a topic of the configuration file has settings of 4.4 only with that version',
  async (t) => {
    const folder = t.testdir({ 'c.yaml': `topics: [{ name: a, config: { ${LIMIT}: 9 } }]` })
    const flags = { memory: true, config: join(folder, 'c.yaml') }
    await t.rejects(startOptions(IO, flags), {
      message: /c\.yaml: topics\.0\.config: .*version 4\.4/,
    })
    t.match(await startOptions(IO, { ...flags, kafkaVersion: '4.4' }), { kafkaVersion: '4.4' })
  },
)

t.test('the flag lets a scenario have what 4.4 has brought', async (t) => {
  const folder = t.testdir({
    'run.yaml': `{ topics: [{ name: a, config: { ${LIMIT}: 9 } }], heal: { within: soon } }`,
    'sim.yaml': 'workloads: [{ kind: dead-letters }]',
  })
  const errorOf = async (...words: string[]) => (await runCommand(...words)).stderr
  const [run, flag] = [['chaos', 'run', join(folder, 'run.yaml')], '--kafka-version=4.4'] as const
  t.match(await errorOf(...run, '--', 'true'), /needs --kafka-version 4\.4/)
  t.match(await errorOf(...run, flag, '--', 'true'), /heal\.within/, 'only a later field is wrong')
  t.match(
    await errorOf('sim', join(folder, 'sim.yaml'), flag),
    /dead-letters needs at least one topic/,
  )
})

t.test('a directory of a later release is refused, and stays as it is', async (t) => {
  const dir = t.testdir()
  await (await start(dir)).close()
  const later = {
    type: 'featureLevel',
    body: { name: 'metadata.version', featureLevel: 34 },
  } as const
  appendFileSync(
    join(dir, 'broker-1/__cluster_metadata-0', `${'0'.repeat(20)}.log`),
    encodeBatch([later], 30, 0),
  )
  const files = () =>
    readdirSync(dir, { recursive: true, encoding: 'utf8' }).map((name) => [
      name,
      statSync(join(dir, name)).mtimeMs,
    ])
  const before = files()
  await t.rejects(start(dir), {
    code: 'UNKNOWN_RELEASE',
    message: /Kafka 4\.5 or later \(metadata.version 34\).* up to 4\.4/,
  })
  t.same(files(), before)
})
