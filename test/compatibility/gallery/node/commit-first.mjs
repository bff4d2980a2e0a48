// Writes an invoice for each order. Bug: it commits the offset before it has written the invoice.
import { Kafka } from 'kafkajs'

const isFixed = process.argv[2] === 'fixed'
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: 'billing' })
await Promise.all([producer.connect(), consumer.connect()])
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({
  autoCommit: false,
  eachMessage: async ({ topic, partition, message }) => {
    const offset = String(Number(message.offset) + 1)
    const commit = () => consumer.commitOffsets([{ topic, partition, offset }])
    if (!isFixed) await commit()
    await producer.send({
      topic: 'invoices',
      messages: [{ key: message.key, value: message.value }],
    })
    if (isFixed) await commit()
  },
})
