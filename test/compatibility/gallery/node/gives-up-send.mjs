// Writes an invoice for each order. Bug: it logs a failed send, and goes on.
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka } from 'kafkajs'

const isFixed = process.argv[2] === 'fixed'
const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') })
const producer = kafka.producer({ retry: { retries: 0 } })
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 200 })
await Promise.all([producer.connect(), consumer.connect()])
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
const invoice = ({ key, value }) => producer.send({ topic: 'invoices', messages: [{ key, value }] })
await consumer.run({
  eachMessage: async ({ message }) => {
    while ((await invoice(message).catch(console.error)) === undefined && isFixed) await sleep(100)
  },
})
