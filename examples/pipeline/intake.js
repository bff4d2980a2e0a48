// Accepts each order, and gives it the key of its customer.
import { Kafka, Partitioners } from 'kafkajs'

const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
const consumer = kafka.consumer({
  groupId: 'intake',
  sessionTimeout: 6000,
  heartbeatInterval: 1000,
})

async function eachMessage({ message }) {
  const { id, n, amount } = JSON.parse(message.value)
  const value = JSON.stringify({ orderId: id, amount })
  await producer.send({ topic: 'accepted', messages: [{ key: `customer-${n % 7}`, value }] })
}

const run = () => consumer.run({ eachMessage })
// kafkajs stops a consumer for good after some errors, as when the group has dropped it during a slow send.
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || run())

await Promise.all([producer.connect(), consumer.connect()])
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await run()
