// Processors with keyed state. Windows and kills are in test/src/processors.

import { rejects, throws } from 'node:assert/strict'
import { eventually } from '@actorlog/assert/eventually'
import { isAboutSpeed } from '@actorlog/runtime/actors'
import { processor } from '@actorlog/stateful-system'
import t from 'tap'
import { System } from '../../actors/system.ts'
import { Cluster } from '../../cluster/cluster.ts'
import { orders, strict, sums } from '../fixtures/shop.ts'

t.test('two systems share the partitions, and state moves with them', async (t) => {
  await using cluster = await Cluster.start()
  await using first = await System.start({ workers: 1, cluster })
  await rejects(first.run(sums), { code: 'UNKNOWN_TOPIC_OR_PARTITION' })
  await cluster.admin.createTopics([orders, { name: 'sums' }])
  const producer = cluster.producer()
  const consumer = cluster.consumer({
    topics: 'sums',
    from: 'earliest',
    isolation: 'read_committed',
  })
  const outputs = consumer[Symbol.asyncIterator]()
  const keys = ['a', 'b', 'c']
  const round = async (value: number) => {
    await producer.sendAll(
      orders,
      keys.map((key, partition) => ({ key, partition, value })),
    )
    const seen: string[] = []
    while (value !== 0 && seen.length < 3)
      seen.push(Buffer.from((await outputs.next()).value.value).toString())
    return seen.sort()
  }

  const one = await first.run(sums)
  t.same(one.partitions, [0, 1, 2])
  t.same(await round(1), ['a=1', 'b=1', 'c=1'])
  await using second = await System.start({ workers: 0, cluster })
  const two = await second.run(sums)
  await eventually(() => one.partitions.length + two.partitions.length === 3, { intervalMs: 0 })
  t.ok(one.partitions.length > 0 && two.partitions.length > 0)
  t.same(await round(2), ['a=3', 'b=3', 'c=3'])
  await round(0)
  t.same(await round(4), ['a=4', 'b=4', 'c=4'])
  await first.close()
  t.same(await round(5), ['a=9', 'b=9', 'c=9'])
  const settings = await cluster.admin.describeConfigs({ type: 'topic', name: 'sums-changelog' })
  t.equal(settings.find(({ name }) => name === 'cleanup.policy')?.value, 'compact')

  await producer.send('orders', { partition: 0, key: 'a', value: 'not JSON' })
  t.equal(Buffer.from((await outputs.next()).value.value).toString(), 'invalid 5')
  const failure = new Promise((resolve) =>
    second.watch((event) => isAboutSpeed(event) || resolve(event)),
  )
  await second.run(strict)
  t.match(await failure, {
    type: 'actorFailed',
    name: 'strict',
    error: { message: /orders-0 at offset 5/ },
  })
})

t.test('a wrong definition is named', async () => {
  const process = () => {}
  throws(() => processor('a b', { input: 't', process }), /name/)
  throws(() => processor('a', { input: 't', process, window: { size: 0 } }), /'size'/)
  throws(() => processor('a', { input: 't', process, late: process }), /no 'window'/)
})
