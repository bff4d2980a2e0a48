// An offset is not applied to a topic that was created again before the first response for that offset.
import t from 'tap'
import { withTopicId } from './consumer/topic-ids.ts'
import { clientWorld } from './testing/client-world.ts'
import { fill, reading } from './testing/reading.ts'
import { rawTopic } from './topic.ts'
import { fenceAndMark } from './transactions/transactional-producer.ts'

const place = { topic: 'orders', partition: 0 }

async function ordersWorld() {
  const made = await clientWorld()
  const create = (value: string): string => {
    const { id } = made.cluster.createTopic('orders')
    fill(made.cluster.log('orders'), [value])
    return id
  }
  return { ...made, create, id: create('old') }
}

for (const from of [1n, 'latest'] as const) {
  t.test(`a consumer from ${from} notices a new topic within its first maxWait`, async (t) => {
    const { client, world, create, end } = await ordersWorld()
    const { values } = reading(client.consumer({ topics: 'orders', from, maxWait: '5s' }))
    await world.pass(1000)
    create('new')
    await world.pass(15_000)
    t.same(values, ['new'])
    await end()
  })
}

for (const way of ['from', 'seek']) {
  t.test(`an offset in ${way} counts only for the declared topic id`, async (t) => {
    const { client, world, create, id, end } = await ordersWorld()
    create('new')
    const consumer = client.consumer({
      topics: withTopicId(rawTopic('orders'), id),
      from: way === 'from' ? 1n : 'earliest',
      onAssigned(): void {
        if (way === 'seek') consumer.seek(place, 1n)
      },
    })
    const { values } = reading(consumer)
    await world.pass(5000)
    t.same(values, ['new'])
    await end()
  })
}

t.test('the search for a marker ends when its topic is created again', async (t) => {
  const { cluster, client, create, until, end } = await ordersWorld()
  cluster.intercept = ({ api }) => {
    if (api === 'EndTxn') create('new')
    if (api === 'AddPartitionsToTxn' || api === 'EndTxn')
      return { answer: { throttleTimeMs: 0, errorCode: 0 } }
    if (api !== 'InitProducerId') return undefined
    return { answer: { errorCode: 0, producerId: 7, producerEpoch: 1 } }
  }
  const marked = fenceAndMark(client.producer({ transactionalId: 'id' }), [place])
  await t.rejects(until(marked), { code: 'UNKNOWN_TOPIC_ID', ...place })
  await end()
})
