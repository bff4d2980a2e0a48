// Node's own test runner.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Cluster, codec, topic } from 'actorlog'

const Orders = topic('orders', { key: codec.string, value: codec.json() })

for (const threads of [false, true]) {
  test(`a record returns (threads: ${threads})`, async (t) => {
    const cluster = await Cluster.start({ brokers: 3, threads })
    t.after(() => cluster.close())
    await cluster.admin.createTopics(Orders)
    await cluster.producer().send(Orders, { key: 'cart-1', value: { id: 1 } })
    const records = cluster.consumer({ group: 'billing', topics: Orders })
    const { value: record } = await records[Symbol.asyncIterator]().next()
    assert.deepEqual(record.value, { id: 1 })
  })
}
