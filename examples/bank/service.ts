// The bank as a service. Each record of the topic `orders` opens an account, which pays the shop.
import { Cluster, codec, topic } from 'actorlog'
import { processor, System } from 'actorlog/actors'
import { account, Transfers, Turnover, turnover } from './bank.ts'

const Orders = topic('orders', {
  key: codec.string,
  value: codec.json<{ id: string; amount: number }>(),
  partitions: 2,
})

const checkout = processor('checkout', {
  input: Orders,
  process(_, { value: { id, amount } }) {
    this.entity(account, id).tell.credit(amount)
    this.entity(account, id).tell.transfer('shop', amount)
  },
})

const cluster = await Cluster.connect(process.env.KAFKA_BROKERS ?? 'localhost:9092')
await cluster.admin.createTopics([Orders, Transfers, Turnover], { ifNotExists: true })
const system = await System.start({ workers: 0, cluster })
process.once('SIGTERM', async () => {
  await system.close()
  await cluster.close()
})
await Promise.all([system.run(account), system.run(turnover), system.run(checkout)])
