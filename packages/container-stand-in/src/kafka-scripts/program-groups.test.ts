// A change of the offsets of a processor, an entity or a workflow would have no effect, so our commands refuse it.

import { Cluster } from '@actorlog/cluster-api'
import { entity, processor, StatefulSystem, workflow } from '@actorlog/stateful-system'
import t from 'tap'
import { runCommand } from '../testing/commands.ts'

t.setTimeout(120_000)

const cluster = await Cluster.start({ port: 'auto', console: true, brokers: 1 })
t.teardown(() => cluster.close())
const run = (...words: string[]) => runCommand(...words, '-b', cluster.bootstrapServers)
const seek = (group: string, ...more: string[]) =>
  run('group', 'seek', group, '--to', 'start', ...more)
const offsetsOf = async (group: string) =>
  (await cluster.admin.describeGroups([group]))[0]?.offsets.map(({ committed }) => committed)

await cluster.admin.createTopics({ name: 'orders', partitions: 2 })
await cluster.producer().send('orders', { partition: 1, key: 'cart', value: 'tea' })
{
  await using system = await StatefulSystem.start({ workers: 0, cluster })
  const account = entity('account', { partitions: 2, on: { open() {} } })
  const trip = workflow('trip', { partitions: 1, async run() {} })
  await Promise.all([system.run(account), system.run(trip)])
  await system.entity(account, 'ada').ask.open()
  await system.workflow(trip, 't').start()
  await new Promise<void>((resolve) => {
    void system.run(processor('totals', { input: 'orders', process: () => resolve() }))
  })
}

const PROGRAMS = [
  ['totals', 'orders', /processor totals keeps its position.*a new name/s],
  ['entity.account', 'entity.account.inbox', /entity account .*entity dead-letters account/s],
  ['entity.workflow.trip', 'entity.workflow.trip.inbox', /workflow trip .*workflow list trip/s],
] as const

for (const [group, topic, stderr] of PROGRAMS)
  t.test(`the offsets of ${group} are not changed`, async (t) => {
    const before = await offsetsOf(group)
    for (const words of [[], ['--execute'], ['--topic', topic, '--execute']])
      t.match(await seek(group, ...words), { code: 1, stderr })
    t.match(await run('group', 'offset-delete', group, topic, '-y'), { code: 1, stderr })
    const response = await fetch(`${cluster.http.url}/v1/console/group/seek`, {
      method: 'POST',
      headers: { authorization: `Bearer ${cluster.http.token}` },
      body: JSON.stringify({ group, to: 'earliest' }),
    })
    t.match([response.status, await response.json()], [409, { code: 'OFFSETS_NOT_USED' }])
    t.strictSame(await offsetsOf(group), before)
  })

t.test('a group that only has such a name is moved', async (t) => {
  await cluster.admin.createTopics({ name: 'billing-changelog', partitions: 1 })
  await cluster.producer().send('billing-changelog', { key: 'progress', value: 'half' })
  for (const group of ['entity.shop', 'billing', 'no topic has this name'])
    t.equal((await seek(group, '--topic', 'orders', '--execute')).code, 0, group)
})

t.test("Kafka's script moves the offsets, and a program's group can be deleted", async (t) => {
  const script = ['kafka-consumer-groups', '--bootstrap-server', cluster.bootstrapServers]
  const reset = ['--group', 'totals', '--reset-offsets', '--topic', 'orders', '--to-earliest']
  t.equal((await runCommand(...script, ...reset, '--execute')).code, 0)
  t.strictSame(await offsetsOf('totals'), [0n, 0n])
  t.match(await run('group', 'delete', 'totals', '-y'), { code: 0, stderr: /it goes on there/ })
  t.match((await seek('totals', '--topic', 'orders')).stderr, /has no effect/)
})
