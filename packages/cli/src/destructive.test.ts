// Calls that delete, move or overwrite take no default from what they do not understand.

import { join } from 'node:path'
import { Cluster } from '@actorlog/cluster-api'
import t, { containing } from 'tap'
import { runCommand } from './testing/command-in-process.ts'

const cluster = await Cluster.start({ port: 'auto', console: true })
t.teardown(() => cluster.close())
// biome-ignore lint/suspicious/noExplicitAny: these are the calls of a program without types
const untyped: any = cluster
const { admin } = untyped
const place = { topic: 'orders', partition: 0 }
await cluster.producer().sendAll('orders', [{ value: 'a' }, { value: 'b' }])
await admin.alterGroupOffsets('app', [{ ...place, offset: 1n }])

t.afterEach(async (t) => {
  const [group] = await admin.describeGroups(['app'])
  if (group.lag !== 1n || group.offsets[0].committed !== 1n) t.fail('something was changed')
})

t.test('the library', async (t) => {
  const topic = { type: 'topic', name: 'orders' }
  const calls = [
    async () => admin.deleteRecords(await admin.listOffsets([place], 'latest')),
    async () => admin.deleteRecords(await admin.listOffsets([place], new Date(Date.now() + 1e6))),
    () => admin.deleteRecords([{ ...place, before: new Date() }]),
    () => admin.deleteRecords([{ ...place, before: undefined }]),
    () => admin.deleteRecords([place], { before: 1n }),
    () => admin.deleteRecords([{ topic: 'orders', partition: null }]),
    () => admin.deleteTopics(['orders'], { validateOnly: true }),
    () => admin.deleteTopics('orders', 'other'),
    () => admin.deleteGroups(['app'], { dryRun: true }),
    () => admin.deleteGroups([undefined]),
    () => admin.createPartitions('orders', 2, { validateOnly: true }),
    () => admin.alterGroupOffsets('app', [{ ...place, committed: 2n }]),
    () => admin.alterGroupOffsets('app', [{ ...place, offset: null }]),
    () => admin.removeGroupMembers('app', { members: ['one'] }),
    () => admin.reassignPartitions([{ ...place, to: [1] }]),
    () => admin.moveReplicas(1, [{ ...place, dir: '/a' }]),
    () => admin.electLeaders('UNCLEAN'),
    () => admin.electLeaders('unclean', { topic: 'orders' }),
    () => admin.alterConfigs({ type: 'broker', id: 1 }, []),
    () => admin.alterConfigs(topic, [{ name: 'retention.ms', operation: 'remove', value: '1' }]),
    () => admin.alterConfigs(topic, [{ name: 'retention.ms', op: 'delete', value: '1' }]),
    () => admin.alterConfigs(topic, [], { dryRun: true }),
    () => admin.upgradeFeatures({}, { validateOnly: 'true' }),
    () => admin.alterQuotas({ user: 'a' }, { producer_byte_rate: undefined }),
    () => admin.deleteAcls({ principal: undefined }),
    () => admin.deleteAcls([]),
    () => untyped.reset({ topics: ['other'] }),
    () => untyped.drainBroker(1, { dryRun: true }),
    () => untyped.removeBroker(1, { validateOnly: true }),
  ]
  for (const call of calls) await t.rejects(call(), { code: 'INVALID_ARGUMENT' }, String(call))
  const [found] = await admin.listOffsets([place], { last: 1 })
  t.match(await admin.deleteRecords([{ ...found, before: found.offset }]), [{ logStartOffset: 1n }])
})

t.test('the HTTP API', async (t) => {
  const requests = [
    ['DELETE', '/v1/console/topics?topic=orders&partition=1', '', 'partition: unknown field'],
    ['DELETE', '/v1/console/topics?topic=orders&topic=b', '', 'topic: given more than once'],
    ['DELETE', '/v1/faults?id=f1', '', 'id: unknown field'],
    ['DELETE', '/v1/brokers/1', '{"validateOnly":true}', 'validateOnly: unknown field'],
    ['POST', '/v1/chaos', '{"verb":"kill","brokers":[1],"for":"1s"}', 'for: unknown field'],
    ['POST', '/v1/stop', '{"broker":1}', 'broker: unknown field'],
    ['POST', '/v1/stop', '[1]', 'not a JSON object'],
    [
      'POST',
      '/v1/faults',
      `{"kind":"kill","target":${'['.repeat(8000)}${']'.repeat(8000)}}`,
      'nested',
    ],
  ] as const
  const headers = { authorization: `Bearer ${cluster.http?.token}` }
  for (const [method, path, body, error] of requests) {
    const response = await fetch(`${cluster.http?.url}${path}`, { method, body, headers })
    t.match(
      [response.status, await response.json()],
      [400, { error: containing(error) }],
      `${method} ${path}`,
    )
  }
})

t.test('files', async (t) => {
  const folder = t.testdir({
    plan: JSON.stringify({ partitions: [{ ...place, replicas: [1], log_dir: ['/a'] }] }),
    trim: JSON.stringify({ dryRun: true, partitions: [{ ...place, offset: -1 }] }),
  })
  const run = (...words: string[]) => runCommand(...words, '-b', cluster.bootstrapServers)
  t.match(await run('partition', 'reassign', '--plan', join(folder, 'plan')), {
    code: 2,
    stderr: /did you mean "log_dirs"/,
  })
  t.match(await run('topic', 'trim', '-y', '--offset-json-file', join(folder, 'trim')), {
    code: 2,
    stderr: /dryRun/,
  })
})
