// vitest without a configuration, from TypeScript.
import { Cluster, codec, topic } from 'actorlog'
import { expect, test } from 'vitest'

const Orders = topic('orders', { key: codec.string, value: codec.json<{ id: number }>() })

test.for([false, true])('a record returns (threads: %s)', { timeout: 60_000 }, async (threads) => {
  const cluster = await Cluster.start({ brokers: 3, threads })
  await cluster.admin.createTopics(Orders)
  await cluster.producer().send(Orders, { key: 'cart-1', value: { id: 1 } })
  const records = cluster.consumer({ group: 'billing', topics: Orders })
  const { value: record } = await records[Symbol.asyncIterator]().next()
  await cluster.close()
  expect(record.value).toStrictEqual({ id: 1 })
})
