// A snapshot that release b580ac59 saved is restored whole.
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { Cluster } from 'actorlog'
import t from 'tap'

t.setTimeout(120_000)

const RELEASE = fileURLToPath(new URL('../../releases/0.1.0-b580ac59', import.meta.url))
const CLI = fileURLToPath(new URL('../../../packages/actorlog/src/cli.ts', import.meta.url))

t.test('the snapshot file of 0.1.0-b580ac59', async (t) => {
  await using cluster = await Cluster.start({ port: 'auto' })
  const { admin } = cluster
  const env = { ACTORLOG_HOME: t.testdir() }
  const run = async (...words: string[]) =>
    (
      await promisify(execFile)(process.execPath, [CLI, ...words, '-b', cluster.bootstrapServers], {
        env,
      })
    ).stdout
  await run('snapshot', 'restore', join(RELEASE, 'seed.snapshot.gz'))

  const lines = await run(
    'consume',
    '-r',
    '.',
    '-e',
    '-f',
    '%t %p %o %d %K:%k{hex} %V:%v{hex} %h\n',
  )
  t.strictSame(
    lines.split('\n').sort(),
    readFileSync(join(RELEASE, 'seed.expected.txt'), 'utf8').split('\n').sort(),
  )
  const topics = []
  for (const { name, partitions } of await admin.listTopics()) {
    const settings = await admin.describeConfigs({ type: 'topic', name })
    const own = settings.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
    topics.push([name, partitions, ...own.map((it) => `${it.name}=${it.value}`).sort()].join(' '))
  }
  t.strictSame(topics, [
    'empty 2',
    'orders 2 min.insync.replicas=1 retention.ms=-1',
    'payments 1 retention.ms=-1',
    'users 1 cleanup.policy=compact',
  ])
  const [billing] = await admin.describeGroups(['billing'])
  t.strictSame(
    billing?.offsets.map((it) => `${it.topic}-${it.partition} at ${it.committed}, lag ${it.lag}`),
    ['orders-0 at 1, lag 1', 'payments-0 at 1, lag 1'],
  )
})
