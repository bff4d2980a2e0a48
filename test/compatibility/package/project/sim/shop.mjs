// Runs in virtual time, with the installed client.
import assert from 'node:assert/strict'
import { Cluster } from 'actorlog'

export default async function shop({ brokers }) {
  const cluster = await Cluster.connect(brokers.join(','))
  const producer = cluster.producer()
  for (let order = 0n; order < 20n; order++) {
    const { offset } = await producer.send('orders', { value: `order ${order}` })
    assert.equal(offset, order)
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
  await cluster.close()
}
