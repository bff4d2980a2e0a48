// `consume --share`, and the group commands on share groups.

import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { runCommand } from './testing/command-in-process.ts'

const cluster = await Cluster.start({
  brokers: 2,
  port: 'auto',
  config: { 'offsets.topic.num.partitions': 1, 'share.coordinator.state.topic.num.partitions': 2 },
})
t.teardown(() => cluster.close())
const run = (...words: string[]) => runCommand(...words, '-b', cluster.bootstrapServers)
await cluster.admin.createTopics({ name: 'jobs', partitions: 2 })
const producer = cluster.producer()
for (const [at, value] of [...'abcdefgh'].entries())
  await producer.send('jobs', { value, partition: at % 2 })

async function consumed(group: string, ...words: string[]) {
  const { code, stdout, stderr } = await run(
    'consume',
    'jobs',
    '--share',
    '-g',
    group,
    '-f',
    '%v',
    ...words,
  )
  t.equal(code, 0, stderr)
  return [...stdout].sort().join('')
}

t.test('a new group starts at the start, and each record is printed once', async (t) => {
  const first = await consumed('once', '-n', '3')
  const { json } = await run('consume', 'jobs', '--share', '-g', 'once', '-e', '--json')
  const rest = json() as { value: string; deliveryCount: number }[]
  t.equal([...first, ...rest.map(({ value }) => value)].sort().join(''), 'abcdefgh')
  t.same(
    new Set(rest.map((it) => it.deliveryCount)),
    new Set([1]),
    '-n locks no more than it prints',
  )
  t.equal(await consumed('once', '-e'), '')
  t.equal(await consumed('late', '-e', '-o', 'end'), '')
})

t.test('released records stay, and the group commands work', async (t) => {
  await consumed('managed', '-n', '2', '--release')
  t.match((await run('group', 'describe', 'managed')).stdout, /lag 8\n.*START-OFFSET/s)
  t.match((await run('group', 'list')).stdout, /managed +Empty +share/)
  t.match(await run('group', 'seek', 'managed', '--to-offset', '3', '--execute'), { code: 0 })
  t.equal(await consumed('managed', '-e', '--reject'), 'gh')
  t.match(await run('group', 'offset-delete', 'managed', 'jobs', '-y'), { code: 0 })
  t.match(await cluster.admin.describeGroups(['managed']), [{ offsets: { length: 0 } }])
  t.match(await run('group', 'delete', 'managed', '-y'), { code: 0 })
  t.notMatch((await run('group', 'list')).stdout, /managed/)
})

t.test('flags that do not apply are refused', async (t) => {
  const share = ['--share', '-g', 'g']
  for (const [words, message] of [
    [['--share'], /needs a group/],
    [['--reject'], /need --share/],
    [[...share, '-p', '0'], /omit -p/],
    [[...share, '-o', '5'], /start or end/],
    [[...share, '--read-committed'], /share.isolation.level/],
  ] as const) {
    t.match(await run('consume', 'jobs', ...words), { code: 2, stderr: message })
  }
})
