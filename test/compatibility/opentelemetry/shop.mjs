// An ES module whose SDK starts before it: NODE_OPTIONS='--import ./sdk.cjs' node shop.mjs
import { once } from 'node:events'
import http from 'node:http'
import { trace } from '@opentelemetry/api'
import { Cluster } from 'actorlog'
import { System } from 'actorlog/actors'
import { cart } from './cart.mjs'
import sdk from './sdk.cjs'

const cluster = await Cluster.connect(process.env.KAFKA_BROKERS)
const system = await System.start({ workers: 1, cluster, blockedTimeout: '2m' })
await system.run(cart)
const producer = cluster.producer()
const server = http.createServer(async (_, response) => {
  await producer.send('orders', { key: 'cart-1', value: 'tea' })
  response.end()
})
await once(server.listen(0, '127.0.0.1'), 'listening')
process.send(server.address().port)
process.once('message', async () => {
  await system.close()
  await sdk.shutdown()
  process.exit(0)
})
for await (const { key } of cluster.consumer({ topics: 'orders', group: 'shop' })) {
  await system.entity(cart, `${key}`).ask.add()
  trace.getTracer('shop').startSpan('own work').end()
}
