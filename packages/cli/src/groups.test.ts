// The commands for groups, with a consumer group (KIP-848).

import { Cluster } from '@actorlog/cluster-api'
import t from 'tap'
import { runCommand, type Said } from './testing/command-in-process.ts'

const cluster = await Cluster.start({ brokers: 1, port: 'auto' })
t.teardown(() => cluster.close())
const run = (...words: readonly string[]): Promise<Said> =>
  runCommand(...words, '-b', cluster.bootstrapServers)
const committed = async (): Promise<number[]> => {
  const [group] = await cluster.admin.describeGroups(['billing'])
  return (
    group?.offsets.flatMap(({ partition, committed }) =>
      committed === undefined ? [] : [partition],
    ) ?? []
  )
}

await cluster.admin.createTopics({ name: 'orders', partitions: 3 })
await cluster.producer().sendAll(
  'orders',
  [0, 1, 2].map((partition) => ({ partition, value: `${partition}` })),
)

t.test('consume joins a consumer group, which is listed, described and moved', async (t) => {
  const consume = () =>
    run('consume', 'orders', '-g', 'billing', '--group-protocol', 'consumer', '-n', '3', '-f', '%v')
  t.same([...(await consume()).stdout].sort(), ['0', '1', '2'])
  t.match((await run('group', 'list')).stdout, /^billing +Empty +consumer +consumer$/m)
  t.match(
    (await run('group', 'describe', 'billing')).stdout,
    /^billing +Empty +consumer group +uniform .* lag 0$/m,
  )
  t.match(await run('group', 'seek', 'billing', '--to', 'start', '--execute'), { code: 0 })
  t.match((await run('group', 'describe', 'billing', '--json')).json(), [
    { type: 'consumer', lag: 3 },
  ])
  t.match(await run('consume', 'orders', '--group-protocol', 'consumer'), { code: 2 })
})

t.test('nothing is deleted while a member reads', async (t) => {
  await using consumer = cluster.consumer({
    topics: 'orders',
    group: 'billing',
    groupProtocol: 'consumer',
  })
  for await (const _ of consumer) break
  t.match(await run('group', 'delete', 'billing', '--yes'), { code: 1, stderr: /has members/ })
  t.match(await run('group', 'offset-delete', 'billing', 'orders', '--yes'), {
    code: 1,
    stdout: /^orders-2 +GROUP_SUBSCRIBED_TO_TOPIC/m,
  })
  t.same(await committed(), [0, 1, 2])
})

t.test('offsets are deleted by partition or by topic, and then the group', async (t) => {
  const offsetDelete = (...words: string[]) => run('group', 'offset-delete', 'billing', ...words)
  t.match(await offsetDelete('orders'), { code: 2, stderr: /--yes/ })
  for (const wrong of ['orders:', 'orders:x', 'orders:0,3', 'nowhere'])
    t.not((await offsetDelete(wrong, '-y')).code, 0, wrong)
  t.same(await committed(), [0, 1, 2])
  t.equal((await offsetDelete('orders:1', '-y')).stdout, 'PARTITION  STATUS\norders-1   OK\n')
  t.same(await committed(), [0, 2])
  t.match((await offsetDelete('orders', '-y', '--json')).json(), [
    { status: 'OK' },
    { status: 'no offset' },
    { status: 'OK' },
  ])
  t.same(await committed(), [])
  t.match(await run('group', 'delete', 'billing', 'nobody', '-y'), {
    code: 6,
    stdout: /^billing +OK\nnobody +GROUP_ID_NOT_FOUND/m,
  })
  t.same(await cluster.admin.listGroups(), [])
})
