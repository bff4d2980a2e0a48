// A topic that must keep its records may have been created by another client, with the brokers' retention.

import { actor } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'

const cluster = await Cluster.start({ port: 'auto', config: { 'log.retention.bytes': 1_000_000 } })
t.teardown(() => cluster.close())

async function spawnWith(journal: string, topics = {}): Promise<void> {
  await using system = await System.start({ workers: 0, cluster })
  await system.spawn(actor(journal, { journal, topics, state: () => ({ n: 0 }), on: {} }), 'a')
}

async function retentionOf(name: string): Promise<unknown[]> {
  const all = await cluster.admin.describeConfigs({ type: 'topic', name })
  return ['retention.ms', 'retention.bytes'].map((key) => all.find((it) => it.name === key)?.value)
}

t.test('an inherited limit is lifted, and a chosen one stays', async (t) => {
  await cluster.admin.createTopics([
    { name: 'plain' },
    { name: 'own', config: { 'retention.ms': 86_400_000 } },
    { name: 'declared' },
  ])
  await spawnWith('plain')
  t.same(await retentionOf('plain'), ['-1', '-1'])
  await spawnWith('own')
  t.same(await retentionOf('own'), ['86400000', '-1'])
  await spawnWith('declared', { config: { 'retention.bytes': 1_000_000 } })
  t.same(await retentionOf('declared'), ['-1', '1000000'])
})

t.test('a topic whose limit may not be lifted is refused', async (t) => {
  await cluster.admin.createTopics({ name: 'guarded' })
  const error = 'TOPIC_AUTHORIZATION_FAILED'
  await using _refusal = await cluster.chaos.respond('IncrementalAlterConfigs', { error })
  await t.rejects(spawnWith('guarded'), {
    message: /has the brokers' retention.ms and retention.bytes/,
  })
})
