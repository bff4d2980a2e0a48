// A producer appends outside a transaction only while a successor's marker is sure to fence it.
import t from 'tap'
import { clientWorld } from '../testing/client-world.ts'
import { FencedAppender } from './fenced-appender.ts'
import { appenderOf } from './transactional-producer.ts'

function appender(producerEpoch: number, passed: { now: number; timestamp: number }) {
  const clock = { now: () => passed.now, timestamp: () => passed.timestamp }
  const cluster = { doors: { clock } } as ConstructorParameters<typeof FencedAppender>[0]
  return new FencedAppender(cluster, { producerId: 7, producerEpoch }, { now: 0, timestamp: 0 })
}

t.test('only soon after a transaction, by both clocks', async (t) => {
  t.equal(appender(1, { now: 9000, timestamp: 9000 }).isOpen, true)
  t.equal(appender(1, { now: 60_000, timestamp: 0 }).isOpen, false)
  t.equal(appender(1, { now: 0, timestamp: 60_000 }).isOpen, false, 'the machine has slept')
})

t.test('not where a successor may get another producer id', async (t) => {
  t.equal(appender(31_000, { now: 0, timestamp: 0 }).isOpen, true)
  t.equal(appender(32_000, { now: 0, timestamp: 0 }).isOpen, false)
  t.equal(appender(0, { now: 0, timestamp: 0 }).isOpen, false, 'the id has just changed')
})

t.test('not before a transaction', async (t) => {
  const { client, end } = await clientWorld()
  t.equal(appenderOf(client.producer({ transactionalId: 'id' })), undefined)
  t.equal(appenderOf(client.producer()), undefined)
  await end()
})
