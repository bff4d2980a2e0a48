// Lag and the last records where offsets hold none: behind markers, in aborted transactions, after compaction.

import { eventually } from '@actorlog/assert/eventually'
import { searchSize } from '@actorlog/assert/long-tests'
import { Cluster } from '@actorlog/cluster-api'
import t, { containing } from 'tap'
import { runCommand } from './testing/command-in-process.ts'

t.setTimeout(300_000)
const config = { 'log.cleaner.backoff.ms': 20, 'log.initial.task.delay.ms': 0 }
const cluster = await Cluster.start({ port: 'auto', http: true, config })
t.teardown(() => cluster.close())
const { admin } = cluster
const run = (...words: string[]) => runCommand(...words, '-b', cluster.bootstrapServers)
const commit = (group: string, topic: string, offset: number) =>
  admin.alterGroupOffsets(group, [{ topic, partition: 0, offset: BigInt(offset) }])
const tail = async (topic: string, count: number, ...flags: string[]) =>
  (await run('consume', topic, '--tail', `${count}`, '-e', '-f', '%v ', ...flags)).stdout
const get = (path: string) =>
  fetch(`${cluster.http?.url}${path}`, {
    headers: { authorization: `Bearer ${cluster.http?.token}` },
  })
const producer = cluster.producer({ transactionalId: 'writer' })

async function transact(topic: string, end: 'commit' | 'abort', values: readonly string[]) {
  const transaction = await producer.transaction()
  await Promise.all(values.map((value) => transaction.send(topic, { value })))
  await transaction[end]()
  const endFor = async (isolation: 'read_committed' | 'read_uncommitted') =>
    (await admin.listOffsets([{ topic, partition: 0 }], 'latest', { isolation }))[0]?.offset
  await eventually(
    async () => (await endFor('read_committed')) === (await endFor('read_uncommitted')),
  )
}

async function lagsFrom(topic: string, offsets: readonly number[]) {
  for (const offset of offsets) await commit(`${topic}-${offset}`, topic, offset)
  return (await admin.describeGroups(offsets.map((offset) => `${topic}-${offset}`))).map(
    ({ lag }) => Number(lag),
  )
}

t.test('markers and aborted records are no lag, and an open transaction is', async (t) => {
  await admin.createTopics({ name: 'tx' })
  await transact('tx', 'commit', ['a', 'b', 'c'])
  t.equal(await tail('tx', 1), 'c ')
  await transact('tx', 'commit', ['d'])
  await transact('tx', 'abort', Array(40).fill('no'))
  t.same(await lagsFrom('tx', [0, 3, 4, 5, 20, 47, 99]), [4, 1, 1, 0, 0, 0, 0])
  t.match(await admin.describeGroups(['tx-5'], { lag: 'offsets' }), [{ lag: 42n }])
  t.equal(await tail('tx', 2, '--read-committed'), 'c d ')
  t.equal(await tail('tx', 9, '--read-committed'), 'a b c d ')
  t.equal(await tail('tx', 2, '--isolation-level', 'read_uncommitted'), 'no no ')
  await cluster.until.lag('tx-5')
  t.equal((await run('wait', 'lag', 'tx-5')).code, 0)
  t.match((await run('group', 'describe', 'tx-3')).stdout, / lag 1\n/)
  t.match((await run('bench', 'consume', 'tx', '--json')).json(), [{ records: 4 }])
  const metrics = await (await get('/metrics')).text()
  t.match(
    metrics,
    containing('kafka_consumergroup_lag{consumergroup="tx-5",topic="tx",partition="0"} 0\n'),
  )
  t.match(
    metrics,
    containing('kafka_consumergroup_group_lag_seconds{group="tx-5",topic="tx",partition="0"} 0\n'),
  )

  const open = await producer.transaction()
  await open.send('tx', { value: 'open' })
  await cluster.producer().send('tx', { value: 'behind' })
  t.same(await lagsFrom('tx', [5, 48]), [2, 1])
  t.equal(await tail('tx', 1, '--read-committed'), 'd ')
  await open.abort()
  await cluster.until.lag('tx-5', 1)
})

