// A deposed leader goes on answering as if it led, and lacks the records of its successor.

import t from 'tap'
import { PartitionFlow } from './consumer/partition-flow.ts'
import { clientWorld } from './testing/client-world.ts'
import { answerers } from './testing/memory-answers.ts'
import { fill, reading } from './testing/reading.ts'

t.test('a seek beyond the end of a deposed leader is not reset', async (t) => {
  const events: string[] = []
  const { cluster, client, world, end } = await clientWorld(2, {
    onEvent: ({ type }) => void events.push(type),
  })
  const { id: topicId } = cluster.createTopic('orders')
  const log = cluster.log('orders')
  let isDeposed = false
  cluster.intercept = ({ api, broker, body, version }) => {
    const place = { partitionIndex: 0, errorCode: 0 }
    if (api === 'Metadata') {
      const leader = { leaderId: log.leader, leaderEpoch: log.leaderEpoch }
      const partitions = [{ ...place, ...leader, replicaNodes: [1, 2], isrNodes: [1, 2] }]
      const usual = answerers[api]?.(cluster, broker, body, version) as object
      return {
        answer: { ...usual, topics: [{ errorCode: 0, name: 'orders', topicId, partitions }] },
      }
    }
    if (!isDeposed || broker !== 1) return undefined
    if (api === 'ListOffsets')
      return { answer: { topics: [{ name: 'orders', partitions: [{ ...place, offset: 0 }] }] } }
    const outOfRange = { ...place, errorCode: 1, highWatermark: 0, records: new Uint8Array() }
    if (api === 'Fetch') return { answer: { responses: [{ topicId, partitions: [outOfRange] }] } }
    return undefined
  }
  const consumer = client.consumer({ topics: 'orders' })
  const { values } = reading(consumer)
  await world.pass(1000)
  consumer.pause()
  await world.pass(1000)
  isDeposed = true
  log.elect(2)
  fill(log, ['a', 'b', 'c'])
  consumer.seek({ topic: 'orders', partition: 0 }, 1n)
  consumer.resume()
  await world.pass(2000)
  t.same(values, ['b', 'c'])
  t.same(events, [])
  await end()
})

t.test('an offset that is taken back commits no record whose handler still runs', async (t) => {
  const flow = new PartitionFlow('orders', 0)
  flow.begin(0)
  flow.done(3, 1)
  flow.restart('earliest', { reason: 'out-of-range', offset: 10, leaderEpoch: 1 })
  flow.regain(10)
  t.same([flow.fetchOffset, flow.doneOffset, flow.reset, flow.lost], [10, 3, undefined, undefined])
})
