// The order as a service. Each record of the topic `carts` is approved and shipped, and its customer gets one mail.
import { Cluster, codec, topic } from 'actorlog'
import { processor, System, workflow } from 'actorlog/actors'
import { order } from './order.ts'

const Carts = topic('carts', {
  key: codec.string,
  value: codec.json<{ id: string }>(),
  partitions: 2,
})
const MAIL_URL = process.env.MAIL_URL ?? 'http://localhost:8025/mails'

const purchase = workflow('purchase', {
  retry: { attempts: Infinity },
  async run() {
    await this.workflow(order, this.id).signal('review', true)
    const body = await this.child('order', order, { id: this.id, regretMs: 100 }, { id: this.id })
    await this.step('mail', async ({ key, signal }) => {
      const headers = { 'Idempotency-Key': key }
      const response = await fetch(MAIL_URL, { method: 'POST', headers, body, signal })
      if (!response.ok) throw new Error(`the mail was answered with ${response.status}`)
    })
  },
})

const checkout = processor('checkout', {
  input: Carts,
  process(_, { value }) {
    this.workflow(purchase, value.id).start()
  },
})

const cluster = await Cluster.connect(process.env.KAFKA_BROKERS ?? 'localhost:9092')
await cluster.admin.createTopics([Carts], { ifNotExists: true })
const system = await System.start({ workers: 0, cluster })
process.once('SIGTERM', async () => {
  await system.close()
  await cluster.close()
})
await Promise.all([system.run(order), system.run(purchase), system.run(checkout)])
