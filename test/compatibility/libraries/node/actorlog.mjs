import { Cluster } from 'actorlog'

const cluster = await Cluster.connect(process.env.KAFKA_BROKERS)
const producer = cluster.producer()
await cluster
  .consumer({ topics: 'orders', group: 'billing', from: 'earliest' })
  .run(({ key, value }) => producer.send('invoices', { key, value }))
