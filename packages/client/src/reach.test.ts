// Waiting for a position, on virtual time.

import { endTransactionBatch } from '@actorlog/records'
import t from 'tap'
import { clientWorld } from './testing/client-world.ts'
import { fill, numbered, reading } from './testing/reading.ts'
import { ClusterView } from './wire/cluster-view.ts'

const place = { topic: 'orders', partition: 0 }
const marker = () =>
  endTransactionBatch({
    type: 'commit',
    producerId: 1,
    producerEpoch: 0,
    coordinatorEpoch: 0,
    timestamp: 1,
  })

for (const group of [undefined, 'billing']) {
  t.test(`reaches the end behind a marker, ${group ? 'in' : 'without'} a group`, async (t) => {
    const { cluster, client, until, end } = await clientWorld()
    cluster.createTopic('orders', 2)
    const log = cluster.log('orders', 0)
    fill(log, numbered(3))
    log.put(marker())
    const consumer = client.consumer({
      topics: 'orders',
      from: 'earliest',
      ...(group && { group }),
    })
    const reached = consumer.reach('latest')
    const { values } = reading(consumer)
    t.same(await until(reached), [
      { ...place, offset: 4n },
      { ...place, partition: 1, offset: 0n },
    ])
    t.same(values, numbered(3))
    const later = consumer.reach([{ ...place, offset: 5n }])
    log.put(marker())
    t.same(await until(later), [{ ...place, offset: 5n }])
    t.equal(await end(), 0)
  })
}

t.test('a record that the loop holds is not reached, and a wait can end otherwise', async (t) => {
  const { cluster, client, until, end } = await clientWorld()
  cluster.createTopic('orders', 1)
  fill(cluster.log('orders', 0), numbered(1))
  const consumer = client.consumer({ topics: 'orders', from: 'earliest' })
  await until(consumer[Symbol.asyncIterator]().next())
  const first = [{ ...place, offset: 1n }]
  await t.rejects(until(consumer.reach(first, { timeout: '5s' })), {
    code: 'TIMED_OUT',
    message: /orders-0 is at offset 0 of 1/,
  })
  await t.rejects(
    consumer.reach([{ ...place, partition: 7, offset: 0n }]),
    /orders-7 is not assigned/,
  )
  await t.rejects(consumer.reach([place] as never), { code: 'INVALID_ARGUMENT' })
  const stop = new AbortController()
  const aborted = t.rejects(consumer.reach(first, { signal: stop.signal }), /enough/)
  stop.abort(new Error('enough'))
  await aborted
  const closed = t.rejects(consumer.reach(first), { code: 'CLOSED' })
  t.equal(await end(), 0)
  await closed
})

t.test('reading ten times the partitions to their end takes ten times the lookups', async (t) => {
  const lookups = async (count: number): Promise<number> => {
    const { cluster, client, until, end } = await clientWorld()
    cluster.createTopic('orders', count)
    for (let at = 0; at < count; at++) fill(cluster.log('orders', at), numbered(1))
    const calls = t.capture(ClusterView.prototype, 'topic', ClusterView.prototype.topic)
    const consumer = client.consumer({ topics: 'orders', from: 'earliest' })
    const reached = consumer.reach('latest')
    const { values } = reading(consumer)
    await until(reached)
    t.equal(values.length, count)
    calls.restore()
    await end()
    return calls().length
  }
  const [few, many] = [await lookups(20), await lookups(200)]
  t.ok(many <= 12 * few, `${few} and ${many}`)
})
