// Takes at most 25 orders at a time. Bug: the offset of the whole batch is committed.
import { Kafka } from 'kafkajs'

const isFixed = process.argv[2] === 'fixed'
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 200 })
await Promise.all([producer.connect(), consumer.connect()])
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
const invoice = ({ key, value }) => producer.send({ topic: 'invoices', messages: [{ key, value }] })
await consumer.run({
  eachBatchAutoResolve: !isFixed,
  eachBatch: async ({ batch, resolveOffset }) => {
    for (const message of batch.messages.slice(0, 25)) {
      await invoice(message)
      resolveOffset(message.offset)
    }
  },
})
