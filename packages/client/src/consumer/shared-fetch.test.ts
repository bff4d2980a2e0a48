// Consumers of single partitions share their fetches, and none holds up another.
import t, { type Test } from 'tap'
import { clientWorld } from '../testing/client-world.ts'
import { fill, reading } from '../testing/reading.ts'
import { rawTopic } from '../topic.ts'
import { withSharedFetches } from './shared-fetch.ts'

async function start(t: Test, partitions: number[]) {
  const world = await clientWorld()
  const { cluster, client } = world
  cluster.createTopic('orders', 3)
  const requests: string[] = []
  cluster.intercept = ({ api, body }) => {
    if (api === 'Fetch')
      requests.push(
        body.topics[0].partitions.map((it: { partition: number }) => it.partition).join(),
      )
    return undefined
  }
  const topics = withSharedFetches(rawTopic('orders'))
  const consumers = partitions.map((it) => client.consumer({ topics, partitions: [it], from: 0n }))
  const values = consumers.map((it) => reading(it).values)
  const producer = client.producer()
  const send = async (partition: number, value: string) => {
    await world.until(producer.send('orders', { partition, value }))
    await world.world.pass(20)
  }
  // The answers to these bring their next fetches together.
  await world.world.pass(50)
  const first = [...new Set(partitions)].map((partition) => ({ partition, value: 'first' }))
  requests.length = 0
  await world.until(producer.sendBatch('orders', first))
  await world.world.pass(20)
  for (const each of values) t.same(each.splice(0), ['first'])
  const close = async () => {
    await world.until(Promise.all([producer, ...consumers].map((it) => it.close())))
    await world.end()
  }
  return { ...world, requests, consumers, values, send, close }
}

t.test('partitions without records are asked first, and soon wait alone', async (t) => {
  const { requests, values, send, close } = await start(t, [0, 1, 2])
  for (const value of ['a', 'b', 'c', 'd']) await send(0, value)
  t.same(requests, ['0,1,2', '1,2,0', '1,2,0', '0', '1', '2', '0'])
  await send(2, 'e')
  t.same(values, [['a', 'b', 'c', 'd'], [], ['e']])
  await close()
})

t.test('a consumer that closes does not end the fetch of the others', async (t) => {
  const { until, requests, consumers, values, send, close } = await start(t, [0, 1])
  await until(Promise.all([consumers[0]?.close()]))
  await send(1, 'a')
  t.same(values[1], ['a'])
  t.same(requests, ['0,1', '1'])
  await close()
})

t.test('two consumers of one partition each get its records', async (t) => {
  const { cluster, world, requests, values, close } = await start(t, [0, 0])
  fill(cluster.log('orders', 0), ['a'])
  await world.pass(2000)
  t.same(values, [['a'], ['a']])
  t.same([...new Set(requests)], ['0'])
  await close()
})
