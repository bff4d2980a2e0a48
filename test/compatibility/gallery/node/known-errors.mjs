// Writes an invoice for each order. Bug: it repeats a send only after the errors that its author has seen.
import { Kafka } from 'kafkajs'

const isFixed = process.argv[2] === 'fixed'
const known = ['NOT_LEADER_FOR_PARTITION', 'NOT_ENOUGH_REPLICAS', 'REQUEST_TIMED_OUT']
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
const producer = kafka.producer({ retry: { retries: 0 } })
const consumer = kafka.consumer({ groupId: 'billing' })
await Promise.all([producer.connect(), consumer.connect()])
await consumer.subscribe({ topic: 'orders', fromBeginning: true })

async function send(message) {
  try {
    await producer.send({ topic: 'invoices', messages: [message] })
  } catch (error) {
    if (isFixed || known.includes((error.cause ?? error).type)) await send(message)
  }
}

await consumer.run({ eachMessage: ({ message: { key, value } }) => send({ key, value }) })
