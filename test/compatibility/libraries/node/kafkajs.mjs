import { Kafka } from 'kafkajs'

const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: 'billing' })
await Promise.all([producer.connect(), consumer.connect()])
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
consumer.on(consumer.events.CRASH, ({ payload }) => payload.restart || process.exit(1))
await consumer.run({
  eachMessage: ({ message: { key, value } }) =>
    producer.send({ topic: 'invoices', messages: [{ key, value }] }),
})
