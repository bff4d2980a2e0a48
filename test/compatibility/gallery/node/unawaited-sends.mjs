// Commits each order after its invoice. Bug: it begins a send while the last may wait for its retry.
import { Kafka } from 'kafkajs'

const isFixed = process.argv[2] === 'fixed'
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
const producer = kafka.producer({ retry: { retries: 30, maxRetryTime: 1000 } })
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 200 })
await Promise.all([producer.connect(), consumer.connect()])
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
const invoice = ({ key, value }) => producer.send({ topic: 'invoices', messages: [{ key, value }] })
let done = Promise.resolve()
await consumer.run({
  autoCommit: false,
  eachMessage: async ({ topic, partition, message }) => {
    const offsets = [{ topic, partition, offset: String(Number(message.offset) + 1) }]
    done = Promise.all([done, invoice(message)]).then(() => consumer.commitOffsets(offsets))
    // The first send connects to the leader.
    if (isFixed || message.offset === '0') await done
  },
})