t.test('an aborted transaction of many reads is no lag; a long backlog is a bound', async (t) => {
  await admin.createTopics({ name: 'long' })
  await transact('long', 'abort', Array(3000).fill('x'.repeat(1000)))
  t.same(await lagsFrom('long', [0]), [0])
  await cluster.producer().sendAll('long', Array(30_000).fill({ value: 'x'.repeat(50) }))
  await commit('behind', 'long', 3001)
  t.match(await admin.describeGroups(['behind']), [
    { offsets: [{ lag: 30_000n, isLagUpperBound: true }] },
  ])
})

t.test('records that were compacted away or deleted are no lag', async (t) => {
  const config = { 'cleanup.policy': 'compact', 'segment.ms': 1, 'min.cleanable.dirty.ratio': 0 }
  await admin.createTopics([{ name: 'compacted', config }, { name: 'trimmed' }])
  const plain = cluster.producer()
  const records = Array.from({ length: 100 }, (_, n) => ({
    key: n === 0 ? 'first' : 'same',
    value: `${n}`,
  }))
  await plain.sendAll('compacted', records)
  await plain.send('compacted', { key: 'last', value: 'last', timestamp: Date.now() + 1000 })
  await eventually(
    async () => (await run('consume', 'compacted', '-e', '-f', '%v ')).stdout === '0 99 last ',
    { intervalMs: 20 },
  )
  t.same(await lagsFrom('compacted', [0, 1, 100]), [3, 2, 1])
  t.equal(await tail('compacted', 3), '0 99 last ')
  await plain.sendAll('trimmed', records)
  await admin.deleteRecords([{ topic: 'trimmed', partition: 0, before: 90n }])
  t.same(await lagsFrom('trimmed', [0, 95]), [10, 5])
})

t.test('a share group that has accepted every record has no lag', async (t) => {
  await admin.createTopics({ name: 'jobs' })
  await transact('jobs', 'commit', ['1', '2', '3', '4', '5'])
  await admin.alterShareGroupOffsets('workers', [{ topic: 'jobs', partition: 0, offset: 0n }])
  t.match(await admin.describeGroups(['workers']), [{ lag: 5n }])
  t.equal(
    (await run('consume', 'jobs', '--share', '-g', 'workers', '-e', '-f', '%v')).stdout,
    '12345',
  )
  t.equal((await run('wait', 'lag', 'workers')).code, 0)
  await cluster.until.lag('workers')
  await transact('jobs', 'abort', ['no'])
  t.match(await admin.describeGroups(['workers']), [{ lag: 0n }])
  await transact('jobs', 'commit', ['6'])
  t.match(await admin.describeGroups(['workers']), [{ lag: 1n }])
})

t.test('more groups than fit in one request are described, saved and scraped', async (t) => {
  const names = Array.from({ length: searchSize(600, 10_000) }, (_, n) => `many-${n}`)
  await cluster.producer().send('many', { value: 'x' })
  for (let at = 0; at < names.length; at += 200)
    await Promise.all(names.slice(at, at + 200).map((group) => commit(group, 'many', 0)))
  t.same(
    (await admin.describeGroups(names)).map(({ group, lag }) => [group, lag]),
    names.map((group) => [group, 1n]),
  )
  t.equal(
    (await (await get('/metrics')).text()).match(/^kafka_consumergroup_lag\{.*"many".* 1$/gm)
      ?.length,
    names.length,
  )
  const [saved] = (await run('snapshot', 'save', `${t.testdir()}/many.gz`, '--json')).json()
  t.match(saved, { groups: (await admin.listGroups()).length })
  const failed: string[] = []
  t.match(
    await admin.describeGroups(['none', 'many-1'], { onError: (group) => failed.push(group) }),
    [{ group: 'many-1' }],
  )
  t.same(failed, ['none'])
})
