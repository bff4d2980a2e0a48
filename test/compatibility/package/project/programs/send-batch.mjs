// Several calls of `sendBatch` in flight reach three replicas, and are read back in order.
import assert from 'node:assert/strict'
import { Cluster, codec, topic } from 'actorlog'

const Clicks = topic('clicks', {
  key: codec.string,
  value: codec.string,
  partitions: 1,
  replicas: 3,
})
const cluster = await Cluster.start({ brokers: 3, threads: true })
await cluster.admin.createTopics(Clicks)
const producer = cluster.producer()
const clicksFrom = (first) =>
  Array.from({ length: 5000 }, (_, at) => ({ key: 'user', value: String(first + at) }))
const written = await Promise.all(
  [0, 5000, 10_000].map((first) => producer.sendBatch(Clicks, clicksFrom(first))),
)
assert.deepEqual(
  written.map((results) => results.at(-1).offset),
  [4999n, 9999n, 14_999n],
)
let count = 0
for await (const { value } of cluster.consumer({ topics: Clicks, from: 'earliest' })) {
  assert.equal(value, String(count))
  if (++count === 15_000) break
}
await cluster.close()
